/**
 * R-1, R-3 … R-5 once more: what requests for quotes and their bids hold, who wins, and who gets what of the others'
 * deposits. How far a request is on its way is believed, as it is told.
 */

import type { Named } from "../../../src/engine/registry.ts";
import { type Bid, bids, type Rfq, rfqs } from "../../../src/records/rfqs.ts";
import type { Offered } from "./book.ts";
import { show } from "./names.ts";
import { type Followed, found, leftIn, passOn, payOut, release, type Stake, stake } from "./stakes.ts";

/** An order that came of a bid: its money is that of the request and of the bid. */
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

function needRfq({ leaves, faults }: Followed, id: string): Rfq | undefined {
  const rfq = found(leaves.all(rfqs), id);
  if (rfq === undefined) faults.push(`request ${id} isn't there`);
  return rfq;
}

function needBid({ leaves, faults }: Followed, id: string): Bid | undefined {
  const bid = found(leaves.all(bids), id);
  if (bid === undefined) faults.push(`bid ${id} isn't there`);
  return bid;
}

/** Which bid an order came of, if it came of one. */
export function awardOf(at: Followed, order: string): Award | undefined {
  const event = at.events.find((it) => it.kind === "rfq.bidEnded" && show(it["order"]) === order);
  if (event === undefined) return undefined;
  const [rfqOf, id] = [show(event["rfq"]), show(event["bid"])];
  const [rfq, bid] = [needRfq(at, rfqOf), needBid(at, id)];
  if (rfq === undefined || bid === undefined) return undefined;
  return { budget: stakeOfRfq(rfqOf, rfq, "budget"), deposit: stakeOfBid(id, bid, rfq) };
}

/** for the dearest order that may come of it. */
function mostOf({ agreement, maxUnitPrice }: Rfq): bigint {
  const { qty, inspectionFee, lines, arbiterFee } = agreement;
  const fees = [inspectionFee, arbiterFee, ...lines.map((it) => it.amount)];
  return fees.reduce((sum, it) => sum + BigInt(it), BigInt(qty) * BigInt(maxUnitPrice));
}

/** the lower price, then the earlier nanosecond, then the id. */
function isBetter(a: Offered, b: Offered): boolean {
  if (a.price === undefined || b.price === undefined) return a.price !== undefined;
  if (a.price !== b.price) return a.price < b.price;
  return a.at === b.at ? a.id < b.id : a.at < b.at;
}

function waitingFor(at: Followed, rfq: string): readonly Offered[] {
  return [...at.deed.book.bids.values()]
    .filter((it) => it.rfq === rfq)
    .sort((a, b) => (a.id < b.id ? -1 : 1));
}

/** A price, a better one, or the digest of one. What was sealed keeps the time of its digest. */
function offer(at: Followed, event: Named, id: string, rfq: Rfq): void {
  const { deed } = at;
  const before = deed.book.bids.get(id);
  const price = event["unitPrice"] === undefined ? undefined : BigInt(String(event["unitPrice"]));
  const bid = needBid(at, id);
  if (bid === undefined) return;
  if (before === undefined) stake(deed, stakeOfBid(id, bid, rfq), BigInt(rfq.agreement.bond));
  const isOpened = before !== undefined && before.price === undefined;
  deed.book.bids.set(id, { id, rfq: show(event["rfq"]), price, at: isOpened ? before.at : deed.now });
}

function endBid(at: Followed, event: Named, id: string, rfq: Rfq): void {
  const { deed, faults, fund } = at;
  const bid = needBid(at, id);
  const offered = deed.book.bids.get(id);
  if (bid === undefined || offered === undefined) return;
  const deposit = stakeOfBid(id, bid, rfq);
  if (event["status"] === "RETURNED") release(deed, deposit);
  if (event["status"] === "FORFEITED") payOut(deed, deposit, fund, leftIn(deed, deposit));
  deed.book.bids.delete(id);
  if (event["status"] !== "AWARDED" || rfq.chooseBy !== undefined) return;
  for (const other of waitingFor(at, offered.rfq))
    if (isBetter(other, offered)) faults.push(`R-3 bid ${id} won, and ${other.id} is better`);
}

/** the buyer's deposit in equal parts; what doesn't divide goes to those that stand first. */
function compensate(at: Followed, event: Named, id: string, rfq: Rfq): void {
  const { deed, faults } = at;
  const waiting = waitingFor(at, id);
  const [all, count] = [BigInt(rfq.agreement.bond), BigInt(waiting.length)];
  const place = BigInt(waiting.findIndex((it) => it.id === show(event["bid"])));
  const share = count === 0n ? 0n : all / count + (place < all % count ? 1n : 0n);
  if (place < 0n || show(event["amount"]) !== String(share))
    faults.push(
      `R-5 request ${id}: ${show(event["amount"])} to ${show(event["bid"])}, and should be ${share}`,
    );
  payOut(deed, stakeOfRfq(id, rfq, "deposit"), show(event["bidder"]), share);
}

export function followRfq(at: Followed, event: Named): void {
  const id = show(event["rfq"]);
  const rfq = needRfq(at, id);
  if (rfq === undefined) return;
  const [budget, deposit] = [stakeOfRfq(id, rfq, "budget"), stakeOfRfq(id, rfq, "deposit")];
  switch (event.kind) {
    case "rfq.published":
      stake(at.deed, budget, mostOf(rfq));
      stake(at.deed, deposit, BigInt(rfq.agreement.bond));
      return;
    case "rfq.committed":
    case "rfq.quoted":
      offer(at, event, show(event["bid"]), rfq);
      return;
    case "rfq.bidEnded":
      endBid(at, event, show(event["bid"]), rfq);
      return;
    case "rfq.compensated":
      compensate(at, event, id, rfq);
      return;
    case "rfq.statusChanged":
      if (event["until"] !== undefined) return;
      release(at.deed, budget);
      release(at.deed, deposit);
      return;
    default:
      at.faults.push(`${event.kind} isn't known here`);
  }
}

/** Money of a request and a bid becomes that of their order. */
export function passToOrder(
  { deed }: Followed,
  { budget, deposit }: Award,
  order: Readonly<Record<"escrow" | "reserve" | "bond", readonly [Stake, bigint]>>,
): void {
  passOn(deed, budget, ...order.escrow);
  passOn(deed, budget, ...order.reserve);
  passOn(deed, deposit, ...order.bond);
}
