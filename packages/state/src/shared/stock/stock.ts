/**
 * The changes to lots that several modules make: creation, splitting, change of owner and reservations.
 *
 * A lot is a quantity of one material, or of one production batch, with one owner. To sell, ship or quarantine a part
 * of it, that part is split off into a new lot, which names the old one as its parent. A lot with nothing left is
 * EXHAUSTED, but stays in the state, because recalls and passports lead through it. In a serialised batch, each piece
 * has a position, and a lot lists the positions that it still has. A mark is a warning on a lot, such as a recall.
 *
 * These must stay true:
 *
 * - registered = left + consumed + moved + lost + reversed (B-1). Goods leave a lot by moving from `left` to one of
 *   the other counters, so the lot accounts for everything that it has ever had.
 * - reserved ≤ left, and only unreserved goods can be taken out. A lot stores just the total of its reservations, so
 *   each job must remember its own part, and consume or release it.
 * - A split is linked to its parent, and inherits its marks. An owner could otherwise remove a recall by splitting.
 * - A batch's first lot never changes owner (BA-1). Its id is also the batch's id, and would show the supplier in a
 *   customer's passport. Callers must split the goods off first.
 * - A lot with goods left counts towards its owner's limit of open objects, unless it is withdrawn. Creating,
 *   emptying and transferring a lot must each update that count.
 */

import { equalBytes, type Id, idSchema, Quantity, text, trailing } from "@touchmark/core";
import {
  acct,
  type Context,
  check,
  closeObject,
  event,
  named,
  openObject,
  type RefusalCode,
  refuse,
  requireActing,
} from "@touchmark/engine";
import {
  batches,
  CORRECTION_REASON_BYTES_MAX,
  initialPositions,
  type Lot,
  type LotQuantity,
  lotAcquisitions,
  lotDepths,
  lotId,
  lotProducers,
  lots,
  type Portion,
  portionFields,
} from "../../records/materials.ts";
import { acknowledgementOfLot, isResolved, recalls, returnedPieces } from "../../records/recalls.ts";
import { namingConsents } from "../../records/units.ts";
import { markAdded } from "../warnings/events.ts";
import { linkGoods } from "../warnings/links.ts";
import { inheritMakers } from "../warnings/lot-makers.ts";
import { reportMarks } from "../warnings/mark-copies.ts";
import { countsOf, isMarked, markOf } from "../warnings/marks.ts";
import { putLot } from "./lot-writer.ts";
import { movePieces, takePositions } from "./pieces.ts";

export function requireOwnLot(ctx: Context, id: Id<"lot">): Lot {
  const lot = ctx.require(lots, id);
  requireActing(ctx, lot.owner);
  return lot;
}

export function requireOpenLot(ctx: Context, id: Id<"lot">): Lot {
  const lot = requireOwnLot(ctx, id);
  if (lot.status !== "OPEN") refuse("WRONG_STATUS", { lot: id, status: lot.status, expected: "OPEN" });
  return lot;
}

export function requirePositiveQuantity(quantity: Quantity): void {
  if (quantity === 0) refuse("QUANTITY_ZERO");
}

export function requireLotDates(
  ctx: Context,
  { producedAt, bestBefore }: Pick<Lot, "producedAt" | "bestBefore">,
): void {
  check(producedAt <= ctx.now, "DEADLINE_OUT_OF_BOUNDS", {
    reason: "the production time is in the future",
  });
  check(bestBefore === undefined || producedAt < bestBefore, "DEADLINE_OUT_OF_BOUNDS", {
    reason: "the best-before time is before production",
  });
}

export function requireUnreserved(lot: Lot, quantity: Quantity): void {
  const free = lot.left - lot.reserved;
  if (quantity > free) refuse("QUANTITY_EXCEEDED", { free, quantity });
}

/** Adds two quantities. Refuses with OVERFLOW rather than lose precision. */
export function addQuantities(a: Quantity, b: Quantity): Quantity {
  const sum = a + b;
  return Quantity.is(sum) ? sum : refuse("OVERFLOW");
}

/** The caller must have checked that `b` does not exceed `a`. */
function subtractQuantities(a: Quantity, b: Quantity): Quantity {
  return Quantity.of(a - b);
}

export function newProvenance(ctx: Context) {
  const producers = [ctx.acting];
  const suppliers = ctx.get(namingConsents, ctx.acting) === true ? producers : [];
  return { owner: ctx.acting, producers, suppliers, parents: [], certificates: [] };
}

export const ZERO = Quantity.of(0);

type Quantities = "registered" | "left" | "reserved" | "consumed" | "moved" | "lost" | "reversed";
/** The fields that a new lot takes from its registration or its parents. */
export type LotAttributes = Omit<
  Lot,
  Quantities | "registeredAt" | "transferred" | "isBlocked" | "status"
> & {
  readonly status?: Lot["status"];
  readonly transferred?: boolean;
  readonly producers: readonly Id<"acct">[];
};

/** CO-3: a split or a merge must not make goods reversible that have had another owner. */
function isBackWithMaker(
  ctx: Context,
  { transferred, batch, owner }: Omit<LotAttributes, "producers">,
): boolean {
  return transferred === true && batch !== undefined && equalBytes(ctx.require(batches, batch).maker, owner);
}

/** Creates a lot with all of `quantity` left. */
export function addLot(
  ctx: Context,
  quantity: Quantity,
  { producers, ...attributes }: LotAttributes,
  lot = ctx.newId("lot"),
): Id<"lot"> {
  openObject(ctx, attributes.owner);
  ctx.put(lotProducers, lot, producers);
  if (attributes.batch === undefined && attributes.parents.length > 0) {
    inheritMakers(ctx, lot, attributes.parents, producers);
  }
  if (attributes.positions !== undefined) {
    recordPieceOrigin(ctx, lot, attributes.positions, attributes.parents);
  }

  putLot(ctx, lot, {
    ...attributes,
    registered: quantity,
    left: quantity,
    reserved: ZERO,
    consumed: ZERO,
    moved: ZERO,
    lost: ZERO,
    reversed: undefined,
    registeredAt: ctx.now,
    transferred: isBackWithMaker(ctx, attributes),
    isBlocked: false,
    status: attributes.status ?? "OPEN",
  });
  return lot;
}

/** Records the positions that a new lot of pieces starts with, and what it inherits from its parents. */
function recordPieceOrigin(
  ctx: Context,
  lot: Id<"lot">,
  positions: NonNullable<LotAttributes["positions"]>,
  parents: readonly Id<"lot">[],
): void {
  ctx.put(initialPositions, lot, positions);

  const hasReturnedPieces = parents.some((id) => ctx.get(returnedPieces, { kind: "lot", id }));
  if (hasReturnedPieces) ctx.put(returnedPieces, { kind: "lot", id: lot }, true);

  const depths = parents.map((it) => ctx.get(lotDepths, it) ?? 0);
  if (depths.length > 0) ctx.put(lotDepths, lot, Math.max(...depths) + 1);
}

/** Emitted once per part. */
const lotSplit = event(
  "lot.split",
  301,
  { lot: lotId, owner: acct, part: lotId, ...portionFields },
  named("owner"),
);

/** The refusals of taking pieces from a serialised lot. */
export const PIECE_CODES = ["PIECES_MISMATCH", "LIST_FULL"] as const;

/** B-1: takes unreserved material out of a lot. Returns the positions of its pieces, if it is serialised. */
export function removeFromLot(
  ctx: Context,
  id: Id<"lot">,
  lot: Lot,
  { quantity, positions }: Portion,
  as: "consumed" | "moved" | "lost" | "reversed",
): Lot["positions"] {
  requirePositiveQuantity(quantity);
  requireUnreserved(lot, quantity);
  const { taken, left: rest } = takePositions(lot.positions, quantity, positions);
  const left = subtractQuantities(lot.left, quantity);
  const status = left === 0 ? "EXHAUSTED" : lot.status;
  putLot(ctx, id, {
    ...lot,
    left,
    [as]: addQuantities(lot[as] ?? ZERO, quantity),
    positions: rest,
    status,
  });
  if (left === 0) closeObject(ctx, lot.owner);
  return taken;
}

export const SPLIT_EVENTS = [lotSplit, markAdded] as const;

/** B-2: the new lot has its parent's status and, by default, owner. The caller checks the sender and the status. */
export function splitOff(ctx: Context, id: Id<"lot">, portion: Portion, owner?: Id<"acct">): Id<"lot"> {
  const lot = ctx.require(lots, id);
  const positions = removeFromLot(ctx, id, lot, portion, "moved");
  return addSplit(ctx, id, lot, { quantity: portion.quantity, positions }, owner);
}

/** QU-2: the new lot has no goods. It holds the marks that the empty lot itself must not show. */
export function splitEmptyLot(ctx: Context, id: Id<"lot">): Id<"lot"> {
  const lot = ctx.require(lots, id);
  const part = addSplit(ctx, id, lot, { quantity: ZERO, positions: lot.positions });
  closeObject(ctx, lot.owner);
  return part;
}

function addSplit(
  ctx: Context,
  id: Id<"lot">,
  lot: Lot,
  { quantity, positions }: Portion,
  owner?: Id<"acct">,
): Id<"lot"> {
  const producers = ctx.require(lotProducers, id);
  const part = addLot(ctx, quantity, {
    ...lot,
    owner: owner ?? lot.owner,
    producers,
    parents: [id],
    recycledFrom: undefined,
    positions,
  });
  movePieces(ctx, lot.batch, positions, part);
  ctx.emit(lotSplit, { lot: id, owner: lot.owner, part, quantity, positions });
  linkGoods(ctx, [{ kind: "lot", id }], { kind: "lot", id: part });
  return part;
}

type StockStatus = "OPEN" | "QUARANTINED" | "IN_TRANSIT";

/** B-2: a lot that was blocked in quarantine or in transit becomes BLOCKED instead of OPEN. */
export function setLotStatus(ctx: Context, id: Id<"lot">, status: StockStatus): void {
  const lot = ctx.require(lots, id);
  putLot(ctx, id, { ...lot, status: status === "OPEN" && lot.isBlocked ? "BLOCKED" : status });
}

/** The lot must be unreserved, and not the first lot of a batch (BA-1). Emits `markAdded`. */
export function changeOwner(ctx: Context, id: Id<"lot">, to: Id<"acct">, status: StockStatus = "OPEN"): void {
  const lot = ctx.require(lots, id);
  closeObject(ctx, lot.owner);
  openObject(ctx, to);
  putLot(ctx, id, { ...lot, owner: to, transferred: true });
  // BA-6: the seller may have split the lot off before the failure, or released it.
  setLotStatus(ctx, id, hasFailed(ctx, lot) ? "QUARANTINED" : status);
  if (equalBytes(lot.owner, to)) return;
  ctx.put(lotAcquisitions, id, ctx.now);
  reportMarks(ctx, { kind: "lot", id }, to);
}

function hasFailed(ctx: Context, { batch }: Lot): boolean {
  return batch !== undefined && ctx.require(batches, batch).verdict === "FAIL";
}

/** BA-6, QU-4: a lot can be open although its batch has failed, if it was split off earlier or released. */
function requireUsable(ctx: Context, id: Id<"lot">, lot: Lot): void {
  check(lot.status === "OPEN", "WRONG_STATUS", { expected: "OPEN" });
  const failure = lot.batch && ctx.require(batches, lot.batch).failure;
  if (failure === undefined) return;
  const mark = markOf(ctx, failure, { kind: "lot", id });
  // QU-5: if use needed the laboratory's consent, a maker's laboratory could stop the maker's customers.
  const isDecided = isResolved(mark?.decision) || mark?.decision === "useAsIs";
  check(mark === undefined ? !isFailurePending(ctx, id, lot) : isDecided, "WRONG_STATUS", {
    lot: id,
    reason: "the lot's batch failed its inspection",
  });
}

/** RC-19: whether the failure of the lot's batch has yet to mark the lot. */
function isFailurePending(ctx: Context, id: Id<"lot">, { batch }: Lot): boolean {
  const failure = batch && ctx.require(batches, batch).failure;
  return (
    failure !== undefined &&
    ctx.require(recalls, failure).isSpreading &&
    !isMarked(ctx, failure, { kind: "lot", id })
  );
}

export const ACCEPTANCE_CODES = ["WARNING_UNACKNOWLEDGED", "RECALLS_PENDING"] as const;

/** SH-3, RC-6: a blocked lot cannot be passed on. Any other mark needs the recipient's acknowledgement. */
export function requireAcceptable(
  ctx: Context,
  id: Id<"lot">,
  lot: Lot,
  acknowledged: number | undefined,
): void {
  check(!lot.isBlocked && countsOf(ctx, { kind: "lot", id }).blocks === 0, "WRONG_STATUS", {
    lot: id,
    reason: "a blocked lot must be rejected",
  });
  requireMarksAcknowledged(ctx, id, lot, acknowledged);
}

/** RC-6, RT-1: this alone applies to a return, so that a supplier can take blocked goods back. */
export function requireMarksAcknowledged(
  ctx: Context,
  id: Id<"lot">,
  lot: Lot,
  acknowledged: number | undefined,
): void {
  const counts = countsOf(ctx, { kind: "lot", id });
  // A mark that has yet to arrive could be a block.
  check(!counts.isPending && !isFailurePending(ctx, id, lot), "RECALLS_PENDING", { lot: id });
  const marks = acknowledgementOfLot(counts);
  if (marks !== undefined) check(acknowledged === marks, "WARNING_UNACKNOWLEDGED", { lot: id, marks });
}

const ownerFields = { lot: lotId, owner: acct } as const;
export const stockReason = trailing(text(1, CORRECTION_REASON_BYTES_MAX));
export const lotQuarantined = event(
  "lot.quarantined",
  3140,
  { ...ownerFields, reason: stockReason },
  named("owner"),
);
export const quarantineEnded = event("lot.quarantineEnded", 3141, ownerFields, named("owner"));

export function quarantineLot(ctx: Context, lot: Id<"lot">, reason?: string): void {
  setLotStatus(ctx, lot, "QUARANTINED");
  ctx.emit(lotQuarantined, { lot, owner: ctx.require(lots, lot).owner, reason });
}

// B-4: stock reservations for the fabrication module. A job reserves material, consumes from its reservation
// and releases the rest, so two jobs can never use the same material.

const stockFields = { lot: lotId, owner: acct, quantity: Quantity.schema } as const;
export const lotReserved = event("lot.reserved", 311, stockFields, named("owner"));
export const lotReleased = event("lot.released", 312, stockFields, named("owner"));
export const lotConsumed = event(
  "lot.consumed",
  313,
  { ...stockFields, job: idSchema("job"), positions: portionFields.positions },
  named("owner"),
);

/** The refusal codes that callers of these functions must declare. */
export const STOCK_CODES: readonly RefusalCode[] = ["QUANTITY_ZERO", "QUANTITY_EXCEEDED"];

/** Reserves material from an open lot that belongs to `owner`. */
export function reserveLot(
  ctx: Context,
  { lot: id, quantity, owner }: LotQuantity & { readonly owner: Id<"acct"> },
): void {
  const lot = ctx.require(lots, id);
  check(equalBytes(lot.owner, owner), "NOT_YOURS");
  requireUsable(ctx, id, lot);
  requirePositiveQuantity(quantity);
  requireUnreserved(lot, quantity);
  putLot(ctx, id, { ...lot, reserved: addQuantities(lot.reserved, quantity) });
  ctx.emit(lotReserved, { lot: id, owner, quantity });
}

/** Releases a reservation, even on a blocked lot, so that a timer that ends a job is never refused. */
export function releaseLot(ctx: Context, { lot: id, quantity }: LotQuantity): void {
  if (quantity === 0) return;
  const lot = ctx.require(lots, id);
  // QU-2: a failure has released the goods and moved them. It cannot update an unbounded number of jobs.
  if (lot.status === "EXHAUSTED") return;
  if (quantity > lot.reserved) refuse("QUANTITY_EXCEEDED", { reserved: lot.reserved, quantity });
  putLot(ctx, id, { ...lot, reserved: subtractQuantities(lot.reserved, quantity) });
  ctx.emit(lotReleased, { lot: id, owner: lot.owner, quantity });
}

/** Consumes reserved material. Refuses if the lot is blocked or in quarantine. */
export function consumeLot(ctx: Context, job: Id<"job">, { lot: id, ...portion }: LotQuantity): void {
  const lot = ctx.require(lots, id);
  const { quantity } = portion;
  requireUsable(ctx, id, lot);
  if (quantity > lot.reserved) refuse("QUANTITY_EXCEEDED", { reserved: lot.reserved, quantity });
  const released = { ...lot, reserved: subtractQuantities(lot.reserved, quantity) };
  const positions = removeFromLot(ctx, id, released, portion, "consumed");
  movePieces(ctx, lot.batch, positions, id, "CONSUMED");
  ctx.emit(lotConsumed, { lot: id, owner: lot.owner, quantity, job, positions });
}
