/** Inbox rules for orders. */
import type { ProcessStep } from "@touchmark/client/files";
import { equalBytes, type Id } from "@touchmark/core";
import {
  acknowledgementOfUnit,
  dismissalOf,
  isComplete,
  isInProduction,
  isOrderEnded,
  jobRequirement,
  jobs,
  type Order,
  replacementNeedsCertifier,
  type Settlement,
  sealsOf,
  shippingObstacles,
  subOrders,
  units,
} from "@touchmark/state";
import { about, entry, type InboxContext, type InboxEntry, isMe } from "../../indexer/inbox-rule.ts";
import { nextStep } from "./order-process.ts";
import { OrderSteps } from "./order-steps.ts";

/** The entries of the parties that the order names. Its financier finds the order through the advance. */
export function* orderEntries(
  ctx: InboxContext,
  order: Order,
  id: Id<"ordr">,
  steps: readonly ProcessStep[],
): Iterable<InboxEntry> {
  // The index can be behind the state.
  if (isOrderEnded(order)) return;

  const { terms, status, until, proposal, purchase } = order;
  const next = new OrderSteps(ctx, id, order);
  const isSide = isMe(ctx, terms.buyer, terms.maker);
  if (proposal !== undefined && isSide && !isMe(ctx, proposal.by)) {
    yield entry(
      "order.approveProposal",
      until,
      "The proposal lapses, or earlier if the order's status changes.",
    );
  }

  if (next.can("accept")) yield next.entry(purchase ? "shop.accept" : "order.accept");
  // The entry ends with the first sub-order or job, because the maker may make the parts itself.
  const mustSourceParts =
    next.can("make") && status === "ACCEPTED" && order.hasBill && ctx.get(subOrders, id) === undefined;
  if (mustSourceParts) yield beforeShipping(ctx, next, "order.sourceParts");
  if (isInProduction(order)) yield* productionEntries(ctx, next, steps);
  if (next.can("deliver")) yield next.entry("order.deliver");

  if (isMe(ctx, terms.buyer)) yield* buyerEntries(ctx, next);
  if (isMe(ctx, terms.maker) && next.pending !== undefined && costsMaker(order, next.pending)) {
    yield next.announce("order.reviewOutcome");
  }

  if (next.can("rule") && dismissalOf(ctx) === undefined) yield next.entry("order.rule");
  if (next.can("approveRuling")) yield next.entry("order.approveRuling");
  else if (next.can("giveEvidence") && isSide) yield next.entry("order.giveEvidence");
}

function costsMaker({ terms }: Order, { payable, division, forfeited }: Settlement): boolean {
  return payable.length < terms.quantity || division.penalty > 0 || forfeited > 0;
}

/** A buyer always gets the notice, because it either pays or goes without the goods. */
function* buyerEntries(ctx: InboxContext, next: OrderSteps): Iterable<InboxEntry> {
  const { purchase, dispute, units: made } = next.order;
  if (purchase !== undefined && dispute === undefined && (next.can("receive") || next.can("confirm"))) {
    yield next.announce("shop.receive");
  } else if (next.can("confirm")) {
    yield next.announce("order.confirm");
  } else {
    if (next.pending !== undefined) yield next.announce("order.reviewOutcome");
    if (next.can("receive") && made.some((id) => isMe(ctx, ctx.require(units, id).offer?.to))) {
      yield next.entry("order.receive");
    }
  }
}

/** The due date while it lies ahead, because the late penalty starts there. After that, the order's deadline. */
function beforeShipping(ctx: InboxContext, next: OrderSteps, action: InboxEntry["action"]): InboxEntry {
  const { terms, until } = next.order;
  const isAhead = until !== undefined && ctx.now <= terms.dueAt && terms.dueAt < until;
  return isAhead ? entry(action, terms.dueAt, "The order is late.") : next.entry(action);
}

function makingAction(ctx: InboxContext, order: Order): InboxEntry["action"] {
  return jobRequirement(ctx, order) === undefined ? "shop.make" : "order.make";
}

function madeUnitsOf(ctx: InboxContext, order: Order) {
  return order.units.map((id) => ({ id, ...ctx.require(units, id), seals: sealsOf(ctx, id) }));
}
type MadeUnit = ReturnType<typeof madeUnitsOf>[number];

interface Progress {
  readonly made: readonly MadeUnit[];
  /** The units that have passed their inspection, but that neither the maker nor the inspector holds. */
  readonly away: readonly MadeUnit[];
  readonly hasWaitingSteps: boolean;
  readonly needsCertifier: boolean;
}

/** A step of the process has its own entry, which waits for the steps before it. */
function hasStep(steps: readonly ProcessStep[], kind: ProcessStep["by"]): boolean {
  return steps.some((it) => it.by === kind);
}

function* productionEntries(
  ctx: InboxContext,
  next: OrderSteps,
  steps: readonly ProcessStep[],
): Iterable<InboxEntry> {
  const { order } = next;
  const { terms } = order;
  const due = (action: InboxEntry["action"]) => beforeShipping(ctx, next, action);
  const isMaker = isMe(ctx, terms.maker);

  const planned = order.jobs
    .map((id) => ctx.require(jobs, id))
    .reduce((sum, it) => sum + it.quantity - it.made, 0);
  if (isMaker && order.units.length + planned < terms.quantity) yield due(makingAction(ctx, order));

  const made = madeUnitsOf(ctx, order);
  // BM-2: installing a part resets an inspection, so the inspector waits for the parts.
  const complete = order.hasBill ? made.filter((it) => isComplete(ctx, it.id)) : made;
  if (isMaker && complete.length < made.length) yield due("order.assemble");

  // A laboratory that the terms do not name has no entry for this order, so the maker must ask it.
  const away = made.filter(
    ({ quality, custodian = terms.maker }) =>
      quality === "PASS" && ![terms.maker, terms.inspector].some((it) => it && equalBytes(it, custodian)),
  );
  const waiting = (isMe(ctx, terms.maker, terms.inspector) ? complete : []).flatMap((unit) => {
    const step = unit.quality === "FAIL" ? undefined : nextStep(ctx, steps, unit);
    return step === undefined || (step.by === "seal" && away.includes(unit)) ? [] : [{ unit: unit.id, step }];
  });
  yield* stepEntries(ctx, next, waiting);

  const needsInspection =
    (terms.requiresInspection || terms.inspector !== undefined) && !hasStep(steps, "inspection");
  const mustInspect = needsInspection && isMe(ctx, terms.inspector ?? terms.maker);
  if (mustInspect && complete.some((it) => it.quality === "NONE")) yield due("order.inspect");

  // A buyer activates seals when it receives the units.
  const activator = { inspector: terms.inspector, maker: terms.maker, buyer: undefined }[terms.activation];
  const boundSeals = made.flatMap((unit) =>
    unit.seals.filter((it) => it.status === "BOUND").map((seal) => ({ unit, seal })),
  );
  const forCertifier = boundSeals.filter(({ unit, seal }) => replacementNeedsCertifier(ctx, unit, seal));
  if (isMe(ctx, activator) && boundSeals.length > forCertifier.length) yield due("order.activateSeals");

  if (!isMaker) return;
  if (terms.requiresSeal && !hasStep(steps, "seal") && made.some((it) => it.seals.length === 0)) {
    yield due("order.attachSeals");
  }
  yield* shippingEntries(ctx, next, {
    made,
    away,
    hasWaitingSteps: waiting.length > 0,
    needsCertifier: forCertifier.length > 0,
  });
}

/** The maker's entries for the problems that it must solve before shipping, or else for shipping itself. */
function* shippingEntries(
  ctx: InboxContext,
  next: OrderSteps,
  { made, away, hasWaitingSteps, needsCertifier }: Progress,
): Iterable<InboxEntry> {
  const { order } = next;
  const due = (action: InboxEntry["action"]) => beforeShipping(ctx, next, action);

  const failed = made.filter((it) => it.quality === "FAIL");
  yield* failed.map(({ id }) => about("unit", id, due("unit.replace")));

  const kept = away.find((it) => !isMe(ctx, it.offer?.to));
  if (kept !== undefined) yield about("unit", kept.id, due("unit.getBack"));

  const hasWarning = made.some(
    (unit) => unit.quality !== "FAIL" && acknowledgementOfUnit(ctx, unit.id, unit) !== undefined,
  );
  if (hasWarning) yield due("order.reviewWarning");

  if (!next.can("ship")) return;
  const obstacles = shippingObstacles(ctx, order);
  const isSealBroken = made.some((unit) =>
    unit.seals.some((seal) => seal.status !== "ACTIVE" && seal.status !== "BOUND"),
  );
  // A unit without any seal has the entry for attaching seals.
  const mustReseal =
    order.terms.requiresSeal && made.some((it) => it.unsealedSlots.length > 0 && it.seals.length > 0);
  const hasOpenWork = hasWaitingSteps || failed.length > 0 || away.length > 0 || hasWarning;
  if (obstacles.has("certificates") || isSealBroken || mustReseal || needsCertifier) {
    yield due("order.unblock");
  } else if (obstacles.size === 0 && !hasOpenWork) {
    yield due(order.purchase ? "shop.ship" : "order.ship");
  }
}

/** At most one entry for each kind of step, however many units wait for it. */
function* stepEntries(
  ctx: InboxContext,
  next: OrderSteps,
  waiting: readonly { readonly unit: Id<"unit">; readonly step: ProcessStep }[],
): Iterable<InboxEntry> {
  const { maker, inspector } = next.order.terms;
  const first = (kind: ProcessStep["by"]) => waiting.find((it) => it.step.by === kind);

  if (first("inspection") && isMe(ctx, inspector ?? maker)) {
    yield beforeShipping(ctx, next, inspector ? "order.inspect" : "order.getInspection");
  }

  if (!isMe(ctx, maker)) return;
  if (first("seal")) yield beforeShipping(ctx, next, "order.attachSeals");

  const service = first("service");
  if (service === undefined) return;
  const due = beforeShipping(ctx, next, "unit.performStep");
  const otherwise = `The step ${JSON.stringify(service.step.name)} is missing. ${due.otherwise}`;
  yield about("unit", service.unit, { ...due, otherwise });
}
