/** Describes an order's money and terms for people. */

import { formatShare } from "@touchmark/client/files";
import { durationInWords } from "@touchmark/client/text";
import { equalBytes, type Id, ZERO_DIGEST } from "@touchmark/core";
import { escrowTotal, type Offer, type PaymentTerms, standards, type Terms } from "@touchmark/state";
import { versionTitle } from "../../records/design-metadata.ts";
import { participantName } from "../../records/names.ts";
import type { TaskClient } from "../../runtime/client.ts";
import { withProvenState } from "../../runtime/proven-state.ts";
import { moneyLine, type SummaryLine } from "../../runtime/summary.ts";
import { describeLateInterest, payoutLines } from "../../shared/trade/payment-text.ts";
import { payoutTotal, plannedPayouts } from "../../shared/trade/payouts.ts";
import { compensationOf } from "./order-terms.ts";

/** For example "3 × Wheel hub". */
export async function describeGoods(
  client: TaskClient,
  { quantity, version }: Pick<Terms, "quantity" | "version">,
) {
  return `${quantity} × ${await versionTitle(client, version)}`;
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

export function describePaymentTerms({ period, lateInterest }: PaymentTerms): string {
  return `The maker's share is not in escrow. It becomes an invoice, which is debited from the buyer ${durationInWords(period)} after settlement. ${describeLateInterest(lateInterest)}`;
}

/** A-9, FI-1: a kit's fee is paid from the escrow, before the maker's share. */
export const KIT_FEE_NOTE =
  "Late penalties and rulings do not reduce the kit fee of a unit that the buyer pays for, and payment terms do not defer it.";

/** Warns a buyer that is about to sign for a kit fee. */
export function kitFeeNotes({ fee }: Pick<Terms, "fee">): readonly string[] {
  return fee > 0 ? [KIT_FEE_NOTE] : [];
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
