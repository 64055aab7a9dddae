import { Duration, SECOND } from "@touchmark/core";
import { PARAMETERS, type Proposal } from "@touchmark/state";
import { expect, test } from "vitest";
import { describeSettingDelay } from "../../src/domains/governance/proposal-text.ts";

test("E-10 a proposal says that a consensus setting applies later than its execution", () => {
  const value = { kind: "duration", value: Duration.of(SECOND) } as const;
  const delayOf = (parameter: number, status: Proposal["status"]) =>
    describeSettingDelay({ action: { kind: "params.set", parameter, value }, status });
  expect(delayOf(PARAMETERS.viewTimeout.number, "PASSED")).toContain("five blocks");
  expect(delayOf(PARAMETERS.viewTimeout.number, "REJECTED")).toBeUndefined();
  expect(delayOf(PARAMETERS.holdMax.number, "PASSED")).toBeUndefined();
});
