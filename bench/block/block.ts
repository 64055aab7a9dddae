import { must, type Prng } from "@touchmark/core";
import { mean, median } from "@touchmark/core/report";
import { FLUSHES_PER_TREE_SAVE, OPS_MAX } from "@touchmark/state";
import type { Bench, Context, Measured } from "../figure.ts";
import { Baselines } from "../net/baselines.ts";
import { onOneCore } from "../one-core.ts";
import { RawLevel } from "../raw-level.ts";
import { makeDirectory, removeDirectory } from "../temporary.ts";
import { BenchChain, type BlockShape, type ChainSizes, STAGES } from "./bench-chain.ts";
import { metadataOf } from "./next-block.ts";

/**
 * Measures a block's path through a node, without the network: new transactions are decoded, verified,
 * ordered from the timestamps of four lanes, executed, added to the Merkle tree and stored.
 *
 * On one core, the stages run one after another. On two cores, the next block is verified while the current
 * one executes, as on a node.
 */
interface Sizes extends ChainSizes {
  readonly plain: BlockShape;
  /** The same number of operations, packed into full transactions. */
  readonly full: BlockShape;
}

const FULL: Sizes = {
  accounts: 100_000,
  senders: 10_000,
  // Large enough for all entries.
  cacheSize: 1_000_000,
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
 * Verification includes decoding, so decoding is measured separately and subtracted from `verify`. The
 * executor decodes again, as on a node, and that time counts as `execute`.
 */
const PARTS = ["decode", ...STAGES] as const;
type Part = (typeof PARTS)[number];

function partsOf({ ms }: BenchChain, decode: number): Readonly<Record<Part, number>> {
  const [verify = 0, order = 0, execute = 0, tree = 0, durable = 0] = STAGES.map((it) => ms.get(it));
  return { decode, verify: verify - decode, order, execute, tree, durable };
}

/** Runs blocks sequentially. Returns the total and per-stage milliseconds of each. */
async function runSequentially(
  chain: BenchChain,
  prng: Prng,
  shape: BlockShape,
  blocks: number,
  raw: RawLevel,
) {
  const runs: {
    readonly ms: number;
    readonly parts: Readonly<Record<Part, number>>;
    readonly rawMs: number;
  }[] = [];
  for (let i = 0; i <= blocks; i++) {
    const bodies = chain.draw(prng, shape);
    chain.ms.clear();
    const decodedAt = performance.now();
    metadataOf(bodies);
    const startedAt = performance.now();
    const written = chain.run(bodies, await chain.verify(bodies));
    const ms = performance.now() - startedAt;
    const rawMs = await raw.write(written());
    // The first block is warm-up.
    if (i > 0) runs.push({ ms, parts: partsOf(chain, startedAt - decodedAt), rawMs });
  }
  return runs;
}

/** Verifies the next block while the current one executes. Returns the milliseconds of each block. */
async function runPipelined(chain: BenchChain, prng: Prng, shape: BlockShape, blocks: number) {
  const all = Array.from({ length: blocks + 2 }, () => chain.draw(prng, shape));
  let next = chain.verify(must(all[0], "a block"));
  const ends: number[] = [];
  for (const [i, bodies] of all.entries()) {
    const metadata = await next;
    const following = all[i + 1];
    if (following !== undefined) next = chain.verify(following);
    // Let the verifier threads receive their work before this thread blocks.
    await new Promise((resolve) => setImmediate(resolve));
    chain.run(bodies, metadata);
    ends.push(performance.now());
  }
  // Drop the last block, because no verification runs alongside it.
  return ends.slice(1, -1).map((end, i) => end - must(ends[i], "the end of the previous block"));
}

async function measure({ prng, plan, isTiny }: Context): Promise<readonly Measured[]> {
  const { plain, full, ...sizes } = isTiny ? TINY : FULL;
  // Only some flushes save the tree, so the results are means over whole cycles. A median would omit that cost.
  const blocks = isTiny ? plan.runs : Math.ceil(plan.runs / FLUSHES_PER_TREE_SAVE) * FLUSHES_PER_TREE_SAVE;
  const directory = makeDirectory();
  const raw = await RawLevel.open();
  const baselines = new Baselines(directory, { isTiny });
  const [one, two] = [await BenchChain.open(prng, sizes, 1), await BenchChain.open(prng, sizes, 2)];
  try {
    await one.warmUp();
    await two.warmUp();
    const before = [await baselines.verifiedByOne(), await baselines.verified()] as const;
    const single = await onOneCore(() => runSequentially(one, prng, plain, blocks, raw));
    const double = await runPipelined(two, prng, plain, blocks);
    const envelopes = await runPipelined(two, prng, full, blocks);
    const verifiedByOne = median([before[0], await baselines.verifiedByOne()]);
    const verified = median([before[1], await baselines.verified()]);
    const stored = (median(single.map((it) => it.rawMs)) * NS_PER_MS) / plain.transactions;
    const rate = (count: number, ms: readonly number[]) => (count * 1_000) / mean(ms);
    const { transactions } = plain;
    const unverified = single.map(({ ms, parts }) => ms - parts.decode - parts.verify);
    return [
      {
        value: rate(
          transactions,
          single.map((it) => it.ms),
        ),
        baseline: verifiedByOne,
      },
      { value: rate(transactions, double), baseline: verified },
      { value: rate(transactions, unverified), baseline: verifiedByOne },
      { value: rate(full.transactions * full.ops, envelopes), baseline: verified * full.ops },
      ...PARTS.map((name) => ({
        value: (mean(single.map((it) => it.parts[name])) * NS_PER_MS) / transactions,
        // Both are wall-clock times, so other load on the host affects both.
        baseline: name === "durable" ? stored : NS_PER_SECOND / verifiedByOne,
      })),
    ];
  } finally {
    baselines.close();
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
        baselineLabel: "signature verification alone, one process",
      },
      {
        bench: "block.two-core",
        unit: "tx/s",
        baselineLabel: "signature verification alone, two processes",
        target: { of: "ratio", min: 0.6 },
      },
      {
        bench: "block.no-verify",
        unit: "tx/s",
        baselineLabel: "signature verification alone, one process",
        // The target above leaves two thirds of a verification for all other work.
        target: { of: "ratio", min: 1.5 },
      },
      {
        bench: "envelope.64",
        unit: "ops/s",
        baselineLabel: "signature verification alone, two processes, counted in operations",
        target: { of: "ratio", min: 0.04 },
      },
      ...PARTS.map((part) => ({
        bench: `block.stage.${part}`,
        unit: "ns" as const,
        baselineLabel:
          part === "durable" ? "the same synced batch on plain LevelDB" : "one signature verification",
      })),
    ],
    run: measure,
  },
];
