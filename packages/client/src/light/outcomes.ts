/** Proves the outcome of a transaction through an untrusted node. */

import type { ReceiptProofResponse, TxidsProofResponse } from "@touchmark/api";
import { equalBytes, type Height, type Nanos, subtractNanos, type Txid } from "@touchmark/core";
import { verifyHeaders, verifyReceipts } from "@touchmark/light";
import {
  catalog,
  type LedgerHeader,
  PARAMETERS,
  type RefusalCode,
  receiptDigest,
  txidsDigest,
} from "@touchmark/state";
import { ApiError } from "../errors.ts";
import type { Api } from "../http/api.ts";
import type { CallOptions } from "../http/light-api.ts";
import type { LightClient } from "./light-client.ts";

export interface ProvenOutcome {
  readonly kind: "ok" | "failed" | "expired";
  readonly code: RefusalCode | undefined;
  /** Undefined if the transaction is in no block. */
  readonly height: Height | undefined;
  /** The consensus timestamp. */
  readonly time: Nanos | undefined;
}

/** The fields of a signed transaction that decide which blocks can execute it. */
export interface Validity {
  readonly txid: Txid;
  readonly at: Nanos;
  readonly validUntil: Nanos;
}

/** O-4: a transaction that was ordered too late has a receipt with the refusal code EXPIRED. */
export function statusOfCode(code: RefusalCode | undefined): ProvenOutcome["kind"] {
  if (code === undefined) return "ok";
  return code === "EXPIRED" ? "expired" : "failed";
}

/**
 * N-152: proves a transaction's receipt. O-2 orders a txid at most once, so there is no other receipt.
 * Undefined if the node claims to have none, which proves nothing.
 */
export async function proveReceipt(
  api: Pick<Api, "receiptProof">,
  light: LightClient,
  txid: Txid,
  options: CallOptions = {},
): Promise<ProvenOutcome | undefined> {
  const proven = await proveReceiptSummary(api, light, txid, options);
  if (proven === undefined) return undefined;
  const { receipt, header } = proven;
  const code = receipt.refusal?.code;
  return { kind: statusOfCode(code), code, height: header.height, time: receipt.time };
}

/** Like `proveReceipt`, but returns the whole verified response. */
export async function proveReceiptSummary(
  api: Pick<Api, "receiptProof">,
  light: LightClient,
  txid: Txid,
  options: CallOptions = {},
): Promise<ReceiptProofResponse | undefined> {
  const response = await api.receiptProof(txid, options).catch((error: unknown) => {
    if (error instanceof ApiError && error.code === "TRANSACTION_NOT_FOUND") return undefined;
    throw error;
  });
  if (response === undefined) return undefined;

  const { receipt, index, receiptCount, siblings, header, anchor } = response;
  if (receipt.kind !== "transaction" || !equalBytes(receipt.cause, txid)) {
    throw light.unproven("got the receipt of a different transaction");
  }

  await verifyHeaders(light, [header], anchor);
  const items = [receiptDigest(light.chain, catalog, receipt)];
  verifyReceipts(light, header, { count: receiptCount, first: index, items, siblings });
  return response;
}

/** Verifies a page's txids and returns its headers. Throws if one of its blocks contains `txid`. */
function headersWithout(light: LightClient, { blocks, txids }: TxidsProofResponse, txid: Txid) {
  let offset = 0;
  return blocks.map(({ header, txidCount }): LedgerHeader => {
    const own = txids.slice(offset, offset + txidCount);
    offset += txidCount;
    if (!equalBytes(txidsDigest(light.chain, own), header.txidsDigest)) {
      throw light.unproven(`the txids do not match the block at height ${header.height}`);
    }
    if (own.some((it) => equalBytes(it, txid))) {
      throw light.unproven(`the node has no receipt for a transaction at height ${header.height}`);
    }
    return header;
  });
}

/**
 * N-153: proves that no block executed the transaction and that no block ever will. Returns false if the node
 * has no block that is late enough yet.
 *
 * The ledger executes a transaction only from `at − skew` to `validUntil` (L-4). The proof is therefore an
 * unbroken run of blocks from one before that period to one whose time has reached its end (L-34).
 */
export async function proveExpiry(
  api: Pick<Api, "txidsProof">,
  light: LightClient,
  { txid, at, validUntil }: Validity,
  { signal }: CallOptions = {},
): Promise<boolean> {
  // The maximum covers every value that the parameter may have had.
  const since = subtractNanos(at, PARAMETERS.skew.max);
  let previous: LedgerHeader | undefined;
  while (previous === undefined || previous.time < validUntil) {
    const start = previous === undefined ? { since } : { from: previous.height + 1 };
    const page = await api.txidsProof({ ...start, signal });
    const headers = headersWithout(light, page, txid);
    if ((await verifyHeaders(light, headers, page.anchor)).time < validUntil) return false;
    const [first] = headers;
    const isContinuous =
      previous === undefined
        ? first !== undefined && (first.height === 1 || first.time < since)
        : first?.height === previous.height + 1;
    if (!isContinuous) throw light.unproven("blocks that could contain the transaction are missing");
    previous = headers.at(-1);
  }
  return true;
}

/**
 * Proves a transaction's receipt, or else its expiry. Undefined if it has no outcome yet, or if the node
 * withholds it.
 */
export async function proveOutcome(
  api: Pick<Api, "receiptProof" | "txidsProof">,
  light: LightClient,
  transaction: Validity,
  options: CallOptions = {},
): Promise<ProvenOutcome | undefined> {
  const receipt = await proveReceipt(api, light, transaction.txid, options);
  if (receipt !== undefined || !(await proveExpiry(api, light, transaction, options))) return receipt;
  return { kind: "expired", code: "EXPIRED", height: undefined, time: undefined };
}
