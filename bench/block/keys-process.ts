import { must, Prng } from "@touchmark/core";
import { limitHeapGrowth } from "@touchmark/node";
import { KEYS_PER_ACCOUNT } from "../micro/ledger.ts";
import { BenchChain } from "./bench-chain.ts";
import { nextBlock } from "./next-block.ts";

/**
 * The child process of `scale.ts`. It holds a ledger of the given size and executes a few blocks on each
 * request.
 */
export interface KeysPlan {
  readonly keys: number;
  /** Transactions per block. */
  readonly transactions: number;
  readonly seed: number;
}

export interface KeysResult {
  /** Nanoseconds per transaction, without and with decoding and verification. */
  readonly nanos: number;
  readonly wholeNanos: number;
  readonly megabytes: number;
}

/** At most this many accounts send, in rotation. Recipients are random. */
const SENDERS_MAX = 100_000;
const BLOCKS_PER_TURN = 4;
/** A small ledger is created before the JIT has compiled the code, so it needs extra warm-up. */
const WARMING_BLOCKS = 30;
const NS_PER_MS = 1e6;
const BYTES_PER_MB = 1e6;

async function turn(chain: BenchChain, prng: Prng, transactions: number): Promise<KeysResult> {
  // Not measured: this block refills the CPU caches after the other processes ran.
  nextBlock(chain, prng, transactions);
  let [ms, wholeMs] = [0, 0];
  for (let i = 0; i < BLOCKS_PER_TURN; i++) {
    const bodies = chain.draw(prng, { transactions, ops: 1 });
    const startedAt = performance.now();
    const metadata = await chain.verify(bodies);
    const verifiedAt = performance.now();
    chain.run(bodies, metadata);
    ms += performance.now() - verifiedAt;
    wholeMs += performance.now() - startedAt;
  }
  const scale = NS_PER_MS / (BLOCKS_PER_TURN * transactions);
  return {
    nanos: ms * scale,
    wholeNanos: wholeMs * scale,
    megabytes: process.memoryUsage().rss / BYTES_PER_MB,
  };
}

async function serve({ keys, transactions, seed }: KeysPlan): Promise<void> {
  const prng = new Prng(seed);
  const accounts = Math.ceil(keys / KEYS_PER_ACCOUNT);
  const chain = await BenchChain.open(prng, { accounts, senders: Math.min(accounts, SENDERS_MAX) }, 1);
  await chain.warmUp();
  for (let i = 0; i < WARMING_BLOCKS; i++) nextBlock(chain, prng, transactions);
  const respond = async (): Promise<void> => {
    // Ignore send errors. If the parent has exited, the disconnect handler ends this process.
    process.send?.(await turn(chain, prng, transactions), undefined, undefined, () => undefined);
  };
  process.on("message", () => void respond());
  await respond();
}

// Exit with the parent, even during set-up. The exit handler removes the temporary directory.
process.once("disconnect", () => process.exit());

// Use the node's heap settings, which affect the result.
limitHeapGrowth();
await serve(JSON.parse(must(process.argv[2], "a plan")));
