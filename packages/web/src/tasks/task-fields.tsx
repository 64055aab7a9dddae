/** Renders the fields of a task. */

import type { Control, ControlOption } from "@touchmark/tasks";
import { type AnyField, type AnyTask, applies, type Entries, type Entry } from "@touchmark/tasks";
import type { ComponentChildren } from "preact";
import { useId, useState } from "preact/hooks";
import { useRead } from "../account/reads.tsx";
import { valueOfLoad } from "../network/use-load.ts";
import { useCurrencyCodes } from "../records/currencies.ts";
import { fileInputOf } from "../records/file-input.ts";
import { ParticipantField } from "../records/participant-field.tsx";
import { Disclosure } from "../ui/disclosure.tsx";
import { Checkbox, DecimalField, FileField, Select, TextArea, TextField } from "../ui/forms/fields.tsx";
import { capitalize } from "../ui/text.ts";
import { RecordField } from "./record-field.tsx";

interface ControlProps {
  readonly field: AnyField;
  readonly entries: readonly Entry[];
  readonly onChange: (entries: readonly Entry[]) => void;
  /** The currency of the amounts, if the page knows it. */
  readonly currency: string | undefined;
  readonly choices?: readonly ControlOption[] | undefined;
  readonly required?: boolean | undefined;
}

function hintOf({ kind: { control }, options: { hint, isList } }: AnyField, isChosen = false): string {
  const notes = [
    hint,
    isList && control.kind !== "file" && !isChosen && !hint?.includes("commas") && "Write one on each line",
    control.kind === "duration" && `For example 14d, 12h or ${control.acceptsDate ? "2027-02-01" : "30m"}`,
  ];
  return notes.flatMap((it) => (it ? `${it}.` : [])).join(" ");
}

function ChoiceList({
  field,
  entries,
  onChange,
  options,
}: Omit<ControlProps, "currency"> & { readonly options: readonly ControlOption[] }) {
  const [id, values] = [useId(), options.map((it) => it.value)];
  return (
    <fieldset class="stack-tight" aria-describedby={id}>
      <legend>{field.options.label}</legend>
      {options.map(({ value, label }) => (
        <Checkbox
          label={label}
          value={entries.includes(value)}
          onChange={(isSet) => onChange(values.filter((it) => (it === value ? isSet : entries.includes(it))))}
        />
      ))}
      <p id={id} class="muted small">
        {hintOf(field, true)}
      </p>
    </fieldset>
  );
}

function OptionsControl({
  field,
  entries,
  onChange,
  load,
}: ControlProps & Extract<Control, { kind: "options" }>) {
  const loaded = valueOfLoad(useRead(async (client) => await load(client), [field]));
  // A link can set a value that is not listed. The user must see it, because the task receives it.
  const unlisted = entries
    .filter((it) => typeof it === "string")
    .filter((it) => it !== "" && loaded?.every(({ value }) => value !== it));
  const options = [...(loaded ?? []), ...unlisted.map((value) => ({ value, label: value }))];
  const { label, isRequired, isList } = field.options;
  if (!isList)
    return (
      <Select
        label={label}
        hint={hintOf(field)}
        required={isRequired}
        options={[{ value: "", label: isRequired ? "Choose one" : "Not set" }, ...options]}
        value={entries.join("")}
        onChange={(it) => onChange([it])}
      />
    );
  return <ChoiceList field={field} entries={entries} onChange={onChange} options={options} />;
}

function optionsOf(words: readonly string[]): readonly ControlOption[] {
  return words.map((value) => ({ value, label: capitalize(value) }));
}

function FieldControl(props: ControlProps) {
  const { field, entries, onChange, currency } = props;
  const { control } = field.kind;
  const { label, isRequired, isList, defaultText = "" } = field.options;
  const required = isRequired || props.required === true;
  const codes = valueOfLoad(useCurrencyCodes()) ?? [];
  const shared = { label, hint: hintOf(field), required };
  const value = entries.filter((it) => typeof it === "string").join("\n");
  const text = { ...shared, value, onChange: (it: string) => onChange(isList ? it.split("\n") : [it]) };
  const select = (words: readonly string[], empty: string) => {
    const first = defaultText === "" ? [{ value: "", label: required ? "Choose one" : empty }] : [];
    return <Select {...text} value={value || defaultText} options={[...first, ...optionsOf(words)]} />;
  };
  if (control.kind === "provided") return null;
  if (control.kind === "file") {
    const accept = control.accept === undefined ? {} : { accept: control.accept };
    return (
      <FileField
        {...shared}
        {...accept}
        multiple={!!isList}
        onChange={(it) => onChange(it.map(fileInputOf))}
      />
    );
  }
  if (control.kind === "flag")
    return <Checkbox {...shared} value={value === "true"} onChange={(it) => onChange(it ? ["true"] : [])} />;
  const { choices } = props;
  if (choices !== undefined) return <OptionsControl {...props} kind="options" load={() => choices} />;
  if (control.kind === "choice" && isList)
    return <ChoiceList {...props} options={optionsOf(control.choices)} />;
  if (control.kind === "choice") return select(control.choices, "Not set");

  if (control.kind === "options") return <OptionsControl {...props} {...control} />;
  if (control.kind === "currency") return codes.length > 1 ? select(codes, "Automatic") : null;
  if (isList || control.kind === "paragraph") return <TextArea {...text} />;
  if (control.kind === "participant")
    return <ParticipantField {...text} {...(control.role && { withRole: control.role })} />;
  if (control.kind === "record") return <RecordField {...text} control={control} />;
  if (control.kind !== "money")
    return (
      <TextField
        {...text}
        example={defaultText}
        {...(control.kind === "number" && { inputMode: "numeric" })}
      />
    );
  const unit = currency ?? (codes.length === 1 ? codes[0] : undefined) ?? "";
  return <DecimalField {...text} example={defaultText} unit={unit} />;
}

export interface TaskFieldsOptions {
  /** The entries that the page fixes, such as the id of its record. The form does not show these fields. */
  readonly fixed?: Entries | undefined;
  /** The entries that the form starts with. */
  readonly initial?: Entries | undefined;
  readonly currency?: string | undefined;
  /** Optional fields that the task needs, given the entries that the page fixes. */
  readonly required?: readonly string[] | undefined;
  /** By field name, the values that the page offers instead of a text input. */
  readonly choices?: Readonly<Record<string, readonly ControlOption[]>> | undefined;
}

export interface TaskFields {
  /** Pass these to `performTask`. */
  readonly entries: Entries;
  set(name: string, value: Entry | readonly Entry[]): void;
  /** The controls of these fields, for a page that arranges them itself. */
  render(...names: readonly string[]): ComponentChildren;
  /** The controls of all other fields, with their sections collapsed. */
  renderRest(...except: readonly string[]): ComponentChildren;
}

/** Whether a form shows the field, given the entries that its page has fixed. */
export function isShown(task: AnyTask, name: string, fixed: Entries): boolean {
  return ![name, ...(task.input[name]?.options.hiddenBy ?? [])].some((it) => it in fixed);
}

/** Holds the entries of a task's form. */
export function useTaskFields(
  task: AnyTask,
  { fixed = {}, initial = {}, currency, choices, required }: TaskFieldsOptions = {},
): TaskFields {
  const [entered, setEntered] = useState(initial);
  const all = { ...entered, ...fixed };
  const names = Object.keys(task.input).filter((it) => applies(task.input, it, all));
  const listOf = (name: string): readonly Entry[] => [all[name] ?? []].flat();
  const set: TaskFields["set"] = (name, value) => setEntered((before) => ({ ...before, [name]: value }));
  const [chosen] = listOf("currency");
  const unit = typeof chosen === "string" && chosen !== "" ? chosen : currency;
  const render = (...shown: readonly string[]) =>
    shown.map((name) => {
      const field = task.input[name];
      if (field === undefined || !names.includes(name) || !isShown(task, name, fixed)) return null;
      return (
        <FieldControl
          key={name}
          field={field}
          entries={listOf(name)}
          currency={unit}
          choices={choices?.[name]}
          required={required?.includes(name)}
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
  return { entries: Object.fromEntries(names.map((it) => [it, trimmed(it)])), set, render, renderRest };
}
