/** Connects a participant's key to a chain's node. */
import { Api, ApiError, InputError, type TokenSource } from "@touchmark/client";
import { type AsyncSigner, publicKeyOfFile } from "@touchmark/client/keys";
import { participantLabel } from "@touchmark/client/text";
import { bytesToHex, equalBytes, type Id, idToText, type Signer } from "@touchmark/core";
import { keys, type Participant, participants } from "@touchmark/state";
import { requireChannelId, TaskClient } from "@touchmark/tasks/internal";
import type { SignedOn } from "@touchmark/tasks/internal/identity";
import { type Chain, currentChain } from "../network/chains.ts";
import { staffNameServer } from "../network/network.ts";
import { ownerOn, type StoredKey } from "./database.ts";
import { runStore } from "./run-store.ts";
import { sessionSigner, signInOf, storedKey, updateSignIn } from "./stored-keys.ts";

export type AccountKey =
  | { readonly kind: "stored"; readonly file: StoredKey["file"] }
  | { readonly kind: "devnet"; readonly name: string; readonly signer: Signer }
  /** A managed account has no record of its own, so its connection has the company's. */
  | ({ readonly kind: "device"; readonly company: Id<"acct">; readonly signer: AsyncSigner } & SignedOn &
      Pick<TaskClient["options"], "partnerKey">);

export interface Holder {
  readonly id: Id<"acct">;
  readonly record: Participant;
}

export interface Connection extends Holder {
  readonly chain: Chain;
  readonly key: AccountKey;
  /** It reads, and cannot sign. */
  readonly client: TaskClient;
  readonly tokens: TokenSource;
}

const DENIED_STATUSES: readonly number[] = [401, 403];

export function nodeApi({ url, access }: Chain, tokens?: TokenSource): Api {
  const needsToken = tokens !== undefined && access === "members";
  return new Api({ url, credentials: needsToken ? { tokens } : undefined });
}

export function anonymousClient(chain: Chain): TaskClient {
  return new TaskClient({ apis: [nodeApi(chain)], trusted: chain.trusted });
}

/** Signs in to the node. Without a key that may read, requests stay anonymous. */
export function tokensOf(chain: Chain, signerNow: () => AsyncSigner | undefined): TokenSource {
  let token: string | undefined;
  return async ({ rejected }) => {
    const signer = signerNow();
    if (signer === undefined) return undefined;
    if (token !== undefined && token !== rejected) return token;
    try {
      token = bytesToHex((await nodeApi(chain).signIn(signer)).token);
    } catch (error) {
      if (!(error instanceof ApiError && DENIED_STATUSES.includes(error.status))) throw error;
      token = undefined;
    }
    return token;
  };
}

/** The participant whose current key this is, with proofs. Undefined if the key is not registered yet. */
export async function findHolder(client: TaskClient, publicKey: Uint8Array): Promise<Holder | undefined> {
  const use = await client.get(keys, publicKey);
  if (use === undefined) return undefined;
  const record = use.kind === "participant" ? await client.require(participants, use.id) : undefined;
  if (use.kind === "participant" && record !== undefined && equalBytes(record.key, publicKey)) {
    return { id: use.id, record };
  }
  throw new InputError(
    "this is not the current key of a participant",
    "It has been replaced, or it is a machine, session or recovery key. Use the participant's current key.",
    "UNKNOWN_SENDER",
  );
}

export function nameOfHolder({ id, record }: Holder): string {
  return participantLabel(id, record);
}

/** What the app calls its own user. A private person's name is known only to this browser. */
export function ownNameOf(connection: Connection): string {
  const { key, record } = connection;
  if (key.kind !== "stored") return key.name;
  return record.name ?? storedKey(key.file.publicKey)?.name ?? nameOfHolder(connection);
}

/** The key that signs without asking the user, if there is one. */
export function readingSigner({ key, chain }: Pick<Connection, "key" | "chain">): AsyncSigner | undefined {
  return key.kind === "stored" ? sessionSigner(key.file.publicKey, chain) : key.signer;
}

function keptPartnerKeys(publicKey: string, chain: Chain): TaskClient["options"]["keptPartnerKeys"] {
  return {
    get: (company) => signInOf(storedKey(publicKey), chain).partnerKeys?.[company],
    async set(company, secret) {
      const stored = storedKey(publicKey);
      const { session, partnerKeys } = signInOf(stored, chain);
      // A read that ends after the sign-out must not store the key again.
      if (stored && session) {
        await updateSignIn(stored, chain, { partnerKeys: { ...partnerKeys, [company]: secret } });
      }
    },
  };
}

/** A client that can look up a key. Undefined if a channel's node does not let the key sign in. */
async function openReader(chain: Chain, tokens: TokenSource): Promise<TaskClient | undefined> {
  if (chain.channel === undefined) return anonymousClient(chain);
  if ((await tokens({ isRequired: true, rejected: undefined })) === undefined) return undefined;
  const reader = new TaskClient({ apis: [nodeApi(chain, tokens)], trusted: chain.trusted });
  // No page shows a channel before its node has proven which channel it runs.
  if (chain.channel.id !== undefined) await requireChannelId(reader, chain.channel.id);
  return reader;
}

/**
 * Undefined if the key is not registered yet, or has no access to a channel. `unlocked` is the participant key,
 * which signs in to the node until the browser has a session on this chain.
 */
export async function connect(
  key: AccountKey,
  chain = currentChain(),
  unlocked?: AsyncSigner,
): Promise<Connection | undefined> {
  const device = key.kind === "device" ? key : undefined;
  if (device !== undefined && chain.channel !== undefined) return undefined;

  const publicKey = key.kind === "stored" ? publicKeyOfFile(key.file) : key.signer.publicKey;
  const tokens = tokensOf(chain, () => unlocked ?? readingSigner({ key, chain }));
  const reader = await openReader(chain, tokens);
  if (reader === undefined) return undefined;

  const holder =
    device === undefined
      ? await findHolder(reader, publicKey)
      : { id: device.company, record: await reader.require(participants, device.company) };
  if (holder === undefined) return undefined;

  const server = chain.channel === undefined ? staffNameServer() : undefined;
  const client: TaskClient = new TaskClient({
    apis: [nodeApi(chain, tokens)],
    trusted: chain.trusted,
    for: device?.company,
    partnerKey: device?.partnerKey,
    keptPartnerKeys: key.kind === "stored" ? keptPartnerKeys(key.file.publicKey, chain) : undefined,
    readingKey: key.kind === "devnet" ? key.signer : undefined,
    staffName:
      server &&
      (async (id) => {
        const signer = readingSigner({ key, chain });
        return signer && (await import("./staff-names.ts")).staffName({ client, server, signer }, id);
      }),
    async messageSecret() {
      if (key.kind === "stored") return signInOf(storedKey(key.file.publicKey), chain).messageSecret;
      if (key.kind !== "devnet") return undefined;
      return (await import("@touchmark/tasks/internal/overview")).messageSecretOf(client, key.signer);
    },
    store: runStore(ownerOn(chain.trusted.chainId, idToText("acct", device?.account ?? holder.id))),
    key: {
      // A run is named after the participant's key, so it resumes under a new session.
      publicKey: () => Promise.resolve(publicKey),
      signer: () => Promise.reject(new Error("only useAction can sign, because it shows a review first")),
    },
  });

  return { ...holder, chain, key, client, tokens };
}
