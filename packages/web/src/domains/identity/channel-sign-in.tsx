/** A channel's node shows nothing before sign-in, so the key is unlocked before the session is chosen. */
import { InputError } from "@touchmark/client";
import { type AsyncSigner, signerOf } from "@touchmark/client/keys";
import { idToText } from "@touchmark/core";
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { type Connection, connect, nameOfHolder } from "../../account/connection.ts";
import type { StoredKey } from "../../account/database.ts";
import {
  saveKey,
  storedKey,
  storedKeys,
  unlockMethodsOf,
  unlockStoredKey,
  updateSignIn,
} from "../../account/stored-keys.ts";
import { useUnlockFields } from "../../account/unlock-fields.tsx";
import { chainText, currentChain } from "../../network/chains.ts";
import { Card } from "../../ui/card.tsx";
import { Form } from "../../ui/forms/form.tsx";
import { Page } from "../../ui/page.tsx";
import { useBackupFields } from "./backup-fields.tsx";
import { SecureContext } from "./key-parts.tsx";
import { RemoveKeyButton } from "./remove-key.tsx";
import { SessionForm } from "./session-form.tsx";

interface UnlockedKey {
  readonly file: StoredKey["file"];
  readonly unlocked: AsyncSigner;
}

interface AdmittedKey {
  readonly stored: StoredKey;
  readonly unlocked: AsyncSigner;
  readonly connection: Connection;
}

type OnAdmitted = (key: AdmittedKey) => void;

/** A restored key is stored only once the channel has accepted it. */
async function admit({ file, unlocked }: UnlockedKey): Promise<AdmittedKey> {
  const chain = currentChain();
  const connection = await connect({ kind: "stored", file }, chain, unlocked);
  if (connection === undefined) {
    throw new InputError(
      `this key has no access to ${chainText(chain)}`,
      "Use the key with which your organisation joined the channel. A removed member cannot sign in.",
    );
  }
  const stored = { name: nameOfHolder(connection), hasBackup: true, ...storedKey(file.publicKey), file };
  await saveKey(stored);
  await updateSignIn(stored, chain, { participant: idToText("acct", connection.id) });
  return { stored, unlocked, connection };
}

interface UnlockFormProps {
  readonly unlock: () => Promise<UnlockedKey>;
  readonly onAdmitted: OnAdmitted;
  readonly children: ComponentChildren;
}

function UnlockForm({ unlock, onAdmitted, children }: UnlockFormProps) {
  return (
    <Form
      submitLabel="Continue"
      busyLabel="Unlocking…"
      onSubmit={async () => onAdmitted(await admit(await unlock()))}
    >
      {children}
    </Form>
  );
}

function StoredKeyCard({
  stored,
  onAdmitted,
}: {
  readonly stored: StoredKey;
  readonly onAdmitted: OnAdmitted;
}) {
  const { fields, passphrase } = useUnlockFields(unlockMethodsOf(stored));
  const { file, name } = stored;
  const unlock = async () => ({ file, unlocked: signerOf(await unlockStoredKey(stored, passphrase)) });
  return (
    <Card
      title={`Continue as ${name}`}
      description="The key is in this browser."
      actions={<RemoveKeyButton stored={stored} />}
    >
      <UnlockForm unlock={unlock} onAdmitted={onAdmitted}>
        {fields}
      </UnlockForm>
    </Card>
  );
}

function ChooseKey({ onAdmitted }: { readonly onAdmitted: OnAdmitted }) {
  const backup = useBackupFields();
  return (
    <>
      {storedKeys.value.map((stored) => (
        <StoredKeyCard key={stored.file.publicKey} stored={stored} onAdmitted={onAdmitted} />
      ))}
      <Card key="restore" title="Restore a backup">
        <UnlockForm unlock={backup.unlock} onAdmitted={onAdmitted}>
          {backup.fields}
        </UnlockForm>
      </Card>
      <p class="muted small">
        Not a member? Ask a member to invite your organisation. See <code>touchmark channel join</code>.
      </p>
    </>
  );
}

export function ChannelSignIn({ onDone }: { readonly onDone: () => void }) {
  const [key, setKey] = useState<AdmittedKey | undefined>(undefined);
  return (
    <Page
      narrow
      title={`Sign in to ${chainText(currentChain())}`}
      description="This channel is private. Sign in with the same key as on the main chain."
    >
      <SecureContext>
        {key === undefined ? (
          <ChooseKey onAdmitted={setKey} />
        ) : (
          <Card
            title={`Start a session as ${key.stored.name}`}
            description="The session and its spending limit apply only in this channel."
          >
            <SessionForm client={key.connection.client} stored={() => Promise.resolve(key)} onDone={onDone} />
          </Card>
        )}
      </SecureContext>
    </Page>
  );
}
