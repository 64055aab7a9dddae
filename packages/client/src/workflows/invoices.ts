/** Paying invoices, and selling, pledging and passing on receivables. */
import { Amount, DAY, Duration, equalBytes, type Id, type IdKind, type Nanos } from "@touchmark/core";
import {
  amountDue,
  creditRecords,
  type Entity,
  hasRole,
  type Invoice,
  invoices,
  participants,
  type Receivable,
  receivables,
} from "@touchmark/state";
import { InputError } from "../errors.ts";
import { durationInWords } from "../time-text.ts";
import { op } from "../transaction.ts";
import { requireActingAs, requireStatus } from "./checks.ts";
import type { SummaryLine, WorkflowClient } from "./client.ts";
import { versionTitle } from "./design-metadata.ts";
import { shortId } from "./ids.ts";
import { type Found, participantName, resolve } from "./names.ts";
import { describeCredit, describeLateInterest, formatDeadline, moneyLine } from "./order-summary.ts";
import { requireFunds } from "./payments.ts";

const DEFAULT_OFFER_TERM = Duration.of(7n * DAY);

/** Finds a record by id, prefix or design title. A title means the record that passes the first test that any does. */
export async function resolvePreferring<Kind extends IdKind, V>(
  client: WorkflowClient,
  entity: Entity<Id<Kind>, V>,
  text: string,
  ...tests: readonly ((record: V) => boolean)[]
): Promise<Found<Kind, V>> {
  for (const where of tests) {
    try {
      return await resolve(client, entity, text, { where });
    } catch (error) {
      if (!(error instanceof InputError && error.code === "NOT_FOUND")) throw error;
    }
  }
  return await resolve(client, entity, text);
}

/** For example "the invoice to cy for Wheel hub". */
async function describeInvoice(client: WorkflowClient, { debtor, version }: Invoice): Promise<string> {
  return `the invoice to ${await participantName(client, debtor)} for ${await versionTitle(client, version)}`;
}

function showAdvice(id: Id<"inv">): string {
  return `Run \`touchmark invoice show ${shortId("inv", id)}\`.`;
}

/** FI-3: throws if the caller is in default, and so cannot take on a debt. */
export async function requireNoDefault(client: WorkflowClient): Promise<void> {
  if (((await client.get(creditRecords, await client.me()))?.overdue ?? 0) === 0) return;
  throw new InputError(
    "you have an invoice in default, so you cannot take on new debt",
    "`touchmark inbox` lists it. Pay it with `touchmark invoice pay`.",
    "IN_DEFAULT",
  );
}

export async function requireFinancier(client: WorkflowClient, id: Id<"acct">): Promise<void> {
  if (hasRole(await client.require(participants, id), "financier", client.now())) return;
  throw new InputError(
    `${await participantName(client, id)} does not have the role financier`,
    "Choose another lender, or ask a registrar to grant the role.",
    "ROLE_MISSING",
  );
}

export interface InvoicePayment {
  readonly invoice: Id<"inv">;
  /** The default is everything that is due. */
  readonly amount?: Amount | undefined;
}

/** Returns the invoice after the payment. */
export async function payInvoice(client: WorkflowClient, input: InvoicePayment): Promise<Invoice> {
  const { invoice: id } = input;
  await client.submit("invoice.pay", input, async () => {
    const invoice = await client.require(invoices, id);
    const { debtor, status, currency, dueAt } = invoice;
    await requireActingAs(client, [debtor], "pay this invoice");
    requireStatus(`invoice ${shortId("inv", id)}`, status, ["OPEN", "DEFAULTED"], "Nothing is owed.");
    const due = amountDue(invoice, await client.businessTime());
    const amount = Amount.of(Math.min(input.amount ?? due, due));
    await requireFunds(client, amount, currency);
    const waits = status === "OPEN" && amount < due;
    await client.confirm({
      title: `Pay your invoice for ${await versionTitle(client, invoice.version)}`,
      lines: [
        await moneyLine(client, "You pay", amount, currency),
        await moneyLine(client, "Left to pay", due - amount, currency),
      ],
      notes: [
        waits
          ? `The money is held until ${formatDeadline(dueAt)}, or until you pay the rest. You cannot take it back.`
          : "The holders are paid at once.",
      ],
    });
    return op("invoice.pay", { invoice: id, amount });
  });
  return await client.require(invoices, id);
}

/** Nobody else can accept or has lent against the receivable. */
export function isUnencumbered({ status, offer, pledge }: Receivable, now: Nanos): boolean {
  return status === "OPEN" && pledge === undefined && (offer === undefined || now > offer.until);
}

async function readTradable(client: WorkflowClient, id: Id<"rcv">) {
  const receivable = await client.require(receivables, id);
  const invoice = await client.require(invoices, receivable.invoice);
  const advice = "Only an invoice that has not matured can be sold or pledged.";
  requireStatus(`invoice ${shortId("inv", receivable.invoice)}`, invoice.status, ["OPEN"], advice);
  return { receivable, invoice };
}

export interface ReceivableOffer {
  readonly receivable: Id<"rcv">;
  readonly to: Id<"acct">;
  /** The default is the whole receivable. Less is split off at once. */
  readonly amount?: Amount | undefined;
  /** The sale price, or the loan. The default is zero, which passes the receivable on as a payment. */
  readonly price?: Amount | undefined;
  /** Makes the offer a pledge. */
  readonly repayment?: Amount | undefined;
  readonly hasRecourse?: boolean | undefined;
  readonly expiresIn?: Duration | undefined;
}

type Deal = Pick<NonNullable<Receivable["offer"]>, "price" | "repayment" | "hasRecourse"> &
  Pick<Receivable, "amount" | "currency">;

async function dealLines(client: WorkflowClient, deal: Deal, priceLabel: string): Promise<SummaryLine[]> {
  const { amount, price, repayment, currency } = deal;
  return [
    await moneyLine(client, "Face value", amount, currency),
    await moneyLine(client, priceLabel, price, currency),
    ...(repayment === undefined ? [] : [await moneyLine(client, "Repayment", repayment, currency)]),
  ];
}

async function checkOffer(client: WorkflowClient, id: Id<"rcv">, receivable: Receivable, deal: Deal) {
  const { amount, price, repayment, currency } = deal;
  const short = shortId("rcv", id);
  if (receivable.pledge !== undefined)
    throw new InputError(
      `receivable ${short} is pledged to ${await participantName(client, receivable.pledge.financier)}`,
      `Repay the loan first: \`touchmark receivable redeem ${short}\`.`,
      "RECEIVABLE_PLEDGED",
    );
  if (!isUnencumbered(receivable, client.now()))
    throw new InputError(
      `receivable ${short} is already on offer`,
      `Withdraw that offer first: \`touchmark receivable rescind ${short}\`.`,
      "RECEIVABLE_OFFERED",
    );
  const limits = [
    ["amount", amount, "receivable", receivable.amount],
    ["repayment", repayment ?? 0, "face value", amount],
    ["price", price, repayment === undefined ? "face value" : "repayment", repayment ?? amount],
  ] as const;
  for (const [name, value, limit, max] of limits)
    if (value > max)
      throw new InputError(
        `the ${name} of ${await client.money(value, currency)} is more than the ${limit}`,
        `Choose at most ${await client.money(max, currency)}.`,
        "AMOUNT_NOT_COVERED",
      );
}

/** Returns the receivable that is on offer, which is a new one if only a part is offered. */
export async function offerReceivable(
  client: WorkflowClient,
  input: ReceivableOffer,
): Promise<{ readonly receivable: Id<"rcv"> }> {
  const { receivable: id, to, price = Amount.of(0), repayment, hasRecourse = false } = input;
  const receipt = await client.submit("receivable.offer", input, async () => {
    const { receivable, invoice } = await readTradable(client, id);
    await requireActingAs(client, [receivable.holder], "offer this receivable");
    const terms = { amount: input.amount ?? receivable.amount, price, repayment, hasRecourse };
    const deal = { ...terms, currency: invoice.currency };
    await checkOffer(client, id, receivable, deal);
    if (repayment !== undefined) await requireFinancier(client, to);
    if (hasRecourse) await requireNoDefault(client);
    const [name, expiry] = [
      await participantName(client, to),
      client.after(input.expiresIn ?? DEFAULT_OFFER_TERM),
    ];
    const until = expiry < invoice.dueAt ? expiry : invoice.dueAt;
    const kept = await moneyLine(
      client,
      "Face value that you keep",
      receivable.amount - terms.amount,
      deal.currency,
    );
    await client.confirm({
      title: `Offer ${name} ${repayment === undefined ? "" : "a pledge of "}your part of ${await describeInvoice(client, invoice)}`,
      lines: [
        ...(await dealLines(client, deal, "You receive")),
        ...(terms.amount < receivable.amount ? [kept] : []),
      ],
      notes: [
        `${name} can accept until ${formatDeadline(until)}.`,
        hasRecourse
          ? `With recourse: if the debtor defaults, ${name} can invoice you for what is missing.`
          : `Without recourse: ${name} bears the risk that the debtor defaults.`,
      ],
    });
    return op("receivable.offer", { receivable: id, to, ...terms, until });
  });
  return { receivable: receipt.id("rcv", "receivable.offered", "receivable") };
}

export interface ReceivableInput {
  readonly receivable: Id<"rcv">;
}

/** The ledger refuses the acceptance if the holder or a term differs from the proven offer that was confirmed. */
export async function acceptReceivable(
  client: WorkflowClient,
  input: ReceivableInput & { readonly maxPrice?: Amount | undefined },
): Promise<void> {
  const { receivable: id, maxPrice = Amount.max } = input;
  await client.submit("receivable.accept", input, async () => {
    const { receivable, invoice } = await readTradable(client, id);
    const { holder: from, amount, currency, offer } = receivable;
    if (offer === undefined || client.now() > offer.until)
      throw new InputError(
        `receivable ${shortId("rcv", id)} is not on offer`,
        "Ask its holder for a new offer.",
        "WRONG_STATUS",
      );
    await requireActingAs(client, [offer.to], "accept this offer");
    const { price, repayment, hasRecourse } = offer;
    if (price > maxPrice)
      throw new InputError(
        `the price is ${await client.money(price, currency)}, which is above your limit`,
        "Raise --max-price, or ask the holder for another offer.",
        "TERMS_CHANGED",
      );
    await requireFunds(client, price, currency);
    const [terms, seller] = [{ amount, price, repayment, hasRecourse }, await participantName(client, from)];
    await client.confirm({
      title: `${repayment === undefined ? "Take over" : "Lend against"} ${seller}'s part of ${await describeInvoice(client, invoice)}`,
      lines: await dealLines(client, { ...terms, currency }, "You pay"),
      notes: [
        `Due ${formatDeadline(invoice.dueAt)}. ${describeLateInterest(invoice.lateInterest)}`,
        await describeCredit(client, invoice.debtor),
        hasRecourse
          ? `With recourse: after a default you can invoice ${seller}. ${await describeCredit(client, from)}`
          : "Without recourse: you bear the risk that the debtor defaults.",
      ],
    });
    return op("receivable.accept", { receivable: id, from, ...terms });
  });
}

/** Withdraws the caller's offer, or declines one. */
export async function rescindReceivable(client: WorkflowClient, input: ReceivableInput): Promise<void> {
  await client.submit("receivable.rescind", input, async () => {
    const { holder, offer, invoice } = await client.require(receivables, input.receivable);
    if (offer === undefined)
      throw new InputError("the receivable is not on offer", showAdvice(invoice), "WRONG_STATUS");
    await requireActingAs(client, [holder, offer.to], "rescind this offer");
    return op("receivable.rescind", input);
  });
}

export async function redeemReceivable(client: WorkflowClient, input: ReceivableInput): Promise<void> {
  await client.submit("receivable.redeem", input, async () => {
    const { holder, pledge, currency, invoice } = await client.require(receivables, input.receivable);
    if (pledge === undefined)
      throw new InputError("the receivable is not pledged", showAdvice(invoice), "WRONG_STATUS");
    await requireActingAs(client, [holder], "redeem this pledge");
    await requireFunds(client, pledge.owed, currency);
    await client.confirm({
      title: `Repay ${await participantName(client, pledge.financier)} and end the pledge`,
      lines: [await moneyLine(client, "You pay", pledge.owed, currency)],
    });
    return op("receivable.redeem", input);
  });
}

/** FI-10, FI-11: the participant that is paid first from a receivable, what it is owed, and who guarantees that. */
export function firstClaim({ holder, unpaid, pledge, recourse }: Receivable) {
  if (pledge === undefined) return { claimant: holder, amount: unpaid, seller: recourse };
  return { claimant: pledge.financier, amount: pledge.owed, seller: pledge.hasRecourse ? holder : undefined };
}

async function readDefaulted(client: WorkflowClient, id: Id<"rcv">, action: string) {
  const receivable = await client.require(receivables, id);
  const invoice = await client.require(invoices, receivable.invoice);
  const claim = firstClaim(receivable);
  await requireActingAs(client, [claim.claimant], action);
  const advice = `You can ${action} only after a default. ${showAdvice(receivable.invoice)}`;
  requireStatus(`invoice ${shortId("inv", receivable.invoice)}`, invoice.status, ["DEFAULTED"], advice);
  return { ...claim, invoice, holder: receivable.holder };
}

/** Returns the new invoice against the seller. */
export async function claimRecourse(
  client: WorkflowClient,
  input: ReceivableInput,
): Promise<{ readonly invoice: Id<"inv"> }> {
  const receipt = await client.submit("receivable.claimRecourse", input, async () => {
    const { seller, amount, invoice } = await readDefaulted(client, input.receivable, "claim recourse");
    if (seller === undefined)
      throw new InputError(
        "you have no recourse for this receivable",
        "It was not agreed, or its time has run out. The debtor still owes you the money.",
        "NO_RECOURSE",
      );
    const name = await participantName(client, seller);
    const term = durationInWords(await client.parameter("repaymentTerm"));
    await client.confirm({
      title: `Claim recourse from ${name} for ${await describeInvoice(client, invoice)}`,
      lines: [await moneyLine(client, `${name} owes you in ${term}`, amount, invoice.currency)],
      notes: [`Whatever the debtor pays from now on goes to ${name}.`, await describeCredit(client, seller)],
    });
    return op("receivable.claimRecourse", input);
  });
  return { invoice: receipt.id("inv", "invoice.issued", "invoice") };
}

export async function waiveReceivable(client: WorkflowClient, input: ReceivableInput): Promise<void> {
  await client.submit("receivable.waive", input, async () => {
    const { claimant, holder, amount, invoice } = await readDefaulted(
      client,
      input.receivable,
      "waive the claim",
    );
    await client.confirm({
      title: `Waive your claim on ${await describeInvoice(client, invoice)}`,
      lines: [await moneyLine(client, "You give up", amount, invoice.currency)],
      notes: [
        equalBytes(claimant, holder) ? "You also give up interest and recourse." : "The pledge ends.",
        "This cannot be undone.",
      ],
    });
    return op("receivable.waive", input);
  });
}
