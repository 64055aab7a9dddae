/**
 * the settlement formulas, written from the specification and independent of the ledger's code. When two
 * parties split an amount by basis points, the first share is rounded half up (L-21).
 */
export interface SettlementTerms {
  readonly unitPrice: bigint;
  readonly fundBps: bigint;
  /** The royalty per unit for each version. */
  readonly table: readonly bigint[];
  readonly fee: bigint;
  readonly dueAt: bigint;
  readonly lateBpsPerDay: bigint;
  readonly lateCapBps: bigint;
  readonly arbiterFee: bigint;
  readonly bond: bigint;
}

export interface SettlementRuling {
  readonly buyerBps: bigint;
  readonly feeOnBuyerBps: bigint;
  readonly bondBps: bigint;
  /** Whether an arbiter has ruled, even if the parties then settled by agreement. */
  readonly isRuled: boolean;
}

const WHOLE = 10_000n;
const DAY = 86_400_000_000_000n;

function bpsOf(amount: bigint, bps: bigint): bigint {
  return (2n * amount * bps + WHOLE) / (2n * WHOLE);
}

function min(a: bigint, b: bigint): bigint {
  return a < b ? a : b;
}

export function settlement(
  terms: SettlementTerms,
  units: bigint,
  tenderedAt: bigint,
  ruling: SettlementRuling,
) {
  const gross = units * terms.unitPrice;
  const fund = bpsOf(gross, terms.fundBps);
  const authors = terms.table.map((it) => it * units);
  const royalties = authors.reduce((sum, it) => sum + it, 0n);
  const kitFee = terms.fee * units;
  const rest = gross - fund - royalties - kitFee;
  const late = tenderedAt > terms.dueAt ? tenderedAt - terms.dueAt : 0n;
  const days = late / DAY + (late % DAY > 0n ? 1n : 0n);
  const penalty = min(rest, bpsOf(gross, min(days * terms.lateBpsPerDay, terms.lateCapBps)));
  const toBuyer = bpsOf(rest - penalty, ruling.buyerBps);
  const earned = rest - penalty - toBuyer;
  const arbiter = ruling.isRuled ? terms.arbiterFee : 0n;
  const arbiterByBuyer = bpsOf(arbiter, ruling.feeOnBuyerBps);
  const bondLeft = terms.bond - (arbiter - arbiterByBuyer);
  const forfeited = bpsOf(bondLeft, ruling.bondBps);
  return {
    gross,
    fund,
    authors,
    royalties,
    kitFee,
    penalty,
    earned,
    arbiter,
    arbiterByBuyer,
    forfeited,
  };
}
