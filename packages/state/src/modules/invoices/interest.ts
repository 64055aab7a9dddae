/** FI-9: what the debtor of an invoice owes at a given time. Nothing here reads state. */

import { Amount, DAY } from "@touchmark/core";
import { BPS, type BusinessTime, withoutPauses } from "@touchmark/engine";
import type { Invoice } from "../../records/finance.ts";

const DAYS_PER_YEAR = 365n;

interface Accrual {
  /** The started days since maturity, without pauses (L-54). */
  readonly days: number;
  /** The interest for those days that the invoice does not include yet. */
  readonly amount: Amount;
}

/** Rounds up, so that a debtor cannot avoid interest on a small amount by making a tiny payment every day. */
export function accruedInterest(invoice: Invoice, time: BusinessTime): Accrual {
  const now = withoutPauses(time, invoice.pausedBefore);
  const { status, dueAt, unpaid, lateInterest, interestDays, interestLeft } = invoice;
  const days = status === "DEFAULTED" ? Number((now - dueAt + DAY - 1n) / DAY) : 0;
  if (days <= interestDays) return { days: interestDays, amount: Amount.of(0) };
  const divisor = DAYS_PER_YEAR * BigInt(BPS);
  const product = BigInt(unpaid) * BigInt(lateInterest.bpsPerYear) * BigInt(days - interestDays);
  const amount = (product + divisor - 1n) / divisor;
  return { days, amount: amount < BigInt(interestLeft) ? Amount.of(Number(amount)) : interestLeft };
}

/** The payment that would close the invoice at this time. */
export function amountDue(invoice: Invoice, time: BusinessTime): Amount {
  const { unpaid, interest, pooled } = invoice;
  return Amount.of(unpaid + interest + accruedInterest(invoice, time).amount - pooled);
}
