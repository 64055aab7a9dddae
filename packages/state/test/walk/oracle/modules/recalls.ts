/**
 * RC-6 to RC-9: the oracle's model of acknowledgements and refunds. Who may open a recall, who owns a unit and
 * when a mark arrives are taken from the receipts. invariants/recall-reach.ts checks where the marks arrive.
 */
import type { Named } from "../../../../src/engine/registry.ts";
import type { Op } from "../../../../src/modules/all.ts";
import { show } from "../encoding.ts";
import { type Model, type ModelRecall, type OracleContext, SAFE_MAX } from "../model.ts";
import {
  addFree,
  addHeld,
  checkDebit,
  createHold,
  deductFromHold,
  type Effect,
  type OpOf,
  refundHold,
  spend,
} from "./payments.ts";

function change(model: Model, id: string, changes: Partial<ModelRecall>): void {
  const recall = model.recalls.get(id);
  if (recall !== undefined) model.recalls.set(id, { ...recall, ...changes });
}

function openRecall(ctx: OracleContext, id: string): ModelRecall | undefined {
  const recall = ctx.model.recalls.get(id);
  ctx.check(recall !== undefined, "NOT_FOUND");
  ctx.check(recall?.isWithdrawn !== true, "WRONG_STATUS");
  return recall;
}

function reaches(model: Model, { marked }: Pick<ModelRecall, "marked">, unit: string): boolean {
  const job = model.unitJobs.get(unit) ?? "";
  return [unit, job, model.jobs.get(job)?.version ?? ""].some((it) => marked.has(it));
}

const NEW_RECALL = { fund: undefined, remedies: new Map(), offers: new Map() };

function open(ctx: OracleContext, { source }: OpOf<"recall.open">): Effect {
  const ids = new Set(("ids" in source ? source.ids : [source.id]).map(show));
  const opening = {
    marked: source.kind === "units" || source.kind === "version" ? ids : new Set<string>(),
    issuer: ctx.acting ?? "",
    isWithdrawn: false,
  };
  return () => void ctx.model.recalls.set(ctx.newId("rcll"), { ...NEW_RECALL, ...opening });
}

export function followRecall(ctx: OracleContext, event: Named): void {
  const { model } = ctx;
  const id = show(event["recall"]);
  const recall = model.recalls.get(id);
  if (recall === undefined) {
    // RC-15: the operations on recalls treat a block or a quality notice like a withdrawn recall.
    const block = { marked: new Set<string>(), isWithdrawn: true };
    const failure = event["cause"] === "failure" && { failedBatch: show((event["subject"] as Named)["id"]) };
    model.recalls.set(id, {
      ...NEW_RECALL,
      ...block,
      ...failure,
      issuer: show(event["issuer"]),
    });
  } else if (event["cause"] === "block" && recall.blockedLot === undefined) {
    change(model, id, { blockedLot: show((event["subject"] as Named)["id"]) });
  } else if (event.kind === "recall.withdrawn" && recall.blockedLot !== undefined) {
    const lot = model.lots.get(recall.blockedLot);
    if (lot !== undefined && event["by"] === undefined)
      model.lots.set(recall.blockedLot, {
        ...lot,
        isBlocked: false,
        status: lot.status === "BLOCKED" ? "OPEN" : lot.status,
      });
    change(model, id, { blockedLot: undefined });
  } else if (event.kind === "recall.withdrawn" && recall.failedBatch !== undefined) {
    const batch = model.series.batches.get(recall.failedBatch);
    if (batch !== undefined) model.series.batches.set(recall.failedBatch, { ...batch, verdict: "NONE" });
  } else if (event.kind === "recall.withdrawn" && ctx.acting === undefined && !recall.isWithdrawn) {
    // RC-7: the timer withdraws an issuer's recalls after a vote.
    withdrawRecall(ctx, id)?.();
  } else if (event.kind === "recall.marked" && event["isInPart"] === false) {
    const subject = event["subject"] as Named;
    if (subject.kind === "unit")
      change(model, id, { marked: new Set([...recall.marked, show(subject["id"])]) });
  }
}

function fund(ctx: OracleContext, op: OpOf<"recall.fund">): Effect {
  const { model, now, acting: payer = "" } = ctx;
  const { currency, until } = op;
  const [id, perUnit] = [show(op.recall), BigInt(op.perUnit)];
  const recall = openRecall(ctx, id);
  if (recall === undefined) return undefined;
  const [before, amount] = [recall.fund, perUnit * BigInt(op.units)];
  const isSame = before?.currency === currency && before.perUnit === perUnit && before.until <= until;
  ctx.check(recall.issuer === payer, "NOT_YOURS");
  ctx.check(before === undefined || isSame, "TERMS_CHANGED");
  ctx.check(amount <= SAFE_MAX, "OVERFLOW");
  ctx.check(until > now, "DEADLINE_PASSED");
  ctx.check(until <= now + ctx.parameter("holdMax"), "DEADLINE_OUT_OF_BOUNDS");
  checkDebit(ctx, payer, currency, amount);
  return () => {
    const held = before && model.holds.get(before.hold);
    if (before !== undefined && held !== undefined) {
      spend(ctx, currency, amount);
      addHeld(model, payer, currency, amount);
      model.holds.set(before.hold, { ...held, left: held.left + amount });
    }
    const owner = { kind: "object", id } as const;
    const hold = before?.hold ?? createHold(ctx, { payer, currency, left: amount, owner, until: undefined });
    change(model, id, { fund: { currency, perUnit, until, hold } });
    model.setTimer("recall.fundEnds", until, id);
  };
}

export function endRecallFund(ctx: OracleContext, id: string): void {
  const { model } = ctx;
  const hold = model.recalls.get(id)?.fund?.hold ?? "";
  const held = model.holds.get(hold);
  if (held !== undefined) refundHold(ctx, hold, held);
  model.cancelTimer("recall.fundEnds", id);
  change(model, id, { fund: undefined });
}

/** Also the effect of a governance proposal. */
export function withdrawRecall(ctx: OracleContext, id: string): Effect {
  openRecall(ctx, id);
  return () => {
    endRecallFund(ctx, id);
    change(ctx.model, id, { isWithdrawn: true });
  };
}

function withdraw(ctx: OracleContext, op: OpOf<"recall.withdraw">): Effect {
  const recall = ctx.model.recalls.get(show(op.recall));
  ctx.check(recall?.issuer === ctx.acting, "NOT_YOURS");
  ctx.check(recall?.fund === undefined || ctx.now > recall.fund.until, "RECALL_FUNDED");
  return withdrawRecall(ctx, show(op.recall));
}

function remediable(ctx: OracleContext, op: OpOf<"recall.offerRemedy" | "recall.acceptRemedy">) {
  const { remedy } = op;
  const recall = openRecall(ctx, show(op.recall));
  if (recall === undefined) return undefined;
  const isClaim = op.kind === "recall.acceptRemedy" && remedy.kind === "refund";
  ctx.check(isClaim || reaches(ctx.model, recall, show(op.unit)), "NOT_RECALLED");
  ctx.check(!recall.remedies.has(show(op.unit)), "ALREADY_REMEDIED");
  if (remedy.kind !== "refund") return recall;
  const { currency, perUnit, until = 0n } = recall.fund ?? {};
  const isFunded = currency === remedy.currency && perUnit === BigInt(remedy.amount) && ctx.now <= until;
  ctx.check(isFunded, "REMEDY_NOT_OFFERED");
  return recall;
}

function offerRemedy(ctx: OracleContext, op: OpOf<"recall.offerRemedy">): Effect {
  const recall = remediable(ctx, op);
  if (recall === undefined) return undefined;
  ctx.check(recall.issuer === ctx.acting, "NOT_YOURS");
  const { model } = ctx;
  const paying = op.remedy.kind === "refund" ? recall.fund : undefined;
  if (paying !== undefined) checkDebit(ctx, recall.issuer, paying.currency, paying.perUnit);
  const until = paying !== undefined && paying.until < op.until ? paying.until : op.until;
  const offers = new Map(recall.offers).set(show(op.unit), { remedy: show(op.remedy), until });
  return () => {
    change(model, show(op.recall), { offers });
    const held = paying && model.holds.get(paying.hold);
    if (paying === undefined || held === undefined) return;
    spend(ctx, paying.currency, paying.perUnit);
    addHeld(model, recall.issuer, paying.currency, paying.perUnit);
    model.holds.set(paying.hold, { ...held, left: held.left + paying.perUnit });
  };
}

function acceptRemedy(ctx: OracleContext, op: OpOf<"recall.acceptRemedy">): Effect {
  const { model, now, acting: owner = "" } = ctx;
  const [id, unit, isRefund] = [show(op.recall), show(op.unit), op.remedy.kind === "refund"];
  const recall = remediable(ctx, op);
  if (recall === undefined) return undefined;
  const offer = recall.offers.get(unit);
  // This model does not know who earns a refund. It checks the payment.
  ctx.check(isRefund || (offer?.remedy === show(op.remedy) && now <= offer.until), "REMEDY_NOT_OFFERED");
  return () => {
    change(model, id, { remedies: new Map(recall.remedies).set(unit, op.remedy.kind) });
    const held = recall.fund && model.holds.get(recall.fund.hold);
    if (!isRefund || recall.fund === undefined || held === undefined) return;
    const { hold, currency, perUnit } = recall.fund;
    deductFromHold(model, hold, held, perUnit);
    addFree(model, owner, currency, perUnit);
    if (held.left === perUnit) endRecallFund(ctx, id);
  };
}

/** RC-6: a unit that an open recall has reached changes hands or is installed only with an acknowledgement. */
function checkAcknowledged(ctx: OracleContext, op: OpOf<"unit.accept" | "unit.install">): void {
  const unit = show(op.unit);
  const isAffected = [...ctx.model.recalls.values()].some(
    (it) => !it.isWithdrawn && reaches(ctx.model, it, unit) && it.remedies.get(unit) !== "repair",
  );
  ctx.check(!isAffected || op.acknowledged !== undefined, "WARNING_UNACKNOWLEDGED");
}

/** A refused transaction restores the model, so this needs no checks. */
function noteStart({ model, now }: OracleContext, id: string): void {
  const job = model.jobs.get(id);
  if (job !== undefined) model.jobs.set(id, { ...job, startedAt: now });
}

export function recallEffect(ctx: OracleContext, op: Op): Effect | "other" {
  if (op.kind === "unit.install" || (op.kind === "unit.accept" && op.what !== "custody"))
    checkAcknowledged(ctx, op);
  if (op.kind === "job.start") noteStart(ctx, show(op.job));
  switch (op.kind) {
    case "recall.open":
      return open(ctx, op);
    case "recall.fund":
      return fund(ctx, op);
    case "recall.withdraw":
      return withdraw(ctx, op);
    case "recall.offerRemedy":
      return offerRemedy(ctx, op);
    case "recall.acceptRemedy":
      return acceptRemedy(ctx, op);
    default:
      return "other";
  }
}
