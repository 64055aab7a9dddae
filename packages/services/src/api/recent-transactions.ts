/** Lists the transactions of final blocks, newest first. */

import type { TransactionSummary, TransactionsResponse } from "@touchmark/api";
import { statusOfCode } from "@touchmark/client/light";
import { Height, type Txid } from "@touchmark/core";
import { countDecoded, ReadBudget } from "@touchmark/node/execution/read-budget";
import { holderOfKey, type Viewer } from "../access/viewer.ts";
import type { Service } from "./service.ts";

/** An idle chain has long runs of empty blocks. A page ends after this many blocks, even if it is empty. */
const BLOCKS_SCANNED_MAX = 1_000;

interface TransactionRange {
  /** The page has only transactions before this position. */
  readonly before: { readonly height: number; readonly index: number } | undefined;
  /** Limits the list to one block. */
  readonly height: Height | undefined;
  readonly limit: number;
}

function summaryOf(
  service: Service,
  viewer: Viewer,
  { txid, time }: { readonly txid: Txid; readonly time: TransactionSummary["time"] },
): readonly TransactionSummary[] {
  const { chain } = service;
  const found = chain.receipt(txid);
  const body = chain.body(txid);
  // N-49: the block was pruned during the read.
  if (found === undefined || body === undefined) return [];

  const code = found.receipt.refusal?.code;
  const common = { txid, height: found.height, time, status: statusOfCode(code), code };
  countDecoded(body.length);
  const transaction = service.decode(body);
  // N-175: the signed transaction is for the sender only.
  if (transaction === undefined || !(viewer.seesEverything || viewer.isSenderOf(transaction))) {
    return [{ ...common, participant: undefined, operations: [] }];
  }

  const participant = transaction.for ?? holderOfKey(chain.view, transaction.sender);
  return [{ ...common, participant, operations: transaction.ops.map((it) => it.kind) }];
}

export function recentTransactions(
  service: Service,
  viewer: Viewer,
  { before, height: only, limit }: TransactionRange,
): TransactionsResponse {
  const { chain, finality } = service;
  const newest = Math.min(finality.finalHeight, before?.height ?? Height.max, only ?? Height.max);
  const oldest = Math.max(chain.first, only ?? 1);
  const items: TransactionSummary[] = [];
  const budget = new ReadBudget();
  for (let height = newest; height >= oldest; height--) {
    const transactions = chain.block(Height.of(height))?.transactions ?? [];
    let start = Math.min(transactions.length, height === before?.height ? before.index : transactions.length);
    const wanted = transactions.slice(Math.max(0, start - (limit - items.length)), start);
    for (const transaction of budget.take(wanted.reverse())) {
      items.push(...summaryOf(service, viewer, transaction));
      start--;
    }
    const hasMore = start > 0 || height > oldest;
    const isFull = start > 0 || items.length === limit || newest - height + 1 === BLOCKS_SCANNED_MAX;
    if (isFull && hasMore) return { items, next: `${height}.${start}` };
  }
  return { items, next: undefined };
}
