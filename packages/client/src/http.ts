/**
 * N-81: an HTTP client for one node, built on `fetch`. Every response is validated before use, because the
 * server may be faulty, malicious or not a Touchmark node at all.
 */

import {
  bytesToHex,
  concatBytes,
  type Epoch,
  equalBytes,
  fromJson,
  type Height,
  ID_BYTES,
  type Id,
  type IdKind,
  idToText,
  isRejection,
  type Nanos,
  packList,
  portableHasher,
  type Schema,
  type Signer,
  type Txid,
  toId,
  toJson,
} from "@touchmark/core";
import type { ListedEntity } from "@touchmark/state";
import * as schemas from "./api-schemas.ts";
import { Authorizer, discard, type TokenSource } from "./authorizer.ts";
import * as blockProofs from "./block-proof-schemas.ts";
import { ApiError, ClientError, parseProblemDetails } from "./errors.ts";
import { type CopiesResponse, copiesResponse, type UploadResponse, uploadResponse } from "./file-schemas.ts";
import * as search from "./search-schemas.ts";
import { type SharesResponse, sharesResponse } from "./share-schemas.ts";
import {
  challengeResponse,
  signInDigest,
  type TokenResponse,
  tokenRequest,
  tokenResponse,
} from "./sign-in.ts";

export type Fetch = (url: string, init: RequestInit) => Promise<Response>;

export interface ApiOptions {
  /** For example `http://127.0.0.1:7702`. */
  readonly url: string;
  readonly fetch?: Fetch;
  readonly timeoutMs?: number;
  /** The timeout for requests that wait for finality. */
  readonly waitTimeoutMs?: number;
  /** Needed to read private records from a node in members mode. */
  readonly credentials?: Credentials | undefined;
}

export type Credentials =
  /** A participant's key, or a session key with the `read` scope. The client signs in when necessary. */
  | { readonly signer: Signer }
  /** An API key from this node's operator. */
  | { readonly apiKey: string }
  /** For callers that cache tokens or unlock their key on demand. See `Api.signIn`. */
  | { readonly tokens: TokenSource };

export type Wait = "received" | "final";

export interface CallOptions {
  readonly signal?: AbortSignal | undefined;
}

export interface PageOptions extends CallOptions {
  /** The `next` value of the previous page. */
  readonly after?: string;
  readonly limit?: number;
}

/** N-115: reads records as of a past height. The default is the current state. */
export interface AsOfOptions {
  readonly height?: Height | undefined;
}

interface Request {
  readonly method?: "GET" | "POST";
  readonly path: string;
  readonly query?: Readonly<Record<string, string | number | bigint | undefined>>;
  readonly body?: { readonly type: string; readonly content: Uint8Array<ArrayBuffer> | string };
  readonly headers?: Readonly<Record<string, string>>;
  readonly timeoutMs?: number;
  /** Sends no credentials. Submissions set this, so that invalid credentials cannot block a transaction. */
  readonly isAnonymous?: boolean;
  readonly signal?: AbortSignal | undefined;
}

/** N-181: a chunk of a file, with the signature of a key that acts for the file's owner. */
export interface SignedChunk {
  readonly file: Id<"file">;
  readonly offset: number;
  readonly bytes: Uint8Array;
  readonly key: Uint8Array;
  readonly signature: Uint8Array;
}

/** A response whose body has not been read yet. */
interface OpenResponse {
  readonly response: Response;
  /** Classifies a network failure as an abort, a timeout or a connection error. */
  readonly networkError: (cause: unknown) => ClientError;
}

const TIMEOUT_MS = 10_000;
/** Longer than the 30 seconds that a node waits for finality before it reports the current status. */
const WAIT_TIMEOUT_MS = 40_000;
const RESPONSE_BYTES_MAX = 32 * 1024 * 1024;
const ERROR_BYTES_MAX = 16 * 1024;
const NO_SIGNAL = new AbortController().signal;

const JSON_TYPE = "application/json";
const BYTES_TYPE = "application/octet-stream";
const PROBLEM_TYPE = "application/problem+json";
const STREAM_TYPE = "text/event-stream";

/** Validates a node URL, which must have no path, query or credentials. */
function parseOrigin(url: string): string {
  const parsed = URL.canParse(url) ? new URL(url) : undefined;
  const isPlain =
    parsed !== undefined && parsed.pathname === "/" && parsed.search === "" && parsed.username === "";
  if (!isPlain || !/^https?:$/.test(parsed.protocol)) throw new ClientError("ADDRESS_INVALID", url);
  return parsed.origin;
}

export interface ListingOptions {
  /** Only entities related to this id. Not supported for participants, currencies and proposals. */
  readonly of?: string;
  /** Only entities with this status. Not supported for participants, currencies and proposals. */
  readonly status?: string;
  /** The `next` value of the previous page. */
  readonly after?: string;
  readonly limit?: number;
}

export class Api {
  readonly url: string;
  private readonly fetch: Fetch;
  private readonly timeoutMs: number;
  private readonly waitTimeoutMs: number;
  readonly #apiKey: string | undefined;
  readonly #authorizer: Authorizer | undefined;

  constructor(options: ApiOptions) {
    this.url = parseOrigin(options.url);
    this.fetch = options.fetch ?? ((to, init) => fetch(to, init));
    this.timeoutMs = options.timeoutMs ?? TIMEOUT_MS;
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
  async signIn(signer: Signer): Promise<TokenResponse> {
    const issued = await this.json(challengeResponse, { path: "/v1/auth/challenge", isAnonymous: true });
    const host = new URL(this.url).hostname.replace(/^\[(.*)\]$/, "$1");
    const signature = signer.sign(signInDigest(portableHasher, issued, host));
    const request = toJson(tokenRequest, { challenge: issued.challenge, key: signer.publicKey, signature });
    const body = { type: JSON_TYPE, content: JSON.stringify(request) };
    return await this.json(tokenResponse, {
      method: "POST",
      path: "/v1/auth/token",
      body,
      isAnonymous: true,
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
      isAnonymous: true,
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
      isAnonymous: true,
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
    const result = await this.json(schemas.transactionResponse, { path, signal });
    this.checkTxid(result.txid, txid);
    return result;
  }

  status({ signal }: CallOptions = {}): Promise<schemas.StatusResponse> {
    return this.json(schemas.statusResponse, { path: "/v1/status", signal });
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
    return this.json(schemas.pageOf(schemas.recordOf(entity)), { path: `/v1/${entity.path}`, query, signal });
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

  /** Returns one unverified page of a unit's digital thread. Use `readThread` for a verified one. */
  async thread(unit: Id<"unit">, { signal, ...query }: PageOptions = {}): Promise<schemas.ThreadResponse> {
    const path = `/v1/units/${idToText("unit", unit)}/thread`;
    const result = await this.json(schemas.threadResponse, { path, query, signal });
    if (!equalBytes(result.unit, unit)) throw this.malformed("got a different unit");
    return result;
  }

  /** N-207: the records of one kind with this name or id prefix, unverified. Use `resolve` to verify them. */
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

  /** N-86: validator set changes from this epoch onwards. */
  setChanges(from: Epoch, { signal }: CallOptions = {}): Promise<schemas.SetChangesResponse> {
    return this.json(schemas.setChangesResponse, { path: "/v1/validators/changes", query: { from }, signal });
  }

  peers({ signal }: CallOptions = {}): Promise<schemas.PeersResponse> {
    return this.json(schemas.peersResponse, { path: "/v1/peers", signal });
  }

  /** N-23: the offsets of the validators' clocks from this node's clock. */
  clocks({ signal }: CallOptions = {}): Promise<schemas.ClocksResponse> {
    return this.json(schemas.clocksResponse, { path: "/v1/clocks", signal });
  }

  /** Returns the unverified proof of a state entry. Use `LightClient` to verify it. */
  async proof(key: Uint8Array, { signal }: CallOptions = {}): Promise<schemas.ProofResponse> {
    const result = await this.json(schemas.proofResponse, { path: `/v1/proofs/${bytesToHex(key)}`, signal });
    if (!equalBytes(result.key, key)) throw this.malformed("got the proof of a different entry");
    return result;
  }

  /** Returns the unverified proof of a transaction's receipt. Use `proveOutcome` to verify it. */
  receiptProof(txid: Txid, { signal }: CallOptions = {}): Promise<blockProofs.ReceiptProofResponse> {
    const path = `/v1/proofs/receipts/${bytesToHex(txid)}`;
    return this.json(blockProofs.receiptProofResponse, { path, signal, isAnonymous: true });
  }

  /** Returns the unverified txids of the blocks from a height, or from the last block before a time. */
  txidsProof({
    signal,
    ...query
  }: CallOptions & { from?: number; since?: Nanos }): Promise<blockProofs.TxidsProofResponse> {
    return this.json(blockProofs.txidsProofResponse, {
      path: "/v1/proofs/txids",
      query,
      signal,
      isAnonymous: true,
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
      isAnonymous: true,
      timeoutMs: this.waitTimeoutMs,
      signal,
    });
  }

  /** Opens a file's unverified bytes from an offset. Use `downloadFile` to verify them. */
  async fileContent(
    id: Id<"file">,
    offset: number,
    signal: AbortSignal,
  ): Promise<ReadableStream<Uint8Array>> {
    const path = `/v1/files/${idToText("file", id)}/content`;
    const headers = offset === 0 ? {} : { range: `bytes=${offset}-` };
    const { response } = await this.send({ path, headers, signal }, BYTES_TYPE);
    if (response.body !== null && response.status === (offset === 0 ? 200 : 206)) return response.body;
    await discard(response);
    throw this.malformed(`${path}: status ${response.status} for the bytes from ${offset}`);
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

  /** Sends a request and validates the JSON response. Routes that few pages need are functions built on this. */
  async json<T>(schema: Schema<T>, request: Request): Promise<T> {
    const parsed = await this.readJson(await this.send(request, JSON_TYPE), RESPONSE_BYTES_MAX);
    const result = fromJson(schema, parsed);
    if (isRejection(result)) throw this.malformed(`${request.path}: ${result}`);
    return result;
  }

  private async send(request: Request, accepts: string): Promise<OpenResponse> {
    const open = await this.authorized(request, (token) => this.attempt(request, accepts, token));
    const { response } = open;
    const type = response.headers.get("content-type")?.split(";")[0]?.trim().toLowerCase();
    if (!response.ok) throw await this.readError(open, type);
    if (type !== accepts) {
      await discard(response);
      throw this.malformed(`${request.path}: unexpected content type ${describeType(type)}`);
    }
    return open;
  }

  private authorized(
    { isAnonymous }: Request,
    attempt: (token: string | undefined) => Promise<OpenResponse>,
  ): Promise<OpenResponse> {
    if (isAnonymous === true) return attempt(undefined);
    return this.#authorizer?.send(attempt) ?? attempt(this.#apiKey);
  }

  private async attempt(request: Request, accepts: string, token: string | undefined): Promise<OpenResponse> {
    const { method = "GET", path, query = {}, body, timeoutMs = this.timeoutMs } = request;
    const parameters = Object.entries(query).flatMap(([name, value]) =>
      value === undefined ? [] : [`${name}=${encodeURIComponent(`${value}`)}`],
    );
    const url = `${this.url}${path}${parameters.length === 0 ? "" : `?${parameters.join("&")}`}`;
    const caller = request.signal ?? NO_SIGNAL;
    // An event stream or a download has no overall timeout. Its reader applies an idle timeout instead.
    const signal = accepts === JSON_TYPE ? AbortSignal.any([caller, AbortSignal.timeout(timeoutMs)]) : caller;
    const networkError = (cause: unknown) => {
      const fault = certificateFaultOf(cause);
      if (fault !== undefined) return new ClientError("TLS_CERTIFICATE", this.url, fault, { cause });
      const code = signal.aborted ? "NODE_TIMEOUT" : "NODE_UNREACHABLE";
      return new ClientError(caller.aborted ? "ABORTED" : code, this.url, undefined, { cause });
    };
    const init: RequestInit = {
      method,
      headers: {
        ...request.headers,
        accept: `${accepts}, ${PROBLEM_TYPE}`,
        ...(body === undefined ? {} : { "content-type": body.type }),
        ...(token === undefined ? {} : { authorization: `Bearer ${token}` }),
      },
      redirect: "error",
      credentials: "omit",
      cache: "no-store",
      signal,
      ...(body === undefined ? {} : { body: body.content }),
    };
    try {
      return { response: await this.fetch(url, init), networkError };
    } catch (cause) {
      throw networkError(cause);
    }
  }

  private async readError(open: OpenResponse, type: string | undefined): Promise<Error> {
    const { response } = open;
    const { status } = response;
    const retryAfterMs = parseRetryAfter(response.headers.get("retry-after"));
    if (type !== PROBLEM_TYPE) {
      await discard(response);
      // An error in another format probably comes from a proxy. Treat 5xx and 429 as retryable.
      if (status < 500 && status !== 429)
        return this.malformed(`status ${status} with content type ${describeType(type)}`);
      return new ApiError(
        { code: "GATEWAY", status, title: `status ${status}`, detail: this.url },
        retryAfterMs,
      );
    }
    const details = parseProblemDetails(await this.readJson(open, ERROR_BYTES_MAX), status);
    return details === undefined ? this.malformed(`status ${status}`) : new ApiError(details, retryAfterMs);
  }

  private async readJson({ response, networkError }: OpenResponse, bytesMax: number): Promise<unknown> {
    const chunks: Uint8Array[] = [];
    let length = 0;
    try {
      for await (const chunk of response.body ?? []) {
        length += chunk.length;
        // Leaving the loop cancels the transfer.
        if (length > bytesMax) throw new ClientError("RESPONSE_TOO_LARGE", this.url);
        chunks.push(chunk);
      }
    } catch (cause) {
      throw cause instanceof ClientError ? cause : networkError(cause);
    }
    try {
      return JSON.parse(
        new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(concatBytes(...chunks)),
      );
    } catch (cause) {
      throw this.malformed("the body is not valid JSON", cause);
    }
  }

  private checkTxid(txid: Txid, expected: Txid): void {
    if (!equalBytes(txid, expected)) throw this.malformed("got a different transaction");
  }

  private malformed(detail: string, cause?: unknown): ClientError {
    return new ClientError("RESPONSE_MALFORMED", this.url, detail, { cause });
  }
}

/** N-143: the OpenSSL code if `fetch` rejected the server's certificate. Browsers do not reveal the reason. */
function certificateFaultOf(error: unknown): string | undefined {
  const cause = error instanceof Error ? error.cause : undefined;
  const code = cause instanceof Error && "code" in cause ? String(cause.code) : "";
  return /CERT|UNABLE_TO_VERIFY/.test(code) ? code : undefined;
}

/** Truncates an untrusted content type for an error message. */
function describeType(type: string | undefined): string {
  return type === undefined ? "(none)" : type.slice(0, 64);
}

const SECONDS = /^\d{1,6}$/;

/** Supports only the seconds form of Retry-After. The date form depends on clocks being in sync. */
function parseRetryAfter(header: string | null): number | undefined {
  return header !== null && SECONDS.test(header) ? Number(header) * 1_000 : undefined;
}
