/** The transactions of a block with their outcomes, for `chain block`. */
import {
  type BlockResponse,
  type BlockSummary,
  listTransactions,
  SEARCH_PAGE_MAX,
  type TransactionSummary,
} from "@touchmark/api";
import { allItems, eachPage } from "@touchmark/client";
import { bytesToHex } from "@touchmark/core";
import type { Session } from "../session/session.ts";
import type { Row } from "../terminal/output.ts";

const COLUMNS = ["txid", "time", "status", "code", "operations"];
/** Limits the requests for one list of blocks. */
export const COUNTED_TRANSACTIONS_MAX = 1_000;
const OPERATIONS_WITHHELD =
  "Blank operations are private: only the sender and a caller with an API key see them.";
const DETAILS_ADVICE =
  "`touchmark chain tx get TXID --as SENDER` shows a transaction and its refusal in full.";

/**
 * The number of failed transactions by height, for consecutive blocks that are listed newest first. Omits the
 * blocks that are not final, and those beyond the newest `COUNTED_TRANSACTIONS_MAX` transactions.
 */
export async function countFailures(
  { api }: Session,
  blocks: readonly BlockSummary[],
): Promise<ReadonlyMap<number, number>> {
  const counted: BlockSummary[] = [];
  let total = 0;
  for (const block of blocks.filter((it) => it.isFinal)) {
    if (total + block.transactionCount > COUNTED_TRANSACTIONS_MAX) break;
    total += block.transactionCount;
    counted.push(block);
  }

  const [newest] = counted;
  if (newest === undefined) return new Map();

  const end = `${newest.height}.${newest.transactionCount}`;
  const limit = Math.min(total, SEARCH_PAGE_MAX);
  const read = (after = end) => api.call(listTransactions, { after, limit });
  const summaries = total === 0 ? [] : await allItems(read, total);

  const failed = summaries.filter((it) => it.status === "failed");
  return new Map(counted.map(({ height }) => [height, failed.filter((it) => it.height === height).length]));
}

/** By txid. The node lists only final transactions, and shows their operations only to their readers (N-175). */
async function readOutcomes(
  { api }: Session,
  { height, isFinal, transactions, transactionCount, next }: BlockResponse,
): Promise<ReadonlyMap<string, TransactionSummary>> {
  if (!isFinal || transactions.length === 0) return new Map();

  // The list runs backwards, so it starts at the end of this page.
  const pageEnd = `${height}.${next ?? transactionCount}`;
  const limit = Math.min(transactions.length, SEARCH_PAGE_MAX);
  const read = (after = pageEnd) => api.call(listTransactions, { height, after, limit });

  const summaries = await allItems(read, transactions.length);
  return new Map(summaries.map((it) => [bytesToHex(it.txid), it]));
}

/** One row for each transaction in this page of the block. */
export async function transactionRows(session: Session, page: BlockResponse): Promise<readonly Row[]> {
  const outcomes = await readOutcomes(session, page);

  return page.transactions.map(({ txid, time, expired }) => {
    const outcome = outcomes.get(bytesToHex(txid));
    return {
      txid: bytesToHex(txid),
      time: time.toString(),
      expired,
      status: page.isFinal ? outcome?.status : "received",
      code: outcome?.code,
      operations: session.out.items([...new Set(outcome?.operations)]),
    };
  });
}

/** A table has only the first page, and CSV has all. */
export async function printTransactions(session: Session, first: BlockResponse): Promise<void> {
  const { api, out, isCsv } = session;
  const read = async (from: number | undefined) => {
    const page = from === undefined ? first : await api.block(first.height, { from });
    return { items: await transactionRows(session, page), next: isCsv ? page.next : undefined };
  };

  let hasBlankOperations = false;
  for await (const rows of eachPage(read)) {
    hasBlankOperations ||= rows.some((it) => it["operations"] === "");
    out.list(COLUMNS, rows, "No transactions.", { times: ["time"], csvColumns: ["expired"] });
  }

  if (isCsv) return;

  if (hasBlankOperations) {
    out.note(first.isFinal ? OPERATIONS_WITHHELD : "The operations are blank until the block is final.");
    out.note(DETAILS_ADVICE);
  }
  if (first.next !== undefined) {
    out.note(`These are the first ${first.next} of ${first.transactionCount} transactions. --csv lists all.`);
  }
}
