/** Inbox rules for orders. */
import { equalBytes, type Id } from "@touchmark/core";
import {
  currentArbiter,
  type FileRequest,
  isComplete,
  jobs,
  type Order,
  releasesMaker,
  sealsOf,
  shippingObstacles,
  subOrders,
  units,
} from "@touchmark/state";
import { about, type InboxContext, isMe, type Task, task } from "./rule.ts";

/** `refunds` are the participant's file requests whose challenge was upheld. */
export function* orderTasks(
  ctx: InboxContext,
  order: Order,
  refunds: readonly FileRequest[],
): Iterable<Task> {
  const { terms, status, until, proposal } = order;
  const isParty = isMe(ctx, terms.buyer, terms.maker);
  if (proposal !== undefined && isParty && !isMe(ctx, proposal.by))
    yield task(
      "order.approveProposal",
      until,
      "The proposal lapses, or earlier if the order's status changes.",
    );
  if (status === "ACCEPTED" && isMe(ctx, terms.maker) && refunds.some((it) => releasesMaker(ctx, order, it)))
    yield task("order.leave", until, "An arbiter decides who receives your bond.");
  if (status === "ACCEPTED" || status === "MAKING" || status === "READY") yield* productionTasks(ctx, order);
  else if (status === "DISPUTED") yield* disputeTasks(ctx, order);
  else if (status === "SHIPPED") yield* transitTasks(ctx, order);
  else if (status === "PLACED" && isMe(ctx, terms.maker))
    yield task("order.accept", until, "The order is cancelled and the buyer refunded.");
  else if (status === "DELIVERED" && isMe(ctx, terms.buyer))
    yield task("order.confirm", until, "The order settles and you pay in full.");
  else if (status === "RULED" && isParty)
    yield task("order.approveRuling", until, "The ruling takes effect.");
}

/** Applies until the maker opens a sub-order or a job, because it may make the parts itself. */
export function* sourcingTasks(ctx: InboxContext, order: Order, id: Id<"ordr">): Iterable<Task> {
  const isNew = order.hasBill && order.status === "ACCEPTED" && ctx.get(subOrders, id) === undefined;
  if (isNew && isMe(ctx, order.terms.maker)) yield beforeShipping(ctx, order, "order.sourceParts");
}

/** The due date while it lies ahead, and then the final deadline. */
function beforeShipping(ctx: InboxContext, { terms, until }: Order, action: Task["action"]): Task {
  if (until !== undefined && ctx.now <= terms.dueAt && terms.dueAt < until)
    return task(action, terms.dueAt, "The order is late.");
  const loss = isMe(ctx, terms.maker) ? ", and you may lose your bond" : "";
  return task(action, until, `The order is cancelled or disputed${loss}.`);
}

function* productionTasks(ctx: InboxContext, order: Order): Iterable<Task> {
  const { terms, status } = order;
  const due = (action: Task["action"]) => beforeShipping(ctx, order, action);
  const isMaker = isMe(ctx, terms.maker);
  const planned = order.jobs
    .map((id) => ctx.require(jobs, id))
    .reduce((sum, it) => sum + it.qty - it.made, 0);
  if (isMaker && order.units.length + planned < terms.qty) yield due("order.make");
  const made = order.units.map((id) => ({ id, ...ctx.require(units, id), seals: sealsOf(ctx, id) }));
  // BM-2: installing a part resets an inspection, so the inspector waits for the parts.
  const complete = order.hasBill ? made.filter((it) => isComplete(ctx, it)) : made;
  if (isMaker && complete.length < made.length) yield due("order.assemble");
  const needsInspection = terms.releaseInspection || terms.inspector !== undefined;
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
  if (terms.releaseSeal && made.some((it) => it.seals.length === 0)) yield due("order.attachSeals");
  for (const { id, quality } of made)
    if (terms.releaseInspection && quality === "FAIL") yield about("unit", id, due("unit.replace"));
  if (status !== "READY") return;
  const obstacles = shippingObstacles(ctx, order);
  const isSealBroken = made.some((it) =>
    it.seals.some((seal) => seal.status !== "ACTIVE" && seal.status !== "BOUND"),
  );
  if (obstacles.size === 0) yield due("order.ship");
  else if (obstacles.has("certificates") || isSealBroken) yield due("order.unblock");
}

function isOfferedTo(ctx: InboxContext, id: Id<"unit">, party: Id<"acct">): boolean {
  const { offer } = ctx.require(units, id);
  return offer !== undefined && equalBytes(offer.to, party);
}

function* transitTasks(ctx: InboxContext, { terms, units: made, until }: Order): Iterable<Task> {
  const otherwise = "The order goes to the arbiter.";
  if (isMe(ctx, terms.carrier)) yield task("order.deliver", until, otherwise);
  else if (isMe(ctx, terms.buyer) && made.some((id) => isOfferedTo(ctx, id, terms.buyer)))
    yield task("order.receive", until, otherwise);
}

function* disputeTasks(ctx: InboxContext, order: Order): Iterable<Task> {
  const { terms, until, dispute } = order;
  const otherwise =
    dispute?.isBackup === true
      ? "Without a ruling, the buyer pays for the acceptable units that it received."
      : "Without a ruling, the dispute passes to the backup arbiter.";
  if (isMe(ctx, currentArbiter(order))) yield task("order.rule", until, otherwise);
  else if (isMe(ctx, terms.buyer, terms.maker)) yield task("order.giveEvidence", until, otherwise);
}
