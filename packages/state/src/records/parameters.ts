import { assert, Duration, integer, MINUTE, SECOND } from "@touchmark/core";
import { ALL_PARAMETERS } from "../manifests.ts";
import { keyspace, type StateView } from "../store/keyspace.ts";
import { ENGINE_KEYSPACES } from "./engine.ts";
import {
  type DurationParameter,
  type Parameter,
  parameterValueSchema,
  type StoredParameter,
} from "./parameter-definitions.ts";

/** How long consensus remembers a transaction. A transaction valid for longer could run twice. */
export const TIMESTAMP_TTL: Duration = Duration.of(5n * MINUTE);

/** L-9: the length of the sliding window over which quotas are counted. */
export const QUOTA_PERIOD: Duration = Duration.of(20n * SECOND);

export const PARAMETERS = ALL_PARAMETERS satisfies Readonly<Record<string, Parameter>>;

export type ParameterName = keyof typeof PARAMETERS;
export type ParameterValue<Name extends ParameterName> = (typeof PARAMETERS)[Name] extends DurationParameter
  ? Duration
  : number;
export type DurationName = {
  [N in ParameterName]: ParameterValue<N> extends Duration ? N : never;
}[ParameterName];

export const PARAMETER_NAMES: readonly ParameterName[] = Object.keys(PARAMETERS).filter(isParameterName);

export function isParameterName(name: string): name is ParameterName {
  return Object.hasOwn(PARAMETERS, name);
}

export function parameterOf(name: ParameterName): Parameter {
  return PARAMETERS[name];
}

/** L-1022: the parameter with the default and the bounds of a ledger version. */
export function parameterAt(name: ParameterName, version: number): Parameter {
  const parameter = parameterOf(name);
  return Object.assign({ ...parameter }, parameter.at(version));
}

/** Keyed by parameter number. A parameter without an entry has its default value. */
export const parameters = keyspace(
  "parameters",
  ENGINE_KEYSPACES.parameters,
  integer(1, 65_535),
  parameterValueSchema,
  "public",
);

export const FAST_PERIOD_MIN: Duration = SECOND;

export function hasFastPeriods(state: Pick<StateView, "get">): boolean {
  return state.get(parameters, PARAMETERS.fastPeriods.number)?.value === 1;
}

const FAST_JOINING_PERIOD = Duration.of(5n * SECOND);

/** E-2, L-39: how long a joining validator's lane must run before it can declare itself ready. */
export function joiningPeriod(state: Pick<StateView, "get">): Duration {
  return hasFastPeriods(state) ? FAST_JOINING_PERIOD : TIMESTAMP_TTL;
}

/** The parameter's lowest value on a chain with or without `fastPeriods`. */
export function parameterMin({ min, isWaitingPeriod }: Parameter, isFast: boolean): number | Duration {
  return isFast && isWaitingPeriod === true ? FAST_PERIOD_MIN : min;
}

/** Whether the value has the parameter's unit and is within its bounds. */
export function isParameterValue(parameter: Parameter, stored: StoredParameter, isFast = false): boolean {
  const { unit, max } = parameter;
  return stored.kind === unit && stored.value >= parameterMin(parameter, isFast) && stored.value <= max;
}

const NUMBERS = new Set(PARAMETER_NAMES.map((name) => parameterOf(name).number));
assert(NUMBERS.size === PARAMETER_NAMES.length, "parameter numbers must be unique");
for (const name of PARAMETER_NAMES) {
  const { defaultValue, min, max } = parameterOf(name);
  assert(defaultValue >= min && defaultValue <= max, `the default of ${name} must be within its bounds`);
}
// L-4: replay protection lasts for TIMESTAMP_TTL, so no transaction may stay valid for longer.
assert(
  PARAMETERS.window.max + PARAMETERS.skew.max <= TIMESTAMP_TTL,
  "the maximum window plus the maximum skew must not exceed TIMESTAMP_TTL",
);

// L-17: constraints between parameters. Genesis and every change are checked against them, so that a vote
// cannot make the chain unusable.

type Lookup = <Name extends ParameterName>(name: Name) => ParameterValue<Name>;

interface Constraint {
  readonly name: string;
  holds(get: Lookup): boolean;
}

const CONSTRAINTS: readonly Constraint[] = [
  { name: "window + skew ≤ timestamp TTL", holds: (get) => get("window") + get("skew") <= TIMESTAMP_TTL },
  { name: "windowMin ≤ windowMax", holds: (get) => get("windowMin") <= get("windowMax") },
  // Otherwise no order or RFQ could be placed.
  { name: "windowMax ≤ deadlineMax", holds: (get) => get("windowMax") <= get("deadlineMax") },
  { name: "revealMin ≤ deadlineMax", holds: (get) => get("revealMin") <= get("deadlineMax") },
];

/** The name of the first violated constraint, if any. */
export function findParameterConflict(get: Lookup): string | undefined {
  return CONSTRAINTS.find((it) => !it.holds(get))?.name;
}
