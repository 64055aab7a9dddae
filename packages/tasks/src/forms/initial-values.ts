/** Starts a form from its record, and finds what the user has changed. */
import { InputError } from "@touchmark/client";
import { declarationOf } from "../declarations/task.ts";
import type { TaskClient } from "../runtime/client.ts";
import type { AnyField, Entry } from "../runtime/field.ts";
import { type Entries, entriesOf, readEntries, TaskInput } from "../runtime/input.ts";
import type { AnyTask } from "../runtime/task-runner.ts";
import { editorOf, joinRow, splitRow } from "./editors.ts";

/** Undefined if the task declares no initial values. */
export function initialValuesOf(task: AnyTask): ReturnType<typeof declarationOf>["initial"] {
  return declarationOf(task).initial;
}

/** The entries that a task's form starts with. `subject` is the entry of the field that names the record. */
export async function readInitialValues(
  client: TaskClient,
  task: AnyTask,
  subject: string,
): Promise<Entries> {
  const { initial, input } = declarationOf(task);
  if (initial === undefined) return {};
  if (initial.from === undefined) return await initial.read(client, subject);

  const field = input[initial.from];
  const parser = new TaskInput(client, input, { given: {}, entries: { [initial.from]: subject } });
  const value = field && (await parser.valueOf(field));
  return value === undefined || value === null ? {} : await initial.read(client, value);
}

/** False if the task says that its form would offer no choice for the record in `fixed`. */
export async function isFormNeeded(client: TaskClient, task: AnyTask, fixed: Entries): Promise<boolean> {
  const { needsForm, input } = declarationOf(task);
  return (await needsForm?.(client, await readEntries(client, input, fixed))) ?? true;
}

/** Rows with the same first cell are the same row. */
function withoutUnchangedCells(
  field: AnyField,
  rows: readonly Entry[],
  initial: readonly Entry[],
): readonly Entry[] {
  const editor = editorOf(field);
  if (editor.kind !== "row") return rows;

  const { columns } = editor;
  const initialRows = initial.filter((it) => typeof it === "string").map((it) => splitRow(columns, it));
  return rows.map((row) => {
    if (typeof row !== "string") return row;
    const cells = splitRow(columns, row);
    const before = initialRows.find(([first]) => first === cells[0]);
    const isKept = (at: number) => columns[at]?.isOptional === true && cells[at] === before?.[at];
    return joinRow(
      columns,
      cells.map((cell, at) => (isKept(at) ? "" : cell)),
    );
  });
}

/**
 * The entries that a form passes to its task. An optional value that is still the initial one is left out, so the task
 * uses the record's exact and current value instead of a rounded or outdated copy.
 */
export function changedEntries(task: AnyTask, entries: Entries, initial: Entries): Entries {
  const { from, isEdit = false, together = [] } = initialValuesOf(task) ?? {};
  const isChanged = (name: string): boolean => {
    const now = entriesOf(entries, name);
    const before = entriesOf(initial, name);
    return now.length !== before.length || now.some((it, at) => it !== before[at]);
  };

  const hasRecord = Object.keys(initial).length > 0;
  const hasChange = Object.keys(entries).some((it) => it !== from && isChanged(it));
  if (isEdit && hasRecord && !hasChange) {
    throw new InputError("there is nothing to change", "Change at least one value.");
  }

  const toSend = (name: string, field: AnyField): readonly Entry[] => {
    const entered = entriesOf(entries, name);
    if (together.includes(name)) return together.some(isChanged) ? entered : [];

    // A changed amount needs its currency.
    const isNeeded = field.options.isRequired || field.kind.control.kind === "currency";
    if (!isNeeded && !isChanged(name)) return [];
    return isEdit ? withoutUnchangedCells(field, entered, entriesOf(initial, name)) : entered;
  };

  const fields = Object.entries(task.input).filter(([name]) => name in entries);
  return Object.fromEntries(fields.map(([name, field]) => [name, toSend(name, field)]));
}
