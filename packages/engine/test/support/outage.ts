import { type AppliedBlock, CHAIN_PARAMETERS, parameters } from "@touchmark/engine";
import type { TestChain } from "./chain.ts";

const { number, defaultValue, max } = CHAIN_PARAMETERS.outageGap;

/** L-54: runs blocks with the default `outageGap`. In any other block, a test can skip days without an outage. */
export function withOutages<T>(ledger: TestChain, run: () => T): T {
  ledger.plant(parameters, number, { kind: "duration", value: defaultValue });
  const result = run();
  ledger.plant(parameters, number, { kind: "duration", value: max });
  return result;
}

/** The chain stops for this long, and resumes with an empty block. */
export function outage(ledger: TestChain, duration: bigint): AppliedBlock {
  return withOutages(ledger, () => ledger.wait(duration));
}
