/** Renders the fields of a task. */

import {
  type AnyField,
  type AnyTask,
  applies,
  type Control,
  type ControlOption,
  despiteWarningsField,
  type Entries,
  type Entry,
  recordFieldOf,
} from "@touchmark/tasks/internal";
import {
  applicableValues,
  type Editor,
  editorOf,
  type FieldError,
  fieldErrorOf,
  formHint,
  outdatedFields,
} from "@touchmark/tasks/internal/forms";
import type { ComponentChildren } from "preact";
import { useEffect, useState } from "preact/hooks";
import { useRead } from "../account/reads.tsx";
import { isEnabled } from "../declarations/registry.ts";
import { valueOfLoad } from "../network/use-load.ts";
import { useCurrencyCodes } from "../records/currencies.ts";
import { fileInputOf } from "../records/file-input.ts";
import { Disclosure } from "../ui/disclosure.tsx";
import { Checkbox, FileField, Select, TextArea, type ValueProps } from "../ui/forms/fields.tsx";
import { capitalize } from "../ui/text.ts";
import { type RecordValues, useInitialValues } from "./use-initial-values.ts";
import { Group, optionsOf, Rows, ValueControl } from "./value-controls.tsx";

interface ControlProps {
  readonly field: AnyField;
  readonly editor: Editor;
  readonly entries: readonly Entry[];
  readonly onChange: (entries: readonly Entry[]) => void;
  /** The currency of the amounts, if the page knows it. */
  readonly currency: string | undefined;
  readonly goods: string | undefined;
  readonly required: boolean;
  readonly error: string | undefined;
}

type OptionsProps = ValueProps<string> &
  Pick<ControlProps, "field"> &
  Pick<Extract<Control, { kind: "options" }>, "load">;

function OptionsControl({ field, load, ...props }: OptionsProps) {
  const loaded = valueOfLoad(useRead(async (client) => await load(client), [field]));
  const chosen = props.value.split("\n");
  // A link can set a value that is not listed. The user must see it, because the task receives it.
  const unlisted = chosen.filter((it) => it !== "" && !loaded?.some(({ value }) => value === it));
  const options = [...(loaded ?? []), ...unlisted.map((value) => ({ value, label: value }))];

  if (!field.options.isList) {
    return (
      <Select
        {...props}
        options={[{ value: "", label: props.required ? "Choose one" : "Not set" }, ...options]}
      />
    );
  }

  const values = options.map((it) => it.value);
  const toggle = (value: string, isSet: boolean) =>
    props.onChange(values.filter((it) => (it === value ? isSet : chosen.includes(it))).join("\n"));
  return (
    <Group {...props}>
      {options.map(({ value, label }) => (
        <Checkbox label={label} value={chosen.includes(value)} onChange={(it) => toggle(value, it)} />
      ))}
    </Group>
  );
}

function FieldControl({ field, editor, entries, onChange, currency, goods, required, error }: ControlProps) {
  const { label, isList = false, defaultText = "" } = field.options;
  const codes = valueOfLoad(useCurrencyCodes()) ?? [];

  const shared = { label, hint: formHint(field, editor), required, error };
  const text = {
    ...shared,
    value: entries.filter((it) => typeof it === "string").join("\n"),
    onChange: (it: string) => onChange(isList ? it.split("\n") : [it]),
    example: defaultText,
    currency: currency ?? (codes.length === 1 ? codes.join() : ""),
  };

  if (editor.kind === "provided") return null;
  if (editor.kind === "file") {
    const accept = editor.accept === undefined ? {} : { accept: editor.accept };
    return (
      <FileField {...shared} {...accept} multiple={isList} onChange={(it) => onChange(it.map(fileInputOf))} />
    );
  }
  if (editor.kind === "flag") {
    return (
      <Checkbox {...shared} value={text.value === "true"} onChange={(it) => onChange(it ? ["true"] : [])} />
    );
  }
  if (editor.kind === "options") return <OptionsControl {...text} field={field} load={editor.load} />;
  if (editor.kind === "choice" && isList) {
    return <OptionsControl {...text} field={field} load={() => optionsOf(editor.choices)} />;
  }
  if (editor.kind === "currency") {
    return (
      codes.length > 1 && (
        <Select {...text} options={[{ value: "", label: "Automatic" }, ...optionsOf(codes)]} />
      )
    );
  }
  if (editor.kind === "row") return <Rows {...text} editor={editor} isList={isList} />;
  if (isList || editor.kind === "paragraph") return <TextArea {...text} />;
  return <ValueControl {...text} editor={editor} goods={goods} />;
}

/** Opens the section of the field that has an error, and moves the focus there. */
function focusError(): void {
  const field = (document.querySelector("dialog[open]") ?? document).querySelector(
    ".field-error",
  )?.parentElement;
  field?.closest("details")?.setAttribute("open", "");
  field?.querySelector<HTMLElement>("input, select, textarea, button")?.focus();
}

export interface TaskFieldsOptions {
  /** The entries that the page fixes, such as the id of its record. The form does not show these fields. */
  readonly fixed?: Entries | undefined;
  /** The entries that the page or a link proposes. They replace the initial values that the task declares. */
  readonly initial?: Entries | undefined;
  readonly currency?: string | undefined;
  /** Optional fields that the task needs, given the entries that the page fixes. */
  readonly required?: readonly string[] | undefined;
  /** By field name, the values that the page offers instead of a text input. */
  readonly choices?: Readonly<Record<string, readonly ControlOption[]>> | undefined;
}

export interface TaskFields {
  /** What the form shows. Pass these to `performTask`, through `changedEntries` if the task has initial values. */
  readonly entries: Entries;
  /** The initial values that the task has read from its record. */
  readonly current: RecordValues;
  set(name: string, value: Entry | readonly Entry[]): void;
  /** Pass it as `onError`. It shows an error beside its field, and returns false if the form has no such field. */
  readonly showError: (error: unknown) => boolean;
  /** The controls of these fields, for a page that arranges them itself. */
  render(...names: readonly string[]): ComponentChildren;
  /** The controls of all other fields, with their sections collapsed. */
  renderRest(...except: readonly string[]): ComponentChildren;
}

/** Whether a form shows the field, given the entries that its page has fixed. */
export function isShown(task: AnyTask, name: string, fixed: Entries): boolean {
  const { domain, hiddenBy = [] } = task.input[name]?.options ?? {};
  if (task.input[name]?.kind === despiteWarningsField.kind) return false;
  return isEnabled(domain) && ![name, ...hiddenBy].some((it) => it in fixed);
}

/** Holds the entries of a task's form. */
export function useTaskFields(
  task: AnyTask,
  { fixed = {}, initial = {}, currency, choices, required }: TaskFieldsOptions = {},
): TaskFields {
  const [proposed] = useState(initial);
  const [entered, setEntered] = useState<Entries>({});
  const record = useInitialValues(task, { ...proposed, ...fixed }, entered);
  const [error, setError] = useState<FieldError>();
  useEffect(() => error && focusError(), [error]);

  const showsErrors = new Set<string>();
  const given = { ...proposed, ...entered, ...fixed };
  // A page hides a field by fixing it as empty, which is not a request to remove its value.
  const prefilled = Object.fromEntries(Object.entries(record.entries).filter(([name]) => !(name in fixed)));
  const current = { ...record, entries: applicableValues(task, prefilled, given) };
  const all = { ...current.entries, ...given };
  const names = Object.keys(task.input).filter((it) => applies(task.input, it, all));
  const listOf = (name: string): readonly Entry[] => [all[name] ?? []].flat();

  const set: TaskFields["set"] = (name, value) => {
    const outdated = outdatedFields(task, prefilled, given, { ...given, [name]: value });
    setEntered((before) => {
      const kept = Object.entries(before).filter(([it]) => !outdated.includes(it));
      return { ...Object.fromEntries(kept), [name]: value };
    });
    setError(undefined);
  };

  const [chosen] = listOf("currency");
  const formCurrency = typeof chosen === "string" && chosen !== "" ? chosen : currency;
  const render = (...shown: readonly string[]) =>
    shown.map((name) => {
      const field = task.input[name];
      if (field === undefined || !names.includes(name) || !isShown(task, name, fixed)) return null;

      const offered = choices?.[name];
      const editor: Editor = offered ? { kind: "options", load: () => offered } : editorOf(field, all);
      if (!["provided", "flag", "currency"].includes(editor.kind)) showsErrors.add(name);
      return (
        <FieldControl
          key={name}
          field={field}
          entries={listOf(name)}
          currency={formCurrency}
          goods={name === "quantity" ? listOf(recordFieldOf(task)?.name ?? "").join() : undefined}
          editor={editor}
          error={error?.field === name ? capitalize(error.text) : undefined}
          required={field.options.isRequired || required?.includes(name) === true}
          onChange={(it) => set(name, it)}
        />
      );
    });

  const renderRest = (...except: readonly string[]) => {
    const rest = names.filter((it) => !except.includes(it) && isShown(task, it, fixed));
    return [...Map.groupBy(rest, (it) => task.input[it]?.options.section)].map(([section, members]) =>
      section === undefined ? (
        render(...members)
      ) : (
        <Disclosure
          key={section}
          summary={section}
          startsOpen={members.some((it) => it in initial)}
          keepsContent
        >
          <div class="stack disclosed">{render(...members)}</div>
        </Disclosure>
      ),
    );
  };

  const trimmed = (name: string) => listOf(name).map((it) => (typeof it === "string" ? it.trim() : it));
  const entries = Object.fromEntries(names.map((it) => [it, trimmed(it)]));
  const showError = (thrown: unknown): boolean => {
    const found = fieldErrorOf(task.input, entries, thrown);
    setError(found);
    return found !== undefined && showsErrors.has(found.field);
  };

  return { entries, current, showError, set, render, renderRest };
}
