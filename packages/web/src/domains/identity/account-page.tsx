import { shortIdText } from "@touchmark/client/text";
import { bytesToHex } from "@touchmark/core";
import { createSession, setRecoveryCode, setRecoveryKey } from "@touchmark/tasks/identity";
import { type Me, useConnection } from "../../account/account.ts";
import type { Connection } from "../../account/connection.ts";
import type { StoredKey } from "../../account/database.ts";
import { signInOf, storedKey } from "../../account/stored-keys.ts";
import { isInChannel } from "../../network/chains.ts";
import { countryName } from "../../records/countries.ts";
import { ParticipantLink } from "../../records/links.tsx";
import { TaskButton } from "../../tasks/task-controls.tsx";
import { Card } from "../../ui/card.tsx";
import { Copyable } from "../../ui/copyable.tsx";
import { Details } from "../../ui/details.tsx";
import { Disclosure } from "../../ui/disclosure.tsx";
import { Notice } from "../../ui/notice.tsx";
import { Page } from "../../ui/page.tsx";
import { BackupButton } from "./backup-button.tsx";
import { Fingerprint, TheftAdvice } from "./key-parts.tsx";
import { LimitsCard } from "./limits-card.tsx";
import { NewKeyButton } from "./new-key-button.tsx";
import { NotificationCard } from "./notification-card.tsx";
import { OwnAccount } from "./own-account.tsx";
import { AddPasskeyButton } from "./passkey-controls.tsx";
import { PersonalDataCard } from "./personal-data-card.tsx";
import { RemoveKeyButton } from "./remove-key.tsx";
import { ParticipantBadge, RoleBadges } from "./roles.tsx";
import { RotateKeyButton } from "./rotate-key.tsx";
import { SessionForm } from "./session-form.tsx";
import { SessionList } from "./session-list.tsx";
import { TestMoneyButton } from "./test-money.tsx";

function KeyCards({ stored, connection }: { readonly stored: StoredKey; readonly connection: Connection }) {
  return (
    <>
      <Card
        title="Passkey and backup"
        description="Your account's key is in this browser, locked with your passkey or passphrase. Another device needs the passkey or a backup."
      >
        <div class="row">
          {!isInChannel() && <AddPasskeyButton stored={stored} connection={connection} />}
          <BackupButton stored={stored} />
          <RotateKeyButton stored={stored} />
          <RemoveKeyButton stored={stored} />
        </div>
      </Card>
      {!isInChannel() && <PersonalDataCard stored={stored} connection={connection} />}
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
          ["Name", record.name === undefined && <bdi>{me.name}</bdi>],
          ["Public name", <ParticipantLink id={me.id} />],
          ["Status", <ParticipantBadge status={record.status} />],
          ["Country", countryName(record.country)],
          ["Roles", me.roles.length > 0 && <RoleBadges roles={me.roles} />],
          ["Registrar", record.registrar && <ParticipantLink id={record.registrar} />],
        ]}
      >
        <Disclosure summary="Details">
          <Details
            items={[
              ["Account id", <Copyable text={me.idText} shown={`${shortIdText(me.idText)}…`} />],
              ["Key fingerprint", <Fingerprint publicKey={bytesToHex(record.key)} />],
            ]}
          />
        </Disclosure>
      </Card>
      {stored && <KeyCards stored={stored} connection={connection} />}
      <NotificationCard me={me} />
      <Card
        title="Sessions"
        description="Temporary keys that sign daily work for you. Each one is verified, but the node could leave one out of the list."
      >
        <SessionList ownKey={signInOf(stored, chain).session?.publicKey} />
      </Card>
      {stored && (
        <Card
          title="New session"
          description="It replaces this browser's session, with a new expiry and spending limit."
        >
          <SessionForm stored={stored} submitLabel="Start a new session" />
        </Card>
      )}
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
          {record.status === "ADMITTED" && <TaskButton task={setRecoveryCode} />}
        </div>
        <Disclosure summary="If your key was stolen">
          <TheftAdvice />
        </Disclosure>
      </Card>
      {record.status === "ADMITTED" ? (
        <Disclosure summary="Storage details">
          <LimitsCard me={me} />
        </Disclosure>
      ) : (
        <LimitsCard me={me} />
      )}
    </>
  );
}

export function AccountPage() {
  return (
    <Page narrow title="Account and security">
      <OwnAccount to="manage your account">{(me) => <Account me={me} />}</OwnAccount>
    </Page>
  );
}
