import { must } from "@touchmark/core";
import { beforeAll, describe, expect, test } from "vitest";
import { PLANTED_FAULTS } from "../../src/planted-faults/planted-faults.ts";
import { EVENTFUL_SEED, simulate } from "./quint.ts";
import { type AgreementState, replayAgreement } from "./replay-agreement.ts";
import type { ReplayOptions } from "./replay-host.ts";
import { type OrderState, replayOrder } from "./replay-order.ts";

function withFault(name: string): ReplayOptions {
  const { rules, hostBehaviour } = must(PLANTED_FAULTS.get(name), name);
  return { rules, recover: hostBehaviour?.recover };
}

describe("agreement.qnt", () => {
  let traces: readonly (readonly AgreementState[])[];

  beforeAll(async () => {
    const result = await simulate<AgreementState>("agreement.qnt", {
      seed: EVENTFUL_SEED,
      traces: 6,
      steps: 150,
    });
    expect(result.isSafe).toBe(true);
    ({ traces } = result);
  });

  test("P-1, P-4, P-7, P-11 real replicas sign what the specification does, after every kind of step", () => {
    for (const trace of traces) replayAgreement(trace);
    const kinds = [
      "proposal",
      "prepares",
      "commits",
      "finals",
      "timeout",
      "viewChange",
      "newView",
      "restart",
    ];
    expect(traces.flat().map((it) => it.input.kind)).toEqual(expect.arrayContaining(kinds));
  });

  test.each(["unchained-votes", "certificates-not-persisted", "early-final-without-view"])(
    "the replay fails for a replica with %s",
    (name) => {
      expect(() => traces.map((it) => replayAgreement(it, withFault(name)))).toThrow(/after step \d+/);
    },
  );
});

describe("order.qnt", () => {
  test("C-2, O-1 a real replica delivers the specification's order, unless it uses the median timestamp", async () => {
    const { isSafe, traces } = await simulate<OrderState>("order.qnt", { seed: 1, traces: 4, steps: 25 });
    expect(isSafe).toBe(true);
    for (const trace of traces) replayOrder(trace);
    expect(() => traces.map((it) => replayOrder(it, withFault("median-timestamp")))).toThrow(/ordered/);
  });

  test("O-1 an invariant fails if the lowest timestamp decides", async () => {
    const change = ["it < time)) == F", "it < time)) == 0"] as const;
    expect((await simulate("order.qnt", { seed: 1, traces: 100, steps: 25, change })).isSafe).toBe(false);
  });
});

test.each([
  ["S-7", "clock.qnt", 30],
  ["K-4", "recovery.qnt", 120],
])("%s the invariant of %s holds", async (_, name, steps) => {
  expect((await simulate(name, { seed: 1, traces: 10, steps })).isSafe).toBe(true);
});
