import { idToText } from "@touchmark/core";
import { spentBy } from "@touchmark/state";
import { participantName, performTask, TaskInput } from "@touchmark/tasks";
import {
  appointStaff,
  describeApproval,
  limitText,
  listAuditorAccess,
  listEmployers,
  listStaff,
  pendingApprovals,
  STAFF_FIELDS,
} from "@touchmark/tasks/identity";
import { Argument } from "commander";
import { command, commands } from "../session/command.ts";
import { type NewKeyFlags, openOrCreateKey, PLAIN_KEYS_FLAG } from "../session/new-keys.ts";
import { taskCommand } from "../session/task-command.ts";
import { noteEnd, readPages } from "../views/search.ts";

const listStaffCommand = command("participant staff list", {
  summary: "List your staff, and the companies that you work for",
  examples: ["participant staff list --as cy"],
  flags: [["--limit <count>", "The most staff to show", "100"]],
  csv: true,
}).onRead(async (cli, flags: { readonly limit: string }) => {
  const { client } = cli;
  const found = await readPages(flags.limit, (page) => listStaff(client, page));
  const rows = [...found.items, ...(await listEmployers(client))].map(
    async ({ company, member, staff, accepted, until }) => ({
      company: await participantName(client, company),
      member: await participantName(client, member),
      account: idToText("acct", member),
      roles: staff.roles.join(" "),
      limit: cli.session.isJson ? staff.limit : await limitText(client, staff),
      used: staff.limit && (await cli.amount(spentBy(staff, client.now()), staff.limit.currency)),
      currency: staff.limit?.currency,
      status: accepted ? "ACTIVE" : "INVITED",
      expires: cli.out.time(until),
    }),
  );
  cli.out.list(
    ["company", "member", "roles", "limit", "used", "status", "expires", "account"],
    await Promise.all(rows),
    "No staff.",
    { csvColumns: ["currency"] },
  );
  noteEnd(cli, found);
});

const appointStaffCommand = taskCommand(appointStaff, {
  argument: new Argument("<key-name>", "Name of the new key"),
  flags: [PLAIN_KEYS_FLAG],
  async run(cli, entries, flags: NewKeyFlags, { args: [key = ""] }) {
    const { client } = cli;
    // A mistake in the flags or in the signing key must not leave a new key behind.
    await new TaskInput(client, STAFF_FIELDS, { given: {}, entries }).all();
    const company = idToText("acct", await client.me());
    const signer = await openOrCreateKey(cli, key, flags);
    const { report } = await performTask(client, appointStaff, entries, { signer });
    await cli.report({
      message: `${report.message} Use it with --as ${key} --for ${company}.`,
      fields: { ...report.fields, file: cli.session.keys.path(key) },
    });
  },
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

export const addStaffCommands = commands(
  appointStaffCommand,
  listStaffCommand,
  listApprovalsCommand,
  listAuditorsCommand,
);
