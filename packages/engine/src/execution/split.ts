/** L-21: divides an amount in proportion to weights. Every payout uses this rounding rule. */
import { Amount, assert, must } from "@touchmark/core";
import { BPS } from "../records/fields.ts";

/** A recipient and its weight, usually in basis points. */
export interface Share<Name> {
  readonly name: Name;
  readonly weight: number;
}

interface Part<Name> {
  readonly name: Name;
  readonly index: number;
  readonly remainder: bigint;
  amount: bigint;
}

/**
 * L-21: the largest remainder method. Each share is rounded down. The leftover units go one each to the
 * shares that lost most in rounding, so the parts always add up to the amount.
 *
 * Ties go to the earlier share. Callers list fixed recipients (such as the fund) first, then ids in byte
 * order. Uses bigint because an amount times a weight can exceed 53 bits.
 */
export function split<Name>(
  amount: Amount,
  shares: readonly Share<Name>[],
): readonly { readonly name: Name; readonly amount: Amount }[] {
  const totalWeight = shares.reduce((sum, { weight }) => sum + BigInt(weight), 0n);
  assert(totalWeight > 0n, "the weights of a split must add up to more than zero");
  assert(
    shares.every(({ weight }) => Number.isSafeInteger(weight) && weight >= 0),
    "a weight must be a non-negative integer",
  );
  const parts = shares.map(({ name, weight }, index): Part<Name> => {
    const product = BigInt(amount) * BigInt(weight);
    return { name, index, remainder: product % totalWeight, amount: product / totalWeight };
  });
  let leftover = BigInt(amount) - parts.reduce((sum, part) => sum + part.amount, 0n);
  const ranked = [...parts].sort(compareRemainders);
  for (let i = 0; leftover > 0n; i++, leftover--) {
    must(ranked[i], "a part for each leftover unit").amount += 1n;
  }
  return parts.map((part) => ({ name: part.name, amount: Amount.of(Number(part.amount)) }));
}

function compareRemainders<Name>(a: Part<Name>, b: Part<Name>): number {
  if (a.remainder !== b.remainder) return a.remainder > b.remainder ? -1 : 1;
  return a.index - b.index;
}

/** `bps` basis points of the amount, rounded to the nearest integer. A half rounds up. */
export function bpsOf(amount: Amount, bps: number): Amount {
  assert(Number.isInteger(bps) && bps >= 0 && bps <= BPS, "basis points must be an integer from 0 to 10,000");
  const whole = BigInt(BPS);
  return Amount.of(Number((BigInt(amount) * BigInt(bps) + whole / 2n) / whole));
}
