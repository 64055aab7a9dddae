import { DAY, Duration, HOUR, integer, MINUTE, SECOND, type ValueOf, variant } from "@touchmark/core";
import { countSchema } from "./fields.ts";

/**
 * L-17: the governance parameters. Each has a permanent number, a default, hard bounds, and the kind of
 * proposal that changes it. Any other constant can only be changed by a new ledger version.
 */
interface ParameterOf<Unit, Value> {
  readonly number: number;
  readonly unit: Unit;
  /** L-1022: the value on a new chain, and on a chain that gains the parameter in an upgrade. */
  readonly defaultValue: Value;
  readonly min: Value;
  readonly max: Value;
  readonly by: ChangedBy;
  readonly isWaitingPeriod?: true;
}

export type NumberParameter = ParameterOf<"number", number>;
export type DurationParameter = ParameterOf<"duration", Duration>;
export type Parameter = NumberParameter | DurationParameter;

/** The kind of proposal that changes a parameter, or "genesis" if it is fixed. */
type ChangedBy = "params.set" | "fundBps" | "genesis";

export function count(
  number: number,
  defaultValue: number,
  [min, max]: readonly [number, number],
  by: ChangedBy = "params.set",
): NumberParameter {
  return { number, unit: "number", defaultValue, min, max, by };
}

export function duration(
  number: number,
  defaultValue: bigint,
  [min, max]: readonly [bigint, bigint],
  by: ChangedBy = "params.set",
): DurationParameter {
  const bounds = { min: Duration.of(min), max: Duration.of(max) };
  return { number, unit: "duration", defaultValue: Duration.of(defaultValue), ...bounds, by };
}

/**
 * L-39: a period that a participant may have to wait out before something takes effect. Every other duration
 * is an upper limit, which nobody needs to wait for.
 */
export function waitingPeriod(
  number: number,
  defaultValue: bigint,
  bounds: readonly [bigint, bigint],
): DurationParameter {
  return { ...duration(number, defaultValue, bounds), isWaitingPeriod: true };
}

/** L-55, L-56: the highest daily budget and state quota, 16 TiB. */
export const STORAGE_LIMIT_MIB_MAX = 16_777_216;
const storageLimit = integer(0, STORAGE_LIMIT_MIB_MAX);
/** The highest `quotaOps` and `openObjectsMax`. */
const COUNT_LIMIT_MAX = 1_000_000;
const countLimit = integer(0, COUNT_LIMIT_MAX);
/** The parameters that governance can raise for one participant. */
export const RAISED_LIMIT_FIELDS = {
  dailyBudgetMiB: storageLimit,
  stateQuotaMiB: storageLimit,
  quotaOps: countLimit,
  openObjectsMax: countLimit,
} as const;
export type LimitName = keyof typeof RAISED_LIMIT_FIELDS;

export const parameterValueSchema = variant({
  number: [1, { value: countSchema }],
  duration: [2, { value: Duration.schema }],
});
export type StoredParameter = ValueOf<typeof parameterValueSchema>;

/** Numbers 1 to 19. */
export const engineParameters = {
  /** The maximum time from a transaction's `at` to its `validUntil`. Clients and nodes sign without reading it. */
  window: duration(1, 4n * MINUTE, [2n * MINUTE, 4n * MINUTE]),
  /** How far a sender's clock may be ahead of consensus time. */
  skew: duration(2, 30n * SECOND, [10n * SECOND, 30n * SECOND]),
  /** L-9: the quota units per QUOTA_PERIOD for each kind of key. One session or machine gets half. */
  quotaOps: count(4, 20_000, [100, COUNT_LIMIT_MAX]),
  /** L-9: the quota units per QUOTA_PERIOD for all unregistered keys together. */
  unregisteredOps: count(5, 1_000, [0, 100_000]),
  /** L-9: the quota units per QUOTA_PERIOD that the customers of one registrar share. */
  customerOps: count(9, 10_000, [100, 1_000_000]),
  /** 1 if any key may register itself as an unverified participant. */
  selfRegistration: count(6, 0, [0, 1]),
  openObjectsMax: count(7, 10_000, [100, COUNT_LIMIT_MAX]),
  /** L-39: 1 on a test chain, where a waiting period may be as short as FAST_PERIOD_MIN. */
  fastPeriods: count(8, 0, [0, 1], "genesis"),
  /** N-148: 1 on a test chain that has a ledger secret, but whose nodes may serve everything to anyone. */
  publicReads: count(15, 0, [0, 1], "genesis"),
  /** N-157: how long a light client trusts a validator set that it has not seen sign a new block. */
  trustPeriod: duration(16, 30n * DAY, [HOUR, 3_650n * DAY], "genesis"),
  /** L-55: the bytes per day that a participant's key may add to a node. So may its sessions, and its machines. */
  dailyBudgetMiB: count(18, 192, [16, STORAGE_LIMIT_MIB_MAX]),
  /** L-56: the total size of the state entries that a participant may create. */
  stateQuotaMiB: count(17, 1_024, [1, STORAGE_LIMIT_MIB_MAX]),
  /** L-100: the bytes that a business can import once, outside its daily budgets. */
  importMiB: count(10, 512, [0, STORAGE_LIMIT_MIB_MAX]),
  /** L-100: the unfinished records that a business can import once, in addition to `openObjectsMax`. */
  importObjects: count(11, 40_000, [0, COUNT_LIMIT_MAX]),
  /** L-101: how many import allowances the grants of one registrar start per day. */
  importsPerDay: count(12, 20, [1, 100_000]),
  /** L-54: a longer gap between two blocks is an outage. An idle chain makes a block every minute. */
  outageGap: duration(19, 5n * MINUTE, [3n * MINUTE, 36_500n * DAY], "genesis"),
} as const;
