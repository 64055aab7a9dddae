/** The commands that read proposals, parameters, followers and parked timers. */

import { timeToText } from "@touchmark/client/text";
import { bytesToHex, idToText, toJson } from "@touchmark/core";
import { followerRoster, proposals, SINGLETON_KEY } from "@touchmark/state";
import { participantName } from "@touchmark/tasks";
import {
  describeAction,
  findProposal,
  listParameters,
  listParkedTimers,
  listProposals,
  PROPOSAL_HINT,
  parkedSubjects,
  proposalDetails,
  waitForProposal,
} from "@touchmark/tasks/governance";
import { command, commands } from "../session/command.ts";
import { parseInteger } from "../terminal/flags.ts";
import type { Row } from "../terminal/output.ts";

const showCommand = command("governance proposal show <proposal>", {
  summary: "Show a proposal and its tally",
  details: `${PROPOSAL_HINT}.`,
  examples: ["governance proposal show holdMax --as operator-0"],
  flags: [["--wait", "If the proposal has passed, wait until it is executed"]],
}).onRead(async (cli, text: string, { wait }: { readonly wait?: boolean }) => {
  const { id, record } = await findProposal(cli.client, text);
  const { fields, json } = await proposalDetails(
    cli.client,
    id,
    wait === true ? await waitForProposal(cli.client, id) : record,
  );
  cli.out.record({ ...fields, ...(cli.session.isJson && { ...json, isProven: true }) });
  cli.out.verification(true);
});

const proposalListCommand = command("governance proposal list", {
  summary: "List proposals, newest first",
  examples: ["governance proposal list --as operator-0"],
  csv: true,
}).onRead(async (cli) => {
  const rows: Row[] = [];
  for (const { id, record } of await listProposals(cli.client)) {
    const action = await describeAction(cli.client, record.action);
    rows.push({
      id: idToText("prop", id),
      status: record.status,
      opened: cli.out.time(record.openedAt),
      action,
      record: toJson(proposals.value, record),
    });
  }
  cli.out.list(["id", "status", "opened", "action"], rows, "No proposals found.");
  cli.out.unproven("`touchmark governance proposal show ID` verifies a proposal.");
});

const timerListCommand = command("governance timer list", {
  summary: "List the parked timers, oldest first",
  examples: ["governance timer list --as operator-0"],
  flags: [["--after <number>", "Start after the timer with this number"]],
  csv: true,
}).onRead(async (cli, { after = "0" }: { readonly after?: string }) => {
  const first = parseInteger("--after", after, 0, Number.MAX_SAFE_INTEGER);
  const { count, timers, next } = await listParkedTimers(cli.client, first);
  const rows = timers.map((it) => ({
    number: it.number,
    timer: it.name,
    record: parkedSubjects(it),
    parked: timeToText(it.parkedAt),
  }));
  const empty = count === 0 ? "No timers are parked." : "No parked timers are on this page.";
  cli.out.list(["number", "timer", "record", "parked"], rows, empty);
  if (next !== undefined) cli.hint(`governance timer list --after ${next}`);
  else if (count > 0) cli.hint("governance proposal create refund-timer NUMBER");
});

const parameterListCommand = command("governance parameter list", {
  summary: "List the parameters with their values and bounds",
  examples: ["governance parameter list"],
  csv: true,
}).onRead(async (cli) => {
  const rows = (await listParameters(cli.client)).map((it) => ({ ...it }));
  cli.out.list(["name", "value", "default", "min", "max"], rows, "");
  cli.hint("governance proposal create set NAME VALUE");
});

const followerListCommand = command("governance follower list", {
  summary: "List the followers that may receive the ledger",
  examples: ["governance follower list"],
  csv: true,
}).onRead(async ({ client, out }) => {
  const rows: Row[] = [];
  for (const { key, participant } of (await client.get(followerRoster, SINGLETON_KEY)) ?? [])
    rows.push({ operator: await participantName(client, participant), key: bytesToHex(key) });
  out.list(["operator", "key"], rows, "No follower is admitted.");
});

export const addProposalCommands = commands(
  showCommand,
  proposalListCommand,
  timerListCommand,
  parameterListCommand,
  followerListCommand,
);
