/** Controls for a number with its unit, and for a time. Their values are texts such as "25kg" and "14d". */
import { useId, useLayoutEffect, useRef, useState } from "preact/hooks";
import { Field, TextField, type ValueProps } from "./fields.tsx";
import "./controls.css";

type Parts = readonly [number: string, unit: string];

/** Keeps the parts of a value as they were typed, until the page sets another value. */
export function useParts<T>(value: string, split: (value: string) => T, join: (parts: T) => string) {
  const [typed, setTyped] = useState<T>();
  return [typed !== undefined && join(typed) === value ? typed : split(value), setTyped] as const;
}

const YEAR_DAYS = 365;

/** A unit that is typed with the number replaces the chosen one. */
function joinUnit([number, unit]: Parts): string {
  if (unit === "years" && Number(number) > 0) return `${Math.round(Number(number) * YEAR_DAYS)}d`;
  return /^[+-]?[\d.,]+$/.test(number.trim()) ? number.trim() + unit : number;
}

function useUnit({ value, onChange, required }: ValueProps<string>, split: (value: string) => Parts) {
  const [[number, unit], setParts] = useParts(value, split, joinUnit);
  const change = (...parts: Parts): void => {
    setParts(parts);
    if (joinUnit(parts) !== value) onChange(joinUnit(parts));
  };
  const input = {
    value: number,
    required,
    autoComplete: "off",
    onInput: (event: { readonly currentTarget: HTMLInputElement }) => change(event.currentTarget.value, unit),
    onBlur: () => value !== "" && change(...split(value)),
  };
  return { number, unit, change, input };
}

const STOCK_UNITS = ["pcs", "kg", "g", "t", "m", "mm", "l", "ml"];
const MEASURED_UNITS = ["mm", "µm", "m", "g", "kg", "°C", "deg", "N", "kN", "MPa", "bar", "%"];

function splitQuantity(text: string): Parts {
  const [, number = text, unit = ""] = /^([+-]?[\d.,]+) ?(.*)$/.exec(text) ?? [];
  return [number, unit];
}

interface QuantityProps extends ValueProps<string> {
  readonly isMeasured: boolean;
  readonly usualUnit?: string | undefined;
  readonly isReadingUnit?: boolean;
}

/** A measured value can be negative, and a phone's decimal keypad has no minus sign. */
export function QuantityField(props: QuantityProps) {
  const { number, unit, change, input } = useUnit(props, splitQuantity);
  const list = useId();
  const proposed = useRef("");
  // The unit follows the chosen goods, unless the user has entered another.
  useLayoutEffect(() => {
    if (props.usualUnit === undefined) return;
    if (unit === "" || unit === proposed.current) change(number, props.usualUnit);
    proposed.current = props.usualUnit;
  }, [props.usualUnit]);
  return (
    <Field {...props}>
      {(control) => (
        <div class="input-with-unit">
          <input {...control} {...input} inputMode={props.isMeasured ? "text" : "decimal"} />
          <input
            class="input unit-input"
            aria-label="Measured in"
            aria-busy={props.isReadingUnit === true && number !== "" && unit === ""}
            placeholder="unit"
            autocapitalize="none"
            list={list}
            value={unit}
            onInput={(event) => change(number, event.currentTarget.value)}
          />
          <datalist id={list}>
            {(props.isMeasured ? MEASURED_UNITS : STOCK_UNITS).map((it) => (
              <option value={it} />
            ))}
          </datalist>
        </div>
      )}
    </Field>
  );
}

const TIME_UNITS = { s: "seconds", m: "minutes", h: "hours", d: "days", years: "years" };
const DATE = "date";
const ISO_DATE = /^\d{4}-\d\d-\d\d$/;

function splitDuration(text: string, usualUnit = "d"): Parts {
  const [, number = text, unit = usualUnit] = /^(\d+)([smhd])$/.exec(text) ?? [];
  const years = unit === "d" ? Number(number) / YEAR_DAYS : 0;
  if (years > 0 && Number.isInteger(years)) return [`${years}`, "years"];
  return [number, ISO_DATE.test(text) ? DATE : unit];
}

export function DurationField(
  props: ValueProps<string> & { readonly example: string; readonly acceptsDate: boolean },
) {
  const [usual, usualUnit] = splitDuration(props.example);
  const { number, unit, change, input } = useUnit(props, (it) => splitDuration(it, usualUnit));
  const units = Object.entries(TIME_UNITS).filter(([it]) => it !== "s" || [unit, usualUnit].includes(it));
  // The default is shown as a placeholder. With another unit, it must become a value.
  const choose = (next: string) => change([unit, next].includes(DATE) ? "" : number || usual, next);
  return (
    <Field {...props}>
      {(control) => (
        <div class="input-with-unit">
          {unit === DATE ? (
            <input {...control} {...input} type="date" />
          ) : (
            <input
              {...control}
              {...input}
              type="text"
              inputMode="numeric"
              placeholder={unit === usualUnit ? usual : ""}
            />
          )}
          <select
            class="input unit-input"
            aria-label="Counted in"
            value={unit}
            onChange={(event) => choose(event.currentTarget.value)}
          >
            {units.map(([value, label]) => (
              <option value={value}>{label}</option>
            ))}
            {props.acceptsDate && <option value={DATE}>UTC date</option>}
          </select>
        </div>
      )}
    </Field>
  );
}

/** A date, or a time in UTC. Another notation, which a link can set, is shown as text. */
export function DateField({ hasTime, ...props }: ValueProps<string> & { readonly hasTime: boolean }) {
  const { value, onChange } = props;
  const notation = hasTime ? /^\d+-\d\d-\d\dT\d\d:\d\dZ$/ : /^\d+-\d\d-\d\d$/;
  if (value !== "" && !notation.test(value)) return <TextField {...props} />;
  if (!hasTime) return <TextField {...props} type="date" />;
  return (
    <TextField
      {...props}
      type="time"
      unit="UTC"
      value={value.slice(0, -1)}
      onChange={(it) => onChange(it && `${it}Z`)}
    />
  );
}
