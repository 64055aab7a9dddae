import { expect, test } from "vitest";
import {
  FAULT_KINDS,
  type Fault,
  faultNeedsRestart,
  mustMakeProgress,
  outageNeedsRestart,
  type Plan,
  planOf,
  quorumSize,
  targetsOf,
} from "./plan.ts";

const seedsUpTo = (last: number) => Array.from({ length: last }, (_, i) => i + 1);

test("a seed always gives the same plan, and another seed a different one", () => {
  expect(planOf(7)).toEqual(planOf(7));
  expect(planOf(7).rounds).not.toEqual(planOf(12).rounds);
});

test("seeds 1 to 30 have each fault at least six times, every network size, and rounds without a quorum", () => {
  const plans = seedsUpTo(30).map((it) => planOf(it));
  const rounds = plans.flatMap((it) => it.rounds);
  const kinds = rounds.flatMap(({ faults, down }) => [
    ...faults.map((it) => it.kind),
    ...down.slice(0, 1).map(() => "outage"),
  ]);
  kinds.push(...plans.filter((it) => it.splitting.length > 0).map(() => "split"));
  expect(FAULT_KINDS.filter((kind) => kinds.filter((it) => it === kind).length < 6)).toEqual([]);
  expect(new Set(plans.map((it) => it.validators.length))).toEqual(new Set([4, 5, 6, 7]));
  expect(rounds.filter((it) => !mustMakeProgress(it, "main")).length).toBeGreaterThan(20);
});

test("seeds 1 to 30 have partitions and pauses that outlast the ping timeout while a chain may be stopped", () => {
  const rounds = seedsUpTo(30).flatMap((it) => planOf(it).rounds);
  const faults = rounds
    .filter((it) => !mustMakeProgress(it, "main") || !mustMakeProgress(it, "channel"))
    .flatMap((it) => it.faults);
  const long = faults.filter((it) => "durationMs" in it && it.durationMs > 20_000);
  expect(new Set(long.map((it) => it.kind))).toEqual(new Set(["partition", "pause"]));
});

test("in seeds 1 to 30, one lost disk is restored from a backup, and another is not", () => {
  const faults = seedsUpTo(30).flatMap((seed) => planOf(seed).rounds.flatMap((it) => it.faults));
  const backups = faults.flatMap((it) => (it.kind === "lost-disk" ? it.hasBackup : []));
  expect(new Set(backups)).toEqual(new Set([true, false]));
});

/** Whether the chain needs a returning validator, while the set that it last knew has no quorum. */
function needsOutdatedValidator({ rounds }: Plan): boolean {
  return rounds.some(({ sets, down }, i) => {
    const missed = rounds[i - 1];
    if (missed === undefined) return false;
    const running = sets.main.filter((it) => !down.includes(it));
    const known = running.filter((it) => missed.sets.main.includes(it));
    return (
      running.length - missed.down.length < quorumSize(sets.main.length) &&
      known.length < quorumSize(missed.sets.main.length)
    );
  });
}

test("in at least a tenth of the seeds, the chain depends on a validator that has missed a change of the set", () => {
  expect(seedsUpTo(200).filter((it) => needsOutdatedValidator(planOf(it))).length).toBeGreaterThanOrEqual(20);
});

const MAIN = { chain: "main", afterMs: 0 } as const;
const kill = (...nodes: string[]): Fault => ({ ...MAIN, kind: "kill", nodes, durationMs: 1 });

test.each<readonly [string, boolean, number, string[], Fault[]]>([
  ["3 of 4 validators and no follower", true, 4, [], [kill("v1", "f1")]],
  ["2 of 4 validators", false, 4, ["v1"], [kill("v2")]],
  ["4 of 6 validators", false, 6, ["v1"], [kill("v2")]],
  ["5 of 7 validators", true, 7, ["v1"], [kill("v2")]],
  [
    "5 of 7 validators, one of which leaves",
    false,
    7,
    ["v1"],
    [kill("v2"), { ...MAIN, kind: "remove-validator", node: "v3" }],
  ],
  [
    "3 of 4 validators, one of which changes its key",
    true,
    4,
    ["v1"],
    [{ ...MAIN, kind: "rotate-key", node: "v2", successor: "s1" }],
  ],
  [
    "3 of 4 validators, one of which loses its disk",
    false,
    4,
    ["v1"],
    [{ ...MAIN, kind: "lost-disk", node: "v2", newKey: "new", hasBackup: false }],
  ],
])("with %s, progress is required: %s", (_, isRequired, size, down, faults) => {
  const round = {
    sets: { main: seedsUpTo(size).map((it) => `v${it}`), channel: ["c1", "c2"] },
    down,
    faults,
  };
  expect(mustMakeProgress(round, "main")).toBe(isRequired);
  expect(mustMakeProgress(round, "main", [])).toBe(true);
  expect(mustMakeProgress(round, "channel")).toBe(true);
});

test("a long plan stays within what the network must survive", () => {
  for (const seed of seedsUpTo(100)) {
    const plan = planOf(seed, 40);
    const validators = new Set(plan.validators);
    expect(plan.rounds.flatMap((it) => it.faults)).toHaveLength(40);
    for (const { faults, down } of plan.rounds) {
      const running = [...validators, ...plan.followers, ...plan.channelValidators].filter(
        (it) => !down.includes(it),
      );
      const targets = faults.filter((it) => it.kind !== "add-validator").flatMap(targetsOf);
      expect(targets.filter((it) => !running.includes(it))).toEqual([]);
      expect(new Set(targets).size).toBe(targets.length);
      expect(faults.filter((it) => "nodes" in it && it.nodes.length === 0)).toEqual([]);
      const wrongClocks = faults.filter((it) => it.kind === "clock").flatMap(targetsOf);
      expect(wrongClocks.filter((it) => validators.has(it)).length).toBeLessThanOrEqual(1);
      expect(faults.filter((it) => !("durationMs" in it)).length).toBeLessThanOrEqual(1);
      for (const fault of faults) {
        if (fault.kind === "remove-validator" || fault.kind === "rotate-key") validators.delete(fault.node);
        if (fault.kind === "add-validator") validators.add(fault.node);
        if (fault.kind === "rotate-key") validators.add(fault.successor);
      }
      const erased = faults.filter((it) => it.kind === "lost-disk").length;
      expect(validators.size - down.length - erased).toBeGreaterThanOrEqual(quorumSize(validators.size));
      expect([4, 5, 6, 7]).toContain(validators.size);
    }
  }
});

test("a recovery needs a restart only if the other validators are no quorum", () => {
  const crash = kill("v1");
  const pause: Fault = { ...MAIN, kind: "pause", nodes: ["v2"], durationMs: 1 };
  const round = { faults: [crash, pause], sets: { main: ["v1", "v2", "v3", "v4"], channel: [] }, down: [] };
  const withOutage = { ...round, down: ["v4"] };

  expect(faultNeedsRestart(round, "main", { active: [pause], ended: [crash] })).toBe(true);
  expect(faultNeedsRestart(round, "main", { active: [], ended: [crash, pause] })).toBe(false);
  expect(faultNeedsRestart(withOutage, "main", { active: [], ended: [crash, pause] })).toBe(true);
  expect(faultNeedsRestart(withOutage, "main", { active: [], ended: [pause] })).toBe(false);

  expect(outageNeedsRestart(withOutage, ["v3"])).toBe(true);
  expect(outageNeedsRestart(withOutage, [])).toBe(false);
  expect(outageNeedsRestart(round, ["v3"])).toBe(false);
});
