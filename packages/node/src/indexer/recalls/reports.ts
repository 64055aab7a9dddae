/** The units that a recall has reached, its completion, and the diversion report. */
import {
  type Diversion,
  LOCATION_SOURCES,
  RECALL_STEPS_MAX,
  type RecalledUnit,
  type RecallProgress,
} from "@touchmark/api";
import { type Id, idToText, MILLISECOND, must, Nanos } from "@touchmark/core";
import { holdersOf, remedies, type StateView, type Unit, units } from "@touchmark/state";
import type { Viewer } from "../../access/viewer.ts";
import { numberIn, type Sql, textIn } from "../database.ts";
import { accountText, storedId } from "../ids.ts";
import { countriesOf } from "../trade/makers.ts";
import { findLinks, type IndexedRecall, REACHED_UNITS } from "./steps.ts";

/** The rows that one query returns. A page of diversions can therefore be short and still have a `next`. */
const CANDIDATES_MAX = 1_000;

interface Page<T> {
  readonly items: readonly T[];
  readonly next: string | undefined;
}

function assembliesOf(state: StateView, { parent }: Unit): RecalledUnit["assemblies"] {
  const assembly = parent && state.get(units, parent);
  return parent && assembly
    ? [{ id: parent, serial: assembly.serial }, ...assembliesOf(state, assembly)]
    : [];
}

async function* reachedUnits(sql: Sql, recall: Id<"rcll">, after: Id<"unit"> | undefined) {
  const statement = `${REACHED_UNITS} SELECT id FROM reached WHERE id > ? ORDER BY id LIMIT ?`;
  for (let last = after === undefined ? "" : idToText("unit", after); ; ) {
    const rows = await sql.query(statement, [idToText("rcll", recall), last, CANDIDATES_MAX]);
    for (const row of rows) {
      last = textIn(row, "id");
      yield storedId("unit", last);
    }
    if (rows.length < CANDIDATES_MAX) return;
  }
}

/** The issuer sees every unit, and others see those that they may read. Opening a recall reveals no holder. */
export async function findRecalledUnits(
  sql: Sql,
  state: StateView,
  viewer: Viewer,
  { id: recall, record }: IndexedRecall,
  { after, limit }: { readonly after: Id<"unit"> | undefined; readonly limit: number },
): Promise<Page<RecalledUnit>> {
  const items: RecalledUnit[] = [];
  // A cursor is the id of a unit, so a page must end at one that the viewer sees.
  for await (const id of reachedUnits(sql, recall, after)) {
    const unit = must(state.get(units, id), "an indexed unit");
    const isReadable = viewer.canSeeEntry(units, id, unit);
    if (!isReadable && !viewer.is(record.issuer)) continue;
    const last = items[limit - 1];
    if (last !== undefined) return { items, next: idToText("unit", last.id) };
    const holders = isReadable ? holdersOf(state, unit) : { owner: undefined, custodian: undefined };
    const remedy = state.get(remedies, { recall, unit: id })?.kind;
    items.push({
      id,
      serial: unit.serial,
      status: unit.status,
      assemblies: assembliesOf(state, unit),
      ...holders,
      remedy,
    });
  }
  return { items, next: undefined };
}

export async function findProgress(
  sql: Sql,
  state: StateView,
  recall: IndexedRecall,
): Promise<RecallProgress> {
  const id = idToText("rcll", recall.id);
  const rows = await sql.query(
    `${REACHED_UNITS} SELECT COALESCE(m.kind, r.status) AS outcome, COUNT(*) AS total FROM reached
      JOIN records r ON r.id = reached.id LEFT JOIN remedies m ON m.unit = reached.id AND m.recall = ? GROUP BY 1`,
    [id, id],
  );
  const totals = new Map(rows.map((it) => [textIn(it, "outcome"), numberIn(it, "total")]));
  const sum = (...outcomes: readonly string[]) =>
    outcomes.reduce((total, it) => total + (totals.get(it) ?? 0), 0);
  const links = await findLinks(sql, state, recall, RECALL_STEPS_MAX);
  return {
    units: sum(...totals.keys()),
    repaired: sum("repair"),
    replaced: sum("replacement"),
    refunded: sum("refund"),
    outOfService: sum("SCRAPPED", "RETIRED"),
    pendingLinks: links.length,
  };
}

/** A market that is not a list of country codes and `EU` cannot be checked, so nothing is outside it. */
function isOutside(market: string, country: string): boolean {
  const names = market
    .toUpperCase()
    .split(",")
    .map((it) => it.trim());
  return (
    names.every((it) => /^[A-Z]{2}$/.test(it)) && !names.flatMap(countriesOf).includes(country.toUpperCase())
  );
}

const LOCATIONS = `SELECT l.*, u.market FROM unit_locations l JOIN units u ON u.id = l.unit
  WHERE u.market IS NOT NULL AND (l.height, l.position) < (?, ?)
  AND (u.maker = ? OR u.version IN (SELECT v.id FROM versions v JOIN designs d ON d.id = v.design WHERE d.owner = ?))
  ORDER BY l.height DESC, l.position DESC LIMIT ?`;

export async function findDiversions(
  sql: Sql,
  state: StateView,
  participant: Id<"acct">,
  { after, limit }: { readonly after: string | undefined; readonly limit: number },
): Promise<Page<Diversion>> {
  const [height, position] = after?.split("-").map(Number) ?? [Number.MAX_SAFE_INTEGER, 0];
  const me = accountText(participant);
  const rows = await sql.query(LOCATIONS, [height, position, me, me, CANDIDATES_MAX + 1]);
  const items: Diversion[] = [];
  for (const [at, row] of rows.entries()) {
    const [market, country] = [textIn(row, "market"), textIn(row, "country")];
    const source = LOCATION_SOURCES.find((it) => it === textIn(row, "source"));
    if (source !== undefined && /^[A-Za-z]{2}$/.test(country) && isOutside(market, country)) {
      const time = Nanos.of(BigInt(numberIn(row, "time")) * MILLISECOND);
      const unit = storedId("unit", textIn(row, "unit"));
      const serial = must(state.get(units, unit), "an indexed unit").serial;
      items.push({ unit, serial, market, source, country, time });
    }
    const isFull = items.length === limit || at === CANDIDATES_MAX - 1;
    if (isFull && at < rows.length - 1) return { items, next: `${row["height"]}-${row["position"]}` };
  }
  return { items, next: undefined };
}
