import { idToText } from "@touchmark/core";
import { spentBy } from "@touchmark/state";
import { participantName } from "@touchmark/tasks";
import {
  describeApproval,
  limitText,
  listAuditorAccess,
  listEmployers,
  listStaff,
  pendingApprovals,
} from "@touchmark/tasks/identity";
import { command, commands } from "../session/command.ts";

const listStaffCommand = command("participant staff list", {
  summary: "List your staff, and the companies that you work for",
  examples: ["participant staff list --as cy"],
  csv: true,
}).onRead(async (cli) => {
  const { client } = cli;
  const rows = [...(await listStaff(client)), ...(await listEmployers(client))].map(
    async ({ company, member, staff, accepted, until }) => ({
      company: await participantName(client, company),
      member: await participantName(client, member),
      role: staff.role,
      limit: cli.session.isJson ? staff.limit : await limitText(client, staff),
      used: staff.limit && (await cli.amount(spentBy(staff, client.now()), staff.limit.currency)),
      currency: staff.limit?.currency,
      status: accepted ? "ACTIVE" : "INVITED",
      expires: cli.out.time(until),
    }),
  );
  cli.out.list(
    ["company", "member", "role", "limit", "used", "status", "expires"],
    await Promise.all(rows),
    "No staff.",
    { csvColumns: ["currency"] },
  );
});

const listApprovalsCommand = command("participant approval list", {
  summary: "List the undecided requests of your company and of those that you work for",
  examples: ["participant approval list --as ada"],
  csv: true,
}).onRead(async (cli) => {
  const { client } = cli;
  const companies = [await client.me(), ...(await listEmployers(client)).map((it) => it.company)];
  const pending = (await Promise.all(companies.map((it) => pendingApprovals(client, it)))).flat();
  const rows = pending.map(async ({ id, record }) => ({
    id: idToText("aprq", id),
    requester: await participantName(client, record.requester),
    request: (await describeApproval(client, record)).title,
    cost: record.cost && (await cli.amount(record.cost.amount, record.cost.currency)),
    currency: record.cost?.currency,
    expires: cli.out.time(record.until),
  }));
  cli.out.list(
    ["id", "requester", "request", "cost", "expires"],
    await Promise.all(rows),
    "No request is waiting.",
    { csvColumns: ["currency"] },
  );
});

const listAuditorsCommand = command("participant auditor list", {
  summary: "List your auditors, and the companies that you audit",
  examples: ["participant auditor list --as mia"],
  csv: true,
}).onRead(async ({ client, out }) => {
  const rows = (await listAuditorAccess(client)).map(async (it) => ({
    company: await participantName(client, it.company),
    auditor: await participantName(client, it.auditor),
    records: it.areas.join(", "),
    status: it.accepted ? "ACTIVE" : "INVITED",
    expires: out.time(it.until),
  }));
  out.list(["company", "auditor", "records", "status", "expires"], await Promise.all(rows), "No auditors.");
  out.unproven("A node can omit an auditor from this list. You can still revoke its access.");
});

export const addStaffCommands = commands(listStaffCommand, listApprovalsCommand, listAuditorsCommand);
