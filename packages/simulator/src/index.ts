/**
 * A deterministic simulator that runs a whole cluster in one process from one seed. README.md describes the
 * directories.
 */
export { ADVERSARIES } from "./adversaries/registry.ts";
export { PROPERTY_NAMES } from "./checker/property.ts";
export { BRIEF_CASES, CASES } from "./explore/cases.ts";
export { type Exploration, explore } from "./explore/explore.ts";
export { executedOf, speculatedOf } from "./explore/instant-host.ts";
export { type Leader, measureProtocol, orderPairsUnderAttack } from "./fairness/fairness.ts";
export type { Measurement } from "./fairness/measurements.ts";
export type { OrderedPair } from "./fairness/pairs.ts";
export { NETWORKS } from "./fairness/plans.ts";
export { type Fault, type Plan, type QuietPlanOptions, quietPlan, type Submission } from "./plan/plan.ts";
export {
  FORGET_AT_EXPIRY,
  type HostBehaviour,
  JOINER_LANE_RESET,
  MEDIAN_TIMESTAMP,
  ORDER_AFTER_EXPIRY,
  PLANTED_FAULTS,
  type PlantedFault,
  TIME_BEFORE_TIMER,
} from "./planted-faults/planted-faults.ts";
export { Timeline } from "./report/timeline.ts";
export { eventToText, Tracer } from "./report/trace.ts";
export { Cluster, type ClusterSetup } from "./run/cluster.ts";
export { addCounts, NO_COUNTS, type RunCounts } from "./run/counts.ts";
export {
  DEFAULT_PROTOCOL,
  PROTOCOLS,
  type Protocol,
  type RunOptions,
  type RunResult,
  type RunViolation,
  runPlan,
  TOUCHMARK,
} from "./run/run.ts";
export { parseScenario } from "./scenario/parse.ts";
export { runScenario } from "./scenario/run.ts";
export type { Scenario } from "./scenario/scenario.ts";
export { ScenarioError } from "./scenario/tokens.ts";
export { RARE_STATES } from "./search/protocol-states.ts";
export { type RandomRun, runSeed, Search, type SearchOptions } from "./search/search.ts";
export { shrink } from "./search/shrink.ts";
export type { Adversary, AdversaryContext, CreateAdversary } from "./world/adversary.ts";
export { SimSignatures } from "./world/crypto.ts";
export { NO_HOST, type RunEvent, type RunListener } from "./world/events.ts";
export type { CreateReplica, Host } from "./world/host.ts";
export { MemoryArchive } from "./world/memory-archive.ts";
export { RUN_EPOCH, type SimTime, toNanos } from "./world/time.ts";
