/**
 * Goods that a receipt reported missing. They share their lot with any damaged or rejected goods. A split or a
 * write-off takes the goods at hand first, and the missing ones only after those.
 */
import { InputError, op } from "@touchmark/client";
import { formatMeasurement, formatQuantity } from "@touchmark/client/text";
import { type Id, idToText, Quantity } from "@touchmark/core";
import {
  type Lot,
  type LotQuantity,
  lots,
  lowestPositions,
  type Op,
  subtractPositions,
} from "@touchmark/state";
import type { Found } from "../../records/names.ts";
import type { TaskClient } from "../../runtime/client.ts";
import { suggest } from "../../runtime/task-runner.ts";
import { isAllMissing, quantityAtHand } from "./lists.ts";
import { piecesOfLot } from "./pieces.ts";
import { compactSerials } from "./serials.ts";
import { type HeldLot, readWholeBatch, withUnaccounted } from "./whole-batch.ts";

type OwnLot = Found<"lot", HeldLot>;

/** A page checks each of its tasks against the same record, and they share one request. */
const reports = new WeakMap<Lot, Promise<readonly OwnLot[]>>();

export async function readHeldLot(client: TaskClient, id: Id<"lot">, record: Lot): Promise<HeldLot> {
  const report = reports.get(record) ?? withUnaccounted(client, [{ id, record }]);
  reports.set(record, report);
  const [held] = await report.finally(() => reports.delete(record));
  return held?.record ?? record;
}

/** The lots of the batch that have missing goods, or only the named lot. Throws if there are none. */
export async function findMissingLots(client: TaskClient, id: Id<"lot">, isSingleLot: boolean) {
  const record = await client.require(lots, id);
  const stock = isSingleLot
    ? await withUnaccounted(client, [{ id, record }])
    : (await readWholeBatch(client, record.owner, id))?.stock;

  const missing = stock?.filter((it) => it.record.unaccounted !== undefined) ?? [];
  if (missing.length > 0) return missing;
  throw new InputError("none of these goods are unaccounted for", "Check the batch's page.", "NOT_FOUND");
}

/** A page reads and verifies each piece that it names. */
const NAMED_PIECES_MAX = 2_000;

export interface MissingPieces {
  readonly lot: Id<"lot">;
  /** For example "SN-001..SN-060". */
  readonly serials: string;
}

async function describeMissingPieces(client: TaskClient, { id, record }: OwnLot): Promise<string> {
  // The rest of the page is of use without a batch's list of serial numbers.
  const pieces = await piecesOfLot(client, id).catch(() => undefined);
  if (pieces === undefined) return "not available from this node";

  const serials = compactSerials(pieces.map((it) => it.serial)).join(", ");
  // The lot's record does not say which of its pieces are missing, and which came back damaged or rejected.
  return isAllMissing(record) ? serials : `${record.unaccounted} of these: ${serials}`;
}

/** The serial numbers of the missing goods, for each serialised lot that has some. */
export async function readMissingPieces(client: TaskClient, stock: readonly OwnLot[]) {
  const rows: MissingPieces[] = [];
  let piecesLeft = NAMED_PIECES_MAX;
  for (const lot of stock.filter(({ record }) => record.unaccounted && record.positions)) {
    const fits = lot.record.left <= piecesLeft;
    if (fits) piecesLeft -= lot.record.left;
    rows.push({ lot: lot.id, serials: fits ? await describeMissingPieces(client, lot) : "too many to list" });
  }
  return rows;
}

/** The lots as if they held only their missing goods, and had those at hand, so that a share takes no others. */
export function onlyMissingGoods(stock: readonly OwnLot[]): readonly OwnLot[] {
  return stock.map(({ id, record: { unaccounted = 0, ...record } }) => ({
    id,
    record: { ...record, left: Quantity.of(unaccounted) },
  }));
}

function requireUnblocked({ isBlocked }: Lot, advice: string): void {
  if (isBlocked) throw new InputError("the lot is blocked, so it cannot be split", advice, "WRONG_STATUS");
}

/** Moves the goods at hand to a lot of their own, so that the next operation takes the portion of missing goods. */
export function separateGoodsAtHand({ id, record }: OwnLot, missing: LotQuantity): readonly Op[] {
  const quantity = Quantity.of(quantityAtHand(record));
  if (quantity === 0) return [];
  requireUnblocked(record, "Write off the goods at hand first, or wait until its certifier unblocks it.");

  const others =
    missing.positions && record.positions && subtractPositions(record.positions, missing.positions);
  const positions = others && lowestPositions(others, quantity);
  return [op("lot.split", { lot: id, quantities: [quantity], positions })];
}

/** Found goods get a lot of their own, which stays in quarantine. */
export function recordFound(lot: OwnLot, found: LotQuantity): readonly Op[] {
  const { quantity, positions } = found;

  // The ledger splits no blocked lot. A release leaves it BLOCKED, and so still unusable.
  const isWholeBlockedLot = lot.record.isBlocked && quantity === lot.record.unaccounted;
  if (isWholeBlockedLot) return [op("lot.release", { lot: lot.id })];
  requireUnblocked(
    lot.record,
    "Record all of its missing goods as found, or wait until its certifier unblocks it.",
  );

  return [
    ...separateGoodsAtHand(lot, found),
    op("lot.split", { lot: lot.id, quantities: [quantity], positions }),
  ];
}

/** For a task that takes this quantity from the lot. */
export function requireAtHand(lot: OwnLot, quantity: number): void {
  if (quantity > quantityAtHand(lot.record)) requireNothingMissing(lot);
}

/** For a task that covers the whole lot, and would turn its missing goods into stock. */
export function requireNothingMissing({ id, record }: OwnLot): void {
  if (record.unaccounted === undefined) return;

  const lot = idToText("lot", id);
  const problem = `${formatQuantity(record.unaccounted, record.unit)} of this lot are unaccounted for`;
  if (isAllMissing(record)) {
    const advice = "If the goods have turned up, record them as found. Otherwise write them off.";
    const fix = suggest("production.lot.quarantine", lot, { isFound: "true" });
    throw new InputError(problem, advice, "WRONG_STATUS", { fix });
  }

  const atHand = formatMeasurement(quantityAtHand(record), record.unit);
  const fix = suggest("production.lot.split", lot, { quantities: atHand });
  throw new InputError(
    problem,
    `Split off the ${atHand} at hand, and repeat this for the new lot.`,
    "WRONG_STATUS",
    {
      fix,
    },
  );
}
