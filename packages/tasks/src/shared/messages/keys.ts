/** MS-1, MS-2: message keys. One secret, derived from the participant's key, yields all of them. */

import { coversAddresses, type Topic } from "@touchmark/api";
import { InputError, op } from "@touchmark/client";
import {
  decryptBytes,
  type EncryptionKeyPair,
  encryptBytes,
  encryptionKeyPairOf,
} from "@touchmark/client/files";
import { type AsyncSigner, keyFromSeed, signerOf } from "@touchmark/client/keys";
import { equalBytes, type Id } from "@touchmark/core";
import {
  chainDigest,
  currentDelegation,
  isMessageKeyActive,
  type MessageKey,
  messageKeys,
  type Op,
  participants,
  replacedMessageKeys,
} from "@touchmark/state";
import { participantName } from "../../records/names.ts";
import type { TaskClient } from "../../runtime/client.ts";
import { withProvenState } from "../../runtime/proven-state.ts";
import type { Run } from "../../runtime/run.ts";
import { suggest } from "../../runtime/task-runner.ts";

/** Bounds the reads for a participant that has replaced its key very often. */
const EARLIER_KEYS_MAX = 64;
const REGISTRATION_STEP = "message key";

export interface MessageKeyPairs {
  readonly secret: Uint8Array;
  readonly signer: AsyncSigner<Uint8Array>;
  readonly own: EncryptionKeyPair;
  readonly orders: EncryptionKeyPair;
  readonly addresses: EncryptionKeyPair;
}

/** The keys of the participant whose key the client has. Under a delegation, that is the delegate. */
export interface Keyring {
  readonly owner: Id<"acct">;
  readonly number: number;
  readonly current: MessageKeyPairs;
  /** Newest first, including the current keys. */
  readonly all: readonly MessageKeyPairs[];
}

/** Staff derive the address key from the order key. A server that has the address key cannot do the reverse. */
export function addressKeyOf(client: TaskClient, orders: EncryptionKeyPair): EncryptionKeyPair {
  return encryptionKeyPairOf(chainDigest(client, "message-addresses", orders.secret));
}

export function keyPairFor(pairs: MessageKeyPairs, kind: Topic["kind"]): EncryptionKeyPair {
  if (kind === "address") return pairs.addresses;
  return kind === "order" ? pairs.orders : pairs.own;
}

function keyPairsOf(client: TaskClient, secret: Uint8Array): MessageKeyPairs {
  const derive = (purpose: string) => chainDigest(client, `message-${purpose}`, secret);
  const orders = encryptionKeyPairOf(derive("orders"));
  return {
    secret,
    signer: signerOf(keyFromSeed(derive("signing"))),
    own: encryptionKeyPairOf(derive("encryption")),
    orders,
    addresses: addressKeyOf(client, orders),
  };
}

/** The secret does not reveal the key, so a browser can keep it. Undefined for a key that can only sign. */
export function messageSecretOf(client: TaskClient, key: AsyncSigner | undefined): Uint8Array | undefined {
  const seed = key?.decryptionKey?.();
  return seed && chainDigest(client, "message-secret", seed);
}

/** The secret of the client's own key, if the host has it without asking for another key. */
async function secretAtHand(client: TaskClient): Promise<Uint8Array | undefined> {
  const { messageSecret } = client.options;
  return messageSecret === undefined ? messageSecretOf(client, await client.signer()) : await messageSecret();
}

/** Like `secretAtHand`, but lets a browser ask for the participant's key. */
export async function unlockMessageSecret(client: TaskClient): Promise<Uint8Array | undefined> {
  const step = { ops: [], signer: undefined, refusal: undefined, isAuthorization: true };
  return (
    (await secretAtHand(client)) ??
    messageSecretOf(client, await client.signer()) ??
    messageSecretOf(client, await client.options.review?.(step))
  );
}

async function keyHolder(client: TaskClient): Promise<Id<"acct">> {
  const delegate = client.options.for && (await client.holderOf(await client.publicKey()));
  return delegate ?? (await client.me());
}

/** The managed account whose key the client has, if any. It has no message keys. */
export async function managedAccountOf(client: TaskClient): Promise<Id<"acct"> | undefined> {
  if (client.options.for === undefined) return undefined;
  const holder = await keyHolder(client);
  return (await client.get(participants, holder)) === undefined ? holder : undefined;
}

/** MS-14: the managed account whose key the client has, if it is an integration server. */
export async function serverAccountOf(client: TaskClient): Promise<Id<"acct"> | undefined> {
  const account = await managedAccountOf(client);
  const company = await client.me();
  const scope =
    account && (await withProvenState(client, (state) => currentDelegation(state, company, account)));
  return scope && coversAddresses(scope) ? account : undefined;
}

export async function refuseManagedAccount(client: TaskClient, action: string): Promise<void> {
  if ((await managedAccountOf(client)) === undefined) return;
  throw new InputError(
    `a managed account cannot ${action}`,
    "Ask the holder of the company's key, or a colleague who was invited with their own account.",
    "NO_MESSAGE_KEY",
  );
}

/** MS-2: proven, so that a node cannot substitute a key of its own. */
export async function activeMessageKey(client: TaskClient, id: Id<"acct">): Promise<MessageKey | undefined> {
  const key = await client.get(messageKeys, id);
  return key && isMessageKeyActive(key, await client.require(participants, id)) ? key : undefined;
}

/** Call it before a payment that needs a message to follow, such as a delivery address. */
export async function requireMessageKey(client: TaskClient, id: Id<"acct">): Promise<MessageKey> {
  const key = await activeMessageKey(client, id);
  if (key !== undefined) return key;
  throw new InputError(
    `${await participantName(client, id)} cannot receive messages yet`,
    "They must sign in to the web app once, or set up messages on the command line.",
    "NO_MESSAGE_KEY",
  );
}

async function earlierKeys(
  client: TaskClient,
  participant: Id<"acct">,
  latest: MessageKey,
  current: MessageKeyPairs,
): Promise<readonly MessageKeyPairs[]> {
  const found: MessageKeyPairs[] = [];
  let record: MessageKey | undefined = latest;
  while (record?.previousSecret !== undefined && record.number > 0 && found.length < EARLIER_KEYS_MAX) {
    const secret = await decryptBytes(record.previousSecret, (found.at(-1) ?? current).own);
    if (secret === undefined) break;
    found.push(keyPairsOf(client, secret));
    record = await client.get(replacedMessageKeys, { participant, number: record.number - 1 });
  }
  return found;
}

const keyrings = new WeakMap<TaskClient, Keyring>();

/**
 * The participant's current and earlier message keys, cached for each client. Undefined if the participant has no
 * active message key, or the client has only a session's key.
 */
export async function findKeyring(client: TaskClient): Promise<Keyring | undefined> {
  const known = keyrings.get(client);
  if (known !== undefined) return known;
  const owner = await keyHolder(client);
  const record = await activeMessageKey(client, owner);
  const secret = record && (await secretAtHand(client));
  const current = secret && keyPairsOf(client, secret);
  if (!record || !current || !equalBytes(current.signer.publicKey, record.signingKey)) return undefined;
  const all = [current, ...(await earlierKeys(client, owner, record, current))];
  const keyring = { owner, number: record.number, current, all };
  keyrings.set(client, keyring);
  return keyring;
}

export async function requireKeyring(client: TaskClient): Promise<Keyring> {
  const keyring = await findKeyring(client);
  if (keyring !== undefined) return keyring;
  await refuseManagedAccount(
    client,
    "use messages, which hold an order's address, tracking and file details",
  );
  throw new InputError(
    "messages are not set up for this key",
    "Sign in to the web app again, or set them up with your participant key. A session key cannot read messages.",
    "NO_MESSAGE_KEY",
    { fix: suggest("participant.message.set-up") },
  );
}

/** `previous` is kept only if it is the secret of the keys on record. */
async function registration(
  client: TaskClient,
  latest: MessageKey | undefined,
  secret: Uint8Array,
  previous: Uint8Array | undefined,
): Promise<Op> {
  const { signer, own, orders, addresses } = keyPairsOf(client, secret);
  const isOnRecord =
    previous && latest && equalBytes(keyPairsOf(client, previous).signer.publicKey, latest.signingKey);
  if (latest !== undefined && !isOnRecord) {
    client.warn(
      "Your earlier key is not available, so your earlier messages and saved secrets stay unreadable.",
    );
  }
  return op("participant.setMessageKey", {
    signingKey: signer.publicKey,
    encryptionKey: own.publicKey,
    orderKey: orders.publicKey,
    addressKey: addresses.publicKey,
    previousSecret: isOnRecord ? await encryptBytes(previous, own.publicKey) : undefined,
  });
}

async function secretOfLocalKey(client: TaskClient, { participantKey }: MessageKey) {
  return messageSecretOf(client, await client.options.localKey?.(participantKey));
}

/** The operations that follow a rotation in its transaction, so that earlier messages stay readable. */
export async function renewMessageKey(client: TaskClient, next: AsyncSigner): Promise<readonly Op[]> {
  const latest = await client.get(messageKeys, await client.me());
  const secret = messageSecretOf(client, next);
  if (latest === undefined || secret === undefined) return [];
  const isOwn = equalBytes(await client.publicKey(), latest.participantKey);
  const previous = await (isOwn ? unlockMessageSecret(client) : secretOfLocalKey(client, latest));
  return [await registration(client, latest, secret, previous)];
}

async function register(client: TaskClient, run: Run, owner: Id<"acct">): Promise<void> {
  // A delegate registers its own key, not the delegator's.
  const signer = client.options.for && (await client.signer());
  const build = async () => {
    const secret = await unlockMessageSecret(client);
    if (secret === undefined) {
      throw new InputError(
        "this key cannot derive message keys",
        "Use your participant key.",
        "NO_MESSAGE_KEY",
      );
    }
    const latest = await client.get(messageKeys, owner);
    return await registration(client, latest, secret, latest && (await secretOfLocalKey(client, latest)));
  };
  await run.submit(REGISTRATION_STEP, build, { signer });
}

/** Registers the message keys of the client's key, unless its holder has active ones. */
export async function ensureMessageKey(client: TaskClient, run: Run): Promise<void> {
  if ((await managedAccountOf(client)) !== undefined) return;
  const owner = await keyHolder(client);
  if ((await activeMessageKey(client, owner)) === undefined) await register(client, run, owner);
  else if (await run.isSignedEarlier(REGISTRATION_STEP)) client.reportResumed();
}

/** Like `ensureMessageKey`, but it also replaces active keys that the client's key cannot derive. */
export async function ensureUsableMessageKey(client: TaskClient, run: Run): Promise<void> {
  await refuseManagedAccount(client, "use messages");
  if ((await findKeyring(client)) === undefined) await register(client, run, await keyHolder(client));
  else await ensureMessageKey(client, run);
}
