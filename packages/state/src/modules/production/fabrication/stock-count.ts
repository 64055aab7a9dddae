/** CO-14 to CO-16: makes a lot's quantity match the shelf. */
import {
  Amount,
  type Id,
  idSchema,
  optional,
  Quantity,
  type TupleOf,
  trailing,
  ZERO_DIGEST,
} from "@touchmark/core";
import { acct, type Context, check, countSchema, event, named, operation } from "@touchmark/engine";
import { designVersions, partMappings } from "../../../records/designs.ts";
import {
  batches,
  batchNumber,
  foundStock,
  type Lot,
  lotId,
  lotMakers,
  lots,
  portionFields,
  SURPLUS_LOTS_MAX,
  stockSurpluses,
  surplusKeyOf,
  writeOffs,
} from "../../../records/materials.ts";
import { deliveredLots } from "../../../records/partners.ts";
import { failedSplits } from "../../../records/recalls.ts";
import { inheritDeviation } from "../../../shared/bills/strict-output.ts";
import {
  authorOf,
  correctionFields,
  inheritIncomingFailure,
  lotRestored,
} from "../../../shared/stock/corrections.ts";
import {
  addLot,
  newProvenance,
  PIECE_CODES,
  quarantineLot,
  requireOwnLot,
  STOCK_CODES,
} from "../../../shared/stock/stock.ts";
import { lotLost, reverseWriteOff, writeOff } from "../../../shared/stock/write-offs.ts";
import { markAdded } from "../../../shared/warnings/events.ts";
import { link } from "../../../shared/warnings/links.ts";
import { lotRegistered } from "../materials/module.ts";
import { IMPORT_CODES, IMPORT_EVENTS, importLot } from "./batches.ts";

const stockFields = { lot: lotId, owner: acct, quantity: Quantity.schema } as const;
const writeOffReversed = event(
  "lot.writeOffReversed",
  3500,
  { ...stockFields, ...correctionFields },
  named("owner"),
);
const lotCounted = event(
  "lot.counted",
  3501,
  { ...stockFields, recorded: Quantity.schema, ...correctionFields },
  named("owner"),
);
const lotFound = event("lot.found", 3502, { ...stockFields, into: lotId }, named("owner"));

/** The same as those of `lot.lose`. */
const rights = {
  staff: ["production", "warehouse", "quality", "integration"],
  session: "scoped",
  essential: false,
} as const;

/** CO-15: a surplus forms a new lot, so the source's quantity does not show that it was recorded. */
function recordSurplus(ctx: Context, source: Id<"lot">, into: Id<"lot">): void {
  const key = surplusKeyOf(source, ctx.require(lots, source));
  const { count = 0, lots: earlier = [] } = ctx.get(stockSurpluses, key) ?? {};
  ctx.put(stockSurpluses, key, { count: count + 1, lots: [...earlier, into].slice(-SURPLUS_LOTS_MAX) });
}

export const restoreLot = operation({
  name: "lot.restore",
  number: 3500,
  fields: { lot: lotId, reason: correctionFields.reason, ...portionFields },
  who: "The owner",
  rights,
  staffCost: { counted: "The restored quantity, as a write-off" },
  description:
    "Reverse your own write-offs of a lot, up to what has not returned yet. The same pieces return as a new lot, with the lot's marks, and their labels are valid again.",
  codes: [...STOCK_CODES, ...PIECE_CODES],
  events: [writeOffReversed, lotRestored, markAdded],
  objects: (fields) => [fields.lot],
  run(ctx, { lot, reason, ...portion }) {
    const { owner } = requireOwnLot(ctx, lot);
    ctx.emit(writeOffReversed, { lot, owner, quantity: portion.quantity, by: authorOf(ctx), reason });
    recordSurplus(ctx, lot, reverseWriteOff(ctx, lot, portion));
  },
});

const foundFields = {
  number: optional(batchNumber),
  licence: optional(idSchema("licn")),
  maxPerUnit: optional(Amount.schema),
} as const;

/** CO-16: the terms are those of an import, so that nobody can count up another company's product. */
function addFoundLot(
  ctx: Context,
  counted: Lot,
  quantity: Quantity,
  { number = "", licence, maxPerUnit }: TupleOf<typeof foundFields>,
): Id<"lot"> {
  const { owner, version, unit, producedAt, bestBefore } = counted;
  if (version === undefined) {
    const material = {
      class: counted.class,
      unit,
      programme: undefined,
      producedAt,
      bestBefore,
      digest: ZERO_DIGEST,
    };
    const lot = addLot(ctx, quantity, { ...material, ...newProvenance(ctx), suppliers: [] });
    ctx.emit(lotRegistered, { lot, owner, quantity, ...material });
    return lot;
  }
  // A mapping must not avoid a design's royalties.
  const ownPart = ctx.require(designVersions, version).part && ctx.get(partMappings, { owner, version });
  return importLot(ctx, {
    version: ownPart ?? version,
    quantity,
    number,
    licence,
    maxPerUnit,
    producedAt,
    bestBefore,
    pieces: undefined,
    reference: undefined,
    supplier: undefined,
    isQuarantined: false,
  });
}

export const countLot = operation({
  name: "lot.count",
  number: 3501,
  fields: {
    lot: lotId,
    reason: correctionFields.reason,
    recorded: Quantity.schema,
    quantity: Quantity.schema,
    ...foundFields,
    surpluses: trailing(countSchema),
  },
  who: "The owner",
  rights,
  staffCost: { counted: "The difference, as a write-off" },
  description:
    "Record that a lot has `quantity` on the shelf. `recorded` must be what it has left on the ledger. Less is a write-off. For more, `surpluses` must be the count in `stockSurpluses`, if any. More first reverses your write-offs. The rest is a new lot of found stock, with the lot's marks but no certificate, pass, programme or serial numbers. Found stock of a part or design is an import with the batch number `number`.",
  codes: IMPORT_CODES.filter((it) => it !== "QUANTITY_ZERO"),
  events: [lotCounted, lotLost, lotRestored, lotFound, lotRegistered, ...IMPORT_EVENTS],
  objects: (fields) => [fields.lot],
  run(ctx, { lot: id, reason, recorded, quantity, surpluses = 0, ...terms }) {
    const lot = requireOwnLot(ctx, id);
    const key = { owner: lot.owner, lot: id };
    const { status } = lot;
    check(["OPEN", "BLOCKED", "QUARANTINED", "EXHAUSTED"].includes(status), "WRONG_STATUS", { status });
    // OP-5: the goods would skip quarantine, while the delivery's link still vouched for them.
    check(ctx.get(deliveredLots, { company: lot.owner, lot: id }) === undefined, "WRONG_STATUS", {
      reason: "the lot was delivered outside, so take it back instead",
    });
    // CO-15: a count can wait for an approval while the lot is used.
    check(recorded === lot.left, "TERMS_CHANGED", { reason: "the lot has changed since the count" });
    ctx.emit(lotCounted, { ...key, quantity, recorded, by: authorOf(ctx), reason });
    if (quantity < recorded) return writeOff(ctx, id, { quantity: Quantity.of(recorded - quantity) });

    const { count = 0 } = ctx.get(stockSurpluses, surplusKeyOf(id, lot)) ?? {};
    check(quantity === recorded || surpluses === count, "TERMS_CHANGED", {
      reason: "stock was restored or found since the count",
    });
    const lost = ctx.get(writeOffs, key);
    const restored = Quantity.of(Math.min(quantity - recorded, lost?.quantity ?? 0));
    if (restored > 0) recordSurplus(ctx, id, reverseWriteOff(ctx, id, { quantity: restored }));
    const found = Quantity.of(quantity - recorded - restored);
    if (found === 0) return;
    ctx.reportGoods({ kind: "effect", effect: "writeOff", size: { quantity: found, unit: lot.unit } });
    const into = addFoundLot(ctx, lot, found, terms);
    inheritDeviation(ctx, id, into);
    ctx.put(lotMakers, into, []);
    ctx.put(foundStock, into, { finder: lot.owner, counted: id });
    recordSurplus(ctx, id, into);
    ctx.emit(lotFound, { ...key, into, quantity: found });
    link(ctx, "mayContain", { kind: "lot", id }, { kind: "lot", id: into });
    inheritIncomingFailure(ctx, id, into);
    const hasFailed =
      ctx.get(failedSplits, key) !== undefined ||
      (lot.batch !== undefined && ctx.require(batches, lot.batch).verdict === "FAIL");
    if (status === "QUARANTINED" || lost?.wasQuarantined === true || hasFailed) quarantineLot(ctx, into);
  },
});
