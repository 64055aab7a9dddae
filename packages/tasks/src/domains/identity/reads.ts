import { budgetWaitText, type InputError, statePercentOf } from "@touchmark/client";
import { formatSize, formatTimestamp, participantLabel } from "@touchmark/client/text";
import { equalBytes, idToText, SECOND } from "@touchmark/core";
import {
  type ApprovalRequest,
  approvalRequests,
  delegations,
  participants,
  QUOTA_PERIOD,
  spentBy,
} from "@touchmark/state";
import { entityList } from "../../declarations/entity-list.ts";
import type { Badges } from "../../declarations/output.ts";
import { read } from "../../declarations/read.ts";
import { pageFields, statusField, subjectField } from "../../declarations/read-fields.ts";
import { field } from "../../fields/field.ts";
import type { Found } from "../../records/names.ts";
import { collectPages } from "../../records/pages.ts";
import { listEmployers, listStaff } from "../../records/staff.ts";
import { storageWarnings } from "../../runtime/storage-watch.ts";
import type { Summary } from "../../runtime/summary.ts";
import { applicationId, listApplications } from "./applications.ts";
import { describeApproval, missingGrant, pendingApprovals, reasonFor } from "./approvals.ts";
import { listAuditorAccess } from "./auditors.ts";
import { delegationsWith } from "./delegations.ts";
import { type LedgerLimits, readLedgerLimits } from "./ledger-limits.ts";
import { describeScope } from "./scopes.ts";
import { limitText } from "./staff.ts";
import { grantText } from "./staff-grants.ts";
import { approvalState, participantState } from "./states.ts";

const STAFF_DEFAULT = 100;
const STAFF_MAX = 100_000;
const ACCESS_STATUSES: Badges<"ACTIVE" | "INVITED"> = {
  ACTIVE: ["Active", "success"],
  INVITED: ["Invited", "warning"],
};

function burstsText({ budgets }: LedgerLimits): string {
  return Object.entries(budgets)
    .map(
      ([name, { usedPercent, waitSeconds }]) =>
        `${name} ${usedPercent}%${waitSeconds === 0 ? "" : ` (wait ${budgetWaitText(waitSeconds)})`}`,
    )
    .join(", ");
}

function importAllowanceText({ importAllowance }: LedgerLimits): string {
  const { usedBytes, leftBytes, usedObjects, leftObjects, startsAt } = importAllowance;
  if (startsAt !== undefined) return `Starts at ${formatTimestamp(startsAt)}`;
  if (usedBytes + leftBytes === 0) return "None";
  return `${formatSize(usedBytes)} of ${formatSize(usedBytes + leftBytes)} and ${usedObjects} of ${usedObjects + leftObjects} open records used`;
}

export const showLimits = read({
  name: "participant.limits",
  summary: "Show your limits for storage, work and open records",
  details:
    "Each budget allows a burst of one hour's share. Above 100%, validators accept only payments and essential transactions until it has refilled. Imports first use a one-time allowance, which does not refill.",
  examples: ["--as mia"],
  input: {},
  load: async (client) => readLedgerLimits(client, await client.me()),
  isProven: true,
  output(out) {
    const words = (label: string, select: (it: LedgerLimits) => string) =>
      out.text(label, select).only("text", "web");
    const number = (name: Exclude<keyof LedgerLimits, "budgets" | "importAllowance">) =>
      out.integer(name, (it) => it[name]).only("json");
    const budget = (name: keyof LedgerLimits["budgets"]) =>
      out.group(name, {
        usedPercent: out.integer("Used", (it) => it.budgets[name].usedPercent),
        waitSeconds: out.integer("Wait", (it) => it.budgets[name].waitSeconds),
      });
    return {
      state: words(
        "Ledger state",
        (it) => `${formatSize(it.stateBytes)} of ${formatSize(it.stateQuotaBytes)}`,
      ),
      dailyBudget: words(
        "Daily budget",
        (it) => `${formatSize(it.dailyBudgetBytes)} each for the key, the sessions and the machines`,
      ),
      burstUsed: words("Burst used", burstsText),
      rateQuota: words("Rate quota", (it) => `${it.quotaOps} units every ${QUOTA_PERIOD / SECOND} seconds`),
      openRecords: words("Open records", (it) => `${it.openObjects} of ${it.openObjectsMax}`),
      firstImport: words("Import allowance", importAllowanceText),
      importAllowance: out
        .group("Import allowance", {
          usedBytes: out.integer("Bytes used", (it) => it.importAllowance.usedBytes),
          leftBytes: out.integer("Bytes left", (it) => it.importAllowance.leftBytes),
          usedObjects: out.integer("Open records used", (it) => it.importAllowance.usedObjects),
          leftObjects: out.integer("Open records left", (it) => it.importAllowance.leftObjects),
          startsAt: out.time("Starts", (it) => it.importAllowance.startsAt),
        })
        .only("json"),
      stateBytes: number("stateBytes"),
      stateQuotaBytes: number("stateQuotaBytes"),
      dailyBudgetBytes: number("dailyBudgetBytes"),
      quotaOps: number("quotaOps"),
      openObjects: number("openObjects"),
      openObjectsMax: number("openObjectsMax"),
      budgets: out
        .group("Budgets", { key: budget("key"), sessions: budget("sessions"), machines: budget("machines") })
        .only("json"),
      warnings: out.warnings(({ budgets, stateBytes, stateQuotaBytes }) =>
        storageWarnings({
          budgetPercent: Math.max(...Object.values(budgets).map((it) => it.usedPercent)),
          statePercent: statePercentOf(stateBytes, stateQuotaBytes),
        }),
      ),
    };
  },
});

export const showDelegations = read({
  name: "participant.delegation.show",
  summary: "Show the delegations between you and a participant",
  examples: ["ben --as cy"],
  input: { participant: field.participant("Participant", "The grantor or the delegate").positional() },
  async load(client, { participant }) {
    const found = await delegationsWith(client, participant);
    return await Promise.all(
      found.map(async (it) => ({ ...it, scope: await describeScope(client, it.record) })),
    );
  },
  isProven: true,
  output: (out) => ({
    items: out
      .table(
        "Delegations",
        (it) => it,
        (row) => ({
          delegation: row.text("Delegation", (it) => idToText("dlgt", it.record.id)),
          record: row.raw(delegations.value, (it) => it.record),
          from: row.participant("From", (it) => it.from),
          to: row.participant("To", (it) => it.to),
          status: row.text("Status", (it) => (it.record.accepted ? "ACCEPTED" : "OFFERED")),
          until: row.time("Expires", (it) => it.record.until),
          scope: row.texts("Scope", ({ scope }) => scope.map((it) => `${it.label} ${it.value}`)).only("text"),
        }),
      )
      .only("text", "json"),
  }),
});

export const showStaff = read({
  name: "participant.staff.list",
  summary: "List your staff, and the companies that you work for",
  examples: ["--as cy"],
  // It shows what each person has spent.
  isLocal: true,
  input: pageFields("staff", STAFF_DEFAULT, STAFF_MAX),
  async load(client, { limit, cursor }) {
    const { items, next } = await collectPages((page) => listStaff(client, page), { limit, after: cursor });
    const employers = cursor === undefined ? await listEmployers(client) : [];
    const rows = [...items, ...employers].map(async (it) => ({
      ...it,
      limitText: await limitText(client, it.staff),
      used: it.staff.limit && spentBy(it.staff, client.now()),
    }));
    return { items: await Promise.all(rows), next };
  },
  isProven: true,
  proofNote: "The node could leave out staff.",
  output: (out) => ({
    items: out.table(
      "Staff",
      (it) => it.items,
      (row) => {
        const money = row.moneyIn((it) => it.staff.limit?.currency ?? "");
        return {
          company: row.participant("Company", (it) => it.company),
          member: row.participant("Member", (it) => it.member),
          roles: row.list(
            (it) => it.staff.roles,
            (role) => role.text("Roles", (it) => it),
            " ",
          ),
          limitText: row.text("Limit", (it) => it.limitText).only("text", "csv"),
          limit: money("Limit", (it) => it.staff.limit?.amount).only("json"),
          used: money("Used", (it) => it.used),
          status: row.status(ACCESS_STATUSES, (it) => (it.accepted ? "ACTIVE" : "INVITED")),
          until: row.time("Expires", (it) => it.until),
          account: row.text("Account", (it) => idToText("acct", it.member)).only("text", "csv"),
          allowed: row.list(
            (it) => it.staff.grants ?? [],
            (grant) => grant.text("Allowed", grantText),
            ", ",
          ),
          currency: row.currency((it) => it.staff.limit?.currency),
        };
      },
      "No staff.",
    ),
    ...out.page((it) => it),
  }),
});

interface ListedRequest extends Found<"aprq", ApprovalRequest> {
  readonly mayDecide: boolean;
  readonly isOwn: boolean;
  readonly summary: Summary;
  /** Why the caller cannot approve the request, although it is an approver. */
  readonly obstacle: InputError | undefined;
}

export const showApprovals = read({
  name: "participant.approval.list",
  summary: "List the undecided requests of your company and of those that you work for",
  examples: ["--as ada"],
  // Its summaries quote the private records of other domains.
  isLocal: true,
  input: {},
  async load(client) {
    const me = await client.me();
    const employers = await listEmployers(client);
    const companies = [
      { company: me, mayDecide: true },
      ...employers.map(({ company, staff }) => ({ company, mayDecide: staff.roles.includes("approver") })),
    ];
    const requests: ListedRequest[] = [];
    for (const { company, mayDecide } of companies) {
      for (const { id, record } of await pendingApprovals(client, company)) {
        const isOwn = equalBytes(record.requester, me);
        const summary = await describeApproval(client, record);
        const obstacle = await missingGrant(client, { id, record });
        requests.push({ id, record, mayDecide, isOwn, summary, obstacle });
      }
    }
    return requests;
  },
  isProven: true,
  proofNote: "The node could leave out requests.",
  output: (out) => ({
    items: out.table(
      "Requests",
      (it) => it,
      (row) => ({
        id: row.text("Id", (it) => idToText("aprq", it.id)),
        requester: row.participant("Requester", (it) => it.record.requester),
        request: row.text("Request", (it) => it.summary.title),
        reason: row.text("Reason", (it) => reasonFor(it.record)),
        cost: row.moneyIn((it) => it.record.cost?.currency ?? "")("Cost", (it) => it.record.cost?.amount),
        until: row.time("Expires", (it) => it.record.until),
        currency: row.currency((it) => it.record.cost?.currency),
      }),
      "No request is waiting.",
    ),
  }),
});

export const showApproval = read({
  name: "participant.approval.show",
  summary: "Show a staff member's request as its approver sees it",
  examples: ["aprq1… --as ada"],
  // Its summary quotes the private records of other domains.
  isLocal: true,
  input: { approval: subjectField(approvalRequests, "The request's id") },
  async load(client, { approval: id }) {
    const record = await client.require(approvalRequests, id);
    return { id, record, summary: await describeApproval(client, record) };
  },
  isProven: true,
  output: (out) => ({
    ...out.record(approvalRequests, (it) => it),
    status: out.state(approvalState, (it) => it.record),
    until: out.time("Expires", (it) => it.record.until),
    decidedBy: out.participant("Decided by", (it) => it.record.decision?.by),
    request: out.summaries((it) => [it.summary]),
  }),
});

export const showAuditors = read({
  name: "participant.auditor.list",
  summary: "List your auditors, and the companies that you audit",
  examples: ["--as mia"],
  input: { status: statusField(Object.keys(ACCESS_STATUSES)) },
  load: async (client, { status }) =>
    (await listAuditorAccess(client)).filter(
      (it) => status === undefined || it.accepted === (status === "ACTIVE"),
    ),
  isProven: false,
  proofNote: "A node can omit an auditor from this list. You can still revoke its access.",
  output: (out) => ({
    items: out.table(
      "Auditors",
      (it) => it,
      (row) => ({
        company: row.participant("Company", (it) => it.company),
        auditor: row.participant("Auditor", (it) => it.auditor),
        records: row.texts("Records", (it) => it.areas),
        status: row.status(ACCESS_STATUSES, (it) => (it.accepted ? "ACTIVE" : "INVITED")),
        until: row.time("Expires", (it) => it.until),
      }),
      "No auditors.",
    ),
  }),
});

export const showApplications = read({
  name: "participant.application.list",
  summary: "List the applications that wait on your server, as a registrar",
  examples: ["--as registrar"],
  isLocal: true,
  input: {},
  load: (client) => listApplications(client),
  isProven: false,
  proofNote: "Your server has confirmed only the email addresses.",
  output: (out) => ({
    items: out.table(
      "Applications",
      (it) => it,
      (row) => ({
        id: row.text("Id", applicationId),
        name: row.text("Name", (it) => it.name),
        country: row.text("Country", (it) => it.country),
        legalId: row.text("Legal id", (it) => it.legalId),
        roles: row.texts("Roles", (it) => it.roles),
        email: row.text("Email", (it) => it.email),
        receivedAt: row.time("Received", (it) => it.receivedAt),
      }),
      "No application waits.",
    ),
  }),
});

export const participantList = entityList(participants, {
  title: "Participants",
  roles: { everyone: "All" },
  columns: (out) => ({
    name: out.text("Name", (it) => participantLabel(it.id, it.record)),
    country: out.text("Country", (it) => it.record.country).wide(),
    roles: out.texts("Roles", ({ record }) => record.roles.map((it) => it.role)).wide(),
    status: out.state(participantState, (it) => it.record).wide(),
  }),
});
