import { must } from "@touchmark/core";
import { mean, median } from "@touchmark/report";
import { FLUSHES_PER_TREE_SAVE, OPS_MAX } from "@touchmark/state";
import { type Bench, type Context, type FigureKind, type Measured, SKIPPED } from "../figure.ts";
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
const QUICK: Sizes = { ...FULL, accounts: 10_000, senders: 2_000, plain: { transactions: 2_000, ops: 1 } };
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
  // If verification is skipped, `decode` and `verify` add up to zero.
  const [verify = 0, order = 0, execute = 0, tree = 0, durable = 0] = STAGES.map((it) => ms.get(it));
  return { decode, verify: verify - decode, order, execute, tree, durable };
}

const ONE_CORE = "block.one-core";
const TWO_CORE = "block.two-core";
const NO_VERIFY = "block.no-verify";
const ENVELOPE = "envelope.64";
const SEQUENTIAL_FIGURES = [ONE_CORE, NO_VERIFY, ...PARTS.map(figureOf)];

/** The measurements by the name of their figure. */
type Results = ReadonlyMap<string, Measured>;

function figureOf(part: Part): string {
  return `block.stage.${part}`;
}

function sizesOf({ isTiny, isQuick }: Context): Sizes {
  if (isTiny) return TINY;
  return isQuick ? QUICK : FULL;
}

/** Only some flushes save the tree, so the results are means over whole cycles. A median would omit that cost. */
function measuredBlocks({ plan, isTiny }: Context): number {
  return isTiny ? plan.runs : Math.ceil(plan.runs / FLUSHES_PER_TREE_SAVE) * FLUSHES_PER_TREE_SAVE;
}

function rateOf(count: number, ms: readonly number[]): number {
  return (count * 1_000) / mean(ms);
}

async function withChain(context: Context, threads: number, use: (chain: BenchChain) => Promise<Results>) {
  const sizes = sizesOf(context);
  context.progress.step(`Preparing a chain of ${sizes.accounts} accounts`);
  const chain = await BenchChain.open(context.prng, sizes, threads);
  try {
    await chain.warmUp();
    return await use(chain);
  } finally {
    await chain.close();
  }
}

/** Runs blocks sequentially. Returns the total and per-stage milliseconds of each. */
async function runSequentially(chain: BenchChain, raw: RawLevel, context: Context) {
  const { prng, isWanted, progress } = context;
  const verifies = [ONE_CORE, figureOf("verify")].some(isWanted);
  const description = verifies ? "Blocks on one core" : "Blocks on one core, without verification";
  // The first block is warm-up.
  const blocks = 1 + measuredBlocks(context);

  const runs: {
    readonly ms: number;
    readonly parts: Readonly<Record<Part, number>>;
    readonly rawMs: number;
  }[] = [];
  for (let at = 0; at < blocks; at++) {
    progress.count(description, at, blocks);
    const bodies = chain.draw(prng, sizesOf(context).plain);
    chain.ms.clear();

    const decodedAt = performance.now();
    const metadata = metadataOf(bodies);
    const startedAt = performance.now();
    const written = chain.run(bodies, verifies ? await chain.verify(bodies) : metadata);
    const ms = performance.now() - startedAt;

    const rawMs = isWanted(figureOf("durable")) ? await raw.write(written()) : Number.NaN;
    runs.push({ ms, parts: partsOf(chain, startedAt - decodedAt), rawMs });
  }
  return runs.slice(1);
}

async function measureOneCore(chain: BenchChain, baselines: Baselines, context: Context): Promise<Results> {
  const before = await baselines.verifiedByOne();
  const raw = await RawLevel.open();
  const runs = await onOneCore(() => runSequentially(chain, raw, context)).finally(() => raw.close());
  const verified = median([before, await baselines.verifiedByOne()]);

  const { transactions } = sizesOf(context).plain;
  const whole = runs.map((it) => it.ms);
  const unverified = runs.map(({ ms, parts }) => ms - parts.decode - parts.verify);
  const stored = (median(runs.map((it) => it.rawMs)) * NS_PER_MS) / transactions;
  const measurePart = (part: Part): Measured => ({
    value: (mean(runs.map((it) => it.parts[part])) * NS_PER_MS) / transactions,
    // Both are wall-clock times, so other load on the host affects both.
    baseline: part === "durable" ? stored : NS_PER_SECOND / verified,
  });
  return new Map([
    [ONE_CORE, { value: rateOf(transactions, whole), baseline: verified }],
    [NO_VERIFY, { value: rateOf(transactions, unverified), baseline: verified }],
    ...PARTS.map((part) => [figureOf(part), measurePart(part)] as const),
  ]);
}

/** Verifies the next block while the current one executes. Returns the milliseconds of each block. */
async function runPipelined(chain: BenchChain, shape: BlockShape, context: Context) {
  const { prng, progress } = context;
  const length = measuredBlocks(context) + 2;
  const all = Array.from({ length }, (_, at) => {
    progress.count(`Signing blocks of ${shape.transactions} transactions`, at, length);
    return chain.draw(prng, shape);
  });

  // The whole loop is timed, so it reports no count.
  progress.step(`Running ${length} blocks on two cores`);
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

async function measureTwoCores(chain: BenchChain, baselines: Baselines, context: Context): Promise<Results> {
  const { plain, full } = sizesOf(context);
  const results = new Map<string, Measured>();
  for (const [name, shape] of Object.entries({ [TWO_CORE]: plain, [ENVELOPE]: full })) {
    if (!context.isWanted(name)) continue;

    const before = await baselines.verified();
    const ms = await runPipelined(chain, shape, context);
    const verified = median([before, await baselines.verified()]);
    results.set(name, { value: rateOf(shape.transactions * shape.ops, ms), baseline: verified * shape.ops });
  }
  return results;
}

async function measure(context: Context): Promise<readonly Measured[]> {
  const directory = makeDirectory();
  const baselines = new Baselines(directory, context);
  try {
    const one = SEQUENTIAL_FIGURES.some(context.isWanted)
      ? await withChain(context, 1, (chain) => measureOneCore(chain, baselines, context))
      : undefined;
    const two = [TWO_CORE, ENVELOPE].some(context.isWanted)
      ? await withChain(context, 2, (chain) => measureTwoCores(chain, baselines, context))
      : undefined;
    const names = [ONE_CORE, TWO_CORE, NO_VERIFY, ENVELOPE, ...PARTS.map(figureOf)];
    return names.map((name) => one?.get(name) ?? two?.get(name) ?? SKIPPED);
  } finally {
    baselines.close();
    removeDirectory(directory);
  }
}

const KINDS: readonly FigureKind[] = [
  {
    bench: ONE_CORE,
    unit: "tx/s",
    baselineLabel: "signature verification alone, one process",
  },
  {
    bench: TWO_CORE,
    unit: "tx/s",
    baselineLabel: "signature verification alone, two processes",
    isDetail: true,
    target: { of: "ratio", min: 0.6 },
  },
  {
    bench: NO_VERIFY,
    unit: "tx/s",
    baselineLabel: "signature verification alone, one process",
    // The target above leaves two thirds of a verification for all other work.
    target: { of: "ratio", min: 1.5 },
  },
  {
    bench: ENVELOPE,
    unit: "ops/s",
    baselineLabel: "signature verification alone, two processes, counted in operations",
    isDetail: true,
    target: { of: "ratio", min: 0.04 },
  },
  ...PARTS.map(
    (part): FigureKind => ({
      bench: figureOf(part),
      unit: "ns",
      per: "tx",
      baselineLabel:
        part === "durable" ? "the same synced batch on plain LevelDB" : "one signature verification",
    }),
  ),
];
const HEADING =
  "Blocks of transfers: elapsed time, with a synced flush after each block. The stages run on one core";

export const blockBenches: readonly Bench[] = [
  { isQuick: true, kinds: KINDS.map((kind) => ({ ...kind, heading: HEADING })), run: measure },
];
