/**
 * I-22: a step above a staff member's limit runs only in the transaction of a second person. That transaction
 * starts with `approval.approve` and repeats the requested operations, so an approval cannot be stored, replayed
 * or applied to other operations. `engine/staff.ts` compares them.
 */

import { addNanos, equalBytes, type Id, Nanos } from "@touchmark/core";
import { requireActing } from "../../execution/checks.ts";
import { type Context, event, operation } from "../../execution/module.ts";
import { check } from "../../execution/refusal.ts";
import { staffRecord } from "../../execution/staff.ts";
import { acct, delegations, participants, type Staff } from "../../records/identity.ts";
import {
  APPROVAL_TERM,
  type ApprovalRequest,
  approvalId,
  approvalRequestFields,
  approvalRequests,
  staffOf,
} from "../../records/staff.ts";
import { named } from "../../store/visibility.ts";
import { requireIndependent } from "./guards.ts";

const parties = { approval: approvalId, company: acct, requester: acct } as const;
const readers = named("company", "requester");
const requested = event("approval.requested", 2801, { ...parties, until: Nanos.schema }, readers);
const approved = event("approval.approved", 2802, { ...parties, by: acct }, readers);
const rejected = event("approval.rejected", 2803, { ...parties, by: acct }, readers);

export const request = operation({
  name: "approval.request",
  number: 2801,
  fields: approvalRequestFields,
  who: "A staff member, acting for its company",
  rights: {
    staff: ["buyer", "production", "finance", "warehouse", "quality", "integration"],
    session: "daily",
    essential: false,
  },
  staffCost: { none: "A request takes effect only when it is approved" },
  isUnlogged: true,
  description:
    "Ask the company's approvers to run the encoded `operations`, which may cost at most `cost`. `effects` tells them which grants they need. The request expires after 7 days.",
  events: [requested],
  run(ctx, fields) {
    const { acting: company, delegate: requester } = ctx;
    check(requester !== undefined, "NOT_PERMITTED");
    const { id: delegation, staff } = ctx.require(delegations, { from: company, to: requester });
    check(staff !== undefined, "NOT_PERMITTED");
    const id = ctx.newId("aprq");
    const until = addNanos(ctx.now, APPROVAL_TERM);
    const record = { company, requester, delegation, ...fields, until };
    ctx.put(approvalRequests, id, { ...record, status: "PENDING", decision: undefined });
    ctx.emit(requested, { approval: id, company, requester, until });
  },
});

function requirePending(ctx: Context, id: Id<"aprq">): ApprovalRequest {
  const record = ctx.require(approvalRequests, id);
  requireActing(ctx, record.company);
  check(record.status === "PENDING", "WRONG_STATUS", { reason: "the request is already decided" });
  check(ctx.now <= record.until, "DEADLINE_PASSED");
  return record;
}

/** A delegation without a role can list these operations, but makes nobody an approver. */
function requireApprover(ctx: Context): void {
  const { acting, delegate, now } = ctx;
  const isApprover =
    delegate !== undefined && staffOf(ctx, acting, delegate, now)?.roles.includes("approver") === true;
  check(isApprover || ctx.via === "key", "NOT_PERMITTED");
}

function requireSecondPerson(ctx: Context, requester: Id<"acct">, staff: Staff, approver: Id<"acct">): void {
  // An administrator can add its own device to an appointee, so it counts as the requester.
  requireIndependent(ctx, staff.appointedBy?.administrator ?? requester, approver);
  if (staff.person === undefined) return;
  const { person } = staffRecord(ctx, ctx.acting, approver);
  check(person !== undefined, "NOT_PERMITTED", {
    reason: "the company must first add your sign-on id to your appointment",
  });
  check(!equalBytes(person, staff.person), "NOT_INDEPENDENT", {
    reason: "the request is from your own account",
  });
}

function decide(
  ctx: Context,
  id: Id<"aprq">,
  record: ApprovalRequest,
  status: "APPROVED" | "REJECTED",
): void {
  const { company, requester } = record;
  const by = ctx.delegate ?? company;
  ctx.put(approvalRequests, id, { ...record, status, decision: { by, txid: ctx.cause } });
  ctx.emit(status === "APPROVED" ? approved : rejected, { approval: id, company, requester, by });
}

export const approve = operation({
  name: "approval.approve",
  number: 2802,
  fields: { approval: approvalId },
  who: "The company, or an approver that is independent of the requester, with its own key",
  rights: { staff: ["approver"], session: "never", essential: false },
  staffCost: { none: "The approved operations have their own costs" },
  isUnlogged: true,
  description:
    "Approve a pending request. This must be the first operation of its transaction, followed by exactly the requested operations. They run with the requester's role, and their cost and effects on goods count against the approver's limit and grants.",
  events: [approved],
  by: ["key", "delegation"],
  run(ctx, { approval: id }) {
    const record = requirePending(ctx, id);
    const { company, requester } = record;
    check(ctx.opIndex === 0, "NOT_PERMITTED", { reason: "an approval must be the first operation" });
    requireApprover(ctx);

    const staff = staffOf(ctx, company, requester, ctx.now);
    const delegation = ctx.get(delegations, { from: company, to: requester });
    const isStaff = delegation !== undefined && equalBytes(delegation.id, record.delegation);
    check(staff !== undefined && isStaff, "WRONG_STATUS", { reason: "the requester has left the staff" });

    // A managed account has no status.
    const status = ctx.get(participants, requester)?.status;
    check(status !== "CLOSED", "CLOSED");
    check(status !== "SUSPENDED", "WRONG_STATUS", {
      reason: "the requester is suspended",
    });
    if (ctx.delegate !== undefined) requireSecondPerson(ctx, requester, staff, ctx.delegate);

    decide(ctx, id, record, "APPROVED");
    ctx.continueApproved(record, staff.roles);
  },
});

export const reject = operation({
  name: "approval.reject",
  number: 2803,
  fields: { approval: approvalId },
  who: "The company, an approver or the requester",
  rights: {
    staff: ["buyer", "production", "finance", "approver", "warehouse", "quality", "integration"],
    session: "daily",
    essential: false,
  },
  staffCost: { none: "The request ends without running" },
  isUnlogged: true,
  description: "Reject or withdraw a pending request.",
  events: [rejected],
  run(ctx, { approval: id }) {
    const record = requirePending(ctx, id);
    if (ctx.delegate === undefined || !equalBytes(ctx.delegate, record.requester)) requireApprover(ctx);
    decide(ctx, id, record, "REJECTED");
  },
});
