/** Standards and their editions. */

import { InputError, op } from "@touchmark/client";
import { durationToText, idToText } from "@touchmark/core";
import { standardCodes, standards } from "@touchmark/state";
import { task } from "../../declarations/task.ts";
import { field } from "../../fields/field.ts";
import { standardField } from "../../fields/production.ts";
import type { StepReceipt } from "../../runtime/receipt.ts";
import { suggest, type TaskReport } from "../../runtime/task-runner.ts";
import { type DocumentResult, submitWithDocument } from "../../shared/files/documents.ts";
import { fileOutput } from "../../shared/files/notes.ts";

export const ownStandardField = standardField({
  where: (it, { isMe }) => isMe(it.body) && it.status !== "WITHDRAWN",
});

const AUDIT_AGE_HINT = "How long a passed audit can support a certification";
const documentField = field.file("Document", "The text of the standard. It is public").optional();

function published({ receipt, file }: DocumentResult & { readonly receipt: StepReceipt }) {
  return { standard: receipt.event("standard.published").standard, file };
}

function reportEdition(message: string, result: ReturnType<typeof published>): TaskReport {
  const standard = idToText("stnd", result.standard);
  const next = [suggest("certification.accreditation.create", standard, { office: "certifier" })];
  return { message, next };
}

export const createStandard = task({
  name: "certification.standard.create",
  operations: ["standard.publish"],
  audience: ["standards"],
  title: "Publish a standard",
  summary: "Publish a standard, as a standards body",
  examples: ["AM-100 --document am-100.pdf --as bureau"],
  input: {
    code: field.text("Code", "The standard's short name, such as AM-100").positional(),
    document: documentField,
    edition: field.integer("Edition", "A number, such as a year", 1, Number.MAX_SAFE_INTEGER).default("1"),
    auditMaxAge: field.duration("Maximum audit age", AUDIT_AGE_HINT).default("365d"),
  },
  execute: (client, { code, edition: version, auditMaxAge, document }, run) =>
    submitWithDocument(client, run, document, async (digest) => {
      if ((await client.get(standardCodes, code)) !== undefined) {
        throw new InputError(
          `the standard ${code} exists`,
          "Choose another code. Its publisher can add an edition.",
          "DUPLICATE",
          {
            fix: suggest("certification.standard.revise", undefined, { standard: code }),
          },
        );
      }
      return { readers: "public", ops: op("standard.publish", { code, version, digest, auditMaxAge }) };
    }).then(published),
  report: ({ input, result }) => reportEdition(`Published ${input.code}.`, result),
  output: (out) => ({ standard: out.id("Standard", "stnd", (it) => it.result.standard), ...fileOutput(out) }),
});

export const reviseStandard = task({
  name: "certification.standard.revise",
  operations: ["standard.supersede"],
  audience: ["standards"],
  title: "Publish a new edition",
  summary: "Publish a new edition of your standard",
  details: "Programmes and accreditations stay with their edition. The new one needs its own.",
  examples: ["AM-100 --document am-100.pdf --as bureau"],
  input: {
    standard: standardField({
      where: (it, { isMe }) => isMe(it.body) && it.status === "CURRENT",
    }).positional(),
    document: documentField,
    edition: field
      .integer("Edition", "Leave it out for the next number", 1, Number.MAX_SAFE_INTEGER)
      .optional(),
    auditMaxAge: field.duration("Maximum audit age", `${AUDIT_AGE_HINT}. Leave it out to keep it`).optional(),
  },
  initial: {
    from: "standard",
    async read(client, id) {
      const { version, auditMaxAge } = await client.require(standards, id);
      return { edition: `${version + 1}`, auditMaxAge: durationToText(auditMaxAge) };
    },
  },
  execute: (client, { standard, document, ...input }, run) =>
    submitWithDocument(client, run, document, async (digest) => {
      const current = await client.require(standards, standard);
      const { edition: version = current.version + 1, auditMaxAge = current.auditMaxAge } = input;
      return { readers: "public", ops: op("standard.supersede", { standard, version, digest, auditMaxAge }) };
    }).then(published),
  report: ({ shown, result }) => reportEdition(`Published a new edition of ${shown.standard}.`, result),
  output: (out) => ({ standard: out.id("Standard", "stnd", (it) => it.result.standard), ...fileOutput(out) }),
});

export const retireStandard = task({
  name: "certification.standard.retire",
  operations: ["standard.withdraw"],
  audience: ["standards"],
  title: "Retire the edition",
  summary: "Retire an edition of your standard",
  examples: ["AM-100 --as bureau"],
  input: { standard: ownStandardField.positional() },
  execute: (client, input, run) =>
    run.submitOnly(async () => {
      const { code, version } = await client.require(standards, input.standard);
      const notes = ["No new programmes or certificates can use it. This cannot be undone."];
      await client.confirm({ title: `Retire edition ${version} of ${code}`, lines: [], notes });
      return op("standard.withdraw", input);
    }),
  report: ({ shown }) => `Retired ${shown.standard}.`,
});
