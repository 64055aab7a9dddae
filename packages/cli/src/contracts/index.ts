import { RIGHT_CHALLENGE_BYTES_MAX, verifyRightOfUse } from "@touchmark/client/contracts";
import { writeDurably } from "@touchmark/client/native";
import { shellQuote } from "@touchmark/client/text";
import { idFromText, idToText, isRejection, MILLISECOND, Nanos, toJson } from "@touchmark/core";
import { CONTRACT_PERIODS_MAX, contractStatements, contracts } from "@touchmark/state/contracts";
import { formatDeadline, moneyLine, participantName, resolveUnit } from "@touchmark/tasks";
import {
  CLOSING_TEXTS,
  type ContractPage,
  exportRightOfUse,
  nextContractTask,
  readContractPage,
  readContractStatements,
  resolveContract,
  STATEMENTS_PAGE,
  statementColumns,
  statementRows,
} from "@touchmark/tasks/contracts";
import type { Command } from "commander";
import { command, commands, KEY_FLAG } from "../session/command.ts";
import { type Invocation, withInvocation } from "../session/invocation.ts";
import { suggestedCommand } from "../session/suggestions.ts";
import { readJson } from "../terminal/files.ts";
import { checkName, parseInteger, requiredOption } from "../terminal/flags.ts";
import { recordJson } from "../terminal/output.ts";
import { documentJson, printDocuments } from "../trade/order-show.ts";

const CONTRACT_ARGUMENT = "The contract's id, or its unit's serial number";

const showCommand = command("trade contract show <contract>", {
  summary: "Show a contract's terms, money, statements and next step",
  examples: ["trade contract show PUMP-1 --as cy"],
  argument: CONTRACT_ARGUMENT,
  flags: [["--statements <count>", "How many of the newest statements to show", `${STATEMENTS_PAGE}`]],
  csv: ["statements", "documents"],
}).onRead(async (cli, name: string, flags: { readonly statements: string }, self: Command) => {
  const { client, out } = cli;
  const { isCsv } = cli.session;
  const countMax = CONTRACT_PERIODS_MAX + 1;
  const isAll = isCsv && self.getOptionValueSource("statements") === "default";
  const count = isAll ? countMax : parseInteger("--statements", flags.statements, 0, countMax);
  const page = await readContractPage(client, (await resolveContract(client, name)).id);
  const { id, contract, usableUntil, documents, next } = page;
  const statements = await readContractStatements(client, id, contract, count);
  if (cli.session.isJson)
    return out.record({
      ...recordJson(contracts, { id, record: contract }),
      isProven: true,
      usableUntil,
      warnings: page.warnings,
      statements: statements.map((it) => ({
        number: it.number,
        record: toJson(contractStatements.value, it),
      })),
      documents: documents.map(documentJson),
      next: next && { ...next, command: await suggestedCommand(nextContractTask(id, contract)) },
    });
  await printContract(cli, page);
  const rows = await statementRows(client, contract.terms, statements, isCsv);
  if (rows.length > 0 || isCsv)
    out.list(statementColumns(contract.terms), rows, "", {
      table: "statements",
      csvColumns: ["currency"],
    });
  if (rows.length > 0) out.note("");
  await printDocuments(cli, documents);
  out.verification(true);
});

async function printContract(cli: Invocation, page: ContractPage): Promise<void> {
  const { client, out } = cli;
  const { id, contract, serial, usableUntil, reading, reserved, termNotes, next } = page;
  const { terms, status, account, outcome, until } = contract;
  if (page.warnings.length > 0) out.note(...page.warnings.map((it) => `WARNING: ${it}`), "");
  out.record({
    contract: idToText("ctrt", id),
    status,
    unit: serial,
    provider: await participantName(client, terms.provider),
    customer: await participantName(client, terms.customer),
    periods: account && `${account.settled} of ${account.periods} settled`,
    "usable until": usableUntil && formatDeadline(usableUntil),
    meter: reading && `${reading.total} ${terms.meter} at ${formatDeadline(reading.at)}`,
    outage: account?.outageSince && `since ${formatDeadline(account.outageSince)}`,
    next:
      next &&
      `${await participantName(client, terms[next.by])}: ${cli.session.commandLine(await suggestedCommand(nextContractTask(id, contract)))}`,
    deadline: until && `${formatDeadline(until)}. ${next?.otherwise ?? "The current period settles."}`,
  });
  out.note("");
  const amounts = [
    ["Paid from statements", account?.paid],
    ["Funds", outcome === undefined ? account?.funds : undefined],
    ["  reserved for unreported usage", reserved || undefined],
    ["Arrears", account?.arrears || undefined],
    ["Paid to the provider at closing", outcome?.toProvider],
    ["Refunded to the customer", outcome?.refunded],
  ] as const;
  const lines = await Promise.all(
    amounts.flatMap(([label, it]) =>
      it === undefined ? [] : [moneyLine(client, label, it, terms.currency)],
    ),
  );
  if (lines.length > 0)
    cli.print({ title: "Money", lines, notes: outcome ? [CLOSING_TEXTS[outcome.reason]] : [] });
  cli.print({ title: "Terms", lines: [], notes: termNotes });
}

interface ChallengeFlags {
  readonly challenge?: string;
}

function challengeOf({ challenge }: ChallengeFlags): string | undefined {
  if (challenge !== undefined) checkName("--challenge", challenge, RIGHT_CHALLENGE_BYTES_MAX);
  return challenge;
}

const rightCommand = command("trade contract right <contract>", {
  summary: "Export a right-of-use file, which a lock or controller verifies offline",
  examples: ["trade contract right PUMP-1 --out pump.right --challenge 4f9a27 --as cy"],
  argument: CONTRACT_ARGUMENT,
  flags: [
    requiredOption("--out <file>", "The file to write"),
    ["--challenge <text>", "Sign the lock's challenge, so that a copy of the file is useless"],
    KEY_FLAG,
  ],
}).onRead(async (cli, name: string, flags: ChallengeFlags & { readonly out: string }) => {
  const { id: contract, record } = await resolveContract(cli.client, name);
  const challenge = challengeOf(flags);
  const { file, right } = await exportRightOfUse(cli.client, { contract, challenge });
  writeDurably(flags.out, `${JSON.stringify(file)}\n`);
  const unit = idToText("unit", record.terms.unit);
  const answered = challenge === undefined ? "" : ` --challenge ${challenge}`;
  cli.done({
    message: `Wrote ${flags.out}.`,
    fields: { unit, usableUntil: cli.out.time(right.until, formatDeadline) },
    next: [`trade contract verify ${shellQuote(flags.out)} --unit ${unit}${answered}`],
  });
});

interface VerifyFlags extends ChallengeFlags {
  readonly unit: string;
  readonly minHeight: string;
}

const verifyCommand = command("trade contract verify <file>", {
  summary: "Verify a right-of-use file offline against a genesis (--trust)",
  details:
    "With the unit's full id, it contacts no node. The exit status is 0 only if the right is valid at this computer's time.",
  examples: ["trade contract verify pump.right --unit unit1… --challenge 4f9a27 --trust genesis.json"],
  flags: [
    requiredOption("--unit <unit>", "The unit that the lock controls. A serial number needs a node"),
    ["--challenge <text>", "Require the holder's signature of this challenge"],
    ["--min-height <height>", "Reject files from before this block", "0"],
  ],
}).onSession(async (session, file: string, flags: VerifyFlags) => {
  const id = idFromText("unit", flags.unit);
  const unit = isRejection(id)
    ? (await withInvocation(session, {}, (cli) => resolveUnit(cli.client, flags.unit))).id
    : id;
  const right = verifyRightOfUse(await session.refreshedTrust(), await readJson(session.io, file), {
    unit,
    now: Nanos.of(BigInt(Date.now()) * MILLISECOND),
    challenge: challengeOf(flags),
    minHeight: parseInteger("--min-height", flags.minHeight, 0, Number.MAX_SAFE_INTEGER),
  });
  session.out.note("The right of use is valid.");
  session.out.record({
    holder: idToText("acct", right.holder),
    contract: idToText("ctrt", right.contract),
    usableUntil: session.out.time(right.until, formatDeadline),
    height: right.height,
  });
});

export const addCommands = commands(showCommand, rightCommand, verifyCommand);
