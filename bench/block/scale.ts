import { must, type Prng } from "@touchmark/core";
import { mean } from "@touchmark/report";
import { type Bench, type Context, type FigureKind, type Measured, SKIPPED } from "../figure.ts";
import { signatureNanos } from "../verifying.ts";
import { BenchChain } from "./bench-chain.ts";
import { busyNanos } from "./busy-validators.ts";
import { nextBlock } from "./next-block.ts";

/** Measures the cost of a transaction as the validator set and the chain grow. Uses means, so that pauses count. */
const VALIDATORS = [4, 7, 13, 31] as const;
const [BLOCK, BLOCK_TINY] = [1_000, 20] as const;
/** The workload of the simulated validators. */
const [WORKLOAD, WORKLOAD_TINY] = [
  { inFlight: 1_000, transactions: 3_000 },
  { inFlight: 20, transactions: 20 },
] as const;
const EXECUTED_BLOCKS = 20;
/** The number of heights between the first and the second measurement. */
const [HEIGHTS, HEIGHTS_TINY] = [2_000, 20] as const;
const [PER_HEIGHT, PER_HEIGHT_TINY] = [100, 1] as const;
const NS_PER_MS = 1e6;
const FLAT = { of: "ratio", max: 1.3 } as const;

/** The smallest size uses one signature verification as its baseline. The others use the smallest size. */
async function measureValidators(context: Context): Promise<readonly Measured[]> {
  const { prng, plan, isTiny, isWanted, progress } = context;
  const costs = { signature: signatureNanos(), execution: await executionNanos(prng, isTiny) };
  const workload = { ...(isTiny ? WORKLOAD_TINY : WORKLOAD), runs: plan.runs };
  const nanosWith = (validators: number): number => {
    progress.step(`Simulating ${validators} validators`);
    return busyNanos(prng, validators, costs, workload);
  };

  const [fewest, ...others] = VALIDATORS;
  const smallest = nanosWith(fewest);
  return [
    { value: smallest, baseline: signatureNanos() },
    ...others.map((it) =>
      isWanted(`scale.validators-${it}`) ? { value: nanosWith(it), baseline: smallest } : SKIPPED,
    ),
  ];
}

/** Nanoseconds to execute and store one payment. Excludes ordering, which the replica does. */
async function executionNanos(prng: Prng, isTiny: boolean): Promise<number> {
  const transactions = isTiny ? BLOCK_TINY : BLOCK;
  const chain = await smallChain(prng, transactions);
  chain.ms.clear();
  for (let block = 0; block < EXECUTED_BLOCKS; block++) nextBlock(chain, prng, transactions);
  await chain.close();
  const ms = ["execute", "tree", "durable"] as const;
  const total = ms.reduce((sum, stage) => sum + must(chain.ms.get(stage), "a stage"), 0);
  return (total * NS_PER_MS) / (EXECUTED_BLOCKS * transactions);
}

async function smallChain(prng: Prng, transactions: number): Promise<BenchChain> {
  const chain = await BenchChain.open(prng, { accounts: 2 * transactions, senders: transactions }, 1);
  await chain.warmUp();
  return chain;
}

async function measureHeights({ prng, plan, isTiny, progress }: Context): Promise<Measured> {
  const blockSize = isTiny ? BLOCK_TINY : BLOCK;
  const chain = await smallChain(prng, blockSize);
  const measure = () => mean(Array.from({ length: 4 * plan.runs }, () => nextBlock(chain, prng, blockSize)));
  // Warm-up.
  measure();
  const baseline = measure();
  const perHeight = isTiny ? PER_HEIGHT_TINY : PER_HEIGHT;
  const heights = isTiny ? HEIGHTS_TINY : HEIGHTS;
  for (let height = 0; height < heights; height++) {
    progress.count("Heights", height, heights);
    nextBlock(chain, prng, perHeight);
  }
  const value = measure();
  await chain.close();
  return { value, baseline };
}

const ONE_SIGNATURE = "one signature verification";

function kindOf(bench: string, baselineLabel: string): FigureKind {
  return { bench: `scale.${bench}`, unit: "ns", baselineLabel, isRelative: baselineLabel !== ONE_SIGNATURE };
}

export const scaleBenches: readonly Bench[] = [
  {
    kinds: VALIDATORS.map((count, at) =>
      kindOf(`validators-${count}`, at === 0 ? ONE_SIGNATURE : `with ${VALIDATORS[0]} validators`),
    ),
    run: measureValidators,
  },
  {
    kinds: [
      {
        ...kindOf("heights", `the same ${HEIGHTS} heights and ${HEIGHTS * PER_HEIGHT} payments earlier`),
        target: FLAT,
      },
    ],
    run: async (context) => [await measureHeights(context)],
  },
];
