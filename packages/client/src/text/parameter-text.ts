import { closestMatch, type Duration, durationFromText, durationToText } from "@touchmark/core";
import {
  isParameterName,
  isParameterValue,
  PARAMETER_NAMES,
  type ParameterName,
  parameterMin,
  parameterOf,
  type StoredParameter,
} from "@touchmark/state";

export function formatParameter(value: number | Duration): string {
  return typeof value === "number" ? `${value}` : durationToText(value);
}

/**
 * L-17: parses a parameter value, which is a number, a duration such as `72h`, or `default`.
 * `isFast` is `fastPeriods` (L-39).
 * Returns a message if the name or the value is invalid.
 */
export function parseParameter(
  name: string,
  text: string,
  isFast: boolean,
): { readonly name: ParameterName; readonly value: StoredParameter } | string {
  if (!isParameterName(name)) {
    const suggestion = closestMatch(name, PARAMETER_NAMES);
    return `unknown parameter ${name}${suggestion === undefined ? "" : ` (did you mean ${suggestion}?)`}`;
  }
  if (text === "default") {
    return parseParameter(name, formatParameter(parameterOf(name).defaultValue), isFast);
  }

  const duration = durationFromText(text);
  const value: StoredParameter =
    duration === undefined
      ? { kind: "number", value: /^\d{1,15}$/.test(text) ? Number(text) : -1 }
      : { kind: "duration", value: duration };
  const parameter = parameterOf(name);
  if (isParameterValue(parameter, value, isFast)) return { name, value };

  const { unit, max } = parameter;
  return `${name} must be a ${unit} from ${formatParameter(parameterMin(parameter, isFast))} to ${formatParameter(max)}, got ${text}`;
}
