/** L-1022: the parameters of each ledger version. */
import {
  findParameterConflict,
  PARAMETER_NAMES,
  type ParameterName,
  type ParameterValue,
  parameterAt,
  parameterOf,
  parameters,
} from "../../records/parameters.ts";
import type { Overlay } from "../../store/overlay.ts";
import { versionOfNumber } from "../version-numbers.ts";

export function parameterNamesAt(version: number): readonly ParameterName[] {
  return PARAMETER_NAMES.filter((it) => versionOfNumber("record", parameterOf(it).number) <= version);
}

/**
 * Moves each parameter that has the default of version `from` to the default of version `to`. The new values are
 * stored, so that reading a parameter never needs the version.
 */
export function updateDefaults(overlay: Overlay, from: number, to: number): void {
  function current<Name extends ParameterName>(name: Name): ParameterValue<Name>;
  function current(name: ParameterName): number | bigint {
    const { number, defaultValue } = parameterOf(name);
    return overlay.get(parameters, number)?.value ?? defaultValue;
  }
  const mark = overlay.mark();
  for (const name of parameterNamesAt(to)) {
    const old = parameterAt(name, from).defaultValue;
    const { number, by, defaultValue: value } = parameterAt(name, to);
    if (value === old || by === "genesis" || current(name) !== old) continue;
    overlay.put(
      parameters,
      number,
      typeof value === "number" ? { kind: "number", value } : { kind: "duration", value },
    );
  }
  // L-17: a new default can conflict with a value that a vote has set.
  if (findParameterConflict(current) !== undefined) overlay.revert(mark);
}
