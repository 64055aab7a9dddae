/** The parts of `touchmark node load` that the benchmarks share. */
export { type Request, runLoad, type Sample, sendOnSchedule } from "./load-run.ts";
export { Manufacturing } from "./manufacturing.ts";
export {
  DEFAULT_ORDER,
  type ManufacturingOptions,
  type ManufacturingPlan,
  ManufacturingSetup,
  PART_ROLES,
  type Part,
  setUpManufacturing,
} from "./manufacturing-setup.ts";
export { Measurements } from "./measurements.ts";
export { NODE_STAGES, parseMetrics } from "./node-metrics.ts";
export { newOrderSteps, type Step, type Steps } from "./order-steps.ts";
export { type Stage, steadyStage } from "./schedule.ts";
export { builderOf, chooseIndex } from "./workload.ts";
