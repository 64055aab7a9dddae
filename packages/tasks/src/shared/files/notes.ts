/** A description that the user gives either as a sentence or as a file. */

import { InputError } from "@touchmark/client";
import type { FileInput } from "@touchmark/client/files";
import type { ResultKinds } from "../../declarations/output-kinds.ts";
import { field } from "../../fields/field.ts";
import type { Values } from "../../runtime/field.ts";
import { type DocumentResult, textDocument } from "./documents.ts";

/** `subject` starts the hints, for example "What was done". */
export function noteFields(subject: string) {
  return {
    note: field.text("Note", `${subject}, in a sentence`, { isLong: true }).optional(),
    report: field.file("Report", `${subject}, as a file instead of a note`).optional(),
  };
}

/** The document that `noteFields` give. */
export function noteDocument({ note, report }: Values<ReturnType<typeof noteFields>>): FileInput {
  if (note === undefined && report !== undefined) return report;
  if (note !== undefined && report === undefined) return textDocument(note);
  throw new InputError("give either a note or a report", "Describe it in a sentence, or in a file.");
}

/** The reasons of a dispute or a ruling. Every kind of dispute uses these names, because they share a command. */
export const REASON_FIELDS = {
  reason: field
    .text("Reasons", "Your reasons, which are stored encrypted for the other parties", { isLong: true })
    .optional(),
  evidence: field.file("Document", "A document to store instead of the written reasons").optional(),
};

export function reasonDocument({ reason, evidence }: Values<typeof REASON_FIELDS>): FileInput {
  if (evidence !== undefined && reason === undefined) return evidence;
  if (evidence === undefined && reason !== undefined) return textDocument(`${reason}\n`);
  throw new InputError("give your reasons once", "Either write them, or attach a document.");
}

/** The arguments complete "If you uphold it," and "If you dismiss it,". */
export function rulingFields(upheld: string, dismissed: string) {
  const hint = `If you uphold it, ${upheld}. If you dismiss it, ${dismissed}`;
  return {
    decision: field.choice("Decision", hint, ["uphold", "dismiss"], { isFlags: true }),
    ...REASON_FIELDS,
  };
}

/** The field of a task's report that names its stored document. */
export function fileOutput<T extends { readonly result: DocumentResult }>(out: ResultKinds<T>) {
  return { file: out.optional.id("File", "file", (it) => it.result.file) };
}
