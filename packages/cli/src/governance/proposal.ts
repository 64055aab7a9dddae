/** The commands that read proposals, parameters and parked timers. */

import { timeToText } from "@touchmark/client/text";
import { idToText } from "@touchmark/core";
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
import type { Command } from "commander";
import { defineCommand, onRead } from "../session/invocation.ts";
import type { SessionOf } from "../session/session.ts";
import { withCsv } from "../terminal/csv.ts";
import { parseInteger } from "../terminal/flags.ts";
import { group } from "../terminal/groups.ts";
import type { Row } from "../terminal/output.ts";

function addReading(noun: Command, sessionOf: SessionOf): void {
  const show = defineCommand(noun, "show <proposal>", {
    summary: "Show a proposal and its tally",
    details: `${PROPOSAL_HINT}.`,
    examples: ["governance proposal show holdMax"],
  }).option("--wait", "If the proposal has passed, wait until it is executed");
  onRead(show, sessionOf, async (cli, text: string, { wait }: { readonly wait?: boolean }) => {
    const { id, record } = await findProposal(cli.client, text);
    const fields = await proposalDetails(
      cli.client,
      id,
      wait === true ? await waitForProposal(cli.client, id) : record,
    );
    cli.out.record({ ...fields, isProven: cli.session.isJson || undefined });
    cli.out.verification(true);
  });
  const list = defineCommand(noun, "list", {
    summary: "List proposals, newest first",
    examples: ["governance proposal list"],
  });
  onRead(withCsv(list), sessionOf, async (cli, _: object) => {
    const rows: Row[] = [];
    for (const { id, record } of await listProposals(cli.client)) {
      const action = await describeAction(cli.client, record.action);
      rows.push({
        id: idToText("prop", id),
        status: record.status,
        opened: cli.out.time(record.openedAt),
        action,
      });
    }
    cli.out.list(["id", "status", "opened", "action"], rows, "No proposals found.");
    cli.out.unproven("`touchmark governance proposal show ID` verifies a proposal.");
  });
}

function addParkedTimers(program: Command, sessionOf: SessionOf): void {
  const noun = group(program, "governance")
    .command("timer")
    .description("Show the timers that a bug in the ledger has parked");
  const list = defineCommand(noun, "list", {
    summary: "List the parked timers, oldest first",
    examples: ["governance timer list"],
  }).option("--after <number>", "Start after the timer with this number");
  onRead(withCsv(list), sessionOf, async (cli, { after = "0" }: { readonly after?: string }) => {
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
}

export function addProposalCommands(program: Command, sessionOf: SessionOf): void {
  const noun = group(program, "governance proposal");
  noun.command("create").description("Open a proposal and vote for it, as a validator's operator");
  addReading(noun, sessionOf);
  addParkedTimers(program, sessionOf);
  const parameter = group(program, "governance")
    .command("parameter")
    .description("Show the network's governance parameters");
  const list = defineCommand(parameter, "list", {
    summary: "List the parameters with their values and bounds",
    examples: ["governance parameter list"],
  });
  onRead(withCsv(list), sessionOf, async (cli, _: object) => {
    const rows = (await listParameters(cli.client)).map((it) => ({ ...it }));
    cli.out.list(["name", "value", "default", "min", "max"], rows, "");
    cli.hint("governance proposal create set NAME VALUE");
  });
}
