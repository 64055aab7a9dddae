/** N-221: describes an order's money and terms for people. */
import { equalBytes, type Id, MILLISECOND, type Nanos, ZERO_DIGEST } from "@touchmark/core";
import { finalDeadline, type Offer, standards, type Terms } from "@touchmark/state";
import { durationInWords } from "../time-text.ts";
import { type OrderPayout, plannedPayouts } from "../trade/payouts.ts";
import type { SummaryLine, WorkflowClient } from "./client.ts";
import { versionTitle } from "./design-metadata.ts";
import { participantName } from "./names.ts";
import { formatPercent } from "./order-terms.ts";
import { withProvenState } from "./proven-state.ts";

/** For example "2027-01-31 12:00:00 UTC". */
export function formatDeadline(time: Nanos): string {
  return `${new Date(Number(time / MILLISECOND)).toISOString().slice(0, 19).replace("T", " ")} UTC`;
}

/** For example "3 × Wheel hub". */
export async function describeGoods(
  client: WorkflowClient,
  { qty, version }: Pick<Terms, "qty" | "version">,
) {
  return `${qty} × ${await versionTitle(client, version)}`;
}

export async function moneyLine(
  client: WorkflowClient,
  label: string,
  amount: number,
  currency: string,
): Promise<SummaryLine> {
  return { label, value: await client.money(amount, currency) };
}

export function payoutLines(
  client: WorkflowClient,
  payouts: readonly OrderPayout[],
  currency: string,
): Promise<readonly SummaryLine[]> {
  return Promise.all(
    payouts.map(async ({ payee, purpose, amount }) => {
      const label =
        payee === undefined ? `the ${purpose}` : `${await participantName(client, payee)} (${purpose})`;
      return await moneyLine(client, `  to ${label}`, amount, currency);
    }),
  );
}

/** Who receives what if every unit is delivered on time. Without `isMakerKnown`, the maker is not named. */
export async function plannedLines(client: WorkflowClient, terms: Terms, { isMakerKnown = true } = {}) {
  const payouts = await withProvenState(client, (state) => plannedPayouts(state, terms));
  const shown = payouts.map((it) =>
    it.purpose === "maker" && !isMakerKnown ? { ...it, payee: undefined } : it,
  );
  return await payoutLines(client, shown, terms.currency);
}

export function describeDueDate(terms: Pick<Terms, "dueAt" | "lateMax">): string {
  return `Due ${formatDeadline(terms.dueAt)}. The order fails if it has not shipped by ${formatDeadline(finalDeadline(terms))}.`;
}

/** One sentence for each term that affects who gets the money. */
export async function describeTerms(
  client: WorkflowClient,
  terms: Offer["agreement"],
): Promise<readonly string[]> {
  const name = (id: Id<"acct">) => participantName(client, id);
  const { inspector, carrier, currency, lateBpsPerDay, lateCapBps } = terms;
  const certified = async (subject: string, ids: Terms["lotStandards"]) => {
    const codes = await Promise.all(ids.map(async (id) => (await client.require(standards, id)).code));
    return codes.length > 0 && `${subject} must be certified to ${codes.join(", ")}.`;
  };
  const sentences = [
    inspector !== undefined &&
      `${await name(inspector)} inspects the units.${terms.releaseInspection ? " Each one must pass before shipping." : ""}`,
    terms.releaseSeal && `Each unit gets a seal, which the ${terms.activation} activates.`,
    await certified("The material", terms.lotStandards),
    await certified("Each unit", terms.unitStandards),
    carrier !== undefined && `${await name(carrier)} transports the units.`,
    `The payment is released when the buyer ${releaseAction(terms)}, or ${durationInWords(terms.window)} after delivery.`,
    `Late delivery costs the maker ${formatPercent(lateBpsPerDay)} per day, up to ${formatPercent(lateCapBps)}. Its bond is ${await client.money(terms.bond, currency)}.`,
    `A ruling on a dispute costs ${await client.money(terms.arbiterFee, currency)}. Arbiters: ${await name(terms.arbiter)}, then ${await name(terms.backupArbiter)}.`,
    !equalBytes(terms.termsDigest, ZERO_DIGEST) && "A contract document also applies.",
  ];
  return sentences.filter((it) => it !== false);
}

/** whether the order settles as soon as the buyer has custody, so that the buyer cannot dispute it then. */
export function settlesOnCustody(terms: Offer["agreement"]): boolean {
  return !terms.releaseSeal && (terms.releaseInspection || terms.releaseCertificates);
}

function releaseAction(terms: Offer["agreement"]): string {
  if (terms.releaseSeal) return "has scanned every seal";
  return settlesOnCustody(terms) ? "has accepted every unit" : "confirms";
}
