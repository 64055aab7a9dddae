/** RW-7, RW-8: the oracle's model of the bonus for early bids. It computes each amount from the times it observed. */
import type { Named } from "../../../../src/engine/registry.ts";
import type { Rfq } from "../../../../src/modules/trade/rfq-records.ts";
import { type Order, orderBonuses } from "../../../../src/records/orders.ts";
import { show } from "../encoding.ts";
import {
  type Execution,
  findById,
  leftIn,
  moveStake,
  payOut,
  release,
  type Stake,
  stake,
} from "../stakes.ts";

function stakeOfRfq(id: string, { buyer, agreement, bonus }: Rfq): Stake {
  return { entity: id, part: "bonus", payer: show(buyer), currency: agreement.currency, hold: bonus?.hold };
}

function stakeOfOrder({ state }: Execution, id: string, payer: Uint8Array, currency: string): Stake {
  return {
    entity: id,
    part: "bonus",
    payer: show(payer),
    currency,
    hold: findById(state.all(orderBonuses), id)?.hold,
  };
}

/** Holds the bonus of the operation that caused this `rfq.published` event. */
export function holdBonus({ ctx, ops, events }: Execution, published: Named, rfq: Rfq): void {
  const position = events.filter((it) => it.kind === "rfq.published").indexOf(published);
  const op = ops.filter((it) => it.kind === "rfq.publish")[position];
  if (op?.bonus === undefined) return;
  const id = show(published["rfq"]);
  stake(ctx, stakeOfRfq(id, rfq), BigInt(op.bonus));
  ctx.model.biddingPeriods.set(id, { from: ctx.now, to: op.closesAt });
}

/** Moves the part that a bid at `at` has earned to its order. */
export function passBonus(execution: Execution, id: string, rfq: Rfq, at: bigint, order: string): void {
  const { ctx } = execution;
  const period = ctx.model.biddingPeriods.get(id);
  if (period === undefined || at > period.to) return;
  const [held, length] = [stakeOfRfq(id, rfq), period.to - period.from];
  // Rounding the lost part up rounds the earned part down.
  const lost = (leftIn(ctx, held) * (at - period.from) + length - 1n) / length;
  moveStake(
    ctx,
    held,
    stakeOfOrder(execution, order, rfq.buyer, rfq.agreement.currency),
    leftIn(ctx, held) - lost,
  );
}

export function releaseBonus({ ctx }: Execution, id: string, rfq: Rfq): void {
  release(ctx, stakeOfRfq(id, rfq));
}

/** Pays the maker for `units` units, less the buyer's share, and returns the rest. A cancelled order has no units. */
export function settleBonus(
  execution: Execution,
  id: string,
  { terms }: Order,
  units: bigint,
  buyerBps: bigint,
): void {
  const { ctx, events, violations } = execution;
  const held = stakeOfOrder(execution, id, terms.buyer, terms.currency);
  const share = (leftIn(ctx, held) * units) / BigInt(terms.quantity);
  const expected = share - (share * buyerBps + 5_000n) / 10_000n;
  payOut(ctx, held, show(terms.maker), expected);
  release(ctx, held);
  const reported =
    events.find((it) => it.kind === "order.bonusPaid" && show(it["order"]) === id)?.["amount"] ?? 0;
  if (show(reported) !== show(expected))
    violations.push(`RW-8 order ${id}: bonus is ${show(reported)}, expected ${expected}`);
}
