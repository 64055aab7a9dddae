export * from "../trade/order-production.ts";
export * from "./batches.ts";
export * from "./index.ts";
export * from "./inspections.ts";
export * from "./job-finish.ts";
export { findOpenLots, readLotLines, stockLots } from "./job-lots.ts";
export { byExpiryThenAge, materialKindsOf } from "./job-materials.ts";
export { planJob } from "./job-plans.ts";
export { isLotMarked, requireUsableMaterial, unacknowledgedRecalls } from "./lot-recalls.ts";
export * from "./lots.ts";
export * from "./machines.ts";
export * from "./pieces.ts";
export * from "./reads.ts";
export * from "./serials.ts";
export { batchStockField, isOpenLot } from "./stock-changes.ts";
export { countedNumberOf, foundNumberOf } from "./stock-count.ts";
export * from "./tracing/supply-chain.ts";
export * from "./tracing/supply-chain-groups.ts";
export { TRACE_EDGES_DEFAULT, type Trace } from "./tracing/trace.ts";
export type { MissingPieces } from "./unaccounted.ts";
export {
  type HeldLot,
  proveBatch,
  readBatches,
  reportedBatchesOf,
  UNCHECKED_WARNING,
} from "./whole-batch.ts";
