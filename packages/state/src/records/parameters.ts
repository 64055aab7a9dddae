import { assert, DAY, Duration, HOUR, integer, MINUTE, SECOND, type ValueOf, variant } from "@touchmark/core";
import { keyspace, type StateView } from "../store/keyspace.ts";
import { ENGINE_KEYSPACES } from "./engine.ts";
import { countSchema } from "./fields.ts";

/**
 * L-17: the governance parameters. Each has a permanent number, a default, hard bounds, and the kind of
 * proposal that changes it. Any other constant can only be changed by a new ledger version.
 */
interface ParameterOf<Unit, Value> {
  readonly number: number;
  readonly unit: Unit;
  readonly defaultValue: Value;
  readonly min: Value;
  readonly max: Value;
  readonly by: ChangedBy;
}

type NumberParameter = ParameterOf<"number", number>;
type DurationParameter = ParameterOf<"duration", Duration>;

/** The kind of proposal that changes a parameter, or "genesis" if it is fixed. */
type ChangedBy = "params.set" | "fundBps" | "genesis";

const BPS_MAX = 10_000;

function count(
  number: number,
  defaultValue: number,
  [min, max]: readonly [number, number],
  by: ChangedBy = "params.set",
): NumberParameter {
  return { number, unit: "number", defaultValue, min, max, by };
}

function duration(
  number: number,
  defaultValue: bigint,
  [min, max]: readonly [bigint, bigint],
  by: ChangedBy = "params.set",
): DurationParameter {
  const bounds = { min: Duration.of(min), max: Duration.of(max) };
  return { number, unit: "duration", defaultValue: Duration.of(defaultValue), ...bounds, by };
}

/** How long consensus remembers a transaction. A transaction valid for longer could run twice. */
export const TIMESTAMP_TTL: Duration = Duration.of(5n * MINUTE);

/** L-9: the length of the sliding window over which quotas are counted. */
export const QUOTA_PERIOD: Duration = Duration.of(20n * SECOND);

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

export const PARAMETERS = {
  // Transactions: 1 to 19.
  /** The maximum time from a transaction's `at` to its `validUntil`. */
  window: duration(1, 4n * MINUTE, [10n * SECOND, 4n * MINUTE]),
  /** How far a sender's clock may be ahead of consensus time. */
  skew: duration(2, 30n * SECOND, [SECOND, 30n * SECOND]),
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
  /** L-54: a longer gap between two blocks is an outage. An idle chain makes a block every minute. */
  outageGap: duration(19, 5n * MINUTE, [3n * MINUTE, 36_500n * DAY], "genesis"),
  // Identity: 20 to 39.
  rotationObjection: duration(20, 72n * HOUR, [HOUR, 30n * DAY]),
  suspensionTerm: duration(21, 30n * DAY, [DAY, 90n * DAY]),
  recoveryKeyDelay: duration(22, 72n * HOUR, [HOUR, 30n * DAY]),
  recoveryDelay: duration(23, 7n * DAY, [DAY, 30n * DAY]),
  recoveryCooldown: duration(25, 30n * DAY, [DAY, 180n * DAY]),
  sessionMax: duration(26, 90n * DAY, [HOUR, 365n * DAY]),
  calibrationMax: duration(27, 730n * DAY, [DAY, 1_460n * DAY]),
  /** I-26: the bytes per day that all customers of one registrar may add, beyond their own allowances. */
  customerBudgetMiB: count(37, 128, [16, STORAGE_LIMIT_MIB_MAX]),
  /** I-27: the total size of the files of one registrar's customers. */
  customerStorageMiB: count(38, 102_400, [1, 16_777_216]),
  /** I-16: how many customers one registrar can admit. 0 disables admission. */
  admissionsPerHour: count(39, 10, [0, 100_000]),
  // Certification: 40 to 49.
  programmeMax: duration(40, 730n * DAY, [DAY, 1_460n * DAY]),
  applicationTerm: duration(41, 90n * DAY, [DAY, 365n * DAY]),
  accreditationMax: duration(42, 1_825n * DAY, [DAY, 3_650n * DAY]),
  // Materials: 50 to 59.
  lotWithdrawal: duration(50, 24n * HOUR, [HOUR, 7n * DAY]),
  // Payments: 60 to 79.
  holdMax: duration(60, 730n * DAY, [HOUR, 1_460n * DAY]),
  redemptionTerm: duration(61, 5n * DAY, [DAY, 30n * DAY]),
  attestationMax: duration(62, 90n * DAY, [DAY, 365n * DAY]),
  fundBps: count(63, 150, [0, 2_000], "fundBps"),
  // Designs and drawn arbiters: 80 to 89.
  claimTerm: duration(80, 30n * DAY, [DAY, 90n * DAY]),
  contestTerm: duration(81, 30n * DAY, [DAY, 90n * DAY]),
  contestBond: count(82, 1_000, [1, 1_000_000_000]),
  appealTerm: duration(83, 14n * DAY, [DAY, 60n * DAY]),
  /** AR-1: the time from filing a case to drawing its arbiter. */
  caseAnswerTerm: duration(84, 3n * DAY, [HOUR, 30n * DAY]),
  drawRejectionTerm: duration(85, 3n * DAY, [DAY, 30n * DAY]),
  // Orders and RFQs: 90 to 119.
  deadlineMax: duration(90, 730n * DAY, [DAY, 1_460n * DAY]),
  windowMin: duration(91, 48n * HOUR, [HOUR, 7n * DAY]),
  windowMax: duration(92, 30n * DAY, [7n * DAY, 90n * DAY]),
  rulingTerm: duration(93, 14n * DAY, [DAY, 60n * DAY]),
  settlementDelay: duration(94, 72n * HOUR, [HOUR, 14n * DAY]),
  lateBpsMax: count(95, BPS_MAX, [0, BPS_MAX]),
  revealMin: duration(96, 10n * MINUTE, [MINUTE, DAY]),
  /** how long after accepting a rate-card order its maker can leave it. */
  fileCheckTerm: duration(97, DAY, [HOUR, 7n * DAY]),
  // Service contracts: 260 to 279.
  contractPeriodMin: duration(260, DAY, [HOUR, 30n * DAY]),
  contractTermMax: duration(261, 3_660n * DAY, [30n * DAY, 10_980n * DAY]),
  /** How long the customer has to return the unit, and then the provider to dispute the return. */
  contractReturnTerm: duration(262, 7n * DAY, [DAY, 60n * DAY]),
  /** The greatest age of the readings with which a contract starts and ends. */
  contractReadingAge: duration(263, HOUR, [MINUTE, 7n * DAY]),
  // Finance: 280 to 299.
  paymentPeriodMax: duration(280, 365n * DAY, [DAY, 730n * DAY]),
  /** The time to pay an invoice for recourse or for the shortfall of an advance. */
  repaymentTerm: duration(281, 14n * DAY, [DAY, 90n * DAY]),
  recourseTerm: duration(282, 90n * DAY, [7n * DAY, 365n * DAY]),
  // Seals: 120 to 129.
  proofAge: duration(120, 5n * MINUTE, [MINUTE, 5n * MINUTE]),
  caseTerm: duration(121, 14n * DAY, [DAY, 60n * DAY]),
  reportBond: count(122, 1_000, [0, Number.MAX_SAFE_INTEGER]),
  // Remanufacture and warranties: 240 to 259.
  /** RM-2: the full warranty term of a version whose service plan has none. */
  defaultWarranty: duration(240, 365n * DAY, [DAY, 3_650n * DAY]),
  coreReviewTerm: duration(241, 30n * DAY, [DAY, 90n * DAY]),
  claimAnswerTerm: duration(242, 14n * DAY, [DAY, 60n * DAY]),
  claimReviewTerm: duration(243, 30n * DAY, [DAY, 90n * DAY]),
  /** RM-10: the arbiter's fee under an original warranty, in minor units of the version's currency. */
  warrantyFee: count(244, 500, [1, 1_000_000_000]),
  // Reputation: 130 to 139.
  reputationMinValue: count(130, 100, [0, Number.MAX_SAFE_INTEGER]),
  // Governance: 140 to 159.
  proposalTerm: duration(140, 14n * DAY, [HOUR, 90n * DAY]),
  parametersDelay: duration(141, 7n * DAY, [HOUR, 30n * DAY]),
  roleDelay: duration(142, DAY, [HOUR, 30n * DAY]),
  versionDelay: duration(143, 7n * DAY, [7n * DAY, 60n * DAY]),
  fundDelay: duration(144, 3n * DAY, [DAY, 30n * DAY]),
  // Files: 160 to 169.
  storageQuotaMiB: count(160, 10_240, [1, 1_048_576]),
  /** F-12: the time in which a customer must upload a file. */
  uploadTerm: duration(169, DAY, [HOUR, 30n * DAY]),
  challengeTerm: duration(161, 72n * HOUR, [HOUR, 30n * DAY]),
  // Telemetry: 500 to 509.
  /** F-9: how much of its owner's storage quota one machine can use. */
  machineStorageMiB: count(500, 1_024, [1, 1_048_576]),
  // Channels: 400 to 419.
  anchorTimeoutMin: duration(400, HOUR, [MINUTE, 30n * DAY]),
  /** How long a channel has to anchor a recent block after a member requests its closure. */
  channelGrace: duration(401, 3n * DAY, [HOUR, 30n * DAY]),
  /** How long only the members of a closed channel can divide its pool. */
  payoutAgreementTerm: duration(402, 14n * DAY, [DAY, 90n * DAY]),
  /** The latest deadline of a deposit or withdrawal. */
  transferTermMax: duration(403, 7n * DAY, [HOUR, 30n * DAY]),
} as const satisfies Readonly<Record<string, NumberParameter | DurationParameter>>;

export type ParameterName = keyof typeof PARAMETERS;
export type ParameterValue<Name extends ParameterName> = (typeof PARAMETERS)[Name] extends DurationParameter
  ? Duration
  : number;
export type DurationName = {
  [N in ParameterName]: ParameterValue<N> extends Duration ? N : never;
}[ParameterName];
export type Parameter = NumberParameter | DurationParameter;

export const PARAMETER_NAMES: readonly ParameterName[] = Object.keys(PARAMETERS).filter(isParameterName);

export function isParameterName(name: string): name is ParameterName {
  return Object.hasOwn(PARAMETERS, name);
}

export function parameterOf(name: ParameterName): Parameter {
  return PARAMETERS[name];
}

export const parameterValueSchema = variant({
  number: [1, { value: countSchema }],
  duration: [2, { value: Duration.schema }],
});
export type StoredParameter = ValueOf<typeof parameterValueSchema>;

/** Keyed by parameter number. A parameter without an entry has its default value. */
export const parameters = keyspace(
  "parameters",
  ENGINE_KEYSPACES.parameters,
  integer(1, 65_535),
  parameterValueSchema,
  "public",
);

/**
 * L-39: the periods that a participant may have to wait out before something takes effect. Every other duration
 * is an upper limit, which nobody needs to wait for.
 */
export const WAITING_PERIODS: readonly DurationName[] = [
  "rotationObjection",
  "fileCheckTerm",
  "suspensionTerm",
  "recoveryKeyDelay",
  "recoveryDelay",
  "recoveryCooldown",
  "applicationTerm",
  "redemptionTerm",
  "contestTerm",
  "appealTerm",
  "caseAnswerTerm",
  "drawRejectionTerm",
  "windowMin",
  "rulingTerm",
  "settlementDelay",
  "revealMin",
  "contractPeriodMin",
  "contractReturnTerm",
  "caseTerm",
  "coreReviewTerm",
  "claimAnswerTerm",
  "claimReviewTerm",
  "parametersDelay",
  "roleDelay",
  "versionDelay",
  "fundDelay",
  "challengeTerm",
  "uploadTerm",
  "anchorTimeoutMin",
  "channelGrace",
  "payoutAgreementTerm",
];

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
export function parameterMin(name: ParameterName, isFast: boolean): number | Duration {
  return isFast && WAITING_PERIODS.some((it) => it === name) ? FAST_PERIOD_MIN : parameterOf(name).min;
}

/** Whether the value has the parameter's unit and is within its bounds. */
export function isParameterValue(name: ParameterName, stored: StoredParameter, isFast = false): boolean {
  const { unit, max } = parameterOf(name);
  return stored.kind === unit && stored.value >= parameterMin(name, isFast) && stored.value <= max;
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
