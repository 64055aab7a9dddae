export * from "./batches.ts";
export * from "./index.ts";
export * from "./inspections.ts";
export * from "./job-finish.ts";
export { readLotLines, stockLots } from "./job-lots.ts";
export { materialKindsOf } from "./job-materials.ts";
export { requireUsableMaterial, unacknowledgedRecalls } from "./lot-recalls.ts";
export * from "./lots.ts";
export * from "./machines.ts";
export * from "./order-production.ts";
export * from "./pieces.ts";
export * from "./reads.ts";
export * from "./serials.ts";
export * from "./supply-chain.ts";
export * from "./supply-chain-groups.ts";
export {
  findTraceStart,
  skipImplicitJobs,
  TRACE_EDGES_DEFAULT,
  type Trace,
  type TraceOptions,
  traceGoods,
} from "./trace.ts";
