/** Payouts, due dates and credit in words. */

import { ignoreDenial } from "@touchmark/client";
import { formatShare } from "@touchmark/client/files";
import type { Id } from "@touchmark/core";
import { creditRecords, finalDeadline, type LateInterest, NO_DEFAULTS, type Terms } from "@touchmark/state";
import { participantName } from "../../records/names.ts";
import type { TaskClient } from "../../runtime/client.ts";
import { withProvenState } from "../../runtime/proven-state.ts";
import { counted, formatDeadline, moneyLine, type SummaryLine } from "../../runtime/summary.ts";
import { type OrderPayout, payoutTotal, plannedPayouts } from "./payouts.ts";

export function payoutLines(
  client: TaskClient,
  payouts: readonly OrderPayout[],
  currency: string,
): Promise<readonly SummaryLine[]> {
  return Promise.all(
    payouts.map(async ({ payee, purpose, amount, isInvoiced }) => {
      const reason = isInvoiced ? `${purpose}, by invoice` : purpose;
      const label =
        payee === undefined ? `the ${reason}` : `${await participantName(client, payee)} (${reason})`;
      return await moneyLine(client, `  to ${label}`, amount, currency);
    }),
  );
}

/** The total of these payouts, and then each one. */
export async function paidOutLines(client: TaskClient, payouts: readonly OrderPayout[], currency: string) {
  const total = await moneyLine(client, "Paid out", payoutTotal(payouts), currency);
  return [total, ...(await payoutLines(client, payouts, currency))];
}

/** Who receives what if every unit is delivered on time. Without `isMakerKnown`, the maker is not named. */
export async function plannedLines(client: TaskClient, terms: Terms, { isMakerKnown = true } = {}) {
  const payouts = await withProvenState(client, (state) => plannedPayouts(state, terms));
  const shown = payouts.map((it) =>
    it.purpose === "maker" && !isMakerKnown ? { ...it, payee: undefined } : it,
  );
  return await payoutLines(client, shown, terms.currency);
}

export function describeLateInterest({ bpsPerYear, capBps }: LateInterest): string {
  if (bpsPerYear === 0 || capBps === 0) return "Late payment carries no interest.";
  return `Late payment costs ${formatShare(bpsPerYear)} a year, up to ${formatShare(capBps)} in total.`;
}

/** FI-8: a participant's proven record as a debtor, as a sentence. */
export async function describeCredit(client: TaskClient, debtor: Id<"acct">): Promise<string> {
  const credit = await client.get(creditRecords, debtor).then((it) => it ?? NO_DEFAULTS, ignoreDenial);
  if (credit === undefined) return "Only verified businesses can read credit records.";
  const { defaults, overdue } = credit;
  const name = await participantName(client, debtor);
  if (defaults === 0) return `${name} has never defaulted on an invoice.`;
  return `${name} has defaulted on ${counted(defaults, "invoice")}. Still unpaid: ${overdue}.`;
}

export function describeDueDate(terms: Pick<Terms, "dueAt" | "lateMax">): string {
  return `Due ${formatDeadline(terms.dueAt)}. The order becomes overdue if it has not been delivered by ${formatDeadline(finalDeadline(terms))}.`;
}
