/**
 * The end of an escrow order. Honest parties read its next steps, and dispute an outcome that wrongs them. An honest
 * arbiter knows what really happened, including which companies are hostile.
 */
import { MINUTE } from "@touchmark/core";
import { BPS } from "@touchmark/engine";
import type { Deal } from "./deal.ts";
import { CARRIER, DOCUMENT } from "./network.ts";
import type { Goods } from "./observe.ts";
import * as ops from "./operations.ts";
import { LAST_MOMENT, ORDER_STAGE, REACTION_TIME, unitsOf } from "./orders.ts";
import type { Stages } from "./side-steps.ts";
import { OK } from "./world.ts";

/** Ends the name of the stage just before a notice ends. */
export const NOTICE_ENDS = "notice ends";

export function wasGivenBack({ world }: Deal, unit: string): boolean {
  return world.steps.some(({ after }) => {
    const { custodian, offeredTo, status } = after.goods.get(unit) ?? {};
    return status === "MADE" && custodian === "Buyer" && offeredTo === "Maker";
  });
}

/** A report against the unit of an honest maker is false, but damage is real. */
function isFaulty(deal: Deal, { id, isUnserviceable }: Goods): boolean {
  const { view } = deal.world;
  const isReported = view.withParts(id).some((it) => it.defects.length + view.warningsOn(it.id).length > 0);
  return isUnserviceable || wasGivenBack(deal, id) || (isReported && !deal.victims.includes("Maker"));
}

/** An honest buyer owes the price of the sound units that it holds. A hostile one has no reason to refuse any. */
function fairOutcome(deal: Deal) {
  const { world, order, victims } = deal;
  const isShipped = world.view.order(order)?.shippedAt !== undefined;
  const isBuyerHonest = victims.includes("Buyer");
  const isOwed = (it: Goods) =>
    isShipped && (!isBuyerHonest || (it.custodian === "Buyer" && !isFaulty(deal, it)));
  const units = unitsOf(deal);
  return {
    voidUnits: units.filter((it) => !isOwed(it)).map((it) => it.id),
    buyerBps: 0,
    // One of the two sides must pay the arbiter, even if a third party has caused the dispute.
    feeOnBuyerBps: isBuyerHonest ? 0 : BPS,
    bondBps: !victims.includes("Maker") && !units.some(isOwed) ? BPS : 0,
  };
}

function isInNotice({ world, order }: Deal): boolean {
  const { otherwise } = world.view.nextSteps(order) ?? {};
  return otherwise?.kind === "settle" && otherwise.cause === "notice";
}

/** The honest parties that would lose if the current notice ended as announced. */
function wrongedParties(deal: Deal): string[] {
  const { steps = [], otherwise } = deal.world.view.nextSteps(deal.order) ?? {};
  if (otherwise?.kind !== "settle" || otherwise.cause !== "notice") return [];
  const [announced, fair] = [otherwise.settlement.ruling, fairOutcome(deal)];
  const isOverpaid = fair.voidUnits.some((it) => !announced.voidUnits.includes(it));
  const isUnderpaid = announced.voidUnits.some((it) => !fair.voidUnits.includes(it));
  const isWronged: Readonly<Record<string, boolean>> = {
    buyer: isOverpaid || announced.bondBps < fair.bondBps,
    maker: isUnderpaid || announced.bondBps > fair.bondBps,
    financier: isUnderpaid,
  };
  return steps.flatMap(({ action, role, by }) =>
    action === "dispute" && isWronged[role] && deal.victims.includes(by) ? by : [],
  );
}

function takeDeliveries(deal: Deal): boolean {
  const { world, victims } = deal;
  const taken = unitsOf(deal).filter(({ id, offeredTo = "" }) => {
    if (![CARRIER, "Buyer"].includes(offeredTo) || !victims.includes(offeredTo)) return false;
    const onward = offeredTo === CARRIER ? [ops.offerCustody(world, id, "Buyer")] : [];
    return world.send(offeredTo, ops.takeCustody(id), ...onward) === OK;
  });
  return taken.length > 0;
}

function dispute({ world, order }: Deal, by: string | undefined): boolean {
  return by !== undefined && world.send(by, { kind: "order.dispute", order, digest: DOCUMENT }) === OK;
}

function rule(deal: Deal): boolean {
  const { world, order, scenario } = deal;
  const by = world.view.nextSteps(order)?.steps.find((it) => it.action === "rule")?.by;
  const isIdle = scenario.hasIdleArbiter && by === ops.ORDER_TERMS.arbiter;
  if (by === undefined || isIdle || scenario.disputes === "undecided") return false;

  const received = world.view.order(order)?.received;
  return (
    world.send(by, {
      kind: "order.rule",
      order,
      ruling: fairOutcome(deal),
      digest: DOCUMENT,
      received,
      tendered: [],
    }) === OK
  );
}

/**
 * Lets time pass until `end` at most. The honest parties look at the order some hours after the latest transaction
 * and after each deadline, so they cannot answer a move at the last moment.
 */
export function attendToOrder(deal: Deal, end: bigint): void {
  const { world, order, scenario } = deal;
  let changedAt = world.view.order(order)?.until === undefined ? undefined : world.now;
  while (changedAt !== undefined && changedAt + REACTION_TIME < end) {
    world.advanceTo(changedAt + REACTION_TIME);
    if (world.view.order(order)?.until === undefined) return;
    const hasActed =
      takeDeliveries(deal) ||
      rule(deal) ||
      (!scenario.ignoresNotices && dispute(deal, wrongedParties(deal)[0]));
    changedAt = hasActed ? world.now : world.view.order(order)?.until;
  }
}

/** In a scenario with disputes, a hostile party may dispute without a reason. In the others, a satisfied buyer confirms. */
function answerNotice(deal: Deal): void {
  const { world, order, scenario } = deal;
  const { steps = [] } = world.view.nextSteps(order) ?? {};
  // A party that holds up a unit waits for the end of the notice.
  if (!isInNotice(deal) || scenario.holdUp !== undefined) return;
  if (scenario.disputes !== undefined)
    dispute(deal, steps.find((it) => it.action === "dispute" && deal.isHostile(it.by))?.by);
  else if (steps.some((it) => it.action === "confirm") && !wrongedParties(deal).includes("Buyer"))
    deal.act("Buyer", "confirm the delivery", { kind: "order.confirm", order });
}

/** Follows the order to its end. The attackers may act when each status begins, and just before its deadline. */
export function* closeOrder(deal: Deal): Stages {
  const { world } = deal;
  const current = () => world.view.order(deal.order);
  // A stage must have a unique name, so that a replay sends each move once.
  const statuses = new Set<string>();
  for (let order = current(); order?.until !== undefined; order = current()) {
    const { status, until } = order;
    const isNew = !statuses.has(status);
    statuses.add(status);
    if (isNew) yield `${ORDER_STAGE}${status} begins`;
    if (isNew) answerNotice(deal);
    if (current()?.until === until) world.wait(REACTION_TIME + MINUTE);
    if (current()?.until === until && world.now < until - LAST_MOMENT)
      world.wait(until - LAST_MOMENT - world.now);
    if (current()?.until !== until) continue;
    if (isNew) yield `${ORDER_STAGE}${status} ${isInNotice(deal) ? NOTICE_ENDS : "ends"}`;
    world.wait(LAST_MOMENT + MINUTE);
  }
}
