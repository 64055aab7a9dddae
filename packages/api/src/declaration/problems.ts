/**
 * The error codes that a node can return, and their RFC 9457 problem documents. Programs act on the code, so renaming
 * one breaks them. People read the title and the advice, which are fixed for a code, and the detail, which describes
 * one case.
 *
 * A code comes from one of three stages, and each says something else about a transaction:
 * - problem: the API could not serve the request. Each such code has a fixed HTTP status. It does not show that a
 *   submitted transaction was lost: the mempool may have taken it before a timeout.
 * - rejection: this node did not admit a transaction. A single submission gets status 422. Another node, or a later
 *   ledger version, may still accept the same bytes, and `mayExecute` says whether that is possible.
 * - refusal: the transaction is in a block, and the ledger refused it. The code is in the receipt, and has no HTTP
 *   status. The ledger's domains declare these codes, and this file only lists them.
 *
 * What must stay true:
 * - `mayExecute` is false only if no node can ever accept the bytes. A client that trusts the node may then sign a
 *   replacement, and a wrong answer would let both execute. A new rejection that depends on one node's clock, load or
 *   history must therefore be added to `LOCAL_REJECTIONS`.
 * - The three stages share one map of codes. If two define the same code, only one description survives.
 */
import { boolean, integer, optional, type Rejection, type RejectionData, text, tuple } from "@touchmark/core";
import { catalog } from "@touchmark/state";

/** N-72: Every code has a title and advice on what to do. */
type Advice = readonly [title: string, advice: string];

/** Errors raised by the API itself, with their HTTP status. */
const API_PROBLEMS = {
  REQUEST_MALFORMED: [400, "Malformed HTTP request", "Check the request line and headers."],
  ROUTE_NOT_FOUND: [404, "Route not found", "See /v1/openapi.json for the available routes."],
  WEB_APP_MISSING: [
    503,
    "The web app has not been built",
    "Run `pnpm build` in the clone that runs this node.",
  ],
  METHOD_NOT_ALLOWED: [405, "Method not allowed for this path", "Use a method listed in the Allow header."],
  PARAMETER_UNKNOWN: [400, "Unknown parameter", "Check the spelling against /v1/openapi.json."],
  PARAMETER_REPEATED: [400, "Parameter given more than once", "Pass each parameter once."],
  PARAMETER_INVALID: [400, "Invalid parameter value", "Correct the value, and repeat the request."],
  UNSUPPORTED_MEDIA_TYPE: [
    415,
    "Unsupported content type or encoding",
    "Send uncompressed application/octet-stream or application/json.",
  ],
  BODY_MALFORMED: [
    400,
    "Malformed request body",
    "See `detail`, and /v1/openapi.json for the expected format.",
  ],
  BODY_TOO_LARGE: [413, "Request body too large", "Send less data per request."],
  BODY_UNEXPECTED: [400, "This route does not accept a body", "Send the request without a body."],
  BATCH_SIZE: [
    400,
    "A batch must have 1 to 1000 transactions, and a combined submission 1 to 64",
    "Split large batches and do not send empty ones.",
  ],
  CHAIN_MISMATCH: [
    421,
    "The node belongs to another chain",
    "Use a node of the chain in the Touchmark-Chain header.",
  ],
  HOST_NOT_ALLOWED: [
    421,
    "The Host header is not a name of this node",
    "Use the node's published URL. Operators: add the name to api.hosts. A reverse proxy must pass on the client's Host header.",
  ],
  CHALLENGE_INVALID: [
    400,
    "The challenge has expired, was already used or is not from this node",
    "Request a new challenge from /v1/auth/challenge, and use it within 60 seconds.",
  ],
  SIGN_IN_SIGNATURE: [
    403,
    "The sign-in signature is invalid",
    "Sign for the host name in the URL that you connect to. Operators: a reverse proxy must pass on the client's Host header.",
  ],
  SIGN_IN_DENIED: [
    403,
    "This key cannot sign in",
    "Sign in with the current key of a participant, or with a session key that has the read scope.",
  ],
  SIGN_IN_REQUIRED: [
    401,
    "This node serves this data only to signed-in callers",
    "Send a bearer token from `touchmark key token`, or an API key from the node's operator.",
  ],
  ACCESS_DENIED: [
    403,
    "The signed-in participant may not read this data",
    "Sign in as one of its parties, or use an API key from the node's operator. See docs/reference/visibility.md.",
  ],
  TOKEN_INVALID: [
    401,
    "The token is invalid or has expired",
    "Get a new token with `touchmark key token`. A token is valid for 15 minutes, on the node that issued it.",
  ],
  API_KEY_INVALID: [
    401,
    "The API key is unknown or was revoked",
    "An API key is valid only on the node that issued it. Its operator can run `touchmark node admin api-key issue NAME`.",
  ],
  HEADERS_TOO_LARGE: [431, "Request headers too large", "Send fewer or shorter headers."],
  REQUEST_TIMEOUT: [408, "Request timed out", "Retry. The whole request must arrive within 30 seconds."],
  PIECE_NOT_FOUND: [
    404,
    "No piece has this label",
    "Scan the label again. If this persists, do not accept the item as genuine.",
  ],
  ROUTE_DISABLED: [
    404,
    "Route belongs to a disabled domain",
    "The validators can enable the domain with a vote.",
  ],
  RECORD_NOT_FOUND: [
    404,
    "Record not found",
    "Check the id. A transaction that was just submitted may not have been executed yet. In members mode, a record is found only by its parties.",
  ],
  HEIGHT_NOT_FOUND: [404, "Height not found", "See /v1/status for the latest height."],
  BLOCK_PRUNED: [410, "The block has been pruned", "Query a node that keeps all blocks."],
  STATE_PRUNED: [
    410,
    "The state at that height is not available",
    "Query a node that runs with storage.history. Its /v1/status shows the earliestStateHeight it can serve.",
  ],
  TRANSACTION_NOT_FOUND: [
    404,
    "Transaction not found",
    "Query the node that received the transaction, or resubmit the same bytes. A transaction is never executed twice.",
  ],
  PROBLEM_NOT_FOUND: [404, "Error code not found", "See /v1/problems for all codes."],
  CURSOR_AHEAD: [
    400,
    "The cursor is ahead of the last final event",
    "Use a cursor returned by this chain's event feed.",
  ],
  TOO_MANY_REQUESTS: [
    429,
    "Too many concurrent requests",
    "Wait for pending responses, or submit in batches.",
  ],
  RATE_LIMITED: [
    429,
    "Rate limit exceeded",
    "Retry after the time in Retry-After, and use the event feed instead of polling. Operators: list reverse proxies in api.trusted-proxies.",
  ],
  NODE_BUSY: [
    503,
    "The node is overloaded or has no connection to the network",
    "Resend the same bytes after the time in Retry-After. A transaction is never executed twice.",
  ],
  TOO_MANY_SUBSCRIBERS: [
    503,
    "Too many event subscribers",
    "Reconnect with your cursor after the time in Retry-After.",
  ],
  INDEX_DISABLED: [
    501,
    "This node has no index",
    "Use full ids instead of names, or query a node that runs with index.enabled.",
  ],
  QUERY_TOO_LARGE: [
    422,
    "The query examines too many rows of the node's index",
    "Narrow the query, or use a node whose index is in PostgreSQL.",
  ],
  INDEX_BEHIND: [
    503,
    "The node's index is still catching up",
    "Retry after the time in Retry-After, use full ids instead of names, or query another node.",
  ],
  INDEX_UNAVAILABLE: [
    503,
    "The node's index database has failed",
    "Use full ids instead of names, or query another node. Operators: the node's log gives the reason, and `touchmark node admin reindex` rebuilds the index.",
  ],
  NODE_UNRESPONSIVE: [
    503,
    "The node is stopping, or one of its threads did not respond in time",
    "Try another node. If this persists, check the node's log.",
  ],
  DATA_DAMAGED: [
    503,
    "The node's stored data is damaged",
    "Use another node. A submitted transaction may still execute, so resend the same bytes. Operators: stop the node and run `touchmark-node repair`.",
  ],
  NODE_HALTED: [503, "The node has halted", "Try another node. The log of this node gives the reason."],
  CURSOR_PRUNED: [
    410,
    "The events after this cursor have been pruned",
    "Read the events from a node that keeps all blocks.",
  ],
  SET_CHANGES_PRUNED: [
    410,
    "The validator set changes from that epoch are not available",
    "Query a node that keeps all blocks, or start from a more recent validator set that you trust.",
  ],
  PROOF_PENDING: [503, "The state for this proof is not final yet", "Retry after the time in Retry-After."],
  UPLOAD_EXPIRED: [403, "The time to upload this file has passed", "Remove the file, and store it again."],
  UPLOAD_DENIED: [
    403,
    "No such file, or the chunk is not signed for its owner",
    "Register the file first, and sign with a key that acts for its owner.",
  ],
  UPLOAD_MISMATCH: [
    400,
    "The uploaded bytes do not have the digest in the file's record",
    "The node has discarded them. Check that the file has not changed since it was registered.",
  ],
  FILE_NOT_FINAL: [503, "The file's record is not final yet", "Retry after the time in Retry-After."],
  FILE_UNAVAILABLE: [
    503,
    "Neither this node nor its peers have the file",
    "Retry later. If this persists, ask the file's owner to upload it again.",
  ],
  FILE_BLOCKED: [451, "This node's operator has blocked the file", "Use another node."],
  FILE_STORE_FAILED: [
    507,
    "The node cannot store the file",
    "Use another node. Operators: see the node's log.",
  ],
  MESSAGE_SIGNATURE: [
    403,
    "The signature is not that of the author's current message key",
    "If you have replaced your key, sign in again with the new one.",
  ],
  MESSAGE_TIME: [
    400,
    "The signed time is more than 10 minutes from the node's clock",
    "Set your clock, and try again.",
  ],
  MESSAGE_DENIED: [
    403,
    "You are not a party to this conversation, or it has ended",
    "Check the recipient and the subject. An enquiry must go to a maker.",
  ],
  MESSAGE_BLOCKED: [403, "The recipient has blocked your messages", "Only the recipient can unblock you."],
  MESSAGE_OUTDATED: [409, "The mailbox has a later version of this entry", "Read it, and try again."],
  MESSAGE_QUOTA: [
    403,
    "The message exceeds a quota of the sender, the conversation or the mailbox",
    "Room becomes free as earlier messages expire. Share long texts as files.",
  ],
  MAILBOX_UNAVAILABLE: [
    503,
    "The node cannot reach or write to the mailboxes",
    "Retry later, or use another node.",
  ],
  RANGE_INVALID: [
    416,
    "The range starts after the end of the file",
    "See Content-Range for the file's size.",
  ],
  INTERNAL: [500, "Internal error", "Report a bug and include the node's log."],
} as const satisfies Readonly<Record<string, readonly [status: number, ...Advice]>>;

export type ApiCode = keyof typeof API_PROBLEMS;

const SEE_OPERATION_FIELDS = "See docs/reference/operations.md for the fields of the operation.";

/** N-61: Reasons for which the mempool rejects a transaction. */
const SUBMIT_ADVICE: Readonly<Record<string, Advice>> = {
  TRANSACTION_TOO_LONG: [
    "The transaction is larger than 64 KiB",
    "Split its operations across several transactions.",
  ],
  NO_TRANSACTION: [
    "The bytes are not a transaction for this chain",
    "Compare the chain id with /v1/status, and send the signed bytes unchanged.",
  ],
  OUTSIDE_WINDOW: [
    "By this node's clock, `validUntil` is too near, past or too far ahead",
    "The transaction may still execute, so do not sign it again. Resend the same bytes until its status is ok, failed or expired, and check your clock.",
  ],
  NODE_CLOCK_WRONG: [
    "This node's clock differs from the validators' clocks",
    "Resend the same bytes to another node. The node's operator must correct its clock; see /v1/status.",
  ],
  BUDGET_EXCEEDED: [
    "The sender's daily storage budget is used up",
    "The budget refills continuously, so resend the same bytes later. `touchmark participant limits` shows how long to wait. Ask for more with `touchmark governance request-limits`.",
  ],
  OUTCOME_PRUNED: [
    "`validUntil` has passed, and this node has pruned the blocks that could contain the transaction",
    "The transaction may have executed, so do not sign it again. Resend the same bytes to a node that keeps all blocks.",
  ],
  BAD_SIGNATURE: [
    "The signature does not match the sender's key",
    "Sign the transaction with the key named as its sender.",
  ],
  CODEC_TRUNCATED: ["The transaction is truncated", "Send all of the signed bytes."],
  CODEC_TRAILING: ["There are extra bytes after the transaction", "Send exactly one transaction."],
  CODEC_TYPE: ["A field has the wrong type", "Encode the transaction with the schemas of this chain."],
  CODEC_NON_CANONICAL: ["A value is not canonically encoded", "Use the shortest encoding of each value."],
  CODEC_RANGE: ["A number is out of range", `Choices count from 1. ${SEE_OPERATION_FIELDS}`],
  CODEC_LENGTH: ["A string, byte string or list has an invalid length", SEE_OPERATION_FIELDS],
  CODEC_TEXT: ["A string is not valid UTF-8", "Encode strings as UTF-8."],
  CODEC_UNKNOWN_KIND: [
    "Unknown operation number",
    "See docs/reference/operations.md for the available operations.",
  ],
  CODEC_UNKNOWN_FIELD: ["The operation has an unknown field", SEE_OPERATION_FIELDS],
  CODEC_REFUSED: ["A value violates a constraint of its field", SEE_OPERATION_FIELDS],
};

/** Another node may have another clock, budget level or history, and so accept the same bytes. */
const LOCAL_REJECTIONS: readonly string[] = [
  "OUTSIDE_WINDOW",
  "NODE_CLOCK_WRONG",
  "BUDGET_EXCEEDED",
  "OUTCOME_PRUNED",
];

/** W-31: a later ledger version can add an operation, a field, a list item or a choice. */
export const VERSION_REJECTIONS: readonly string[] = [
  "CODEC_UNKNOWN_KIND",
  "CODEC_UNKNOWN_FIELD",
  "CODEC_LENGTH",
  "CODEC_RANGE",
];

/** N-155: False only if no node of this chain can ever accept the submitted bytes. */
export function mayExecuteAfter(code: string, mayUpgradeInTime: () => boolean): boolean {
  if (VERSION_REJECTIONS.includes(code)) return mayUpgradeInTime();
  return !Object.hasOwn(SUBMIT_ADVICE, code) || LOCAL_REJECTIONS.includes(code);
}

const SUBMIT_STATUS = 422;

export interface ProblemEntry {
  readonly code: string;
  /** The HTTP status. Undefined for ledger refusals, which appear in receipts instead. */
  readonly status: number | undefined;
  readonly title: string;
  readonly advice: string;
}

/** Every code that can appear in a response. */
export const PROBLEMS: ReadonlyMap<string, ProblemEntry> = new Map(
  [
    ...catalog.refusals.map(({ code, message: title, advice }) => ({
      code,
      status: undefined,
      title,
      advice,
    })),
    ...Object.entries(SUBMIT_ADVICE).map(([code, [title, advice]]) => ({
      code,
      status: SUBMIT_STATUS,
      title,
      advice,
    })),
    ...Object.entries(API_PROBLEMS).map(([code, [status, title, advice]]) => ({
      code,
      status,
      title,
      advice,
    })),
  ].map((it) => [it.code, it]),
);

/** RFC 9457 problem details. `type` links to the description of the code. */
export const problemDocument = tuple({
  type: text(1, 128),
  title: text(1, 256),
  status: integer(400, 599),
  detail: text(0, 1_024),
  code: text(1, 64),
  advice: text(0, 256),
  /** N-155: Set in response to a submission. If true, the transaction may execute anyway or may have executed. */
  mayExecute: optional(boolean),
});

const DETAIL_CHARACTERS_MAX = 250;

/**
 * An expected error response. Routes throw it and the server sends it. It is not an `Error`, so it captures
 * no stack trace.
 */
export class Problem {
  readonly code: string;
  readonly status: number;
  readonly detail: string;
  readonly headers: Readonly<Record<string, string>>;

  constructor(code: ApiCode, detail = "", headers: Readonly<Record<string, string>> = {}) {
    this.code = code;
    this.status = API_PROBLEMS[code][0];
    // The detail can contain client input. Truncate by code point to keep it well formed.
    this.detail = [...detail.toWellFormed()].slice(0, DETAIL_CHARACTERS_MAX).join("");
    this.headers = headers;
  }

  /** Background tasks call the same code as routes, and log what it throws. */
  toString(): string {
    return this.detail === "" ? this.code : `${this.code}: ${this.detail}`;
  }
}

/** N-61: The mempool rejected a single submitted transaction with this code. */
export class SubmitRejection implements Problem {
  readonly code: string;
  readonly status: number = SUBMIT_STATUS;
  readonly detail: string;
  readonly mayExecute: boolean;
  readonly headers: Problem["headers"] = {};

  constructor(code: string, detail: string, mayExecute: boolean) {
    this.detail = detail;
    this.mayExecute = mayExecute;
    this.code = code;
  }
}

export const RETRY_AFTER: Readonly<Record<string, string>> = { "retry-after": "1" };

export function busy(detail = ""): Problem {
  return new Problem("NODE_BUSY", detail, RETRY_AFTER);
}

export function detailOf(rejection: Rejection): string {
  const details: RejectionData = rejection.data;
  const pairs = Object.entries(details).map(([name, value]) => `${name} ${value}`);
  return [rejection.code, ...pairs].join(", ");
}
