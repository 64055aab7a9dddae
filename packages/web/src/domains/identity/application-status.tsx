/** A key in this browser that has not signed in yet. */
import { publicKeyOfFile } from "@touchmark/client/keys";
import { equalBytes, type Id } from "@touchmark/core";
import { participants } from "@touchmark/state";
import { useLocation } from "preact-iso";
import { actAs, useClient } from "../../account/account.ts";
import { findHolder } from "../../account/connection.ts";
import type { StoredKey } from "../../account/database.ts";
import { devnetParticipants, devnetSigner } from "../../account/devnet-participants.ts";
import { Read } from "../../account/reads.tsx";
import { parseId } from "../../records/ids.ts";
import { ParticipantName } from "../../records/links.tsx";
import { Button } from "../../ui/button.tsx";
import { Card } from "../../ui/card.tsx";
import { useSubmit } from "../../ui/forms/use-submit.ts";
import { Notice } from "../../ui/notice.tsx";
import { ErrorNotice } from "../../ui/states.tsx";
import { Fingerprint } from "./key-parts.tsx";
import { RemoveKeyButton } from "./remove-key.tsx";
import { SessionForm } from "./session-form.tsx";

/** On a devnet, the applicant can be their own registrar. */
function DevnetShortcut({ registrar }: { readonly registrar: Id<"acct"> }) {
  const client = useClient();
  const { route } = useLocation();
  const { submit, error } = useSubmit(async () => {
    const { key } = await client.require(participants, registrar);
    const holder = devnetParticipants.value.find(({ name }) => {
      const signer = devnetSigner(name);
      return signer !== undefined && equalBytes(signer.publicKey, key);
    });
    await actAs(holder?.name ?? "");
    route("/registrar");
  });
  if (devnetParticipants.value.length === 0) return null;
  if (error !== undefined) return <ErrorNotice error={error} onRetry={submit} />;
  return (
    <Notice title="On the devnet, you can approve it yourself">
      <Button small onClick={submit}>
        Review it as the registrar
      </Button>
    </Notice>
  );
}

function Waiting({ stored }: { readonly stored: StoredKey }) {
  const registrar = stored.waitsFor === undefined ? undefined : parseId("acct", stored.waitsFor);
  return (
    <Card
      title={registrar ? "Your application was sent" : `${stored.name} has no account yet`}
      description={
        registrar
          ? "The registrar will answer by email. You can close this page."
          : "If you applied with this key, wait for the registrar's email. Otherwise remove the key and start again."
      }
      actions={<RemoveKeyButton stored={stored} />}
      details={[
        ["Name", <bdi>{stored.name}</bdi>],
        ["Registrar", registrar && <ParticipantName id={registrar} />],
        ["Key fingerprint", <Fingerprint publicKey={stored.file.publicKey} />],
      ]}
    >
      {registrar && <DevnetShortcut registrar={registrar} />}
    </Card>
  );
}

export function ApplicationStatus({ stored }: { readonly stored: StoredKey }) {
  const { file } = stored;
  return (
    <Read live read={(client) => findHolder(client, publicKeyOfFile(file))} inputs={[file.publicKey]}>
      {(holder) =>
        holder === undefined ? (
          <Waiting stored={stored} />
        ) : (
          <Card title="Your application was approved" description={`Sign in as ${stored.name} to start.`}>
            <SessionForm stored={stored} />
          </Card>
        )
      }
    </Read>
  );
}
