/** Deciding the requests of a company's staff (I-22). */

import { InputError, op } from "@touchmark/client";
import { looksLikeHandle, printable } from "@touchmark/client/text";
import { equalBytes, type Id, idToText } from "@touchmark/core";
import {
  type ApprovalRequest,
  approvalRequests,
  type Op,
  orders,
  registry,
  type StaffRole,
  staffAccess,
  useGrants,
} from "@touchmark/state";
import { task } from "../../declarations/task.ts";
import { field } from "../../fields/field.ts";
import { despiteWarningsField } from "../../fields/warnings.ts";
import { withBatchCounts } from "../../operations/counts.ts";
import { describeOperations, joinLines } from "../../operations/describe.ts";
import { unlessUnreadable } from "../../operations/subjects.ts";
import { operationTitle } from "../../operations/titles.ts";
import { type Found, participantName } from "../../records/names.ts";
import { findRelated } from "../../records/related.ts";
import { staffMember } from "../../records/staff.ts";
import { operationsOf } from "../../records/used-goods.ts";
import { TaskClient } from "../../runtime/client.ts";
import { moneyLine, type Summary } from "../../runtime/summary.ts";
import { suggest } from "../../runtime/task-runner.ts";
import { purchasingLines } from "../../shared/purchasing/approval-lines.ts";
import { describeProposal } from "../../shared/trade/outcome-text.ts";
import { effectText } from "./staff-grants.ts";

/** The undecided requests of a company that the caller may read. Each is proven, but a node can omit some. */
export function pendingApprovals(
  client: TaskClient,
  company: Id<"acct">,
): Promise<readonly Found<"aprq", ApprovalRequest>[]> {
  const isPending = (it: ApprovalRequest) =>
    it.status === "PENDING" && equalBytes(it.company, company) && client.now() <= it.until;
  return findRelated(client, approvalRequests, idToText("acct", company), isPending);
}

/** A change to an order decides who gets its escrow, so the approver must see the outcome. */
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

/** A request records only its effects on goods. Other reasons follow from its operations and the requester's roles. */
export function reasonFor(request: ApprovalRequest, roles?: readonly StaffRole[]): string {
  const { cost, effects = [] } = request;
  if (effects.length > 0) {
    return printable(`No order or approved bill covers: ${effects.map(effectText).join(", ")}`);
  }
  const mayLackRole = operationsOf(request)?.some(({ kind }) => {
    const rights = registry.operation(kind).rights;
    return roles ? staffAccess(roles, rights) !== "alone" : rights.withApproval !== undefined;
  });
  if (cost === undefined || (mayLackRole && roles)) return "Their roles do not cover this";
  return `Their ${mayLackRole ? "roles or spending limit do" : "spending limit does"} not cover this`;
}

/** For the inbox, which reads no record besides the request. */
export function requestName(request: ApprovalRequest): string {
  const titles = new Set(operationsOf(request)?.map((it) => operationTitle(it.kind)));
  return [...titles, reasonFor(request)].join(". ");
}

/** I-22: a preview cannot find this, because an approver may not read the requester's appointment. */
export async function missingGrant(
  client: TaskClient,
  { id, record: { company, effects = [] } }: Found<"aprq", ApprovalRequest>,
): Promise<InputError | undefined> {
  const member = effects.length > 0 ? await client.holderOf(await client.publicKey()) : undefined;
  if (member === undefined || equalBytes(member, company)) return undefined;

  const staff = (await staffMember(client, company, member))?.staff;
  if (!staff?.roles.includes("approver")) return undefined;

  const missing = effects.filter((it) => useGrants(staff, client.now(), [it]).ungranted);
  if (missing.length === 0) return undefined;

  const by = await participantName(client, company);
  return new InputError(
    printable(`your grants do not cover: ${missing.map(effectText).join(", ")}`),
    `${by} can approve this with its own key, or change your appointment to allow these effects. Another approver may have them.`,
    "APPROVER_GRANT",
    { fix: { ...suggest("participant.approval.approve", idToText("aprq", id)), by } },
  );
}

async function requesterLines(client: TaskClient, request: ApprovalRequest): Promise<Summary["lines"]> {
  const { company, requester } = request;
  const label = await participantName(client, requester);
  // A private account has no name on the ledger, and its handle would call it a customer.
  const name = looksLikeHandle(label) ? label.replace("Customer ", "") : label;
  // An approver who is staff may not read a colleague's appointment.
  const roles = (await unlessUnreadable(staffMember(client, company, requester)))?.staff.roles;
  return [
    { label: "Requested by", value: `Staff member ${name}${roles ? ` (${roles.join(", ")})` : ""}` },
    { label: "Needs approval", value: reasonFor(request, roles) },
  ];
}

/** A request in plain words. */
export async function describeApproval(reader: TaskClient, request: ApprovalRequest): Promise<Summary> {
  const { company, cost } = request;
  const client = await clientFor(reader, company);
  const ops = operationsOf(request) ?? [];
  const steps = await describeOperations(client, await withBatchCounts(client, ops), { checksMarks: true });
  const [first, ...others] = steps;

  const unknown = [{ label: "Outcome", value: "Cannot be shown" }];
  // An outcome is computed from the current state, which a decided request may have changed.
  const undecided = request.status === "PENDING" ? ops : [];
  const outcomes = await Promise.all(
    undecided.map(async (it) => (await unlessUnreadable(outcomeLines(client, it))) ?? unknown),
  );

  return {
    title: steps.map((it) => it.title).join(". ") || "An invalid request",
    lines: [
      ...(await requesterLines(client, request)),
      cost === undefined
        ? { label: "The company pays", value: "Nothing now" }
        : await moneyLine(client, "The company pays or gives up at most", cost.amount, cost.currency),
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
  const { company } = await client.require(approvalRequests, approval);
  return await clientFor(client, company);
}

export const approveRequest = task({
  name: "participant.approval.approve",
  operations: ["approval.approve"],
  audience: ["verified"],
  title: "Approve",
  summary: "Approve a staff member's request, which takes effect at once",
  examples: ["aprq1… --as ada"],
  input: { ...APPROVAL_INPUT, acknowledgeWarnings: despiteWarningsField },
  inbox: ["approval.decide"],
  signsOn: companyClient,
  execute: (client, { approval }, run) =>
    run.submitOnly(async () => {
      const request = await client.require(approvalRequests, approval);
      const ops = operationsOf(request);
      if (ops === undefined) {
        throw new InputError("the request has no valid operations", "Reject it.", "APPROVAL_MISMATCH");
      }
      const obstacle = await missingGrant(client, { id: approval, record: request });
      if (obstacle !== undefined) throw obstacle;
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
