/** Stores messages on the nodes, and reads them back. */

import {
  type Envelope,
  envelope,
  MAILBOX_PAGE_MAX,
  type MailboxQuery,
  type MessageHeader,
  mailboxQueryDigest,
  messageId,
  queryMailbox,
  storeMessage,
  type Topic,
} from "@touchmark/api";
import { type Api, ApiError, ClientError, InputError } from "@touchmark/client";
import { type EncryptionKeyPair, encryptionKeyPairOf } from "@touchmark/client/files";
import type { AsyncSigner } from "@touchmark/client/keys";
import { assert, bytesToHex, decode, encode, equalBytes, type Id, isRejection, Nanos } from "@touchmark/core";
import type { TaskClient } from "../../runtime/client.ts";
import type { Run } from "../../runtime/run.ts";
import { suggest } from "../../runtime/task-runner.ts";
import { askNodes } from "./ask-nodes.ts";
import { type MessageBody, messageContent } from "./content.ts";
import { type Draft, decryptBox, type Message, MessageVerifier, sealMessage } from "./envelopes.ts";
import { addressKeyOf, keyPairFor, requireKeyring, serverAccountOf } from "./keys.ts";

const STORE_ATTEMPTS_MAX = 6;
const STORE_RETRY_MS = 200;
/** Bounds what a faulty node can make a client read. */
const PAGES_MAX = 200;
/** A page that polls would otherwise decrypt and verify every message again. */
const OPENED_MAX = 2_000;

export interface Selection {
  /** The default is the acting participant. */
  readonly mailbox?: Id<"acct">;
  readonly kinds: readonly Topic["kind"][];
  readonly id?: Uint8Array | undefined;
  readonly peer?: Id<"acct"> | undefined;
  /** The default reads all pages. */
  readonly pagesMax?: number;
}

/** Whether another node, or a later attempt, may succeed. */
function isNodeFailure(error: unknown): boolean {
  if (error instanceof ApiError) return error.status === 429 || error.status >= 500;
  return error instanceof ClientError && error.code !== "ABORTED";
}

/** MS-5: resolves once a node reports f + 1 durable copies. As for an upload, the count is that node's word. */
export async function storeEnvelope(client: TaskClient, body: Envelope): Promise<void> {
  client.stopDryRunBefore("send a message");
  let failure: unknown;
  for (let attempt = 0; attempt < STORE_ATTEMPTS_MAX; attempt++) {
    if (attempt > 0) await client.sleep(STORE_RETRY_MS * 2 ** attempt);
    for (const api of await client.rankedApis()) {
      try {
        const { copies, required } = await api.call(storeMessage, { body, signal: client.signal });
        if (copies >= required) return;
        const message = `only ${copies} of the required ${required} validators have stored the message`;
        failure = new InputError(message, "Try again later, or through another node.", "MAILBOX_UNAVAILABLE");
      } catch (error) {
        if (!isNodeFailure(error)) throw error;
        failure = error;
      }
    }
  }
  throw failure;
}

export async function postMessage(client: TaskClient, draft: Draft): Promise<void> {
  await storeEnvelope(client, await sealMessage(client, draft));
}

/** A resumed run gets the same envelope, which a node stores only once. */
export async function sealOnce(client: TaskClient, run: Run, name: string, draft: Draft): Promise<Envelope> {
  const saved = await run.remember(name, async () => encode(envelope, await sealMessage(client, draft)));
  const sealed = decode(envelope, saved);
  assert(!isRejection(sealed), "a saved envelope decodes");
  return sealed;
}

/** The time for a message that replaces another. The clock of the device that sent the last one may be ahead. */
export function timeAfter(client: TaskClient, last: MessageHeader | undefined): Nanos {
  const now = client.now();
  return last === undefined || last.sentAt < now ? now : Nanos.of(last.sentAt + 1n);
}

/** MS-4: the header is signed, so this rejects a message that a node has moved to another conversation. */
function isSelected({ topic, from, to }: MessageHeader, { mailbox, kinds, id, peer }: MailboxQuery): boolean {
  const isSender = equalBytes(from, mailbox);
  if (!isSender && !equalBytes(to, mailbox)) return false;
  if (!kinds.includes(topic.kind)) return false;
  if (id !== undefined && !("id" in topic && equalBytes(topic.id, id))) return false;

  const other = isSender ? to : from;
  return peer === undefined || equalBytes(other, peer);
}

interface Reader {
  readonly account: Id<"acct">;
  readonly signer: AsyncSigner;
  readonly isServer: boolean;
  /** The keys of its own mailbox. */
  readonly keys: (kind: Topic["kind"]) => readonly EncryptionKeyPair[];
}

/** MS-14: a server signs and decrypts with its device's key. */
async function loadReader(client: TaskClient, kinds: readonly Topic["kind"][]): Promise<Reader> {
  const isOpenToServer = kinds.every((it) => it === "address" || it === "orderKeys");
  const server = isOpenToServer ? await serverAccountOf(client) : undefined;
  if (server !== undefined) {
    const signer = await client.signer();
    const secret = signer.decryptionKey?.();
    return {
      account: server,
      signer,
      isServer: true,
      keys: () => (secret ? [encryptionKeyPairOf(secret)] : []),
    };
  }
  const { owner, current, all } = await requireKeyring(client);
  return {
    account: owner,
    signer: current.signer,
    isServer: false,
    keys: (kind) => all.map((it) => keyPairFor(it, kind)),
  };
}

interface NodeQuery {
  readonly signer: AsyncSigner;
  readonly first: MailboxQuery;
  readonly pagesMax: number;
  readonly signal: AbortSignal;
  readonly onPage: () => void;
}

async function queryNode(
  client: TaskClient,
  api: Api,
  { signer, first, pagesMax, signal, onPage }: NodeQuery,
) {
  const found: Envelope[] = [];
  for (let page = 0, query = first; page < pagesMax; page++) {
    const body = { query, signature: await signer.sign(mailboxQueryDigest(client, query)) };
    const { items } = await api.call(queryMailbox, { body, signal });
    onPage();

    found.push(...items.filter((it) => isSelected(it.header, query)));
    const last = items[MAILBOX_PAGE_MAX - 1]?.header;
    if (last === undefined) break;
    query = { ...query, before: { sentAt: last.sentAt, id: messageId(client, last) } };
  }
  return found;
}

/** Unverified, oldest first. All of the client's nodes are asked, because one can omit a message. */
export async function listEnvelopes(
  client: TaskClient,
  { mailbox, kinds, id, peer, pagesMax = PAGES_MAX }: Selection,
  withBoxes: boolean,
): Promise<readonly Envelope[]> {
  const { account: reader, signer } = await loadReader(client, kinds);
  const filter = { mailbox: mailbox ?? (await client.me()), kinds, id, peer, before: undefined };
  const first = { ...filter, reader, signedAt: client.now(), withBoxes };

  const found = await askNodes(client.options.apis, (api, finished, onPage) => {
    const signal = AbortSignal.any([client.signal, finished]);
    return queryNode(client, api, { signer, first, pagesMax, signal, onPage });
  });
  return found.flat().sort((a, b) => Number(a.header.sentAt - b.header.sentAt));
}

/** MS-12: the reader's own keys, or those that the mailbox's company has shared with it. */
async function requireMailboxKeys(
  client: TaskClient,
  mailbox: Id<"acct">,
  kind: Topic["kind"],
): Promise<readonly EncryptionKeyPair[]> {
  const { account, isServer, keys } = await loadReader(client, [kind]);
  if (equalBytes(mailbox, account)) return keys(kind);
  const shared = await readMessages(client, { mailbox: account, kinds: ["orderKeys"], peer: mailbox });
  const { body } = shared.findLast((it) => equalBytes(it.header.author, mailbox)) ?? {};
  if (body?.kind !== "orderKeys") {
    throw new InputError(
      "the company has not shared its order messages with you yet",
      "Ask the holder of the company's key to sign in to the web app, or to share them on the command line.",
      "NO_MESSAGE_KEY",
      { fix: { ...suggest("participant.message.share"), by: "The company" } },
    );
  }
  const pairs = body.secrets.map((it) => encryptionKeyPairOf(it));
  return kind === "address" && !isServer ? pairs.map((it) => addressKeyOf(client, it)) : pairs;
}

/** Decrypts address messages without checking who wrote them. The caller must authenticate each body. */
export async function unverifiedBodies(
  client: TaskClient,
  envelopes: readonly Envelope[],
): Promise<readonly MessageBody[]> {
  if (envelopes.length === 0) return [];
  const keys = await requireMailboxKeys(client, await client.me(), "address");
  const bodies: MessageBody[] = [];
  for (const sealed of envelopes) {
    const plaintext = await decryptBox(sealed, keys);
    const content = plaintext && decode(messageContent, plaintext);
    if (content !== undefined && !isRejection(content)) bodies.push(content.body);
  }
  return bodies;
}

const openedByClient = new WeakMap<TaskClient, Map<string, Message>>();

/** The authentic messages among the envelopes, each once. */
export async function openEnvelopes(
  client: TaskClient,
  envelopes: readonly Envelope[],
  mailbox: Id<"acct">,
): Promise<readonly Message[]> {
  const opened = openedByClient.get(client) ?? new Map<string, Message>();
  openedByClient.set(client, opened);
  if (opened.size > OPENED_MAX) opened.clear();

  const verifier = new MessageVerifier(client);
  const found = new Map<string, Message>();
  const keysByKind = new Map<Topic["kind"], readonly EncryptionKeyPair[]>();
  const keysFor = async ({ kind }: Topic) => {
    const keys = keysByKind.get(kind) ?? (await requireMailboxKeys(client, mailbox, kind));
    keysByKind.set(kind, keys);
    return keys;
  };

  for (const sealed of envelopes) {
    const id = bytesToHex(messageId(client, sealed.header));
    const message = opened.get(id) ?? (await verifier.open(sealed, await keysFor(sealed.header.topic)));
    if (message === undefined) continue;
    opened.set(id, message);
    found.set(id, message);
  }
  return [...found.values()];
}

/** Verified and decrypted, oldest first. It leaves out messages for a key that was lost. */
export async function readMessages(client: TaskClient, selection: Selection): Promise<readonly Message[]> {
  const envelopes = await listEnvelopes(client, selection, true);
  return await openEnvelopes(client, envelopes, selection.mailbox ?? (await client.me()));
}

const signedByClient = new WeakMap<TaskClient, Set<string>>();

/** The authentic headers, oldest first. */
export async function readHeaders(
  client: TaskClient,
  selection: Selection,
): Promise<readonly MessageHeader[]> {
  const signed = signedByClient.get(client) ?? new Set<string>();
  signedByClient.set(client, signed);
  if (signed.size > OPENED_MAX) signed.clear();
  const verifier = new MessageVerifier(client);
  const found = new Map<string, MessageHeader>();
  for (const sealed of await listEnvelopes(client, selection, false)) {
    const id = bytesToHex(messageId(client, sealed.header));
    if (!signed.has(id) && !(await verifier.isSigned(sealed))) continue;
    signed.add(id);
    found.set(id, sealed.header);
  }
  return [...found.values()];
}
