import { bytesToHex, type Txid } from "@touchmark/core";
import type { RefusalRecord, Transaction } from "@touchmark/state";
import type { FoundTransaction } from "../../execution/chain-reader.ts";
import { txidParameter } from "../parameters.ts";
import { Problem } from "../problems.ts";
import { answer, json, type Route, route } from "../route.ts";
import { EVENTS_SHOWN_MAX, type TransactionAnswer, transactionAnswer } from "../schemas.ts";
import { type Service, statusOf, titleOf } from "../service.ts";

function failureOf({ code, opIndex, data }: RefusalRecord): TransactionAnswer["failure"] {
  const facts = data.map(({ name, value: { value } }) => {
    return { name, value: value instanceof Uint8Array ? bytesToHex(value) : String(value) };
  });
  return { code, title: titleOf(code), opIndex, facts };
}

function envelopeOf({ chainId, sender, for: actsFor, at, validUntil, ops, signature }: Transaction) {
  return { chainId, sender, for: actsFor, at, validUntil, ops, signature };
}

function foundAnswer(service: Service, txid: Txid, found: FoundTransaction): TransactionAnswer {
  const { height, index, time, content, receipt, timestamps } = found;
  const transaction = service.decode(content);
  const shown = {
    txid,
    height,
    index,
    time,
    timestamps,
    transaction: transaction && envelopeOf(transaction),
  };
  // What isn't certified yet isn't said: it could only be another's word against this node's.
  if (!service.isFinal(found)) return { ...shown, status: "received", failure: undefined, events: [] };
  const events = receipt.events.slice(0, EVENTS_SHOWN_MAX);
  const failure = receipt.refusal && failureOf(receipt.refusal);
  return { ...shown, status: statusOf(receipt), failure, events };
}

/** Of one that is in no block. */
async function waitingAnswer(service: Service, txid: Txid): Promise<TransactionAnswer> {
  const bytes = await service.link.held(txid);
  const transaction = bytes && service.decode(bytes);
  const isOver =
    transaction === undefined ? service.isExpired(txid) : service.progress.isPast(transaction.validUntil);
  if (transaction === undefined && !isOver) throw new Problem("TRANSACTION_UNKNOWN");
  const timestamps = await service.chain.timestamps(txid);
  return {
    txid,
    status: isOver ? "expired" : "received",
    height: undefined,
    index: undefined,
    time: undefined,
    timestamps,
    failure: isOver ? failureOf({ code: "EXPIRED", opIndex: undefined, data: [] }) : undefined,
    events: [],
    transaction: transaction && envelopeOf(transaction),
  };
}

export const TRANSACTION_ROUTES: readonly Route[] = [
  route({
    method: "GET",
    path: "/v1/transactions/{txid}",
    about: "A transaction: what became of it, its consensus time, and when each validator saw it.",
    parameters: { txid: txidParameter },
    query: {},
    answers: { 200: json("the transaction", transactionAnswer) },
    problems: ["TRANSACTION_UNKNOWN", "NODE_SILENT"],
    async handle(service, { path: { txid } }) {
      const found = await service.chain.transaction(txid);
      const shown =
        found === undefined ? await waitingAnswer(service, txid) : foundAnswer(service, txid, found);
      return answer(transactionAnswer, shown);
    },
  }),
];
