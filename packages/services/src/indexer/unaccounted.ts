/**
 * The goods that a receipt reported missing. The ledger leaves them in the sender's shipped lot, in quarantine,
 * together with any damaged or rejected goods. Every report takes the missing quantity from here.
 */
import { equalBytes, type Id, idToText, Quantity } from "@touchmark/core";
import { type Lot, lotAcquisitions, lots, type StateView, shipments, units } from "@touchmark/state";
import { numberOf } from "./compact-rows.ts";
import { numberIn, queryEach, type Row, type Sql, textIn } from "./database.ts";
import { storedId } from "./ids.ts";
import type { Reader } from "./trading-partners.ts";

type Source = Pick<Reader, "sql" | "state">;

interface Unaccounted {
  readonly unaccounted: Quantity;
  readonly missingFrom: Id<"ship">;
}

/** A receipt's quarantine has no event. A lot with such an event was released since, so its goods were at hand. */
const DESPATCHES = `SELECT source, target FROM flows WHERE source IN (?) AND kind = 'inTransit'
  AND NOT EXISTS (SELECT 1 FROM quarantines q WHERE q.lot = flows.source)`;

/** The quantities that left a lot after one of its parts was split off. */
const LATER_OUTFLOWS = `SELECT f.quantity FROM flows f
  WHERE f.source = ? AND f.kind IN ('split', 'lost', 'consumed', 'reversed')
  AND EXISTS (SELECT 1 FROM flows s WHERE s.target = ? AND s.kind = 'split'
    AND (f.height > s.height OR (f.height = s.height AND f.position > s.position)))`;

const EVER_DESPATCHED =
  "SELECT DISTINCT source, target FROM flows WHERE source IN (?) AND kind = 'inTransit'";

/** Newest first. */
const OUTFLOWS = `SELECT f.kind, f.target, f.quantity, f.height, f.position,
    (SELECT COUNT(*) FROM flows d WHERE d.source = f.target AND d.kind IN ('inTransit', 'shipped')) AS despatches
  FROM flows f WHERE f.source = ? AND f.kind IN ('split', 'merged', 'lost', 'consumed', 'converted', 'reversed', 'recovered')
  ORDER BY f.height DESC, f.position DESC`;

type Position = readonly [height: number, position: number];

const START_OF_CHAIN: Position = [0, 0];

function positionOf(row: Row): Position {
  return [numberIn(row, "height"), numberIn(row, "position")];
}

function isAfter([height, position]: Position, [otherHeight, otherPosition]: Position): boolean {
  return height > otherHeight || (height === otherHeight && position > otherPosition);
}

/** The next private event of one of these kinds in a record's history. */
async function nextEvent(sql: Sql, record: string, kinds: readonly string[], after: Position) {
  const [event] = await sql.query(
    `SELECT h.height, h.position FROM history_rows h CROSS JOIN event_rows e
      WHERE h.record = ${numberOf("?")} AND h.is_shared = 0 AND (h.height, h.position) > (?, ?)
      AND e.height = h.height AND e.position = h.position AND e.kind IN (${kinds.map(() => numberOf("?")).join()})
      ORDER BY h.height, h.position LIMIT 1`,
    [record, ...after, ...kinds],
  );
  return event && positionOf(event);
}

/** Goods that have come back from more proposals than this all count as missing. */
const PROPOSALS_MAX = 8;

/** The quantity that was missing when the lot's shipment ended. */
async function missingAtEnd(
  reader: Source,
  id: Id<"lot">,
  shipmentId: Id<"ship">,
  proposals = 0,
): Promise<number> {
  const lot = reader.state.get(lots, id);
  const shipment = reader.state.get(shipments, shipmentId);
  if (lot === undefined || shipment === undefined || !equalBytes(lot.owner, shipment.sender)) return 0;

  const item = shipment.items.find(({ goods }) => goods.kind === "lot" && equalBytes(goods.id, id));
  const reported = item?.receipt?.missing ?? 0;
  const [parent] = lot.parents;
  if (item === undefined || parent === undefined || shipment.adjusts?.purpose !== "raise") return reported;
  if (proposals === PROPOSALS_MAX) return item.quantity;

  // A proposal to raise a receipt splits its goods off. Unless it is accepted, the missing ones are still missing.
  const [despatch] = await queryEach(reader.sql, DESPATCHES, [idToText("lot", parent)]);
  if (despatch === undefined) return reported;
  const earlier = storedId("ship", textIn(despatch, "target"));
  const inParent = await missingAtEnd(reader, parent, earlier, proposals + 1);
  const splitOff = inParent - (await leftAfterSplit(reader, parent, id));
  return Math.max(reported, Math.min(splitOff, item.quantity));
}

async function leftAfterSplit({ sql, state }: Source, id: Id<"lot">, part: Id<"lot">): Promise<number> {
  const later = await sql.query(LATER_OUTFLOWS, [idToText("lot", id), idToText("lot", part)]);
  const left: number = state.get(lots, id)?.left ?? 0;
  return later.reduce<number>((sum, row) => sum + numberIn(row, "quantity"), left);
}

function quarantinedAmong(state: StateView, ids: readonly Id<"lot">[]): readonly string[] {
  return ids.filter((id) => state.get(lots, id)?.status === "QUARANTINED").map((id) => idToText("lot", id));
}

/** By the id of each lot that has such goods. The caller must check that the viewer may read the lots. */
export async function findUnaccounted(
  { sql, state }: Source,
  ids: readonly Id<"lot">[],
): Promise<ReadonlyMap<string, Unaccounted>> {
  const found = new Map<string, Unaccounted>();
  for (const row of await queryEach(sql, DESPATCHES, quarantinedAmong(state, ids))) {
    const lot = textIn(row, "source");
    const id = storedId("lot", lot);
    const shipment = storedId("ship", textIn(row, "target"));
    const adjusts = state.get(shipments, shipment)?.adjusts;
    const missingFrom = adjusts?.purpose === "raise" ? adjusts.shipment : shipment;

    // Whatever leaves the lot takes the goods at hand first, so that missing goods never become stock by default.
    const missing = await missingAtEnd({ sql, state }, id, shipment);
    const quantity = Math.min(missing, state.get(lots, id)?.left ?? 0);
    if (quantity > 0) found.set(lot, { unaccounted: Quantity.of(quantity), missingFrom });
  }
  return found;
}

/** A despatch or a quarantine decides whether goods are missing. Both are later than the lot's arrival. */
const HISTORY_TESTS = [
  "SELECT DISTINCT target AS lot FROM flows WHERE target IN (?)",
  "SELECT DISTINCT source AS lot FROM flows WHERE source IN (?) AND kind = 'inTransit'",
  "SELECT DISTINCT lot FROM quarantines WHERE lot IN (?)",
];

/** A despatch splits its goods off, and a lot with missing goods never changes owner. */
function canBeShippedLot(state: StateView, id: Id<"lot">): boolean {
  return state.get(lots, id)?.parents.length === 1 && state.get(lotAcquisitions, id) === undefined;
}

/** The lots in quarantine whose goods may be missing, because the node lacks the blocks that would show it. */
export async function findUnchecked(
  { sql, state }: Source,
  { first }: { readonly first: number },
  ids: readonly Id<"lot">[],
): Promise<ReadonlySet<string>> {
  if (first <= 1) return new Set();

  const candidates = ids.filter((id) => canBeShippedLot(state, id));
  const unchecked = new Set(quarantinedAmong(state, candidates));
  for (const select of HISTORY_TESTS) {
    for (const row of await queryEach(sql, select, [...unchecked])) unchecked.delete(textIn(row, "lot"));
  }
  return unchecked;
}

const UNIT_DESPATCHES = `SELECT source, target, height, position FROM flows
  WHERE source IN (?) AND kind = 'inTransit' ORDER BY height, position`;

/** These show that the unit is at hand. */
const UNIT_USES = ["unit.accepted", "unit.installed"];

async function isUnitMissing({ sql, state }: Source, despatch: Row): Promise<boolean> {
  const record = textIn(despatch, "source");
  const id = storedId("unit", record);
  const unit = state.get(units, id);
  const shipment = state.get(shipments, storedId("ship", textIn(despatch, "target")));
  const item = shipment?.items.find(({ goods }) => goods.kind === "unit" && equalBytes(goods.id, id));
  if (shipment === undefined || !item?.receipt?.missing || unit?.owner === undefined) return false;

  const isInStock = (unit.status === "MADE" || unit.status === "LIVE") && !unit.isInTransit;
  if (!isInStock || !equalBytes(unit.owner, shipment.sender)) return false;

  // If the unit has no flag now, the last change of its flag reported it as found.
  const finds = unit.flag === "none" ? [...UNIT_USES, "unit.flagged"] : UNIT_USES;
  const receipt = await nextEvent(sql, record, ["shipment.itemReceived"], positionOf(despatch));
  return receipt === undefined || (await nextEvent(sql, record, finds, receipt)) === undefined;
}

/** The units that the receipt of their last shipment reported missing. The ledger leaves no mark on them. */
export async function findMissingUnits(reader: Source, ids: readonly string[]): Promise<ReadonlySet<string>> {
  const lastDespatches = new Map<string, Row>();
  for (const row of await queryEach(reader.sql, UNIT_DESPATCHES, ids)) {
    const shipment = reader.state.get(shipments, storedId("ship", textIn(row, "target")));
    // Neither a proposal to raise a receipt nor a despatch that was taken back shows where the unit is.
    if (shipment?.adjusts?.purpose === "raise" || shipment?.status === "TAKEN_BACK") continue;
    lastDespatches.set(textIn(row, "source"), row);
  }

  const missing = new Set<string>();
  for (const [id, despatch] of lastDespatches) {
    if (await isUnitMissing(reader, despatch)) missing.add(id);
  }
  return missing;
}

/** One lot's missing quantity, and its status, which is UNACCOUNTED if none of its goods are at hand. */
export async function findLotCondition(reader: Reader, id: Id<"lot">, { left, status }: Lot) {
  const { unaccounted = 0 } = (await findUnaccounted(reader, [id])).get(idToText("lot", id)) ?? {};
  const isAllMissing = unaccounted > 0 && unaccounted === left;
  return { unaccounted, status: isAllMissing ? ("UNACCOUNTED" as const) : status };
}

/** What has become of goods that were missing. */
interface Outcomes {
  /** The quantity that was written off while it was missing, and has not been restored. */
  readonly writtenOff: number;
  /** The lots that were split off for goods that were found. */
  readonly foundLots: readonly string[];
}

/** Undoes the lot's outflows one by one, because each took missing goods only when no others were left. */
async function outcomesOf({ sql, state }: Source, lot: string, missing: number): Promise<Outcomes> {
  let left: number = state.get(lots, storedId("lot", lot))?.left ?? 0;
  let writtenOff = 0;
  let restored = 0;
  const foundLots = new Set<string>();

  // Once the lot has left the receipt's quarantine, all of its goods are at hand.
  const release = await nextEvent(sql, lot, ["lot.quarantineEnded", "lot.quarantined"], START_OF_CHAIN);

  for (const flow of await sql.query(OUTFLOWS, [lot])) {
    const quantity = numberIn(flow, "quantity");
    // Restored goods get a lot of their own. They count against the latest write-offs before them.
    if (flow["kind"] === "recovered") {
      restored += quantity;
      continue;
    }
    const reversed = flow["kind"] === "lost" ? Math.min(restored, quantity) : 0;
    restored -= reversed;

    const taken = Math.min(missing, left + quantity) - Math.min(missing, left);
    left += quantity;
    if (taken === 0 || (release !== undefined && isAfter(positionOf(flow), release))) continue;

    if (flow["kind"] === "lost") writtenOff += Math.max(0, taken - reversed);
    // The correction of a receipt also splits goods off, but sends them to the receiver.
    if (flow["kind"] === "split" && numberIn(flow, "despatches") === 0) foundLots.add(textIn(flow, "target"));
  }
  return { writtenOff, foundLots: [...foundLots] };
}

/** Adds up the outcomes of the lots' missing goods. The caller must check that the viewer may read the lots. */
export async function findMissingOutcomes(reader: Source, ids: readonly string[]): Promise<Outcomes> {
  const all: Outcomes[] = [];
  for (const row of await queryEach(reader.sql, EVER_DESPATCHED, [...new Set(ids)])) {
    const lot = textIn(row, "source");
    const missing = await missingAtEnd(reader, storedId("lot", lot), storedId("ship", textIn(row, "target")));
    if (missing > 0) all.push(await outcomesOf(reader, lot, missing));
  }
  return {
    writtenOff: all.reduce((sum, it) => sum + it.writtenOff, 0),
    foundLots: all.flatMap((it) => it.foundLots),
  };
}
