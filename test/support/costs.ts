/** The ledger's test helpers that `pnpm bench costs` uses. */
export { largestInputs } from "../../packages/state/test/costs/fill-lists.ts";
export { largeSamples, storySamples, transferSample } from "../../packages/state/test/costs/samples.ts";
export { type Sample, Trial } from "../../packages/state/test/costs/trial.ts";
