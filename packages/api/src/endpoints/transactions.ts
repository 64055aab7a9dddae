/** Submitting and reading transactions. */

import { VALIDATORS_MAX, validatorKey } from "@touchmark/consensus";
import {
  binary,
  boolean,
  bytesToHex,
  Height,
  type IdKind,
  idSchema,
  idToText,
  integer,
  list,
  Nanos,
  optional,
  packList,
  text,
  toId,
  trailing,
  tuple,
  txidSchema,
  unpackList,
  type ValueOf,
} from "@touchmark/core";
import {
  choice,
  countSchema,
  envelopeSchema,
  OPS_MAX,
  type RefusalRecord,
  registry,
  TRANSACTION_BYTES_MAX,
} from "@touchmark/state";
import { bytesBody, jsonBytesMax, jsonFormat } from "../declaration/body.ts";
import { get, jsonResponse, post, STREAM_TYPE } from "../declaration/endpoint.ts";
import { afterText, CURSOR_PATTERN, limitParameter, pageOf, SEARCH_PAGE_MAX } from "../declaration/pages.ts";
import { choiceParameter, optionalHeight, txidParameter } from "../declaration/parameters.ts";
import { Problem, problemDocument } from "../declaration/problems.ts";

export const BATCH_MAX = 1_000;
export const TRANSACTION_EVENTS_MAX = 1_000;
export const BATCH_BYTES_MAX = 2 * 1_024 * 1_024;
/** One byte above the limit, so that the mempool can reject such a transaction as TRANSACTION_TOO_LONG. */
const SINGLE_BYTES_MAX = TRANSACTION_BYTES_MAX + 1;
export const LENGTH_PREFIX_BYTES = 4;
/** N-740: a combined submission costs a node about as much as the largest single one. */
export const COMBINED_MAX = 64;
export const COMBINED_BYTES_MAX = 16 * 1_024;

const transactionBytes = binary(1, 64 * 1_024);
const failureFields = { code: text(1, 64), title: text(0, 256) } as const;

const wait = choiceParameter(
  "`received` responds once the transaction is durable on this node. `final` responds once it is final or expired, or after 30 seconds.",
  ["received", "final"],
  "received",
);

/** A transaction starts as `received`. The other statuses never change. */
const TRANSACTION_STATUSES = ["received", "ok", "failed", "expired"] as const;
export type TransactionStatus = (typeof TRANSACTION_STATUSES)[number];

export const submitRequest = tuple({ transaction: transactionBytes });
export const submitResponse = tuple({
  txid: txidSchema,
  status: choice(TRANSACTION_STATUSES),
  /** Height of the including block, once that block is final. */
  height: optional(Height.schema),
  failure: optional(tuple(failureFields)),
});
export type SubmitResponse = ValueOf<typeof submitResponse>;

export const submitTransaction = post("/v1/transactions", {
  visibility: "public",
  description:
    "Submits a signed transaction. The request is idempotent: resubmitting the same bytes returns the same outcome. After an error with `mayExecute: true`, resend the same bytes and do not sign again.",
  query: { wait },
  body: bytesBody(
    "The signed transaction, as raw bytes or as hex in JSON.",
    SINGLE_BYTES_MAX,
    submitRequest,
    (it) => it.transaction,
  ),
  response: jsonResponse("The transaction is final or has expired.", submitResponse),
  otherResponses: {
    202: jsonResponse("The transaction is durable on this node but not final yet.", submitResponse),
  },
  problems: ["NODE_BUSY", "NODE_HALTED", "NODE_UNRESPONSIVE"],
  sendsToken: "ifRequired",
});

/**
 * Here `rejected` means that the node did not admit the transaction to its mempool. `busy` means retry later.
 */
const batchItem = tuple({
  status: choice([...TRANSACTION_STATUSES, "rejected", "busy"]),
  txid: optional(txidSchema),
  height: optional(Height.schema),
  failure: optional(tuple(failureFields)),
  /** N-155: Set for `rejected` and `busy`. If true, the transaction may execute anyway or may have executed. */
  mayExecute: optional(boolean),
});
export type BatchItem = ValueOf<typeof batchItem>;
export const batchRequest = tuple({ transactions: list(transactionBytes, 1, BATCH_MAX) });
export const batchResponse = tuple({ transactions: list(batchItem, 1, BATCH_MAX) });
export type BatchResponse = ValueOf<typeof batchResponse>;

/** Counts items without allocating, because a small body can hold a huge number of empty items. */
function countItems(packed: Uint8Array): number {
  const lengths = new DataView(packed.buffer, packed.byteOffset, packed.byteLength);
  let count = 0;
  for (let at = 0; at + LENGTH_PREFIX_BYTES <= packed.length; count++) {
    at += LENGTH_PREFIX_BYTES + lengths.getUint32(at);
  }
  return count;
}

function parseBatch(packed: Uint8Array, countMax: number): readonly Uint8Array[] {
  const count = countItems(packed);
  if (count > countMax) throw new Problem("BATCH_SIZE", `${count}`);
  const transactions = unpackList(packed);
  if (transactions === undefined) {
    throw new Problem(
      "BODY_MALFORMED",
      "Each transaction must be prefixed with its length as a 4-byte big-endian integer.",
    );
  }
  if (transactions.length === 0) throw new Problem("BATCH_SIZE", "0");
  return transactions;
}

function listBody(request: typeof batchRequest, countMax: number, bytesMax: number) {
  return {
    description: "Length-prefixed transactions as raw bytes, or a list of hex strings in JSON.",
    raw: { bytesMax, read: (packed: Uint8Array) => parseBatch(packed, countMax) },
    json: jsonFormat(request, jsonBytesMax(bytesMax, countMax), (it) => it.transactions),
    write: (transactions: readonly Uint8Array[]) => packList(transactions),
  };
}

export const submitBatch = post("/v1/transactions/batch", {
  visibility: "public",
  description: "Submits up to 1000 signed transactions. The results are in the same order.",
  query: { wait },
  body: listBody(batchRequest, BATCH_MAX, BATCH_BYTES_MAX),
  response: jsonResponse("One result per transaction.", batchResponse),
  problems: ["BATCH_SIZE", "NODE_BUSY", "NODE_HALTED", "NODE_UNRESPONSIVE"],
  sendsToken: "ifRequired",
});

/** The response or the problem that a single submission of the transaction would get. */
export const combinedResult = tuple({
  /** The transaction's position in the request. */
  index: integer(0, COMBINED_MAX - 1),
  response: optional(submitResponse),
  problem: optional(problemDocument),
  /** The problem's Retry-After header, in seconds. */
  retryAfter: optional(countSchema),
});
export type CombinedResult = ValueOf<typeof combinedResult>;
const combinedRequest = tuple({ transactions: list(transactionBytes, 1, COMBINED_MAX) });

export const submitCombined = post("/v1/transactions/combined", {
  visibility: "public",
  description: `Makes up to ${COMBINED_MAX} independent submissions in one request. Each result is sent as soon as it is known, so no transaction waits for another.`,
  query: { wait },
  body: listBody(combinedRequest, COMBINED_MAX, COMBINED_BYTES_MAX),
  response: {
    description: "One server-sent event per transaction, in any order. The schema describes its `data`.",
    type: STREAM_TYPE,
    schema: combinedResult,
  },
  problems: ["BATCH_SIZE"],
  sendsToken: "ifRequired",
});

const transactionSummary = tuple({
  txid: txidSchema,
  height: Height.schema,
  time: Nanos.schema,
  status: choice(TRANSACTION_STATUSES),
  /** Why the transaction failed or expired. */
  code: optional(failureFields.code),
  /** The participant that the transaction acted for, or that holds its key now. Absent if withheld. */
  participant: optional(idSchema("acct")),
  /** The name of each operation. Empty if withheld. */
  operations: list(text(1, 64), 0, OPS_MAX),
});
export type TransactionSummary = ValueOf<typeof transactionSummary>;
const transactionsResponse = pageOf(transactionSummary);
export type TransactionsResponse = ValueOf<typeof transactionsResponse>;

export const listTransactions = get("/v1/transactions", {
  visibility: "filtered",
  description:
    "Lists the transactions of final blocks, newest first. A page can be short or empty and still have a `next` cursor. In members mode, only the sender gets the participant and the operations.",
  query: {
    height: optionalHeight("Only return the transactions of this block."),
    after: afterText(CURSOR_PATTERN),
    limit: limitParameter(SEARCH_PAGE_MAX, 25),
  },
  response: jsonResponse("A page of transactions.", transactionsResponse),
});

/** L-15: The reason the ledger refused a transaction. */
const refusal = tuple({
  ...failureFields,
  /** Index of the refused operation. Absent if the transaction was refused as a whole. */
  opIndex: optional(integer(0, OPS_MAX - 1)),
  details: list(tuple({ name: text(1, 32), value: text(0, 512) }), 0, 8),
});

/** N-475: present and true if the object has an operation or event of a custom module. */
export const hasCustomKinds = trailing(boolean);

export const signedEnvelope = envelopeSchema(registry);

export const transactionResponse = tuple({
  txid: txidSchema,
  status: choice(TRANSACTION_STATUSES),
  height: optional(Height.schema),
  /** Position in the block. */
  index: optional(countSchema),
  /** Consensus timestamp. */
  time: optional(Nanos.schema),
  /** O-1: When each validator received the transaction, in ascending order. */
  timestamps: list(tuple({ lane: validatorKey, timestamp: Nanos.schema }), 0, 2 * VALIDATORS_MAX),
  failure: optional(refusal),
  /** Truncated to the first 1,000 events. The event feed has all of them. */
  events: list(registry.eventSchema, 0, TRANSACTION_EVENTS_MAX),
  transaction: optional(signedEnvelope),
  hasCustomKinds,
});
export type TransactionResponse = ValueOf<typeof transactionResponse>;

export const getTransaction = get("/v1/transactions/{txid}", {
  visibility: "filtered",
  description:
    "Returns a transaction with its status, consensus timestamp and each validator's receive timestamp. In members mode, only the sender gets the operations and refusal details, and each caller gets only the events that it may read.",
  parameters: { txid: txidParameter },
  response: jsonResponse("The transaction.", transactionResponse),
  problems: ["TRANSACTION_NOT_FOUND", "NODE_BUSY"],
});

/** A receipt stores an id as bytes. The name of the detail gives its kind. */
const DETAIL_ID_KINDS: ReadonlyMap<string, IdKind> = new Map([
  ["account", "acct"],
  ["participant", "acct"],
  ["brand", "acct"],
  ["manufacturer", "acct"],
  ["lot", "lot"],
  ["unit", "unit"],
  ["standard", "stnd"],
] as const);

export function detailText({ name, value: { value } }: RefusalRecord["data"][number]): string {
  if (!(value instanceof Uint8Array)) return String(value);
  const kind = DETAIL_ID_KINDS.get(name);
  return kind === undefined ? bytesToHex(value) : idToText(kind, toId(kind, value));
}
