/** The amounts of an invoice. The ledger charges gross amounts, so VAT is taken out and never added. */
import { InputError } from "@touchmark/client";
import { baseUnitsOf, formatMoney } from "@touchmark/client/text";
import type { Charge, ChargeLine } from "./charge.ts";

/** EN 16931 allows no more in an amount. */
const DECIMALS_MAX = 2;
/** A unit price can have more. */
const PRICE_EXTRA_DECIMALS = 6;
const BPS = 10_000n;

interface NetLine {
  readonly line: ChargeLine;
  readonly amount: bigint;
  /** The net price of `base` units, in the currency's major unit. */
  readonly price: string;
  readonly base: bigint;
}

/** Amounts are in units of 10^-decimals. */
export interface Totals {
  readonly decimals: number;
  /** The lines' net amount, before the allowances. */
  readonly line: bigint;
  readonly lines: readonly NetLine[];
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

/**
 * States the agreed price without VAT, or the price of one unit, if that gives the line's amount. Otherwise the price
 * is stated for the whole quantity.
 */
function priceOf(
  { price, unit = "pcs", ...line }: ChargeLine,
  amount: bigint,
  decimals: number,
  netOf: (amount: bigint) => bigint,
) {
  const quantity = BigInt(line.quantity);
  if (price === undefined) {
    const base = amount % quantity === 0n ? 1n : quantity;
    return { price: decimalText((amount * base) / quantity, decimals), base };
  }
  const [base, precision] = [BigInt(baseUnitsOf(unit)), 10n ** BigInt(PRICE_EXTRA_DECIMALS)];
  const agreed = divide(netOf(BigInt(price.amount) * base * precision), BigInt(price.per));
  const exact = [agreed, divide(amount * base * precision, quantity)].find(
    (it) => divide(it * quantity, base * precision) === amount,
  );
  if (exact === undefined) return { price: decimalText(amount, decimals), base: quantity };
  return { price: decimalText(exact, decimals + PRICE_EXTRA_DECIMALS).replace(/(\.\d{2,}?)0+$/, "$1"), base };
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
  const netOf = (amount: number | bigint) => divide(BigInt(amount) * BPS, (BPS + BigInt(rateBps)) * scale);
  const [gross, net] = [exact("total", total), netOf(total)];
  // Rounding the running sum keeps the line equal to the net total plus the allowances.
  let [subtotal, line] = [total, net];
  const allowances = deductions.map(({ reason, amount }) => {
    const before = line;
    subtotal += amount;
    line = netOf(subtotal);
    return { reason, amount: line - before };
  });
  let charged = 0;
  const lines = charge.lines.map((it, at) => {
    const before = netOf(charged);
    charged = at === charge.lines.length - 1 ? subtotal : charged + (it.amount ?? 0);
    const amount = netOf(charged) - before;
    return { line: it, amount, ...priceOf(it, amount, decimals, netOf) };
  });
  return {
    decimals,
    line,
    lines,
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
