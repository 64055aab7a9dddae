/** The child process of `state.ts`. It opens a stopped node's state, and validates blocks on request. */
import { must, Prng } from "@touchmark/core";
import { ChainStore, limitHeapGrowth } from "@touchmark/node";
import { Accounts, chainOf } from "../block/accounts.ts";
import { BenchChain } from "../block/bench-chain.ts";

export interface ValidationPlan {
  readonly home: string;
  readonly entries: number;
  /** Transactions per block. */
  readonly transactions: number;
  readonly seed: number;
}

/** Nanoseconds per transfer, with and without decoding and signature verification. */
export interface Validation {
  readonly wholeNanos: number;
  readonly executionNanos: number;
}

const NS_PER_MS = 1e6;

// Use the node's heap settings, which affect the result.
limitHeapGrowth();
const { home, entries, transactions, seed }: ValidationPlan = JSON.parse(must(process.argv[2], "a plan"));
const prng = new Prng(seed);
const { path, start } = chainOf(home);
const store = await ChainStore.open({ path, sync: true }, start);
const chain = new BenchChain(prng, { ...new Accounts(entries), chain: start.chain, store, threads: 1 });

async function validate(blocks: number): Promise<Validation> {
  let [executionMs, wholeMs] = [0, 0];
  for (let i = 0; i < blocks; i++) {
    const bodies = chain.draw(prng, { transactions, ops: 1 });
    const startedAt = performance.now();
    const metadata = await chain.verify(bodies);
    const verifiedAt = performance.now();
    chain.run(bodies, metadata);
    executionMs += performance.now() - verifiedAt;
    wholeMs += performance.now() - startedAt;
  }
  const scale = NS_PER_MS / (blocks * transactions);
  return { wholeNanos: wholeMs * scale, executionNanos: executionMs * scale };
}

// Not measured: this block starts the verifier thread.
await validate(1);
process.on("message", (blocks: number) => void validate(blocks).then((it) => process.send?.(it)));
process.once("disconnect", () => process.exit());
