/**
 * A deterministic simulator that runs a whole cluster in one process from one seed. README.md describes the
 * directories.
 */
export { ADVERSARIES } from "./adversaries/registry.ts";
export { type CurvePoint, capacityCurve } from "./capacity/curve.ts";
export { type LoadSetup, TRANSFER_BYTES } from "./capacity/load.ts";
export { type Calibration, type Peak, predictPeak } from "./capacity/prediction.ts";
export { PROPERTY_NAMES, type PropertyName } from "./checker/property.ts";
export { BRIEF_CASES, CASES } from "./explore/cases.ts";
export { type Exploration, explore } from "./explore/explore.ts";
export { executedOf, speculatedOf } from "./explore/instant-host.ts";
export { type Leader, measureProtocol, orderPairsUnderAttack } from "./fairness/fairness.ts";
export type { Measurement } from "./fairness/measurements.ts";
export type { OrderedPair } from "./fairness/pairs.ts";
export {
  absentValidators,
  type Conditions,
  type Delays,
  defaultJitter,
  healthyValidators,
  type Outage,
  type PairsOptions,
  pairGapMax,
  startOfPair,
  TRANSACTION_BYTES,
} from "./fairness/plans.ts";
export { measureRecovery } from "./fairness/recovery.ts";
export { quietPlan } from "./plan/plan.ts";
export {
  FORGET_AT_EXPIRY,
  JOINER_LANE_RESET,
  MEDIAN_TIMESTAMP,
  ORDER_AFTER_EXPIRY,
  PLANTED_FAULTS,
  TIME_BEFORE_TIMER,
} from "./planted-faults/planted-faults.ts";
export { Timeline } from "./report/timeline.ts";
export { Tracer } from "./report/trace.ts";
export { Cluster } from "./run/cluster.ts";
export { addCounts, NO_COUNTS } from "./run/counts.ts";
export { DEFAULT_PROTOCOL, PROTOCOLS, type Protocol, type RunViolation, TOUCHMARK } from "./run/run.ts";
export { parseScenario } from "./scenario/parse.ts";
export { runScenario } from "./scenario/run.ts";
export { ScenarioError } from "./scenario/tokens.ts";
export { RARE_STATES } from "./search/protocol-states.ts";
export { type RandomRun, runSeed, Search, type SearchOptions } from "./search/search.ts";
export { maxFaulty } from "./search/set-changes.ts";
export { shrink } from "./search/shrink.ts";
export { SimSignatures } from "./world/crypto.ts";
export { MemoryArchive } from "./world/memory-archive.ts";
export type { Costs, Hardware } from "./world/resources.ts";
export { MILLIS, RUN_EPOCH, SECONDS } from "./world/time.ts";
