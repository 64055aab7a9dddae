/** DV-1 to DV-4: who may deviate from a bill, and the record of it. */
import { type Id, must, optional, Quantity } from "@touchmark/core";
import {
  acct,
  type Context,
  check,
  event,
  isSameId,
  named,
  operation,
  requireActing,
  requireWithin,
} from "@touchmark/engine";
import {
  designVersions,
  mayMakePart,
  ownerOfVersion,
  unitOfVersion,
  versionId,
} from "../../../records/designs.ts";
import {
  certifiedOutputs,
  deviationApprovalFields,
  deviationApprovals,
  deviations,
} from "../../../records/deviations.ts";
import { JOB_UNITS_MAX, jobCorrections, jobId, jobs, outputKeyOf } from "../../../records/fabrication.ts";
import { batches, lotId, lots } from "../../../records/materials.ts";
import { forwardLinks, linkCounts } from "../../../records/recalls.ts";
import { units } from "../../../records/units.ts";
import { changeUnit } from "../../../shared/digital-thread/unit-writer.ts";
import { authorOf, correctionFields } from "../../../shared/stock/corrections.ts";

const partyFields = { version: versionId, owner: acct, maker: acct } as const;
const PARTIES = named("owner", "maker");
const approved = event(
  "part.deviationApproved",
  3600,
  { ...partyFields, ...deviationApprovalFields },
  PARTIES,
);
/** Without `lot`, it applies to the job's units. */
export const deviated = event(
  "part.deviated",
  3601,
  { ...partyFields, job: jobId, lot: optional(lotId), ...correctionFields },
  PARTIES,
);

interface Deviation {
  readonly job: Id<"job">;
  readonly batch?: Id<"lot"> | undefined;
  /** The output that a contractor's approval must cover. */
  readonly quantity: number;
  readonly reason: string;
}

function isCertifiedBatch(ctx: Context, id: Id<"lot">): boolean {
  const { programme, certificates } = ctx.require(lots, id);
  return (
    programme !== undefined ||
    certificates.length > 0 ||
    ctx.get(certifiedOutputs, { kind: "batch", id }) === true
  );
}

export function hasDeviatingUnits(ctx: Context, id: Id<"job">): boolean {
  return ctx.get(deviations, { kind: "units", id }) !== undefined;
}

/** How many of the job's links can lead to a unit that does not show the deviation yet. */
function linksToFlag(ctx: Context, job: Id<"job">): number {
  return hasDeviatingUnits(ctx, job) ? 0 : (ctx.get(linkCounts, { kind: "job", id: job }) ?? 0);
}

/** DV-1: a restricted passport cannot read the job, so each unit has its own flag. */
function flagUnits(ctx: Context, job: Id<"job">): void {
  const count = linksToFlag(ctx, job);
  for (let index = 0; index < count; index++) {
    const link = ctx.get(forwardLinks, { from: { kind: "job", id: job }, index })?.to;
    if (link?.kind !== "unit") continue;
    const unit = ctx.require(units, link.id);
    if (unit.batch === undefined) changeUnit(ctx, link.id, { hasDeviation: true });
  }
}

/** DV-2, DV-3: why the output must follow its bill. Undefined if it may deviate. */
export function strictReason(
  ctx: Context,
  { job, batch, quantity }: Omit<Deviation, "reason">,
): string | undefined {
  const { version, maker, order, licence } = ctx.require(jobs, job);
  if (order !== undefined) return "the job is for an escrow order";
  if (licence !== undefined || ctx.require(designVersions, version).part === undefined) {
    return "designs and licensed parts cannot deviate";
  }
  // CO-1: nobody could correct what it consumed.
  if (ctx.machine !== undefined) return "a machine's key cannot record a deviation";
  if (batch ? isCertifiedBatch(ctx, batch) : ctx.get(certifiedOutputs, { kind: "units", id: job })) {
    return "the output is certified";
  }

  if (batch === undefined && linksToFlag(ctx, job) > JOB_UNITS_MAX) {
    return `the job already has more than ${JOB_UNITS_MAX} units and lots, so use a new job`;
  }

  if (isSameId(ownerOfVersion(ctx, version), maker)) return undefined;
  const approval = ctx.get(deviationApprovals, { version, maker });
  const isApproved = approval !== undefined && quantity <= approval.quantity && ctx.now <= approval.until;
  return isApproved && mayMakePart(ctx, version, maker)
    ? undefined
    : "the part's owner has not approved it for this quantity";
}

function record(ctx: Context, { job, batch, quantity, reason }: Deviation): void {
  const { version, maker } = ctx.require(jobs, job);
  const owner = must(ownerOfVersion(ctx, version), "the part's owner");
  const by = authorOf(ctx);

  if (!isSameId(owner, maker)) {
    const approval = ctx.require(deviationApprovals, { version, maker });
    const rest = Quantity.of(approval.quantity - quantity);
    if (rest === 0) ctx.remove(deviationApprovals, { version, maker });
    else ctx.put(deviationApprovals, { version, maker }, { ...approval, quantity: rest });
  }

  if (batch === undefined) flagUnits(ctx, job);
  ctx.put(deviations, outputKeyOf(job, batch), { by, reason, at: ctx.now });
  if (batch !== undefined) ctx.put(batches, batch, { ...ctx.require(batches, batch), hasDeviation: true });

  // DV-5: the output shows the deviation for ever, and can no longer be certified.
  const unit = unitOfVersion(ctx.require(designVersions, version));
  ctx.reportGoods({ kind: "effect", effect: "downgrade", size: { quantity, unit } });
  ctx.emit(deviated, { version, owner, maker, job, lot: batch, by, reason });
}

export function recordDeviation(ctx: Context, deviation: Deviation): void {
  const reason = strictReason(ctx, deviation);
  check(reason === undefined, "DEVIATION_REFUSED", { reason: reason ?? "" });
  record(ctx, deviation);
}

/** Most jobs with a batch begin with one, and so need no further record. */
export function hasBatch(ctx: Context, id: Id<"job">): boolean {
  const first = ctx.get(forwardLinks, { from: { kind: "job", id }, index: 0 })?.to;
  return first?.kind === "lot" || ctx.get(jobCorrections, id)?.hasLaterBatch === true;
}

/** DV-4: if `checkBill` refuses the corrected inputs, records a deviation where that is allowed. */
export function checkBillOrDeviate(ctx: Context, deviation: Deviation, checkBill: () => void): void {
  // The job's batches would show the new inputs without a deviation.
  const omitsBatch = deviation.batch === undefined && hasBatch(ctx, deviation.job);
  if (omitsBatch || strictReason(ctx, deviation) !== undefined) checkBill();
  else if (ctx.attempt(checkBill, "apply") !== undefined) record(ctx, deviation);
}

export const approveDeviation = operation({
  name: "part.approveDeviation",
  number: 3600,
  fields: { version: versionId, maker: acct, ...deviationApprovalFields },
  who: "The part's owner",
  rights: {
    staff: ["integration"],
    withApproval: ["buyer", "production", "quality"],
    session: "scoped",
    essential: false,
  },
  staffCost: { counted: "A transfer without a quantity" },
  isDisposal: true,
  description:
    "Let a company that may make your part deviate from its bill, for up to `quantity` of output and scrap. This replaces any earlier approval, and a quantity of zero withdraws it.",
  codes: ["SAME_PARTY"],
  events: [approved],
  objects: (fields) => [fields.version],
  run(ctx, { version, maker, quantity, until, reason }) {
    const owner = ctx.acting;
    const key = { version, maker };
    requireActing(ctx, ownerOfVersion(ctx, version));
    check(!isSameId(owner, maker), "SAME_PARTY");
    if (quantity === 0) {
      check(ctx.get(deviationApprovals, key) !== undefined, "WRONG_STATUS", {
        reason: "there is no approval to withdraw",
      });
      ctx.remove(deviationApprovals, key);
    } else {
      check(mayMakePart(ctx, version, maker), "WRONG_STATUS", {
        reason: "first share the part with this company for making",
      });
      check(until > ctx.now, "DEADLINE_PASSED");
      requireWithin(ctx, until, "deadlineMax");
      ctx.put(deviationApprovals, key, { quantity, until, reason });
    }
    ctx.emit(approved, { ...key, owner, quantity, until, reason });
  },
});
