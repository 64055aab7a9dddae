import { InputError } from "@touchmark/client";
import { DAY, Duration, HOUR, MINUTE } from "@touchmark/core";
import type { ComponentChildren } from "preact";
import { Field } from "./fields.tsx";

const UNITS = [
  ["minutes", MINUTE],
  ["hours", HOUR],
  ["days", DAY],
] as const;
const HUNDREDTHS = 100;

/** A length of time as the user typed it. */
export interface DurationText {
  readonly count: string;
  readonly unit: (typeof UNITS)[number][0];
}

export function inDays(count: string): DurationText {
  return { count, unit: "days" };
}

/** `label` names the field in the error. */
export function parseDuration(label: string, { count, unit }: DurationText): Duration {
  const length = UNITS.find(([name]) => name === unit)?.[1] ?? DAY;
  if (!/^\d{1,4}(?:\.\d{1,2})?$/.test(count.trim()) || Number(count) === 0)
    throw new InputError(`"${label}" is not a length of time`, "Write a number above zero, such as 14.");
  return Duration.of((BigInt(Math.round(Number(count) * HUNDREDTHS)) * length) / BigInt(HUNDREDTHS));
}

/** Like `parseDuration`, for a field that may be empty. */
export function parseOptionalDuration(label: string, text: DurationText): Duration | undefined {
  return text.count.trim() === "" ? undefined : parseDuration(label, text);
}

interface DurationFieldProps {
  readonly label: string;
  readonly hint?: ComponentChildren;
  readonly required?: boolean;
  readonly value: DurationText;
  readonly onChange: (value: DurationText) => void;
}

export function DurationField({ label, hint, required, value, onChange }: DurationFieldProps) {
  return (
    <Field label={label} hint={hint}>
      {(control) => (
        <div class="input-with-unit">
          <input
            {...control}
            inputMode="decimal"
            autoComplete="off"
            required={required}
            value={value.count}
            onInput={(event) => onChange({ ...value, count: event.currentTarget.value })}
          />
          <select
            class="input"
            aria-label={`Unit of "${label}"`}
            value={value.unit}
            onChange={({ currentTarget }) =>
              onChange({ ...value, unit: UNITS[currentTarget.selectedIndex]?.[0] ?? value.unit })
            }
          >
            {UNITS.map(([name]) => (
              <option value={name}>{name}</option>
            ))}
          </select>
        </div>
      )}
    </Field>
  );
}
