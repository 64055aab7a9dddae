/** The controls for one value of a field, and for rows of values. */
import type { ControlOption } from "@touchmark/tasks/internal";
import {
  type Editor,
  joinRow,
  type RowEditor,
  recordOptions,
  splitRow,
  usualUnitOf,
} from "@touchmark/tasks/internal/forms";
import { Plus, X } from "lucide-preact";
import type { ComponentChildren } from "preact";
import { useId } from "preact/hooks";
import { useRead } from "../account/reads.tsx";
import { valueOfLoad } from "../network/use-load.ts";
import { ParticipantField, PartnerField, Picker } from "../records/pickers.tsx";
import { Button } from "../ui/button.tsx";
import { DecimalField, Select, TextField, type ValueProps } from "../ui/forms/fields.tsx";
import { DateField, DurationField, QuantityField, useParts } from "../ui/forms/unit-fields.tsx";
import { capitalize } from "../ui/text.ts";
import { useAfterPause } from "../ui/use-after-pause.ts";

interface EditorProps<E> extends ValueProps<string> {
  readonly editor: E;
  readonly currency: string;
  /** The field's default, or an example for a cell. */
  readonly example: string;
  /** The entry that names the lot or part of a quantity. */
  readonly goods?: string | undefined;
}

export function optionsOf(words: readonly string[]): readonly ControlOption[] {
  return words.map((value) => ({ value, label: capitalize(value) }));
}

function GoodsQuantity({ goods, ...props }: ValueProps<string> & { readonly goods: string }) {
  const paused = useAfterPause(goods);
  const unit = useRead((client) => usualUnitOf(client, paused), [paused]);
  const isReadingUnit = paused !== goods || unit.status === "loading";
  return (
    <QuantityField
      {...props}
      isMeasured={false}
      usualUnit={valueOfLoad(unit)}
      isReadingUnit={isReadingUnit}
    />
  );
}

export function ValueControl({ editor, currency, goods = "", ...props }: EditorProps<Editor>) {
  const { value, example, required } = props;
  switch (editor.kind) {
    case "choice": {
      const first = example === "" ? [{ value: "", label: required ? "Choose one" : "Not set" }] : [];
      return (
        <Select {...props} value={value || example} options={[...first, ...optionsOf(editor.choices)]} />
      );
    }
    case "participant":
      return editor.acceptsOutside ? (
        <PartnerField {...props} />
      ) : (
        <ParticipantField {...props} withRole={editor.role} />
      );
    case "record":
      return <Picker {...props} search={(client, text) => recordOptions(client, editor, text)} />;
    case "duration":
      return <DurationField {...props} acceptsDate={editor.acceptsDate === true} />;
    case "quantity":
      return <GoodsQuantity {...props} goods={goods} />;
    case "measurement":
      return <QuantityField {...props} isMeasured />;
    case "date":
    case "time":
      return <DateField {...props} hasTime={editor.kind === "time"} />;
    case "percent": {
      const bare = (text: string) => text.replace("%", "").trim();
      const onChange = (text: string) => props.onChange(bare(text) && `${bare(text)}%`);
      return (
        <DecimalField {...props} value={bare(value)} example={bare(example)} unit="%" onChange={onChange} />
      );
    }
    case "money":
      return <DecimalField {...props} unit={currency} />;
    default:
      return <TextField {...props} {...(editor.kind === "number" && { inputMode: "numeric" })} />;
  }
}

type GroupProps = Pick<ValueProps<string>, "label" | "hint" | "error"> & {
  readonly children: ComponentChildren;
};

/** Several controls for one field. */
export function Group({ label, hint, error, children }: GroupProps) {
  const id = useId();
  const note = error ?? hint;
  return (
    <fieldset class="stack-tight" aria-describedby={note ? id : undefined}>
      <legend>{label}</legend>
      {note && (
        <p id={id} class={error === undefined ? "muted small" : "field-error"}>
          {note}
        </p>
      )}
      {children}
    </fieldset>
  );
}

type Cells = readonly (readonly string[])[];

/** The value has one line for each row. */
export function Rows({
  editor: { noun, columns },
  isList,
  ...props
}: EditorProps<RowEditor> & { readonly isList: boolean }) {
  const rowsMin = props.required || !isList ? 1 : 0;
  const split = (text: string): Cells =>
    text === "" && rowsMin === 0 ? [] : text.split("\n").map((it) => splitRow(columns, it));
  const join = (cells: Cells) => cells.map((it) => joinRow(columns, it)).join("\n");

  const [rows, setRows] = useParts(props.value, split, join);
  const change = (next: Cells): void => {
    setRows(next);
    props.onChange(join(next));
  };

  return (
    <Group {...props}>
      {rows.map((row, index) => (
        <fieldset class="form-row" aria-label={`${capitalize(noun)} ${index + 1}`}>
          <div class="columns">
            {columns.map(({ label, editor, example = "", isOptional }, at) => (
              <ValueControl
                label={label}
                editor={editor}
                example={example}
                currency={props.currency}
                goods={columns[0]?.editor.kind === "record" ? row[0] : undefined}
                required={!isOptional && (row.some(Boolean) || (props.required === true && index === 0))}
                value={row[at] ?? ""}
                onChange={(it) => change(rows.with(index, row.with(at, it)))}
              />
            ))}
          </div>
          {rows.length > rowsMin && (
            <Button
              variant="quiet"
              icon={X}
              label={`Remove ${noun} ${index + 1}`}
              onClick={() => change(rows.toSpliced(index, 1))}
            />
          )}
        </fieldset>
      ))}
      {isList && (
        <div>
          <Button small icon={Plus} onClick={() => change([...rows, columns.map(() => "")])}>
            Add a {noun}
          </Button>
        </div>
      )}
    </Group>
  );
}
