import { type Importer, type Proposal, type Question, withAnswer } from "@touchmark/importer/internal";
import type { ComponentChildren } from "preact";
import { Card } from "../../ui/card.tsx";
import { Disclosure } from "../../ui/disclosure.tsx";
import { Field, RadioGroup, Select } from "../../ui/forms/fields.tsx";
import { humanize } from "../../ui/text.ts";

const SAMPLE_CHARACTERS_MAX = 70;
const SAMPLE_ROWS = 5;
/** A phone cuts off the long labels of a closed list. */
const RADIO_CHOICES_MAX = 5;
const NO_COLUMN = "-";
const LABELS: Readonly<Record<string, string>> = {
  number: "Part number",
  bill: "Bill number",
  max: "Maximum quantity",
  per: "Quantity made",
  perUnit: "Unit of the quantity made",
  batch: "Batch number",
  serial: "Serial number",
  member: "Supplier on this network",
};

function fieldLabel(field: string): string {
  return LABELS[field] ?? humanize(field);
}

interface EntryProps {
  readonly label: string;
  readonly hint?: string | undefined;
  readonly value: string;
  readonly onChange: (value: string) => void;
}

/** Reports its text only when the user has finished typing, because each change reads the whole file again. */
export function Entry({ value, onChange, ...field }: EntryProps) {
  return (
    <Field {...field}>
      {(control) => (
        <input
          {...control}
          key={value}
          defaultValue={value}
          onChange={(event) => onChange(event.currentTarget.value.trim())}
        />
      )}
    </Field>
  );
}

export type ImportInput = Parameters<Importer["task"]>[1];

export interface Answer {
  readonly question: Question;
  /** Empty while the question is open. */
  readonly value: string;
}

export function withAnswers(input: ImportInput, answers: readonly Answer[]): ImportInput {
  return answers.reduce((all, it) => (it.value ? withAnswer(all, it.question, it.value) : all), input);
}

export function QuestionsCard({
  answers,
  onAnswer,
  children,
}: {
  readonly answers: readonly Answer[];
  readonly onAnswer: (answer: Answer) => void;
  readonly children?: ComponentChildren;
}) {
  if (answers.length === 0) return null;
  return (
    <Card title="Questions" description="The import needs your answers, so that it does not guess.">
      {answers.map(({ question, value }) => {
        const { text, choices, allowsOtherValues } = question;
        const onChange = (next: string) => onAnswer({ question, value: next });
        const isChoice = choices.some((it) => it.value === value);
        return (
          <div class="stack-tight" key={text}>
            {choices.length > 0 && choices.length <= RADIO_CHOICES_MAX && (
              <RadioGroup label={text} value={value} options={choices} onChange={onChange} />
            )}
            {choices.length > RADIO_CHOICES_MAX && (
              <Select
                label={text}
                value={isChoice ? value : ""}
                options={[{ value: "", label: "Choose" }, ...choices]}
                onChange={onChange}
              />
            )}
            {allowsOtherValues && !isChoice && (
              <Entry
                label={choices.length > 0 ? "Or type another answer" : text}
                value={value}
                onChange={onChange}
              />
            )}
          </div>
        );
      })}
      {children}
    </Card>
  );
}

export function ColumnsCard({
  proposal,
  onChange,
}: {
  readonly proposal: Proposal;
  readonly onChange: (field: string, column: string) => void;
}) {
  const { fields, table, sample, system } = proposal;
  // While a column is in question, the proposal has no parsed rows.
  const valuesOf = ({ field, columns: [column = ""] }: Proposal["fields"][number]) => {
    const values =
      sample.length > 0
        ? sample.map((it) => it[field])
        : table.rows.slice(0, SAMPLE_ROWS).map((it) => it.cells[table.header.indexOf(column)]);
    return [...new Set(values.filter(Boolean))].join(" · ");
  };
  const select = (proposed: Proposal["fields"][number]) => {
    const { field, columns } = proposed;
    const value = columns.join("|") || NO_COLUMN;
    const values = valuesOf(proposed);
    const noColumn = columns.length === 0 && values !== "" ? "Filled in automatically" : "No column";
    const options = [...new Set([NO_COLUMN, ...table.header, value])].map((it) => ({
      value: it,
      label: it === NO_COLUMN ? noColumn : it.replaceAll("|", ", or else "),
    }));
    const hint =
      values.length > SAMPLE_CHARACTERS_MAX ? `${values.slice(0, SAMPLE_CHARACTERS_MAX)}…` : values;

    return (
      <Select
        key={field}
        label={fieldLabel(field)}
        value={value}
        options={options}
        hint={hint}
        onChange={(it) => onChange(field, it)}
      />
    );
  };
  const used = fields.filter((it) => it.isRequired || it.columns.length > 0 || valuesOf(it) !== "");
  return (
    <Card
      title="Columns"
      description={`${system ? `This looks like an export from ${system}. ` : ""}Check the column and the first values of each field.`}
    >
      <div class="columns">{used.map(select)}</div>
      <Disclosure summary="Other fields">
        <div class="columns disclosed">{fields.filter((it) => !used.includes(it)).map(select)}</div>
      </Disclosure>
    </Card>
  );
}
