/** Borrowing against an order that is in escrow. */

import { InputError, op } from "@touchmark/client";
import { formatShare } from "@touchmark/client/files";
import { idToText } from "@touchmark/core";
import { type Advance, advances, makerShare, orderProposals, orders } from "@touchmark/state";
import { ADVANCE_ORDER_STATUSES } from "@touchmark/state/finance";
import { field } from "../fields/field.ts";
import { requireFunds } from "../payments/payments.ts";
import { task } from "../reads/task.ts";
import { participantName } from "../records/names.ts";
import type { Viewer } from "../runtime/field.ts";
import { moneyLine } from "../runtime/summary.ts";
import { suggest } from "../runtime/task.ts";
import { termsDigest } from "../runtime/terms.ts";
import { describeProposal } from "../trade/order-disputes.ts";
import {
  describeCredit,
  describeDueDate,
  describeGoods,
  describeLateInterest,
} from "../trade/order-summary.ts";
import { DEFAULT_LATE_INTEREST } from "../trade/order-terms.ts";

const fixes = { WRONG_STATUS: "finance.advance.show" };

export const createAdvance = task({
  name: "finance.advance.create",
  operations: ["advance.request"],
  audience: ["maker"],
  title: "Request an advance",
  summary: "Ask a financier for money now, against your share of an accepted order",
  details:
    "Settlement repays the financier first. If the order pays too little, you still owe the repayment.",
  examples: ['"Wheel hub" --from financier --amount 40.00 --repayment 41.00 --as mia'],
  input: {
    order: field
      .record(orders, {
        where: ({ terms, status, advance }, { isMe }) =>
          isMe(terms.maker) &&
          !terms.paymentTerms &&
          !advance &&
          ADVANCE_ORDER_STATUSES.some((it) => it === status),
      })
      .positional(),
    financier: field.participant("Financier", undefined, "financier").flag("from"),
    amount: field.money("Amount", "What the financier pays you now"),
    repayment: field.money(
      "Repayment",
      "What the financier receives in return, at most your share of the order",
    ),
    lateInterest: field
      .percent("Late interest", "The yearly interest if you pay a shortfall late")
      .default(formatShare(DEFAULT_LATE_INTEREST.bpsPerYear)),
  },
  async execute(client, { order: id, financier, amount, repayment, lateInterest: bpsPerYear }, run) {
    const lateInterest = { ...DEFAULT_LATE_INTEREST, bpsPerYear };
    const receipt = await run.submitOnly(async () => {
      const { terms } = await client.require(orders, id);
      const { currency } = terms;
      const name = await participantName(client, financier);
      await client.confirm({
        title: `Ask ${name} for an advance on the order for ${await describeGoods(client, terms)}`,
        lines: [
          await moneyLine(client, "You receive now", amount, currency),
          await moneyLine(client, "Repaid from your share", repayment, currency),
          await moneyLine(
            client,
            "Left for you at settlement",
            Math.max(0, makerShare(terms) - repayment),
            currency,
          ),
        ],
        notes: [
          `${name} can read the order. Once it has paid, you need its consent to change or cancel the order.`,
          `If the order repays too little, you are invoiced for the rest. ${describeLateInterest(lateInterest)}`,
        ],
      });
      return op("advance.request", { order: id, financier, amount, repayment, lateInterest });
    });
    return { advance: receipt.event("advance.requested").advance };
  },
  fixes: { WRONG_STATUS: "order.show", DUPLICATE: "order.show" },
  report({ shown, result }) {
    const advance = idToText("advn", result.advance);
    return {
      message: `Asked ${shown.financier} for an advance.`,
      next: [{ ...suggest("finance.advance.accept", advance), by: shown.financier }],
    };
  },
  output: (out) => ({ advance: out.id("Advance", "advn", (it) => it.result.advance) }),
});

function advanceField(party: "maker" | "financier", status: Advance["status"]) {
  return field
    .record(advances, { where: (it, { isMe }) => isMe(it[party]) && it.status === status })
    .positional();
}

export const acceptAdvance = task({
  name: "finance.advance.accept",
  operations: ["advance.fund"],
  audience: ["financier"],
  title: "Pay the advance",
  summary: "Pay a requested advance, as its financier",
  examples: ['"Wheel hub" --as financier'],
  input: { advance: advanceField("financier", "REQUESTED") },
  inbox: ["advance.fund"],
  execute: (client, input, run) =>
    run.submitOnly(async () => {
      const { order, maker, amount, repayment, currency } = await client.require(advances, input.advance);
      const { terms, status } = await client.require(orders, order);
      await requireFunds(client, amount, currency);
      const name = await participantName(client, maker);
      await client.confirm({
        terms: termsDigest(input.advance, terms),
        title: `Advance money to ${name} on the order for ${await describeGoods(client, terms)}`,
        lines: [
          await moneyLine(client, "You pay", amount, currency),
          await moneyLine(client, "You are repaid at settlement", repayment, currency),
          await moneyLine(client, "The maker's share in escrow", makerShare(terms), currency),
        ],
        notes: [
          `The order is ${status}. ${describeDueDate(terms)}`,
          `If it fails or pays too little, you get an invoice against ${name}. ${await describeCredit(client, maker)}`,
        ],
      });
      return op("advance.fund", input);
    }),
  fixes,
  report: "Paid the advance. The order repays you when it settles.",
});

export const cancelAdvance = task({
  name: "finance.advance.cancel",
  operations: ["advance.cancel"],
  audience: ["maker"],
  title: "Cancel the request",
  summary: "Cancel your request for an advance",
  examples: ['"Wheel hub" --as mia'],
  input: { advance: advanceField("maker", "REQUESTED") },
  execute: (_, input, run) => run.submitOnly(() => op("advance.cancel", input)),
  fixes,
  report: "Cancelled the request.",
});

export const rejectAdvance = task({
  name: "finance.advance.reject",
  operations: ["advance.cancel"],
  audience: ["financier"],
  title: "Reject the request",
  summary: "Reject a request for an advance, as its financier",
  examples: ['"Wheel hub" --as financier'],
  input: { advance: advanceField("financier", "REQUESTED") },
  inbox: ["advance.fund"],
  execute: (_, input, run) => run.submitOnly(() => op("advance.cancel", input)),
  fixes,
  report: "Rejected the request.",
});

async function awaitsConsent(
  { financier, status, order }: Advance,
  { client, isMe }: Viewer,
): Promise<boolean> {
  const proposal =
    isMe(financier) && status === "FUNDED" ? (await client.get(orders, order))?.proposal : undefined;
  return proposal !== undefined && proposal.hasConsent !== true;
}

/** FI-13: lets buyer and maker agree on the order's pending proposal. */
export const consentToChange = task({
  name: "finance.advance.consent",
  operations: ["advance.consent"],
  audience: ["financier"],
  title: "Consent to the proposal",
  summary: "Allow the pending proposal to change, cancel or settle an order that you financed",
  examples: ['"Wheel hub" --as financier'],
  input: { advance: field.record(advances, { where: awaitsConsent }).positional() },
  inbox: ["advance.consent"],
  execute: (client, input, run) =>
    run.submitOnly(async () => {
      const { order: id, repayment, currency } = await client.require(advances, input.advance);
      const [order, proposal] = await Promise.all([
        client.require(orders, id),
        client.get(orderProposals, id),
      ]);
      if (proposal === undefined) {
        throw new InputError(
          "the order has no pending proposal",
          "Its buyer or maker must first propose a change.",
          "WRONG_STATUS",
        );
      }
      const { lines, notes = [] } = await describeProposal(client, order, proposal);
      await client.confirm({
        terms: termsDigest(input.advance, proposal),
        title: `Consent to ${proposal.kind} the order for ${await describeGoods(client, order.terms)}`,
        lines,
        notes: [
          ...notes,
          `You are owed ${await client.money(repayment, currency)}. What the order does not repay becomes an unsecured invoice against the maker.`,
        ],
      });
      return op("advance.consent", { ...input, proposal });
    }),
  fixes,
  report: "Consented to the proposal. It takes effect when the other party approves it.",
});

export const repayAdvance = task({
  name: "finance.advance.repay",
  operations: ["advance.repay"],
  audience: ["maker"],
  title: "Repay the advance",
  summary: "Repay an advance before its order ends, as the maker",
  examples: ['"Wheel hub" --as mia'],
  input: { advance: advanceField("maker", "FUNDED") },
  execute: (client, input, run) =>
    run.submitOnly(async () => {
      const { financier, repayment, currency } = await client.require(advances, input.advance);
      await client.confirm({
        title: `Repay the advance from ${await participantName(client, financier)}`,
        lines: [await moneyLine(client, "You pay", repayment, currency)],
        notes: ["Your share of the order then goes to you in full."],
      });
      return op("advance.repay", input);
    }),
  fixes,
  report: "Repaid the advance.",
});
