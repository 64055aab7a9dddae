/**
 * N-81: an HTTP client for one node, built on `fetch`. Every response is validated before use, because the
 * server may be faulty, malicious or not a Touchmark node at all.
 */

import {
  type BalancesResponse,
  type BatchResponse,
  type BlockResponse,
  type CombinedResult,
  type CopiesResponse,
  combinedResult,
  createToken,
  type EventsProofResponse,
  type FoundRecord,
  getBlock,
  getChallenge,
  getEntryProofs,
  getEventsProof,
  getFileCopies,
  getParticipant,
  getReceiptProof,
  getReputation,
  getStatus,
  getTransaction,
  getTxidsProof,
  listBalances,
  listRecords,
  listShares,
  type Page,
  type ParticipantResponse,
  type Period,
  type ProofResponse,
  type ReceiptProofResponse,
  type RecordSearch,
  type ReputationResponse,
  type SharesResponse,
  STREAM_TYPE,
  type StatusResponse,
  type SubmitResponse,
  searchRecords,
  signInDigest,
  streamEvents,
  submitBatch,
  submitCombined,
  submitTransaction,
  type TokenResponse,
  type TransactionResponse,
  type TxidsProofResponse,
  transactionResponse,
  type UploadChunk,
  type UploadResponse,
  uploadChunk,
} from "@touchmark/api";
import {
  bytesToHex,
  decode,
  equalBytes,
  fromJson,
  type Height,
  ID_BYTES,
  type Id,
  idToText,
  isRejection,
  must,
  type Nanos,
  portableHasher,
  type Txid,
  toId,
} from "@touchmark/core";
import type { AsyncSigner } from "@touchmark/light";
import type { Entity, ListedEntity } from "@touchmark/state";
import { ClientError } from "../errors.ts";
import { Authorizer, discard, type TokenSource, UNAUTHORIZED } from "./authorizer.ts";
import { Combiner } from "./combiner.ts";
import { withoutUnknownKinds } from "./custom-kinds.ts";
import {
  type CallOptions,
  LightApi,
  type LightApiOptions,
  type OpenResponse,
  type PageOptions,
  type ProofOptions,
  type Request,
  requestOf,
} from "./light-api.ts";
import { fromResponseJson } from "./response-json.ts";
import { SseError, SseParser } from "./sse.ts";
import { chunksOf } from "./stream-chunks.ts";

export interface ApiOptions extends LightApiOptions {
  /** The timeout for requests that wait for finality. */
  readonly waitTimeoutMs?: number;
  /** Needed to read private records from a node in members mode, and for every request to a channel's node. */
  readonly credentials?: Credentials | undefined;
  /** N-741: false sends each submission in a request of its own. By default, concurrent ones share requests. */
  readonly combineSubmissions?: boolean | undefined;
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
export interface SignedChunk extends UploadChunk {
  readonly key: Uint8Array;
  readonly signature: Uint8Array;
}

/** Longer than the 30 seconds that a node waits for finality before it reports the current status. */
const WAIT_TIMEOUT_MS = 40_000;
/** Enough for the longest problem document for every transaction. */
const COMBINED_RESPONSE_BYTES_MAX = 256 * 1_024;

export interface ListingOptions extends Period {
  /** Only entities related to this id. Not supported for participants, currencies and proposals. */
  readonly of?: string | undefined;
  /** Only entities with this status. Not supported for participants, currencies and proposals. */
  readonly status?: string | undefined;
  /** The `next` value of the previous page. */
  readonly after?: string | undefined;
  readonly limit?: number;
}

export interface SearchResult<K, V> extends Omit<FoundRecord, "id" | "record"> {
  readonly id: K;
  readonly record: V;
}

/** `call` reaches every endpoint. A method exists where a call needs further checks or options, or is common. */
export class Api extends LightApi {
  private readonly waitTimeoutMs: number;
  readonly #senders: Readonly<Record<Wait, Pick<Combiner, "submit">>>;
  readonly #apiKey: string | undefined;
  readonly #authorizer: Authorizer | undefined;
  /** N-492: set once the node has demanded credentials for a request that needs none on a main chain. */
  #isChannelNode = false;

  constructor(options: ApiOptions) {
    super(options);
    this.waitTimeoutMs = options.waitTimeoutMs ?? WAIT_TIMEOUT_MS;
    const { credentials, combineSubmissions = true } = options;
    this.#senders = {
      received: this.createSender("received", combineSubmissions),
      final: this.createSender("final", combineSubmissions),
    };
    if (credentials === undefined) return;
    if ("apiKey" in credentials) {
      this.#apiKey = credentials.apiKey;
    } else if ("tokens" in credentials) {
      this.#authorizer = new Authorizer(credentials.tokens);
    } else {
      this.#authorizer = new Authorizer(async () =>
        bytesToHex((await this.signIn(credentials.signer)).token),
      );
    }
  }

  get hasApiKey(): boolean {
    return this.#apiKey !== undefined;
  }

  /** N-165: obtains a token that is valid only on this node. With `credentials`, this happens automatically. */
  signIn(signer: AsyncSigner): Promise<TokenResponse> {
    // N-377: a restart ends the node's challenges, so both requests are repeated.
    return this.upgradePause.retry(() => this.answerChallenge(signer));
  }

  private async answerChallenge(signer: AsyncSigner): Promise<TokenResponse> {
    const issued = await this.call(getChallenge);
    const host = new URL(this.url).hostname.replace(/^\[(.*)\]$/, "$1");
    const signature = await signer.sign(signInDigest(portableHasher, issued, host));
    const body = { challenge: issued.challenge, key: signer.publicKey, signature };
    return await this.json(createToken.response.schema, {
      ...requestOf(createToken, { body }),
      failsFast: true,
    });
  }

  /** Submits a signed transaction. This is idempotent: the same bytes are the same transaction. */
  async submit(
    { txid, bytes }: { readonly txid: Txid; readonly bytes: Uint8Array },
    { wait, signal }: CallOptions & { readonly wait: Wait },
  ): Promise<SubmitResponse> {
    // The caller may have unlocked its key to sign, and needs a token to read the transaction's events.
    this.#authorizer?.retrySignIn();
    const result = await this.#senders[wait].submit(bytes, signal);
    this.checkTxid(result.txid, txid);
    return result;
  }

  /** Submits several transactions and returns one result for each, in order. */
  async batch(
    transactions: readonly { readonly bytes: Uint8Array }[],
    { wait = "received", signal }: CallOptions & { readonly wait?: Wait } = {},
  ): Promise<BatchResponse> {
    const body = transactions.map((it) => it.bytes);
    const result = await this.call(submitBatch, { body, wait, timeoutMs: this.waitTimeoutMs, signal });
    if (result.transactions.length !== transactions.length) {
      throw this.malformed("expected one result per transaction");
    }
    return result;
  }

  async transaction(txid: Txid, { signal }: CallOptions = {}): Promise<TransactionResponse> {
    const request = requestOf(getTransaction, { txid, signal });
    const result = await this.json(transactionResponse, request, withoutUnknownKinds);
    this.checkTxid(result.txid, txid);
    return result;
  }

  status({ signal }: CallOptions = {}): Promise<StatusResponse> {
    return this.call(getStatus, { signal });
  }

  /** Returns a block with one page of its transactions. */
  async block(
    height: Height,
    options: CallOptions & { from?: number; limit?: number } = {},
  ): Promise<BlockResponse> {
    const result = await this.call(getBlock, { height, ...options });
    if (result.height !== height) throw this.malformed("got a different height");
    return result;
  }

  /** N-48: returns one page of entities. With a status filter, more pages may follow a short one. */
  list<K, V>(
    entity: ListedEntity<K, V>,
    options: CallOptions & ListingOptions = {},
  ): Promise<Page<{ readonly id: K; readonly record: V }>> {
    return this.call(listRecords(entity), options);
  }

  /** Returns one sorted page of unverified records from the index. More pages may follow a short one. */
  async search<K, V>(
    entity: Entity<K, V>,
    options: CallOptions & RecordSearch = {},
  ): Promise<Page<SearchResult<K, V>>> {
    const kinds = [must(entity.idKind, "a kind of record that has ids")];
    const page = await this.call(searchRecords, { ...options, kinds, include: "record" });
    const items = page.items.map((it) => {
      const id = fromJson(entity.key, it.id);
      const record = decode(entity.value, it.record ?? new Uint8Array());
      if (isRejection(id) || isRejection(record)) throw this.unreadable(`got an invalid ${entity.noun}`);
      return { ...it, id, record };
    });
    return { items, next: page.next };
  }

  /** Looks up a participant by account id or public key. */
  async participant(
    idOrKey: Id<"acct"> | Uint8Array,
    options: CallOptions & AsOfOptions = {},
  ): Promise<ParticipantResponse> {
    const isId = idOrKey.length === ID_BYTES;
    const id = isId ? idToText("acct", toId("acct", idOrKey)) : bytesToHex(idOrKey);
    const result = await this.call(getParticipant, { id, ...options });
    if (isId && !equalBytes(result.id, idOrKey)) throw this.malformed("got a different participant");
    return result;
  }

  /** RP-1: a participant's reputation as a maker and as a buyer. */
  async reputation(id: Id<"acct">, options: CallOptions & AsOfOptions = {}): Promise<ReputationResponse> {
    const result = await this.call(getReputation, { id, ...options });
    if (!equalBytes(result.id, id)) throw this.malformed("got a different participant");
    return result;
  }

  async balances(id: Id<"acct">, options: PageOptions & AsOfOptions = {}): Promise<BalancesResponse> {
    const result = await this.call(listBalances, { id, ...options });
    if (!equalBytes(result.account, id)) throw this.malformed("got a different account");
    return result;
  }

  /** N-452: returns the unverified proofs of several state entries under one state root. */
  async proofs(
    keys: readonly Uint8Array[],
    { signal }: ProofOptions = {},
  ): Promise<readonly ProofResponse[]> {
    const { finality, entries } = await this.call(getEntryProofs, { body: keys, signal });
    return entries.map((it) => ({ ...it, height: finality.height, stateRoot: finality.stateRoot, finality }));
  }

  /** Returns the unverified proof of a transaction's receipt. Use `proveOutcome` to verify it. */
  receiptProof(txid: Txid, { signal }: CallOptions = {}): Promise<ReceiptProofResponse> {
    return this.call(getReceiptProof, { txid, signal });
  }

  /** Returns the unverified txids of the blocks from a height, or from the last block before a time. */
  txidsProof(
    options: CallOptions & { from?: number; since?: Nanos; limit?: number },
  ): Promise<TxidsProofResponse> {
    return this.call(getTxidsProof, options);
  }

  /** Returns one unverified page of events with their proof. Use `readVerifiedEvents` to verify it. */
  eventsProof(options: CallOptions & { from: number; receipt: number }): Promise<EventsProofResponse> {
    return this.call(getEventsProof, options);
  }

  /** Opens the raw event stream. Use `readEvents` to parse it. */
  async feed(from: string | undefined, signal: AbortSignal): Promise<ReadableStream<Uint8Array>> {
    const request = requestOf(streamEvents, { from, signal });
    const { body } = (await this.send(request, STREAM_TYPE)).response;
    if (body === null) throw this.malformed("the event stream has no body");
    return body;
  }

  /** Sends one chunk. Use `uploadFile` for a whole file. */
  uploadChunk(
    { file: id, bytes: body, offset, key, signature }: SignedChunk,
    { signal }: CallOptions = {},
  ): Promise<UploadResponse> {
    const timeoutMs = this.waitTimeoutMs;
    return this.call(uploadChunk, { id, offset, key, signature, body, timeoutMs, signal });
  }

  /** F-3: how many validators hold a file. The count has no proof. */
  fileCopies(id: Id<"file">, { signal }: CallOptions = {}): Promise<CopiesResponse> {
    return this.call(getFileCopies, { id, signal });
  }

  /** N-195: the unverified responses of one custodian to a request. Use `fetchFile` to verify them. */
  shares(id: Id<"freq">, custodian: Id<"acct">, { signal }: CallOptions = {}): Promise<SharesResponse> {
    return this.call(listShares, { id, custodian, signal });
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

  private createSender(wait: Wait, combines: boolean): Pick<Combiner, "submit"> {
    const timeoutMs = wait === "final" ? this.waitTimeoutMs : this.timeoutMs;
    const sendOne: Combiner["submit"] = (body, signal) =>
      this.json(submitTransaction.response.schema, {
        ...requestOf(submitTransaction, { body, wait, timeoutMs, signal }),
        failsFast: true,
      });
    if (!combines) return { submit: sendOne };
    return new Combiner({
      url: this.url,
      sendOne,
      sendMany: (body, signal) =>
        this.combinedResults(requestOf(submitCombined, { body, wait, timeoutMs, signal })),
    });
  }

  /** Yields the results in the groups in which they arrive. */
  private async *combinedResults(request: Request): AsyncGenerator<readonly CombinedResult[]> {
    const { response, networkError } = await this.send(request, STREAM_TYPE);
    const parser = new SseParser();
    let length = 0;
    try {
      for await (const chunk of response.chunks?.() ?? chunksOf(response.body)) {
        length += chunk.length;
        if (length > COMBINED_RESPONSE_BYTES_MAX) throw new SseError("the event stream is too long");
        yield parser.push(chunk).map(({ data = "" }) => {
          const result = fromResponseJson(combinedResult, JSON.parse(data));
          if (isRejection(result)) throw this.unreadable(`${result}`);
          return result;
        });
      }
    } catch (cause) {
      if (cause instanceof ClientError) throw cause;
      if (cause instanceof SyntaxError) throw this.malformed("a result is not valid JSON", cause);
      throw cause instanceof SseError ? this.malformed(cause.message, cause) : networkError(cause);
    }
  }

  private checkTxid(txid: Txid, expected: Txid): void {
    if (!equalBytes(txid, expected)) throw this.malformed("got a different transaction");
  }
}
