import { expect, test } from "vitest";
import { EVENTFUL_SEED, simulate } from "./quint.ts";
import { type AgreementState, replayAgreement } from "./replay-agreement.ts";
import { type OrderState, replayOrder } from "./replay-order.ts";

test("P-1, P-4, P-7, P-11 real replicas follow 24 traces of agreement.qnt", async () => {
  const { isSafe, traces } = await simulate<AgreementState>("agreement.qnt", {
    seed: 1,
    traces: 24,
    steps: 150,
  });
  expect([isSafe, traces.length]).toEqual([true, 24]);
  for (const trace of traces) replayAgreement(trace);
});

test("C-2, O-1 a real replica follows 10 traces of order.qnt", async () => {
  const { isSafe, traces } = await simulate<OrderState>("order.qnt", { seed: 1, traces: 10, steps: 25 });
  expect([isSafe, traces.length]).toEqual([true, 10]);
  for (const trace of traces) replayOrder(trace);
});

test.each([
  ["S-7", "clock.qnt", 30],
  ["M-5", "epochs.qnt", 80],
  ["K-4", "recovery.qnt", 120],
])("%s the invariant of %s holds in 30 traces", async (_, name, steps) => {
  expect((await simulate(name, { seed: 1, traces: 30, steps })).isSafe).toBe(true);
});

test.each([
  ["P-4", "agreement.qnt", EVENTFUL_SEED, 150, [" and r.followsChoice(p)", ""]],
  ["P-11", "agreement.qnt", 1, 150, ["r.finals).map(p => p.cut)", "r.finals.map(p => p.cut))"]],
  ["M-5", "epochs.qnt", 0x4dff, 80, ["v.final.union(v.lock).forall", "v.lock.forall"]],
  ["S-7", "clock.qnt", 1, 30, ["    isConfirmed.get(v),\n", ""]],
  ["K-4", "recovery.qnt", 1, 120, [" and isUnlocked(vote)", ""]],
] as const)("%s an invariant of %s fails without the rule", async (_, name, seed, steps, change) => {
  expect((await simulate(name, { seed, traces: 300, steps, change })).isSafe).toBe(false);
});
