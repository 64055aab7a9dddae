/** Programmes, which certify a supplier's production of one material, and their audits. */

import { InputError, op } from "@touchmark/client";
import { formatQuantity, quantityIn, shortId, storageUnitOf } from "@touchmark/client/text";
import { addNanos, equalBytes, type Id, idToText } from "@touchmark/core";
import { audits, failedAudits, type Office, type Programme, programmes, standards } from "@touchmark/state";
import { task } from "../../declarations/task.ts";
import { quantityEntry } from "../../fields/entries.ts";
import { field } from "../../fields/field.ts";
import { measurementField, standardField } from "../../fields/production.ts";
import { requireStatus, viewerHasRole } from "../../records/checks.ts";
import { findRelated } from "../../records/related.ts";
import type { TaskClient } from "../../runtime/client.ts";
import type { FieldContext, Values, Viewer } from "../../runtime/field.ts";
import { getIfReadable } from "../../runtime/ledger-reads.ts";
import type { Run } from "../../runtime/run.ts";
import { suggest } from "../../runtime/task-runner.ts";
import { submitWithDocument, textDocument } from "../../shared/files/documents.ts";
import { fileOutput } from "../../shared/files/notes.ts";
import { accreditedStandard, isAccredited } from "./accreditations.ts";
import { VERDICTS, verdictField } from "./certificates.ts";

type Statuses = readonly Programme["status"][];

const CERTIFIED: Statuses = ["ACTIVE", "SUSPENDED"];
const AUDITABLE: Statuses = ["APPLIED", ...CERTIFIED];
const fixes = { WRONG_STATUS: "certification.programme.show" };

async function withStandardsBody(client: TaskClient, id: Id<"prog">) {
  const programme = await client.require(programmes, id);
  return { ...programme, body: (await client.require(standards, programme.standard)).body };
}

/** With `office`, the viewer must be accredited. Without it, the viewer must be the certifier or the standards body. */
function programmeField(
  statuses: Statuses,
  office?: Office,
  fits: (programme: Programme, viewer: Viewer) => boolean = () => true,
) {
  const where = async (it: Programme, viewer: Viewer) => {
    const { client, isMe } = viewer;
    if (!statuses.includes(it.status)) return false;
    const { body, status } = await client.require(standards, it.standard);
    if (office === undefined) return (isMe(it.certifier) || isMe(body)) && fits(it, viewer);
    if (isMe(it.producer) || (office === "certifier" && status !== "CURRENT")) return false;
    return await isAccredited(client, [office], it.standard);
  };
  const display = async (id: Id<"prog">, { client }: FieldContext) =>
    (await client.require(programmes, id)).class;
  return field.record(programmes, { hint: "The programme's material or id", where, display }).positional();
}

export const createProgramme = task({
  name: "certification.programme.create",
  operations: ["programme.apply"],
  audience: ["maker", "supplier"],
  title: "Apply for a programme",
  summary: "Apply for certification of your production of a material",
  examples: ["PETG --standard DEV-1 --capacity 500kg --as sue"],
  input: {
    material: field.text("Material", "What you produce, such as PETG").positional(),
    standard: standardField({
      hint: "The standard to be certified under",
      where: (it, viewer) => it.status === "CURRENT" && viewerHasRole(viewer, "supplier"),
    }),
    capacity: measurementField("Capacity", "The most that you will register in total, such as 500kg"),
    validFor: field.deadline("Valid for", "How long the programme runs").default("365d"),
  },
  async execute(client, { standard, material, capacity, validFor }, run) {
    const receipt = await run.submitOnly(async () => {
      const unit = storageUnitOf(capacity.unit || "pcs");
      const from = (await client.light.readHead()).header.time;
      const terms = {
        unit,
        capacity: quantityIn(capacity, unit),
        from,
        to: typeof validFor === "bigint" ? addNanos(from, validFor) : validFor.at,
      };
      return op("programme.apply", { standard, class: material, ...terms });
    });
    return { programme: receipt.event("programme.applied").programme };
  },
  report({ input, result }) {
    const programme = idToText("prog", result.programme);
    return {
      message: `Applied for a programme for ${input.material}.`,
      next: [
        suggest("certification.assessor.appoint"),
        { ...suggest("certification.audit.create", programme), by: "an auditor" },
      ],
    };
  },
  output: (out) => ({ programme: out.id("Programme", "prog", (it) => it.result.programme) }),
});

export const createAudit = task({
  name: "certification.audit.create",
  operations: ["audit.record"],
  audience: ["auditor"],
  title: "Record an audit",
  summary: "Record the audit of a programme, as an accredited auditor",
  examples: ["PETG --verdict pass --report audit.pdf --as auditor"],
  input: {
    programme: programmeField(AUDITABLE, "auditor"),
    verdict: verdictField,
    report: field
      .file("Report", "It is stored encrypted, for the producer, certifier and standards body")
      .optional(),
    readers: field
      .participant("Other readers", "Another reader of the report, such as the future certifier")
      .list()
      .optional()
      .flag("reader"),
  },
  inbox: ["programme.audit"],
  async execute(client, { programme, verdict, report, readers = [] }, run) {
    const { receipt, file } = await submitWithDocument(client, run, report, async (digest) => {
      const record = await withStandardsBody(client, programme);
      await accreditedStandard(client, ["auditor"], record.standard);
      return {
        readers: [record.producer, record.body, record.certifier, ...readers],
        ops: op("audit.record", { programme, verdict: VERDICTS[verdict], digest }),
      };
    });
    return { audit: receipt.event("audit.recorded").audit, file };
  },
  async report({ client, input: { programme, verdict }, shown }) {
    const awaitsDecision =
      verdict === "pass" && (await client.require(programmes, programme)).status === "APPLIED";
    const certify = suggest("certification.programme.certify", idToText("prog", programme));
    return {
      message: `Recorded a ${VERDICTS[verdict]} for the ${shown.programme} programme.`,
      next: awaitsDecision ? [{ ...certify, by: "a certifier" }] : [],
    };
  },
  output: (out) => ({ audit: out.id("Audit", "audt", (it) => it.result.audit), ...fileOutput(out) }),
  fixes,
});

/** The newest passed audit since the programme's last decision and last failed audit. */
async function usableAudit(client: TaskClient, id: Id<"prog">, { decidedAt }: Programme) {
  const failedAt = await getIfReadable(client, failedAudits, id);
  const passed = await findRelated(
    client,
    audits,
    idToText("prog", id),
    (it) =>
      equalBytes(it.programme, id) &&
      it.verdict === "PASS" &&
      it.at > (decidedAt ?? 0n) &&
      it.at > (failedAt ?? 0n),
  );
  const [newest] = passed.toSorted((a, b) => Number(b.record.at - a.record.at));
  if (newest !== undefined) return newest.id;
  throw new InputError(
    `programme ${shortId("prog", id)} has no new passed audit`,
    "Ask an accredited auditor for an audit.",
    "AUDIT_MISSING",
    {
      fix: {
        ...suggest("certification.audit.create", idToText("prog", id), { verdict: "pass" }),
        by: "an auditor",
      },
    },
  );
}

const auditField = field
  .record(audits, { hint: "The audit to rely on. Leave it out for the newest passed one" })
  .optional();

export const certifyProgramme = task({
  name: "certification.programme.certify",
  operations: ["programme.certify"],
  audience: ["standards", "certifier"],
  title: "Certify the programme",
  summary: "Certify a programme that passed its audit, as an accredited certifier",
  examples: ["PETG --as certifier"],
  input: { programme: programmeField(["APPLIED"], "certifier"), audit: auditField },
  inbox: ["programme.certify"],
  execute: (client, { programme, audit }, run) =>
    run.submitOnly(async () => {
      const record = await client.require(programmes, programme);
      // A programme in another status has no usable audit, which would be a misleading error.
      requireStatus(`programme ${shortId("prog", programme)}`, record.status, ["APPLIED"], "");
      await accreditedStandard(client, ["certifier"], record.standard);
      return op("programme.certify", {
        programme,
        audit: audit ?? (await usableAudit(client, programme, record)),
      });
    }),
  report: ({ shown }) => ({
    message: `Certified the ${shown.programme} programme.`,
    next: [
      { ...suggest("production.lot.create", undefined, { material: shown.programme }), by: "its supplier" },
    ],
  }),
  fixes,
});

export const amendProgramme = task({
  name: "certification.programme.amend",
  operations: ["programme.amend"],
  audience: ["standards", "certifier"],
  title: "Change the capacity",
  summary: "Change the capacity of a programme that you certified",
  details: "An increase needs a new passed audit.",
  examples: ["PETG --capacity 400kg --as certifier"],
  input: {
    programme: programmeField(CERTIFIED),
    capacity: measurementField("Capacity", "The new total, such as 800kg"),
    audit: auditField,
  },
  initial: {
    from: "programme",
    isEdit: true,
    async read(client, id) {
      const { capacity, unit } = await client.require(programmes, id);
      return { capacity: quantityEntry(capacity, unit) };
    },
  },
  execute: (client, { programme, ...input }, run) =>
    run.submitOnly(async () => {
      const record = await client.require(programmes, programme);
      const capacity = quantityIn(input.capacity, record.unit);
      const isIncrease = capacity > record.capacity;
      const audit = isIncrease ? (input.audit ?? (await usableAudit(client, programme, record))) : undefined;
      return op("programme.amend", { programme, capacity, audit });
    }),
  async report({ client, input }) {
    const { capacity, unit } = await client.require(programmes, input.programme);
    return `Set the capacity to ${formatQuantity(capacity, unit)}.`;
  },
  fixes,
});

function sanction(action: "suspend" | "revoke") {
  const input = {
    programme: programmeField(
      CERTIFIED,
      undefined,
      // The standards body can take over a certifier's suspension.
      (it, { isMe }) =>
        action === "revoke" || it.status === "ACTIVE" || !(isMe(it.certifier) || isMe(it.suspendedBy)),
    ),
    reason: field.text("Reason", "The producer and the standards body can read it"),
  };
  return {
    examples: ['PETG --reason "Contaminated samples" --as certifier'] as const,
    input,
    execute: (client: TaskClient, { programme, reason: text }: Values<typeof input>, run: Run) =>
      submitWithDocument(client, run, textDocument(text), async (reason) => {
        const { producer, certifier, body } = await withStandardsBody(client, programme);
        return {
          readers: [producer, certifier, body],
          ops: op(`programme.${action}`, { programme, reason }),
        };
      }),
    fixes,
  };
}

export const suspendProgramme = task({
  name: "certification.programme.suspend",
  operations: ["programme.suspend"],
  audience: ["standards", "certifier"],
  title: "Suspend the programme",
  summary: "Stop new lots under a programme until it is reinstated",
  ...sanction("suspend"),
  report: ({ shown }) => `Suspended the ${shown.programme} programme.`,
  output: (out) => fileOutput(out),
});

export const revokeProgramme = task({
  name: "certification.programme.revoke",
  operations: ["programme.revoke"],
  audience: ["standards", "certifier"],
  title: "Revoke the programme",
  summary: "Revoke a programme permanently",
  ...sanction("revoke"),
  report: ({ shown }) => `Revoked the ${shown.programme} programme.`,
  output: (out) => fileOutput(out),
});

export const reinstateProgramme = task({
  name: "certification.programme.reinstate",
  operations: ["programme.reinstate"],
  audience: ["standards", "certifier"],
  title: "Reinstate the programme",
  summary: "Lift the suspension of a programme",
  examples: ["PETG --as certifier"],
  input: {
    programme: programmeField(
      ["SUSPENDED"],
      undefined,
      (it, { isMe }) => !isMe(it.certifier) || isMe(it.suspendedBy),
    ),
  },
  execute: (_, input, run) => run.submitOnly(() => op("programme.reinstate", input)),
  report: ({ shown }) => `Reinstated the ${shown.programme} programme.`,
  fixes,
});
