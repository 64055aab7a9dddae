/** What terms come to in money and time: arithmetic over an agreement, without the state. */
import { Amount, addNanos, DAY, type Nanos, type ValueOf } from "@touchmark/core";
import { refuse } from "../../engine/refusal.ts";
import { split } from "../../engine/split.ts";
import { BPS } from "../designs/records.ts";
import { tableCost } from "../designs/royalties.ts";
import { addAmounts, timesAmount } from "../payments/money.ts";
import type { line, Ruling, Terms } from "./records.ts";

type Line = ValueOf<typeof line>;

function linesCost(lines: readonly Line[]): Amount {
  return lines.reduce((sum, { amount }) => addAmounts(sum, amount), Amount.of(0));
}

/** E: what the buyer's escrow has when the order is placed. */
export function escrowOf({
  qty,
  unitPrice,
  inspectionFee,
  lines,
}: Pick<Terms, "qty" | "unitPrice" | "inspectionFee" | "lines">): Amount {
  return addAmounts(timesAmount(unitPrice, qty), addAmounts(inspectionFee, linesCost(lines)));
}

/** When an order fails that isn't shipped, and comes before the arbiter when it isn't delivered. */
export function failBy({ dueAt, lateMax }: Pick<Terms, "dueAt" | "lateMax">): Nanos {
  return addNanos(dueAt, lateMax);
}

/** The least price at which a unit pays all that it owes; what is above it is the maker's. */
export function leastPriceMet({
  unitPrice,
  table,
  fee,
  fundBps,
}: Pick<Terms, "unitPrice" | "table" | "fee" | "fundBps">): boolean {
  // Rounded up for each unit, so that it holds for any number of them, whichever way the fund's share is rounded.
  const fund = (BigInt(unitPrice) * BigInt(fundBps) + BigInt(BPS - 1)) / BigInt(BPS);
  return BigInt(tableCost(table)) + BigInt(fee) + fund <= BigInt(unitPrice);
}

/** How much of an amount so many basis points are; a tie goes to the part. */
export function partOf(amount: Amount, bps: number): Amount {
  const [part] = split(amount, [
    { name: "part", weight: bps },
    { name: "rest", weight: BPS - bps },
  ]);
  return part?.amount ?? refuse("OVERFLOW");
}

/** What the units' price comes to. The buyer gets back whatever of the escrow isn't in here. */
export interface Division {
  readonly gross: Amount;
  readonly fund: Amount;
  readonly royalties: Amount;
  readonly kitFee: Amount;
  readonly penalty: Amount;
  readonly earned: Amount;
}

interface Delivered {
  /** Units that are paid for: those that are there, and not void. */
  readonly units: number;
  /** When the buyer could have had them. */
  readonly tenderedAt: Nanos;
}

/**
 * Fund, royalties and the kit's fee come first, whatever an arbiter says: rulings and penalties touch only
 * what is left, which would be the maker's.
 */
export function divide(
  terms: Terms,
  { units, tenderedAt }: Delivered,
  { buyerBps }: Pick<Ruling, "buyerBps">,
): Division {
  const gross = timesAmount(terms.unitPrice, units);
  const fund = partOf(gross, terms.fundBps);
  const royalties = timesAmount(tableCost(terms.table), units);
  const kitFee = timesAmount(terms.fee, units);
  const residual = Amount.of(gross - fund - royalties - kitFee);
  const late = partOf(gross, lateBps(terms, tenderedAt));
  const penalty = late < residual ? late : residual;
  const rest = Amount.of(residual - penalty);
  return { gross, fund, royalties, kitFee, penalty, earned: Amount.of(rest - partOf(rest, buyerBps)) };
}

/** Each day that has begun after `dueAt` costs, up to the cap. */
function lateBps({ dueAt, lateBpsPerDay, lateCapBps }: Terms, tenderedAt: Nanos): number {
  if (tenderedAt <= dueAt) return 0;
  const days = (tenderedAt - dueAt + DAY - 1n) / DAY;
  const bps = days * BigInt(lateBpsPerDay);
  return bps < BigInt(lateCapBps) ? Number(bps) : lateCapBps;
}
