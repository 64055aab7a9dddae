import { Plus, Trash2 } from "lucide-preact";
import type { ComponentChildren } from "preact";
import { Button } from "../ui/button.tsx";
import type { Bind } from "../ui/forms/use-form.ts";
import { capitalize } from "../ui/text.ts";

interface RowsFieldProps<Row> {
  /** Names one row, in lowercase. */
  readonly noun: string;
  readonly addLabel: string;
  readonly blank: Row;
  readonly value: readonly Row[];
  readonly onChange: (value: readonly Row[]) => void;
  readonly children: (bind: Bind<Row>, row: Row) => ComponentChildren;
}

/** Rows of fields that the user can add and remove. */
export function RowsField<Row>({ noun, addLabel, blank, value, onChange, children }: RowsFieldProps<Row>) {
  const bindOf =
    (row: Row, at: number): Bind<Row> =>
    (name) => ({ value: row[name], onChange: (it) => onChange(value.with(at, { ...row, [name]: it })) });
  return (
    <>
      {value.map((row, at) => (
        <fieldset class="filters" aria-label={`${capitalize(noun)} ${at + 1}`}>
          {children(bindOf(row, at), row)}
          <Button
            icon={Trash2}
            label={`Remove ${noun} ${at + 1}`}
            onClick={() => onChange(value.toSpliced(at, 1))}
          />
        </fieldset>
      ))}
      <div>
        <Button small icon={Plus} onClick={() => onChange([...value, blank])}>
          {addLabel}
        </Button>
      </div>
    </>
  );
}
