/**
 * Starts a form from its record, and finds what the user has changed. This applies to a task that declares `initial`,
 * such as one that edits a record. Commands and the SDK do not use it.
 *
 * The initial values are the record's contents as text, and the entries are what the form holds now. The form and the
 * task disagree about an empty optional field. A task takes it to mean "keep the record's value". A user who empties a
 * filled field means "remove it". This file translates from the form to the task:
 *
 *   unchanged   The field is left out, unless it is required.
 *   changed     The field is sent.
 *   emptied     In an edit (`isEdit`), this is an error, because the task would silently keep the value.
 *
 * Unchanged text is left out because it can be rounded or out of date. Sending it could alter an exact value, or undo a
 * change that someone made after the form was opened. In an edit, the optional cells of a row follow the same rules.
 *
 * There are three exceptions, in which leaving a field out would change its meaning. Fields that the task replaces
 * `together` are sent all or not at all, and can usually be emptied. Currencies and `alwaysSent` fields are always
 * sent. Amounts are sent if the currency or another of the `priceTerms` has changed.
 */
import { InputError } from "@touchmark/client";
import { declarationOf } from "../declarations/task.ts";
import type { TaskClient } from "../runtime/client.ts";
import type { AnyField, Entry, RowEditor } from "../runtime/field.ts";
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

/** The record's values, without those that the form's other entries rule out. */
export function applicableValues(task: AnyTask, initial: Entries, entered: Entries): Entries {
  const shown = { ...initial, ...entered };
  const omitted = initialValuesOf(task)?.omitted?.((name) => entriesOf(shown, name)) ?? [];
  return Object.fromEntries(Object.entries(initial).filter(([name]) => !omitted.includes(name)));
}

/** The fields whose initial values stop applying when the entries change. The form discards their edits too. */
export function outdatedFields(
  task: AnyTask,
  initial: Entries,
  before: Entries,
  after: Entries,
): readonly string[] {
  const from = initialValuesOf(task)?.from;
  const isOtherRecord = from !== undefined && differs(from, before, after);
  const remaining = isOtherRecord ? {} : applicableValues(task, initial, after);
  return Object.keys(applicableValues(task, initial, before)).filter((it) => !(it in remaining));
}

function differs(name: string, a: Entries, b: Entries): boolean {
  const first = entriesOf(a, name);
  const second = entriesOf(b, name);
  return first.length !== second.length || first.some((it, at) => it !== second[at]);
}

function removalError(task: AnyTask, name: string, label: string): InputError {
  const advice = initialValuesOf(task)?.removalAdvice?.[name] ?? "Enter the current value or a new one.";
  const error = new InputError(`"${label}" cannot be removed by leaving it empty`, advice);
  error.field = name;
  return error;
}

interface FormChange {
  readonly entries: Entries;
  readonly initial: Entries;
  /** The currency or another term of the prices has changed, so no amount is the same as before. */
  readonly isRepriced: boolean;
}

/** The rows of an edit, without their unchanged optional cells. Rows with the same first cell are the same row. */
function changedRows(
  task: AnyTask,
  name: string,
  { columns }: RowEditor,
  { entries, initial, isRepriced }: FormChange,
): readonly Entry[] {
  const rowsOf = (source: Entries) =>
    entriesOf(source, name)
      .filter((it) => typeof it === "string")
      .map((it) => splitRow(columns, it));
  const rows = rowsOf(entries);
  const initialRows = rowsOf(initial);

  const changed = rows.map((cells) => {
    const before = initialRows.find(([first]) => first === cells[0]);
    const sent = columns.map(({ label, editor, isOptional }, at) => {
      const cell = cells[at] ?? "";
      if (isOptional !== true) return cell;

      // The task keeps the value of a cell that is left out.
      if (cell === "" && before?.[at]) throw removalError(task, name, label);

      const isPrice = editor.kind === "money";
      const isKept = cell === before?.[at] && !(isPrice && isRepriced);
      return isKept ? "" : cell;
    });
    return joinRow(columns, sent);
  });

  const removed = initialRows
    .filter(([first]) => !rows.some((it) => it[0] === first))
    .flatMap(([first = ""]) => initialValuesOf(task)?.removedRow?.(first) ?? []);
  // The removals come first, because a row may name the same record in another way.
  return [...removed, ...changed];
}

/**
 * The entries that a form passes to its task. An optional value that is still the initial one is left out, so the task
 * uses the record's exact and current value instead of a rounded or outdated copy.
 */
export function changedEntries(task: AnyTask, entries: Entries, initial: Entries): Entries {
  const declared = initialValuesOf(task);
  const { from, isEdit = false, together = [], alwaysSent = [], priceTerms = [] } = declared ?? {};
  const isChanged = (name: string) => differs(name, entries, initial);

  const hasRecord = Object.keys(initial).length > 0;
  const hasChange = Object.keys(entries).some((it) => it !== from && isChanged(it));
  if (isEdit && hasRecord && !hasChange) {
    throw new InputError("there is nothing to change", "Change at least one value.");
  }

  const fields = Object.entries(task.input).filter(([name]) => name in entries);
  const isRepriced = fields.some(
    ([name, { kind }]) => (kind.control.kind === "currency" || priceTerms.includes(name)) && isChanged(name),
  );

  const toSend = (name: string, field: AnyField): readonly Entry[] => {
    const entered = entriesOf(entries, name);
    const { kind } = field.kind.control;
    // A changed amount needs its currency.
    if (kind === "currency" || alwaysSent.includes(name)) return entered;

    const { label, isRequired } = field.options;
    const isRemovable = together.includes(name) && declared?.removalAdvice?.[name] === undefined;
    const isEmptied = entered.length === 0 && isChanged(name);
    if (isEdit && isEmptied && !isRequired && !isRemovable) throw removalError(task, name, label);
    if (together.includes(name)) return together.some(isChanged) ? entered : [];

    const isNeeded = isRequired || (isRepriced && kind === "money");
    if (!isNeeded && !isChanged(name)) return [];
    const editor = editorOf(field);
    return isEdit && editor.kind === "row"
      ? changedRows(task, name, editor, { entries, initial, isRepriced })
      : entered;
  };

  return Object.fromEntries(fields.map(([name, field]) => [name, toSend(name, field)]));
}
