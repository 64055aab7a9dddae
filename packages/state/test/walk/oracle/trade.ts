/**
 * once more: what orders hold, and who gets it. How far an order is on its way is believed, as it is told;
 * what that means for everybody's money is computed here, from its terms.
 */

import type { Named } from "../../../src/engine/registry.ts";
import type { Op } from "../../../src/modules/all.ts";
import { type Order, offers, orders, type Ruling } from "../../../src/records/orders.ts";
import type { Deal } from "./book.ts";
import { endTask, payFee, payRoyalties } from "./jobs.ts";
import { show } from "./names.ts";
import { awardOf, passToOrder } from "./rfqs.ts";
import { settlement } from "./settlement.ts";
import { type Followed, found, holdOf, leftIn, payOut, release, type Stake, stake } from "./stakes.ts";

const NOTHING: Ruling = { voidUnits: [], buyerBps: 0, feeOnBuyerBps: 0, bondBps: 0 };

const PARTS = ["escrow", "reserve", "bond"] as const;
type Part = (typeof PARTS)[number];

function stakeOf(id: string, order: Order, part: Part): Stake {
  const { buyer, maker, currency } = order.terms;
  return { entity: id, part, payer: show(part === "bond" ? maker : buyer), currency, hold: order[part] };
}

/** What each unit owes, as it was pinned: whatever is paid later is paid by this. */
function dealOf({ terms }: Order): Deal {
  const { version, currency, table, kit, fee } = terms;
  const rows = table.map((it) => [show(it.version), BigInt(it.amount)] as const);
  return { version: show(version), currency, table: new Map(rows), kit: kit && show(kit), fee: BigInt(fee) };
}

/** Whoever ended a job by its own word has done so in the book already. */
export function followJobsEnd({ deed }: Followed, event: Named): void {
  const job = show(event["job"]);
  if (event.kind === "job.aborted" && deed.book.alarms.has(`job.overdue ${job}`)) endTask(deed, job);
}

function place(at: Followed, event: Named, id: string, order: Order): void {
  const { deed, leaves } = at;
  const { terms } = order;
  const escrow = BigInt(String(event["escrow"]));
  const [reserve, bond] = [BigInt(terms.arbiterFee), BigInt(terms.bond)];
  const stakes = {
    escrow: [stakeOf(id, order, "escrow"), escrow],
    reserve: [stakeOf(id, order, "reserve"), reserve],
    bond: [stakeOf(id, order, "bond"), bond],
  } as const;
  const award = awardOf(at, id);
  if (award === undefined) {
    stake(deed, ...stakes.escrow);
    stake(deed, ...stakes.reserve);
    const offer = found(leaves.all(offers), show(event["offer"]));
    if (offer?.firm === true) stake(deed, ...stakes.bond);
  } else passToOrder(at, award, stakes);
  deed.book.prices.set(id, escrow);
  deed.book.deals.set(id, dealOf(order));
}

function amend({ deed }: Followed, event: Named, id: string, order: Order): void {
  const [before, after] = [deed.book.prices.get(id) ?? 0n, BigInt(String(event["escrow"]))];
  const escrow = stakeOf(id, order, "escrow");
  deed.book.prices.set(id, after);
  if (after > before) stake(deed, escrow, after - before);
  else payOut(deed, escrow, escrow.payer, before - after);
}

/** by time the bond is the buyer's; by both their words it goes back. */
function cancel({ deed }: Followed, id: string, order: Order): void {
  const bond = stakeOf(id, order, "bond");
  if (deed.acting === undefined) payOut(deed, bond, show(order.terms.buyer), leftIn(deed, bond));
  for (const part of PARTS) release(deed, stakeOf(id, order, part));
}

function rulingOf(ops: readonly Op[], id: string, { ruling }: Order): Ruling {
  for (const op of ops) {
    if (op.kind !== "order.approve" || show(op.order) !== id) continue;
    if (op.proposal.kind === "settle") return op.proposal.ruling;
  }
  return ruling?.ruling ?? NOTHING;
}

function sharesOf({ deed, ops, events }: Followed, id: string, order: Order, units: bigint) {
  const { terms } = order;
  const { buyerBps, feeOnBuyerBps, bondBps } = rulingOf(ops, id, order);
  const deal = {
    unitPrice: BigInt(terms.unitPrice),
    fundBps: BigInt(terms.fundBps),
    table: terms.table.map((it) => BigInt(it.amount)),
    fee: BigInt(terms.fee),
    dueAt: terms.dueAt,
    lateBpsPerDay: BigInt(terms.lateBpsPerDay),
    lateCapBps: BigInt(terms.lateCapBps),
    arbiterFee: BigInt(terms.arbiterFee),
    bond: BigInt(terms.bond),
  };
  const isHeldUp = order.dispute !== undefined && order.shippedAt === undefined;
  // What was paid for by this deed, and since when the buyer could have had it.
  const kept = events.filter((it) => it.kind === "unit.paid").map((it) => show(it["unit"]));
  const times = order.tendered.filter(({ unit }) => kept.includes(show(unit))).map(({ at }) => BigInt(at));
  const isWhole = BigInt(times.length) === units && units > 0n;
  const tenderedAt = isWhole ? times.reduce((a, b) => (a > b ? a : b)) : undefined;
  return settlement(deal, units, tenderedAt ?? (isHeldUp ? terms.dueAt : deed.now), {
    buyerBps: BigInt(buyerBps),
    feeOnBuyerBps: BigInt(feeOnBuyerBps),
    bondBps: BigInt(bondBps),
    isRuled: order.ruling !== undefined,
  });
}

function settle(at: Followed, event: Named, id: string, order: Order): void {
  const { deed, faults, fund } = at;
  const { terms, ruling } = order;
  const units = BigInt(String(event["units"]));
  const shares = sharesOf(at, id, order, units);
  for (const name of ["gross", "fund", "royalties", "kitFee", "penalty", "earned", "forfeited"] as const)
    if (show(event[name]) !== show(shares[name]))
      faults.push(`A-9 order ${id}: ${name} is ${show(event[name])} and should be ${shares[name]}`);
  const [escrow, reserve, bond] = PARTS.map((part) => stakeOf(id, order, part)) as [Stake, Stake, Stake];
  const owed = dealOf(order);
  payOut(deed, escrow, fund, shares.fund);
  payRoyalties(deed, holdOf(deed, escrow), owed.table, units);
  payFee(deed.book, holdOf(deed, escrow), owed, units);
  payOut(deed, escrow, show(terms.maker), shares.earned);
  const judge = ruling === undefined ? "" : show(ruling.by);
  payOut(deed, reserve, judge, shares.arbiterByBuyer);
  payOut(deed, bond, judge, shares.arbiter - shares.arbiterByBuyer);
  payOut(deed, bond, show(terms.buyer), shares.forfeited);
  for (const it of [escrow, reserve, bond]) release(deed, it);
}

/** What an event tells of an order, done to its money. */
export function followOrder(at: Followed, event: Named): void {
  const { deed, leaves, faults } = at;
  const id = show(event["order"]);
  const order = found(leaves.all(orders), id);
  if (order === undefined) {
    faults.push(`order ${id} isn't there`);
    return;
  }
  if (event.kind === "order.placed") place(at, event, id, order);
  if (event.kind === "order.amended") amend(at, event, id, order);
  if (event.kind === "order.settled") settle(at, event, id, order);
  if (event.kind === "order.paid" && event["what"] !== "arbiter")
    payOut(deed, stakeOf(id, order, "escrow"), show(event["payee"]), BigInt(String(event["amount"])));
  if (event.kind !== "order.statusChanged") return;
  if (event["status"] === "ACCEPTED") stake(deed, stakeOf(id, order, "bond"), BigInt(order.terms.bond));
  if (event["status"] === "CANCELLED") cancel(at, id, order);
}
