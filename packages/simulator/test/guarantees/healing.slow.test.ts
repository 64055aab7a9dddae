import { Replica } from "@touchmark/consensus";
import { expect, test } from "vitest";
import { type Plan, quietPlan } from "../../src/plan/plan.ts";
import { runPlan } from "../../src/run/run.ts";
import type { CreateReplica } from "../../src/world/host.ts";
import { MILLIS, SECONDS, toDuration } from "../../src/world/time.ts";
import { touchmark } from "./plans.ts";

/** The first leader crashes just before healing, and clients keep submitting. */
const PLAN: Plan = {
  ...quietPlan({ seed: 1, validators: 4 }),
  faults: [{ kind: "crash", hosts: [0], at: 900 * MILLIS }],
  healedAt: SECONDS,
  deadline: 60 * SECONDS,
};

/** Replicas that ignore NEW-VIEW up to `view`, as if those leaders were faulty. */
function ignoreNewViewsUpTo(view: number): CreateReplica {
  return (config, rules) => {
    const replica = new Replica(config, rules);
    return {
      step: (input) => {
        const isIgnored =
          input.kind === "message" && input.message.kind === "newView" && input.message.view <= view;
        return isIgnored ? [] : replica.step(input);
      },
    };
  };
}

function violationsOf(view: number, plan = PLAN): readonly string[] {
  const protocol = { ...touchmark, createReplica: ignoreNewViewsUpTo(view) };
  return runPlan(plan, { protocol }).violations.map(({ property, detail }) => `${property}: ${detail}`);
}

// The bound is f + 2 = 3: the view in progress, one per faulty leader, and the one that succeeds.
test.each([0, 1, 2])("P-5 recovering after %i ignored views satisfies progress", (view) => {
  expect(violationsOf(view)).toEqual([]);
});

test("P-5 needing more than f + 2 views violates progress, even if the cluster then recovers", () => {
  // View 4 belongs to the crashed leader.
  expect(violationsOf(3)).toContainEqual(expect.stringContaining("progress: 5 views failed after healing"));
});

test("P-5 a cluster that never recovers is also reported for its undelivered transactions", () => {
  const violations = violationsOf(Number.POSITIVE_INFINITY);
  expect(violations).toContainEqual(expect.stringContaining("views failed after healing"));
  expect(violations).toContainEqual(
    expect.stringMatching(/^progress: transaction .* was due at host 1 .* never$/),
  );
});

test("O-2, O-4 a cluster that never recovers is reported even if all transactions expire within a second", () => {
  const [short, long] = [toDuration(100 * MILLIS), toDuration(2 * SECONDS)];
  const params = { ...PLAN.params, minValidity: short, ttl: long, inclusionDelayMax: long };
  const submissions = PLAN.submissions.map((it) => ({ ...it, validFor: SECONDS }));
  const violations = violationsOf(Number.POSITIVE_INFINITY, { ...PLAN, params, submissions });
  expect(violations).not.toContainEqual(expect.stringContaining("was due at host"));
  expect(violations).toContainEqual(
    expect.stringMatching(
      /^progress: no height above \d+ was delivered from .*, although transaction .* was in all lanes$/,
    ),
  );
  expect(violations).toContainEqual(
    expect.stringMatching(/no height above \d+ was delivered after healing$/),
  );
});
