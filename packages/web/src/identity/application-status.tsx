/** The steps of joining that follow the form. */
import { equalBytes, type Id } from "@touchmark/core";
import { participants } from "@touchmark/state";
import { Download, Link } from "lucide-preact";
import { useLocation } from "preact-iso";
import { actAs, useClient } from "../account/account.ts";
import type { Application, StoredKey } from "../account/database.ts";
import { devnetParticipants, devnetSigner } from "../account/devnet-participants.ts";
import { updateKey } from "../account/stored-keys.ts";
import { ParticipantName } from "../records/links.tsx";
import { Button } from "../ui/button.tsx";
import { Card } from "../ui/card.tsx";
import { Details } from "../ui/details.tsx";
import { download } from "../ui/download.ts";
import { Field } from "../ui/forms/fields.tsx";
import { useSubmit } from "../ui/forms/use-submit.ts";
import { Notice } from "../ui/notice.tsx";
import { ErrorNotice, Spinner } from "../ui/states.tsx";
import { showToast } from "../ui/toasts.tsx";
import { applicationPath, requestOf } from "./application-link.ts";
import { countryName } from "./countries.ts";
import { downloadBackup, Fingerprint, fileNameOf } from "./key-parts.tsx";

export function BackupStep({ stored }: { readonly stored: StoredKey }) {
  return (
    <Card title="Back up your key" description="You need the backup to sign in on another device.">
      <Notice tone="warning" title="This browser has the only copy">
        If you clear the browser's data without a backup, you lose access to your account and its money until
        a registrar recovers it. The backup is encrypted with your passphrase. Keep the two in different
        places.
      </Notice>
      <div>
        <Button variant="primary" icon={Download} onClick={() => downloadBackup(stored)}>
          Download the backup
        </Button>
      </div>
    </Card>
  );
}

/** On a devnet, the applicant can be their own registrar. */
function DevnetShortcut({ registrar, path }: { readonly registrar: Id<"acct">; readonly path: string }) {
  const client = useClient();
  const { route } = useLocation();
  const { submit, error } = useSubmit(async () => {
    const { key } = await client.require(participants, registrar);
    const holder = devnetParticipants.value.find(({ name }) => {
      const signer = devnetSigner(name);
      return signer !== undefined && equalBytes(signer.publicKey, key);
    });
    await actAs(holder?.name ?? "");
    route(path);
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

export function WaitingStep({
  stored,
  application,
}: {
  readonly stored: StoredKey;
  readonly application: Application;
}) {
  const { name, country, legalId, registrar } = requestOf(application);
  const path = applicationPath(application);
  const link = `${location.origin}${path}`;
  const copy = async (): Promise<void> => {
    await navigator.clipboard.writeText(link);
    showToast("The link was copied.");
  };
  const save = () => download(`${fileNameOf(name)}-application.json`, application.request);
  return (
    <Card
      title="Send your application"
      description="Send the link or the file to your registrar, for example by email. Neither contains a secret."
    >
      <Field label="Application link">
        {(control) => (
          <input {...control} readOnly value={link} onFocus={(event) => event.currentTarget.select()} />
        )}
      </Field>
      <div class="row">
        <Button variant="primary" icon={Link} onClick={copy}>
          Copy the link
        </Button>
        <Button icon={Download} onClick={save}>
          Download the file
        </Button>
      </div>
      <Details
        items={[
          ["Name", <bdi>{name}</bdi>],
          ["Country", countryName(country)],
          ["Register number", legalId !== name && legalId],
          ["Registrar", <ParticipantName id={registrar} />],
          ["Key fingerprint", <Fingerprint publicKey={stored.file.publicKey} />],
        ]}
      />
      <DevnetShortcut registrar={registrar} path={path} />
      <div class="row-between">
        <p class="row  muted small" role="status">
          <Spinner /> Waiting for approval. You can come back later.
        </p>
        <Button small onClick={() => updateKey(stored, { application: undefined })}>
          Change the application
        </Button>
      </div>
    </Card>
  );
}
