import { ClientError, InputError } from "@touchmark/client";
import type { Fields } from "../runtime/field.ts";
import type { Entries } from "../runtime/input.ts";
import { editorOf, spellDurations, splitRow } from "./editors.ts";

export interface FieldError {
  readonly field: string;
  readonly text: string;
}

/** A task converts a quantity only when it knows the record's unit, so the error names a value and no field. */
function fieldWithQuantity(fields: Fields, entries: Entries, subject: string): string | undefined {
  const bare = (text: string) => text.replaceAll(/[" ]/g, "");
  const matching = Object.entries(fields).filter(([name, field]) => {
    const editor = editorOf(field, entries);
    const texts = [entries[name]].flat().filter((it) => typeof it === "string");
    const cells = editor.kind === "row" ? texts.flatMap((it) => splitRow(editor.columns, it)) : texts;
    return ["row", "quantity"].includes(editor.kind) && cells.some((it) => bare(it) === bare(subject));
  });
  return matching.length === 1 ? matching[0]?.[0] : undefined;
}

/** The field that caused an error of a task. Undefined if the error is about the task as a whole. */
export function fieldErrorOf(fields: Fields, entries: Entries, error: unknown): FieldError | undefined {
  if (error instanceof ClientError && error.code === "MEASUREMENT_INVALID") {
    const field = fieldWithQuantity(fields, entries, error.subject);
    return field === undefined
      ? undefined
      : { field, text: `${error.message}. Check the number and its unit.` };
  }
  if (!(error instanceof InputError) || error.field === undefined) return undefined;
  const { field, message, advice } = error;
  const kind = fields[field] && editorOf(fields[field], entries).kind;
  if (kind === "duration") return { field, text: spellDurations(`${message}. ${advice}`) };
  // A row has a control for each value, so advice about the notation would mislead.
  return {
    field,
    text: `${message}. ${kind === "row" && advice.includes("=") ? "Check each row." : advice}`,
  };
}
