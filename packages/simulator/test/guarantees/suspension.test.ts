import { type Block, Replica } from "@touchmark/consensus";
import { bytesToKey, must } from "@touchmark/core";
import { describe, expect, test } from "vitest";
import { sampleSize } from "../../../../test/support/sample-size.ts";
import { type Plan, quietPlan } from "../../src/plan/plan.ts";
import { Cluster } from "../../src/run/cluster.ts";
import { PROTOCOLS, runPlan } from "../../src/run/run.ts";
import type { RunListener } from "../../src/world/events.ts";

const BYZANTINE = 1;

/** A fault-free plan in which host 1 equivocates on its lane. */
function byzantinePlan(seed: number, validators: number): Plan {
  const plan = quietPlan({ seed, validators, transactions: 60 });
  const hosts = plan.hosts.map((it, number) =>
    number === BYZANTINE ? { ...it, adversary: "equivocating-lane" } : it,
  );
  return { ...plan, hosts };
}

/** Records the suspension height and the blocks that host 0 delivers. */
class SuspensionRecorder implements RunListener {
  readonly kinds = new Set(["executed", "delivered"] as const);
  /** The first height at which the state has the validator suspended. */
  suspendedAt: number | undefined;
  readonly blocks = new Map<number, Block>();
  private readonly accused: string;

  constructor(accused: Uint8Array) {
    this.accused = bytesToKey(accused);
  }

  observe(event: Parameters<RunListener["observe"]>[0]): void {
    if (event.kind === "delivered" && event.host === 0) this.blocks.set(event.block.height, event.block);
    if (event.kind !== "executed" || this.suspendedAt !== undefined) return;
    const { suspended, suspends, height } = event.executed;
    if (!suspended.some((key) => bytesToKey(key) === this.accused)) return;
    expect(suspends).toBe(true);
    this.suspendedAt = height;
  }
}

describe("an equivocating lane", () => {
  test.each(
    sampleSize({
      quick: [{ seed: 1, n: 4 }],
      full: [
        { seed: 1, n: 4 },
        { seed: 2, n: 4 },
        { seed: 3, n: 7 },
      ],
    }),
  )(
    "S-5, E-1 is suspended, stops advancing in the next epoch, and the chain continues (seed $seed, n = $n)",
    ({ seed, n }) => {
      const plan = byzantinePlan(seed, n);
      const protocol = must(PROTOCOLS.get("touchmark"), "protocol");
      const world = new Cluster({ plan, createReplica: (config, rules) => new Replica(config, rules) }).world;
      const recorder = new SuspensionRecorder(world.keyAt(BYZANTINE));
      const { violations } = runPlan(plan, { protocol, listeners: [recorder] });
      expect(violations).toEqual([]);
      const suspendedAt = must(recorder.suspendedAt, "the height of the suspension");
      const last = suspendedAt + plan.params.window;
      const tipAt = (height: number) =>
        must(recorder.blocks.get(height), "block").cut.tips[BYZANTINE]?.seq ?? -1;
      expect([recorder.blocks.get(last)?.epoch, recorder.blocks.get(last + 1)?.epoch]).toEqual([0, 1]);
      const heights = [...recorder.blocks.keys()].filter((height) => height > last);
      expect(heights.length).toBeGreaterThan(5);
      for (const height of heights) expect(tipAt(height)).toBe(tipAt(last));
      // Transactions are still ordered without the suspended lane.
      const ordered = heights.reduce(
        (sum, it) => sum + (recorder.blocks.get(it)?.transactions.length ?? 0),
        0,
      );
      expect(ordered).toBeGreaterThan(5);
    },
  );
});
