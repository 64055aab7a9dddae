/** Inbox rules for participants and delegations. */
import { equalBytes, type Id } from "@touchmark/core";
import { REPORT_BYTES, ReadBudget } from "@touchmark/node/execution/read-budget";
import {
  type ApprovalRequest,
  approvalRequests,
  auditorGrants,
  currentDelegation,
  employers,
  isIndependent,
  type Participant,
  participants,
  staffOf,
} from "@touchmark/state";
import { textIn } from "../../indexer/database.ts";
import { accountText, storedId } from "../../indexer/ids.ts";
import { type Collector, INBOX_CANDIDATES_MAX, type InboxStages } from "../../indexer/inbox-collector.ts";
import { entry, type InboxContext, type InboxEntry, isVerifiedAs } from "../../indexer/inbox-rule.ts";

/** For the participant's own record. */
function* accountEntries({ recovery, pendingRecoveryKey }: Participant): Iterable<InboxEntry> {
  if (recovery !== undefined) {
    const otherwise = recovery.second
      ? "The new key replaces yours."
      : "The recovery ends, unless a second registrar has agreed.";
    yield entry("participant.object", recovery.due, otherwise);
  } else if (pendingRecoveryKey !== undefined)
    yield entry("participant.object", pendingRecoveryKey.due, "The new recovery key takes effect.");
}

function* delegationEntries(ctx: InboxContext, from: Id<"acct">): Iterable<InboxEntry> {
  const delegation = currentDelegation(ctx, from, ctx.acting);
  if (delegation?.accepted === false)
    yield entry(
      delegation.staff === undefined ? "delegation.accept" : "staff.accept",
      delegation.until,
      "The offer expires.",
    );
}

function* auditorEntries(ctx: InboxContext, company: Id<"acct">): Iterable<InboxEntry> {
  const grant = ctx.get(auditorGrants, { company, auditor: ctx.acting });
  if (grant?.accepted === false) yield entry("auditor.accept", grant.until, "The offer expires.");
}

/** For the company and its approvers. */
function* approvalEntries(ctx: InboxContext, request: ApprovalRequest): Iterable<InboxEntry> {
  const { company: from, requester: to, status, until } = request;
  const delegation = currentDelegation(ctx, from, to);
  if (status === "PENDING" && delegation !== undefined && equalBytes(delegation.id, request.delegation))
    yield entry("approval.decide", until, "The request expires.");
}

/** For a registrar. */
function* applicantEntries(ctx: InboxContext, { status }: Participant, id: Id<"acct">): Iterable<InboxEntry> {
  if (status === "UNVERIFIED" && isIndependent(ctx, ctx.acting, id, ctx.now))
    yield entry("participant.verify", undefined, "The participant cannot trade.");
}

/** A company's record lists its delegates, but only events name the staff that it has invited. */
async function addInvitations(inbox: Collector): Promise<void> {
  const { sql, ctx } = inbox;
  const delegators = await inbox.find("acct", participants, { party: ctx.acting, roles: ["delegates"] });
  const invited = await sql.query(
    "SELECT company FROM invitations WHERE member = ? ORDER BY height DESC LIMIT ?",
    [accountText(ctx.acting), INBOX_CANDIDATES_MAX],
  );
  inbox.isComplete &&= invited.length < INBOX_CANDIDATES_MAX;
  const texts = [
    ...delegators.map((it) => accountText(it.id)),
    ...invited.map((it) => textIn(it, "company")),
  ];
  for (const text of new ReadBudget(REPORT_BYTES).take([...new Set(texts)])) {
    const id = storedId("acct", text);
    inbox.add("acct", id, delegationEntries(ctx, id));
  }
}

async function addApprovals(inbox: Collector): Promise<void> {
  const { ctx } = inbox;
  const approvesFor = (company: Id<"acct">) =>
    staffOf(ctx, company, ctx.acting, ctx.now)?.roles.includes("approver") === true;
  const companies = (ctx.get(employers, ctx.acting) ?? []).map((it) => it.company);
  for (const party of [ctx.acting, ...companies.filter(approvesFor)])
    await inbox.apply(
      "aprq",
      approvalRequests,
      { party, roles: ["company"], statuses: ["PENDING"] },
      approvalEntries,
    );
}

export const IDENTITY_INBOX: InboxStages = {
  async own(inbox, me) {
    const party = inbox.ctx.acting;
    inbox.add("acct", party, accountEntries(me));
    await addInvitations(inbox);
    await inbox.apply("acct", participants, { party, roles: ["auditor"] }, (ctx, _, id) =>
      auditorEntries(ctx, id),
    );
    await addApprovals(inbox);
  },
  async open(inbox, me) {
    if (isVerifiedAs(inbox.ctx, me, "registrar"))
      await inbox.apply("acct", participants, { statuses: ["UNVERIFIED"] }, applicantEntries);
  },
};
