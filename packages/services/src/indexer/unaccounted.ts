/**
 * The goods that a receipt reported missing. The ledger leaves them in the sender's shipped lot, in quarantine,
 * together with any damaged or rejected goods. Every report takes the missing quantity from here.
 */
import { equalBytes, type Id, idToText, type Nanos, Quantity } from "@touchmark/core";
import {
  decodeStored,
  isEvent,
  type Lot,
  lots,
  type Shipment,
  type StateView,
  shipments,
  threadEventSchema,
  unitEvents,
  units,
} from "@touchmark/state";
import { numberIn, queryEach, textIn } from "./database.ts";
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

/** Newest first. The goods of a lot with a quarantine event were released before it, and so were at hand. */
const OUTFLOWS = `SELECT f.kind, f.target, f.quantity,
    (SELECT COUNT(*) FROM quarantines q WHERE q.lot = f.source
      AND (q.height < f.height OR (q.height = f.height AND q.position < f.position))) AS quarantines,
    (SELECT COUNT(*) FROM flows d WHERE d.source = f.target AND d.kind IN ('inTransit', 'shipped')) AS despatches
  FROM flows f WHERE f.source = ? AND f.kind IN ('split', 'merged', 'lost', 'consumed', 'converted', 'reversed', 'recovered')
  ORDER BY f.height DESC, f.position DESC`;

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

/** The lots in quarantine whose goods may be missing, because the node lacks the blocks that would show it. */
export async function findUnchecked(
  { sql, state }: Source,
  { first }: { readonly first: number },
  ids: readonly Id<"lot">[],
): Promise<ReadonlySet<string>> {
  if (first <= 1) return new Set();

  const unchecked = new Set(quarantinedAmong(state, ids));
  for (const select of HISTORY_TESTS) {
    for (const row of await queryEach(sql, select, [...unchecked])) unchecked.delete(textIn(row, "lot"));
  }
  return unchecked;
}

const UNIT_DESPATCHES = `SELECT source, target FROM flows WHERE source IN (?) AND kind = 'inTransit'
  ORDER BY height, position`;

/** A unit stays missing if it has had more events than this since it was found. */
const UNIT_EVENTS_MAX = 64;

/** Whether the unit has been reported as found, handed over or installed since a time. */
function isFoundSince(state: StateView, unit: Id<"unit">, eventCount: number, since: Nanos): boolean {
  for (let seq = eventCount - 1; seq >= Math.max(eventCount - UNIT_EVENTS_MAX, 0); seq--) {
    const stored = state.get(unitEvents, { unit, seq });
    if (stored === undefined || stored.time < since) return false;

    const event = decodeStored(threadEventSchema, stored.event, unitEvents.name);
    if (isEvent(event, "unit.accepted", "unit.installed")) return true;
    if (isEvent(event, "unit.flagged") && event.flag === "none") return true;
  }
  return false;
}

function isUnitMissing(state: StateView, id: Id<"unit">, { sender, items, endedAt }: Shipment): boolean {
  const unit = state.get(units, id);
  const item = items.find(({ goods }) => goods.kind === "unit" && equalBytes(goods.id, id));
  if (!item?.receipt?.missing || endedAt === undefined || unit?.owner === undefined) return false;

  const isInStock = (unit.status === "MADE" || unit.status === "LIVE") && !unit.isInTransit;
  return isInStock && equalBytes(unit.owner, sender) && !isFoundSince(state, id, unit.seq, endedAt);
}

/** The units that the receipt of their last shipment reported missing. The ledger leaves no mark on them. */
export async function findMissingUnits(
  { sql, state }: Source,
  ids: readonly string[],
): Promise<ReadonlySet<string>> {
  const lastShipments = new Map<string, Shipment>();
  for (const row of await queryEach(sql, UNIT_DESPATCHES, ids)) {
    const shipment = state.get(shipments, storedId("ship", textIn(row, "target")));
    // A proposal to raise a receipt moves no goods.
    if (shipment && shipment.adjusts?.purpose !== "raise") lastShipments.set(textIn(row, "source"), shipment);
  }

  const missing = [...lastShipments].filter(([id, it]) => isUnitMissing(state, storedId("unit", id), it));
  return new Set(missing.map(([id]) => id));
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
  const foundLots = new Set<string>();

  for (const flow of await sql.query(OUTFLOWS, [lot])) {
    const quantity = numberIn(flow, "quantity");
    // Restored goods get a lot of their own. They count against the latest write-offs, which are the missing goods.
    if (flow["kind"] === "recovered") {
      writtenOff -= quantity;
      continue;
    }

    const taken = Math.min(missing, left + quantity) - Math.min(missing, left);
    left += quantity;
    if (taken === 0 || numberIn(flow, "quarantines") > 0) continue;

    if (flow["kind"] === "lost") writtenOff += taken;
    // The correction of a receipt also splits goods off, but sends them to the receiver.
    if (flow["kind"] === "split" && numberIn(flow, "despatches") === 0) foundLots.add(textIn(flow, "target"));
  }
  return { writtenOff: Math.max(0, writtenOff), foundLots: [...foundLots] };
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
