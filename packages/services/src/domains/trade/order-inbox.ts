/** Inbox rules for orders. */
import type { ProcessStep } from "@touchmark/client/files";
import { equalBytes, type Id } from "@touchmark/core";
import {
  acknowledgementOfUnit,
  currentArbiter,
  dismissalOf,
  type FileRequest,
  isComplete,
  jobRequirement,
  jobs,
  type Order,
  releasesMaker,
  sealsOf,
  shippingObstacles,
  subOrders,
  units,
} from "@touchmark/state";
import { about, entry, type InboxContext, type InboxEntry, isMe } from "../../indexer/inbox-rule.ts";
import { nextStep } from "./order-process.ts";

/** `refunds` are the participant's file requests whose challenge was upheld. */
export function* orderEntries(
  ctx: InboxContext,
  order: Order,
  refunds: readonly FileRequest[],
  steps: readonly ProcessStep[],
): Iterable<InboxEntry> {
  const { terms, status, until, proposal, purchase } = order;
  const isParty = isMe(ctx, terms.buyer, terms.maker);
  if (proposal !== undefined && isParty && !isMe(ctx, proposal.by))
    yield entry(
      "order.approveProposal",
      until,
      "The proposal lapses, or earlier if the order's status changes.",
    );
  if (status === "ACCEPTED" && isMe(ctx, terms.maker) && refunds.some((it) => releasesMaker(ctx, order, it)))
    yield entry("order.leave", until, "An arbiter decides who receives your bond.");
  if (status === "ACCEPTED" || status === "MAKING" || status === "READY")
    yield* productionEntries(ctx, order, steps);
  else if (status === "DISPUTED") yield* disputeEntries(ctx, order);
  else if (purchase !== undefined && (status === "SHIPPED" || status === "DELIVERED")) {
    if (isMe(ctx, terms.buyer)) yield entry("shop.receive", until, "The maker is paid in full.");
  } else if (status === "SHIPPED") yield* transitEntries(ctx, order);
  else if (status === "PLACED" && isMe(ctx, terms.maker))
    yield entry(
      purchase ? "shop.accept" : "order.accept",
      until,
      "The order is cancelled and the buyer refunded.",
    );
  else if (status === "DELIVERED" && isMe(ctx, terms.buyer))
    yield entry("order.confirm", until, "The order settles and you pay in full.");
  else if (status === "RULED" && isParty)
    yield entry("order.approveRuling", until, "The ruling takes effect.");
}

/** Applies until the maker opens a sub-order or a job, because it may make the parts itself. */
export function* sourcingEntries(ctx: InboxContext, order: Order, id: Id<"ordr">): Iterable<InboxEntry> {
  const isNew = order.hasBill && order.status === "ACCEPTED" && ctx.get(subOrders, id) === undefined;
  if (isNew && isMe(ctx, order.terms.maker)) yield beforeShipping(ctx, order, "order.sourceParts");
}

/** The due date while it lies ahead, and then the final deadline. */
function beforeShipping(
  ctx: InboxContext,
  { terms, until }: Order,
  action: InboxEntry["action"],
): InboxEntry {
  if (until !== undefined && ctx.now <= terms.dueAt && terms.dueAt < until)
    return entry(action, terms.dueAt, "The order is late.");
  const loss = isMe(ctx, terms.maker) ? ", and you may lose your bond" : "";
  return entry(action, until, `The order is cancelled or disputed${loss}.`);
}

function makingAction(ctx: InboxContext, order: Order): InboxEntry["action"] {
  return jobRequirement(ctx, order) === undefined ? "shop.make" : "order.make";
}

function* productionEntries(
  ctx: InboxContext,
  order: Order,
  steps: readonly ProcessStep[],
): Iterable<InboxEntry> {
  const { terms, status } = order;
  const due = (action: InboxEntry["action"]) => beforeShipping(ctx, order, action);
  const isMaker = isMe(ctx, terms.maker);
  const planned = order.jobs
    .map((id) => ctx.require(jobs, id))
    .reduce((sum, it) => sum + it.quantity - it.made, 0);
  if (isMaker && order.units.length + planned < terms.quantity) yield due(makingAction(ctx, order));
  const made = order.units.map((id) => ({ id, ...ctx.require(units, id), seals: sealsOf(ctx, id) }));
  // BM-2: installing a part resets an inspection, so the inspector waits for the parts.
  const complete = order.hasBill ? made.filter((it) => isComplete(ctx, it.id)) : made;
  if (isMaker && complete.length < made.length) yield due("order.assemble");
  const failed = made.filter((it) => it.quality === "FAIL");
  // A-10 protects the bond only from an inspector that the terms name.
  const away = made.filter(
    ({ quality, custodian = terms.maker }) =>
      quality === "PASS" && ![terms.maker, terms.inspector].some((it) => it && equalBytes(it, custodian)),
  );
  const waiting = (isMe(ctx, terms.maker, terms.inspector) ? complete : []).flatMap((unit) => {
    const step = unit.quality === "FAIL" ? undefined : nextStep(ctx, steps, unit);
    return step === undefined || (step.by === "seal" && away.includes(unit)) ? [] : [{ unit: unit.id, step }];
  });
  yield* stepEntries(ctx, order, waiting);
  // A step of the process has its own entry, which waits for the steps before it.
  const isStep = (kind: ProcessStep["by"]) => steps.some((it) => it.by === kind);
  const needsInspection = (terms.requiresInspection || terms.inspector !== undefined) && !isStep("inspection");
  if (
    needsInspection &&
    isMe(ctx, terms.inspector ?? terms.maker) &&
    complete.some((it) => it.quality === "NONE")
  )
    yield due("order.inspect");
  // A buyer activates seals when it receives the units.
  const activator = { inspector: terms.inspector, maker: terms.maker, buyer: undefined }[terms.activation];
  if (isMe(ctx, activator) && made.some((it) => it.seals.some((seal) => seal.status === "BOUND")))
    yield due("order.activateSeals");
  if (!isMaker) return;
  if (terms.requiresSeal && !isStep("seal") && made.some((it) => it.seals.length === 0))
    yield due("order.attachSeals");
  yield* failed.map(({ id }) => about("unit", id, due("unit.replace")));
  const kept = away.find((it) => !isMe(ctx, it.offer?.to));
  if (kept !== undefined) yield about("unit", kept.id, due("unit.getBack"));
  const hasWarning = made.some(
    (it) => it.quality !== "FAIL" && acknowledgementOfUnit(ctx, it.id, it) !== undefined,
  );
  if (hasWarning) yield due("order.reviewWarning");
  if (status !== "READY") return;
  const obstacles = shippingObstacles(ctx, order);
  const isSealBroken = made.some((it) =>
    it.seals.some((seal) => seal.status !== "ACTIVE" && seal.status !== "BOUND"),
  );
  if (obstacles.has("certificates") || isSealBroken) yield due("order.unblock");
  else if (obstacles.size === 0 && waiting.length + failed.length + away.length === 0 && !hasWarning)
    yield due(order.purchase ? "shop.ship" : "order.ship");
}

/** At most one entry for each kind of step, however many units wait for it. */
function* stepEntries(
  ctx: InboxContext,
  order: Order,
  waiting: readonly { readonly unit: Id<"unit">; readonly step: ProcessStep }[],
): Iterable<InboxEntry> {
  const { maker, inspector } = order.terms;
  const first = (kind: ProcessStep["by"]) => waiting.find((it) => it.step.by === kind);
  if (first("inspection") && isMe(ctx, inspector ?? maker))
    yield beforeShipping(ctx, order, inspector ? "order.inspect" : "order.getInspection");
  if (!isMe(ctx, maker)) return;
  if (first("seal")) yield beforeShipping(ctx, order, "order.attachSeals");
  const service = first("service");
  if (service === undefined) return;
  const due = beforeShipping(ctx, order, "unit.performStep");
  const otherwise = `The step ${JSON.stringify(service.step.name)} is missing. ${due.otherwise}`;
  yield about("unit", service.unit, { ...due, otherwise });
}

function isOfferedTo(ctx: InboxContext, id: Id<"unit">, party: Id<"acct">): boolean {
  const { offer } = ctx.require(units, id);
  return offer !== undefined && equalBytes(offer.to, party);
}

function* transitEntries(ctx: InboxContext, { terms, units: made, until }: Order): Iterable<InboxEntry> {
  const otherwise = "The order goes to the arbiter.";
  if (isMe(ctx, terms.carrier)) yield entry("order.deliver", until, otherwise);
  else if (isMe(ctx, terms.buyer) && made.some((id) => isOfferedTo(ctx, id, terms.buyer)))
    yield entry("order.receive", until, otherwise);
}

function* disputeEntries(ctx: InboxContext, order: Order): Iterable<InboxEntry> {
  const { terms, until, dispute } = order;
  const otherwise =
    dispute?.isBackup === true
      ? "Without a ruling, the buyer pays for the acceptable units that it received."
      : "Without a ruling, the dispute passes to the backup arbiter.";
  if (isMe(ctx, currentArbiter(order)) && dismissalOf(ctx) === undefined)
    yield entry("order.rule", until, otherwise);
  else if (isMe(ctx, terms.buyer, terms.maker)) yield entry("order.giveEvidence", until, otherwise);
}
