import {
  batchRequest,
  batchResponse,
  detailText,
  statusOfCode,
  submitRequest,
  submitResponse,
  TRANSACTION_EVENTS_MAX,
  TRANSACTIONS_PAGE_MAX,
  type TransactionResponse,
  transactionResponse,
  transactionsResponse,
} from "@touchmark/client";
import { fromJson, isRejection, type Schema, type Txid, unpackList } from "@touchmark/core";
import { type RefusalRecord, TRANSACTION_BYTES_MAX, type Transaction } from "@touchmark/state";
import type { FoundTransaction } from "../../execution/chain-reader.ts";
import { customKindsField } from "../custom-kinds.ts";
import { CURSOR_PATTERN, cursorFromText } from "../event-feed.ts";
import { API_LIMITS, jsonBytesMax } from "../limits.ts";
import {
  choiceParameter,
  integerParameter,
  optionalHeight,
  textParameter,
  txidParameter,
} from "../parameters.ts";
import { busy, detailOf, Problem, SubmitRejection } from "../problems.ts";
import { recentTransactions } from "../recent-transactions.ts";
import { json, type Route, reply, route } from "../router.ts";
import { type Service, titleOf } from "../service.ts";
import type { Viewer } from "../viewer.ts";

const wait = choiceParameter(
  "`received` responds once the transaction is durable on this node. `final` responds once it is final or expired, or after 30 seconds.",
  ["received", "final"],
  "received",
);

function parseBody<T>(schema: Schema<T>, body: unknown): T {
  const value = fromJson(schema, body);
  if (isRejection(value)) throw new Problem("BODY_MALFORMED", detailOf(value));
  return value;
}

const LENGTH_BYTES = 4;
const TRANSACTIONS_PAGE_DEFAULT = 25;

/** Counts items without allocating, because a small body can hold a huge number of empty items. */
function countItems(packed: Uint8Array): number {
  const lengths = new DataView(packed.buffer, packed.byteOffset, packed.byteLength);
  let count = 0;
  for (let at = 0; at + LENGTH_BYTES <= packed.length; count++) at += LENGTH_BYTES + lengths.getUint32(at);
  return count;
}

function parseBatch(packed: Uint8Array): readonly Uint8Array[] {
  const count = countItems(packed);
  if (count > API_LIMITS.batchTransactions) throw new Problem("BATCH_SIZE", `${count}`);
  const transactions = unpackList(packed);
  if (transactions === undefined)
    throw new Problem(
      "BODY_MALFORMED",
      "Each transaction must be prefixed with its length as a 4-byte big-endian integer.",
    );
  if (transactions.length === 0) throw new Problem("BATCH_SIZE", "0");
  return transactions;
}

/** One byte above the limit, so that the mempool can reject such a transaction as TRANSACTION_TOO_LONG. */
const SINGLE_BYTES_MAX = TRANSACTION_BYTES_MAX + 1;

export const SUBMIT_ROUTES: readonly Route[] = [
  route({
    method: "POST",
    path: "/v1/transactions",
    visibility: "public",
    description:
      "Submits a signed transaction. The request is idempotent: resubmitting the same bytes returns the same outcome. After an error with `mayExecute: true`, resend the same bytes and do not sign again.",
    query: { wait },
    body: {
      description: "The signed transaction, as raw bytes or as hex in JSON.",
      raw: { bytesMax: SINGLE_BYTES_MAX, read: (bytes) => bytes },
      json: {
        schema: submitRequest,
        bytesMax: jsonBytesMax(SINGLE_BYTES_MAX, 1),
        read: (body) => parseBody(submitRequest, body).transaction,
      },
    },
    responses: {
      200: json("The transaction is final or has expired.", submitResponse),
      202: json("The transaction is durable on this node but not final yet.", submitResponse),
    },
    problems: ["NODE_BUSY", "NODE_HALTED", "NODE_UNRESPONSIVE"],
    async handle(service, { query, body, client }) {
      const [result] = await service.submit([body], query.wait, client.address);
      if (result === undefined || result.status === "busy" || result.txid === undefined) throw busy();
      if (result.status === "rejected") throw new SubmitRejection(result.failure?.code ?? "");
      const { txid, status, height, failure } = result;
      return reply(submitResponse, { txid, status, height, failure }, status === "received" ? 202 : 200);
    },
  }),
  route({
    method: "POST",
    path: "/v1/transactions/batch",
    visibility: "public",
    description: "Submits up to 1000 signed transactions. The results are in the same order.",
    query: { wait },
    body: {
      description: "Length-prefixed transactions as raw bytes, or a list of hex strings in JSON.",
      raw: { bytesMax: API_LIMITS.batchBytes, read: parseBatch },
      json: {
        schema: batchRequest,
        bytesMax: jsonBytesMax(API_LIMITS.batchBytes, API_LIMITS.batchTransactions),
        read: (body) => parseBody(batchRequest, body).transactions,
      },
    },
    responses: { 200: json("One result per transaction.", batchResponse) },
    problems: ["BATCH_SIZE", "NODE_BUSY", "NODE_HALTED", "NODE_UNRESPONSIVE"],
    async handle(service, { query, body, client }) {
      return reply(batchResponse, { transactions: await service.submit(body, query.wait, client.address) });
    },
  }),
];

function failureOf({ code, opIndex, data }: RefusalRecord): TransactionResponse["failure"] {
  const details = data.map((it) => ({ name: it.name, value: detailText(it) }));
  return { code, title: titleOf(code), opIndex, details };
}

function envelopeOf({ chainId, sender, for: actsFor, at, validUntil, ops, signature }: Transaction) {
  return { chainId, sender, for: actsFor, at, validUntil, ops, signature };
}

function includedResponse(
  service: Service,
  viewer: Viewer,
  txid: Txid,
  found: FoundTransaction,
): TransactionResponse {
  const { height, index, time, body, receipt, timestamps } = found;
  const transaction = service.decode(body);
  const common = {
    txid,
    height,
    index,
    time,
    timestamps,
    transaction: transaction && envelopeOf(transaction),
  };
  // Withhold the result until the block is final: before that, no quorum has confirmed this node's execution.
  if (!service.isFinal(found)) return { ...common, status: "received", failure: undefined, events: [] };
  // Even the sender may not read every event: settling an order also pays royalties to others.
  const events = receipt.events.filter((it) => viewer.canSeeEvent(it)).slice(0, TRANSACTION_EVENTS_MAX);
  const failure = receipt.refusal && failureOf(receipt.refusal);
  return { ...common, status: statusOfCode(receipt.refusal?.code), failure, events };
}

/** The response for a transaction that is in no block. */
async function pendingResponse(service: Service, txid: Txid): Promise<TransactionResponse> {
  const bytes = await service.link.pendingTransaction(txid);
  const transaction = bytes && service.decode(bytes);
  const isExpired =
    transaction === undefined ? service.isExpired(txid) : service.finality.isPast(transaction.validUntil);
  if (transaction === undefined && !isExpired) throw new Problem("TRANSACTION_NOT_FOUND");
  if (transaction !== undefined && isExpired && !service.finality.confirmsExpiry(transaction)) throw busy();
  const timestamps = service.chain.timestamps(txid);
  return {
    txid,
    status: isExpired ? "expired" : "received",
    height: undefined,
    index: undefined,
    time: undefined,
    timestamps,
    failure: isExpired ? failureOf({ code: "EXPIRED", opIndex: undefined, data: [] }) : undefined,
    events: [],
    transaction: transaction && envelopeOf(transaction),
  };
}

/** N-175: the signed transaction and the refusal details are for the sender only. */
function redacted(response: TransactionResponse, viewer: Viewer): TransactionResponse {
  const { transaction, failure } = response;
  if (viewer.seesEverything || (transaction !== undefined && viewer.isSenderOf(transaction))) return response;
  return {
    ...response,
    transaction: undefined,
    failure: failure && { ...failure, opIndex: undefined, details: [] },
  };
}

export const TRANSACTION_ROUTES: readonly Route[] = [
  route({
    method: "GET",
    path: "/v1/transactions",
    visibility: "filtered",
    description:
      "Lists the transactions of final blocks, newest first. A page can be short or empty and still have a `next` cursor. In members mode, only the sender gets the participant and the operations.",
    query: {
      height: optionalHeight("Only return the transactions of this block."),
      after: textParameter("The `next` value of the previous page.", CURSOR_PATTERN),
      limit: integerParameter("Maximum number of items to return, from 1 to 100.", {
        min: 1,
        max: TRANSACTIONS_PAGE_MAX,
        defaultValue: TRANSACTIONS_PAGE_DEFAULT,
      }),
    },
    responses: { 200: json("A page of transactions.", transactionsResponse) },
    handle(service, { query: { after, ...range }, viewer }) {
      const before = after === undefined ? undefined : cursorFromText(after);
      if (after !== undefined && before === undefined)
        throw new Problem("PARAMETER_INVALID", "`after` must be the `next` value of the previous page.");
      return reply(transactionsResponse, recentTransactions(service, viewer, { ...range, before }));
    },
  }),
  route({
    method: "GET",
    path: "/v1/transactions/{txid}",
    visibility: "filtered",
    description:
      "Returns a transaction with its status, consensus timestamp and each validator's receive timestamp. In members mode, only the sender gets the operations and refusal details, and each caller gets only the events that it may read.",
    parameters: { txid: txidParameter },
    responses: { 200: json("The transaction.", transactionResponse) },
    problems: ["TRANSACTION_NOT_FOUND", "NODE_BUSY", "NODE_UNRESPONSIVE"],
    async handle(service, { path: { txid }, viewer }) {
      const found = service.chain.transaction(txid);
      const response =
        found === undefined
          ? await pendingResponse(service, txid)
          : includedResponse(service, viewer, txid, found);
      const shown = redacted(response, viewer);
      const marker = customKindsField([...shown.events, ...(shown.transaction?.ops ?? [])]);
      return reply(transactionResponse, { ...shown, ...marker });
    },
  }),
];
