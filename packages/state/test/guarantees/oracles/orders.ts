/** Part of guarantee 1: what a party to an escrow order loses without an arbiter's ruling. */
import { DAY } from "@touchmark/core";
import type { Deal } from "../deal.ts";
import { MATERIAL } from "../network.ts";
import type { Goods, View } from "../observe.ts";
import { certify } from "../operations.ts";
import { INSPECTOR, PRODUCTION } from "../orders.ts";
import { eventsOf, OK, type Step, type World } from "../world.ts";
import type { Violation } from "./oracle.ts";

/** A copy of the world in which any assessor that can has certified the maker's material. */
function withCertifiedMaterial(original: World): World {
  const world = original.fork();
  for (const { id } of world.view.stock("Maker").filter((it) => it.material === MATERIAL.class))
    ["Lab", "Cert"].some((by) => world.send(by, certify("lot", id, "PASS")) === OK);
  return world;
}

/** A maker that could have delivered keeps its bond. It does bear the risk of faulty goods, unless the buyer keeps them. */
function* checkBond({ world, order, victims, attacks }: Deal): Iterable<Violation> {
  const end = world.steps.findIndex((step) =>
    eventsOf([step], "order.paid").some((it) => it.order === order && it.what === "default"),
  );
  if (end < 0 || !victims.includes("Maker")) return;
  const steps = world.steps.slice(0, end);
  const earlier = attacks.filter((it) => it.before.steps.length <= end);
  // The honest parties do nothing while the attackers pause.
  if (earlier.some(({ before, after }) => after.now - before.now >= DAY)) return;
  const hasFault = (view: View) =>
    view
      .stock("Maker")
      .some((it) => view.warningsOn(it.id).length > 0 || it.defects.includes("a failed inspection"));
  const last = world.steps[end]?.before;
  const { status, units = [] } = last?.order(order) ?? {};
  const isKept = (it?: Goods) => it?.custodian === "Buyer" && it.defects.includes("a failed inspection");
  const cannotRepair = status === "READY" && units.some((it) => isKept(last?.goods.get(it)));
  if (!cannotRepair && steps.some((it) => hasFault(it.after))) return;
  const production = steps.find((it) => it.request?.label === PRODUCTION)?.request;
  const canProduce = (it: World) => production !== undefined && it.submit(production) === OK;
  const couldDeliver =
    steps.some((it) => it.after.order(order)?.status === "READY") ||
    earlier.some(
      ({ before, after }) =>
        canProduce(before.fork()) ||
        (canProduce(withCertifiedMaterial(before)) && !canProduce(withCertifiedMaterial(after))),
    );
  if (couldDeliver)
    yield { outcome: "a maker loses its bond because others kept it from shipping", details: order };
}

/** Whether a company on which the maker depends has acted, or a registrar has acted against one. */
function isInterference({ product, scenario, order, world }: Deal, step: Step): boolean {
  const { request, accepted, before } = step;
  const needed = ["Lab", "Std", before.assets.get(product)?.owner].filter((it) => it !== "Maker");
  if (request?.isMove && accepted.length > 0 && needed.includes(request.by)) return true;
  // A certificate is of use again once its issuer is back, so that suspension must last until the order exists.
  const isIssuerAway = ({ after }: Step) =>
    after.now >= step.after.now && after.order(order) !== undefined && after.isSuspended("Lab");
  // Nobody has work to do before the order exists.
  const parties = scenario.inspector === undefined ? ["Maker"] : ["Maker", INSPECTOR];
  const workers = step.after.order(order) === undefined ? [] : parties;
  return (
    eventsOf([step], "participant.suspended").some(
      ({ participant }) =>
        workers.includes(participant) || (participant === "Lab" && world.steps.some(isIssuerAway)),
    ) || eventsOf([step], "participant.withdrawn").some((it) => workers.includes(it.participant))
  );
}

/** A maker that starts work and never finishes owes its bond, unless another company has interfered since it committed. */
function* checkDefault(deal: Deal): Iterable<Violation> {
  const { order, world } = deal;
  const end = world.steps.findIndex(
    (step) =>
      step.before.order(order)?.status === "MAKING" &&
      eventsOf([step], "order.disputed").some((it) => it.order === order),
  );
  const committedAt = world.view.order(order)?.committedAt;
  if (end < 0 || committedAt === undefined || !deal.victims.includes("Buyer")) return;
  if (!world.steps.slice(0, end).some((it) => it.after.now >= committedAt && isInterference(deal, it)))
    yield {
      outcome: "a maker defaults without interference, and the buyer does not get the bond",
      details: order,
    };
}

/** The buyer has offered to pay for units that it had, and the maker to refund units that it had. */
function* checkAgreement({ world: { steps }, order, victims }: Deal): Iterable<Violation> {
  const at = steps.findIndex(
    ({ accepted, before }) =>
      accepted.some((it) => it.kind === "order.approve" && it["order"] === order) &&
      before.order(order)?.status !== "RULED",
  );
  const step = steps[at];
  if (step === undefined) return;
  for (const unit of step.before.order(order)?.units ?? []) {
    const isPaid = step.after.goods.get(unit)?.owner === "Buyer";
    const wasGivenBack = steps
      .slice(0, at)
      .some(
        (it) =>
          it.after.goods.get(unit)?.offeredTo === "Maker" && it.after.goods.get(unit)?.custodian === "Buyer",
      );
    if (victims.includes("Buyer") && isPaid && wasGivenBack)
      yield { outcome: "the buyer pays for a unit that it has given back", details: unit };
    if (victims.includes("Maker") && !isPaid && step.before.goods.get(unit)?.custodian !== "Maker")
      yield { outcome: "the maker refunds a unit that the buyer has since taken", details: unit };
  }
}

export function* orders(deal: Deal): Iterable<Violation> {
  yield* checkBond(deal);
  yield* checkDefault(deal);
  yield* checkAgreement(deal);
}
