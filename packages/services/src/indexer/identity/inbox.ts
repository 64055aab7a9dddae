/** Inbox rules for participants and delegations. */
import { equalBytes, type Id } from "@touchmark/core";
import {
  type ApprovalRequest,
  auditorGrants,
  currentDelegation,
  isIndependent,
  type Participant,
} from "@touchmark/state";
import { entry, type InboxContext, type InboxEntry } from "../inbox-rule.ts";

/** For the participant's own record. */
export function* accountEntries({ recovery, pendingRecoveryKey }: Participant): Iterable<InboxEntry> {
  if (recovery !== undefined) {
    const otherwise = recovery.second
      ? "The new key replaces yours."
      : "The recovery ends, unless a second registrar has agreed.";
    yield entry("participant.object", recovery.due, otherwise);
  } else if (pendingRecoveryKey !== undefined)
    yield entry("participant.object", pendingRecoveryKey.due, "The new recovery key takes effect.");
}

export function* delegationEntries(ctx: InboxContext, from: Id<"acct">): Iterable<InboxEntry> {
  const delegation = currentDelegation(ctx, from, ctx.acting);
  if (delegation?.accepted === false)
    yield entry(
      delegation.staff === undefined ? "delegation.accept" : "staff.accept",
      delegation.until,
      "The offer expires.",
    );
}

export function* auditorEntries(ctx: InboxContext, company: Id<"acct">): Iterable<InboxEntry> {
  const grant = ctx.get(auditorGrants, { company, auditor: ctx.acting });
  if (grant?.accepted === false) yield entry("auditor.accept", grant.until, "The offer expires.");
}

/** For the company and its approvers. */
export function* approvalEntries(ctx: InboxContext, request: ApprovalRequest): Iterable<InboxEntry> {
  const { company: from, requester: to, status, until } = request;
  const delegation = currentDelegation(ctx, from, to);
  if (status === "PENDING" && delegation !== undefined && equalBytes(delegation.id, request.delegation))
    yield entry("approval.decide", until, "The request expires.");
}

/** For a registrar. */
export function* applicantEntries(
  ctx: InboxContext,
  { status }: Participant,
  id: Id<"acct">,
): Iterable<InboxEntry> {
  if (status === "UNVERIFIED" && isIndependent(ctx, ctx.acting, id, ctx.now))
    yield entry("participant.verify", undefined, "The participant cannot trade.");
}
