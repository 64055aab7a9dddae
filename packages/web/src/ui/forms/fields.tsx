/** Form controls, each with its label, hint and error. */
import type { ComponentChildren } from "preact";
import { useId } from "preact/hooks";

interface FieldProps {
  readonly label: string;
  readonly hint?: ComponentChildren;
  readonly error?: string | undefined;
}

interface ControlProps {
  readonly id: string;
  readonly class: string;
  readonly "aria-describedby": string | undefined;
  readonly "aria-invalid": boolean;
}

/** Labels any control. Spread the function's argument onto the control. */
export function Field({
  label,
  hint,
  error,
  children,
}: FieldProps & { readonly children: (control: ControlProps) => ComponentChildren }) {
  const id = useId();
  const note = error ?? hint;
  const noteId = note ? `${id}-note` : undefined;
  return (
    <div class="field">
      <label for={id}>{label}</label>
      {children({ id, class: "input", "aria-describedby": noteId, "aria-invalid": error !== undefined })}
      {note && (
        <p id={noteId} class={error === undefined ? "muted small" : "field-error"}>
          {note}
        </p>
      )}
    </div>
  );
}

export interface ValueProps<T> extends FieldProps {
  readonly value: T;
  readonly onChange: (value: T) => void;
  readonly required?: boolean;
}

/** Preact's types accept a union of attribute objects, but not one object with a union as its `type`. */
const INPUT_TYPES = {
  text: { type: "text" },
  email: { type: "email" },
  password: { type: "password" },
  search: { type: "search" },
  date: { type: "date" },
  time: { type: "datetime-local" },
} as const;

interface TextFieldProps extends ValueProps<string> {
  readonly type?: keyof typeof INPUT_TYPES;
  readonly inputMode?: "decimal" | "numeric";
  readonly autoComplete?: string;
  /** An example value, shown while the field is empty. */
  readonly example?: string;
  /** Shown after the input, such as "EUR" or "mm". */
  readonly unit?: string;
  /** Values that the browser offers while the user types. */
  readonly suggestions?: readonly { readonly value: string; readonly label?: string | undefined }[];
}

export function TextField(props: TextFieldProps) {
  const { value, onChange, required, type = "text", inputMode, autoComplete = "off", example, unit } = props;
  const { suggestions } = props;
  const listId = useId();
  const attributes = {
    ...(suggestions ? { list: listId } : INPUT_TYPES[type]),
    value,
    required,
    inputMode,
    autoComplete,
  };
  return (
    <Field {...props}>
      {(control) => (
        <div class="input-with-unit">
          <input
            {...control}
            {...attributes}
            placeholder={example}
            onInput={(event) => onChange(event.currentTarget.value)}
          />
          {unit && <span class="muted">{unit}</span>}
          {suggestions && (
            <datalist id={listId}>
              {suggestions.map((it) => (
                <option value={it.value}>{it.label}</option>
              ))}
            </datalist>
          )}
        </div>
      )}
    </Field>
  );
}

/** A number in a unit, such as an amount or a length. */
export function DecimalField(props: TextFieldProps) {
  return <TextField {...props} inputMode="decimal" />;
}

export function TextArea(props: ValueProps<string>) {
  const { value, onChange, required } = props;
  return (
    <Field {...props}>
      {(control) => (
        <textarea
          {...control}
          value={value}
          required={required}
          onInput={(event) => onChange(event.currentTarget.value)}
        />
      )}
    </Field>
  );
}

interface ChoiceProps<T extends string> extends ValueProps<T> {
  readonly options: readonly {
    readonly value: T;
    readonly label: string;
    readonly hint?: ComponentChildren;
  }[];
}

export function Select<T extends string>(props: ChoiceProps<T>) {
  const { value, onChange, required, options } = props;
  return (
    <Field {...props}>
      {(control) => (
        <select
          {...control}
          value={value}
          required={required}
          onChange={(event) => onChange(options[event.currentTarget.selectedIndex]?.value ?? value)}
        >
          {options.map((it) => (
            <option value={it.value}>{it.label}</option>
          ))}
        </select>
      )}
    </Field>
  );
}

/** For a few options that each need an explanation. */
export function RadioGroup<T extends string>({ label, value, onChange, options }: ChoiceProps<T>) {
  const name = useId();
  return (
    <fieldset class="stack-tight">
      <legend>{label}</legend>
      {options.map((it) => (
        <label class="choice choice-boxed">
          <input type="radio" name={name} checked={it.value === value} onChange={() => onChange(it.value)} />
          <span>
            {it.label}
            {it.hint && <span class="muted small">{it.hint}</span>}
          </span>
        </label>
      ))}
    </fieldset>
  );
}

export function Checkbox({ label, hint, value, onChange, required }: ValueProps<boolean>) {
  return (
    <label class="choice">
      <input
        type="checkbox"
        checked={value}
        required={required}
        onChange={(event) => onChange(event.currentTarget.checked)}
      />
      <span>
        {label}
        {hint && <span class="muted small">{hint}</span>}
      </span>
    </label>
  );
}

interface FileFieldProps extends FieldProps {
  readonly accept?: string;
  readonly multiple?: boolean;
  readonly required?: boolean;
  readonly onChange: (files: readonly File[]) => void;
}

export function FileField(props: FileFieldProps) {
  const { accept, multiple, required, onChange } = props;
  return (
    <Field {...props}>
      {(control) => (
        <input
          {...control}
          type="file"
          accept={accept}
          multiple={multiple}
          required={required}
          onChange={(event) => onChange([...(event.currentTarget.files ?? [])])}
        />
      )}
    </Field>
  );
}
