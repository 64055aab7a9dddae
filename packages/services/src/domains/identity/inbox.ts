/** Inbox rules for participants and delegations. */
import { equalBytes, type Id } from "@touchmark/core";
import {
  type ApprovalRequest,
  approvalRequests,
  auditorGrants,
  companyAuditors,
  currentDelegation,
  employers,
  isIndependent,
  type Participant,
  participants,
  staffOf,
} from "@touchmark/state";
import { accountText } from "../../indexer/ids.ts";
import { entry, type InboxContext, type InboxEntry, isVerifiedAs } from "../../indexer/inbox-rule.ts";
import {
  accountSource,
  EVERYONE,
  type InboxRead,
  type InboxSource,
  recordSource,
  tableSource,
} from "../../indexer/inbox-source.ts";

/** For the participant's own record. */
function* accountEntries({ recovery, pendingRecoveryKey }: Participant): Iterable<InboxEntry> {
  if (recovery !== undefined) {
    const otherwise = recovery.second
      ? "The new key replaces yours."
      : "The recovery ends, unless a second registrar has agreed.";
    yield entry("participant.object", recovery.due, otherwise);
  } else if (pendingRecoveryKey !== undefined) {
    yield entry("participant.object", pendingRecoveryKey.due, "The new recovery key takes effect.");
  }
}

function* delegationEntries(
  ctx: InboxContext,
  from: Id<"acct">,
  action: "delegation.accept" | "staff.accept",
): Iterable<InboxEntry> {
  const delegation = currentDelegation(ctx, from, ctx.acting);
  if (delegation?.accepted !== false) return;

  const offered = delegation.staff === undefined ? "delegation.accept" : "staff.accept";
  if (offered === action) yield entry(action, delegation.until, "The offer expires.");
}

function* auditorEntries(ctx: InboxContext, company: Id<"acct">): Iterable<InboxEntry> {
  const grant = ctx.get(auditorGrants, { company, auditor: ctx.acting });
  if (grant?.accepted === false) yield entry("auditor.accept", grant.until, "The offer expires.");
}

/** For the company and its approvers. */
function* approvalEntries(ctx: InboxContext, request: ApprovalRequest): Iterable<InboxEntry> {
  const { company: from, requester: to, status, until } = request;
  const delegation = currentDelegation(ctx, from, to);
  if (status === "PENDING" && delegation !== undefined && equalBytes(delegation.id, request.delegation)) {
    yield entry("approval.decide", until, "The request expires.");
  }
}

/** For a registrar. */
function* applicantEntries(ctx: InboxContext, { status }: Participant, id: Id<"acct">): Iterable<InboxEntry> {
  if (status === "UNVERIFIED" && isIndependent(ctx, ctx.acting, id, ctx.now)) {
    yield entry("participant.verify", undefined, "The participant cannot trade.");
  }
}

/** The participant, and the companies whose requests it approves. */
function approvesFor({ ctx }: InboxRead): readonly Id<"acct">[] {
  const isApprover = (company: Id<"acct">) =>
    staffOf(ctx, company, ctx.acting, ctx.now)?.roles.includes("approver") === true;
  const companies = (ctx.get(employers, ctx.acting) ?? []).map((it) => it.company);

  return [ctx.acting, ...companies.filter(isApprover)];
}

export const IDENTITY_INBOX: readonly InboxSource[] = [
  accountSource("recovery", "acct", ({ me }) => accountEntries(me)),
  recordSource("aprq", approvalRequests, {
    name: "approval",
    parties: { ownUnsigned: ({ status, company }) => (status === "PENDING" ? [company] : []) },
    deadline: (it) => it.until,
    readsFor: approvesFor,
    entries: approvalEntries,
  }),
  recordSource("acct", participants, {
    name: "delegation",
    parties: { addressed: (it) => it.delegates },
    entries: (ctx, _, company) => delegationEntries(ctx, company, "delegation.accept"),
  }),
  // A company's record lists its delegates, but only events name the staff that it has invited.
  tableSource("acct", {
    section: "addressed",
    table: "invitations",
    column: "company",
    where: ({ acting }) => ["member = ?", accountText(acting)],
    entries: (ctx, company) => delegationEntries(ctx, company, "staff.accept"),
  }),
  recordSource("acct", participants, {
    name: "auditor",
    parties: { addressed: (_, { state, id }) => state.get(companyAuditors, id) ?? [] },
    entries: (ctx, _, company) => auditorEntries(ctx, company),
  }),
  recordSource("acct", participants, {
    name: "applicant",
    parties: { public: ({ status }) => (status === "UNVERIFIED" ? [EVERYONE] : []) },
    readsFor: ({ ctx, me }) => (isVerifiedAs(ctx, me, "registrar") ? [EVERYONE] : []),
    entries: applicantEntries,
  }),
];
