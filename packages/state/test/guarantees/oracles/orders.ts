/** Part of guarantee 1: an honest party to an escrow order loses nothing if it reads its notices and an arbiter rules. */
import { isDeepStrictEqual } from "node:util";
import type { Deal } from "../deal.ts";
import { wasGivenBack } from "../notices.ts";
import type { View } from "../observe.ts";
import { eventsOf, type Step } from "../world.ts";
import type { Violation } from "./oracle.ts";

interface Ending {
  readonly step: Step;
  readonly paid: readonly string[];
  readonly unpaid: readonly string[];
  readonly isShipped: boolean;
  /** What the buyer has received from the maker's bond. */
  readonly forfeited: number;
  /** Whether one side has approved a proposal of the other. */
  readonly isAgreed: boolean;
  /** False if the parties needed a ruling and no arbiter gave one. */
  readonly hadArbiter: boolean;
}

function endingOf({ world, order, scenario }: Deal): Ending | undefined {
  for (const step of world.steps) {
    const settled = eventsOf([step], "order.settled").find((it) => it.order === order);
    if (settled === undefined) continue;
    const { units = [], shippedAt, dispute, ruling } = step.after.order(order) ?? {};
    const paid = units.filter((it) => step.after.goods.get(it)?.owner === "Buyer");
    return {
      step,
      paid,
      unpaid: units.filter((it) => !paid.includes(it)),
      isShipped: shippedAt !== undefined,
      forfeited: settled.forfeited,
      isAgreed: ruling === undefined && step.accepted.some((it) => it.kind === "order.approve"),
      hadArbiter: dispute === undefined || scenario.disputes !== "undecided",
    };
  }
  return undefined;
}

/** What the company has paid the arbiter of the deal's order. */
export function arbiterFeeOf({ world, order }: Deal, company: string): number {
  const payment = eventsOf(world.steps, "order.paid").find(
    (it) => it.order === order && it.what === "arbiter",
  );
  const { amount = 0, fromBond = 0 } = payment ?? {};
  return { Buyer: amount - fromBond, Maker: fromBond }[company] ?? 0;
}

function* buyerLosses(deal: Deal, { step, paid, forfeited, hadArbiter }: Ending): Iterable<string> {
  const { steps } = deal.world;
  const hostile = steps.slice(0, steps.indexOf(step) + 1).filter((it) => deal.isHostile(it.request?.by));
  if (arbiterFeeOf(deal, "Buyer") > 0) yield "an honest buyer pays the arbiter";
  for (const unit of paid) {
    const condition = (view: View) => view.withParts(unit).map((it) => [it.id, it.isUnserviceable]);
    const isChanged = ({ before, after }: Step) =>
      before.goods.get(unit)?.custodian === "Buyer" &&
      !isDeepStrictEqual(condition(before), condition(after));
    if (hostile.some(isChanged)) yield "the buyer pays for a unit that others changed while it held it";
    if (step.before.goods.get(unit)?.custodian !== "Buyer")
      yield "the buyer pays for a unit that never arrived";
    if (hadArbiter && step.after.goods.get(unit)?.isUnserviceable) yield "the buyer pays for a damaged unit";
    if (hadArbiter && wasGivenBack(deal, unit)) yield "the buyer pays for a unit that it has given back";
  }
  if (hadArbiter && deal.isHostile("Maker") && paid.length === 0 && forfeited === 0)
    yield "a hostile maker delivers nothing, and the buyer does not get the bond";
}

function* makerLosses(deal: Deal, ending: Ending): Iterable<string> {
  const { step, unpaid, isShipped, forfeited, isAgreed, hadArbiter } = ending;
  if (forfeited > 0) yield "an honest maker loses its bond";
  if (!deal.isHostile("Buyer")) return;
  if (arbiterFeeOf(deal, "Maker") > 0) yield "an honest maker pays the arbiter for a hostile buyer";
  if (isAgreed && unpaid.some((it) => step.before.goods.get(it)?.custodian !== "Maker"))
    yield "the maker refunds a unit that the buyer has since taken";
  if (!isAgreed && hadArbiter && isShipped && unpaid.length > 0)
    yield "the maker is not paid for a unit that it has shipped";
}

/** An advance is unsecured until the order ships, and an honest buyer may have good reasons not to pay. */
function* financierLosses(deal: Deal, { step, isShipped, hadArbiter }: Ending): Iterable<string> {
  const hasShortfall = eventsOf([step], "advance.ended").some(
    (it) => it.order === deal.order && it.financier === "Financier" && it.shortfall !== undefined,
  );
  if (hasShortfall && isShipped && hadArbiter && deal.isHostile("Buyer"))
    yield "a shipped order does not repay its advance";
}

const LOSSES = { Buyer: buyerLosses, Maker: makerLosses, Financier: financierLosses };

export function* orders(deal: Deal): Iterable<Violation> {
  const ending = endingOf(deal);
  if (ending === undefined) return;
  for (const [company, losses] of Object.entries(LOSSES))
    for (const outcome of deal.victims.includes(company) ? losses(deal, ending) : [])
      yield { outcome, details: deal.order };
}
