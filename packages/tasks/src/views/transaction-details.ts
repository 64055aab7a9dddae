/** A transaction, with what can be proven about it. */

import { signedEnvelope, type TransactionResponse, type TransactionStatus } from "@touchmark/api";
import type { Api, CallOptions } from "@touchmark/client";
import { type LightClient, proveReceiptSummary, statusOfCode } from "@touchmark/client/light";
import { encode, equalBytes, type Height, type Nanos, type Txid } from "@touchmark/core";
import { catalog, type Named } from "@touchmark/state";
import { provenEvents } from "../runtime/receipt.ts";

export interface ProvenReceipt {
  readonly status: Exclude<TransactionStatus, "received">;
  readonly height: Height;
  /** The consensus timestamp. */
  readonly time: Nanos;
  /** The message is this client's own text for the proven code. */
  readonly refusal: { readonly code: string; readonly message: string } | undefined;
  readonly events: readonly Named[];
  /** The number of events that the node did not disclose, or that belong to a module that this client lacks. */
  readonly withheldEvents: number;
}

export interface TransactionDetails {
  /** Hashes to the txid. Undefined if the node withholds it. */
  readonly signed: TransactionResponse["transaction"];
  /** Undefined if the node says that the transaction is in no final block. */
  readonly receipt: ProvenReceipt | undefined;
  /** The node's word. */
  readonly claimed: Pick<TransactionResponse, "status" | "timestamps" | "failure">;
}

/** Throws UNPROVEN if the operations, the outcome or an event fails verification. */
export async function readTransactionDetails(
  api: Api,
  light: LightClient,
  txid: Txid,
  options: CallOptions = {},
): Promise<TransactionDetails> {
  const { transaction: signed, status, height, timestamps, failure } = await api.transaction(txid, options);
  if (signed !== undefined && !equalBytes(light.chain.hasher.sha256(encode(signedEnvelope, signed)), txid)) {
    throw light.unproven("the signed transaction does not match its txid");
  }
  const claimed = { status, timestamps, failure };
  const isOutsideBlocks = status === "received" || (status === "expired" && height === undefined);
  if (isOutsideBlocks) return { signed, receipt: undefined, claimed };
  const proven = await proveReceiptSummary(api, light, txid, options);
  if (proven === undefined) throw light.unproven("the node has no receipt for a final transaction");
  const events = await provenEvents(api, light, proven);
  const code = proven.receipt.refusal?.code;
  const receipt = {
    status: statusOfCode(code),
    height: proven.header.height,
    time: proven.receipt.time,
    refusal: code && { code, message: catalog.refusals.find((it) => it.code === code)?.message ?? code },
    events,
    withheldEvents: proven.receipt.events.length - events.length,
  };
  return { signed, receipt, claimed };
}
