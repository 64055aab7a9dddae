/**
 * settlement pays everyone in one step. The escrow pays the fund's share, the royalties, the kit fee and
 * the maker. The remainder is refunded to the buyer, so the holds always end empty.
 */
import { Amount, bytesToKey, type Id, type Nanos } from "@touchmark/core";
import { chainSpace } from "../../engine/genesis.ts";
import type { Context } from "../../engine/module.ts";
import type { Order, Ruling } from "../../records/orders.ts";
import type { Side } from "../../records/reputation.ts";
import { SINGLETON_KEY } from "../../store/keyspace.ts";
import { postRoyalties } from "../designs/royalty-split.ts";
import { postKitFee } from "../kits/fees.ts";
import { recordOrderOutcome } from "../reputation/counters.ts";
import { payUnits, voidUnit } from "../unit-lifecycle/transitions.ts";
import { paid, settled } from "./events.ts";
import { endOrder, holdBalance, includesId, payFromHold, refundHold } from "./lifecycle.ts";
import { bpsOf, type Division, dividePayment } from "./terms.ts";

/** The default outcome: every unit is paid for and the maker receives its full share. */
export const PAY_IN_FULL: Ruling = { voidUnits: [], buyerBps: 0, feeOnBuyerBps: 0, bondBps: 0 };

/** a third party blocked shipping, so no late penalty applies. */
function wasShippingBlocked({ dispute, shippedAt }: Order): boolean {
  return dispute !== undefined && shippedAt === undefined;
}

/** When the last of these units was tendered, or undefined if any has not been. */
function lastTenderTime({ tendered }: Order, units: Order["units"]): Nanos | undefined {
  const wanted = new Set(units.map(bytesToKey));
  // `tendered` is in chronological order.
  const matching = tendered.filter(({ unit }) => wanted.has(bytesToKey(unit)));
  return matching.length < units.length ? undefined : matching.at(-1)?.at;
}

/** Never refuses, because the terms were validated at placement. */
export function settle(ctx: Context, id: Id<"ordr">, ruling: Ruling): void {
  const order = endOrder(ctx, id, "SETTLED");
  const { terms, units } = order;
  const { voidUnits } = ruling;
  const payable = units.filter((unit) => !includesId(voidUnits, unit));
  // Void units do not make the others late. If all units are void, lateness is measured on all of them.
  const measured = payable.length === 0 ? units : payable;
  const tenderedAt = lastTenderTime(order, measured) ?? (wasShippingBlocked(order) ? terms.dueAt : ctx.now);
  const division = dividePayment(terms, { units: payable.length, tenderedAt }, ruling);
  payEscrow(ctx, order, division, payable.length);
  const forfeited = payBond(ctx, id, order, ruling);
  payUnits(ctx, payable, terms.buyer);
  // Void units that the buyer received are scrapped. The maker keeps the others and can regularise and sell
  // them.
  for (const unit of voidUnits) if (includesId(order.received, unit)) voidUnit(ctx, unit);
  updateReputation(ctx, order, { tenderedAt, isPaid: payable.length > 0 });
  const { buyer, maker, currency } = terms;
  const counts = { units: payable.length, voided: voidUnits.length };
  ctx.emit(settled, { order: id, buyer, maker, currency, ...counts, ...division, forfeited });
}

function payEscrow(ctx: Context, { terms, escrow }: Order, division: Division, units: number): void {
  const { table, kit, fee, maker } = terms;
  if (escrow === undefined) return;
  payFromHold(ctx, escrow, ctx.require(chainSpace, SINGLETON_KEY).fund, division.fund);
  postRoyalties(ctx, escrow, table, units);
  if (kit !== undefined) postKitFee(ctx, escrow, kit, fee, units);
  payFromHold(ctx, escrow, maker, division.earned);
  refundHold(ctx, escrow);
}

/** Pays an arbiter that ruled, even if the parties then agreed otherwise. Returns the forfeited bond. */
function payBond(ctx: Context, id: Id<"ordr">, order: Order, { feeOnBuyerBps, bondBps }: Ruling): Amount {
  const { terms, reserve, bond, ruling } = order;
  if (ruling !== undefined) {
    const { arbiterFee: amount, currency } = terms;
    const buyerPart = bpsOf(amount, feeOnBuyerBps);
    payFromHold(ctx, reserve, ruling.by, buyerPart);
    payFromHold(ctx, bond, ruling.by, Amount.of(amount - buyerPart));
    if (amount > 0) ctx.emit(paid, { order: id, payee: ruling.by, currency, amount, what: "arbiter" });
  }
  const forfeited = bpsOf(holdBalance(ctx, bond), bondBps);
  payFromHold(ctx, bond, terms.buyer, forfeited);
  refundHold(ctx, reserve);
  refundHold(ctx, bond);
  return forfeited;
}

/** The side that lost the ruling. A buyer cannot lose a dispute that it did not open. */
function loserOf(order: Order): Side | "nobody" | undefined {
  const { dispute, ruling } = order;
  if (ruling === undefined) return undefined;
  const { voidUnits, buyerBps, bondBps } = ruling.ruling;
  const isVoid = voidUnits.length > 0 && !wasShippingBlocked(order);
  if (isVoid || buyerBps > 0 || bondBps > 0) return "maker";
  return dispute?.by === undefined ? "nobody" : "buyer";
}

interface Outcome {
  readonly tenderedAt: bigint;
  /** Whether any unit was paid for. If not, the order does not count as completed. */
  readonly isPaid: boolean;
}

function updateReputation(ctx: Context, order: Order, { tenderedAt, isPaid }: Outcome): void {
  const { terms, dispute } = order;
  recordOrderOutcome(ctx, {
    maker: terms.maker,
    buyer: terms.buyer,
    value: terms.qty * terms.unitPrice,
    isSettled: isPaid,
    onTime: tenderedAt <= terms.dueAt,
    disputed: dispute !== undefined,
    ruledAgainst: loserOf(order),
  });
}
