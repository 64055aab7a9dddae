/** Deciding the requests of a company's staff (I-22). */

import { InputError, op } from "@touchmark/client";
import { operationPurpose, shownJson } from "@touchmark/client/text";
import { decode, equalBytes, type Id, idToText, isRejection, toJson } from "@touchmark/core";
import {
  type ApprovalRequest,
  approvalRequests,
  bids,
  holds,
  invoices,
  type Op,
  type Outflow,
  orders,
  rateCards,
  receivables,
  registry,
  requestedOperations,
} from "@touchmark/state";
import { field } from "../fields/field.ts";
import { purchasingLines } from "../purchasing/approval-lines.ts";
import { task } from "../reads/task.ts";
import { versionTitle } from "../records/design-metadata.ts";
import { type Found, participantName } from "../records/names.ts";
import { findRelated } from "../records/related.ts";
import { type Summary, TaskClient } from "../runtime/client.ts";
import { shortId } from "../runtime/ids.ts";
import { isAccessDenied } from "../runtime/ledger-reads.ts";
import { moneyLine } from "../runtime/summary.ts";
import { describeProposal } from "../trade/order-disputes.ts";

/** Undefined if the requester has stored something else than a list of operations. */
export function operationsOf({ operations }: ApprovalRequest): readonly Op[] | undefined {
  const decoded = decode(requestedOperations(registry), operations);
  // biome-ignore lint/nursery/noUnsafeTypeAssertion: the registry's schema decodes only its own operations
  return isRejection(decoded) || decoded.length === 0 ? undefined : (decoded as readonly Op[]);
}

/** The undecided requests of a company that the caller may read. Each is proven, but a node can omit some. */
export function pendingApprovals(
  client: TaskClient,
  company: Id<"acct">,
): Promise<readonly Found<"aprq", ApprovalRequest>[]> {
  const isPending = (it: ApprovalRequest) =>
    it.status === "PENDING" && equalBytes(it.company, company) && client.now() <= it.until;
  return findRelated(client, approvalRequests, idToText("acct", company), isPending);
}

/** The words come from the operation and from proven records, never from the requester. */
async function describeOperation(client: TaskClient, it: Op): Promise<string> {
  const name = (id: Id<"acct">) => participantName(client, id);
  const price = (asked: Outflow | undefined) =>
    asked === undefined ? "nothing" : client.money(asked.amount, asked.currency);
  const order = async (id: Id<"ordr">) => {
    const { buyer, maker } = (await client.require(orders, id)).terms;
    return `the order ${shortId("ordr", id)} of ${await name(buyer)} with ${await name(maker)}`;
  };
  switch (it.kind) {
    case "pay.transfer":
      return `Pay ${await client.money(it.amount, it.currency)} to ${await name(it.to)}`;
    case "pay.hold":
      return `Set aside ${await client.money(it.amount, it.currency)} for ${await name(it.payee)}, which ${await name(it.releaser)} can pay out`;
    case "pay.post": {
      const { owner, currency } = await client.require(holds, it.hold);
      const payee = owner.kind === "parties" ? ` to ${await name(owner.payee)}` : "";
      return `Pay out ${await client.money(it.amount, currency)} that was set aside${payee}`;
    }
    case "invoice.pay":
      return `Pay an invoice from ${await name((await client.require(invoices, it.invoice)).creditor)}`;
    case "order.place":
      return `Order ${it.agreement.quantity} × ${await versionTitle(client, it.agreement.version)} from ${await name(it.maker)}`;
    case "order.buy":
      return `Order ${it.quantity} × ${await versionTitle(client, it.version)} from ${await name((await client.require(rateCards, it.card)).maker)}`;
    case "rfq.choose":
      return `Accept the quote of ${await name((await client.require(bids, it.bid)).bidder)}`;
    case "unit.offer":
      return `Offer the unit ${shortId("unit", it.unit)} to ${await name(it.to)} for ${await price(it.price)}`;
    case "receivable.offer": {
      const { invoice } = await client.require(receivables, it.receivable);
      const { currency } = await client.require(invoices, invoice);
      return `Offer a claim to ${await client.money(it.amount, currency)} to ${await name(it.to)} for ${await client.money(it.price, currency)}`;
    }
    case "file.grant":
      return `Let ${await name(it.grantee)} read the file ${shortId("file", it.file)}`;
    case "file.restrict":
      return it.restriction === undefined
        ? `Lift the restriction of the file ${shortId("file", it.file)}`
        : operationPurpose(it.kind);
    case "file.setFee":
      return it.fee === undefined
        ? `Remove the fee of the file ${shortId("file", it.file)}`
        : operationPurpose(it.kind);
    case "order.accept":
      return `Accept ${await order(it.order)}`;
    case "order.confirm":
      return `Confirm the delivery of ${await order(it.order)}, which pays the maker`;
    case "order.propose":
      return `Offer to ${it.proposal.kind} ${await order(it.order)}`;
    case "order.approve":
      return `Agree to ${it.proposal.kind} ${await order(it.order)}`;
    default:
      return operationPurpose(it.kind);
  }
}

/** A purpose alone would hide who gets a royalty or an accreditation. JSON quotes the requester's text. */
function fieldLines(it: Op): Summary["lines"] {
  const fields: Readonly<Record<string, unknown>> = Object(
    shownJson(registry.operationSchema.shape, toJson(registry.operationSchema, it)),
  );
  return Object.entries(fields)
    .filter(([name, value]) => name !== "kind" && value !== undefined && value !== null)
    .map(([name, value]) => ({
      label: name.replace(/[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`),
      value: JSON.stringify(value),
    }));
}

/** A change to an order costs nothing now, but decides who gets its escrow, so the approver must see the outcome. */
async function outcomeLines(client: TaskClient, it: Op): Promise<Summary["lines"]> {
  if (it.kind !== "order.propose" && it.kind !== "order.approve") return await purchasingLines(client, it);
  return (await describeProposal(client, await client.require(orders, it.order), it.proposal)).lines;
}

/** A request in plain words. */
export async function describeApproval(client: TaskClient, request: ApprovalRequest): Promise<Summary> {
  const { requester, cost } = request;
  // A request may name a record that is gone, and an approver must still be able to reject it.
  const orElse = <T>(reading: Promise<T>, fallback: T) =>
    reading.catch((error: unknown) =>
      error instanceof InputError || isAccessDenied(error) ? fallback : Promise.reject(error),
    );
  const ops = operationsOf(request) ?? [];
  const steps = await Promise.all(
    ops.map((it) => orElse(describeOperation(client, it), operationPurpose(it.kind))),
  );
  const unknown = [{ label: "Outcome", value: "Cannot be shown" }];
  const outcomes = await Promise.all(ops.map((it) => orElse(outcomeLines(client, it), unknown)));
  const unexplained = ops.filter(
    (it, at) => steps[at] === operationPurpose(it.kind) && outcomes[at]?.length === 0,
  );
  return {
    title: steps.join(". ") || "An invalid request",
    lines: [
      { label: "Requested by", value: await participantName(client, requester) },
      cost === undefined
        ? { label: "The company pays", value: "Nothing now" }
        : await moneyLine(client, "The company pays at most", cost.amount, cost.currency),
      ...outcomes.flat(),
      ...unexplained.flatMap(fieldLines),
    ],
  };
}

const APPROVAL_INPUT = {
  approval: field
    .record(approvalRequests, {
      label: "Request",
      where: (it, { now }) => it.status === "PENDING" && now <= it.until,
    })
    .positional(),
};

/** The request names its company, so a staff member need not. */
async function companyClient(client: TaskClient, { approval }: { readonly approval: Id<"aprq"> }) {
  const { company } = await client.require(approvalRequests, approval);
  return equalBytes(company, await client.me())
    ? client
    : new TaskClient({ ...client.options, for: company });
}

export const approveRequest = task({
  name: "participant.approval.approve",
  operations: ["approval.approve"],
  audience: ["verified"],
  title: "Approve",
  summary: "Approve a staff member's request, which takes effect at once",
  examples: ["aprq1… --as ada"],
  input: APPROVAL_INPUT,
  inbox: ["approval.decide"],
  signsOn: companyClient,
  execute: (client, { approval }, run) =>
    run.submitOnly(async () => {
      const request = await client.require(approvalRequests, approval);
      const ops = operationsOf(request);
      if (ops === undefined)
        throw new InputError("the request has no valid operations", "Reject it.", "APPROVAL_MISMATCH");
      await client.confirm(await describeApproval(client, request));
      return [op("approval.approve", { approval }), ...ops];
    }),
  report: "Approved the request. It has taken effect.",
});

export const rejectRequest = task({
  name: "participant.approval.reject",
  operations: ["approval.reject"],
  audience: ["verified"],
  title: "Reject",
  summary: "Reject a staff member's request, or withdraw your own",
  examples: ["aprq1… --as ada"],
  input: APPROVAL_INPUT,
  inbox: ["approval.decide"],
  signsOn: companyClient,
  execute: (_, input, run) => run.submitOnly(() => op("approval.reject", input)),
  report: "Ended the request.",
});
