import { must, type Prng } from "@touchmark/core";
import { OPS_MAX } from "@touchmark/state";
import type { Bench, Context, Measured } from "../figure.ts";
import { median } from "../harness.ts";
import { Floors } from "../net/floors.ts";
import { onOneCore } from "../one-core.ts";
import { RawLevel } from "../raw-level.ts";
import { makeDirectory, removeDirectory } from "../temporary.ts";
import { BenchChain, type BlockShape, type ChainSizes, STAGES } from "./bench-chain.ts";
import { factsOf } from "./next-block.ts";

/**
 * The way of a block through a node, without the network: transactions that nobody has seen before are decoded, verified,
 * ordered by the stamps of four lanes, executed, put into the tree, and stored.
 *
 * On one core, which all threads share, a stage begins when the one before is done; on two the next block is verified
 * meanwhile, as on a node.
 */
interface Sizes extends ChainSizes {
  readonly plain: BlockShape;
  /** As many operations, in envelopes. */
  readonly full: BlockShape;
}

const FULL: Sizes = {
  accounts: 100_000,
  senders: 10_000,
  // All of them.
  cachedLeaves: 1_000_000,
  plain: { transactions: 10_000, ops: 1 },
  full: { transactions: 157, ops: OPS_MAX },
};
const TINY: Sizes = {
  accounts: 200,
  senders: 50,
  plain: { transactions: 50, ops: 1 },
  full: { transactions: 2, ops: OPS_MAX },
};
const [NS_PER_MS, NS_PER_SECOND] = [1e6, 1e9];
/**
 * Whoever verifies begins with decoding, so what that takes is measured by itself, and taken off `verify`. The executor
 * decodes for itself, as on a node, and that is in `execute`.
 */
const PARTS = ["decode", ...STAGES] as const;
type Part = (typeof PARTS)[number];

function partsOf({ ms }: BenchChain, decode: number): Readonly<Record<Part, number>> {
  const [verify = 0, order = 0, execute = 0, tree = 0, durable = 0] = STAGES.map((it) => ms.get(it));
  return { decode, verify: verify - decode, order, execute, tree, durable };
}

/** Milliseconds for each block, one after the other, and of each part in it. */
async function oneByOne(chain: BenchChain, prng: Prng, shape: BlockShape, blocks: number, raw: RawLevel) {
  const runs: {
    readonly ms: number;
    readonly parts: Readonly<Record<Part, number>>;
    readonly rawMs: number;
  }[] = [];
  for (let i = 0; i <= blocks; i++) {
    const contents = chain.draw(prng, shape);
    chain.ms.clear();
    const decodedAt = performance.now();
    factsOf(contents);
    const startedAt = performance.now();
    const written = chain.run(contents, await chain.verify(contents));
    const ms = performance.now() - startedAt;
    const rawMs = await raw.write(written);
    // The first one warms everything up.
    if (i > 0) runs.push({ ms, parts: partsOf(chain, startedAt - decodedAt), rawMs });
  }
  return runs;
}

/** Milliseconds for each block, where the next one is verified while one is executed. */
async function overlapping(chain: BenchChain, prng: Prng, shape: BlockShape, blocks: number) {
  const all = Array.from({ length: blocks + 2 }, () => chain.draw(prng, shape));
  let next = chain.verify(must(all[0], "a block"));
  const ends: number[] = [];
  for (const [i, contents] of all.entries()) {
    const facts = await next;
    const following = all[i + 1];
    if (following !== undefined) next = chain.verify(following);
    // The threads have their work before this one is busy.
    await new Promise((resolve) => setImmediate(resolve));
    chain.run(contents, facts);
    ends.push(performance.now());
  }
  // While the last one runs, nothing is verified beside it.
  return ends.slice(1, -1).map((end, i) => end - must(ends[i], "the end of the block before"));
}

async function measure({ prng, plan, isTiny }: Context): Promise<readonly Measured[]> {
  const { plain, full, ...sizes } = isTiny ? TINY : FULL;
  const directory = makeDirectory();
  const raw = await RawLevel.open();
  const floors = new Floors(directory, { isTiny });
  const [one, two] = [await BenchChain.begin(prng, sizes, 1), await BenchChain.begin(prng, sizes, 2)];
  try {
    await one.warmUp();
    await two.warmUp();
    const before = [await floors.verifiedByOne(), await floors.verified()] as const;
    const single = await onOneCore(() => oneByOne(one, prng, plain, plan.runs, raw));
    const double = await overlapping(two, prng, plain, plan.runs);
    const envelopes = await overlapping(two, prng, full, plan.runs);
    const byOne = median([before[0], await floors.verifiedByOne()]);
    const verified = median([before[1], await floors.verified()]);
    const stored = (median(single.map((it) => it.rawMs)) * NS_PER_MS) / plain.transactions;
    const rate = (count: number, ms: readonly number[]) => (count * 1_000) / median(ms);
    const { transactions } = plain;
    const unverified = single.map(({ ms, parts }) => ms - parts.decode - parts.verify);
    return [
      {
        value: rate(
          transactions,
          single.map((it) => it.ms),
        ),
        floor: byOne,
      },
      { value: rate(transactions, double), floor: verified },
      { value: rate(transactions, unverified), floor: byOne },
      { value: rate(full.transactions * full.ops, envelopes), floor: verified * full.ops },
      ...PARTS.map((name) => ({
        value: (median(single.map((it) => it.parts[name])) * NS_PER_MS) / transactions,
        // Both on the clock: whatever else the machine does takes from both.
        floor: name === "durable" ? stored : NS_PER_SECOND / byOne,
      })),
    ];
  } finally {
    floors.close();
    await one.close();
    await two.close();
    await raw.close();
    removeDirectory(directory);
  }
}

export const blockBenches: readonly Bench[] = [
  {
    kinds: [
      {
        bench: "block.one-core",
        unit: "tx/s",
        floorIs: "signatures that one process verifies, and nothing else",
      },
      {
        bench: "block.two-core",
        unit: "tx/s",
        floorIs: "signatures that two processes verify",
        target: { of: "ratio", least: 0.75 },
      },
      {
        bench: "block.no-verify",
        unit: "tx/s",
        floorIs: "signatures that one process verifies",
        target: { of: "value", least: 60_000 },
      },
      {
        bench: "envelope.64",
        unit: "ops/s",
        floorIs: "operations in envelopes whose signatures two processes verify",
        target: { of: "value", least: 150_000 },
      },
      ...PARTS.map((part) => ({
        bench: `block.stage.${part}`,
        unit: "ns" as const,
        floorIs:
          part === "durable"
            ? "the same batch of LevelDB alone, synced"
            : "one signature's verification, by one process",
      })),
    ],
    run: measure,
  },
];
