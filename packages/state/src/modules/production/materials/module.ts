/** Lots of material (B-1, B-2): registration, loss, withdrawal, splitting, merging, blocking and quarantine. */

import {
  bytesToKey,
  compareBytes,
  type Digest,
  digestSchema,
  durationBetween,
  type Id,
  list,
  must,
  Nanos,
  optional,
  Quantity,
} from "@touchmark/core";
import {
  acct,
  BPS,
  type Context,
  check,
  closeObject,
  distinctIds,
  either,
  event,
  isSameId,
  type Module,
  named,
  operation,
  readersOf,
  refuse,
  requireActing,
  requireDistinct,
  requireRole,
} from "@touchmark/engine";
import {
  className,
  type Programme,
  programmeId,
  programmes,
  unitName,
} from "../../../records/certification.ts";
import {
  CERTIFICATES_MAX,
  type Lot,
  lotId,
  lotProducers,
  lots,
  PARENTS_MAX,
  PARTS_MAX,
  PRODUCERS_MAX,
  portionFields,
} from "../../../records/materials.ts";
import { lotBlocks } from "../../../records/recalls.ts";
import type { MaterialQuantity } from "../../../records/remanufacture.ts";
import { endBlock } from "../../../shared/stock/blocks.ts";
import { putLot } from "../../../shared/stock/lot-writer.ts";
import { movePieces, requireFewRanges } from "../../../shared/stock/pieces.ts";
import { unitePositions } from "../../../shared/stock/positions.ts";
import { recycledBpsOf } from "../../../shared/stock/shares.ts";
import {
  addLot,
  addQuantities,
  type LotAttributes,
  lotQuarantined,
  newProvenance,
  PIECE_CODES,
  quarantineEnded,
  quarantineLot,
  removeFromLot,
  requireLotDates,
  requireOpenLot,
  requireOwnLot,
  requirePositiveQuantity,
  requireUnreserved,
  SPLIT_EVENTS,
  setLotStatus,
  splitOff,
  stockReason,
  ZERO,
} from "../../../shared/stock/stock.ts";
import { lotLost, writeOff } from "../../../shared/stock/write-offs.ts";
import { markAdded, markCleared, recallOpened, recallWithdrawn } from "../../../shared/warnings/events.ts";
import { link, linkGoods } from "../../../shared/warnings/links.ts";
import { sharedIds } from "../../../shared/warnings/lot-makers.ts";
import { countsOf } from "../../../shared/warnings/marks.ts";
import { openRecall } from "../../../shared/warnings/notices.ts";
import { requireOverseer } from "../../certification/guards.ts";
import {
  CAPACITY_CODES,
  drawCapacity,
  requireGoodStanding,
  returnCapacity,
} from "../../certification/programmes.ts";

const registrationFields = {
  class: className,
  unit: unitName,
  quantity: Quantity.schema,
  programme: optional(programmeId),
  producedAt: Nanos.schema,
  bestBefore: optional(Nanos.schema),
  digest: digestSchema,
} as const;
export const lotRegistered = event(
  "lot.registered",
  300,
  { lot: lotId, owner: acct, ...registrationFields },
  named("owner"),
);
const lotWithdrawn = event(
  "lot.withdrawn",
  308,
  { lot: lotId, programme: optional(programmeId), quantity: Quantity.schema },
  readersOf(lots, "lot"),
);

export const register = operation({
  name: "lot.register",
  number: 300,
  fields: registrationFields,
  who: "A supplier",
  rights: { staff: ["production", "warehouse", "integration"], session: "daily", essential: false },
  staffCost: { none: "It adds material to the company's stock" },
  description:
    "Register a lot of material that has already been produced. If you name a programme, it must be yours, active, match the class and unit, and have enough capacity left.",
  codes: [...CAPACITY_CODES, "QUANTITY_ZERO"],
  events: [lotRegistered],
  objects: ({ programme }) => (programme === undefined ? [] : [programme]),
  run(ctx, fields) {
    const { quantity, programme, producedAt, bestBefore } = fields;
    const owner = ctx.acting;
    requireRole(ctx, owner, "supplier");
    requirePositiveQuantity(quantity);
    requireLotDates(ctx, fields);
    if (programme !== undefined) drawCapacity(ctx, programme, fields);
    const { class: materialClass, unit, digest } = fields;
    const description = { class: materialClass, unit, programme, producedAt, bestBefore, digest };
    const lot = addLot(ctx, quantity, { ...description, ...newProvenance(ctx) });
    ctx.emit(lotRegistered, { lot, owner, quantity, ...description });
  },
});

/** RM-8: registers the material recovered from a unit. Emits `lotRegistered` and MARK_EVENTS. */
export function addRecycledLot(
  ctx: Context,
  recycledFrom: Id<"unit">,
  { class: materialClass, in: unit, quantity }: MaterialQuantity,
  digest: Digest,
): Id<"lot"> {
  requirePositiveQuantity(quantity);
  const owner = ctx.acting;
  const dates = { producedAt: ctx.now, bestBefore: undefined };
  const description = { class: materialClass, unit, programme: undefined, ...dates, digest };
  const lot = addLot(ctx, quantity, {
    ...description,
    ...newProvenance(ctx),
    recycledBps: BPS,
    recycledFrom,
  });
  ctx.emit(lotRegistered, { lot, owner, quantity, ...description });
  link(ctx, "contains", { kind: "unit", id: recycledFrom }, { kind: "lot", id: lot });
  return lot;
}

const lose = operation({
  name: "lot.lose",
  number: 306,
  fields: { lot: lotId, ...portionFields, reason: stockReason },
  who: "The owner",
  rights: {
    staff: ["production", "warehouse", "quality", "integration"],
    session: "scoped",
    essential: false,
  },
  staffCost: { counted: "The quantity, as a write-off" },
  description:
    "Write off some of the unreserved quantity of a lot whose status is OPEN, BLOCKED or QUARANTINED. The programme's capacity is not restored. The labels of the pieces show the write-off only if `positions` names them.",
  codes: [...PIECE_CODES, "QUANTITY_ZERO", "QUANTITY_EXCEEDED"],
  events: [lotLost],
  objects: (fields) => [fields.lot],
  run(ctx, { lot: id, reason, ...portion }) {
    requireOwnLot(ctx, id);
    writeOff(ctx, id, portion, reason);
  },
});

export const withdraw = operation({
  name: "lot.withdraw",
  number: 307,
  fields: { lot: lotId },
  who: "The participant that registered the lot",
  rights: { staff: ["integration"], session: "scoped", essential: false },
  staffCost: { counted: "The lot, as a write-off" },
  description:
    "Withdraw a lot registered by mistake, and restore its programme's capacity. The lot must be OPEN, unreserved, never transferred or changed, and have no recall or failed certificate. A batch cannot be withdrawn. Allowed for a limited time after registration (the `lotWithdrawal` parameter).",
  codes: ["LOT_RESERVED", "LOT_ALREADY_USED"],
  events: [lotWithdrawn],
  objects: (fields) => [fields.lot],
  run(ctx, { lot: id }) {
    const lot = requireOpenLot(ctx, id);
    check(lot.reserved === 0, "LOT_RESERVED");
    // A lot that is recalled or failed a test cannot be withdrawn, or the owner could register it again with a clean record.
    const isOriginal = lot.parents.length === 0;
    check(countsOf(ctx, { kind: "lot", id }).open === 0, "LOT_ALREADY_USED");
    check(isOriginal && lot.batch === undefined && lot.left === lot.registered, "LOT_ALREADY_USED");
    const age = durationBetween(lot.registeredAt, ctx.now);
    check(age <= ctx.parameter("lotWithdrawal"), "DEADLINE_PASSED");
    const { programme, registered: quantity } = lot;
    if (programme !== undefined) returnCapacity(ctx, programme, quantity);
    putLot(ctx, id, { ...lot, status: "WITHDRAWN" });
    closeObject(ctx, lot.owner);
    ctx.emit(lotWithdrawn, { lot: id, programme, quantity });
  },
});

// B-2: splitting and merging conserve mass and never improve certification. A merged lot keeps the passed
// certificates that all sources share, and every mark. All sources must have the same
// programme, so its certifier can still block the result.

/** Emitted for the new lot, followed by one `lot.movedInto` per source lot. */
const lotMerged = event(
  "lot.merged",
  302,
  { lot: lotId, owner: acct, quantity: Quantity.schema, digest: digestSchema },
  named("owner"),
);
const lotMovedInto = event(
  "lot.movedInto",
  314,
  { lot: lotId, into: lotId, quantity: Quantity.schema },
  readersOf(lots, "lot"),
);

const split = operation({
  name: "lot.split",
  number: 301,
  fields: { lot: lotId, quantities: list(Quantity.schema, 1, PARTS_MAX), positions: portionFields.positions },
  who: "The owner",
  rights: {
    staff: ["production", "warehouse", "quality", "integration"],
    session: "daily",
    essential: false,
  },
  staffCost: { none: "The new lots keep their owner, certificates and warnings" },
  description:
    "Split new lots off an OPEN or QUARANTINED lot. They inherit its status, its programme, its warnings and its certificates. The quantities must be positive and fit within the unreserved quantity. `positions` names the pieces of the first new lot.",
  codes: [...PIECE_CODES, "QUANTITY_ZERO", "QUANTITY_EXCEEDED"],
  events: [...SPLIT_EVENTS],
  objects: (fields) => [fields.lot],
  run(ctx, { lot: id, quantities, positions }) {
    const lot = requireOwnLot(ctx, id);
    if (lot.status !== "QUARANTINED" || lot.isBlocked) requireOpenLot(ctx, id);
    for (const quantity of quantities) requirePositiveQuantity(quantity);
    requireUnreserved(lot, quantities.reduce(addQuantities, ZERO));
    for (const [index, quantity] of quantities.entries()) {
      splitOff(ctx, id, { quantity, positions: index === 0 ? positions : undefined });
    }
  },
});

const merge = operation({
  name: "lot.merge",
  number: 302,
  fields: { lots: list(lotId, 2, PARENTS_MAX), digest: digestSchema },
  who: "The owner of all the lots",
  rights: { staff: ["production", "warehouse", "integration"], session: "daily", essential: false },
  staffCost: { counted: "The goods that lose value in the mixture, as a downgrade" },
  description:
    "Merge OPEN, unreserved lots of the same class, unit, programme and batch. The new lot keeps the passed certificates that all share, every warning, and the earliest production and best-before dates.",
  codes: ["LOTS_MISMATCH", "LOT_RESERVED", "LIST_FULL"],
  events: [lotMerged, lotMovedInto, markAdded],
  objects: (fields) => fields.lots,
  run(ctx, { lots: ids, digest }) {
    requireDistinct(ids.map(bytesToKey));
    const parts = ids.map((id) => ({ id, lot: requireOpenLot(ctx, id) }));
    const sources = parts.map((it) => ({ ...it.lot, producers: ctx.require(lotProducers, it.id) }));
    const attributes = mergeAttributes(ctx.acting, sources);
    const quantity = parts.reduce((sum, it) => addQuantities(sum, it.lot.left), ZERO);
    for (const it of parts) removeFromLot(ctx, it.id, it.lot, { quantity: it.lot.left }, "moved");
    const lot = addLot(ctx, quantity, { ...attributes, parents: ids, digest });
    movePieces(ctx, attributes.batch, attributes.positions, lot);
    ctx.emit(lotMerged, { lot, owner: ctx.acting, quantity, digest });
    for (const it of parts) ctx.emit(lotMovedInto, { lot: it.id, into: lot, quantity: it.lot.left });
    const inputs = ids.map((id) => ({ kind: "lot", id }) as const);
    linkGoods(ctx, inputs, { kind: "lot", id: lot });
  },
});

function mergeAttributes(
  owner: Id<"acct">,
  parts: readonly (Lot & LotAttributes)[],
): Omit<LotAttributes, "parents" | "digest"> {
  const first = must(parts[0], "the first lot to merge");
  const others = parts.slice(1);
  for (const lot of parts) check(lot.reserved === 0, "LOT_RESERVED");
  for (const lot of others) check(isSameMaterial(first, lot), "LOTS_MISMATCH");

  const commonCertificates = sharedIds(parts.map((it) => it.certificates));
  const bestBeforeDates = parts.flatMap((it) => (it.bestBefore === undefined ? [] : [it.bestBefore]));
  return {
    owner,
    version: first.version,
    batch: first.batch,
    transferred: parts.some((it) => it.transferred),
    positions: first.positions && requireFewRanges(unitePositions(...parts.map((it) => it.positions ?? []))),
    class: first.class,
    unit: first.unit,
    programme: first.programme,
    // Certifiers must be independent of a lot's producers. Listing the owner as one stops the owner's
    // laboratory from certifying the mixture, even after it is sold.
    producers: union([owner, ...parts.flatMap((it) => it.producers)], PRODUCERS_MAX),
    suppliers: sharedIds(parts.map((it) => it.suppliers)),
    certificates: union(commonCertificates, CERTIFICATES_MAX),
    producedAt: parts.map((it) => it.producedAt).reduce(earlier),
    bestBefore: bestBeforeDates.length === 0 ? undefined : bestBeforeDates.reduce(earlier),
    recycledBps: recycledBpsOf(parts.map(({ left, recycledBps }) => ({ quantity: left, recycledBps }))),
  };
}

function isSameMaterial(a: Lot, b: Lot): boolean {
  const isSameProgramme = a.programme === b.programme || isSameId(a.programme, b.programme);
  const isSameBatch = a.batch === b.batch || isSameId(a.batch, b.batch);
  return a.class === b.class && a.unit === b.unit && isSameProgramme && isSameBatch;
}

/** Returns the distinct ids, sorted. Refuses with LIST_FULL if there are more than `max`. */
function union<T extends Uint8Array>(ids: readonly T[], max: number): readonly T[] {
  const distinct = distinctIds(ids);
  if (distinct.length > max) refuse("LIST_FULL", { max });
  return distinct.sort(compareBytes);
}

function earlier(a: Nanos, b: Nanos): Nanos {
  return a < b ? a : b;
}

const BLOCK_PARTIES = either(named("by"), readersOf(lots, "lot"));
const lotBlocked = event("lot.blocked", 309, { lot: lotId, by: acct, reason: digestSchema }, BLOCK_PARTIES);
const lotUnblocked = event("lot.unblocked", 310, { lot: lotId, by: acct }, BLOCK_PARTIES);

/** RC-15: a block spreads as a recall with this notice. */
const BLOCK_NOTICE = {
  as: "certifier",
  cause: "block",
  version: undefined,
  reason: "Material blocked by its certifier",
} as const;

/** A lot without a programme has no certifier, so it cannot be blocked. */
function programmeOf(ctx: Context, { programme }: Lot): Programme {
  return programme === undefined ? refuse("NOT_YOURS") : ctx.require(programmes, programme);
}

const block = operation({
  name: "lot.block",
  number: 308,
  fields: { lot: lotId, reason: digestSchema },
  who: "The certifier of the lot's programme",
  rights: { staff: [], withApproval: ["quality"], session: "scoped", essential: true },
  staffCost: { counted: "The warning" },
  description:
    "Block a lot, even an EXHAUSTED one. A blocked lot cannot be consumed, transferred, split or merged. The block spreads like a recall: no job can use a lot that it reaches, and no unit that it reaches is reported as genuine.",
  codes: ["RECALL_LIMIT", "NOT_ACCREDITED"],
  events: [lotBlocked, recallOpened, markAdded],
  objects: (fields) => [fields.lot],
  run(ctx, { lot: id, reason }) {
    const lot = ctx.require(lots, id);
    const { certifier, standard } = programmeOf(ctx, lot);
    requireActing(ctx, certifier);
    requireRole(ctx, ctx.acting, "certifier");
    requireGoodStanding(ctx, standard);
    check(!lot.isBlocked && lot.status !== "WITHDRAWN", "WRONG_STATUS", {
      reason: "the lot is already blocked or withdrawn",
    });
    const status = lot.status === "OPEN" ? "BLOCKED" : lot.status;
    putLot(ctx, id, { ...lot, isBlocked: true, status });
    ctx.emit(lotBlocked, { lot: id, by: ctx.acting, reason });
    ctx.put(lotBlocks, id, openRecall(ctx, { kind: "lot", id }, { ...BLOCK_NOTICE, notice: reason }));
  },
});

const unblock = operation({
  name: "lot.unblock",
  number: 309,
  fields: { lot: lotId },
  // The standards body is included so that an absent certifier cannot leave a lot blocked forever.
  who: "The certifier of the lot's programme, or the standards body",
  rights: { staff: ["quality"], session: "scoped", essential: false },
  staffCost: { approver: "The company vouches for the blocked material again" },
  description: "Unblock a blocked lot, and remove this block from everything that was made from it.",
  codes: ["NOT_ACCREDITED"],
  events: [lotUnblocked, recallWithdrawn, markAdded, markCleared],
  objects: (fields) => [fields.lot],
  run(ctx, { lot: id }) {
    const lot = ctx.require(lots, id);
    const programme = programmeOf(ctx, lot);
    if (requireOverseer(ctx, programme) === "certifier") requireGoodStanding(ctx, programme.standard);
    check(lot.isBlocked, "WRONG_STATUS", { reason: "the lot is not blocked" });
    ctx.emit(lotUnblocked, { lot: id, by: ctx.acting });
    endBlock(ctx, id, ctx.acting);
  },
});

// BA-7: quarantine is the owner's own decision, so it does not spread.

const quarantine = operation({
  name: "lot.quarantine",
  number: 3140,
  fields: { lot: lotId, reason: stockReason },
  who: "The owner",
  rights: { staff: ["production", "warehouse", "quality", "integration"], session: "daily", essential: true },
  staffCost: { none: "The lot stays in stock, and can be released" },
  description:
    "Put an OPEN lot in quarantine. It can be split or written off, but not merged, transferred or consumed, even by a job that has reserved it.",
  events: [lotQuarantined],
  objects: (fields) => [fields.lot],
  run(ctx, { lot, reason }) {
    requireOpenLot(ctx, lot);
    quarantineLot(ctx, lot, reason);
  },
});

const release = operation({
  name: "lot.release",
  number: 3141,
  fields: { lot: lotId },
  who: "The owner",
  rights: { staff: ["production", "quality", "integration"], session: "daily", essential: false },
  staffCost: { none: "The lot stays in stock, and keeps its warnings" },
  description: "Release a lot from quarantine. Its recalls, its block and its batch's verdict remain.",
  events: [quarantineEnded],
  objects: (fields) => [fields.lot],
  run(ctx, { lot }) {
    const { owner, status } = ctx.require(lots, lot);
    requireActing(ctx, owner);
    check(status === "QUARANTINED", "WRONG_STATUS", { expected: "QUARANTINED" });
    setLotStatus(ctx, lot, "OPEN");
    ctx.emit(quarantineEnded, { lot, owner });
  },
});

export const materialsModule = {
  name: "materials",
  operations: {
    "lot.register": register,
    "lot.split": split,
    "lot.merge": merge,
    "lot.lose": lose,
    "lot.withdraw": withdraw,
    "lot.block": block,
    "lot.unblock": unblock,
    "lot.quarantine": quarantine,
    "lot.release": release,
  },
  timers: [],
} as const satisfies Module;
