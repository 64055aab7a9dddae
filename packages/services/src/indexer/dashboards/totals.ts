/** Sums a company's activity by day, and reads its inspection results. Each query reads the end of one index range. */
import {
  DASHBOARD_DAYS,
  type DailyTotals,
  INSPECTED_VERSIONS_MAX,
  INSPECTIONS_MAX,
  type InspectionResult,
  type InspectionResults,
  METRIC_UNITS_MAX,
  type Metric,
} from "@touchmark/api";
import { DAY, type Id, idToText, MILLISECOND, Nanos } from "@touchmark/core";
import { designVersions, type StateView } from "@touchmark/state";
import { numberIn, type Row, type Sql, textIn } from "../database.ts";
import { accountText, storedId } from "../ids.ts";
import { toMilliseconds } from "../row-rule.ts";

/** A metric, and the list of inspected products, read at most this many of the newest rows. */
const EVENTS_READ_MAX = 50_000;
const DAY_MS = Number(DAY / MILLISECOND);

export function timeIn(row: Row): Nanos {
  return Nanos.of(BigInt(numberIn(row, "time")) * MILLISECOND);
}

function eventsOf(metric: Metric): string {
  const newest = `time >= ? ORDER BY time DESC LIMIT ${EVENTS_READ_MAX}`;
  if (metric === "royalties") {
    return `SELECT time, currency AS unit, CASE source WHEN 'sale' THEN 0 ELSE amount END AS amount, 1 AS events
      FROM earnings WHERE payee = ? AND ${newest}`;
  }
  const all = `SELECT time, unit, amount, record, 1 AS events FROM activity WHERE company = ? AND metric = '${metric}' AND ${newest}`;
  // A unit that fails again after rework is still one reject.
  return metric === "rejected"
    ? `SELECT time, unit, amount, COUNT(*) AS events FROM (${all}) rejects GROUP BY record, time, unit, amount`
    : all;
}

export async function findTotals(sql: Sql, company: Id<"acct">, metric: Metric, since: Nanos) {
  const start = toMilliseconds(since);
  // A sum of integers could overflow.
  const rows = await sql.query(
    `SELECT unit, time / ${DAY_MS} AS day, SUM(CAST(amount AS DOUBLE PRECISION)) AS amount, SUM(events) AS events
    FROM (${eventsOf(metric)}) newest GROUP BY 1, 2 ORDER BY 1, 2`,
    [accountText(company), start],
  );
  const eventsIn = (group: readonly Row[]) => group.reduce((sum, it) => sum + numberIn(it, "events"), 0);
  const units = [...Map.groupBy(rows, (it) => textIn(it, "unit"))].sort(
    ([, a], [, b]) => eventsIn(b) - eventsIn(a),
  );
  // Credit notes can exceed a day's sales. Other totals are negative only if the index lacks the output of a reversal.
  const min = metric === "sales" ? -Number.MAX_SAFE_INTEGER : 0;
  const totals = units.slice(0, METRIC_UNITS_MAX).map(([unit, group]): DailyTotals => {
    const byDay = new Map(group.map((it) => [numberIn(it, "day") - start / DAY_MS, numberIn(it, "amount")]));
    const days = Array.from({ length: DASHBOARD_DAYS }, (_, at) =>
      Math.min(Math.max(min, byDay.get(at) ?? 0), Number.MAX_SAFE_INTEGER),
    );
    return { unit, days };
  });
  return { totals, isComplete: eventsIn(rows) < EVENTS_READ_MAX && units.length === totals.length };
}

const INSPECTED_VERSIONS = `SELECT version, MAX(height) AS latest,
    (SELECT title FROM title_rows t WHERE t.version = (SELECT number FROM strings WHERE value = newest.version)) AS title
  FROM (SELECT version, height FROM inspections WHERE maker = ? ORDER BY height DESC LIMIT ${EVENTS_READ_MAX}) newest
  GROUP BY version ORDER BY latest DESC, version LIMIT ${INSPECTED_VERSIONS_MAX}`;

const RESULTS = `SELECT record, time, results, (SELECT name FROM records WHERE id = record) AS name FROM inspections
  WHERE maker = ? AND version = ? ORDER BY height DESC, position DESC LIMIT ${INSPECTIONS_MAX}`;

function resultIn(row: Row): InspectionResult {
  const common = { record: textIn(row, "record"), name: textIn(row, "name"), time: timeIn(row) };
  const values = textIn(row, "results").split(",").map(Number);
  if (common.record.startsWith("unit1")) return { ...common, values, sample: undefined };
  const [size = 0, defective = 0, acceptanceNumber = 0] = values;
  return { ...common, values: [], sample: { size, defective, acceptanceNumber } };
}

export async function findInspectionResults(
  sql: Sql,
  state: StateView,
  maker: Id<"acct">,
  chosen: Id<"vers"> | undefined,
): Promise<InspectionResults> {
  const versions = (await sql.query(INSPECTED_VERSIONS, [accountText(maker)])).map((it) => ({
    id: storedId("vers", textIn(it, "version")),
    name: textIn(it, "title"),
  }));
  const version = chosen ?? versions[0]?.id;
  const rows = version ? await sql.query(RESULTS, [accountText(maker), idToText("vers", version)]) : [];
  // The response says nothing about a version that the maker has not had inspected.
  const record = version && rows.length > 0 ? state.get(designVersions, version) : undefined;
  return { versions, characteristics: record?.characteristics ?? [], items: rows.map(resultIn).reverse() };
}
