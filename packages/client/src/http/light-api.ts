/**
 * N-81: the HTTP transport, with the few endpoints that a passport needs. `Api` adds sign-in and other
 * endpoints, whose schemas are much larger.
 */

import {
  BYTES_TYPE,
  type CallInput,
  type Endpoint,
  getFileContent,
  getPiece,
  getProof,
  getThread,
  JSON_TYPE,
  type JsonResponse,
  LEDGER_VERSION_HEADER,
  listSetChanges,
  type Parameters,
  type PieceProof,
  type ProofResponse,
  type SetChangesResponse,
  type ThreadResponse,
  UPGRADE_HEADER,
  urlOf,
} from "@touchmark/api";
import { concatBytes, type Epoch, equalBytes, type Id, isRejection, type Schema } from "@touchmark/core";
import { LEDGER_VERSION, type PieceToken, tokenToText } from "@touchmark/state";
import { ApiError, ClientError, parseProblemDetails } from "../errors.ts";
import { discard, type FetchResponse } from "./authorizer.ts";
import { fromResponseJson } from "./response-json.ts";
import { chunksOf } from "./stream-chunks.ts";
import { UpgradePause, type UpgradePauseOptions } from "./upgrade-pause.ts";

interface FetchOptions {
  readonly method: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly signal: AbortSignal;
  readonly body?: Uint8Array<ArrayBuffer> | string;
}

/** The part of the standard `fetch` that the client uses. It must not follow redirects or send cookies. */
export type Fetch = (url: string, options: FetchOptions) => Promise<FetchResponse>;

const standardFetch: Fetch = (url, options) =>
  fetch(url, { ...options, redirect: "error", credentials: "omit", cache: "no-store" });

export interface LaterVersion {
  /** The node that reports the version. */
  readonly url: string;
  readonly version: number;
}

export interface LightApiOptions {
  /** For example `http://127.0.0.1:7702`. */
  readonly url: string;
  readonly fetch?: Fetch;
  readonly timeoutMs?: number;
  readonly upgradePause?: UpgradePauseOptions;
  /** N-378: called once, when the node first reports a later ledger version than this client's. It has no proof. */
  readonly onLaterVersion?: ((report: LaterVersion) => void) | undefined;
}

export interface CallOptions {
  readonly signal?: AbortSignal | undefined;
}

export interface ProofOptions extends CallOptions {
  /** N-164: lets an `Api` with several nodes pass over one that is behind. It verifies nothing. */
  readonly minHeight?: number | undefined;
}

export interface PageOptions extends CallOptions {
  /** The `next` value of the previous page. */
  readonly after?: string;
  readonly limit?: number;
}

export interface RequestOptions extends CallOptions {
  readonly timeoutMs?: number | undefined;
}

export interface Request extends RequestOptions {
  readonly method?: Endpoint["method"];
  /** The path with its query string. */
  readonly path: string;
  /** Raw bytes, or JSON text. */
  readonly body?: Uint8Array<ArrayBuffer> | string | undefined;
  readonly headers?: Readonly<Record<string, string>>;
  readonly sendsToken?: Endpoint["sendsToken"];
  /** N-377: do not wait for a node that restarts, because the caller can try other nodes. */
  readonly failsFast?: boolean;
}

/** The input is optional if the endpoint requires no parameter. */
type CallArguments<Input> = Partial<Input> extends Input ? [input?: Input] : [input: Input];

export function requestOf(endpoint: Endpoint, input: object): Request {
  const { signal, timeoutMs, body, ...parameters }: RequestOptions & { readonly body?: unknown } = input;
  const { method, sendsToken } = endpoint;
  const path = urlOf(endpoint, parameters);
  return { method, path, body: endpoint.body?.write(body), sendsToken, signal, timeoutMs };
}

/** A response whose body has not been read yet. */
export interface OpenResponse {
  readonly response: FetchResponse;
  /** Classifies a network failure as an abort, a timeout or a connection error. */
  readonly networkError: (cause: unknown) => ClientError;
}

const TIMEOUT_MS = 10_000;
const RESPONSE_BYTES_MAX = 32 * 1024 * 1024;
const ERROR_BYTES_MAX = 16 * 1024;
const NO_SIGNAL = new AbortController().signal;

/** How a node responds to a parameter, a keyspace or a route that it does not know. */
const LACKING_STATUSES: readonly number[] = [400, 403, 404];

const PROBLEM_TYPE = "application/problem+json";

/** Combining signals is slow in Node, so a timeout alone is not combined. */
export function withTimeout(signal: AbortSignal | undefined, timeoutMs: number): AbortSignal {
  const timeout = AbortSignal.timeout(timeoutMs);
  return signal === undefined ? timeout : AbortSignal.any([signal, timeout]);
}

/** Validates a node URL, which must have no path, query or credentials. */
function parseOrigin(url: string): string {
  const parsed = URL.canParse(url) ? new URL(url) : undefined;
  const isPlain =
    parsed !== undefined && parsed.pathname === "/" && parsed.search === "" && parsed.username === "";
  if (!isPlain || !/^https?:$/.test(parsed.protocol)) throw new ClientError("ADDRESS_INVALID", url);
  return parsed.origin;
}

export class LightApi {
  readonly timeoutMs: number;
  readonly upgradePause: UpgradePause;
  private readonly origin: string;
  private readonly fetch: Fetch;
  /** As the node reports it. It only causes a warning, and chooses between error messages. */
  private ledgerVersion = LEDGER_VERSION;
  /** Undefined after its call. */
  private onLaterVersion: LightApiOptions["onLaterVersion"];

  constructor(options: LightApiOptions) {
    this.origin = parseOrigin(options.url);
    this.fetch = options.fetch ?? standardFetch;
    this.timeoutMs = options.timeoutMs ?? TIMEOUT_MS;
    this.upgradePause = new UpgradePause(options.upgradePause);
    this.onLaterVersion = options.onLaterVersion;
  }

  get url(): string {
    return this.origin;
  }

  /** N-378: whether the node says that it runs a later ledger version than this client. */
  get isAhead(): boolean {
    return this.ledgerVersion > LEDGER_VERSION;
  }

  /** Calls an endpoint of `@touchmark/api` and validates the response against its schema. It verifies no proof. */
  call<P extends Parameters, Q extends Parameters, B, T>(
    endpoint: Endpoint<P, Q, B, JsonResponse<T>>,
    ...[input]: CallArguments<NoInfer<CallInput<P, Q, B>> & RequestOptions>
  ): Promise<T> {
    return this.json(endpoint.response.schema, requestOf(endpoint, input ?? {}));
  }

  /** Returns the unverified proof of a state entry. Use `LightClient` to verify it. */
  async proof(key: Uint8Array, { signal }: ProofOptions = {}): Promise<ProofResponse> {
    const result = await this.call(getProof, { key, signal });
    if (!equalBytes(result.key, key)) throw this.malformed("got the proof of a different entry");
    return result;
  }

  /** N-86: validator set changes from this epoch onwards. */
  setChanges(from: Epoch, { signal }: CallOptions = {}): Promise<SetChangesResponse> {
    return this.call(listSetChanges, { from, signal });
  }

  /** Returns one unverified page of a unit's digital thread. Use `readThread` for a verified one. */
  async thread(unit: Id<"unit">, { signal, after, limit }: PageOptions = {}): Promise<ThreadResponse> {
    const result = await this.call(getThread, { id: unit, after, limit, signal });
    if (!equalBytes(result.unit, unit)) throw this.malformed("got a different unit");
    return result;
  }

  /** Returns the unverified proof of a piece. Use `readPassport` to verify it. */
  piece(token: PieceToken): Promise<PieceProof> {
    return this.call(getPiece, { token: tokenToText(token) });
  }

  /** Opens a file's unverified bytes from an offset. Use `downloadFile` to verify them. */
  async fileContent(
    id: Id<"file">,
    offset: number,
    signal: AbortSignal,
  ): Promise<ReadableStream<Uint8Array>> {
    const path = urlOf(getFileContent, { id });
    const headers = offset === 0 ? {} : { range: `bytes=${offset}-` };
    const { response } = await this.upgradePause.retry(
      () => this.send({ path, headers, signal }, BYTES_TYPE),
      signal,
    );
    if (response.body !== null && response.status === (offset === 0 ? 200 : 206)) return response.body;
    await discard(response);
    throw this.malformed(`${path}: status ${response.status} for the bytes from ${offset}`);
  }

  /** Sends a request and validates the JSON response. Use `call` for the endpoints of a node. */
  async json<T>(schema: Schema<T>, request: Request, prepare = (json: unknown) => json): Promise<T> {
    const result = fromResponseJson(schema, prepare(await this.unvalidated(request)));
    if (isRejection(result)) throw this.unreadable(`${request.path}: ${result}`);
    return result;
  }

  /** Like `json`, for a caller that only displays the response or validates it itself. */
  unvalidated(request: Request): Promise<unknown> {
    const read = async () => await this.readJson(await this.send(request, JSON_TYPE), RESPONSE_BYTES_MAX);
    return request.failsFast === true ? read() : this.upgradePause.retry(read, request.signal);
  }

  /** N-378: the error for a response that does not match this client's schemas. */
  unreadable(detail: string): ClientError {
    if (this.ledgerVersion === LEDGER_VERSION) return this.malformed(detail);
    const versions = `the node runs ledger version ${this.ledgerVersion}, and this client version ${LEDGER_VERSION}`;
    return new ClientError(
      this.isAhead ? "CLIENT_OUTDATED" : "CHAIN_OUTDATED",
      this.url,
      `${versions} (${detail})`,
    );
  }

  protected async send(request: Request, accepts: string): Promise<OpenResponse> {
    const open = await this.authorized(request, (token) => this.attempt(request, accepts, token));
    const { response } = open;
    const type = response.headers.get("content-type")?.split(";")[0]?.trim().toLowerCase();
    if (response.status >= 300) throw await this.readError(open, type);
    if (type !== accepts) {
      await discard(response);
      throw this.malformed(`${request.path}: unexpected content type ${describeType(type)}`);
    }
    return open;
  }

  /** Sends no credentials. `Api` overrides this. */
  protected authorized(
    _: Request,
    attempt: (token: string | undefined) => Promise<OpenResponse>,
  ): Promise<OpenResponse> {
    return attempt(undefined);
  }

  private async attempt(request: Request, accepts: string, token: string | undefined): Promise<OpenResponse> {
    const { method = "GET", path, body, timeoutMs = this.timeoutMs } = request;
    const caller = request.signal ?? NO_SIGNAL;
    // The event feed or a download has no overall timeout. Its reader applies an idle timeout instead.
    const hasTimeout = accepts === JSON_TYPE || request.timeoutMs !== undefined;
    const signal = hasTimeout ? withTimeout(request.signal, timeoutMs) : caller;

    const networkError = (cause: unknown) => {
      const fault = certificateFaultOf(cause);
      if (fault !== undefined) return new ClientError("TLS_CERTIFICATE", this.url, fault, { cause });

      const code = signal.aborted ? "NODE_TIMEOUT" : "NODE_UNREACHABLE";
      return new ClientError(caller.aborted ? "ABORTED" : code, this.url, undefined, { cause });
    };

    const init: FetchOptions = {
      method,
      headers: {
        ...request.headers,
        accept: `${accepts}, ${PROBLEM_TYPE}`,
        ...(body === undefined ? {} : { "content-type": typeof body === "string" ? JSON_TYPE : BYTES_TYPE }),
        ...(token === undefined ? {} : { authorization: `Bearer ${token}` }),
      },
      signal,
      ...(body === undefined ? {} : { body }),
    };

    try {
      const response = await this.fetch(this.url + path, init);
      this.readVersionHeaders(response);
      return { response, networkError };
    } catch (cause) {
      throw networkError(cause);
    }
  }

  private readVersionHeaders({ headers, status }: FetchResponse): void {
    const version = parseCount(headers.get(LEDGER_VERSION_HEADER));
    // A proxy's response has no such header.
    if (version === undefined) return;

    this.ledgerVersion = version;
    if (this.isAhead) {
      const listener = this.onLaterVersion;
      this.onLaterVersion = undefined;
      listener?.({ url: this.url, version });
    }

    // A node that fails may still be starting after the upgrade.
    if (status < 500) this.upgradePause.announce(parseSeconds(headers.get(UPGRADE_HEADER)));
  }

  private async readError(open: OpenResponse, type: string | undefined): Promise<Error> {
    const { response } = open;
    const { status } = response;
    const retryAfterMs = parseSeconds(response.headers.get("retry-after"));

    if (type !== PROBLEM_TYPE) {
      await discard(response);
      // An error in another format probably comes from a proxy. Treat 5xx and 429 as retryable.
      if (status < 500 && status !== 429) {
        return this.malformed(`status ${status} with content type ${describeType(type)}`);
      }
      return new ApiError(
        { code: "GATEWAY", status, title: `status ${status}`, detail: this.url },
        retryAfterMs,
      );
    }

    const details = parseProblemDetails(await this.readJson(open, ERROR_BYTES_MAX), status);
    if (details === undefined) return this.malformed(`status ${status}`);

    if (this.ledgerVersion >= LEDGER_VERSION || !LACKING_STATUSES.includes(status)) {
      return new ApiError(details, retryAfterMs);
    }
    const note = `The chain is still at ledger version ${this.ledgerVersion}, which may lack what this client asked for.`;
    return new ApiError({ ...details, detail: `${details.detail ?? ""} ${note}`.trim() }, retryAfterMs);
  }

  private async readJson({ response, networkError }: OpenResponse, bytesMax: number): Promise<unknown> {
    const chunks: Uint8Array[] = [];
    let length = 0;
    try {
      for await (const chunk of response.chunks?.() ?? chunksOf(response.body)) {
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

  protected malformed(detail: string, cause?: unknown): ClientError {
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

function parseCount(header: string | null): number | undefined {
  return header !== null && /^\d{1,9}$/.test(header) ? Number(header) : undefined;
}

/** Returns milliseconds. The date form of Retry-After is not supported, because it depends on clocks being in sync. */
function parseSeconds(header: string | null): number | undefined {
  const seconds = parseCount(header);
  return seconds && seconds * 1_000;
}
