/**
 * the oracle's model of budgets, deposits and winners of requests for quotes. It takes
 * status changes from the events.
 */

import type { Named } from "../../../../src/engine/registry.ts";
import { type Bid, bids, type Rfq, rfqs } from "../../../../src/modules/trade/rfq-records.ts";
import { show } from "../encoding.ts";
import type { ModelBid } from "../model.ts";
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
import { holdBonus, passBonus, releaseBonus } from "./bid-bonus.ts";

/** The holds that fund an order created from a winning bid. */
export interface Award {
  readonly budget: Stake;
  readonly deposit: Stake;
}

function stakeOfRfq(
  id: string,
  { buyer, agreement, budget, deposit }: Rfq,
  part: "budget" | "deposit",
): Stake {
  const hold = part === "budget" ? budget : deposit;
  return { entity: id, part, payer: show(buyer), currency: agreement.currency, hold };
}

function stakeOfBid(id: string, { bidder, deposit }: Bid, { agreement }: Rfq): Stake {
  return { entity: id, part: "deposit", payer: show(bidder), currency: agreement.currency, hold: deposit };
}

function requireRfq({ state, violations }: Execution, id: string): Rfq | undefined {
  const rfq = findById(state.all(rfqs), id);
  if (rfq === undefined) violations.push(`request ${id} does not exist`);
  return rfq;
}

function requireBid({ state, violations }: Execution, id: string): Bid | undefined {
  const bid = findById(state.all(bids), id);
  if (bid === undefined) violations.push(`bid ${id} does not exist`);
  return bid;
}

/** The award behind an order, if the order came from a bid. */
export function awardOf(execution: Execution, order: string): Award | undefined {
  const event = execution.events.find((it) => it.kind === "rfq.bidEnded" && show(it["order"]) === order);
  if (event === undefined) return undefined;
  const [rfqId, id] = [show(event["rfq"]), show(event["bid"])];
  const [rfq, bid] = [requireRfq(execution, rfqId), requireBid(execution, id)];
  if (rfq === undefined || bid === undefined) return undefined;
  return { budget: stakeOfRfq(rfqId, rfq, "budget"), deposit: stakeOfBid(id, bid, rfq) };
}

/** the cost of the most expensive possible order. */
function maxCost({ agreement, maxUnitPrice }: Rfq): bigint {
  const { quantity, inspectionFee, lines, arbiterFee } = agreement;
  const fees = [inspectionFee, arbiterFee, ...lines.map((it) => it.amount)];
  return fees.reduce((sum, it) => sum + BigInt(it), BigInt(quantity) * BigInt(maxUnitPrice));
}

/** bids rank by price, then time, then id. */
function isBetter(a: ModelBid, b: ModelBid): boolean {
  if (a.price === undefined || b.price === undefined) return a.price !== undefined;
  if (a.price !== b.price) return a.price < b.price;
  return a.at === b.at ? a.id < b.id : a.at < b.at;
}

function liveBids(execution: Execution, rfq: string): readonly ModelBid[] {
  return [...execution.ctx.model.bids.values()]
    .filter((it) => it.rfq === rfq)
    .sort((a, b) => (a.id < b.id ? -1 : 1));
}

/** Records a quote or a commitment. A revealed bid keeps the time of its commitment. */
function recordBid(execution: Execution, event: Named, id: string, rfq: Rfq): void {
  const { ctx } = execution;
  const before = ctx.model.bids.get(id);
  const price = event["unitPrice"] === undefined ? undefined : BigInt(String(event["unitPrice"]));
  const bid = requireBid(execution, id);
  if (bid === undefined) return;
  if (before === undefined) stake(ctx, stakeOfBid(id, bid, rfq), BigInt(rfq.agreement.bond));
  const isReveal = before !== undefined && before.price === undefined;
  ctx.model.bids.set(id, { id, rfq: show(event["rfq"]), price, at: isReveal ? before.at : ctx.now });
}

function endBid(execution: Execution, event: Named, id: string, rfq: Rfq): void {
  const { ctx, violations, fund } = execution;
  const bid = requireBid(execution, id);
  const modelBid = ctx.model.bids.get(id);
  if (bid === undefined || modelBid === undefined) return;
  const deposit = stakeOfBid(id, bid, rfq);
  if (event["status"] === "RETURNED") release(ctx, deposit);
  if (event["status"] === "FORFEITED") payOut(ctx, deposit, fund, leftIn(ctx, deposit));
  ctx.model.bids.delete(id);
  if (event["status"] === "AWARDED")
    passBonus(execution, modelBid.rfq, rfq, modelBid.at, show(event["order"]));
  if (event["status"] !== "AWARDED" || rfq.chooseBy !== undefined) return;
  for (const other of liveBids(execution, modelBid.rfq))
    if (isBetter(other, modelBid)) violations.push(`R-3 bid ${id} won, but bid ${other.id} is better`);
}

/** splits the buyer's deposit equally between bidders. The remainder goes to the lowest bid ids. */
function compensate(execution: Execution, event: Named, id: string, rfq: Rfq): void {
  const { ctx, violations } = execution;
  const bidders = liveBids(execution, id);
  const [all, count] = [BigInt(rfq.agreement.bond), BigInt(bidders.length)];
  const index = BigInt(bidders.findIndex((it) => it.id === show(event["bid"])));
  const share = count === 0n ? 0n : all / count + (index < all % count ? 1n : 0n);
  if (index < 0n || show(event["amount"]) !== String(share))
    violations.push(
      `R-5 request ${id}: paid ${show(event["amount"])} to ${show(event["bid"])}, expected ${share}`,
    );
  payOut(ctx, stakeOfRfq(id, rfq, "deposit"), show(event["bidder"]), share);
}

export function followRfq(execution: Execution, event: Named): void {
  const id = show(event["rfq"]);
  const rfq = requireRfq(execution, id);
  if (rfq === undefined) return;
  const [budget, deposit] = [stakeOfRfq(id, rfq, "budget"), stakeOfRfq(id, rfq, "deposit")];
  switch (event.kind) {
    case "rfq.published":
      stake(execution.ctx, budget, maxCost(rfq));
      stake(execution.ctx, deposit, BigInt(rfq.agreement.bond));
      holdBonus(execution, event, rfq);
      return;
    case "rfq.committed":
    case "rfq.quoted":
      recordBid(execution, event, show(event["bid"]), rfq);
      return;
    case "rfq.bidEnded":
      endBid(execution, event, show(event["bid"]), rfq);
      return;
    case "rfq.compensated":
      compensate(execution, event, id, rfq);
      return;
    case "rfq.statusChanged":
      if (event["until"] !== undefined) return;
      release(execution.ctx, budget);
      release(execution.ctx, deposit);
      releaseBonus(execution, id, rfq);
      return;
    default:
      execution.violations.push(`unknown event ${event.kind}`);
  }
}

/** Moves the request's budget and the bid's deposit to the new order. */
export function passToOrder(
  { ctx }: Execution,
  { budget, deposit }: Award,
  order: Readonly<Record<"escrow" | "reserve" | "bond", readonly [Stake, bigint]>>,
): void {
  moveStake(ctx, budget, ...order.escrow);
  moveStake(ctx, budget, ...order.reserve);
  moveStake(ctx, deposit, ...order.bond);
}
