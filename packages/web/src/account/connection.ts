/** Connects a participant's key to the node that served the page. */
import {
  Api,
  ApiError,
  type AsyncSigner,
  bytesToHex,
  equalBytes,
  type Id,
  InputError,
  idToText,
  type KeyFile,
  keys,
  type Participant,
  participants,
  publicKeyOfFile,
  type Signer,
  type TokenSource,
  WorkflowClient,
} from "@touchmark/client";
import { network } from "../network/network.ts";
import { sessionSigner } from "./stored-keys.ts";
import { workflowStore } from "./workflow-store.ts";

export type AccountKey =
  | { readonly kind: "stored"; readonly file: KeyFile }
  | { readonly kind: "devnet"; readonly name: string; readonly signer: Signer };

export interface Holder {
  readonly id: Id<"acct">;
  readonly record: Participant;
}

export interface Connection extends Holder {
  readonly key: AccountKey;
  /** It reads, and cannot sign. */
  readonly client: WorkflowClient;
  readonly tokens: TokenSource;
}

const DENIED_STATUSES: readonly number[] = [401, 403];

export function nodeApi(tokens?: TokenSource): Api {
  const needsToken = tokens !== undefined && network().access === "members";
  return new Api({ url: location.origin, credentials: needsToken ? { tokens } : undefined });
}

export function anonymousClient(): WorkflowClient {
  return new WorkflowClient({ apis: [nodeApi()], trusted: network().trusted });
}

/** N-266: signs in to the node. Without a key that may read, requests stay anonymous. */
export function tokensOf(signerNow: () => AsyncSigner | undefined): TokenSource {
  let token: string | undefined;
  return async ({ rejected }) => {
    const signer = signerNow();
    if (signer === undefined) return undefined;
    if (token !== undefined && token !== rejected) return token;
    try {
      token = bytesToHex((await nodeApi().signIn(signer)).token);
    } catch (error) {
      if (!(error instanceof ApiError && DENIED_STATUSES.includes(error.status))) throw error;
      token = undefined;
    }
    return token;
  };
}

/** The participant whose current key this is, with proofs. Undefined if the key is not registered yet. */
export async function findHolder(client: WorkflowClient, publicKey: Uint8Array): Promise<Holder | undefined> {
  const use = await client.get(keys, publicKey);
  if (use === undefined) return undefined;
  const record = use.kind === "participant" ? await client.require(participants, use.id) : undefined;
  if (use.kind === "participant" && record !== undefined && equalBytes(record.key, publicKey))
    return { id: use.id, record };
  throw new InputError(
    "this is not the current key of a participant",
    "It has been replaced, or it is a machine, session or recovery key. Use the participant's current key.",
    "UNKNOWN_SENDER",
  );
}

/** Undefined if the key is not registered yet. */
export async function connect(key: AccountKey): Promise<Connection | undefined> {
  const publicKey = key.kind === "devnet" ? key.signer.publicKey : publicKeyOfFile(key.file);
  const holder = await findHolder(anonymousClient(), publicKey);
  if (holder === undefined) return undefined;
  const tokens = tokensOf(() => (key.kind === "devnet" ? key.signer : sessionSigner(key.file.publicKey)));
  const client = new WorkflowClient({
    apis: [nodeApi(tokens)],
    trusted: network().trusted,
    store: workflowStore(idToText("acct", holder.id)),
    key: {
      // N-265: a run is named after the participant's key, so it resumes under a new session.
      publicKey: () => Promise.resolve(publicKey),
      signer: () => Promise.reject(new Error("only useAction can sign, because it shows a review first")),
    },
  });
  return { ...holder, key, client, tokens };
}
