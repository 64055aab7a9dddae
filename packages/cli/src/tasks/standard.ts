import { idToText, publishStandard, resolveStandard, withdrawStandard } from "@touchmark/client";
import type { Command } from "commander";
import { parseInteger, subcommand } from "../common/flags.ts";
import { fileField, optionalFile, optionalPeriod } from "../common/production.ts";
import type { SessionOf } from "../common/session.ts";
import { defineTask, onWrite, parsePeriod, shellQuote } from "../common/task.ts";

interface EditionFlags {
  readonly edition?: string;
  readonly document?: string;
  readonly auditMaxAge?: string;
}

const DEFAULT_AUDIT_MAX_AGE = "365d";

function withEditionFlags(command: Command, edition: string, age: string): Command {
  return command
    .option("--document <file>", "The text of the standard. It is public")
    .option("--edition <number>", `The edition, such as a year (default: ${edition})`)
    .option(
      "--audit-max-age <duration>",
      `How long a passed audit can support a certification (default: ${age})`,
    );
}

async function editionOf({ edition, document }: EditionFlags) {
  return {
    edition:
      edition === undefined ? undefined : parseInteger("--edition", edition, 1, Number.MAX_SAFE_INTEGER),
    document: await optionalFile(document),
  };
}

export function addStandardTasks(program: Command, sessionOf: SessionOf): void {
  const noun = subcommand(program, "standard");
  const publish = defineTask(noun, "publish <code>", {
    summary: "Publish a standard, as a standards body",
    examples: ["standard publish AM-100 --document am-100.pdf --as bureau"],
  });
  withEditionFlags(publish, "1", DEFAULT_AUDIT_MAX_AGE);
  onWrite(publish, sessionOf, async (task, code: string, flags: EditionFlags) => {
    const auditMaxAge = parsePeriod("--audit-max-age", flags.auditMaxAge ?? DEFAULT_AUDIT_MAX_AGE);
    const result = await publishStandard(task.client, { code, auditMaxAge, ...(await editionOf(flags)) });
    task.done({
      message: `Published ${code}.`,
      fields: { standard: idToText("stnd", result.standard), ...fileField(result) },
      next: [`accreditation grant PARTICIPANT --standard ${shellQuote(code)} --office certifier`],
    });
  });

  const revise = defineTask(noun, "revise <standard>", {
    summary: "Publish a new edition of your standard",
    details: "Programmes and accreditations stay with their edition. The new one needs its own.",
    examples: ["standard revise DEV-1 --document dev-1.pdf --as bureau"],
  });
  withEditionFlags(revise, "the next number", "unchanged");
  onWrite(revise, sessionOf, async (task, name: string, flags: EditionFlags) => {
    const { id, record } = await resolveStandard(task.client, name);
    const auditMaxAge = optionalPeriod("--audit-max-age", flags.auditMaxAge) ?? record.auditMaxAge;
    const input = { code: record.code, supersedes: id, auditMaxAge, ...(await editionOf(flags)) };
    const result = await publishStandard(task.client, input);
    task.done({
      message: `Published a new edition of ${record.code}.`,
      fields: { standard: idToText("stnd", result.standard), ...fileField(result) },
      next: [`accreditation grant PARTICIPANT --standard ${shellQuote(record.code)} --office certifier`],
    });
  });

  const withdraw = defineTask(noun, "withdraw <standard>", {
    summary: "Withdraw an edition of your standard",
    examples: ["standard withdraw DEV-1 --as bureau"],
  });
  onWrite(withdraw, sessionOf, async (task, name: string) => {
    const { id, record } = await resolveStandard(task.client, name);
    await withdrawStandard(task.client, { standard: id });
    task.done({ message: `Withdrew ${record.code}.`, fields: { standard: idToText("stnd", id) } });
  });
}
