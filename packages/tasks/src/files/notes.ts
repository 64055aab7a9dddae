/** A description that the user gives either as a sentence or as a file. */

import { InputError } from "@touchmark/client";
import type { FileInput } from "@touchmark/client/files";
import { field } from "../fields/field.ts";
import type { ResultKinds } from "../reads/output-kinds.ts";
import type { Values } from "../runtime/field.ts";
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

/** The field of a task's report that names its stored document. */
export function fileOutput<T extends { readonly result: DocumentResult }>(out: ResultKinds<T>) {
  return { file: out.optional.id("File", "file", (it) => it.result.file) };
}
