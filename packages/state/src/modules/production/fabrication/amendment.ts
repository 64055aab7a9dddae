/** CO-8 to CO-12: corrects the inputs of a job that has ended. */
import { bytesToKey, type Id, type Nanos, optional, Quantity } from "@touchmark/core";
import {
  acct,
  type Context,
  check,
  event,
  includesId,
  isSameId,
  operation,
  readersOf,
  requireActing,
  requireDistinct,
} from "@touchmark/engine";
import {
  JOB_LOTS_MAX,
  jobCorrections,
  jobId,
  jobs,
  type LotQuantities,
  lotQuantities,
  outputKeyOf,
} from "../../../records/fabrication.ts";
import {
  batchDetails,
  batchReversals,
  type Lot,
  type LotQuantity,
  lotAcquisitions,
  lotId,
  lots,
} from "../../../records/materials.ts";
import { deliveredLots } from "../../../records/partners.ts";
import { failedSplits, jobPeriods } from "../../../records/recalls.ts";
import { changeJob, emitJobEvent, isJobOpen, withConsumption } from "../../../shared/jobs/transitions.ts";
import {
  authorOf,
  correctionFields,
  inheritPresentMarks,
  lotRestored,
  restoreToStock,
} from "../../../shared/stock/corrections.ts";
import { movePieces } from "../../../shared/stock/pieces.ts";
import {
  addQuantities,
  lotConsumed,
  PIECE_CODES,
  removeFromLot,
  requireOwnLot,
  requirePositiveQuantity,
  STOCK_CODES,
  ZERO,
} from "../../../shared/stock/stock.ts";
import { markAdded } from "../../../shared/warnings/events.ts";
import { link } from "../../../shared/warnings/links.ts";
import { countsOf } from "../../../shared/warnings/marks.ts";
import { openCorrectionNotice } from "../../../shared/warnings/new-notice.ts";
import { dropCertifiedInputs } from "./certified-inputs.ts";
import { checkBillOrDeviate, deviated, strictReason } from "./deviations.ts";
import { addInput, correctionOf, inputOf, type JobOutput, takeInput } from "./job-inputs.ts";
import { checkAmendedMass, requireLotsInBill } from "./mass-balance.ts";
import { isFit, requireReplacements, suitsOrder, surplusOf } from "./replacements.ts";

/** CO-9: the splits that can lie between an added lot and the lot that the maker held. */
const LATER_SPLITS_MAX = 32;

const outputFields = { job: jobId, batch: optional(lotId) } as const;
const jobAmended = event(
  "job.amended",
  3148,
  { ...outputFields, maker: acct, ...correctionFields },
  readersOf(jobs, "job"),
);

/** Returns the time of the output. A preview cannot read the job's period. */
function requireAmendable(ctx: Context, { job: id, batch }: JobOutput): Nanos {
  const job = ctx.require(jobs, id);
  requireActing(ctx, job.maker);
  check(!isJobOpen(job), "WRONG_STATUS", { reason: "the job must end first" });
  check(job.made + job.scrapped > 0, "WRONG_STATUS", { reason: "the job has no output" });
  if (batch === undefined) return ctx.get(jobPeriods, id)?.to ?? ctx.now;
  check(isSameId(ctx.get(batchDetails, batch)?.job, id), "WRONG_STATUS", {
    reason: "the job did not make this batch",
  });
  return ctx.require(lots, batch).registeredAt;
}

/** CO-9: a later split counts as its parent, unless the goods came from outside or out of a product. */
function wasHeldBefore(ctx: Context, id: Id<"lot">, time: Nanos, splits = 0): boolean {
  const lot = ctx.get(lots, id);
  const acquiredAt = ctx.get(lotAcquisitions, id);
  if (lot === undefined || !isSameId(lot.owner, ctx.acting)) return false;
  if (acquiredAt !== undefined) return acquiredAt < time;
  if (lot.registeredAt < time) return true;
  const [parent, ...others] = lot.parents;
  if (parent === undefined || others.length > 0 || splits === LATER_SPLITS_MAX) return false;
  if (isDelivered(ctx, parent)) return false;
  return wasHeldBefore(ctx, parent, time, splits + 1);
}

function isDelivered(ctx: Context, lot: Id<"lot">): boolean {
  return ctx.get(deliveredLots, { company: ctx.acting, lot }) !== undefined;
}

function isAtHand(ctx: Context, { owner, status }: Lot): boolean {
  return isSameId(owner, ctx.acting) && !["IN_TRANSIT", "WITHDRAWN"].includes(status);
}

/** QU-2: the lot that has this lot's goods after its incoming failures. `failedSplitsOf` has bounded their number. */
function currentLotOf(ctx: Context, lot: Id<"lot">): Id<"lot"> {
  const failed = ctx.get(failedSplits, { owner: ctx.acting, lot });
  const record = failed && ctx.get(lots, failed);
  return failed && record && isAtHand(ctx, record) ? currentLotOf(ctx, failed) : lot;
}

function requireTrueLot(ctx: Context, stated: LotQuantity, madeAt: Nanos): void {
  const id = stated.lot;
  const lot = requireOwnLot(ctx, id);
  check(wasHeldBefore(ctx, id, madeAt), "WRONG_STATUS", {
    lot: id,
    reason: "you did not hold the lot before the output",
  });
  check(isAtHand(ctx, lot), "WRONG_STATUS", {
    lot: id,
    status: lot.status,
  });
  check(!isDelivered(ctx, id), "WRONG_STATUS", {
    lot: id,
    reason: "the lot was delivered outside, so name its source",
  });
  check(stated.quantity <= lot.registered, "QUANTITY_EXCEEDED", {
    max: lot.registered,
    quantity: stated.quantity,
  });
}

/** CO-9: consumes as much of the stated quantity as is left. */
function consumeTrueLot(ctx: Context, output: JobOutput, stated: LotQuantity): LotQuantity {
  const id = currentLotOf(ctx, stated.lot);
  const lot = ctx.require(lots, id);
  const quantity = Quantity.of(Math.min(stated.quantity, lot.left));
  const positions =
    quantity > 0 ? removeFromLot(ctx, id, lot, { ...stated, quantity }, "consumed") : undefined;
  const consumed = { lot: id, quantity, positions };
  movePieces(ctx, lot.batch, positions, id, "CONSUMED");
  if (quantity > 0) addInput(ctx, output, consumed);
  ctx.emit(lotConsumed, { ...consumed, owner: lot.owner, job: output.job });
  return consumed;
}

/** QU-2: the lots to which incoming failures have moved the added lots' goods. Only they have those marks. */
function failedSplitsOf(ctx: Context, added: LotQuantities): LotQuantities {
  const found = new Map<string, Id<"lot">>(added.map(({ lot }) => [bytesToKey(lot), lot]));
  // The loop also visits the entries that it adds, because a split can fail again.
  for (const lot of found.values()) {
    const failed = ctx.get(failedSplits, { owner: ctx.acting, lot });
    if (failed !== undefined) found.set(bytesToKey(failed), failed);
    check(found.size <= JOB_LOTS_MAX, "LIST_FULL", { max: JOB_LOTS_MAX });
  }
  return [...found.values()].slice(added.length).map((lot) => ({ lot, quantity: ZERO }));
}

function linkTrueLots(ctx: Context, job: Id<"job">, trueLots: LotQuantities, consumed: LotQuantities): void {
  // A lot could be waiting for this job's marks, and the two would then wait for each other.
  for (const { lot } of trueLots) {
    check(!countsOf(ctx, { kind: "lot", id: lot }).isPending, "WRONG_STATUS", {
      lot,
      reason: "the lot's marks are still arriving, so try again",
    });
  }

  const listed = ctx.require(jobs, job).lots;
  const listedIds = listed.map((it) => it.lot);
  const consumedIds = listed.filter((it) => it.consumed !== undefined).map((it) => it.lot);
  const correction = correctionOf(ctx, job);
  const knownInputs = [...correction.linked, ...consumedIds];
  const newInputs = trueLots.map((it) => it.lot).filter((it) => !includesId(knownInputs, it));

  const linked = [...correction.linked, ...newInputs];
  const lotCount = new Set([...listedIds, ...linked].map(bytesToKey)).size;
  check(lotCount <= JOB_LOTS_MAX, "LIST_FULL", { max: JOB_LOTS_MAX });
  ctx.put(jobCorrections, job, { ...correction, linked });

  const used = new Set(consumed.filter((it) => it.quantity > 0).map((it) => bytesToKey(it.lot)));
  const newlyListed = trueLots
    .filter((it) => !includesId(listedIds, it.lot) && used.has(bytesToKey(it.lot)))
    .map(({ lot }) => ({ lot, reserved: ZERO }));
  changeJob(ctx, job, { lots: withConsumption([...listed, ...newlyListed], consumed, 1) });

  const unlinked = newInputs.filter((it) => !includesId(listedIds, it));
  for (const id of unlinked) link(ctx, "mayContain", { kind: "lot", id }, { kind: "job", id: job });
}

function inputsOf(ctx: Context, output: JobOutput): LotQuantities {
  return ctx
    .require(jobs, output.job)
    .lots.map(({ lot }) => ({ lot, quantity: inputOf(ctx, output, lot).quantity }))
    .filter((it) => it.quantity > 0);
}

/** The output that the inputs must suffice for, and the most that can have used them. */
function boundsOf(ctx: Context, { job, batch }: JobOutput) {
  const { made, scrapped } = ctx.require(jobs, job);
  const withScrap = (count: number) => addQuantities(Quantity.of(count), Quantity.of(scrapped));
  if (batch === undefined) return { min: correctionOf(ctx, job).units, max: withScrap(made) };
  const { registered } = ctx.require(lots, batch);
  return { min: ctx.get(batchReversals, batch)?.remaining ?? registered, max: withScrap(registered) };
}

function requireValidChanges(changes: readonly LotQuantity[]): void {
  check(changes.length > 0, "QUANTITY_ZERO");
  for (const it of changes) requirePositiveQuantity(it.quantity);
  requireDistinct(changes.map((it) => bytesToKey(it.lot)));
}

export const amendJob = operation({
  name: "job.amend",
  number: 3147,
  fields: { ...outputFields, reason: correctionFields.reason, added: lotQuantities, returned: lotQuantities },
  who: "The maker",
  rights: { staff: ["production", "integration"], session: "scoped", essential: false },
  staffCost: { counted: "The changed inputs, and a downgrade without a quantity" },
  description:
    "Correct the recorded inputs. They are those of one batch of an ended job, or else of its units and scrap. Each lot in `added` is linked, and consumed as far as it has stock. You must have held it before the output. Each input in `returned` becomes a new lot and stays linked. Nothing returns in exchange for a lot with a warning. Certified, licensed or recycled inputs return only against as much of the same kind that was fit for use then, and nothing returns that a machine signed.",
  codes: [...STOCK_CODES, ...PIECE_CODES, "LOTS_MISMATCH", "MATERIAL_MISMATCH", "MASS_OUT_OF_BOUNDS"],
  events: [jobAmended, deviated, lotConsumed, lotRestored, markAdded],
  objects: ({ job, added, returned }) => [job, ...[...added, ...returned].map((it) => it.lot)],
  run(ctx, { job, batch, reason, added, returned }) {
    const output = { job, batch };
    const changes = [...added, ...returned];
    const madeAt = requireAmendable(ctx, output);
    requireValidChanges(changes);
    emitJobEvent(ctx, jobAmended, { ...output, maker: ctx.acting, by: authorOf(ctx), reason });

    for (const it of added) requireTrueLot(ctx, it, madeAt);
    const before = inputsOf(ctx, output);
    const trueLots = [...added, ...failedSplitsOf(ctx, added)];
    const consumed = added.map((it) => consumeTrueLot(ctx, output, it));
    requireDistinct([...consumed, ...returned].map((it) => bytesToKey(it.lot)));
    const taken = returned.map((it) => takeInput(ctx, output, it));
    const original = { madeAt, order: ctx.require(jobs, job).order };
    const unmatched = requireReplacements(ctx, original, taken, consumed);
    changeJob(ctx, job, { lots: withConsumption(ctx.require(jobs, job).lots, taken, -1) });
    dropCertifiedInputs(ctx, outputKeyOf(job, batch), taken);
    const product = batch && (ctx.get(batchReversals, batch)?.wholeLot ?? batch);
    for (const input of taken) {
      const restored = restoreToStock(ctx, input, "consumed", job);
      // CO-2: without a replacement, this is the same as a reversal of zero.
      if (product !== undefined && unmatched.includes(input)) inheritPresentMarks(ctx, product, restored);
    }
    // CO-8: the returned inputs never met the true lots, so they get their copy first.
    linkTrueLots(ctx, job, trueLots, consumed);
    if (added.some((it) => !suitsOrder(ctx, original, it.lot))) {
      openCorrectionNotice(ctx, "unsuitable", ctx.acting, { kind: "job", id: job }, { payer: ctx.acting });
    }

    const record = ctx.require(jobs, job);
    const bounds = boundsOf(ctx, output);
    // DV-4: the deviation also applies to the units that a machine signed, which the bounds leave out.
    const deviation = { ...output, quantity: batch === undefined ? record.made : bounds.min, reason };
    const isExchange = unmatched.length === 0 && surplusOf(ctx, original, added, taken).length === 0;
    // CO-9: a flawed lot frees no input, so a strict bill would otherwise keep its warning from the output.
    const isOnlyWarning =
      taken.length === 0 &&
      strictReason(ctx, deviation) !== undefined &&
      consumed.every((it) => !isFit(ctx, original, it.lot));
    if (!isExchange && !isOnlyWarning) {
      checkBillOrDeviate(ctx, deviation, () => {
        requireLotsInBill(ctx, record, added);
        checkAmendedMass(ctx, record, { before, after: inputsOf(ctx, output) }, bounds);
      });
    }
    // CO-12: the producer of an added lot can later recall all the job's products, whatever the quantity.
    ctx.reportGoods({ kind: "effect", effect: "downgrade" });
  },
});
