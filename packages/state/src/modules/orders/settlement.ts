/**
 * an order is paid, in one step, through the whole chain of those who made it possible. Out of the escrow go
 * the fund's share, the royalties of the design and of all that it is derived from, the kit's fee, and what the maker has
 * earned; whatever is left is the buyer's. So nothing is paid twice and nothing is left over, whichever way it ends.
 */
import { Amount, bytesToKey, type Id, type Nanos } from "@touchmark/core";
import { chainSpace } from "../../engine/genesis.ts";
import type { Context } from "../../engine/module.ts";
import { ONLY_KEY } from "../../engine/versions.ts";
import { postRoyalties } from "../designs/royalties.ts";
import { postKitFee } from "../kits/fees.ts";
import { orderEnded } from "../reputation/counters.ts";
import type { Side } from "../reputation/records.ts";
import { payUnits, voidUnit } from "../units/ownership.ts";
import { giveBack, leftIn, post } from "./escrow.ts";
import { paid, settled } from "./events.ts";
import { endOrder, includesId } from "./lifecycle.ts";
import type { Order, Ruling } from "./records.ts";
import { type Division, divide, partOf } from "./terms.ts";

/** All units are paid for, and the maker gets all that is left of their price. */
export const AS_AGREED: Ruling = { voidUnits: [], buyerBps: 0, feeOnBuyerBps: 0, bondBps: 0 };

/** somebody else kept it from leaving: no days are counted, and what is the maker's fault the arbiter says. */
function isHeldUp({ dispute, shippedAt }: Order): boolean {
  return dispute !== undefined && shippedAt === undefined;
}

/** When the buyer could have had all of these units; none where it still couldn't. */
function tenderOf({ tendered }: Order, units: Order["units"]): Nanos | undefined {
  const wanted = new Set(units.map(bytesToKey));
  // In the order of their times.
  const there = tendered.filter(({ unit }) => wanted.has(bytesToKey(unit)));
  return there.length < units.length ? undefined : there.at(-1)?.at;
}

/** Nobody refuses here: what could go wrong was asked when the order was placed. */
export function settle(ctx: Context, id: Id<"ordr">, ruling: Ruling): void {
  const order = endOrder(ctx, id, "SETTLED");
  const { terms, units } = order;
  const { voidUnits } = ruling;
  const kept = units.filter((unit) => !includesId(voidUnits, unit));
  // What is lost or void makes nothing else late; where all of it is, it still came when it came.
  const judged = kept.length === 0 ? units : kept;
  const tenderedAt = tenderOf(order, judged) ?? (isHeldUp(order) ? terms.dueAt : ctx.now);
  const division = divide(terms, { units: kept.length, tenderedAt }, ruling);
  payEscrow(ctx, order, division, kept.length);
  const forfeited = payBond(ctx, id, order, ruling);
  payUnits(ctx, kept, terms.buyer);
  // What the buyer has is worth nothing to anybody now; the rest stays the maker's, who may pay for it and sell it.
  for (const unit of voidUnits) if (includesId(order.received, unit)) voidUnit(ctx, unit);
  noteEnd(ctx, order, { tenderedAt, isPaid: kept.length > 0 });
  const { buyer, maker, currency } = terms;
  const counts = { units: kept.length, voided: voidUnits.length };
  ctx.emit(settled, { order: id, buyer, maker, currency, ...counts, ...division, forfeited });
}

function payEscrow(ctx: Context, { terms, escrow }: Order, division: Division, units: number): void {
  const { table, kit, fee, maker } = terms;
  if (escrow === undefined) return;
  post(ctx, escrow, ctx.need(chainSpace, ONLY_KEY).fund, division.fund);
  postRoyalties(ctx, escrow, table, units);
  if (kit !== undefined) postKitFee(ctx, escrow, kit, fee, units);
  post(ctx, escrow, maker, division.earned);
  giveBack(ctx, escrow);
}

/** The arbiter who ruled is paid, whoever settles afterwards. Gives what the buyer gets of the bond. */
function payBond(ctx: Context, id: Id<"ordr">, order: Order, { feeOnBuyerBps, bondBps }: Ruling): Amount {
  const { terms, reserve, bond, ruling } = order;
  if (ruling !== undefined) {
    const { arbiterFee: amount, currency } = terms;
    const ofBuyer = partOf(amount, feeOnBuyerBps);
    post(ctx, reserve, ruling.by, ofBuyer);
    post(ctx, bond, ruling.by, Amount.of(amount - ofBuyer));
    if (amount > 0) ctx.emit(paid, { order: id, payee: ruling.by, currency, amount, what: "arbiter" });
  }
  const forfeited = partOf(leftIn(ctx, bond), bondBps);
  post(ctx, bond, terms.buyer, forfeited);
  giveBack(ctx, reserve);
  giveBack(ctx, bond);
  return forfeited;
}

/** What the arbiter said, whatever both agree on afterwards. Of a dispute that a seal began, the buyer loses nothing. */
function loserOf(order: Order): Side | "nobody" | undefined {
  const { dispute, ruling } = order;
  if (ruling === undefined) return undefined;
  const { voidUnits, buyerBps, bondBps } = ruling.ruling;
  const isVoid = voidUnits.length > 0 && !isHeldUp(order);
  if (isVoid || buyerBps > 0 || bondBps > 0) return "maker";
  return dispute?.by === undefined ? "nobody" : "buyer";
}

interface End {
  readonly tenderedAt: bigint;
  /** Whether any unit was: who agree that there is nothing to pay for have completed nothing. */
  readonly isPaid: boolean;
}

function noteEnd(ctx: Context, order: Order, { tenderedAt, isPaid }: End): void {
  const { terms, dispute } = order;
  orderEnded(ctx, {
    maker: terms.maker,
    buyer: terms.buyer,
    value: terms.qty * terms.unitPrice,
    isSettled: isPaid,
    onTime: tenderedAt <= terms.dueAt,
    disputed: dispute !== undefined,
    ruledAgainst: loserOf(order),
  });
}
