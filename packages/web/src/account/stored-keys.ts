/** The participant keys in this browser. A stored key is named by its public key in hex. */
import { signal } from "@preact/signals";
import { InputError } from "@touchmark/client";
import { type AsyncSigner, decryptKeyFile, type KeyFile, webCryptoSigner } from "@touchmark/client/keys";
import { must, type SecretKey } from "@touchmark/core";
import { type Chain, servedChain } from "../network/chains.ts";
import { signOnCompany } from "../network/network.ts";
import { DURABLE, database, ownerOn, type SignIn, type StoredKey, startingWith } from "./database.ts";

const otherTabs = new BroadcastChannel("touchmark.keys");

export const storedKeys = signal<readonly StoredKey[]>([]);

async function readKeys(): Promise<void> {
  const db = await database();
  storedKeys.value = await db.getAll("keys");
}

/** Reads the keys, and reads them again whenever another tab changes them. */
export async function watchStoredKeys(): Promise<void> {
  // A key from before sign-on was turned on must not be unlocked here.
  if (signOnCompany() !== undefined) return;
  otherTabs.onmessage = readKeys;
  await readKeys();
}

async function announceChange(): Promise<void> {
  otherTabs.postMessage("changed");
  await readKeys();
}

export function storedKey(publicKey: string | undefined): StoredKey | undefined {
  return storedKeys.value.find((it) => it.file.publicKey === publicKey);
}

/** By chain id. */
function signInsOf({
  participant,
  session,
  messageSecret,
  partnerKeys,
  channels,
}: StoredKey): Readonly<Record<string, SignIn>> {
  return {
    ...channels,
    [servedChain().trusted.chainId]: { participant, session, messageSecret, partnerKeys },
  };
}

export function signInOf(stored: StoredKey | undefined, chain: Chain): SignIn {
  return (stored && signInsOf(stored)[chain.trusted.chainId]) ?? {};
}

/** Whether the key belongs to no participant yet, on any chain. */
export function isApplicant(stored: StoredKey): boolean {
  return ownersOf(stored).length === 0;
}

function ownersOf(stored: StoredKey): readonly string[] {
  return Object.entries(signInsOf(stored)).flatMap(([chainId, { participant }]) =>
    participant === undefined ? [] : [ownerOn(chainId, participant)],
  );
}

/** Adds the key, or changes the given fields of a key that is already stored. */
export async function saveKey(key: StoredKey): Promise<void> {
  await write(key.file.publicKey, (stored) => ({ ...stored, ...key }));
  // Asks the browser not to delete the database when the disk is nearly full.
  void navigator.storage.persist();
}

/** Does nothing if another tab has removed the key. */
export function updateKey({ file }: StoredKey, changes: Partial<StoredKey>): Promise<void> {
  return write(file.publicKey, (stored) => stored && { ...stored, ...changes });
}

export function updateSignIn(key: StoredKey, chain: Chain, changes: SignIn): Promise<void> {
  const { chainId } = chain.trusted;
  if (chainId === servedChain().trusted.chainId) return updateKey(key, changes);
  return write(
    key.file.publicKey,
    (stored) =>
      stored && {
        ...stored,
        channels: { ...stored.channels, [chainId]: { ...signInOf(stored, chain), ...changes } },
      },
  );
}

/** Deletes every session key, message secret and key of a list of partners in the browser, on all chains. */
export async function deleteSessions(): Promise<void> {
  const withoutSessions = (stored: StoredKey): StoredKey => {
    const channels = Object.entries(stored.channels ?? {}).map(([id, { participant }]) => [
      id,
      { participant },
    ]);
    return {
      ...stored,
      session: undefined,
      messageSecret: undefined,
      partnerKeys: undefined,
      channels: Object.fromEntries(channels),
    };
  };
  for (const { file } of storedKeys.value) await write(file.publicKey, (it) => it && withoutSessions(it));
}

async function write(
  publicKey: string,
  change: (stored: StoredKey | undefined) => StoredKey | undefined,
): Promise<void> {
  const { store, done } = (await database()).transaction("keys", "readwrite", DURABLE);
  const changed = change(await store.get(publicKey));
  await Promise.all([changed && store.put(changed), done]);
  await announceChange();
}

/** Also deletes the participant's unfinished tasks and local secrets, unless a newer key of it is stored. */
export async function removeKey(stored: StoredKey): Promise<void> {
  const db = await database();
  await db.delete("keys", stored.file.publicKey);
  await announceChange();
  const remaining = storedKeys.value.flatMap(ownersOf);
  for (const owner of ownersOf(stored).filter((it) => !remaining.includes(it))) {
    await db.delete("entries", startingWith(owner));
    await db.delete("chunks", startingWith(owner));
  }
}

/** It is looked up for each use, because another tab can renew or end the session. */
export function sessionSigner(publicKey: string, chain: Chain): AsyncSigner | undefined {
  const { session } = signInOf(storedKey(publicKey), chain);
  return session && webCryptoSigner(session);
}

export async function unlockKey(
  file: KeyFile,
  passphrase: string,
  advice = "Check it and try again.",
): Promise<SecretKey> {
  const secret = await decryptKeyFile(file, passphrase);
  if (secret === "KEY_PASSPHRASE") throw new InputError("the passphrase is wrong", advice, secret);
  if (secret === "KEY_FILE_FORMAT") throw new InputError("the key is damaged", "Use another backup.", secret);
  return secret;
}

type LockedKey = Pick<StoredKey, "file" | "passkey">;

export interface UnlockMethods {
  readonly hasPasskey: boolean;
  readonly hasPassphrase: boolean;
}

export function unlockMethodsOf({ file, passkey }: LockedKey): UnlockMethods {
  return { hasPasskey: passkey !== undefined, hasPassphrase: "secret" in file };
}

/** Without a passphrase, it asks for the passkey. */
export async function unlockStoredKey(
  { file, passkey }: LockedKey,
  passphrase: string | undefined,
): Promise<SecretKey> {
  if (passphrase !== undefined && "secret" in file) return await unlockKey(file, passphrase);

  const { unlockWithPasskey } = await import("./passkeys.ts");
  return await unlockWithPasskey(must(passkey, "a passkey"));
}
