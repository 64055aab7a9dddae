import { setFlagsFromString } from "node:v8";

/** In MiB, of each thread but the first; the runtime takes four times as much. */
const YOUNG_MB = 4;
/** Garbage is looked for when a heap has grown by so much since the last time; the runtime would let it be fourfold. */
const GROWTH_PERCENT = 50;

/** N-130: to be called before any thread is started. */
export function keepHeapsSmall(): void {
  setFlagsFromString(`--max-semi-space-size=${YOUNG_MB}`);
  setFlagsFromString(`--heap-growing-percent=${GROWTH_PERCENT}`);
}
