/** Signs in with a passkey on a new device, and adds a passkey to an account. */
import { InputError } from "@touchmark/client";
import { publicKeyOfFile, signerOf } from "@touchmark/client/keys";
import { concatBytes, equalBytes, idToText } from "@touchmark/core";
import { listServers, type TaskClient } from "@touchmark/tasks/internal";
import {
  callRegistrar,
  callRegistrarAs,
  listRegistrarServers,
  OPEN_ROUTES,
  type RegistrarServer,
  SIGNED_ROUTES,
} from "@touchmark/tasks/internal/identity";
import { Fingerprint } from "lucide-preact";
import { useState } from "preact/hooks";
import { useLocation } from "preact-iso";
import { useClient } from "../../account/account.ts";
import { type Connection, findHolder, nameOfHolder } from "../../account/connection.ts";
import type { StoredKey } from "../../account/database.ts";
import { choosePasskey, createPasskey } from "../../account/passkeys.ts";
import { signInWithDefaults } from "../../account/sessions.ts";
import {
  saveKey,
  storedKey,
  unlockMethodsOf,
  unlockStoredKey,
  updateKey,
} from "../../account/stored-keys.ts";
import { useUnlockFields } from "../../account/unlock-fields.tsx";
import { Button } from "../../ui/button.tsx";
import { Dialog } from "../../ui/dialog.tsx";
import { Form } from "../../ui/forms/form.tsx";
import { showToast } from "../../ui/toasts.tsx";

/** A passkey is bound to a host name, so it cannot be made on a page that was opened by its IP address. */
export function acceptsPasskeys({ origins }: RegistrarServer): boolean {
  const isAddress = /^(?:[\d.]+|\[.*\])$/.test(location.hostname);
  return "PublicKeyCredential" in globalThis && !isAddress && origins.includes(location.origin);
}

export function HostNote() {
  return (
    <>
      This site ({location.hostname}) handles your account's key in your browser, so you trust its operator.
    </>
  );
}

/** Asks the passkey's registrar for the wrapped key. A dishonest registrar cannot make one that the passkey opens. */
async function fetchKey(client: TaskClient) {
  const asked = (await listServers(client, "registrar")).map(async (it) => ({
    ...it,
    ...(await callRegistrar(client, it, OPEN_ROUTES.challenge, {})),
  }));
  const answers = (await Promise.allSettled(asked)).flatMap((it) =>
    it.status === "fulfilled" ? [it.value] : [],
  );
  const unavailable = () =>
    new InputError("your registrar's server is not answering", "Try again later, or restore a backup.");
  if (answers.length === 0) throw unavailable();

  const { assertion, userId, unwrap } = await choosePasskey(
    concatBytes(...answers.map((it) => it.challenge)),
  );
  const server = answers.find((it) => equalBytes(it.participant, userId.subarray(0, it.participant.length)));
  if (server === undefined) throw unavailable();

  const { wrapped, name } = await callRegistrar(client, server, OPEN_ROUTES.releaseKey, assertion);
  return { wrapped, name, secret: await unwrap(wrapped), registrar: server.participant };
}

export function PasskeySignIn({ onDone }: { readonly onDone?: () => void }) {
  const client = useClient();
  const { route } = useLocation();
  const signIn = async (): Promise<void> => {
    const { wrapped, name, secret, registrar } = await fetchKey(client);
    const holder = await findHolder(client, publicKeyOfFile(wrapped));
    const stored = {
      file: wrapped,
      name: holder?.record.name ?? name ?? (holder ? nameOfHolder(holder) : "New participant"),
      hasBackup: false,
      ...storedKey(wrapped.publicKey),
      passkey: wrapped,
      waitsFor: holder ? undefined : idToText("acct", registrar),
    };
    await saveKey(stored);
    if (holder === undefined) route("/join");
    else await signInWithDefaults(stored, signerOf(secret), onDone);
  };
  return (
    <Form submitLabel="Sign in with a passkey" busyLabel="Signing in…" onSubmit={signIn}>
      <p class="muted small">
        Use your fingerprint, face or PIN. <HostNote />
      </p>
    </Form>
  );
}

interface AddPasskeyProps {
  readonly stored: StoredKey;
  readonly connection: Connection;
}

async function choosePasskeyServer({ client, record: { registrar } }: Connection): Promise<RegistrarServer> {
  const servers = (await listRegistrarServers(client)).filter(acceptsPasskeys);
  const server =
    servers.find((it) => registrar !== undefined && equalBytes(it.participant, registrar)) ?? servers[0];
  if (server !== undefined) return server;
  throw new InputError(
    `no registrar accepts passkeys from ${location.origin}`,
    "Open the web app at the address that your registrar names.",
  );
}

function AddPasskeyForm({ stored, connection, onClose }: AddPasskeyProps & { readonly onClose: () => void }) {
  const { fields, passphrase } = useUnlockFields(unlockMethodsOf(stored));
  const add = async (): Promise<void> => {
    const server = await choosePasskeyServer(connection);
    const secret = await unlockStoredKey(stored, passphrase);
    const passkey = await createPasskey(secret, { registrar: server.participant, label: stored.name });
    await callRegistrarAs(
      connection.client,
      { server, signer: signerOf(secret) },
      SIGNED_ROUTES.addPasskey,
      passkey,
    );
    await updateKey(stored, { passkey: passkey.wrapped });
    showToast("The passkey was added.");
    onClose();
  };
  return (
    <Form submitLabel="Create the passkey" busyLabel="Working…" onCancel={onClose} onSubmit={add}>
      <p class="muted">
        A registrar stores a copy of your key that only the passkey can open. <HostNote />
      </p>
      {fields}
    </Form>
  );
}

export function AddPasskeyButton(props: AddPasskeyProps) {
  const [isOpen, setOpen] = useState(false);
  const close = () => setOpen(false);
  return (
    <>
      <Button icon={Fingerprint} onClick={() => setOpen(true)}>
        Add a passkey
      </Button>
      {isOpen && (
        <Dialog title="Add a passkey" onClose={close}>
          <AddPasskeyForm {...props} onClose={close} />
        </Dialog>
      )}
    </>
  );
}
