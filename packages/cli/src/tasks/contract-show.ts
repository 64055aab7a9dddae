import {
  CLOSING_TEXTS,
  CONTRACT_PERIODS_MAX,
  type ContractPage,
  type ContractStep,
  contractStatements,
  contracts,
  exportRightOfUse,
  formatDeadline,
  type Id,
  idFromText,
  idToText,
  isRejection,
  MILLISECOND,
  moneyLine,
  Nanos,
  participantName,
  RIGHT_CHALLENGE_BYTES_MAX,
  readContractPage,
  readContractStatements,
  resolveContract,
  resolveUnit,
  STATEMENTS_PAGE,
  shortId,
  toJson,
  verifyRightOfUse,
} from "@touchmark/client";
import type { Command } from "commander";
import { statementColumns, statementRows } from "../common/contract-output.ts";
import { withCsv } from "../common/csv.ts";
import { readJson, writeDurably } from "../common/files.ts";
import { checkName, parseInteger, requiredOption, subcommand } from "../common/flags.ts";
import type { SessionOf } from "../common/session.ts";
import { defineTask, onRead, shellQuote, type Task, withTask } from "../common/task.ts";
import { documentJson, printDocuments } from "./order-show.ts";

export const CONTRACT_ARGUMENT = "The contract's id, or its unit's serial number";

export function addContractShowTasks(program: Command, sessionOf: SessionOf): void {
  const noun = subcommand(program, "contract");
  for (const add of [addShow, addRight, addVerify]) add(noun, sessionOf);
}

export function nextCommand(id: Id<"ctrt">, step: ContractStep | undefined): string | undefined {
  return step?.command.replace("ID", shortId("ctrt", id));
}

function addShow(noun: Command, sessionOf: SessionOf): void {
  const show = defineTask(noun, "show", {
    summary: "Show a contract's terms, money, statements and next step",
    examples: ["contract show PUMP-1 --as cy"],
  })
    .argument("<contract>", CONTRACT_ARGUMENT)
    .option("--statements <count>", "How many of the newest statements to show", `${STATEMENTS_PAGE}`);
  onRead(
    withCsv(show, "statements", "documents"),
    sessionOf,
    async (task, name: string, flags: { readonly statements: string }) => {
      const { client, out } = task;
      const { isCsv } = task.session;
      const countMax = CONTRACT_PERIODS_MAX + 1;
      const isAll = isCsv && show.getOptionValueSource("statements") === "default";
      const count = isAll ? countMax : parseInteger("--statements", flags.statements, 0, countMax);
      const page = await readContractPage(client, (await resolveContract(client, name)).id);
      const { id, contract, usableUntil, documents, next } = page;
      const statements = await readContractStatements(client, id, contract, count);
      if (task.session.isJson)
        return out.record({
          id: idToText("ctrt", id),
          isProven: true,
          record: toJson(contracts.value, contract),
          usableUntil,
          warnings: page.warnings,
          statements: statements.map((it) => ({
            number: it.number,
            record: toJson(contractStatements.value, it),
          })),
          documents: documents.map(documentJson),
          next: next && { ...next, command: nextCommand(id, next) },
        });
      await printContract(task, page);
      const rows = await statementRows(client, contract.terms, statements, isCsv);
      if (rows.length > 0 || isCsv)
        out.list(statementColumns(contract.terms), rows, "", {
          table: "statements",
          csvColumns: ["currency"],
        });
      if (rows.length > 0) out.note("");
      await printDocuments(task, documents);
      out.verification(true);
    },
  );
}

async function printContract(task: Task, page: ContractPage): Promise<void> {
  const { client, out } = task;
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
      `${await participantName(client, terms[next.by])}: ${task.session.commandLine(nextCommand(id, next) ?? "")}`,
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
    task.print({ title: "Money", lines, notes: outcome ? [CLOSING_TEXTS[outcome.reason]] : [] });
  task.print({ title: "Terms", lines: [], notes: termNotes });
}

interface ChallengeFlags {
  readonly challenge?: string;
}

function challengeOf({ challenge }: ChallengeFlags): string | undefined {
  if (challenge !== undefined) checkName("--challenge", challenge, RIGHT_CHALLENGE_BYTES_MAX);
  return challenge;
}

function addRight(noun: Command, sessionOf: SessionOf): void {
  const command = defineTask(noun, "right", {
    summary: "Export a right-of-use file, which a lock or controller verifies offline",
    examples: ["contract right PUMP-1 --out pump.right --challenge 4f9a27 --as cy"],
  })
    .argument("<contract>", CONTRACT_ARGUMENT)
    .addOption(requiredOption("--out <file>", "The file to write"))
    .option("--challenge <text>", "Sign the lock's challenge, so that a copy of the file is useless")
    .option("--as <key>", "Your key, if you have several (env: TOUCHMARK_AS)");
  onRead(command, sessionOf, async (task, name: string, flags: ChallengeFlags & { readonly out: string }) => {
    const { id: contract, record } = await resolveContract(task.client, name);
    const challenge = challengeOf(flags);
    const { file, right } = await exportRightOfUse(task.client, { contract, challenge });
    writeDurably(flags.out, `${JSON.stringify(file)}\n`);
    const unit = idToText("unit", record.terms.unit);
    const answered = challenge === undefined ? "" : ` --challenge ${challenge}`;
    task.done({
      message: `Wrote ${flags.out}.`,
      fields: { unit, usableUntil: formatDeadline(right.until) },
      next: [`contract verify ${shellQuote(flags.out)} --unit ${unit}${answered}`],
    });
  });
}

interface VerifyFlags extends ChallengeFlags {
  readonly unit: string;
  readonly minHeight: string;
}

function addVerify(noun: Command, sessionOf: SessionOf): void {
  defineTask(noun, "verify <file>", {
    summary: "Verify a right-of-use file offline against a genesis (--trust)",
    details:
      "With the unit's full id, it contacts no node. The exit status is 0 only if the right is valid at this computer's time.",
    examples: ["contract verify pump.right --unit unit1… --challenge 4f9a27 --trust genesis.json"],
  })
    .addOption(
      requiredOption("--unit <unit>", "The unit that the lock controls. A serial number needs a node"),
    )
    .option("--challenge <text>", "Require the holder's signature of this challenge")
    .option("--min-height <height>", "Reject files from before this block", "0")
    .action(async (file: string, flags: VerifyFlags, command: Command) => {
      const session = sessionOf(command);
      const id = idFromText("unit", flags.unit);
      const unit = isRejection(id)
        ? (await withTask(session, {}, (task) => resolveUnit(task.client, flags.unit))).id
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
        usableUntil: formatDeadline(right.until),
        height: right.height,
      });
    });
}
