import { join } from "node:path";
import { expect, test } from "vitest";
import { mutateOne, sim } from "./run-sim.ts";

test("1,000 runs violate no property, and reach every rare state and adversary", () => {
  const { status, stdout, stderr } = sim("--seeds", "1000", "--jobs", "2", "--json");
  expect(status, stderr).toBe(0);
  const { rareStates, attacks } = JSON.parse(stdout);
  expect(Object.entries({ ...rareStates, ...attacks }).filter(([, count]) => count === 0)).toEqual([]);
});

test.each([
  [
    "agreement/voting.ts",
    "!equalBytes(chosen, proposal.digest)",
    "!equalBytes(open.digest, proposal.digest)",
  ],
  ["replica/restore.ts", "viewActive = false", "viewActive = true"],
  ["replica/restore.ts", "preparedIn = message.view", "preparedIn ??= message.view"],
  ["order/ranking.ts", "this.remove(this.timestampOfLane[lane] ?? NO_TIMESTAMP);", "continue;"],
  ["intake/carriers.ts", "record.carriers.includes(lane)", "false"],
  ["agreement/complaints.ts", "complaint.height === highestFinalHeight", "false"],
  ["order/order-engine.ts", "sightings.freeUpTo(lane, ignoredUpTo, entries);", ";"],
  [
    "order/remembered.ts",
    "const until = this.rules.rememberedUntil(latest, this.ttl);",
    "const until = latest;",
  ],
  ["order/extender.ts", "this.cursor.sightings.countBetween(lane, before, after)", "0"],
  ["replica/replica.ts", "complaint !== undefined ||", "false ||"],
  ["order/sighting-pool.ts", "while (this.olderOf(newer) !== at)", "if (this.olderOf(newer) !== at)"],
  ["order/remembered.ts", "maxTime(last.until, this.untilOf(added))", "this.untilOf(added)"],
])("random search finds a bug in %s: %s", (file, original, replacement) => {
  expect(mutateOne(file, original, replacement, 1_800)).toContain("found 1 of 1");
});

test("the Tendermint example violates no property in 12 runs", () => {
  const example = join(import.meta.dirname, "../../examples/consensus-fork/src/index.ts");
  const { status, stderr } = sim("--protocol", example, "--seeds", "12", "--jobs", "1");
  expect(status, stderr).toBe(0);
});

test("a harmless change is reported as a survivor", () => {
  expect(mutateOne("replica/restore.ts", "lanes.version++", "lanes.version += 1", 5)).toMatch(/^survived/);
});
