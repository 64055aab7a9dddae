/** L-1022: the parameters of each ledger version. */

import {
  type Catalog,
  findParameterConflict,
  type ParameterName,
  type ParameterValue,
} from "../../records/catalog.ts";
import { parameterAt, parameters } from "../../records/parameters.ts";
import type { Overlay } from "../../store/overlay.ts";
import { versionOfNumber } from "../version-numbers.ts";

export function parameterNamesAt(catalog: Catalog, version: number): readonly ParameterName[] {
  return catalog.parameterNames.filter(
    (it) => versionOfNumber("record", catalog.parameter(it).number) <= version,
  );
}

/**
 * Moves each parameter that has the default of version `from` to the default of version `to`. The new values are
 * stored, so that reading a parameter never needs the version.
 */
export function updateDefaults(catalog: Catalog, overlay: Overlay, from: number, to: number): void {
  function current<Name extends ParameterName>(name: Name): ParameterValue<Name>;
  function current(name: ParameterName): number | bigint {
    const { number, defaultValue } = catalog.parameter(name);
    return overlay.get(parameters, number)?.value ?? defaultValue;
  }
  const mark = overlay.mark();
  for (const name of parameterNamesAt(catalog, to)) {
    const old = parameterAt(catalog.parameter(name), from).defaultValue;
    const { number, by, defaultValue: value } = parameterAt(catalog.parameter(name), to);
    if (value === old || by === "genesis" || current(name) !== old) continue;
    overlay.put(
      parameters,
      number,
      typeof value === "number" ? { kind: "number", value } : { kind: "duration", value },
    );
  }
  // L-17: a new default can conflict with a value that a vote has set.
  if (findParameterConflict(catalog, current) !== undefined) overlay.revert(mark);
}
