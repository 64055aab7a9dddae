import {
  type AccreditationKey,
  accreditations,
  equalBytes,
  findRelated,
  grantAccreditation,
  type Id,
  InputError,
  idToText,
  OFFICES,
  onlyChoice,
  reinstateAccreditation,
  resolve,
  resolveStandard,
  sanctionAccreditation,
  shortId,
  standards,
  textDocument,
} from "@touchmark/client";
import { type Command, Option } from "commander";
import { requiredOption, subcommand } from "../common/flags.ts";
import { fileField, optionalStandard } from "../common/production.ts";
import type { SessionOf } from "../common/session.ts";
import { defineTask, onWrite, parsePeriod, type Task } from "../common/task.ts";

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
async function findAccreditation(task: Task, text: string, flags: Partial<KeyFlags>): Promise<Id<"accr">> {
  if (text.startsWith("accr1")) return (await resolve(task.client, accreditations, text)).id;
  const [holder, standard] = [await task.participant(text), await optionalStandard(task, flags.standard)];
  const found = await findRelated(
    task.client,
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
      const { code } = await task.client.require(standards, record.standard);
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

export function addAccreditationTasks(program: Command, sessionOf: SessionOf): void {
  const noun = subcommand(program, "accreditation");
  const grant = defineTask(noun, "grant <participant>", {
    summary: "Accredit a certifier, auditor or laboratory for your standard",
    examples: ["accreditation grant ben --standard DEV-1 --office lab --as bureau"],
  })
    .addOption(requiredOption("--standard <code>", "The standard"))
    .addOption(requiredOption("--office <office>", "What the participant may do under it").choices(OFFICES))
    .option("--valid-for <duration>", "How long it is valid", "365d");
  onWrite(grant, sessionOf, async (task, name: string, flags: KeyFlags & { readonly validFor: string }) => {
    const { id, record } = await resolveStandard(task.client, flags.standard);
    const { office } = flags;
    const input = { standard: id, holder: await task.participant(name), office };
    const validFor = parsePeriod("--valid-for", flags.validFor);
    const { accreditation } = await grantAccreditation(task.client, { ...input, validFor });
    task.done({
      message: `Accredited ${name} as ${office} for ${record.code}.`,
      fields: { accreditation: idToText("accr", accreditation) },
      next: [`accreditation show ${shortId("accr", accreditation)}`],
    });
  });

  for (const [action, summary, past] of SANCTIONS) {
    const example = `accreditation ${action} ivo --standard DEV-1 --reason "Failed the review" --as bureau`;
    const command = defineTask(noun, `${action} <participant>`, { summary, examples: [example] });
    withFilterFlags(command).addOption(requiredOption("--reason <text>", "Why. It is public"));
    onWrite(
      command,
      sessionOf,
      async (task, name: string, flags: Partial<KeyFlags> & { readonly reason: string }) => {
        const accreditation = await findAccreditation(task, name, flags);
        const result = await sanctionAccreditation(task.client, {
          accreditation,
          action,
          document: textDocument(flags.reason),
        });
        const fields = { accreditation: idToText("accr", accreditation), ...fileField(result) };
        task.done({ message: `${past} the accreditation.`, fields });
      },
    );
  }

  const reinstate = defineTask(noun, "reinstate <participant>", {
    summary: "Lift the suspension of an accreditation",
    examples: ["accreditation reinstate ivo --standard DEV-1 --as bureau"],
  });
  onWrite(withFilterFlags(reinstate), sessionOf, async (task, name: string, flags: Partial<KeyFlags>) => {
    const accreditation = await findAccreditation(task, name, flags);
    await reinstateAccreditation(task.client, { accreditation });
    task.done({
      message: "Reinstated the accreditation.",
      fields: { accreditation: idToText("accr", accreditation) },
    });
  });
}
