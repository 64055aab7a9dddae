/** Selling, pledging and passing on a part of an invoice. */

import { firstClaim } from "@touchmark/api/finance";
import { InputError, op } from "@touchmark/client";
import { durationInWords, shortId } from "@touchmark/client/text";
import { Amount, type Id, idToText, type Nanos } from "@touchmark/core";
import { hasRole, participants, type Receivable, receivables } from "@touchmark/state";
import type { ResultKinds } from "../../declarations/output-kinds.ts";
import { task } from "../../declarations/task.ts";
import { field } from "../../fields/field.ts";
import { participantName } from "../../records/names.ts";
import type { TaskClient } from "../../runtime/client.ts";
import type { Values, Viewer } from "../../runtime/field.ts";
import type { Run } from "../../runtime/run.ts";
import { formatDeadline, moneyLine, type SummaryLine } from "../../runtime/summary.ts";
import { suggest, type TaskReport } from "../../runtime/task-runner.ts";
import { termsDigest } from "../../runtime/terms.ts";
import { describeCredit, describeLateInterest } from "../../shared/trade/payment-text.ts";
import { describeInvoice, readWithInvoice, receivableField, withInvoice } from "../invoices/receivables.ts";
import { requireFunds } from "../payments/payments.ts";

/** Nobody else can accept or has lent against the receivable. */
function isUnencumbered({ status, offer, pledge }: Receivable, now: Nanos): boolean {
  return status === "OPEN" && pledge === undefined && (offer === undefined || now > offer.until);
}

function isOfferedToMe({ offer }: Receivable, { isMe, now }: Viewer): boolean {
  return offer !== undefined && now <= offer.until && isMe(offer.to);
}

type Deal = Pick<NonNullable<Receivable["offer"]>, "price" | "repayment" | "hasRecourse"> &
  Pick<Receivable, "amount" | "currency">;

async function dealLines(client: TaskClient, deal: Deal, priceLabel: string): Promise<SummaryLine[]> {
  const { amount, price, repayment, currency } = deal;
  return [
    await moneyLine(client, "Face value", amount, currency),
    await moneyLine(client, priceLabel, price, currency),
    ...(repayment === undefined ? [] : [await moneyLine(client, "Repayment", repayment, currency)]),
  ];
}

const OFFER_FIELDS = {
  receivable: receivableField("OPEN", (it, { isMe, now }) => isMe(it.holder) && isUnencumbered(it, now)),
  to: field.participant("Recipient", "Who may accept"),
};

const OFFER_OPTIONS = {
  amount: field
    .money("Face value", "The part to offer, which is split off. Leave it out to offer all")
    .optional(),
  recourse: field.flag("With recourse", "Promise to pay what the debtor does not"),
  expires: field.deadline("Expires", "How long the offer stays open").default("7d"),
};

interface Offer extends Values<typeof OFFER_FIELDS & typeof OFFER_OPTIONS> {
  /** The sale price, or the loan. Without one, the receivable is passed on as a payment. */
  readonly price?: Amount;
  /** Makes the offer a pledge. */
  readonly repayment?: Amount;
}

/** The ledger checks the role only when the pledge is accepted. */
async function requireFinancier(client: TaskClient, id: Id<"acct">): Promise<void> {
  if (hasRole(await client.require(participants, id), "financier", client.now())) return;
  throw new InputError(
    `${await participantName(client, id)} does not have the role financier`,
    "Choose another lender, or ask a registrar to grant the role.",
    "ROLE_MISSING",
  );
}

/** Returns the receivable that is on offer, which is a new one if only a part is offered. */
async function makeOffer(client: TaskClient, offer: Offer, run: Run) {
  const { receivable: id, to, price = Amount.of(0), repayment, recourse: hasRecourse } = offer;
  const receipt = await run.submitOnly(async () => {
    const { receivable, invoice } = await readWithInvoice(client, id);
    const terms = { amount: offer.amount ?? receivable.amount, price, repayment, hasRecourse };
    const deal = { ...terms, currency: invoice.currency };
    if (repayment !== undefined) await requireFinancier(client, to);

    const name = await participantName(client, to);
    const expiry = client.after(offer.expires);
    const until = expiry < invoice.dueAt ? expiry : invoice.dueAt;
    const kept = receivable.amount - terms.amount;

    await client.confirm({
      title: `Offer ${name} ${repayment === undefined ? "" : "a pledge of "}your part of ${await describeInvoice(client, invoice)}`,
      lines: [
        ...(await dealLines(client, deal, "You receive")),
        ...(kept > 0 ? [await moneyLine(client, "Face value that you keep", kept, deal.currency)] : []),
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
  return { receivable: receipt.event("receivable.offered").receivable };
}

const OFFER_OUTCOME = {
  fixes: {
    RECEIVABLE_PLEDGED: "finance.receivable.redeem",
    RECEIVABLE_OFFERED: "finance.receivable.cancel-offer",
  },
  report({ shown, result }: { shown: { to: string }; result: { receivable: Id<"rcv"> } }): TaskReport {
    const receivable = idToText("rcv", result.receivable);
    return {
      message: `Offered the receivable to ${shown.to}.`,
      next: [{ ...suggest("finance.receivable.accept", receivable), by: shown.to }],
    };
  },
  output: (out: ResultKinds<{ readonly result: { readonly receivable: Id<"rcv"> } }>) => ({
    receivable: out.id("Receivable", "rcv", (it) => it.result.receivable),
  }),
};

export const transferReceivable = task({
  name: "finance.receivable.transfer",
  operations: ["receivable.offer"],
  title: "Pay a supplier",
  summary: "Pay a supplier with all or part of your receivable",
  details: "Once it accepts, the supplier is paid by the invoice's debtor, and can pass on parts in turn.",
  examples: ['"Wheel hub" --to ben --amount 10.00 --as mia'],
  input: { ...OFFER_FIELDS, ...OFFER_OPTIONS },
  execute: makeOffer,
  ...OFFER_OUTCOME,
});

export const sellReceivable = task({
  name: "finance.receivable.sell",
  operations: ["receivable.offer"],
  title: "Sell the receivable",
  summary: "Offer to sell all or part of your receivable",
  details: "The buyer pays the price and becomes the holder in one step.",
  examples: ['"Wheel hub" --to financier --price 48.00 --as mia'],
  input: { ...OFFER_FIELDS, price: field.money("Price", "What the buyer pays you"), ...OFFER_OPTIONS },
  execute: makeOffer,
  ...OFFER_OUTCOME,
});

export const pledgeReceivable = task({
  name: "finance.receivable.pledge",
  operations: ["receivable.offer"],
  title: "Pledge the receivable",
  summary: "Offer all or part of your receivable to a financier as security for a loan",
  details: "The financier receives the repayment out of the debtor's payments, and you receive the rest.",
  examples: ['"Wheel hub" --to financier --loan 40.00 --repayment 41.00 --as mia'],
  input: {
    ...OFFER_FIELDS,
    to: field.participant("Financier", "Who may accept", "financier"),
    loan: field.money("Loan", "What the financier pays you"),
    repayment: field.money("Repayment", "What the financier receives in return"),
    ...OFFER_OPTIONS,
  },
  execute: (client, input, run) => makeOffer(client, { ...input, price: input.loan }, run),
  ...OFFER_OUTCOME,
});

/** The ledger refuses the acceptance if the holder or a term differs from the proven offer that was confirmed. */
export const acceptReceivable = task({
  name: "finance.receivable.accept",
  operations: ["receivable.accept"],
  title: "Accept the offer",
  summary: "Accept a receivable that is offered to you, and pay its price",
  details: "The summary shows the terms and the debtor's record of defaults, both verified.",
  examples: ['"Wheel hub" --max-price 48.00 --as financier'],
  input: {
    receivable: receivableField("OPEN", isOfferedToMe),
    // On a page, the confirmation shows the price, so the button needs no form.
    maxPrice: field
      .money("Price limit", "Fail if the price is higher", { mayBeZero: true })
      .optional()
      .hiddenBy("receivable"),
  },
  inbox: ["receivable.accept"],
  execute: (client, { receivable: id, maxPrice }, run) =>
    run.submitOnly(async () => {
      const { receivable, invoice } = await readWithInvoice(client, id);
      const { holder: from, amount, currency, offer } = receivable;

      if (offer === undefined || client.now() > offer.until) {
        throw new InputError(
          `receivable ${shortId("rcv", id)} is not on offer`,
          "Ask its holder for a new offer.",
          "WRONG_STATUS",
        );
      }

      const { price, repayment, hasRecourse } = offer;
      if (maxPrice !== undefined && price > maxPrice) {
        throw new InputError(
          `the price is ${await client.money(price, currency)}, which is above your limit`,
          "Raise the limit, or ask the holder for another offer.",
          "TERMS_CHANGED",
        );
      }
      await requireFunds(client, price, currency);

      const terms = { amount, price, repayment, hasRecourse };
      const seller = await participantName(client, from);
      await client.confirm({
        terms: termsDigest(id, from, terms),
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
    }),
  report: withInvoice("Accepted the offer."),
  output: (out) => ({ invoice: out.optional.text("Invoice", (it) => it.report.invoice) }),
});

export const cancelReceivableOffer = task({
  name: "finance.receivable.cancel-offer",
  operations: ["receivable.rescind"],
  title: "Cancel the offer",
  summary: "Cancel your offer of a receivable",
  examples: ['"Wheel hub" --as mia'],
  input: { receivable: receivableField("OPEN", (it, { isMe }) => it.offer !== undefined && isMe(it.holder)) },
  execute: (_, input, run) => run.submitOnly(() => op("receivable.rescind", input)),
  report: withInvoice("Cancelled the offer."),
  output: (out) => ({ invoice: out.optional.text("Invoice", (it) => it.report.invoice) }),
});

export const rejectReceivable = task({
  name: "finance.receivable.reject",
  operations: ["receivable.rescind"],
  title: "Reject the offer",
  summary: "Reject a receivable that is offered to you",
  examples: ['"Wheel hub" --as financier'],
  input: { receivable: receivableField("OPEN", isOfferedToMe) },
  inbox: ["receivable.accept"],
  execute: (_, input, run) => run.submitOnly(() => op("receivable.rescind", input)),
  report: withInvoice("Rejected the offer."),
  output: (out) => ({ invoice: out.optional.text("Invoice", (it) => it.report.invoice) }),
});

export const redeemReceivable = task({
  name: "finance.receivable.redeem",
  operations: ["receivable.redeem"],
  title: "Repay the loan",
  summary: "Repay the loan on a pledged receivable early",
  examples: ['"Wheel hub" --as mia'],
  input: {
    receivable: field
      .record(receivables, { where: (it, { isMe }) => !!it.pledge && isMe(it.holder) })
      .positional(),
  },
  execute: (client, input, run) =>
    run.submitOnly(async () => {
      const { pledge, currency } = await client.require(receivables, input.receivable);
      if (pledge === undefined) throw new InputError("the receivable is not pledged", "", "WRONG_STATUS");
      await client.confirm({
        title: `Repay ${await participantName(client, pledge.financier)} and end the pledge`,
        lines: [await moneyLine(client, "You pay", pledge.owed, currency)],
      });
      return op("receivable.redeem", input);
    }),
  report: withInvoice("Repaid the loan. The receivable is no longer pledged."),
  output: (out) => ({ invoice: out.optional.text("Invoice", (it) => it.report.invoice) }),
});

export const claimRecourse = task({
  name: "finance.receivable.claim",
  operations: ["receivable.claimRecourse"],
  title: "Claim recourse",
  summary: "After a default, claim recourse from the participant that sold or pledged you a receivable",
  details: "The receivable returns to that participant, and you get an invoice against it.",
  examples: ['"Wheel hub" --as financier'],
  input: {
    receivable: receivableField(
      "DEFAULTED",
      (it, { isMe }) => isMe(firstClaim(it).claimant) && !!firstClaim(it).seller,
    ),
  },
  inbox: ["receivable.claim"],
  async execute(client, input, run) {
    const receipt = await run.submitOnly(async () => {
      const { receivable, invoice } = await readWithInvoice(client, input.receivable);
      const { seller, guaranteed } = firstClaim(receivable);
      if (seller === undefined) {
        throw new InputError(
          "you have no recourse for this receivable",
          "It was not agreed, or its time has run out. The debtor still owes you the money.",
          "NO_RECOURSE",
        );
      }
      const name = await participantName(client, seller);
      const term = durationInWords(await client.parameter("repaymentTerm"));
      await client.confirm({
        title: `Claim recourse from ${name} for ${await describeInvoice(client, invoice)}`,
        lines: [await moneyLine(client, `${name} owes you in ${term}`, guaranteed, invoice.currency)],
        notes: [
          `Whatever the debtor pays from now on goes to ${name}.`,
          await describeCredit(client, seller),
        ],
      });
      return op("receivable.claimRecourse", input);
    });
    return { invoice: receipt.event("invoice.issued").invoice };
  },
  report({ result }) {
    const invoice = idToText("inv", result.invoice);
    const message = "Claimed recourse. The seller now owes you a new invoice.";
    return { message, next: [suggest("finance.invoice.show", invoice)] };
  },
  output: (out) => ({ invoice: out.id("Invoice", "inv", (it) => it.result.invoice) }),
});
