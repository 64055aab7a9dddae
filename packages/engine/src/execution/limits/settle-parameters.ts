/**
 * L-1022: the state has the value of every parameter. A release's new default therefore changes no running chain, and
 * clients of all versions read the same value.
 */
import {
  type Catalog,
  findParameterConflict,
  type ParameterName,
  type ParameterValue,
} from "../../records/catalog.ts";
import type { Parameter } from "../../records/parameter-definitions.ts";
import { hasFastPeriods, parameterMin, parameters } from "../../records/parameters.ts";
import type { Overlay } from "../../store/overlay.ts";

/** Runs for the genesis and in the first block of an upgrade. Afterwards every value obeys this release's limits. */
export function settleParameters(catalog: Catalog, overlay: Overlay): void {
  function current<Name extends ParameterName>(name: Name): ParameterValue<Name>;
  function current(name: ParameterName): Parameter["max"] {
    const { number, defaultValue } = catalog.parameter(name);
    return overlay.get(parameters, number)?.value ?? defaultValue;
  }
  const set = ({ number, by }: Parameter, value: Parameter["max"]) => {
    const stored = overlay.get(parameters, number)?.value;
    if (stored === value || (stored !== undefined && by === "genesis")) return;
    overlay.put(
      parameters,
      number,
      typeof value === "number" ? { kind: "number", value } : { kind: "duration", value },
    );
  };
  for (const name of catalog.parameterNames) {
    const parameter = catalog.parameter(name);
    const value = current(name);
    const min = parameterMin(parameter, hasFastPeriods(overlay));
    set(parameter, value < min ? min : value > parameter.max ? parameter.max : value);
  }
  // The defaults satisfy all constraints, so each round resets at least one more parameter.
  for (const _ of catalog.parameterNames) {
    const conflict = findParameterConflict(catalog, current);
    if (conflict === undefined) return;
    const involved: Parameter[] = [];
    conflict.holds((name) => {
      involved.push(catalog.parameter(name));
      return current(name);
    });
    for (const it of involved) set(it, it.defaultValue);
  }
}
