/** CO-3 to CO-6: reverses a batch that no machine signed, and returns its inputs. */

import { boolean, bytesToKey, type Id, Quantity } from "@touchmark/core";
import {
  acct,
  type Context,
  check,
  event,
  hook,
  named,
  operation,
  refuse,
  requireActing,
  requireDistinct,
} from "@touchmark/engine";
import { designVersions } from "../../../records/designs.ts";
import { type Job, jobs, type LotQuantities, lotQuantities } from "../../../records/fabrication.ts";
import {
  batchDetails,
  batches,
  batchInputs,
  batchReversals,
  type Lot,
  type LotQuantity,
  lotId,
  lots,
  type Portion,
  portionFields,
  shareOfInput,
} from "../../../records/materials.ts";
import { changeJob, withConsumption } from "../../../shared/jobs/transitions.ts";
import {
  authorOf,
  correctionFields,
  inheritPresentMarks,
  lotRestored,
  restoreToStock,
} from "../../../shared/stock/corrections.ts";
import { movePieces, releaseSerials, takePositions } from "../../../shared/stock/pieces.ts";
import { purchaseChanged } from "../../../shared/stock/purchase-events.ts";
import {
  PIECE_CODES,
  removeFromLot,
  requireOwnLot,
  requirePositiveQuantity,
  STOCK_CODES,
} from "../../../shared/stock/stock.ts";
import { markAdded } from "../../../shared/warnings/events.ts";
import { voidLabels } from "../../../shared/warnings/piece-labels.ts";
import { checkBillOrDeviate, deviated } from "./deviations.ts";
import { requireNoShortage } from "./mass-balance.ts";

export interface Reversal {
  readonly batch: Id<"lot">;
  readonly quantity: number;
}

/** CO-3: lets the domains that depend on production correct their own records. */
export const reversalHook = hook<Reversal>();

/** `isWhole`: this one reversal removed the whole batch. */
const batchReversed = event(
  "batch.reversed",
  3146,
  { lot: lotId, batch: lotId, maker: acct, ...correctionFields, isWhole: boolean, ...portionFields },
  named("maker"),
);

function requireReversible(ctx: Context, { batch, transferred }: Lot): Id<"lot"> {
  check(batch !== undefined, "WRONG_STATUS", { reason: "the lot is not of a batch" });
  requireActing(ctx, ctx.require(batches, batch).maker);
  check(!transferred, "WRONG_STATUS", { reason: "the goods have had another owner" });
  check(!ctx.require(batchDetails, batch).isMachineSigned, "WRONG_STATUS", {
    reason: "a machine signed this batch",
  });
  return batch;
}

function removeOutput(ctx: Context, batch: Id<"lot">, id: Id<"lot">, portion: Portion): Lot["positions"] {
  const lot = ctx.require(lots, id);
  check(lot.reversed !== lot.registered, "WRONG_STATUS", { reason: "the lot has already been reversed" });
  check(["OPEN", "BLOCKED", "QUARANTINED"].includes(lot.status), "WRONG_STATUS", {
    expected: "OPEN, BLOCKED or QUARANTINED",
  });
  const positions = removeFromLot(ctx, id, lot, portion, "reversed");
  movePieces(ctx, batch, positions, id, "LOST");
  if (positions !== undefined) voidLabels(ctx, batch, positions);
  return positions;
}

function jobOf(ctx: Context, batch: Id<"lot">): Job | undefined {
  const { job } = ctx.require(batchDetails, batch);
  return job && ctx.require(jobs, job);
}

function consumedBy(ctx: Context, batch: Id<"lot">): LotQuantities {
  return (jobOf(ctx, batch)?.lots ?? []).flatMap(({ lot }) => {
    const input = ctx.get(batchInputs, { batch, lot });
    return input === undefined ? [] : [{ lot, ...input }];
  });
}

function isCertifiedOrLicensed(ctx: Context, id: Id<"lot">): boolean {
  const { programme, certificates, version } = ctx.require(lots, id);
  const isDesign = version !== undefined && ctx.require(designVersions, version).part === undefined;
  return programme !== undefined || certificates.length > 0 || isDesign;
}

/** CO-4, CO-10: passports claim these properties, so the goods cannot return while their product keeps them. */
export function isClaimedInput(ctx: Context, lot: Id<"lot">): boolean {
  return isCertifiedOrLicensed(ctx, lot) || ctx.require(lots, lot).recycledBps !== undefined;
}

type Share = (consumed: Quantity) => Quantity;

function returnInput(ctx: Context, batch: Id<"lot">, wanted: LotQuantity, shareOf: Share): Id<"lot"> {
  const { lot, quantity } = wanted;
  requirePositiveQuantity(quantity);
  const input = ctx.get(batchInputs, { batch, lot }) ?? refuse("QUANTITY_EXCEEDED", { max: 0, quantity });
  // CO-4: the passports of the remaining output still name this lot.
  const max = isClaimedInput(ctx, lot) ? shareOf(input.quantity) : input.quantity;
  check(quantity <= max, "QUANTITY_EXCEEDED", { max, quantity });
  const { taken, left } = takePositions(input.positions, quantity, wanted.positions);
  if (quantity === input.quantity) {
    ctx.remove(batchInputs, { batch, lot });
  } else {
    ctx.put(
      batchInputs,
      { batch, lot },
      { ...input, quantity: Quantity.of(input.quantity - quantity), positions: left },
    );
  }
  return restoreToStock(ctx, { ...input, lot, quantity, positions: taken }, "consumed");
}

function returnsEachShare(consumed: LotQuantities, returned: LotQuantities, shareOf: Share): boolean {
  const quantities = new Map(returned.map((it) => [bytesToKey(it.lot), it.quantity]));
  return consumed.every((it) => (quantities.get(bytesToKey(it.lot)) ?? 0) === shareOf(it.quantity));
}

export const reverseBatch = operation({
  name: "batch.reverse",
  number: 3146,
  fields: { lot: lotId, reason: correctionFields.reason, returned: lotQuantities, ...portionFields },
  who: "The batch's maker",
  // CO-5: staff also need grants for the write-off and the consumption that the engine derives.
  rights: {
    staff: ["production", "integration"],
    withApproval: ["warehouse"],
    session: "scoped",
    essential: false,
  },
  staffCost: { counted: "The reversed goods, the returned inputs and any deviation" },
  description:
    "Reverse unreserved goods of a batch that no machine signed, if they never had another owner. Their labels become invalid. Each input in `returned` becomes a new lot, with the marks of its source and of `lot`. A `quantity` of zero only returns inputs. Royalties, licence quota and programme capacity do not return.",
  codes: [...STOCK_CODES, ...PIECE_CODES, "MASS_OUT_OF_BOUNDS"],
  events: [batchReversed, deviated, lotRestored, markAdded, purchaseChanged],
  objects: ({ lot, returned }) => [lot, ...returned.map((it) => it.lot)],
  run(ctx, { lot: id, reason, returned, ...portion }) {
    const maker = ctx.acting;
    const lot = requireOwnLot(ctx, id);
    const { quantity } = portion;
    const batch = requireReversible(ctx, lot);
    requireDistinct(returned.map((it) => bytesToKey(it.lot)));
    const isReturnOnly = quantity === 0 && returned.length > 0;
    const positions = isReturnOnly ? undefined : removeOutput(ctx, batch, id, portion);

    const record = ctx.require(batches, batch);
    const made = ctx.require(lots, batch).registered;
    const before = ctx.get(batchReversals, batch) ?? { remaining: made, wholeLot: undefined };
    const remaining = Quantity.of(before.remaining - quantity);
    const isWhole = quantity === made;
    const wholeLot = isWhole ? id : before.wholeLot;
    ctx.put(batchReversals, batch, { remaining, wholeLot });
    if (remaining === 0) ctx.put(batches, batch, { ...record, isReversed: true });
    if (isWhole) releaseSerials(ctx, batch, record.version, id);
    reversalHook.call(ctx, { batch, quantity });
    ctx.emit(batchReversed, {
      lot: id,
      batch,
      maker,
      by: authorOf(ctx),
      reason,
      isWhole,
      quantity,
      positions,
    });

    const shareOf: Share = (consumed) => shareOfInput(consumed, quantity, before.remaining);
    const isUndone =
      quantity > 0 && returned.length > 0 && returnsEachShare(consumedBy(ctx, batch), returned, shareOf);
    for (const it of returned) inheritPresentMarks(ctx, wholeLot ?? id, returnInput(ctx, batch, it, shareOf));

    const { job } = ctx.require(batchDetails, batch);
    if (job === undefined || returned.length === 0) return;
    changeJob(ctx, job, { lots: withConsumption(ctx.require(jobs, job).lots, returned, -1) });
    // A return in proportion leaves the balance as it was.
    if (isUndone || remaining === 0) return;
    checkBillOrDeviate(ctx, { job, batch, quantity: remaining, reason }, () =>
      requireNoShortage(ctx, ctx.require(jobs, job), consumedBy(ctx, batch), remaining),
    );
  },
});
