/** The units that a recall has reached, its completion, and the diversion report. */
import {
  type Diversion,
  LOCATION_SOURCES,
  type Page,
  RECALL_STEPS_MAX,
  type RecalledUnit,
  type RecallProgress,
} from "@touchmark/api";
import { type Id, MILLISECOND, must, Nanos } from "@touchmark/core";
import { holdersOf, remedies, type StateView, type Unit, units } from "@touchmark/state";
import type { Viewer } from "../../access/viewer.ts";
import { numberIn, type Sql, textIn } from "../database.ts";
import { accountText, storedId } from "../ids.ts";
import { countriesOf } from "../trade/makers.ts";
import { type UnitRange, unitPage } from "../unit-pages.ts";
import { findLinks, type IndexedRecall, unitCursor } from "./links.ts";
import { reachedUnits } from "./steps.ts";

/** The rows that one query returns. A page of diversions can therefore be short and still have a `next`. */
const CANDIDATES_MAX = 1_000;
/** The locations of all participants that one page of diversions examines. */
const LOCATIONS_EXAMINED_MAX = 50_000;
/** The units that one page of a recall's progress counts. */
const COUNTED_MAX = 10_000;

function assembliesOf(state: StateView, { parent }: Unit): RecalledUnit["assemblies"] {
  const assembly = parent && state.get(units, parent);
  return parent && assembly
    ? [{ id: parent, serial: assembly.serial }, ...assembliesOf(state, assembly)]
    : [];
}

/** The issuer sees every unit, and others see those that they may read. Opening a recall reveals no holder. */
export function findRecalledUnits(
  sql: Sql,
  state: StateView,
  viewer: Viewer,
  { id: recall, record }: IndexedRecall,
  range: UnitRange,
): Promise<Page<RecalledUnit>> {
  return unitPage(reachedUnits(sql, recall), range, (id) => {
    const unit = must(state.get(units, id), "an indexed unit");
    const isReadable = viewer.canSeeEntry(units, id, unit);
    if (!isReadable && !viewer.is(record.issuer)) return undefined;
    const holders = isReadable ? holdersOf(state, unit) : { owner: undefined, custodian: undefined };
    const remedy = state.get(remedies, { recall, unit: id })?.kind;
    const { serial, status } = unit;
    return { id, serial, status, assemblies: assembliesOf(state, unit), ...holders, remedy };
  });
}

export async function findProgress(
  sql: Sql,
  state: StateView,
  recall: IndexedRecall,
  after: string | undefined,
): Promise<RecallProgress> {
  const { links, next: moreLinks } = await findLinks(sql, state, recall, { after, limit: RECALL_STEPS_MAX });
  const range = { after: unitCursor(after), limit: COUNTED_MAX, workMax: COUNTED_MAX };
  // Two pages can have links to the same record, so only the first page with links counts.
  const { items, next }: Page<string> =
    links.length === 0 && moreLinks !== undefined
      ? { items: [], next: moreLinks }
      : await unitPage(reachedUnits(sql, recall.id), range, (_, row) => textIn(row, "outcome"));
  const sum = (...outcomes: readonly string[]) => items.filter((it) => outcomes.includes(it)).length;
  return {
    units: items.length,
    repaired: sum("repair"),
    replaced: sum("replacement"),
    refunded: sum("refund"),
    outOfService: sum("SCRAPPED", "RETIRED"),
    pendingLinks: links.length,
    next,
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

const LAST_EXAMINED = `SELECT height, position FROM unit_locations WHERE (height, position) < (?, ?)
  ORDER BY height DESC, position DESC LIMIT 1 OFFSET ${LOCATIONS_EXAMINED_MAX}`;

const LOCATIONS = `SELECT l.*, u.market FROM unit_locations l JOIN units u ON u.id = l.unit
  WHERE u.market IS NOT NULL AND (l.height, l.position) < (?, ?) AND (l.height, l.position) >= (?, ?)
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
  const [last] = await sql.query(LAST_EXAMINED, [height, position]);
  const end = last && [numberIn(last, "height"), numberIn(last, "position")];
  const rows = await sql.query(LOCATIONS, [height, position, ...(end ?? [0, 0]), me, me, CANDIDATES_MAX + 1]);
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
  return { items, next: end?.join("-") };
}
