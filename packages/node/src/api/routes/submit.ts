import { fromJson, isRejection, type Schema, unpackList } from "@touchmark/core";
import { TRANSACTION_BYTES_MAX } from "@touchmark/state";
import { API_LIMITS, jsonBytesMax } from "../limits.ts";
import { choiceParameter } from "../parameters.ts";
import { busy, detailOf, Problem, Refused } from "../problems.ts";
import { answer, json, type Route, route } from "../route.ts";
import { batchBody, submitBody, submitted, submittedBatch } from "../schemas.ts";

const wait = choiceParameter(
  "received: answered once it is durable here; final: once it is final, its time is over, or half a minute has passed",
  ["received", "final"],
  "received",
);

function bodyOf<T>(schema: Schema<T>, body: unknown): T {
  const value = fromJson(schema, body);
  if (isRejection(value)) throw new Problem("BODY_MALFORMED", detailOf(value));
  return value;
}

const LENGTH_BYTES = 4;

/** How many there are, counted before a single one is looked at: empty ones cost next to nothing to send. */
function countIn(packed: Uint8Array): number {
  const lengths = new DataView(packed.buffer, packed.byteOffset, packed.byteLength);
  let count = 0;
  for (let at = 0; at + LENGTH_BYTES <= packed.length; count++) at += LENGTH_BYTES + lengths.getUint32(at);
  return count;
}

function batchIn(packed: Uint8Array): readonly Uint8Array[] {
  const count = countIn(packed);
  if (count > API_LIMITS.batchTransactions) throw new Problem("BATCH_SIZE", `${count}`);
  const transactions = unpackList(packed);
  if (transactions === undefined)
    throw new Problem(
      "BODY_MALFORMED",
      "each transaction stands behind its length in four bytes, big-endian",
    );
  if (transactions.length === 0) throw new Problem("BATCH_SIZE", "0");
  return transactions;
}

/** A body that is one byte longer is refused by the ingress with a code of its own. */
const SINGLE_BYTES_MAX = TRANSACTION_BYTES_MAX + 1;

export const SUBMIT_ROUTES: readonly Route[] = [
  route({
    method: "POST",
    path: "/v1/transactions",
    about:
      "Submits a signed transaction. Whatever it answers is definite, and the same bytes again have the same answer.",
    parameters: {},
    query: { wait },
    body: {
      about: "The signed bytes as they are, or in hexadecimal in JSON.",
      raw: { about: "the signed bytes", bytesMax: SINGLE_BYTES_MAX, read: (bytes) => bytes },
      json: {
        schema: submitBody,
        bytesMax: jsonBytesMax(SINGLE_BYTES_MAX, 1),
        read: (body) => bodyOf(submitBody, body).transaction,
      },
    },
    answers: {
      200: json("what became of it: it is final, or can't become so any more", submitted),
      202: json("received: durable here, and on its way", submitted),
    },
    problems: ["NODE_BUSY", "NODE_HALTED", "NODE_SILENT"],
    async handle(service, { query, body, client }) {
      const [one] = await service.submit([body], query.wait, client.address);
      if (one === undefined || one.status === "busy" || one.txid === undefined) throw busy();
      if (one.status === "refused") throw new Refused(one.failure?.code ?? "");
      const { txid, status, height, failure } = one;
      return answer(submitted, { txid, status, height, failure }, status === "received" ? 202 : 200);
    },
  }),
  route({
    method: "POST",
    path: "/v1/transactions/batch",
    about: "Submits up to a thousand signed transactions; the answers stand in their order.",
    parameters: {},
    query: { wait },
    body: {
      about: "The transactions one behind the other, each behind its length, or in hexadecimal in JSON.",
      raw: {
        about: "for each transaction its length in four bytes, big-endian, and its bytes",
        bytesMax: API_LIMITS.batchBytes,
        read: batchIn,
      },
      json: {
        schema: batchBody,
        bytesMax: jsonBytesMax(API_LIMITS.batchBytes, API_LIMITS.batchTransactions),
        read: (body) => bodyOf(batchBody, body).transactions,
      },
    },
    answers: { 200: json("of each transaction what is known", submittedBatch) },
    problems: ["BATCH_SIZE", "NODE_BUSY", "NODE_HALTED", "NODE_SILENT"],
    async handle(service, { query, body, client }) {
      return answer(submittedBatch, { transactions: await service.submit(body, query.wait, client.address) });
    },
  }),
];
