/** The amounts of an invoice. The ledger charges gross amounts, so VAT is taken out and never added. */
import { InputError } from "@touchmark/client";
import { baseUnitsOf, formatMoney } from "@touchmark/client/text";
import type { Charge, ChargeLine } from "./charge.ts";

/** EN 16931 allows no more in an amount. */
const DECIMALS_MAX = 2;
/** A unit price can have more. */
const PRICE_EXTRA_DECIMALS = 6;
const BPS = 10_000n;
/** In minor units: a partial delivery rounds its gross amount twice, and the invoice its net amount and VAT. */
const ROUNDING_PER_LINE_MAX = 2;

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
  /** BT-114: what the ledger charged above the net amount and its VAT. */
  readonly rounding: bigint;
  readonly paid: bigint;
}

/** A half rounds up. */
function divide(dividend: bigint, divisor: bigint): bigint {
  return (2n * dividend + divisor) / (2n * divisor);
}

function checkRate({ taxBps }: Charge, rateBps: number): void {
  if (taxBps === undefined || taxBps === rateBps) return;

  const charged = decimalText(BigInt(taxBps), DECIMALS_MAX);
  const given = decimalText(BigInt(rateBps), DECIMALS_MAX);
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
  const base = BigInt(baseUnitsOf(unit));
  const precision = 10n ** BigInt(PRICE_EXTRA_DECIMALS);
  const agreed = divide(netOf(BigInt(price.amount) * base * precision), BigInt(price.per));
  const exact = [agreed, divide(amount * base * precision, quantity)].find(
    (it) => divide(it * quantity, base * precision) === amount,
  );
  if (exact === undefined) return { price: decimalText(amount, decimals), base: quantity };
  return { price: decimalText(exact, decimals + PRICE_EXTRA_DECIMALS).replace(/(\.\d{2,}?)0+$/, "$1"), base };
}

/**
 * The net amounts of the lines, if every price is a net price plus VAT at this rate. The ledger rounds each line with
 * its VAT, so taking the VAT out of the total could change an agreed net amount by a cent.
 */
function agreedNetAmounts({ lines, allowances }: Charge, rateBps: number, scale: bigint) {
  if (rateBps === 0 || allowances.length > 0) return undefined;
  const factor = BPS + BigInt(rateBps);
  const amounts = lines.map(({ price, quantity }) =>
    price !== undefined && (BigInt(price.amount) * BPS) % factor === 0n
      ? divide(BigInt(price.amount) * BPS * BigInt(quantity), factor * BigInt(price.per) * scale)
      : undefined,
  );
  return amounts.every((it) => it !== undefined) ? amounts : undefined;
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

  const gross = exact("total", total);
  const agreed = agreedNetAmounts(charge, rateBps, scale);
  const agreedNet = agreed?.reduce((sum, it) => sum + it, 0n) ?? 0n;
  const agreedVat = divide(agreedNet * BigInt(rateBps), BPS);
  const difference = gross - agreedNet - agreedVat;
  // A larger difference is not from rounding, so the prices do not explain the total.
  const isAgreed =
    agreed !== undefined && Math.abs(Number(difference)) <= ROUNDING_PER_LINE_MAX * agreed.length;
  const net = isAgreed ? agreedNet : netOf(total);
  const rounding = isAgreed ? difference : 0n;

  // Rounding the running sum keeps the line equal to the net total plus the allowances.
  let subtotal = total;
  let line = net;
  const allowances = deductions.map(({ reason, amount }) => {
    const before = line;
    subtotal += amount;
    line = netOf(subtotal);
    return { reason, amount: line - before };
  });

  let charged = 0;
  const lines = charge.lines.map((chargeLine, at) => {
    const before = netOf(charged);
    const isLast = at === charge.lines.length - 1;
    charged = isLast ? subtotal : charged + (chargeLine.amount ?? 0);
    const amount = (isAgreed ? agreed[at] : undefined) ?? netOf(charged) - before;
    return { line: chargeLine, amount, ...priceOf(chargeLine, amount, decimals, netOf) };
  });

  return {
    decimals,
    line,
    lines,
    allowances,
    allowanceTotal: line - net,
    net,
    vat: gross - rounding - net,
    gross,
    rounding,
    paid: exact("paid amount", paid),
  };
}

export function decimalText(amount: bigint, decimals: number): string {
  if (amount < 0n) return `-${decimalText(-amount, decimals)}`;
  const digits = `${amount}`.padStart(decimals + 1, "0");
  return decimals === 0 ? digits : `${digits.slice(0, -decimals)}.${digits.slice(-decimals)}`;
}
