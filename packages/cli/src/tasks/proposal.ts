/** Governance commands. */
import {
  activationOutlook,
  bytesToHex,
  describeAction,
  describeCustodyImpact,
  findProposal,
  type Id,
  idToText,
  isPendingProposal,
  listParameters,
  listParkedTimers,
  listProposals,
  openProposal,
  type Proposal,
  parkedSubjects,
  participantName,
  proposals,
  proposeSpending,
  requestValidator,
  shortId,
  signerOf,
  tallyProposal,
  timeToText,
  voteOnProposal,
  waitForProposal,
} from "@touchmark/client";
import { Argument, type Command } from "commander";
import { withCsv } from "../common/csv.ts";
import { fileInput } from "../common/files.ts";
import { parseInteger, subcommand } from "../common/flags.ts";
import type { Row } from "../common/output.ts";
import type { SessionOf } from "../common/session.ts";
import { defineTask, onRead, onWrite, parsePeriod, type Task, type TaskResult } from "../common/task.ts";
import { printKeyRequest } from "./key-request-output.ts";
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

async function describeProposal({ client }: Task, id: Id<"prop">, record: Proposal) {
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
async function describeActivation(client: Task["client"], record: Proposal) {
  const { action, status } = record;
  const isAhead = isPendingProposal(record) || status === "EXECUTED";
  if (action.kind !== "version.activate" || !isAhead) return {};
  if ((await client.ledgerVersions()).active >= action.version) return {};
  const { expected, support, warnings } = await activationOutlook(client, action, status !== "OPEN");
  return { activation: expected, support, warnings: warnings.length > 0 ? warnings : undefined };
}

async function report(
  task: Task,
  id: Id<"prop">,
  { wait }: WaitFlags,
  { message, fields: more }: TaskResult,
): Promise<void> {
  const { client } = task;
  const record = await (wait === true ? waitForProposal(client, id) : client.require(proposals, id));
  const short = shortId("prop", id);
  const next = record.status === "OPEN" ? `proposal vote ${short} yes` : `proposal show ${short} --wait`;
  task.done({
    message,
    fields: { ...(await describeProposal(task, id, record)), ...more },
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
  const open = noun.command("open").description("Open a proposal and vote for it, as a validator's operator");
  for (const form of PROPOSAL_FORMS) {
    const { usage, summary, example, options } = form;
    const command = defineTask(open, usage, {
      summary,
      examples: [
        ["proposal open", usage.split(" ")[0], example, "--as operator-0"].filter(Boolean).join(" "),
      ],
    });
    for (const option of options?.() ?? []) command.addOption(option);
    onWrite(withOpenFlags(command), sessionOf, async (task) => {
      const flags = command.opts<OpenFlags>();
      const action = await form.action(task, command.args, flags);
      const { proposal } = await openProposal(task.client, { action, votingPeriod: votingPeriodOf(flags) });
      await report(task, proposal, flags, { message: "Opened the proposal." });
    });
  }
  const spend = defineTask(open, "spend <participant> <amount> <document>", {
    summary: "Pay from the community fund. The document justifies the payment, and is published",
    examples: ["proposal open spend ada 1.00EUR grant.pdf --as operator-0"],
  });
  onWrite(
    withOpenFlags(spend),
    sessionOf,
    async (task, name: string, text: string, path: string, flags: OpenFlags) => {
      const { amount, currency } = await task.money(text, undefined);
      const payment = { to: await task.participant(name), amount, currency: currency.code };
      const { proposal, file } = await proposeSpending(task.client, {
        ...payment,
        document: await fileInput(path),
        votingPeriod: votingPeriodOf(flags),
      });
      await report(task, proposal, flags, {
        message: "Opened the proposal.",
        fields: { file: idToText("file", file) },
      });
    },
  );
}

function addVote(noun: Command, sessionOf: SessionOf): void {
  const vote = defineTask(noun, "vote <proposal>", {
    summary: "Vote on a proposal",
    details: `${SUBJECT_HELP} Validators' operators decide. Other participants vote as members, and can veto proposals about the community fund and the list of arbiters.`,
    examples: ["proposal vote holdMax yes --as operator-1"],
  })
    .addArgument(new Argument("<vote>", "Whether you are in favour").choices(["yes", "no"]))
    .option("--member", "Cast your vote as a member, even though you operate a validator")
    .option(...WAIT_FLAG);
  onWrite(
    vote,
    sessionOf,
    async (task, text: string, answer: string, flags: WaitFlags & { readonly member?: boolean }) => {
      const { id } = await findProposal(task.client, text);
      await voteOnProposal(task.client, { proposal: id, approves: answer === "yes", asMember: flags.member });
      await report(task, id, flags, { message: `Voted ${answer}.` });
    },
  );
}

function addReading(noun: Command, sessionOf: SessionOf): void {
  const show = defineTask(noun, "show <proposal>", {
    summary: "Show a proposal and its tally",
    details: SUBJECT_HELP,
    examples: ["proposal show holdMax"],
  }).option(...WAIT_FLAG);
  onRead(show, sessionOf, async (task, text: string, { wait }: WaitFlags) => {
    const { id, record } = await findProposal(task.client, text);
    const fields = await describeProposal(
      task,
      id,
      wait === true ? await waitForProposal(task.client, id) : record,
    );
    task.out.record({ ...fields, isProven: task.session.isJson || undefined });
    task.out.verification(true);
  });
  const list = defineTask(noun, "list", {
    summary: "List proposals, newest first",
    examples: ["proposal list"],
  });
  onRead(withCsv(list), sessionOf, async (task, _: object) => {
    const rows: Row[] = [];
    for (const { id, record } of await listProposals(task.client)) {
      const action = await describeAction(task.client, record.action);
      rows.push({
        id: idToText("prop", id),
        status: record.status,
        opened: task.out.time(record.openedAt),
        action,
      });
    }
    task.out.list(["id", "status", "opened", "action"], rows, "No proposals found.");
    task.out.unproven("`touchmark proposal show ID` verifies a proposal.");
  });
}

function addParkedTimers(program: Command, sessionOf: SessionOf): void {
  const noun = program.command("timer").description("Show the timers that a bug in the ledger has parked");
  const list = defineTask(noun, "list", {
    summary: "List the parked timers, oldest first",
    examples: ["timer list"],
  }).option("--after <number>", "Start after the timer with this number");
  onRead(withCsv(list), sessionOf, async (task, { after = "0" }: { readonly after?: string }) => {
    const first = parseInteger("--after", after, 0, Number.MAX_SAFE_INTEGER);
    const { count, timers, next } = await listParkedTimers(task.client, first);
    const rows = timers.map((it) => ({
      number: it.number,
      timer: it.name,
      record: parkedSubjects(it),
      parked: timeToText(it.parkedAt),
    }));
    const empty = count === 0 ? "No timers are parked." : "No parked timers are on this page.";
    task.out.list(["number", "timer", "record", "parked"], rows, empty);
    if (next !== undefined) task.hint(`timer list --after ${next}`);
    else if (count > 0) task.hint("proposal open refund-timer NUMBER");
  });
}

export function addProposalTasks(program: Command, sessionOf: SessionOf): void {
  const noun = subcommand(program, "proposal");
  for (const add of [addOpen, addVote, addReading]) add(noun, sessionOf);
  addParkedTimers(program, sessionOf);
  const parameter = program.command("parameter").description("Show the network's governance parameters");
  const list = defineTask(parameter, "list", {
    summary: "List the parameters with their values and bounds",
    examples: ["parameter list"],
  });
  onRead(withCsv(list), sessionOf, async (task, _: object) => {
    const rows = (await listParameters(task.client)).map((it) => ({ ...it }));
    task.out.list(["name", "value", "default", "min", "max"], rows, "");
    task.hint("proposal open set NAME VALUE");
  });
  const request = defineTask(subcommand(program, "validator"), "request <key-file>", {
    summary: "Print a request to add your node as a validator",
    examples: ["validator request node/config/validator_key.json --as registrar > validator.json"],
  }).option("--as <key>", "The key of the participant that will operate the validator");
  onRead(request, sessionOf, async (task, file: string, _: object) => {
    const signer = signerOf(await task.session.keys.readFile(file));
    const note =
      "Send the request to a validator's operator, who runs: touchmark proposal open add-validator FILE";
    printKeyRequest(task, await requestValidator(task.client, { signer }), note);
  });
}
