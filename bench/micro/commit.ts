import { join } from "node:path";
import { must, type Prng } from "@touchmark/core";
import { LevelStore } from "@touchmark/node";
import { median } from "@touchmark/report";
import type { Write } from "@touchmark/state";
import type { Bench } from "../figure.ts";
import { RawLevel } from "../raw-level.ts";
import { makeDirectory, removeDirectory } from "../temporary.ts";

/**
 * The cost per transfer of storing a block: two balances, a share of the block record and a receipt, in one
 * synced batch.
 */
const KEY_BYTES = 29;
const VALUE_BYTES = 9;
const WRITES_PER_TRANSFER = 2;
const RECORD_BYTES = 300;

const [FULL_BLOCK, TINY_BLOCK] = [10_000, 50];
const BLOCKS_PER_RUN = 4;
const NS_PER_MS = 1e6;

function drawWrites(prng: Prng, count: number): readonly Write[] {
  const balances = Array.from({ length: WRITES_PER_TRANSFER * count }, () => ({
    key: Uint8Array.of(0, 51, ...prng.bytes(KEY_BYTES - 2)),
    value: prng.bytes(VALUE_BYTES),
  }));
  const record = { key: Uint8Array.of(0, 3, ...prng.bytes(8)), value: prng.bytes(count * RECORD_BYTES) };
  return [...balances, record];
}

export const commitBenches: readonly Bench[] = [
  {
    kinds: [
      { bench: "micro.state.commit", unit: "ns", baselineLabel: "the same synced batch on plain LevelDB" },
    ],
    async run({ prng, plan, isTiny }) {
      const count = isTiny ? TINY_BLOCK : FULL_BLOCK;
      const blocks = Array.from({ length: BLOCKS_PER_RUN }, () => drawWrites(prng, count));
      const directory = makeDirectory();
      const store = await LevelStore.open({ path: join(directory, "store") });
      const raw = await RawLevel.open();
      const [ours, baseline]: [number[], number[]] = [[], []];
      try {
        // Alternate the two. The first round is warm-up.
        for (let i = -BLOCKS_PER_RUN; i < BLOCKS_PER_RUN * plan.runs; i++) {
          const block = must(blocks[(i + BLOCKS_PER_RUN) % BLOCKS_PER_RUN], "a block");
          const startedAt = performance.now();
          store.write(block);
          const elapsedMs = performance.now() - startedAt;
          const baselineMs = await raw.write(block);
          if (i < 0) continue;
          ours.push(elapsedMs);
          baseline.push(baselineMs);
        }
      } finally {
        await raw.close();
        await store.close();
        removeDirectory(directory);
      }
      const perTransfer = (ms: readonly number[]) => (median(ms) * NS_PER_MS) / count;
      return [{ value: perTransfer(ours), baseline: perTransfer(baseline) }];
    },
  },
];
