/** Deciding the requests of a company's staff (I-22). */

import { InputError, op } from "@touchmark/client";
import { looksLikeHandle } from "@touchmark/client/text";
import { equalBytes, type Id, idToText } from "@touchmark/core";
import { type ApprovalRequest, approvalRequests, type Op, orders } from "@touchmark/state";
import { field } from "../fields/field.ts";
import { withBatchCounts } from "../operations/counts.ts";
import { describeOperations, joinLines, operationsOf } from "../operations/describe.ts";
import { unlessUnreadable } from "../operations/subjects.ts";
import { purchasingLines } from "../purchasing/approval-lines.ts";
import { task } from "../reads/task.ts";
import { type Found, participantName } from "../records/names.ts";
import { findRelated } from "../records/related.ts";
import { staffMember } from "../records/staff.ts";
import { type Summary, TaskClient } from "../runtime/client.ts";
import { moneyLine } from "../runtime/summary.ts";
import { describeProposal } from "../trade/order-disputes.ts";

/** The undecided requests of a company that the caller may read. Each is proven, but a node can omit some. */
export function pendingApprovals(
  client: TaskClient,
  company: Id<"acct">,
): Promise<readonly Found<"aprq", ApprovalRequest>[]> {
  const isPending = (it: ApprovalRequest) =>
    it.status === "PENDING" && equalBytes(it.company, company) && client.now() <= it.until;
  return findRelated(client, approvalRequests, idToText("acct", company), isPending);
}

/** A change to an order costs nothing now, but decides who gets its escrow, so the approver must see the outcome. */
async function outcomeLines(client: TaskClient, it: Op): Promise<Summary["lines"]> {
  if (it.kind !== "order.propose" && it.kind !== "order.approve") return await purchasingLines(client, it);
  return (await describeProposal(client, await client.require(orders, it.order), it.proposal)).lines;
}

/** The company's own client reads its partners, and names only the other party of a record. */
async function clientFor(client: TaskClient, company: Id<"acct">): Promise<TaskClient> {
  return equalBytes(company, await client.me())
    ? client
    : new TaskClient({ ...client.options, for: company });
}

/** A request does not record which limit it exceeds, so the reason names only the possible kinds. */
async function requesterLines(
  client: TaskClient,
  { company, requester, cost }: ApprovalRequest,
): Promise<Summary["lines"]> {
  const label = await participantName(client, requester);
  // A private account has no name on the ledger, and its handle would call it a customer.
  const name = looksLikeHandle(label) ? label.replace("Customer ", "") : label;
  // An approver who is staff may not read a colleague's appointment.
  const roles = (await unlessUnreadable(staffMember(client, company, requester)))?.staff.roles;
  const limits = cost ? "roles, spending limit and allowances for goods" : "roles and allowances for goods";
  return [
    { label: "Requested by", value: `Staff member ${name}${roles ? ` (${roles.join(", ")})` : ""}` },
    { label: "Needs approval", value: `Their ${limits} do not cover this` },
  ];
}

/** A request in plain words. */
export async function describeApproval(reader: TaskClient, request: ApprovalRequest): Promise<Summary> {
  const { company, cost } = request;
  const [client, ops] = [await clientFor(reader, company), operationsOf(request) ?? []];
  const steps = await describeOperations(client, await withBatchCounts(client, ops), { checksMarks: true });
  const [first, ...others] = steps;
  const unknown = [{ label: "Outcome", value: "Cannot be shown" }];
  const outcomes = await Promise.all(
    ops.map(async (it) => (await unlessUnreadable(outcomeLines(client, it))) ?? unknown),
  );
  return {
    title: steps.map((it) => it.title).join(". ") || "An invalid request",
    lines: [
      ...(await requesterLines(client, request)),
      cost === undefined
        ? { label: "The company pays", value: "Nothing now" }
        : await moneyLine(client, "The company pays at most", cost.amount, cost.currency),
      ...(others.length > 0 ? joinLines(steps, "Step") : (first?.lines ?? [])),
      ...outcomes.flat(),
    ],
    warnings: [...new Set(steps.flatMap((it) => it.warnings))],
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
  return await clientFor(client, (await client.require(approvalRequests, approval)).company);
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
