import {
  integer,
  list,
  type Rejection,
  type RejectionData,
  type Schema,
  text,
  toJson,
  tuple,
  type ValueOf,
} from "@touchmark/core";
import { REFUSAL_CODES } from "@touchmark/state";
import { LEDGER_ADVICE } from "./ledger-advice.ts";

/** N-72: what a problem is called, and what whoever meets it can do. */
type Advice = readonly [title: string, advice: string];

/** What the API itself says, with the status of its answer. */
const API_PROBLEMS = {
  REQUEST_MALFORMED: [
    400,
    "the request isn't well-formed HTTP",
    "look at how the client writes its request line and headers",
  ],
  ROUTE_UNKNOWN: [404, "there is nothing under this path", "/v1/openapi.json lists every route"],
  METHOD_NOT_ALLOWED: [405, "this path doesn't take this method", "use one that the header Allow names"],
  PARAMETER_UNKNOWN: [
    400,
    "the route has no parameter of this name",
    "look at its spelling; /v1/openapi.json lists all",
  ],
  PARAMETER_REPEATED: [400, "a parameter stands there twice", "give it once"],
  PARAMETER_INVALID: [400, "a parameter isn't what it may be", "see the detail for what is wanted"],
  BODY_TYPE: [
    415,
    "the body has a type that this route doesn't take",
    "send application/octet-stream or application/json",
  ],
  BODY_MALFORMED: [
    400,
    "the body isn't what the route takes",
    "see the detail, and /v1/openapi.json for the form",
  ],
  BODY_TOO_LONG: [413, "the body is longer than this route takes", "send less in one request"],
  BODY_UNEXPECTED: [400, "this route takes no body", "send the request without one"],
  BATCH_SIZE: [400, "a batch has from one to a thousand transactions", "cut it into several"],
  HOST_FOREIGN: [
    421,
    "this node isn't known by that name to programs on its own machine",
    "ask it by its address, or as localhost; a proxy in front of it is named in api.proxies",
  ],
  HEADERS_TOO_LONG: [431, "the request's head is too long", "send fewer or shorter headers"],
  REQUEST_SLOW: [
    408,
    "the request didn't come in time",
    "send it again; a body must be there within half a minute",
  ],
  RECORD_UNKNOWN: [
    404,
    "there is no such record in the newest state",
    "look at the id; what was just submitted may not be final yet",
  ],
  HEIGHT_UNKNOWN: [404, "there is no block of this height here", "/v1/status says how far the chain is"],
  BLOCK_GONE: [410, "the block of this height is no longer here", "ask a node that keeps all blocks"],
  STATE_GONE: [
    410,
    "what records were at that height isn't kept here",
    "ask a node that runs with storage.history, and has done so since then; /v1/status says from which height on (`history`)",
  ],
  TRANSACTION_UNKNOWN: [
    404,
    "the transaction is in no block, and isn't held here",
    "ask where it was submitted, or submit the same bytes again: they are never executed twice",
  ],
  PROBLEM_UNKNOWN: [404, "there is no problem of this code", "/v1/problems lists all of them"],
  CURSOR_AHEAD: [
    400,
    "the cursor is of a height that isn't final yet",
    "use a cursor that this chain's feed gave",
  ],
  TOO_MANY_REQUESTS: [
    429,
    "too many requests of this client are under way",
    "wait for answers, or send batches",
  ],
  TOKEN_WRONG: [
    401,
    "the admin port wants the token of the node's home",
    "touchmark admin reads it from config/admin.json of --home, as the user that the node runs as",
  ],
  TOO_FAST: [
    429,
    "this address asks for more than its share in a second",
    "go on after the time in Retry-After, and ask less often: the event feed says what is new. Behind a proxy the operator names it in api.proxies",
  ],
  NODE_BUSY: [
    503,
    "the node has no room at present",
    "send it again after the time in Retry-After; the same bytes are never executed twice",
  ],
  READERS_FULL: [
    503,
    "as many read the event feed as may",
    "come back after the time in Retry-After; a cursor misses nothing",
  ],
  NODE_SILENT: [
    503,
    "the node's loop hasn't answered in time",
    "ask another node; if it stays so, look at this node's log",
  ],
  NODE_HALTED: [503, "the node has stopped for good", "ask another node; this one's log says why it stopped"],
  CURSOR_GONE: [
    410,
    "the events behind this cursor are no longer here",
    "read them from a node that keeps all blocks",
  ],
  SETS_GONE: [
    410,
    "the sets of that epoch are no longer known here",
    "ask a node that keeps all blocks, or begin with a newer set that you trust",
  ],
  PROOF_PENDING: [
    503,
    "the height that the proof is of isn't final yet",
    "ask again after the time in Retry-After",
  ],
  INTERNAL: [500, "the node made a mistake", "report it with the node's log of this time"],
} as const satisfies Readonly<Record<string, readonly [status: number, ...Advice]>>;

export type ApiCode = keyof typeof API_PROBLEMS;

/** N-61: why bytes are turned away before they are in any lane. */
const SUBMIT_ADVICE: Readonly<Record<string, Advice>> = {
  TRANSACTION_TOO_LONG: ["a transaction has at most 64 KiB", "cut its operations into several transactions"],
  NO_TRANSACTION: [
    "these bytes are no transaction of this chain",
    "look at the chain's id in /v1/status, and send the signed bytes as they are",
  ],
  OUTSIDE_WINDOW: [
    "the transaction isn't valid now, or for too long",
    "set `at` to now and `validUntil` a minute or so later",
  ],
  OUTCOME_GONE: [
    "the transaction's time is over, and the blocks of that time are no longer here",
    "ask a node that keeps all blocks what became of it, before you make it anew",
  ],
  BAD_SIGNATURE: [
    "the signature doesn't fit the sender's key",
    "sign the bytes again, with the key that is named as sender",
  ],
  CODEC_TRUNCATED: ["the bytes end too early", "send the signed bytes whole"],
  CODEC_TRAILING: ["something stands behind the transaction", "send one transaction, and nothing behind it"],
  CODEC_TYPE: [
    "a value is of another type than its field",
    "build the transaction by the schemas of this chain",
  ],
  CODEC_NON_CANONICAL: ["a value isn't in its one form", "encode it with the shortest form that there is"],
  CODEC_RANGE: ["a number is out of its bounds", "look at the operation's fields in docs/reference/operations.md"],
  CODEC_LENGTH: [
    "a text, bytes or a list is too short or too long",
    "look at the operation's fields in docs/reference/operations.md",
  ],
  CODEC_TEXT: ["a text isn't well-formed UTF-8", "encode texts as UTF-8"],
  CODEC_UNKNOWN_KIND: [
    "there is no operation of this number",
    "look at the operations in docs/reference/operations.md",
  ],
  CODEC_UNKNOWN_FIELD: [
    "the operation has no such field",
    "look at the operation's fields in docs/reference/operations.md",
  ],
  CODEC_REFUSED: [
    "a value breaks a condition of its field",
    "look at the operation's fields in docs/reference/operations.md",
  ],
};

const SUBMIT_STATUS = 422;

export interface ProblemEntry {
  readonly code: string;
  /** Of the answer; none where it is said of a transaction and not of a request. */
  readonly status: number | undefined;
  readonly title: string;
  readonly advice: string;
}

function entryOf(code: string, [title, advice]: Advice, status: number | undefined): ProblemEntry {
  return { code, status, title, advice };
}

/** Every code that an answer can have. */
export const PROBLEMS: ReadonlyMap<string, ProblemEntry> = new Map([
  ...Object.keys(REFUSAL_CODES).map((code) => [code, entryOf(code, adviceOf(code), undefined)] as const),
  ...Object.entries(SUBMIT_ADVICE).map(
    ([code, advice]) => [code, entryOf(code, advice, SUBMIT_STATUS)] as const,
  ),
  ...Object.entries(API_PROBLEMS).map(
    ([code, [status, ...advice]]) => [code, entryOf(code, advice, status)] as const,
  ),
]);

function adviceOf(code: string): Advice {
  const found = Object.entries(LEDGER_ADVICE).find(([name]) => name === code);
  return found?.[1] ?? [code, ""];
}

/** RFC 9457. `type` leads to the code's own page. */
export const problemDocument = tuple({
  type: text(1, 128),
  title: text(1, 256),
  status: integer(400, 599),
  detail: text(0, 1_024),
  code: text(1, 64),
  advice: text(0, 256),
});
type ProblemDocument = ValueOf<typeof problemDocument>;

export const problemEntry = tuple({ code: text(1, 64), title: text(1, 256), advice: text(0, 256) });
export const problemList: Schema<readonly ValueOf<typeof problemEntry>[]> = list(problemEntry, 1, 1_000);

const DETAIL_CHARACTERS_MAX = 250;

/** An answer that isn't what was asked for. Thrown by routes and caught by the server: it is no failure of the node. */
export class Problem {
  readonly code: string;
  readonly status: number;
  readonly detail: string;
  readonly headers: Readonly<Record<string, string>>;

  constructor(code: ApiCode, detail = "", headers: Readonly<Record<string, string>> = {}) {
    this.code = code;
    this.status = API_PROBLEMS[code][0];
    // Parts of it come from outside: they are cut by characters, so that none is cut in two.
    this.detail = [...detail.toWellFormed()].slice(0, DETAIL_CHARACTERS_MAX).join("");
    this.headers = headers;
  }
}

/** N-61: the bytes were refused with this code. */
export class Refused {
  static readonly status: number = SUBMIT_STATUS;
  readonly code: string;

  constructor(code: string) {
    this.code = code;
  }
}

export const RETRY_AFTER: Readonly<Record<string, string>> = { "retry-after": "1" };

export function busy(detail = ""): Problem {
  return new Problem("NODE_BUSY", detail, RETRY_AFTER);
}

export function detailOf(rejection: Rejection): string {
  const facts: RejectionData = rejection.data;
  const named = Object.entries(facts).map(([name, value]) => `${name} ${value}`);
  return [rejection.code, ...named].join(", ");
}

function documentOf(problem: Problem | Refused): ProblemDocument {
  const entry = PROBLEMS.get(problem.code);
  const isRefused = problem instanceof Refused;
  return {
    type: `/v1/problems/${problem.code}`,
    title: entry?.title ?? problem.code,
    status: isRefused ? Refused.status : problem.status,
    detail: isRefused ? "" : problem.detail,
    code: problem.code,
    advice: entry?.advice ?? "",
  };
}

export function problemText(problem: Problem | Refused): string {
  return JSON.stringify(toJson(problemDocument, documentOf(problem)));
}
