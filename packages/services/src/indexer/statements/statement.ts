/** The queries behind a participant's holds, movements and earnings. */

import {
  bisect,
  EARNING_SOURCES,
  EARNINGS_ROWS_MAX,
  type Earnings,
  HOLD_PURPOSES,
  HOLDS_LISTED_MAX,
  isInPeriod,
  type Movement,
  type MovementsPage,
  type Period,
} from "@touchmark/api";
import { Amount, equalBytes, Height, type Id, must } from "@touchmark/core";
import { CHUNK_EVENTS, type IndexedEvent } from "@touchmark/node/execution/block-history";
import { ReadBudget } from "@touchmark/node/execution/read-budget";
import type { StateView } from "@touchmark/state";
import { numberIn, type Row, type Sql, textIn } from "../database.ts";
import { timeOfReceipt } from "../event-rule.ts";
import { accountText, storedId } from "../ids.ts";
import type { IndexedChain } from "../index-writer.ts";
import { findRecords } from "../records.ts";
import { heightsInSet, lastHeightOfSet } from "./block-sets.ts";
import { movementsOf } from "./movements.ts";

/** Earnings sum up at most this many of the newest payments. */
const PAYMENTS_SUMMED_MAX = 200_000;
const ALL = Number.POSITIVE_INFINITY;
const DAY_MS = 86_400_000;

function choiceIn<Name extends string>(row: Row, column: string, names: readonly Name[]): Name {
  return must(
    names.find((it) => it === row[column]),
    `a known ${column} in the index`,
  );
}

export async function findHolds(sql: Sql, payer: Id<"acct">) {
  const rows = await sql.query("SELECT * FROM holds WHERE payer = ? ORDER BY record, purpose LIMIT ?", [
    accountText(payer),
    HOLDS_LISTED_MAX,
  ]);
  const items = rows.map((it) => ({
    hold: storedId("hold", textIn(it, "hold")),
    purpose: choiceIn(it, "purpose", HOLD_PURPOSES),
    record: textIn(it, "record"),
  }));
  const asParty = await findRecords(sql, "hold", { party: payer, roles: ["owner"], limit: HOLDS_LISTED_MAX });
  return { items, asParty };
}

function movementsIn(
  { height, event, receipt }: IndexedEvent,
  state: StateView,
  of: Id<"acct">,
): readonly Movement[] {
  const cause = { time: timeOfReceipt(receipt), txid: receipt.kind === "timer" ? undefined : receipt.txid };
  return movementsOf([event], state)
    .filter((it) => equalBytes(it.account, of))
    .map(({ reason, currency, amount, counterparty, record }) => {
      return { height, ...cause, reason, currency, amount, counterparty, record };
    });
}

/** In descending order. */
async function heightsWithMovements(
  sql: Sql,
  account: Id<"acct">,
  { oldest, newest, limit }: { readonly oldest: number; readonly newest: number; readonly limit: number },
): Promise<readonly Height[]> {
  // The first row may have only heights above `newest`.
  const rows = await sql.query(
    "SELECT height, blocks FROM movement_blocks WHERE participant = ? AND height BETWEEN ? AND ? ORDER BY height DESC LIMIT ?",
    [accountText(account), oldest, lastHeightOfSet(newest), limit + 1],
  );
  return rows
    .flatMap((it) => heightsInSet(numberIn(it, "height"), numberIn(it, "blocks")))
    .filter((height) => height >= oldest && height <= newest)
    .slice(0, limit)
    .map((height) => Height.of(height));
}

/** The index stores no transfers, so this reads the times from the account's blocks. */
async function lastHeightIn(
  sql: Sql,
  chain: IndexedChain,
  account: Id<"acct">,
  { until }: Period,
): Promise<number> {
  if (until === undefined) return chain.height;
  const isLater = async (newest: number) => {
    const [height] = await heightsWithMovements(sql, account, { oldest: chain.first, newest, limit: 1 });
    const [first] = height === undefined ? [] : chain.events(height, 0, 1);
    return first !== undefined && !isInPeriod({ until }, timeOfReceipt(first.receipt));
  };
  return (await bisect(chain.first, chain.height + 1, isLater)) - 1;
}

/** The events of a block with an index below `before`, newest first. */
function* eventsBefore(chain: IndexedChain, height: Height, before: number): Iterable<IndexedEvent> {
  for (let end = Math.min(before, chain.outcome(height)?.events ?? 0); end > 0; end -= CHUNK_EVENTS) {
    yield* [...chain.events(height, Math.max(0, end - CHUNK_EVENTS), end)].reverse();
  }
}

/**
 * The index names the blocks, and the movements are derived again from their events. A cursor is the height and
 * index of an event, and the number of its movements that were returned.
 */
export async function findMovements(
  sql: Sql,
  chain: IndexedChain,
  account: Id<"acct">,
  { after, limit, ...period }: Period & { readonly after: string | undefined; readonly limit: number },
): Promise<MovementsPage> {
  const [newest = await lastHeightIn(sql, chain, account, period), index = ALL, returned = 0] =
    after?.split(".").map(Number) ?? [];
  // The block of the cursor may have no movements left, and one more block shows that there is a next page.
  const heights = await heightsWithMovements(sql, account, { oldest: chain.first, newest, limit: limit + 2 });
  const isComplete = chain.first <= 1;
  const items: Movement[] = [];
  const budget = new ReadBudget();
  let next: string | undefined;
  for (const height of heights) {
    for (const it of budget.take(eventsBefore(chain, height, height === newest ? index + 1 : ALL))) {
      if (!isInPeriod({ since: period.since }, timeOfReceipt(it.receipt))) {
        return { items, next: undefined, isComplete };
      }
      const all = movementsIn(it, chain.view, account)
        .filter(({ time }) => isInPeriod(period, time))
        .toReversed();
      const start = height === newest && it.index === index ? returned : 0;
      const end = Math.min(all.length, start + limit - items.length);
      items.push(...all.slice(start, end));
      next = `${height}.${it.index}.${end}`;
      if (end < all.length) return { items, next, isComplete };
    }
    if (budget.hasTruncated) return { items, next, isComplete };
  }
  return { items, next: undefined, isComplete };
}

export async function findEarnings(sql: Sql, { first }: IndexedChain, payee: Id<"acct">): Promise<Earnings> {
  // An invoiced sale needs no money, so a sum of integers could overflow.
  const rows = await sql.query(
    `SELECT time / ${DAY_MS} AS day, version, source, currency,
      SUM(CAST(amount AS DOUBLE PRECISION)) AS amount, COUNT(*) AS payments
    FROM (SELECT * FROM earnings WHERE payee = ? ORDER BY time DESC LIMIT ${PAYMENTS_SUMMED_MAX}) newest
    GROUP BY 1, 2, 3, 4 ORDER BY 1 DESC, 2, 3, 4 LIMIT ?`,
    [accountText(payee), EARNINGS_ROWS_MAX + 1],
  );
  const items = rows.slice(0, EARNINGS_ROWS_MAX).map((it) => ({
    day: numberIn(it, "day"),
    version: it["version"] === null ? undefined : storedId("vers", textIn(it, "version")),
    source: choiceIn(it, "source", EARNING_SOURCES),
    currency: textIn(it, "currency"),
    amount: Math.max(-Amount.max, Math.min(numberIn(it, "amount"), Amount.max)),
    payments: numberIn(it, "payments"),
  }));
  const isAllSummed = items.reduce((sum, it) => sum + it.payments, 0) < PAYMENTS_SUMMED_MAX;
  return { items, isComplete: first <= 1 && isAllSummed && rows.length <= EARNINGS_ROWS_MAX };
}
