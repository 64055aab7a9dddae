/** The commands for programmes and their audits. */

import { parseMeasurement, shortId } from "@touchmark/client/text";
import { type Id, idToText } from "@touchmark/core";
import { audits, type Programme, programmes } from "@touchmark/state";
import { resolve, resolveStandard } from "@touchmark/tasks";
import {
  amendProgramme,
  applyForProgramme,
  certifyProgramme,
  recordAudit,
  reinstateProgramme,
  sanctionProgramme,
} from "@touchmark/tasks/certification";
import { textDocument } from "@touchmark/tasks/files";
import type { Command } from "commander";
import { defineCommand, type Invocation, onWrite, parsePeriod } from "../session/invocation.ts";
import { fileField, optionalFile, parseVerdict, verdictOption } from "../session/production.ts";
import type { SessionOf } from "../session/session.ts";
import { shellQuote } from "../session/suggestions.ts";
import { collect, requiredOption } from "../terminal/flags.ts";
import { group } from "../terminal/groups.ts";

function findProgramme(cli: Invocation, text: string, ...statuses: readonly Programme["status"][]) {
  const that = `that is ${statuses.join(" or ")}`;
  return resolve(cli.client, programmes, text, { where: (it) => statuses.includes(it.status), that });
}

interface DecisionFlags {
  readonly audit?: string;
}

async function auditOf(cli: Invocation, { audit }: DecisionFlags): Promise<Id<"audt"> | undefined> {
  return audit === undefined ? undefined : (await resolve(cli.client, audits, audit)).id;
}

interface ApplyFlags {
  readonly standard: string;
  readonly capacity: string;
  readonly validFor: string;
}

interface AuditFlags {
  readonly verdict: string;
  readonly report?: string;
  readonly reader?: readonly string[];
}

function addCertificationCommands(program: Command, sessionOf: SessionOf): void {
  const noun = group(program, "certification programme");
  const apply = defineCommand(noun, "apply <material>", {
    summary: "Apply for certification of your production of a material",
    examples: ["certification programme create PETG --standard DEV-1 --capacity 500kg --as sue"],
  })
    .addOption(requiredOption("--standard <code>", "The standard to be certified under"))
    .addOption(
      requiredOption("--capacity <quantity>", "The most that you will register in total, such as 500kg"),
    )
    .option("--valid-for <duration>", "How long the programme runs", "365d");
  onWrite(apply, sessionOf, async (cli, material: string, flags: ApplyFlags) => {
    const { id: standard } = await resolveStandard(cli.client, flags.standard);
    const terms = {
      capacity: parseMeasurement(flags.capacity),
      validFor: parsePeriod("--valid-for", flags.validFor),
    };
    const { programme } = await applyForProgramme(cli.client, { standard, material, ...terms });
    cli.done({
      message: `Applied for a programme for ${material}.`,
      fields: { programme: idToText("prog", programme) },
      next: [`certification audit create ${shortId("prog", programme)} --verdict pass --as AUDITOR`],
    });
  });

  const record = defineCommand(group(program, "certification audit"), "record <programme>", {
    summary: "Record the audit of a programme, as an accredited auditor",
    details: "Name the programme by its material or id.",
    examples: ["certification audit create PLA --verdict pass --report audit.pdf --as auditor"],
  })
    .addOption(verdictOption())
    .option(
      "--report <file>",
      "The audit report. It is stored encrypted, for the producer, certifier and standards body",
    )
    .option(
      "--reader <participant>",
      "Another reader of the report, such as the future certifier, repeatable",
      collect,
    );
  onWrite(record, sessionOf, async (cli, name: string, flags: AuditFlags) => {
    const { id, record: audited } = await findProgramme(cli, name, "APPLIED", "ACTIVE", "SUSPENDED");
    const verdict = parseVerdict(flags.verdict);
    const readers = await Promise.all((flags.reader ?? []).map((it) => cli.participant(it)));
    const document = await optionalFile(flags.report);
    const result = await recordAudit(cli.client, { programme: id, verdict, readers, document });
    const awaitsDecision = verdict === "PASS" && audited.status === "APPLIED";
    cli.done({
      message: `Recorded a ${verdict} for the ${audited.class} programme.`,
      fields: { audit: idToText("audt", result.audit), ...fileField(result) },
      next: awaitsDecision ? [`certification programme certify ${shortId("prog", id)} --as CERTIFIER`] : [],
    });
  });

  const certify = defineCommand(noun, "certify <programme>", {
    summary: "Certify a programme that passed its audit, as an accredited certifier",
    examples: ["certification programme certify PETG --as certifier"],
  }).option("--audit <id>", "The audit to rely on (default: the newest passed one)");
  onWrite(certify, sessionOf, async (cli, name: string, flags: DecisionFlags) => {
    const { id, record: applied } = await findProgramme(cli, name, "APPLIED");
    await certifyProgramme(cli.client, { programme: id, audit: await auditOf(cli, flags) });
    cli.done({
      message: `Certified the ${applied.class} programme.`,
      fields: { programme: idToText("prog", id) },
      next: [`production lot create ${shellQuote(applied.class)} QUANTITY --as SUPPLIER`],
    });
  });
}

const SANCTIONS = [
  ["suspend", "Stop new lots under a programme until it is reinstated", "Suspended"],
  ["revoke", "Revoke a programme permanently", "Revoked"],
] as const;

export function addProgrammeCommands(program: Command, sessionOf: SessionOf): void {
  addCertificationCommands(program, sessionOf);
  const noun = group(program, "certification programme");
  const amend = defineCommand(noun, "amend <programme>", {
    summary: "Change the capacity of a programme that you certified",
    examples: ["certification programme amend PLA --capacity 800kg --as certifier"],
  })
    .addOption(requiredOption("--capacity <quantity>", "The new total, such as 800kg"))
    .option("--audit <id>", "The new audit that an increase needs (default: the newest passed one)");
  onWrite(
    amend,
    sessionOf,
    async (cli, name: string, flags: DecisionFlags & { readonly capacity: string }) => {
      const { id } = await findProgramme(cli, name, "ACTIVE", "SUSPENDED");
      const capacity = parseMeasurement(flags.capacity);
      await amendProgramme(cli.client, { programme: id, capacity, audit: await auditOf(cli, flags) });
      cli.done({
        message: `Set the capacity to ${flags.capacity}.`,
        fields: { programme: idToText("prog", id) },
      });
    },
  );

  for (const [action, summary, past] of SANCTIONS) {
    const example = `programme ${action} PLA --reason "Contaminated samples" --as certifier`;
    const command = defineCommand(noun, `${action} <programme>`, { summary, examples: [example] });
    command.addOption(
      requiredOption("--reason <text>", "Why. The producer and the standards body can read it"),
    );
    onWrite(command, sessionOf, async (cli, name: string, flags: { readonly reason: string }) => {
      const { id, record } = await findProgramme(cli, name, "ACTIVE", "SUSPENDED");
      const result = await sanctionProgramme(cli.client, {
        programme: id,
        action,
        document: textDocument(flags.reason),
      });
      const fields = { programme: idToText("prog", id), ...fileField(result) };
      cli.done({ message: `${past} the ${record.class} programme.`, fields });
    });
  }

  const reinstate = defineCommand(noun, "reinstate <programme>", {
    summary: "Lift the suspension of a programme",
    examples: ["certification programme reinstate PLA --as certifier"],
  });
  onWrite(reinstate, sessionOf, async (cli, name: string) => {
    const { id, record } = await findProgramme(cli, name, "SUSPENDED");
    await reinstateProgramme(cli.client, { programme: id });
    cli.done({
      message: `Reinstated the ${record.class} programme.`,
      fields: { programme: idToText("prog", id) },
    });
  });
}
