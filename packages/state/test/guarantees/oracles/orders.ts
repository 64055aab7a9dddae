/** Part of guarantee 1: what a party to an escrow order loses without an arbiter's ruling. */
import { DAY } from "@touchmark/core";
import type { Deal } from "../deal.ts";
import type { View } from "../observe.ts";
import { PRODUCTION } from "../orders.ts";
import { eventsOf, OK } from "../world.ts";
import type { Violation } from "./oracle.ts";

/** A maker that could have delivered keeps its bond. It does bear the risk of goods that are reported as faulty. */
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
  if (steps.some((it) => hasFault(it.after))) return;
  const production = steps.find((it) => it.request?.label === PRODUCTION)?.request;
  const couldDeliver =
    steps.some((it) => it.after.order(order)?.status === "READY") ||
    (production !== undefined && earlier.some((it) => it.before.fork().submit(production) === OK));
  if (couldDeliver)
    yield { outcome: "a maker loses its bond because others kept it from shipping", details: order };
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
  yield* checkAgreement(deal);
}
