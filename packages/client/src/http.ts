/**
 * N-81: one node's API over `fetch`, in browsers and in Node. Whatever comes back is judged before anything of it is
 * used: a server may be broken, another program altogether, or hostile.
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
  idToText,
  isRejection,
  packList,
  type Schema,
  type Txid,
  toId,
} from "@touchmark/core";
import * as answers from "./api-answers.ts";
import { ApiProblem, problemOf } from "./api-problem.ts";
import { ClientError } from "./client-error.ts";
import type { Listing, ListingOptions } from "./listings.ts";

export type Fetch = (url: string, init: RequestInit) => Promise<Response>;

export interface ApiOptions {
  /** Such as `http://127.0.0.1:7702`. */
  readonly url: string;
  readonly fetch?: Fetch;
  /** A request that takes longer is broken off. */
  readonly timeoutMs?: number;
  /** The same where the node is to wait for something. */
  readonly waitTimeoutMs?: number;
}

export type Wait = "received" | "final";

export interface CallOptions {
  readonly signal?: AbortSignal | undefined;
}

export interface PageOptions extends CallOptions {
  /** `next` of the page before. */
  readonly after?: string;
  readonly limit?: number;
}

/** N-115: records as they were behind a height; as they are now, if none is given. */
export interface AsOfOptions {
  readonly height?: Height | undefined;
}

interface Request {
  readonly method?: "GET" | "POST";
  readonly path: string;
  readonly query?: Readonly<Record<string, string | number | undefined>>;
  readonly body?: { readonly type: string; readonly content: Uint8Array<ArrayBuffer> | string };
  readonly timeoutMs?: number;
  readonly signal?: AbortSignal | undefined;
}

const TIMEOUT_MS = 10_000;
/** A node answers a wait after half a minute, with what is known then. */
const WAIT_TIMEOUT_MS = 40_000;
const ANSWER_BYTES_MAX = 32 * 1024 * 1024;
const PROBLEM_BYTES_MAX = 16 * 1024;
const NO_SIGNAL = new AbortController().signal;

const JSON_TYPE = "application/json";
const BYTES_TYPE = "application/octet-stream";
const PROBLEM_TYPE = "application/problem+json";
const STREAM_TYPE = "text/event-stream";

/** The address of a node, without a path; a mistyped one is found before anything is sent there. */
function originOf(url: string): string {
  const parsed = URL.canParse(url) ? new URL(url) : undefined;
  const isPlain =
    parsed !== undefined && parsed.pathname === "/" && parsed.search === "" && parsed.username === "";
  if (!isPlain || !/^https?:$/.test(parsed.protocol)) throw new ClientError("ADDRESS_INVALID", { at: url });
  return parsed.origin;
}

export class Api {
  readonly url: string;
  private readonly fetch: Fetch;
  private readonly timeoutMs: number;
  private readonly waitTimeoutMs: number;

  constructor({ url, fetch: fetchOf, timeoutMs = TIMEOUT_MS, waitTimeoutMs = WAIT_TIMEOUT_MS }: ApiOptions) {
    this.url = originOf(url);
    this.fetch = fetchOf ?? ((to, init) => fetch(to, init));
    this.timeoutMs = timeoutMs;
    this.waitTimeoutMs = waitTimeoutMs;
  }

  /** Sends a signed transaction. The same bytes again are the same transaction, and get the same answer. */
  async submit(
    { txid, bytes }: { readonly txid: Txid; readonly bytes: Uint8Array },
    { wait, signal }: CallOptions & { readonly wait: Wait },
  ): Promise<answers.SubmitAnswer> {
    const answer = await this.json(answers.submitAnswer, {
      method: "POST",
      path: "/v1/transactions",
      query: { wait },
      body: { type: BYTES_TYPE, content: Uint8Array.from(bytes) },
      timeoutMs: wait === "final" ? this.waitTimeoutMs : this.timeoutMs,
      signal,
    });
    this.mustBeOf(answer.txid, txid);
    return answer;
  }

  /** One answer for each transaction, in their order. */
  async batch(
    transactions: readonly { readonly bytes: Uint8Array }[],
    { wait = "received", signal }: CallOptions & { readonly wait?: Wait } = {},
  ): Promise<answers.BatchAnswer> {
    const answer = await this.json(answers.batchAnswer, {
      method: "POST",
      path: "/v1/transactions/batch",
      query: { wait },
      body: { type: BYTES_TYPE, content: packList(transactions.map((it) => it.bytes)) },
      timeoutMs: this.waitTimeoutMs,
      signal,
    });
    if (answer.transactions.length !== transactions.length)
      throw this.malformed("one answer for each transaction");
    return answer;
  }

  async transaction(txid: Txid, { signal }: CallOptions = {}): Promise<answers.TransactionAnswer> {
    const path = `/v1/transactions/${bytesToHex(txid)}`;
    const answer = await this.json(answers.transactionAnswer, { path, signal });
    this.mustBeOf(answer.txid, txid);
    return answer;
  }

  status({ signal }: CallOptions = {}): Promise<answers.StatusAnswer> {
    return this.json(answers.statusAnswer, { path: "/v1/status", signal });
  }

  /** The newest first, below `before`. */
  blocks({
    signal,
    ...query
  }: CallOptions & { before?: Height; limit?: number } = {}): Promise<answers.BlocksAnswer> {
    return this.json(answers.blocksAnswer, { path: "/v1/blocks", query, signal });
  }

  /** With its transactions, a page of them at a time. */
  async block(
    height: Height,
    { signal, ...query }: CallOptions & { from?: number; limit?: number } = {},
  ): Promise<answers.BlockAnswer> {
    const answer = await this.json(answers.blockAnswer, { path: `/v1/blocks/${height}`, query, signal });
    if (answer.height !== height) throw this.malformed("the block of another height");
    return answer;
  }

  /** N-48: things of one kind, a page at a time; with a status a page may be short, and go on all the same. */
  list<T>(
    { path, page }: Listing<T>,
    { signal, ...query }: CallOptions & ListingOptions = {},
  ): Promise<answers.Page<T>> {
    return this.json(page, { path: `/v1/${path}`, query, signal });
  }

  participants({ signal, ...query }: PageOptions = {}): Promise<answers.ParticipantsAnswer> {
    return this.json(answers.participantsAnswer, { path: "/v1/participants", query, signal });
  }

  /** By its id, or by a key of its own. */
  async participant(
    who: Id<"acct"> | Uint8Array,
    { signal, ...query }: CallOptions & AsOfOptions = {},
  ): Promise<answers.ParticipantAnswer> {
    const isId = who.length === ID_BYTES;
    const name = isId ? idToText("acct", toId("acct", who)) : bytesToHex(who);
    const answer = await this.json(answers.participantAnswer, {
      path: `/v1/participants/${name}`,
      query,
      signal,
    });
    if (isId && !equalBytes(answer.id, who)) throw this.malformed("another participant");
    return answer;
  }

  /** RP-1 */
  async reputation(
    id: Id<"acct">,
    { signal, ...query }: CallOptions & AsOfOptions = {},
  ): Promise<answers.ReputationAnswer> {
    const path = `/v1/participants/${idToText("acct", id)}/reputation`;
    const answer = await this.json(answers.reputationAnswer, { path, query, signal });
    if (!equalBytes(answer.id, id)) throw this.malformed("another participant");
    return answer;
  }

  async balances(
    account: Id<"acct">,
    { signal, ...query }: PageOptions & AsOfOptions = {},
  ): Promise<answers.BalancesAnswer> {
    const path = `/v1/balances/${idToText("acct", account)}`;
    const answer = await this.json(answers.balancesAnswer, { path, query, signal });
    if (!equalBytes(answer.account, account)) throw this.malformed("another account");
    return answer;
  }

  /** What happened to a unit, in order. It says nothing before `threadFault` has compared it with the unit's leaf. */
  async thread(unit: Id<"unit">, { signal, ...query }: PageOptions = {}): Promise<answers.ThreadAnswer> {
    const path = `/v1/units/${idToText("unit", unit)}/thread`;
    const answer = await this.json(answers.threadAnswer, { path, query, signal });
    if (!equalBytes(answer.unit, unit)) throw this.malformed("another unit");
    return answer;
  }

  validators({ signal }: CallOptions = {}): Promise<answers.ValidatorsAnswer> {
    return this.json(answers.validatorsAnswer, { path: "/v1/validators", signal });
  }

  /** N-86: from this epoch on. */
  setChanges(from: Epoch, { signal }: CallOptions = {}): Promise<answers.SetChangesAnswer> {
    return this.json(answers.setChangesAnswer, { path: "/v1/validators/changes", query: { from }, signal });
  }

  peers({ signal }: CallOptions = {}): Promise<answers.PeersAnswer> {
    return this.json(answers.peersAnswer, { path: "/v1/peers", signal });
  }

  /** N-23: the validators' clocks beside the node's own. */
  clocks({ signal }: CallOptions = {}): Promise<answers.ClocksAnswer> {
    return this.json(answers.clocksAnswer, { path: "/v1/clocks", signal });
  }

  /** Of a leaf, by its key in the store. It says nothing before it is verified. */
  async proof(key: Uint8Array, { signal }: CallOptions = {}): Promise<answers.ProofAnswer> {
    const answer = await this.json(answers.proofAnswer, { path: `/v1/proofs/${bytesToHex(key)}`, signal });
    if (!equalBytes(answer.key, key)) throw this.malformed("the proof of another leaf");
    return answer;
  }

  /** The body of the event feed as it comes; who reads it judges it. */
  async feed(from: string | undefined, signal: AbortSignal): Promise<ReadableStream<Uint8Array>> {
    const { response } = await this.send({ path: "/v1/events", query: { from }, signal }, STREAM_TYPE);
    const { body } = response;
    if (body === null) throw this.malformed("a stream without a body");
    return body;
  }

  private async json<T>(schema: Schema<T>, request: Request): Promise<T> {
    const { response, signal } = await this.send(request, JSON_TYPE);
    const parsed = await this.parse(response, ANSWER_BYTES_MAX, signal, request.signal);
    const answer = fromJson(schema, parsed);
    if (isRejection(answer)) throw this.malformed(`${request.path}: ${answer}`);
    return answer;
  }

  private async send(
    request: Request,
    accepts: string,
  ): Promise<{ response: Response; signal: AbortSignal }> {
    const { method = "GET", path, query = {}, body, timeoutMs = this.timeoutMs } = request;
    const parameters = Object.entries(query).flatMap(([name, value]) =>
      value === undefined ? [] : [`${name}=${encodeURIComponent(value)}`],
    );
    const given = request.signal ?? NO_SIGNAL;
    // A feed is open for as long as it is read: its reader watches over it.
    const signal = accepts === STREAM_TYPE ? given : AbortSignal.any([given, AbortSignal.timeout(timeoutMs)]);
    const init: RequestInit = {
      method,
      headers: {
        accept: `${accepts}, ${PROBLEM_TYPE}`,
        ...(body === undefined ? {} : { "content-type": body.type }),
      },
      redirect: "error",
      credentials: "omit",
      cache: "no-store",
      signal,
      ...(body === undefined ? {} : { body: body.content }),
    };
    let response: Response;
    try {
      response = await this.fetch(
        `${this.url}${path}${parameters.length === 0 ? "" : `?${parameters.join("&")}`}`,
        init,
      );
    } catch (cause) {
      throw this.failureOf(cause, signal, request.signal);
    }
    const type = response.headers.get("content-type")?.split(";")[0]?.trim().toLowerCase();
    if (!response.ok) throw await this.problemOf(response, type, signal, request.signal);
    if (type !== accepts) {
      await discard(response);
      throw this.malformed(`${path}: content of type ${shown(type)}`);
    }
    return { response, signal };
  }

  private async problemOf(
    response: Response,
    type: string | undefined,
    signal: AbortSignal,
    given: AbortSignal | undefined,
  ): Promise<Error> {
    const { status } = response;
    const retryAfterMs = retryAfterOf(response.headers.get("retry-after"));
    if (type !== PROBLEM_TYPE) {
      await discard(response);
      // Whatever stands in front of the node: what passes there passes.
      if (status < 500 && status !== 429)
        return this.malformed(`status ${status} with content of type ${shown(type)}`);
      return new ApiProblem(
        { code: "GATEWAY", status, title: `status ${status}`, detail: this.url },
        { retryAfterMs },
      );
    }
    const facts = problemOf(await this.parse(response, PROBLEM_BYTES_MAX, signal, given), status);
    return facts === undefined ? this.malformed(`status ${status}`) : new ApiProblem(facts, { retryAfterMs });
  }

  private async parse(
    response: Response,
    bytesMax: number,
    signal: AbortSignal,
    given: AbortSignal | undefined,
  ): Promise<unknown> {
    const pieces: Uint8Array[] = [];
    let length = 0;
    try {
      for await (const piece of response.body ?? []) {
        length += piece.length;
        // Leaving the loop breaks the transfer off.
        if (length > bytesMax) throw new ClientError("ANSWER_TOO_LONG", { at: this.url });
        pieces.push(piece);
      }
    } catch (cause) {
      throw cause instanceof ClientError ? cause : this.failureOf(cause, signal, given);
    }
    try {
      return JSON.parse(
        new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(concatBytes(...pieces)),
      );
    } catch (cause) {
      throw this.malformed("no JSON", cause);
    }
  }

  private failureOf(cause: unknown, signal: AbortSignal, given: AbortSignal | undefined): ClientError {
    if (given?.aborted === true) return new ClientError("ABORTED", { at: this.url, cause });
    return new ClientError(signal.aborted ? "NODE_LATE" : "NODE_UNREACHABLE", { at: this.url, cause });
  }

  private mustBeOf(txid: Txid, want: Txid): void {
    if (!equalBytes(txid, want)) throw this.malformed("the answer is about another transaction");
  }

  private malformed(what: string, cause?: unknown): ClientError {
    return new ClientError("ANSWER_MALFORMED", { at: this.url, what, cause });
  }
}

/** So that the connection can be used again, or ends. */
async function discard(response: Response): Promise<void> {
  await response.body?.cancel().catch(() => undefined);
}

/** Of what comes from outside, as much as a message needs. */
function shown(type: string | undefined): string {
  return type === undefined ? "no type" : type.slice(0, 64);
}

const SECONDS = /^\d{1,6}$/;

/** Seconds; dates depend on two clocks and aren't looked at. */
function retryAfterOf(header: string | null): number | undefined {
  return header !== null && SECONDS.test(header) ? Number(header) * 1_000 : undefined;
}
