import { InputError } from "@touchmark/client";
import { shortId } from "@touchmark/client/text";
import { equalBytes, type Id, idToText } from "@touchmark/core";
import { accreditations, OFFICES, standards } from "@touchmark/state";
import { findRelated, onlyChoice, resolve, resolveStandard } from "@touchmark/tasks";
import {
  type AccreditationKey,
  grantAccreditation,
  reinstateAccreditation,
  sanctionAccreditation,
} from "@touchmark/tasks/certification";
import { textDocument } from "@touchmark/tasks/files";
import { type Command, Option } from "commander";
import { defineCommand, type Invocation, onWrite, parsePeriod } from "../session/invocation.ts";
import { fileField, optionalStandard } from "../session/production.ts";
import type { SessionOf } from "../session/session.ts";
import { requiredOption } from "../terminal/flags.ts";
import { group } from "../terminal/groups.ts";

interface KeyFlags {
  readonly standard: string;
  readonly office: AccreditationKey["office"];
}

function withFilterFlags(command: Command): Command {
  return command
    .option("--standard <code>", "The standard, if the participant is accredited for several")
    .addOption(
      new Option("--office <office>", "The office, if the participant has several").choices(OFFICES),
    );
}

/** Takes the accreditation's id, or its holder. */
async function findAccreditation(
  cli: Invocation,
  text: string,
  flags: Partial<KeyFlags>,
): Promise<Id<"accr">> {
  if (text.startsWith("accr1")) return (await resolve(cli.client, accreditations, text)).id;
  const [holder, standard] = [await cli.participant(text), await optionalStandard(cli, flags.standard)];
  const found = await findRelated(
    cli.client,
    accreditations,
    idToText("acct", holder),
    (it) =>
      equalBytes(it.holder, holder) &&
      equalBytes(it.standard, standard ?? it.standard) &&
      it.office === (flags.office ?? it.office) &&
      it.status !== "REVOKED",
  );
  const choices = await Promise.all(
    found.map(async ({ id, record }) => {
      const { code } = await cli.client.require(standards, record.standard);
      return { id, label: `${shortId("accr", id)}  ${code}  ${record.office}  ${record.status}` };
    }),
  );
  const flag = "its id, or with --standard and --office";
  const chosen = onlyChoice(choices, { plural: "accreditations", flag }, (it) => it.label);
  if (chosen !== undefined) return chosen.id;
  throw new InputError(
    `${text} has no such accreditation`,
    "Run `touchmark accreditation list`.",
    "NOT_FOUND",
  );
}

const SANCTIONS = [
  ["suspend", "Suspend an accreditation, which flags its certificates", "Suspended"],
  ["revoke", "Revoke an accreditation permanently, which flags its certificates", "Revoked"],
] as const;

export function addAccreditationCommands(program: Command, sessionOf: SessionOf): void {
  const noun = group(program, "certification accreditation");
  const grant = defineCommand(noun, "grant <participant>", {
    summary: "Accredit a certifier, auditor or laboratory for your standard",
    examples: ["certification accreditation create ben --standard DEV-1 --office lab --as bureau"],
  })
    .addOption(requiredOption("--standard <code>", "The standard"))
    .addOption(requiredOption("--office <office>", "What the participant may do under it").choices(OFFICES))
    .option("--valid-for <duration>", "How long it is valid", "365d");
  onWrite(grant, sessionOf, async (cli, name: string, flags: KeyFlags & { readonly validFor: string }) => {
    const { id, record } = await resolveStandard(cli.client, flags.standard);
    const { office } = flags;
    const input = { standard: id, holder: await cli.participant(name), office };
    const validFor = parsePeriod("--valid-for", flags.validFor);
    const { accreditation } = await grantAccreditation(cli.client, { ...input, validFor });
    cli.done({
      message: `Accredited ${name} as ${office} for ${record.code}.`,
      fields: { accreditation: idToText("accr", accreditation) },
      next: [`certification accreditation show ${shortId("accr", accreditation)}`],
    });
  });

  for (const [action, summary, past] of SANCTIONS) {
    const example = `accreditation ${action} ivo --standard DEV-1 --reason "Failed the review" --as bureau`;
    const command = defineCommand(noun, `${action} <participant>`, { summary, examples: [example] });
    withFilterFlags(command).addOption(requiredOption("--reason <text>", "Why. It is public"));
    onWrite(
      command,
      sessionOf,
      async (cli, name: string, flags: Partial<KeyFlags> & { readonly reason: string }) => {
        const accreditation = await findAccreditation(cli, name, flags);
        const result = await sanctionAccreditation(cli.client, {
          accreditation,
          action,
          document: textDocument(flags.reason),
        });
        const fields = { accreditation: idToText("accr", accreditation), ...fileField(result) };
        cli.done({ message: `${past} the accreditation.`, fields });
      },
    );
  }

  const reinstate = defineCommand(noun, "reinstate <participant>", {
    summary: "Lift the suspension of an accreditation",
    examples: ["certification accreditation reinstate ivo --standard DEV-1 --as bureau"],
  });
  onWrite(withFilterFlags(reinstate), sessionOf, async (cli, name: string, flags: Partial<KeyFlags>) => {
    const accreditation = await findAccreditation(cli, name, flags);
    await reinstateAccreditation(cli.client, { accreditation });
    cli.done({
      message: "Reinstated the accreditation.",
      fields: { accreditation: idToText("accr", accreditation) },
    });
  });
}
