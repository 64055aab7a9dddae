import { setFlagsFromString } from "node:v8";

/** Semi-space size of each worker thread, in MiB. V8's default is four times as large. */
const SEMI_SPACE_MIB = 4;
/** Heap growth that triggers the next full garbage collection. V8's default allows fourfold growth. */
const GROWTH_PERCENT = 50;

/** N-130: limits V8's heap growth. Call it before starting any worker thread. */
export function limitHeapGrowth(): void {
  setFlagsFromString(`--max-semi-space-size=${SEMI_SPACE_MIB}`);
  setFlagsFromString(`--heap-growing-percent=${GROWTH_PERCENT}`);
}
