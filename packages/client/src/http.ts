/**
 * N-81: an HTTP client for one node, built on `fetch`. Every response is validated before use, because the
 * server may be faulty, malicious or not a Touchmark node at all.
 */

import {
  bytesToHex,
  equalBytes,
  type Height,
  ID_BYTES,
  type Id,
  type IdKind,
  idToText,
  type Nanos,
  packList,
  portableHasher,
  type Txid,
  toId,
  toJson,
} from "@touchmark/core";
import { type ListedEntity, routeOf } from "@touchmark/state";
import * as schemas from "./api-schemas.ts";
import { Authorizer, discard, type TokenSource, UNAUTHORIZED } from "./authorizer.ts";
import * as blockProofs from "./block-proof-schemas.ts";
import { withoutUnknownKinds } from "./custom-kinds.ts";
import { type CopiesResponse, copiesResponse, type UploadResponse, uploadResponse } from "./file-schemas.ts";
import type { AsyncSigner } from "./keys.ts";
import {
  BYTES_TYPE,
  type CallOptions,
  JSON_TYPE,
  LightApi,
  type LightApiOptions,
  type OpenResponse,
  type PageOptions,
  type Request,
} from "./light-api.ts";
import { excerptKeys, type ProofResponse, stateExcerpt } from "./light-schemas.ts";
import * as search from "./search-schemas.ts";
import { type SharesResponse, sharesResponse } from "./share-schemas.ts";
import {
  challengeResponse,
  signInDigest,
  type TokenResponse,
  tokenRequest,
  tokenResponse,
} from "./sign-in.ts";

export type { CallOptions, Fetch, PageOptions } from "./light-api.ts";

export interface ApiOptions extends LightApiOptions {
  /** The timeout for requests that wait for finality. */
  readonly waitTimeoutMs?: number;
  /** Needed to read private records from a node in members mode, and for every request to a channel's node. */
  readonly credentials?: Credentials | undefined;
}

export type Credentials =
  /** A participant's key, or a session key with the `read` scope. The client signs in when necessary. */
  | { readonly signer: AsyncSigner }
  /** An API key from this node's operator. */
  | { readonly apiKey: string }
  /** For callers that cache tokens or unlock their key on demand. See `Api.signIn`. */
  | { readonly tokens: TokenSource };

export type Wait = "received" | "final";

/** N-115: reads records as of a past height. The default is the current state. */
export interface AsOfOptions {
  readonly height?: Height | undefined;
}

/** N-181: a chunk of a file, with the signature of a key that acts for the file's owner. */
export interface SignedChunk {
  readonly file: Id<"file">;
  readonly offset: number;
  readonly bytes: Uint8Array;
  readonly key: Uint8Array;
  readonly signature: Uint8Array;
}

/** Longer than the 30 seconds that a node waits for finality before it reports the current status. */
const WAIT_TIMEOUT_MS = 40_000;
const STREAM_TYPE = "text/event-stream";

export interface ListingOptions {
  /** Only entities related to this id. Not supported for participants, currencies and proposals. */
  readonly of?: string;
  /** Only entities with this status. Not supported for participants, currencies and proposals. */
  readonly status?: string;
  /** The `next` value of the previous page. */
  readonly after?: string;
  readonly limit?: number;
}

export class Api extends LightApi {
  private readonly waitTimeoutMs: number;
  readonly #apiKey: string | undefined;
  readonly #authorizer: Authorizer | undefined;
  /** N-492: set once the node has demanded credentials for a request that needs none on a main chain. */
  #isChannelNode = false;

  constructor(options: ApiOptions) {
    super(options);
    this.waitTimeoutMs = options.waitTimeoutMs ?? WAIT_TIMEOUT_MS;
    const { credentials } = options;
    if (credentials === undefined) return;
    if ("apiKey" in credentials) this.#apiKey = credentials.apiKey;
    else if ("tokens" in credentials) this.#authorizer = new Authorizer(credentials.tokens);
    else
      this.#authorizer = new Authorizer(async () =>
        bytesToHex((await this.signIn(credentials.signer)).token),
      );
  }

  /** N-165: obtains a token that is valid only on this node. With `credentials`, this happens automatically. */
  async signIn(signer: AsyncSigner): Promise<TokenResponse> {
    const issued = await this.json(challengeResponse, { path: "/v1/auth/challenge", sendsToken: "never" });
    const host = new URL(this.url).hostname.replace(/^\[(.*)\]$/, "$1");
    const signature = await signer.sign(signInDigest(portableHasher, issued, host));
    const request = toJson(tokenRequest, { challenge: issued.challenge, key: signer.publicKey, signature });
    const body = { type: JSON_TYPE, content: JSON.stringify(request) };
    return await this.json(tokenResponse, {
      method: "POST",
      path: "/v1/auth/token",
      body,
      sendsToken: "never",
    });
  }

  /** Submits a signed transaction. This is idempotent: the same bytes are the same transaction. */
  async submit(
    { txid, bytes }: { readonly txid: Txid; readonly bytes: Uint8Array },
    { wait, signal }: CallOptions & { readonly wait: Wait },
  ): Promise<schemas.SubmitResponse> {
    const result = await this.json(schemas.submitResponse, {
      method: "POST",
      path: "/v1/transactions",
      sendsToken: "ifRequired",
      query: { wait },
      body: { type: BYTES_TYPE, content: Uint8Array.from(bytes) },
      timeoutMs: wait === "final" ? this.waitTimeoutMs : this.timeoutMs,
      signal,
    });
    this.checkTxid(result.txid, txid);
    return result;
  }

  /** Submits several transactions and returns one result for each, in order. */
  async batch(
    transactions: readonly { readonly bytes: Uint8Array }[],
    { wait = "received", signal }: CallOptions & { readonly wait?: Wait } = {},
  ): Promise<schemas.BatchResponse> {
    const result = await this.json(schemas.batchResponse, {
      method: "POST",
      path: "/v1/transactions/batch",
      sendsToken: "ifRequired",
      query: { wait },
      body: { type: BYTES_TYPE, content: packList(transactions.map((it) => it.bytes)) },
      timeoutMs: this.waitTimeoutMs,
      signal,
    });
    if (result.transactions.length !== transactions.length)
      throw this.malformed("expected one result per transaction");
    return result;
  }

  async transaction(txid: Txid, { signal }: CallOptions = {}): Promise<schemas.TransactionResponse> {
    const path = `/v1/transactions/${bytesToHex(txid)}`;
    const result = await this.json(schemas.transactionResponse, { path, signal }, withoutUnknownKinds);
    this.checkTxid(result.txid, txid);
    return result;
  }

  status({ signal }: CallOptions = {}): Promise<schemas.StatusResponse> {
    return this.json(schemas.statusResponse, { path: "/v1/status", signal });
  }

  /** N-373: the active and scheduled ledger versions, and those that the node and the validators support. */
  versions({ signal }: CallOptions = {}): Promise<schemas.LedgerVersions> {
    return this.json(schemas.versionsResponse, { path: "/v1/ledger-versions", signal });
  }

  /** Lists blocks below `before`, newest first. */
  blocks({
    signal,
    ...query
  }: CallOptions & { before?: Height; limit?: number } = {}): Promise<schemas.BlocksResponse> {
    return this.json(schemas.blocksResponse, { path: "/v1/blocks", query, signal });
  }

  /** Returns a block with one page of its transactions. */
  async block(
    height: Height,
    { signal, ...query }: CallOptions & { from?: number; limit?: number } = {},
  ): Promise<schemas.BlockResponse> {
    const result = await this.json(schemas.blockResponse, { path: `/v1/blocks/${height}`, query, signal });
    if (result.height !== height) throw this.malformed("got a different height");
    return result;
  }

  /** N-48: returns one page of entities. With a status filter, more pages may follow a short one. */
  list<K, V>(
    entity: ListedEntity<K, V>,
    { signal, ...query }: CallOptions & ListingOptions = {},
  ): Promise<schemas.Page<{ readonly id: K; readonly record: V }>> {
    return this.json(schemas.pageOf(schemas.recordOf(entity)), { path: routeOf(entity), query, signal });
  }

  participants({ signal, ...query }: PageOptions = {}): Promise<schemas.ParticipantsResponse> {
    return this.json(schemas.participantsResponse, { path: "/v1/participants", query, signal });
  }

  /** Looks up a participant by account id or public key. */
  async participant(
    idOrKey: Id<"acct"> | Uint8Array,
    { signal, ...query }: CallOptions & AsOfOptions = {},
  ): Promise<schemas.ParticipantResponse> {
    const isId = idOrKey.length === ID_BYTES;
    const name = isId ? idToText("acct", toId("acct", idOrKey)) : bytesToHex(idOrKey);
    const path = `/v1/participants/${name}`;
    const result = await this.json(schemas.participantResponse, { path, query, signal });
    if (isId && !equalBytes(result.id, idOrKey)) throw this.malformed("got a different participant");
    return result;
  }

  /** RP-1: a participant's reputation as a maker and as a buyer. */
  async reputation(
    id: Id<"acct">,
    { signal, ...query }: CallOptions & AsOfOptions = {},
  ): Promise<schemas.ReputationResponse> {
    const path = `/v1/participants/${idToText("acct", id)}/reputation`;
    const result = await this.json(schemas.reputationResponse, { path, query, signal });
    if (!equalBytes(result.id, id)) throw this.malformed("got a different participant");
    return result;
  }

  /** N-178: the lowest open bid on an RFQ. This is one node's word, because the bids cannot be proven to a rival. */
  bestPrice(rfq: Id<"rfq">, { signal }: CallOptions = {}): Promise<schemas.BestPriceResponse> {
    return this.json(schemas.bestPriceResponse, {
      path: `/v1/rfqs/${idToText("rfq", rfq)}/best-price`,
      signal,
    });
  }

  async balances(
    account: Id<"acct">,
    { signal, ...query }: PageOptions & AsOfOptions = {},
  ): Promise<schemas.BalancesResponse> {
    const path = `/v1/balances/${idToText("acct", account)}`;
    const result = await this.json(schemas.balancesResponse, { path, query, signal });
    if (!equalBytes(result.account, account)) throw this.malformed("got a different account");
    return result;
  }

  /** The records of one kind with this name or id prefix, unverified. Use `resolve` to verify them. */
  names(
    kind: IdKind,
    text: string,
    { signal, party }: CallOptions & { readonly party?: Id<"acct"> | undefined } = {},
  ): Promise<search.NamesResponse> {
    const query = { kind, q: text.toWellFormed(), party: party && idToText("acct", party) };
    return this.json(search.namesResponse, { path: "/v1/names", query, signal });
  }

  validators({ signal }: CallOptions = {}): Promise<schemas.ValidatorsResponse> {
    return this.json(schemas.validatorsResponse, { path: "/v1/validators", signal });
  }

  peers({ signal }: CallOptions = {}): Promise<schemas.PeersResponse> {
    return this.json(schemas.peersResponse, { path: "/v1/peers", signal });
  }

  /** N-23: the offsets of the validators' clocks from this node's clock. */
  clocks({ signal }: CallOptions = {}): Promise<schemas.ClocksResponse> {
    return this.json(schemas.clocksResponse, { path: "/v1/clocks", signal });
  }

  /** N-452: returns the unverified proofs of several state entries under one state root. */
  async proofs(keys: readonly Uint8Array[], { signal }: CallOptions = {}): Promise<readonly ProofResponse[]> {
    const body = { type: JSON_TYPE, content: JSON.stringify(toJson(excerptKeys, keys)) };
    const request = { method: "POST", path: "/v1/proofs/entries", body, signal } as const;
    const { finality, entries } = await this.json(stateExcerpt, request);
    return entries.map((it) => ({ ...it, height: finality.height, stateRoot: finality.stateRoot, finality }));
  }

  /** Returns the unverified proof of a transaction's receipt. Use `proveOutcome` to verify it. */
  receiptProof(txid: Txid, { signal }: CallOptions = {}): Promise<blockProofs.ReceiptProofResponse> {
    const path = `/v1/proofs/receipts/${bytesToHex(txid)}`;
    return this.json(blockProofs.receiptProofResponse, { path, signal, sendsToken: "ifRequired" });
  }

  /** Returns the unverified txids of the blocks from a height, or from the last block before a time. */
  txidsProof({
    signal,
    ...query
  }: CallOptions & {
    from?: number;
    since?: Nanos;
    limit?: number;
  }): Promise<blockProofs.TxidsProofResponse> {
    return this.json(blockProofs.txidsProofResponse, {
      path: "/v1/proofs/txids",
      query,
      signal,
      sendsToken: "ifRequired",
    });
  }

  /** Returns one unverified page of events with their proof. Use `readVerifiedEvents` to verify it. */
  eventsProof({
    signal,
    ...query
  }: CallOptions & { from: number; receipt: number }): Promise<blockProofs.EventsProofResponse> {
    return this.json(blockProofs.eventsProofResponse, { path: "/v1/proofs/events", query, signal });
  }

  /** Opens the raw event stream. Use `readEvents` to parse it. */
  async feed(from: string | undefined, signal: AbortSignal): Promise<ReadableStream<Uint8Array>> {
    const { response } = await this.send({ path: "/v1/events", query: { from }, signal }, STREAM_TYPE);
    const { body } = response;
    if (body === null) throw this.malformed("the event stream has no body");
    return body;
  }

  /** Sends one chunk. Use `uploadFile` for a whole file. */
  uploadChunk(chunk: SignedChunk, { signal }: CallOptions = {}): Promise<UploadResponse> {
    return this.json(uploadResponse, {
      method: "POST",
      path: `/v1/files/${idToText("file", chunk.file)}/content`,
      query: { offset: chunk.offset, key: bytesToHex(chunk.key), signature: bytesToHex(chunk.signature) },
      body: { type: BYTES_TYPE, content: new Uint8Array(chunk.bytes) },
      sendsToken: "ifRequired",
      timeoutMs: this.waitTimeoutMs,
      signal,
    });
  }

  /** F-3: how many validators hold a file. This is one node's word. */
  fileCopies(id: Id<"file">, { signal }: CallOptions = {}): Promise<CopiesResponse> {
    return this.json(copiesResponse, { path: `/v1/files/${idToText("file", id)}/copies`, signal });
  }

  /** N-195: the unverified responses of one custodian to a request. Use `fetchFile` to verify them. */
  shares(request: Id<"freq">, custodian: Id<"acct">, { signal }: CallOptions = {}): Promise<SharesResponse> {
    const path = `/v1/requests/${idToText("freq", request)}/shares/${idToText("acct", custodian)}`;
    return this.json(sharesResponse, { path, signal });
  }

  protected override async authorized(
    { sendsToken }: Request,
    attempt: (token: string | undefined) => Promise<OpenResponse>,
  ): Promise<OpenResponse> {
    if (sendsToken === "never") return await attempt(undefined);
    if (sendsToken === "ifRequired" && !this.#isChannelNode) {
      const anonymous = await attempt(undefined);
      if (anonymous.response.status !== UNAUTHORIZED) return anonymous;
      await discard(anonymous.response);
      this.#isChannelNode = true;
    }
    return await (this.#authorizer?.send(attempt) ?? attempt(this.#apiKey));
  }

  private checkTxid(txid: Txid, expected: Txid): void {
    if (!equalBytes(txid, expected)) throw this.malformed("got a different transaction");
  }
}
