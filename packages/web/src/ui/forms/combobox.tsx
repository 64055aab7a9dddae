import type { PickerOption } from "@touchmark/tasks/internal/forms";
import { useEffect, useId, useState } from "preact/hooks";
import { Field, type ValueProps } from "./fields.tsx";
import "./controls.css";

interface ComboboxProps extends ValueProps<string> {
  readonly example: string;
  /** Undefined while the list is closed. */
  readonly options: readonly PickerOption[] | undefined;
  /** Shown below the options, such as "Searching…". */
  readonly status: string | undefined;
  readonly onChoose: (option: PickerOption) => void;
  /** Without it, the list stays open and Enter chooses the first option. */
  readonly onToggle?: (isOpen: boolean) => void;
}

/** A text input with a list of options. The focus stays in the input. */
export function Combobox(props: ComboboxProps) {
  const { value, options = [], status, onChoose, onToggle } = props;
  const id = useId();
  const [marked, mark] = useState<string>();
  const isOpen = props.options !== undefined;
  const at = Math.max(
    options.findIndex((it) => it.value === marked),
    onToggle ? -1 : 0,
  );
  const active = options[at];
  useEffect(() => void document.getElementById(`${id}-${at}`)?.scrollIntoView({ block: "nearest" }), [at]);
  const onKeyDown = (event: KeyboardEvent): void => {
    if (event.key === "ArrowDown" && !isOpen) onToggle?.(true);
    else if (event.key === "ArrowDown") mark(options[(at + 1) % options.length]?.value);
    else if (event.key === "ArrowUp") mark(options.at(Math.max(at, 0) - 1)?.value);
    else if (event.key === "Enter" && active !== undefined) onChoose(active);
    else if (event.key === "Escape" && isOpen && onToggle) onToggle(false);
    else return;
    event.preventDefault();
  };
  const onInput = (text: string): void => {
    mark(undefined);
    props.onChange(text);
    onToggle?.(true);
  };
  return (
    <Field {...props}>
      {(control) => (
        <div class={onToggle ? "combobox has-popup" : "combobox"}>
          <input
            {...control}
            type="text"
            role="combobox"
            autoComplete="off"
            aria-expanded={options.length > 0}
            aria-controls={id}
            aria-activedescendant={active && `${id}-${at}`}
            placeholder={props.example}
            required={props.required}
            value={value}
            onInput={(event) => onInput(event.currentTarget.value)}
            onClick={() => onToggle?.(true)}
            onBlur={() => onToggle?.(false)}
            onKeyDown={onKeyDown}
          />
          <div class="combobox-list" hidden={!isOpen}>
            <div
              id={id}
              role="listbox"
              aria-label="Suggestions"
              tabIndex={-1}
              hidden={options.length === 0}
              onMouseDown={(event) => event.preventDefault()}
            >
              {options.map((it, index) => (
                <button
                  type="button"
                  role="option"
                  id={`${id}-${index}`}
                  tabIndex={-1}
                  aria-selected={it === active}
                  onClick={() => onChoose(it)}
                >
                  <bdi>{it.label}</bdi> <span class="muted small">{it.detail}</span>
                </button>
              ))}
            </div>
            <p class="muted small" aria-live="polite">
              {status}
            </p>
          </div>
        </div>
      )}
    </Field>
  );
}
