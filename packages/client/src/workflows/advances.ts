/** Borrowing against an order that is in escrow. */
import type { Amount, Id } from "@touchmark/core";
import {
  ADVANCE_ORDER_STATUSES,
  type Advance,
  advances,
  type LateInterest,
  makerShare,
  orderProposals,
  orders,
} from "@touchmark/state";
import { InputError } from "../errors.ts";
import { op } from "../transaction.ts";
import { requireActingAs, requireStatus } from "./checks.ts";
import type { WorkflowClient } from "./client.ts";
import { shortId } from "./ids.ts";
import { requireFinancier, requireNoDefault } from "./invoices.ts";
import { participantName } from "./names.ts";
import { requireOrderFor } from "./order-checks.ts";
import { describeProposal } from "./order-disputes.ts";
import {
  describeCredit,
  describeDueDate,
  describeGoods,
  describeLateInterest,
  moneyLine,
} from "./order-summary.ts";
import { DEFAULT_LATE_INTEREST } from "./order-terms.ts";
import { requireFunds } from "./payments.ts";

export const ADVANCE_REQUEST = { by: ["maker"], in: ADVANCE_ORDER_STATUSES } as const;

export interface AdvanceRequest {
  readonly order: Id<"ordr">;
  readonly financier: Id<"acct">;
  readonly amount: Amount;
  readonly repayment: Amount;
  /** Applies only if the order repays too little. */
  readonly lateInterest?: LateInterest | undefined;
}

export async function requestAdvance(
  client: WorkflowClient,
  input: AdvanceRequest,
): Promise<{ readonly advance: Id<"advn"> }> {
  const { order: id, financier, amount, repayment, lateInterest = DEFAULT_LATE_INTEREST } = input;
  const receipt = await client.submit("advance.request", input, async () => {
    const { terms, advance } = await requireOrderFor(client, id, ADVANCE_REQUEST);
    const { currency } = terms;
    if (terms.paymentTerms !== undefined)
      throw new InputError(
        "the order has payment terms, so your share is not in escrow",
        "Once it settles, sell its invoice with `touchmark receivable sell`.",
        "NOT_IN_ESCROW",
      );
    if (advance !== undefined)
      throw new InputError(
        "an order can have only one advance",
        `Run \`touchmark advance show ${shortId("advn", advance)}\`.`,
        "DUPLICATE",
      );
    const share = makerShare(terms);
    if (amount > repayment || repayment > share)
      throw new InputError(
        `a repayment of ${await client.money(repayment, currency)} is out of range`,
        `It must be at least the amount, and at most your share of ${await client.money(share, currency)}.`,
        "AMOUNT_NOT_COVERED",
      );
    await Promise.all([requireFinancier(client, financier), requireNoDefault(client)]);
    const name = await participantName(client, financier);
    await client.confirm({
      title: `Ask ${name} for an advance on the order for ${await describeGoods(client, terms)}`,
      lines: [
        await moneyLine(client, "You receive now", amount, currency),
        await moneyLine(client, "Repaid from your share", repayment, currency),
        await moneyLine(client, "Left for you at settlement", share - repayment, currency),
      ],
      notes: [
        `${name} can read the order. Once it has paid, you need its consent to change or cancel the order.`,
        `If the order repays too little, you are invoiced for the rest. ${describeLateInterest(lateInterest)}`,
      ],
    });
    return op("advance.request", { order: id, financier, amount, repayment, lateInterest });
  });
  return { advance: receipt.id("advn", "advance.requested", "advance") };
}

export interface AdvanceInput {
  readonly advance: Id<"advn">;
}

/** Who may take each action on an advance, and in which status. */
export const ADVANCE_ACTIONS = {
  fund: { by: ["financier"], in: "REQUESTED" },
  cancel: { by: ["maker", "financier"], in: "REQUESTED" },
  consent: { by: ["financier"], in: "FUNDED" },
  repay: { by: ["maker"], in: "FUNDED" },
} as const;

async function requireAdvanceFor(
  client: WorkflowClient,
  id: Id<"advn">,
  verb: keyof typeof ADVANCE_ACTIONS,
): Promise<Advance> {
  const advance = await client.require(advances, id);
  const { by, in: status } = ADVANCE_ACTIONS[verb];
  await requireActingAs(
    client,
    by.map((it) => advance[it]),
    "do this",
  );
  const short = shortId("advn", id);
  requireStatus(`advance ${short}`, advance.status, [status], `Run \`touchmark advance show ${short}\`.`);
  return advance;
}

export async function fundAdvance(client: WorkflowClient, input: AdvanceInput): Promise<void> {
  await client.submit("advance.fund", input, async () => {
    const { order, maker, amount, repayment, currency } = await requireAdvanceFor(
      client,
      input.advance,
      "fund",
    );
    const { terms, status } = await client.require(orders, order);
    requireStatus("the order", status, ADVANCE_ORDER_STATUSES, "A disputed order cannot be financed.");
    await requireFunds(client, amount, currency);
    const name = await participantName(client, maker);
    await client.confirm({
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
  });
}

/** Withdraws the caller's request, or declines one. */
export async function cancelAdvance(client: WorkflowClient, input: AdvanceInput): Promise<void> {
  await client.submit("advance.cancel", input, async () => {
    await requireAdvanceFor(client, input.advance, "cancel");
    return op("advance.cancel", input);
  });
}

/** FI-13: lets buyer and maker agree on the order's pending proposal. */
export async function consentToChange(client: WorkflowClient, input: AdvanceInput): Promise<void> {
  await client.submit("advance.consent", input, async () => {
    const { order: id, repayment, currency } = await requireAdvanceFor(client, input.advance, "consent");
    const [order, proposal] = await Promise.all([client.require(orders, id), client.get(orderProposals, id)]);
    if (proposal === undefined)
      throw new InputError(
        "the order has no pending proposal",
        "Its buyer or maker must first run `touchmark order propose`.",
        "WRONG_STATUS",
      );
    const { lines, notes = [] } = await describeProposal(client, order, proposal);
    await client.confirm({
      title: `Consent to ${proposal.kind} the order for ${await describeGoods(client, order.terms)}`,
      lines,
      notes: [
        ...notes,
        `You are owed ${await client.money(repayment, currency)}. What the order does not repay becomes an unsecured invoice against the maker.`,
      ],
    });
    return op("advance.consent", { ...input, proposal });
  });
}

export async function repayAdvance(client: WorkflowClient, input: AdvanceInput): Promise<void> {
  await client.submit("advance.repay", input, async () => {
    const { financier, repayment, currency } = await requireAdvanceFor(client, input.advance, "repay");
    await requireFunds(client, repayment, currency);
    await client.confirm({
      title: `Repay the advance from ${await participantName(client, financier)}`,
      lines: [await moneyLine(client, "You pay", repayment, currency)],
      notes: ["Your share of the order then goes to you in full."],
    });
    return op("advance.repay", input);
  });
}
