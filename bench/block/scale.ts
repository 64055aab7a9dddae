import { fork } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { must, type Prng } from "@touchmark/core";
import type { Bench, Context, FigureKind, Measured } from "../figure.ts";
import { mean } from "../harness.ts";
import { signatureNanos } from "../verifying.ts";
import { BenchChain } from "./bench-chain.ts";
import { busyNanos } from "./busy-validators.ts";
import type { KeysAnswer, KeysPlan } from "./keys-process.ts";
import { nextBlock } from "./next-block.ts";

/** What a transaction costs as things grow: the state, the set of validators, and the chain. Means, since pauses grow too. */
const KEYS = [10_000, 100_000, 1_000_000, 10_000_000] as const;
/** Design 5 asks for no more: what lies beyond is shown, and not judged. */
const JUDGED_KEYS_MAX = 1_000_000;
const KEYS_TINY = [300, 600, 900, 1_200] as const;
const VALIDATORS = [4, 7, 13, 31] as const;
const [BLOCK, BLOCK_TINY] = [1_000, 20] as const;
/** What validators have to do, by the simulator's clock. */
const [CROWD, CROWD_TINY] = [
  { underWay: 1_000, transactions: 3_000 },
  { underWay: 20, transactions: 20 },
] as const;
const EXECUTED_BLOCKS = 20;
/** Heights between a young chain and an old one, and what each has. */
const [HEIGHTS, HEIGHTS_TINY] = [2_000, 20] as const;
const [PER_HEIGHT, PER_HEIGHT_TINY] = [100, 1] as const;
const NS_PER_MS = 1e6;
const FLAT = { of: "ratio", most: 1.3 } as const;
const SEEDS = 1_000_000;

/** The smallest stands beside what no size changes, and the others beside it. */
function besideSmallest(values: readonly number[]): readonly Measured[] {
  const smallest = must(values[0], "the smallest");
  return values.map((value, at) => ({ value, floor: at === 0 ? signatureNanos() : smallest }));
}

/** A ledger of so many keys in a process of its own: no other's memory or caches are in its way. */
class Ledger {
  readonly nanos: number[] = [];
  readonly wholeNanos: number[] = [];
  megabytes = 0;
  private readonly child;
  /** What it answers then: nothing. */
  private readonly ended: Promise<KeysAnswer[]>;

  constructor(plan: KeysPlan) {
    this.child = fork(join(import.meta.dirname, "keys-process.ts"), [JSON.stringify(plan)]);
    this.ended = once(this.child, "exit").then(() => []);
  }

  /** Once it is there, and after each of its turns. */
  async answered(): Promise<KeysAnswer> {
    const [answer]: KeysAnswer[] = await Promise.race([once(this.child, "message"), this.ended]);
    return must(answer, "an answer: the process has ended");
  }

  async turn(): Promise<void> {
    const answer = this.answered();
    this.child.send("next");
    const { nanos, wholeNanos, megabytes } = await answer;
    this.nanos.push(nanos);
    this.wholeNanos.push(wholeNanos);
    this.megabytes = megabytes;
  }

  async end(): Promise<void> {
    if (this.child.connected) this.child.disconnect();
    await this.ended;
  }
}

async function measureKeys({ prng, plan, isTiny }: Context): Promise<readonly Measured[]> {
  const transactions = isTiny ? BLOCK_TINY : BLOCK;
  const ledgers: Ledger[] = [];
  try {
    for (const keys of isTiny ? KEYS_TINY : KEYS) {
      const ledger = new Ledger({ keys, transactions, seed: prng.below(SEEDS) });
      ledgers.push(ledger);
      await ledger.answered();
    }
    // In turns, so that whatever else the machine does falls on all of them.
    for (let i = 0; i < 4 * plan.runs; i++) for (const it of ledgers) await it.turn();
  } finally {
    for (const it of ledgers) await it.end();
  }
  const least = must(ledgers[0], "the smallest").megabytes;
  return [
    ...besideSmallest(ledgers.map((it) => mean(it.nanos))),
    ...besideSmallest(ledgers.map((it) => mean(it.wholeNanos))),
    ...ledgers.slice(1).map((it) => ({ value: it.megabytes, floor: least })),
  ];
}

async function measureValidators({ prng, plan, isTiny }: Context): Promise<readonly Measured[]> {
  const costs = { signature: signatureNanos(), execution: await executionNanos(prng, isTiny) };
  const crowd = { ...(isTiny ? CROWD_TINY : CROWD), runs: plan.runs };
  return besideSmallest(VALIDATORS.map((validators) => busyNanos(prng, validators, costs, crowd)));
}

/** Of one payment of a block, without its order, which is the replica's work. */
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
  const chain = await BenchChain.begin(prng, { accounts: 2 * transactions, senders: transactions }, 1);
  await chain.warmUp();
  return chain;
}

async function measureHeights({ prng, plan, isTiny }: Context): Promise<Measured> {
  const many = isTiny ? BLOCK_TINY : BLOCK;
  const chain = await smallChain(prng, many);
  const measure = () => mean(Array.from({ length: 4 * plan.runs }, () => nextBlock(chain, prng, many)));
  // The first blocks warm it up.
  measure();
  const floor = measure();
  const each = isTiny ? PER_HEIGHT_TINY : PER_HEIGHT;
  for (let height = 0; height < (isTiny ? HEIGHTS_TINY : HEIGHTS); height++) nextBlock(chain, prng, each);
  const value = measure();
  await chain.close();
  return { value, floor };
}

const BY_ITSELF = "one signature's verification";

function kindOf(bench: string, floorIs: string): FigureKind {
  return { bench: `scale.${bench}`, unit: "ns", floorIs, isOurs: floorIs !== BY_ITSELF };
}

export const scaleBenches: readonly Bench[] = [
  {
    kinds: [
      // What the state can have a part in; and all that a transaction costs, with its signature.
      ...["", ".whole"].flatMap((part) =>
        KEYS.map((keys, at) => ({
          ...kindOf(`keys-${keys}${part}`, at === 0 ? BY_ITSELF : `with ${KEYS[0]} keys`),
          ...(at > 0 && keys <= JUDGED_KEYS_MAX && { target: FLAT }),
        })),
      ),
      ...KEYS.slice(1).map((keys) => ({
        bench: `scale.keys-${keys}.memory`,
        unit: "MB" as const,
        floorIs: `the same process with ${KEYS[0]} keys`,
        isOurs: true,
      })),
    ],
    run: measureKeys,
  },
  {
    kinds: VALIDATORS.map((count, at) =>
      kindOf(`validators-${count}`, at === 0 ? BY_ITSELF : `with ${VALIDATORS[0]} validators`),
    ),
    run: measureValidators,
  },
  {
    kinds: [
      {
        ...kindOf("heights", `${HEIGHTS} heights and ${HEIGHTS * PER_HEIGHT} payments before`),
        target: FLAT,
      },
    ],
    run: async (context) => [await measureHeights(context)],
  },
];
