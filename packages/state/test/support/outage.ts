import { type AppliedBlock, parameters } from "@touchmark/engine";
import { PARAMETERS } from "../../src/records/all.ts";
import type { Ledger } from "./ledger.ts";

const { number, defaultValue, max } = PARAMETERS.outageGap;

/** L-54: runs blocks with the default `outageGap`. In any other block, a test can skip days without an outage. */
export function withOutages<T>(ledger: Ledger, run: () => T): T {
  ledger.plant(parameters, number, { kind: "duration", value: defaultValue });
  const result = run();
  ledger.plant(parameters, number, { kind: "duration", value: max });
  return result;
}

/** The chain stops for this long, and resumes with an empty block. */
export function outage(ledger: Ledger, duration: bigint): AppliedBlock {
  return withOutages(ledger, () => ledger.wait(duration));
}
