/**
 * N-70: the form in which an endpoint of the node's HTTP API is declared. A declaration has no handler and does no IO,
 * so both a node and a browser can load it. The route, the call and OpenAPI derive from it, and so agree on names and
 * types:
 *
 *   the node's route   `route(endpoint, handler)` parses the parameters, and encodes the handler's result
 *   the client's call  `api.call(endpoint, input)` builds the URL, and decodes the response
 *   OpenAPI            `openapi.ts` describes the parameters, schemas and error codes
 *
 * The type parameters carry a declaration to the handler and the caller: `P` for the path parameters, `Q` for the query
 * parameters, `B` for the body and `R` for the response.
 *
 * What the types do not check:
 * - `visibility` only decides who may call the endpoint, and only in members mode. With `filtered` or `parties`, the
 *   handler must itself leave out what the caller may not read. A private channel requires sign-in whatever the
 *   visibility, except for sign-in itself.
 * - A call passes everything in one object, so path and query parameters need distinct names, and none may be `body` or
 *   a request option, such as `signal`.
 * - `problems` is documentation. Nothing stops a handler from throwing a code that is not listed.
 */
import { assert, type Schema } from "@touchmark/core";
import type { Keyspace } from "@touchmark/state";
import type { BodyFormats } from "./body.ts";
import type { InputsOf, Parameters } from "./parameters.ts";
import type { ApiCode } from "./problems.ts";

export const JSON_TYPE = "application/json";
/** N-140: the optional request header that names the chain that the client expects. */
export const CHAIN_HEADER = "touchmark-chain";
/** N-378: the response header with the ledger version that the node runs. */
export const LEDGER_VERSION_HEADER = "touchmark-ledger-version";
/** N-377: the response header with the seconds until the next ledger version is due, if one is scheduled. */
export const UPGRADE_HEADER = "touchmark-upgrade-in";

export const BYTES_TYPE = "application/octet-stream";
export const STREAM_TYPE = "text/event-stream";

export interface ResponseSpec {
  readonly description: string;
  readonly type: typeof JSON_TYPE | typeof BYTES_TYPE | typeof STREAM_TYPE;
  /** Absent for bytes, and for JSON of any shape. */
  readonly schema?: Schema<unknown>;
}

export interface JsonResponse<T> extends ResponseSpec {
  readonly type: typeof JSON_TYPE;
  readonly schema: Schema<T>;
}

export function jsonResponse<T>(description: string, schema: Schema<T>): JsonResponse<T> {
  return { description, type: JSON_TYPE, schema };
}

/** N-173: who may call an endpoint in members mode. In public mode, every endpoint is open. */
export type RouteVisibility =
  /** No sign-in is needed. */
  | "public"
  /** No sign-in is needed, and the node leaves out what the caller may not read. */
  | "filtered"
  /** For verified businesses and their staff. */
  | "members"
  /** Sign-in is needed, and the node returns only what the caller may read. */
  | "parties"
  | "operator";

/** The visibility of an endpoint that serves an entry of one keyspace by its key. */
export function visibilityOf({ visibility }: Keyspace<unknown, unknown>): RouteVisibility {
  if (visibility === "label") return "public";
  if (typeof visibility === "string") return visibility;
  const when = visibility.shared?.when;
  return (when?.public ?? when?.label) === undefined ? "parties" : "filtered";
}

/** The visibility of an endpoint that lists the entries of one keyspace. */
export function listVisibilityOf({ visibility }: Keyspace<unknown, unknown>): RouteVisibility {
  if (typeof visibility === "string") return visibility === "label" ? "operator" : visibility;
  return visibility.shared?.when.public === undefined ? "parties" : "filtered";
}

export interface Endpoint<P = Parameters, Q = Parameters, B = unknown, R = ResponseSpec> {
  readonly method: "GET" | "POST";
  /** An OpenAPI path template, with each of `parameters` in braces. */
  readonly path: string;
  readonly visibility: RouteVisibility;
  readonly description: string;
  readonly parameters?: P;
  readonly query?: Q;
  readonly body?: BodyFormats<B>;
  /** The response with status 200. */
  readonly response: R;
  readonly otherResponses?: Readonly<Record<number, ResponseSpec>>;
  /** The error codes besides those that every endpoint can return. */
  readonly problems?: readonly ApiCode[];
  /**
   * By default, a client sends its current token. Submissions use `ifRequired`, so that invalid credentials
   * cannot block a transaction on a main chain.
   */
  readonly sendsToken?: "never" | "ifRequired";
}

type Declare = <
  R extends ResponseSpec,
  P extends Parameters = Record<never, never>,
  Q extends Parameters = Record<never, never>,
  B = undefined,
>(
  path: string,
  definition: Omit<Endpoint<P, Q, B, R>, "method" | "path">,
) => Endpoint<P, Q, B, R>;

export const get: Declare = (path, definition) => ({ method: "GET", path, ...definition });
export const post: Declare = (path, definition) => ({ method: "POST", path, ...definition });

/** The path parameters, the query parameters and the `body` of a call, in one object. */
export type CallInput<P extends Parameters, Q extends Parameters, B> = InputsOf<P> &
  InputsOf<Q> &
  (undefined extends B ? unknown : { readonly body: B });

/** The path and query string of a call. */
export function urlOf({ path, parameters = {}, query = {} }: Endpoint, input: object): string {
  let filled = path;
  const pairs: string[] = [];
  for (const [name, value] of Object.entries(input)) {
    if (value === undefined) continue;
    const parameter = parameters[name] ?? query[name];
    assert(parameter !== undefined, `${path} has no parameter ${name}`);
    const text = parameter.write(value);
    if (text === undefined) continue;
    if (name in parameters) filled = filled.replace(`{${name}}`, encodeURIComponent(text));
    else pairs.push(`${name}=${encodeURIComponent(text)}`);
  }
  return pairs.length === 0 ? filled : `${filled}?${pairs.join("&")}`;
}
