/** MS-11: secrets that a participant keeps in its own mailbox, so that they survive the loss of a device. */
import { concatBytes, equalBytes, utf8ToBytes } from "@touchmark/core";
import { chainDigest } from "@touchmark/state";
import type { TaskClient } from "../../runtime/client.ts";
import type { Message } from "../../shared/messages/envelopes.ts";
import {
  findKeyring,
  type Keyring,
  type MessageKeyPairs,
  requireKeyring,
} from "../../shared/messages/keys.ts";
import { postMessage, readMessages, timeAfter } from "../../shared/messages/mailbox.ts";

function slotOf(client: TaskClient, { secret }: MessageKeyPairs, name: string) {
  return chainDigest(client, "message-slot", concatBytes(secret, utf8ToBytes(name)));
}

/** Anyone can encrypt to the participant, so only its own signature makes a message one of its secrets. */
async function readSecrets(client: TaskClient, { owner }: Keyring, slot?: Uint8Array) {
  const found = await readMessages(client, { mailbox: owner, kinds: ["secret"], id: slot });
  return found.filter((it) => equalBytes(it.header.author, owner));
}

/** A slot depends on the message key, so a secret from before a rotation is in the slot of an earlier key. */
async function latestVersion(
  client: TaskClient,
  keyring: Keyring,
  name: string,
): Promise<Message | undefined> {
  for (const keys of keyring.all) {
    const latest = (await readSecrets(client, keyring, slotOf(client, keys, name))).at(-1);
    if (latest !== undefined) return latest;
  }
  return undefined;
}

/** Resolves once f + 1 validators have stored the secret. It replaces an earlier one. Empty bytes delete it. */
export async function saveSecret(client: TaskClient, name: string, bytes: Uint8Array): Promise<void> {
  const keyring = await requireKeyring(client);
  const { owner, current } = keyring;
  await postMessage(client, {
    topic: { kind: "secret", id: slotOf(client, current, name) },
    from: owner,
    to: owner,
    body: { kind: "secret", name, bytes },
    sentAt: timeAfter(client, (await latestVersion(client, keyring, name))?.header),
  });
}

/**
 * Undefined if the secret is not saved, or the client has no message key. A node can serve an earlier version, so
 * name a secret after what the ledger holds, such as a commitment or a public key, and check it against that.
 */
export async function loadSecret(client: TaskClient, name: string): Promise<Uint8Array | undefined> {
  const keyring = await findKeyring(client);
  const { body } = (keyring && (await latestVersion(client, keyring, name))) ?? {};
  return body?.kind === "secret" && body.bytes.length > 0 ? body.bytes : undefined;
}

/** The latest version of each secret whose name starts with the prefix. */
export async function listSecrets(
  client: TaskClient,
  prefix: string,
): Promise<ReadonlyMap<string, Uint8Array>> {
  const latest = new Map<string, Uint8Array>();
  for (const { body } of await readSecrets(client, await requireKeyring(client))) {
    if (body.kind !== "secret" || !body.name.startsWith(prefix)) continue;
    if (body.bytes.length > 0) latest.set(body.name, body.bytes);
    else latest.delete(body.name);
  }
  return latest;
}

/**
 * Whether the client has the message keys that saving a secret needs. False for a visitor, a session key, and a
 * participant that has not set up messages.
 */
export async function canSaveSecrets(client: TaskClient): Promise<boolean> {
  return client.options.key !== undefined && (await findKeyring(client)) !== undefined;
}

/** Keeps a secret that never changes in the client's store and, if the client has a message key, in its mailbox. */
export async function keepSecret(client: TaskClient, name: string, bytes: Uint8Array): Promise<void> {
  await client.keepSecret(name, () => bytes);
  if (client.options.dryRun !== true && (await canSaveSecrets(client))) await saveSecret(client, name, bytes);
}

export async function keptSecret(client: TaskClient, name: string): Promise<Uint8Array | undefined> {
  return (await client.secret(name)) ?? (await loadSecret(client, name));
}
