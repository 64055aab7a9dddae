import { idToText } from "@touchmark/core";
import { resolveStandard } from "@touchmark/tasks";
import { publishStandard, withdrawStandard } from "@touchmark/tasks/certification";
import type { Command } from "commander";
import { defineCommand, onWrite, parsePeriod } from "../session/invocation.ts";
import { fileField, optionalFile, optionalPeriod } from "../session/production.ts";
import type { SessionOf } from "../session/session.ts";
import { shellQuote } from "../session/suggestions.ts";
import { parseInteger } from "../terminal/flags.ts";
import { group } from "../terminal/groups.ts";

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

export function addStandardCommands(program: Command, sessionOf: SessionOf): void {
  const noun = group(program, "certification standard");
  const publish = defineCommand(noun, "publish <code>", {
    summary: "Publish a standard, as a standards body",
    examples: ["certification standard create AM-100 --document am-100.pdf --as bureau"],
  });
  withEditionFlags(publish, "1", DEFAULT_AUDIT_MAX_AGE);
  onWrite(publish, sessionOf, async (cli, code: string, flags: EditionFlags) => {
    const auditMaxAge = parsePeriod("--audit-max-age", flags.auditMaxAge ?? DEFAULT_AUDIT_MAX_AGE);
    const result = await publishStandard(cli.client, { code, auditMaxAge, ...(await editionOf(flags)) });
    cli.done({
      message: `Published ${code}.`,
      fields: { standard: idToText("stnd", result.standard), ...fileField(result) },
      next: [
        `certification accreditation create PARTICIPANT --standard ${shellQuote(code)} --office certifier`,
      ],
    });
  });

  const revise = defineCommand(noun, "revise <standard>", {
    summary: "Publish a new edition of your standard",
    details: "Programmes and accreditations stay with their edition. The new one needs its own.",
    examples: ["certification standard revise DEV-1 --document dev-1.pdf --as bureau"],
  });
  withEditionFlags(revise, "the next number", "unchanged");
  onWrite(revise, sessionOf, async (cli, name: string, flags: EditionFlags) => {
    const { id, record } = await resolveStandard(cli.client, name);
    const auditMaxAge = optionalPeriod("--audit-max-age", flags.auditMaxAge) ?? record.auditMaxAge;
    const input = { code: record.code, supersedes: id, auditMaxAge, ...(await editionOf(flags)) };
    const result = await publishStandard(cli.client, input);
    cli.done({
      message: `Published a new edition of ${record.code}.`,
      fields: { standard: idToText("stnd", result.standard), ...fileField(result) },
      next: [
        `certification accreditation create PARTICIPANT --standard ${shellQuote(record.code)} --office certifier`,
      ],
    });
  });

  const withdraw = defineCommand(noun, "withdraw <standard>", {
    summary: "Withdraw an edition of your standard",
    examples: ["certification standard retire DEV-1 --as bureau"],
  });
  onWrite(withdraw, sessionOf, async (cli, name: string) => {
    const { id, record } = await resolveStandard(cli.client, name);
    await withdrawStandard(cli.client, { standard: id });
    cli.done({ message: `Withdrew ${record.code}.`, fields: { standard: idToText("stnd", id) } });
  });
}
