/** The commands for programmes and their audits. */
import {
  amendProgramme,
  applyForProgramme,
  audits,
  certifyProgramme,
  type Id,
  idToText,
  type Programme,
  parseMeasurement,
  programmes,
  recordAudit,
  reinstateProgramme,
  resolve,
  resolveStandard,
  sanctionProgramme,
  shortId,
  textDocument,
} from "@touchmark/client";
import type { Command } from "commander";
import { collect, requiredOption, subcommand } from "../common/flags.ts";
import { fileField, optionalFile, parseVerdict, verdictOption } from "../common/production.ts";
import type { SessionOf } from "../common/session.ts";
import { defineTask, onWrite, parsePeriod, shellQuote, type Task } from "../common/task.ts";

function findProgramme(task: Task, text: string, ...statuses: readonly Programme["status"][]) {
  const that = `that is ${statuses.join(" or ")}`;
  return resolve(task.client, programmes, text, { where: (it) => statuses.includes(it.status), that });
}

interface DecisionFlags {
  readonly audit?: string;
}

async function auditOf(task: Task, { audit }: DecisionFlags): Promise<Id<"audt"> | undefined> {
  return audit === undefined ? undefined : (await resolve(task.client, audits, audit)).id;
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

function addCertificationTasks(program: Command, sessionOf: SessionOf): void {
  const noun = subcommand(program, "programme");
  const apply = defineTask(noun, "apply <material>", {
    summary: "Apply for certification of your production of a material",
    examples: ["programme apply PETG --standard DEV-1 --capacity 500kg --as sue"],
  })
    .addOption(requiredOption("--standard <code>", "The standard to be certified under"))
    .addOption(
      requiredOption("--capacity <quantity>", "The most that you will register in total, such as 500kg"),
    )
    .option("--valid-for <duration>", "How long the programme runs", "365d");
  onWrite(apply, sessionOf, async (task, material: string, flags: ApplyFlags) => {
    const { id: standard } = await resolveStandard(task.client, flags.standard);
    const terms = {
      capacity: parseMeasurement(flags.capacity),
      validFor: parsePeriod("--valid-for", flags.validFor),
    };
    const { programme } = await applyForProgramme(task.client, { standard, material, ...terms });
    task.done({
      message: `Applied for a programme for ${material}.`,
      fields: { programme: idToText("prog", programme) },
      next: [`audit record ${shortId("prog", programme)} --verdict pass --as AUDITOR`],
    });
  });

  const record = defineTask(subcommand(program, "audit"), "record <programme>", {
    summary: "Record the audit of a programme, as an accredited auditor",
    details: "Name the programme by its material or id.",
    examples: ["audit record PLA --verdict pass --report audit.pdf --as auditor"],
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
  onWrite(record, sessionOf, async (task, name: string, flags: AuditFlags) => {
    const { id, record: audited } = await findProgramme(task, name, "APPLIED", "ACTIVE", "SUSPENDED");
    const verdict = parseVerdict(flags.verdict);
    const readers = await Promise.all((flags.reader ?? []).map((it) => task.participant(it)));
    const document = await optionalFile(flags.report);
    const result = await recordAudit(task.client, { programme: id, verdict, readers, document });
    const awaitsDecision = verdict === "PASS" && audited.status === "APPLIED";
    task.done({
      message: `Recorded a ${verdict} for the ${audited.class} programme.`,
      fields: { audit: idToText("audt", result.audit), ...fileField(result) },
      next: awaitsDecision ? [`programme certify ${shortId("prog", id)} --as CERTIFIER`] : [],
    });
  });

  const certify = defineTask(noun, "certify <programme>", {
    summary: "Certify a programme that passed its audit, as an accredited certifier",
    examples: ["programme certify PETG --as certifier"],
  }).option("--audit <id>", "The audit to rely on (default: the newest passed one)");
  onWrite(certify, sessionOf, async (task, name: string, flags: DecisionFlags) => {
    const { id, record: applied } = await findProgramme(task, name, "APPLIED");
    await certifyProgramme(task.client, { programme: id, audit: await auditOf(task, flags) });
    task.done({
      message: `Certified the ${applied.class} programme.`,
      fields: { programme: idToText("prog", id) },
      next: [`lot register ${shellQuote(applied.class)} QUANTITY --as SUPPLIER`],
    });
  });
}

const SANCTIONS = [
  ["suspend", "Stop new lots under a programme until it is reinstated", "Suspended"],
  ["revoke", "Revoke a programme permanently", "Revoked"],
] as const;

export function addProgrammeTasks(program: Command, sessionOf: SessionOf): void {
  addCertificationTasks(program, sessionOf);
  const noun = subcommand(program, "programme");
  const amend = defineTask(noun, "amend <programme>", {
    summary: "Change the capacity of a programme that you certified",
    examples: ["programme amend PLA --capacity 800kg --as certifier"],
  })
    .addOption(requiredOption("--capacity <quantity>", "The new total, such as 800kg"))
    .option("--audit <id>", "The new audit that an increase needs (default: the newest passed one)");
  onWrite(
    amend,
    sessionOf,
    async (task, name: string, flags: DecisionFlags & { readonly capacity: string }) => {
      const { id } = await findProgramme(task, name, "ACTIVE", "SUSPENDED");
      const capacity = parseMeasurement(flags.capacity);
      await amendProgramme(task.client, { programme: id, capacity, audit: await auditOf(task, flags) });
      task.done({
        message: `Set the capacity to ${flags.capacity}.`,
        fields: { programme: idToText("prog", id) },
      });
    },
  );

  for (const [action, summary, past] of SANCTIONS) {
    const example = `programme ${action} PLA --reason "Contaminated samples" --as certifier`;
    const command = defineTask(noun, `${action} <programme>`, { summary, examples: [example] });
    command.addOption(
      requiredOption("--reason <text>", "Why. The producer and the standards body can read it"),
    );
    onWrite(command, sessionOf, async (task, name: string, flags: { readonly reason: string }) => {
      const { id, record } = await findProgramme(task, name, "ACTIVE", "SUSPENDED");
      const result = await sanctionProgramme(task.client, {
        programme: id,
        action,
        document: textDocument(flags.reason),
      });
      const fields = { programme: idToText("prog", id), ...fileField(result) };
      task.done({ message: `${past} the ${record.class} programme.`, fields });
    });
  }

  const reinstate = defineTask(noun, "reinstate <programme>", {
    summary: "Lift the suspension of a programme",
    examples: ["programme reinstate PLA --as certifier"],
  });
  onWrite(reinstate, sessionOf, async (task, name: string) => {
    const { id, record } = await findProgramme(task, name, "SUSPENDED");
    await reinstateProgramme(task.client, { programme: id });
    task.done({
      message: `Reinstated the ${record.class} programme.`,
      fields: { programme: idToText("prog", id) },
    });
  });
}
