import {
  busy,
  detailText,
  getTransaction,
  listTransactions,
  Problem,
  SubmitRejection,
  type SubmitResponse,
  submitBatch,
  submitCombined,
  submitResponse,
  submitTransaction,
  TRANSACTION_EVENTS_MAX,
  type TransactionResponse,
} from "@touchmark/api";
import { statusOfCode } from "@touchmark/client/light";
import type { Txid } from "@touchmark/core";
import type { FoundTransaction } from "@touchmark/node/execution/chain-reader";
import type { RefusalRecord, Transaction } from "@touchmark/state";
import type { Viewer } from "../../access/viewer.ts";
import { streamResults } from "../combined-results.ts";
import { customKindsField } from "../custom-kinds.ts";
import { cursorFromText } from "../event-feed.ts";
import { recentTransactions } from "../recent-transactions.ts";
import { rejectionDetail } from "../rejections.ts";
import { type Route, rawRoute, reply, route } from "../router.ts";
import { type Service, titleOf, type WaitMode } from "../service.ts";

async function submitOne(
  service: Service,
  bytes: Uint8Array,
  wait: WaitMode,
  address: string,
): Promise<SubmitResponse> {
  const [result] = await service.submit([bytes], wait, address);
  if (result === undefined || result.status === "busy" || result.txid === undefined) throw busy();
  const { txid, status, height, failure, mayExecute = true } = result;
  if (status !== "rejected") return { txid, status, height, failure };
  const code = failure?.code ?? "";
  throw new SubmitRejection(code, rejectionDetail(code, bytes, service.salts.chainId), mayExecute);
}

export const SUBMIT_ROUTES: readonly Route[] = [
  rawRoute(submitTransaction, async (service, { query, body, client }) => {
    const response = await submitOne(service, body, query.wait, client.address);
    return reply(submitResponse, response, response.status === "received" ? 202 : 200);
  }),
  rawRoute(submitCombined, (service, { query, body, client }) =>
    streamResults(body, async (bytes) => {
      const release = service.requestSlots.acquire(client.address, client.payer.group, 0);
      try {
        return await submitOne(service, bytes, query.wait, client.address);
      } finally {
        release();
      }
    }),
  ),
  route(submitBatch, async (service, { query, body, client }) => ({
    transactions: await service.submit(body, query.wait, client.address),
  })),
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

/** The response for a transaction that is in no stored block. */
function pendingResponse(service: Service, txid: Txid): TransactionResponse {
  const bytes = service.received.get(txid);
  const transaction = bytes && service.decode(bytes);
  const isExpired =
    transaction === undefined ? service.isExpired(txid) : service.finality.isPast(transaction.validUntil);
  if (transaction === undefined && !isExpired) throw new Problem("TRANSACTION_NOT_FOUND");

  if (transaction !== undefined && isExpired) {
    const expiry = service.finality.checkExpiry(transaction);
    if (expiry === "busy") throw busy();
    // N-49: the transaction may have executed. Every transaction of a pruned block gets this answer.
    if (expiry === "pruned") throw new Problem("TRANSACTION_NOT_FOUND");
  }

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
  route(listTransactions, (service, { query: { after, ...range }, viewer }) => {
    const before = after === undefined ? undefined : cursorFromText(after);
    return recentTransactions(service, viewer, { ...range, before });
  }),
  route(getTransaction, (service, { path: { txid }, viewer }) => {
    const found = service.chain.transaction(txid);
    const response =
      found === undefined ? pendingResponse(service, txid) : includedResponse(service, viewer, txid, found);
    const shown = redacted(response, viewer);
    const marker = customKindsField([...shown.events, ...(shown.transaction?.ops ?? [])]);
    return { ...shown, ...marker };
  }),
];
