/** Governance commands. */

import { signerOf } from "@touchmark/client/keys";
import { shortId, timeToText } from "@touchmark/client/text";
import { bytesToHex, type Id, idToText } from "@touchmark/core";
import { type Proposal, proposals } from "@touchmark/state";
import { participantName } from "@touchmark/tasks";
import { describeCustodyImpact } from "@touchmark/tasks/files";
import {
  activationOutlook,
  describeAction,
  findProposal,
  isPendingProposal,
  listParameters,
  listParkedTimers,
  listProposals,
  openProposal,
  parkedSubjects,
  proposeSpending,
  requestValidator,
  tallyProposal,
  voteOnProposal,
  waitForProposal,
} from "@touchmark/tasks/governance";
import { Argument, type Command } from "commander";
import { printKeyRequest } from "../identity/key-request-output.ts";
import {
  type CommandResult,
  defineCommand,
  type Invocation,
  onRead,
  onWrite,
  parsePeriod,
} from "../session/invocation.ts";
import type { SessionOf } from "../session/session.ts";
import { withCsv } from "../terminal/csv.ts";
import { fileInput } from "../terminal/files.ts";
import { parseInteger } from "../terminal/flags.ts";
import { group } from "../terminal/groups.ts";
import type { Row } from "../terminal/output.ts";
import { type FormFlags, PROPOSAL_FORMS } from "./proposal-forms.ts";

const WAIT_FLAG = ["--wait", "If the proposal has passed, wait until it is executed"] as const;
const SUBJECT_HELP =
  "Name the proposal by its id, or by the participant, parameter, currency or operation that it affects.";

interface WaitFlags {
  readonly wait?: boolean;
}

interface OpenFlags extends FormFlags, WaitFlags {
  readonly votingPeriod?: string;
}

async function describeProposal({ client }: Invocation, id: Id<"prop">, record: Proposal) {
  const { needed, inFavour, against, notVoted, isVetoable } = await tallyProposal(client, record);
  const names = async (ids: readonly Id<"acct">[]) =>
    (await Promise.all(ids.map((it) => participantName(client, it)))).sort().join(", ") || undefined;
  const { status, closesAt, executesAt, membersFor, membersAgainst } = record;
  return {
    proposal: idToText("prop", id),
    action: await describeAction(client, record.action),
    status,
    files: await describeCustodyImpact(client, record),
    votes: `${inFavour.length} in favour, ${needed} needed`,
    inFavour: await names(inFavour),
    against: await names(against),
    notVoted: isPendingProposal(record) ? await names(notVoted) : undefined,
    documentDigest: record.action.kind === "fund.spend" ? bytesToHex(record.action.digest) : undefined,
    members: isVetoable ? `${membersFor} in favour, ${membersAgainst} against` : undefined,
    closes: status === "OPEN" ? timeToText(closesAt) : undefined,
    executes: status === "PASSED" && executesAt !== undefined ? timeToText(executesAt) : undefined,
    ...(await describeActivation(client, record)),
  };
}

/** N-375: shown until the version is active. */
async function describeActivation(client: Invocation["client"], record: Proposal) {
  const { action, status } = record;
  const isAhead = isPendingProposal(record) || status === "EXECUTED";
  if (action.kind !== "version.activate" || !isAhead) return {};
  if ((await client.ledgerVersions()).active >= action.version) return {};
  const { expected, support, warnings } = await activationOutlook(client, action, status !== "OPEN");
  return { activation: expected, support, warnings: warnings.length > 0 ? warnings : undefined };
}

async function report(
  cli: Invocation,
  id: Id<"prop">,
  { wait }: WaitFlags,
  { message, fields: more }: CommandResult,
): Promise<void> {
  const { client } = cli;
  const record = await (wait === true ? waitForProposal(client, id) : client.require(proposals, id));
  const short = shortId("prop", id);
  const next =
    record.status === "OPEN"
      ? `governance proposal vote ${short} yes`
      : `governance proposal show ${short} --wait`;
  cli.done({
    message,
    fields: { ...(await describeProposal(cli, id, record)), ...more },
    next: isPendingProposal(record) ? [next] : [],
  });
}

function withOpenFlags(command: Command): Command {
  return command
    .option(
      "--voting-period <duration>",
      "How long validators can vote (default: the parameter proposalTerm)",
    )
    .option(...WAIT_FLAG);
}

function votingPeriodOf({ votingPeriod }: OpenFlags) {
  return votingPeriod === undefined ? undefined : parsePeriod("--voting-period", votingPeriod);
}

function addOpen(noun: Command, sessionOf: SessionOf): void {
  const open = noun
    .command("create")
    .description("Open a proposal and vote for it, as a validator's operator");
  for (const form of PROPOSAL_FORMS) {
    const { usage, summary, example, options } = form;
    const command = defineCommand(open, usage, {
      summary,
      examples: [
        ["governance proposal create", usage.split(" ")[0], example, "--as operator-0"]
          .filter(Boolean)
          .join(" "),
      ],
    });
    for (const option of options?.() ?? []) command.addOption(option);
    onWrite(withOpenFlags(command), sessionOf, async (cli) => {
      const flags = command.opts<OpenFlags>();
      const action = await form.action(cli, command.args, flags);
      const { proposal } = await openProposal(cli.client, { action, votingPeriod: votingPeriodOf(flags) });
      await report(cli, proposal, flags, { message: "Opened the proposal." });
    });
  }
  const spend = defineCommand(open, "spend <participant> <amount> <document>", {
    summary: "Pay from the community fund. The document justifies the payment, and is published",
    examples: ["governance proposal create spend ada 1.00EUR grant.pdf --as operator-0"],
  });
  onWrite(
    withOpenFlags(spend),
    sessionOf,
    async (cli, name: string, text: string, path: string, flags: OpenFlags) => {
      const { amount, currency } = await cli.money(text, undefined);
      const payment = { to: await cli.participant(name), amount, currency: currency.code };
      const { proposal, file } = await proposeSpending(cli.client, {
        ...payment,
        document: await fileInput(path),
        votingPeriod: votingPeriodOf(flags),
      });
      await report(cli, proposal, flags, {
        message: "Opened the proposal.",
        fields: { file: idToText("file", file) },
      });
    },
  );
}

function addVote(noun: Command, sessionOf: SessionOf): void {
  const vote = defineCommand(noun, "vote <proposal>", {
    summary: "Vote on a proposal",
    details: `${SUBJECT_HELP} Validators' operators decide. Other participants vote as members, and can veto proposals about the community fund and the list of arbiters.`,
    examples: ["governance proposal vote holdMax yes --as operator-1"],
  })
    .addArgument(new Argument("<vote>", "Whether you are in favour").choices(["yes", "no"]))
    .option("--member", "Cast your vote as a member, even though you operate a validator")
    .option(...WAIT_FLAG);
  onWrite(
    vote,
    sessionOf,
    async (cli, text: string, answer: string, flags: WaitFlags & { readonly member?: boolean }) => {
      const { id } = await findProposal(cli.client, text);
      await voteOnProposal(cli.client, { proposal: id, approves: answer === "yes", asMember: flags.member });
      await report(cli, id, flags, { message: `Voted ${answer}.` });
    },
  );
}

function addReading(noun: Command, sessionOf: SessionOf): void {
  const show = defineCommand(noun, "show <proposal>", {
    summary: "Show a proposal and its tally",
    details: SUBJECT_HELP,
    examples: ["governance proposal show holdMax"],
  }).option(...WAIT_FLAG);
  onRead(show, sessionOf, async (cli, text: string, { wait }: WaitFlags) => {
    const { id, record } = await findProposal(cli.client, text);
    const fields = await describeProposal(
      cli,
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
    cli.out.unproven("`touchmark proposal show ID` verifies a proposal.");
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
  for (const add of [addOpen, addVote, addReading]) add(noun, sessionOf);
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
  const request = defineCommand(group(program, "node validator"), "request <key-file>", {
    summary: "Print a request to add your node as a validator",
    examples: ["node validator request node/config/validator_key.json --as registrar > validator.json"],
  }).option("--as <key>", "The key of the participant that will operate the validator");
  onRead(request, sessionOf, async (cli, file: string, _: object) => {
    const signer = signerOf(await cli.session.keys.readFile(file));
    const note =
      "Send the request to a validator's operator, who runs: touchmark governance proposal create add-validator FILE";
    printKeyRequest(cli, await requestValidator(cli.client, { signer }), note);
  });
}
