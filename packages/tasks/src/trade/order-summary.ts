/** Describes an order's money and terms for people. */

import { ignoreDenial } from "@touchmark/client";
import { formatShare } from "@touchmark/client/files";
import { durationInWords } from "@touchmark/client/text";
import { equalBytes, type Id, ZERO_DIGEST } from "@touchmark/core";
import {
  creditRecords,
  escrowTotal,
  finalDeadline,
  type LateInterest,
  NO_DEFAULTS,
  type Offer,
  type PaymentTerms,
  standards,
  type Terms,
} from "@touchmark/state";
import { versionTitle } from "../records/design-metadata.ts";
import { participantName } from "../records/names.ts";
import type { SummaryLine, TaskClient } from "../runtime/client.ts";
import { withProvenState } from "../runtime/proven-state.ts";
import { counted, formatDeadline, moneyLine } from "../runtime/summary.ts";
import { compensationOf } from "./order-terms.ts";
import { type OrderPayout, payoutTotal, plannedPayouts } from "./payouts.ts";

/** For example "3 × Wheel hub". */
export async function describeGoods(
  client: TaskClient,
  { quantity, version }: Pick<Terms, "quantity" | "version">,
) {
  return `${quantity} × ${await versionTitle(client, version)}`;
}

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

/** What the buyer pays now and later, each with its payees. */
export async function buyerLines(client: TaskClient, terms: Terms): Promise<readonly SummaryLine[]> {
  const { currency } = terms;
  const payouts = await withProvenState(client, (state) => plannedPayouts(state, terms));
  const now = payouts.filter((it) => !it.isInvoiced);
  const later = payouts.filter((it) => it.isInvoiced);
  const invoice = await moneyLine(client, "You owe after settlement", payoutTotal(later), currency);
  return [
    await moneyLine(client, "You pay into escrow", escrowTotal(terms), currency),
    ...(await payoutLines(client, now, currency)),
    ...(later.length === 0 ? [] : [invoice, ...(await payoutLines(client, later, currency))]),
  ];
}

export function describeLateInterest({ bpsPerYear, capBps }: LateInterest): string {
  if (bpsPerYear === 0 || capBps === 0) return "Late payment carries no interest.";
  return `Late payment costs ${formatShare(bpsPerYear)} a year, up to ${formatShare(capBps)} in total.`;
}

export function describePaymentTerms({ period, lateInterest }: PaymentTerms): string {
  return `The maker's share is not in escrow. It becomes an invoice, which is debited from the buyer ${durationInWords(period)} after settlement. ${describeLateInterest(lateInterest)}`;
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

/** One sentence for each term that affects who gets the money. */
export async function describeTerms(
  client: TaskClient,
  terms: Offer["agreement"],
): Promise<readonly string[]> {
  const name = (id: Id<"acct">) => participantName(client, id);
  const { inspector, carrier, currency, lateBpsPerDay, lateCapBps } = terms;
  const certified = async (subject: string, ids: Terms["lotStandards"]) => {
    const codes = await Promise.all(ids.map(async (id) => (await client.require(standards, id)).code));
    return codes.length > 0 && `${subject} must be certified to ${codes.join(", ")}.`;
  };
  const sentences = [
    "charges" in terms && terms.charges
      ? "The rate card's tax is added to the price."
      : "The price includes VAT.",
    inspector !== undefined &&
      `The terms ask ${await name(inspector)} to inspect the units.${terms.requiresInspection ? " Each one must pass before shipping." : ""}`,
    terms.requiresSeal &&
      `Each unit gets a seal, which the ${terms.activation} activates. Replacing an activated seal needs a certifier, unless the maker owns the design and every parent design that earns a royalty.`,
    await certified("The material", terms.lotStandards),
    await certified("Each unit", terms.unitStandards),
    carrier !== undefined && `The terms ask ${await name(carrier)} to transport the units.`,
    (inspector ?? carrier) !== undefined &&
      "An inspector or carrier does not sign these terms, and may not have agreed to them.",
    `The payment is released when the buyer confirms, or ${durationInWords(terms.window)} after it has accepted every unit. Until then, either side can dispute.`,
    terms.paymentTerms !== undefined && describePaymentTerms(terms.paymentTerms),
    `Late delivery costs the maker ${formatShare(lateBpsPerDay)} per day, up to ${formatShare(lateCapBps)}.`,
    `The maker's bond is ${await client.money(terms.bond, currency)}. If the maker does not ship, the buyer receives ${await client.money(compensationOf(terms), currency)} of it.`,
    `A ruling on a dispute costs ${await client.money(terms.arbiterFee, currency)}. Arbiter: ${await name(terms.arbiter)}.`,
    "The arbiter decides which side pays that fee. The buyer's deposit and the maker's bond each cover it.",
    !equalBytes(terms.termsDigest, ZERO_DIGEST) && "A contract document also applies.",
  ];
  return sentences.filter((it) => it !== false);
}
