import { assert, Duration, integer, MINUTE, SECOND } from "@touchmark/core";
import { keyspace, type StateView } from "../store/keyspace.ts";
import { ENGINE_KEYSPACES } from "./engine.ts";
import { governanceParameters } from "./governance-parameters.ts";
import { identityParameters } from "./identity-parameters.ts";
import {
  engineParameters,
  type Parameter,
  parameterValueSchema,
  type StoredParameter,
} from "./parameter-definitions.ts";
import { paymentsParameters } from "./payments-parameters.ts";

/** How long consensus remembers a transaction. A transaction valid for longer could run twice. */
export const TIMESTAMP_TTL: Duration = Duration.of(5n * MINUTE);

/** L-9: the length of the sliding window over which quotas are counted. */
export const QUOTA_PERIOD: Duration = Duration.of(20n * SECOND);

/** The parameters that every ledger has. */
export const CHAIN_PARAMETERS = {
  ...engineParameters,
  ...identityParameters,
  ...paymentsParameters,
  ...governanceParameters,
} as const;

/** Keyed by parameter number. Only a parameter that the chain's version lacks has no entry (L-1022). */
export const parameters = keyspace(
  "parameters",
  ENGINE_KEYSPACES.parameters,
  integer(1, 65_535),
  parameterValueSchema,
  "public",
);

const FAST_PERIOD_MIN: Duration = SECOND;

export function hasFastPeriods(state: Pick<StateView, "get">): boolean {
  return state.get(parameters, CHAIN_PARAMETERS.fastPeriods.number)?.value === 1;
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

// L-4: replay protection lasts for TIMESTAMP_TTL, so no transaction may stay valid for longer.
assert(
  CHAIN_PARAMETERS.window.max + CHAIN_PARAMETERS.skew.max <= TIMESTAMP_TTL,
  "the maximum window plus the maximum skew must not exceed TIMESTAMP_TTL",
);
