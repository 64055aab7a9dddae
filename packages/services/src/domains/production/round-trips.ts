/**
 * RC-31: follows a company's goods through a direct partner and back. This is the only part of a trace that reads
 * another company's flows, and it returns only records that the company itself has sent or received.
 */
import type { TraceDirection } from "@touchmark/api";
import { listOf, numberIn, queryNamed, type Row, type Sql, textIn } from "../../indexer/database.ts";

/** Both limits apply to each record. A limit for a whole request would let the caller count the partner's rows. */
const PARTNER_ROWS_MAX = 5_000;
const PARTNER_STEPS_MAX = 64;

/** `sign` makes heights rise in the direction of the search. `wayBack` selects a transfer in the other direction. */
const SEARCHES = {
  forward: {
    from: "source",
    to: "target",
    trades: ["shipped", "sold"],
    wayBack: "t.buyer = f.company AND t.seller = f.partner",
    sign: 1,
  },
  backward: {
    from: "target",
    to: "source",
    trades: ["received", "bought"],
    wayBack: "t.buyer = f.partner AND t.seller = f.company",
    sign: -1,
  },
} as const;

class RoundTripSearch {
  readonly found = new Set<string>();
  isComplete = true;
  private readonly sql: Sql;
  private readonly search: (typeof SEARCHES)[TraceDirection];
  private rowsLeft = PARTNER_ROWS_MAX;
  private stepsLeft = PARTNER_STEPS_MAX;

  constructor(sql: Sql, direction: TraceDirection) {
    this.sql = sql;
    this.search = SEARCHES[direction];
  }

  /** `trade` is the company's own row for the despatch or receipt of `start`. */
  async follow(start: string, trade: Row): Promise<void> {
    const { from, to, trades, sign } = this.search;
    // A lot can change hands twice, and its movements before the goods arrived do not contain them.
    const arrivals = new Map([[start, numberIn(trade, "arrival")]]);
    const queue = new Set([start]);
    while (queue.size > 0) {
      const rows = await this.flowsOf(textIn(trade, "partner"), [...queue]);
      queue.clear();
      for (const row of rows) {
        const record = textIn(row, from);
        const next = textIn(row, to);
        const height = sign * numberIn(row, "height");
        // CO-8: an amendment adds an input after the job's output.
        if (!record.startsWith("job1") && height < (arrivals.get(record) ?? height)) continue;
        if (row["partner"] === trade["company"] && trades.some((it) => it === row["kind"])) {
          this.found.add(record);
        }
        if (
          row["partner"] !== "" ||
          next === "" ||
          height >= (arrivals.get(next) ?? Number.POSITIVE_INFINITY)
        ) {
          continue;
        }
        arrivals.set(next, height);
        queue.add(next);
      }
    }
  }

  /** Returns no rows at a limit, because a partner must not be able to make the company's own trace fail. */
  private async flowsOf(partner: string, records: readonly string[]): Promise<readonly Row[]> {
    this.isComplete &&= this.stepsLeft-- > 0;
    if (!this.isComplete) return [];
    const rows = await queryNamed(
      this.sql,
      `SELECT source, target, kind, partner, height FROM flows
        WHERE ${this.search.from} IN (:records) AND company = :partner LIMIT :limit`,
      { records: listOf(records), partner, limit: this.rowsLeft + 1 },
    );
    this.rowsLeft -= rows.length;
    this.isComplete = this.rowsLeft >= 0;
    return this.isComplete ? rows : [];
  }
}

/** Forwards, the receipts that descend from a despatched record. Backwards, the despatches in a received one. */
export async function findRoundTrips(
  sql: Sql,
  companies: readonly string[],
  record: string,
  direction: TraceDirection,
): Promise<{ readonly records: readonly string[]; readonly isComplete: boolean }> {
  const { from, trades, wayBack, sign } = SEARCHES[direction];
  const search = new RoundTripSearch(sql, direction);
  for (const company of companies) {
    const rows = await queryNamed(
      sql,
      `SELECT f.company, f.partner, MIN(${sign} * f.height) AS arrival FROM flows f
        WHERE f.${from} = :record AND f.company = :company AND f.kind IN (:trades)
        AND EXISTS (SELECT 1 FROM transfers t WHERE ${wayBack}) GROUP BY f.company, f.partner ORDER BY f.partner`,
      { record, company, trades: listOf(trades) },
    );
    for (const row of rows) if (!companies.includes(textIn(row, "partner"))) await search.follow(record, row);
  }
  // The order of discovery would show how many steps the partner took.
  const records = [...search.found].filter((it) => it !== record).sort((a, b) => (a < b ? -1 : 1));
  return { records, isComplete: search.isComplete };
}
