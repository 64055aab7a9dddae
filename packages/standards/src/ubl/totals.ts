/** The amounts of an invoice. The ledger charges gross amounts, so VAT is taken out and never added. */
import { InputError } from "@touchmark/client";
import { formatMoney } from "@touchmark/client/text";
import type { Charge } from "./charge.ts";

/** EN 16931 allows no more in an amount. */
const DECIMALS_MAX = 2;
const BPS = 10_000n;

/** Amounts are in units of 10^-decimals. */
export interface Totals {
  readonly decimals: number;
  /** The line's net amount, before the allowances. */
  readonly line: bigint;
  readonly allowances: readonly { readonly reason: string; readonly amount: bigint }[];
  readonly allowanceTotal: bigint;
  readonly net: bigint;
  readonly vat: bigint;
  readonly gross: bigint;
  readonly paid: bigint;
}

/** A half rounds up. */
function divide(dividend: bigint, divisor: bigint): bigint {
  return (2n * dividend + divisor) / (2n * divisor);
}

/** A maker whose card adds no tax may have included it in its prices, so any rate fits. */
function checkRate({ taxBps = 0 }: Charge, rateBps: number): void {
  if (taxBps === 0 || taxBps === rateBps) return;
  const [charged, given] = [taxBps, rateBps].map((it) => decimalText(BigInt(it), DECIMALS_MAX));
  throw new InputError(
    `the order charged ${charged}% tax, but the parties file has a VAT rate of ${given}%`,
    "Use the order's rate in the parties file.",
  );
}

export function totalsOf(charge: Charge, rateBps: number): Totals {
  const { currency, total, paid, allowances: deductions } = charge;
  checkRate(charge, rateBps);
  const decimals = Math.min(currency.decimals, DECIMALS_MAX);
  const scale = 10n ** BigInt(currency.decimals - decimals);
  const exact = (label: string, amount: number) => {
    if (BigInt(amount) % scale === 0n) return BigInt(amount) / scale;
    throw new InputError(
      `the ${label} ${formatMoney(amount, currency)} has more than ${DECIMALS_MAX} decimal places`,
      "EN 16931 allows no more, and a rounded amount would differ from the ledger. Issue this invoice in your accounting system.",
      "AMOUNT_TOO_PRECISE",
    );
  };
  const netOf = (amount: number) => divide(BigInt(amount) * BPS, (BPS + BigInt(rateBps)) * scale);
  const [gross, net] = [exact("total", total), netOf(total)];
  // Rounding the running sum keeps the line equal to the net total plus the allowances.
  let [subtotal, line] = [total, net];
  const allowances = deductions.map(({ reason, amount }) => {
    const before = line;
    subtotal += amount;
    line = netOf(subtotal);
    return { reason, amount: line - before };
  });
  return {
    decimals,
    line,
    allowances,
    allowanceTotal: line - net,
    net,
    vat: gross - net,
    gross,
    paid: exact("paid amount", paid),
  };
}

export function decimalText(amount: bigint, decimals: number): string {
  const digits = `${amount}`.padStart(decimals + 1, "0");
  return decimals === 0 ? digits : `${digits.slice(0, -decimals)}.${digits.slice(-decimals)}`;
}
