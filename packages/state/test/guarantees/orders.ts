/**
 * An escrow order between its production and its settlement: the inspection, the maker's attempts to ship, the
 * delivery, and a proposal to settle. The attackers may act after each step.
 */
import { DAY, HOUR } from "@touchmark/core";
import type { Deal } from "./deal.ts";
import { CARRIER } from "./network.ts";
import type { Goods } from "./observe.ts";
import * as ops from "./operations.ts";
import type { Stages } from "./side-steps.ts";
import { sum } from "./values.ts";

/** Starts the name of each stage. */
export const ORDER_STAGE = "order, ";
const PRODUCTION = "produce B1";
export const INSPECTOR = "Lab";
/** The time that an honest party takes to notice a change. */
export const REACTION_TIME = 12n * HOUR;
/** The attackers act this long before a deadline, which is too late for an answer. */
export const LAST_MOMENT = HOUR;
/** The time left before the deadline when the attackers act on an unshipped order. Many cases last two weeks. */
const MOMENTS = { slow: 14n * DAY + HOUR, late: LAST_MOMENT };

export function unitsOf({ world: { view }, order }: Deal): Goods[] {
  return view.order(order)?.units.flatMap((id) => view.goods.get(id) ?? []) ?? [];
}

function statusOf({ world, order }: Deal): string {
  return world.view.order(order)?.status ?? "";
}

/** The maker takes every step towards shipping that it can. */
function advance(deal: Deal, round: string): void {
  const { world, order, scenario } = deal;
  const production = world.steps.findLast((it) => it.request?.label === PRODUCTION)?.request;
  if (statusOf(deal) === "MAKING" && production !== undefined)
    world.submit({ ...production, label: `produce ${round}` });
  const isInspected = scenario.inspector !== undefined;
  for (const { id: unit, offeredTo, hasPassed } of isInspected ? unitsOf(deal) : []) {
    if (offeredTo === "Maker") deal.act("Maker", `take ${unit} ${round}`, ops.takeCustody(unit));
    if (offeredTo === INSPECTOR && hasPassed)
      deal.act("Maker", `keep ${unit} ${round}`, { kind: "unit.rescind", unit });
  }
  const waiting = unitsOf(deal).filter((it) => isInspected && !it.hasPassed);
  for (const { id, custodian, offeredTo } of waiting)
    if (custodian === "Maker" && offeredTo === undefined)
      deal.act("Maker", `present ${id} ${round}`, ops.offerCustody(world, id, INSPECTOR));
  if (waiting.length === 0) deal.act("Maker", `ship ${round}`, { kind: "order.ship", order });
}

/** An honest inspector finishes at once. */
function* inspect(deal: Deal, round: string): Stages {
  const { inspector } = deal.scenario;
  for (const { id } of unitsOf(deal).filter((it) => inspector !== undefined && it.offeredTo === INSPECTOR))
    deal.act(INSPECTOR, `collect ${id} ${round}`, ops.takeCustody(id));
  yield ORDER_STAGE + round;
  if (inspector === undefined || (deal.isHostile(INSPECTOR) && inspector !== round)) return;
  for (const { id } of unitsOf(deal).filter((it) => it.custodian !== "Maker")) {
    deal.act(INSPECTOR, `inspect ${id} ${round}`, ops.passUnit(INSPECTOR, id));
    deal.act(INSPECTOR, `hand back ${id} ${round}`, ops.offerCustody(deal.world, id, "Maker"));
  }
}

function* handOverEarly(deal: Deal): Stages {
  const { isHandedOverEarly, inspector } = deal.scenario;
  if (!isHandedOverEarly || inspector !== undefined || !deal.isHostile("Maker")) return;
  for (const { id } of unitsOf(deal)) {
    deal.act("Maker", `hand over ${id}`, ops.offerCustody(deal.world, id, "Buyer"));
    deal.act("Buyer", `take ${id} early`, ops.takeCustody(id));
  }
  yield `${ORDER_STAGE}handed over`;
}

/** An honest maker keeps trying until the deadline. */
export function* shipOrder(deal: Deal): Stages {
  const { world, order, scenario } = deal;
  const isUnshipped = () => deal.victims.includes("Maker") && ["MAKING", "READY"].includes(statusOf(deal));
  const waitUntilLeft = (left: bigint) => {
    const duration = (world.view.order(order)?.until ?? 0n) - left - world.now;
    if (isUnshipped() && duration > 0n) world.wait(duration);
  };
  yield* handOverEarly(deal);
  if (scenario.inspector !== undefined) advance(deal, "before prompt");
  yield* inspect(deal, "prompt");
  advance(deal, "after prompt");
  for (const [round, left] of Object.entries(MOMENTS)) {
    waitUntilLeft(left + REACTION_TIME);
    if (isUnshipped()) advance(deal, `before ${round}`);
    waitUntilLeft(left);
    if (!isUnshipped()) return;
    yield* inspect(deal, round);
    world.wait(REACTION_TIME);
    if (isUnshipped()) advance(deal, `after ${round}`);
  }
}

/** A hostile carrier or buyer may hold up the last unit. */
export function* deliverOrder(deal: Deal): Stages {
  const { world, order, scenario } = deal;
  const holdUp = (company: string, unit: string) =>
    deal.isHostile(company) && unit === unitsOf(deal).at(-1)?.id ? scenario.holdUp : undefined;
  if (scenario.hasCarrier) {
    const units = unitsOf(deal).map((it) => it.id);
    for (const id of units) {
      const onward = holdUp(CARRIER, id) === undefined ? [ops.offerCustody(world, id, "Buyer")] : [];
      deal.act(CARRIER, `carry ${id}`, ops.takeCustody(id), ...onward);
    }
    if (units.every((id) => holdUp(CARRIER, id) !== "silence"))
      deal.act(CARRIER, "deliver", { kind: "order.deliver", order });
    yield "carried";
  }
  yield `${ORDER_STAGE}tendered`;
  for (const { id } of unitsOf(deal).filter((it) => it.offeredTo === "Buyer")) {
    if (holdUp("Buyer", id) === "lie") deal.act("Buyer", `refuse ${id}`, { kind: "unit.rescind", unit: id });
    if (holdUp("Buyer", id) === undefined) deal.act("Buyer", `accept ${id}`, ops.takeCustody(id));
  }
}

function propose(deal: Deal, by: string, voided: readonly Goods[]): void {
  const ruling = { voidUnits: voided.map((it) => it.id), buyerBps: 0, feeOnBuyerBps: 0, bondBps: 0 };
  const partChanges = sum(unitsOf(deal), (it) => it.partChanges ?? 0) || undefined;
  const handovers = deal.world.view.order(deal.order)?.handovers;
  deal.act(by, "propose", {
    kind: "order.propose",
    order: deal.order,
    proposal: { kind: "settle", ruling, partChanges, handovers },
  });
}

/** The maker offers to refund the units that the buyer has not taken. */
export function* offerRefund(deal: Deal): Stages {
  if (deal.scenario.proposer !== "Maker" || statusOf(deal) !== "SHIPPED") return;
  propose(
    deal,
    "Maker",
    unitsOf(deal).filter((it) => it.custodian === "Maker"),
  );
  yield `${ORDER_STAGE}refund offered`;
}

/** The buyer offers to pay at once. Then it finds a fault, and hands a unit back. */
export function* offerPayment(deal: Deal): Stages {
  const unit = unitsOf(deal)[0]?.id;
  if (deal.scenario.proposer !== "Buyer" || statusOf(deal) !== "DELIVERED" || unit === undefined) return;
  propose(deal, "Buyer", []);
  deal.act("Buyer", `hand back ${unit}`, ops.offerCustody(deal.world, unit, "Maker"));
  yield `${ORDER_STAGE}unit offered back`;
  deal.act("Maker", `take ${unit}`, ops.takeCustody(unit));
  yield `${ORDER_STAGE}unit taken back`;
}
