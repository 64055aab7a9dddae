import { shortIdText } from "@touchmark/client/text";
import { bytesToHex } from "@touchmark/core";
import { createSession, setRecoveryKey } from "@touchmark/tasks/identity";
import { Download } from "lucide-preact";
import { type Me, useConnection } from "../account/account.ts";
import type { StoredKey } from "../account/database.ts";
import { SignedIn } from "../account/signed-in.tsx";
import { signInOf, storedKey } from "../account/stored-keys.ts";
import { ParticipantBadge, ParticipantLink } from "../records/links.tsx";
import { Button } from "../ui/button.tsx";
import { Card } from "../ui/card.tsx";
import { Copyable } from "../ui/copyable.tsx";
import { Notice } from "../ui/notice.tsx";
import { Page } from "../ui/page.tsx";
import { countryName } from "./countries.ts";
import { downloadBackup, Fingerprint } from "./key-parts.tsx";
import { NewKeyButton } from "./new-key-button.tsx";
import { RemoveKeyButton } from "./remove-key.tsx";
import { RoleBadges } from "./roles.tsx";
import { RotateKeyButton } from "./rotate-key.tsx";
import { SessionForm } from "./session-form.tsx";
import { SessionList } from "./session-list.tsx";
import { StorageCard } from "./storage-card.tsx";
import { TestMoneyButton } from "./test-money.tsx";

function KeyCards({ stored }: { readonly stored: StoredKey }) {
  return (
    <>
      <Card
        title="New session"
        description="It replaces this browser's session, with a new expiry and spending limit."
      >
        <SessionForm stored={stored} submitLabel="Start a new session" />
      </Card>
      <Card
        title="Participant key"
        description="It is in this browser, encrypted with your passphrase. Votes, sessions and transfers of ownership need it."
      >
        <div class="row">
          <Button icon={Download} onClick={() => downloadBackup(stored)}>
            Download a backup
          </Button>
          <RotateKeyButton stored={stored} />
          <RemoveKeyButton stored={stored} />
        </div>
      </Card>
    </>
  );
}

function Account({ me }: { readonly me: Me }) {
  const connection = useConnection();
  if (connection === undefined) return null;
  const { chain, key, record } = connection;
  const stored = key.kind === "stored" ? storedKey(key.file.publicKey) : undefined;
  return (
    <>
      {key.kind === "devnet" && (
        <Notice title="This is a devnet test participant">
          Its key signs without a passphrase or a session. To try your own key,{" "}
          <a href="/join">join the network</a>.
        </Notice>
      )}
      <Card
        title="Profile"
        actions={<TestMoneyButton me={me} />}
        details={[
          ["Name", <ParticipantLink id={me.id} />],
          ["Status", <ParticipantBadge status={record.status} />],
          ["Country", countryName(record.country)],
          ["Roles", <RoleBadges roles={me.roles} />],
          ["Registrar", record.registrar && <ParticipantLink id={record.registrar} />],
          ["Account id", <Copyable text={me.idText} shown={`${shortIdText(me.idText)}…`} />],
          ["Key fingerprint", <Fingerprint publicKey={bytesToHex(record.key)} />],
        ]}
      />
      <Card
        title="Sessions"
        description="Temporary keys that sign daily work for you. Each one is verified, but the node could leave one out of the list."
      >
        <SessionList ownKey={signInOf(stored, chain).session?.publicKey} />
      </Card>
      {stored && <KeyCards stored={stored} />}
      <Card
        title="Other keys"
        description="A recovery key can replace a lost or stolen key. A session key lets a script or a device act within limits."
      >
        <div class="row">
          <NewKeyButton task={setRecoveryKey} fileName="recovery-key.json">
            Create a recovery key
          </NewKeyButton>
          <NewKeyButton task={createSession} fileName="session-key.json">
            Create a session key
          </NewKeyButton>
        </div>
      </Card>
      <StorageCard me={me} />
    </>
  );
}

export function AccountPage() {
  return (
    <Page narrow title="Account and security">
      <SignedIn to="manage your account">{(me) => <Account me={me} />}</SignedIn>
    </Page>
  );
}
