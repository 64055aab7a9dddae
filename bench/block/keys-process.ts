import { must, Prng } from "@touchmark/core";
import { keepHeapsSmall } from "@touchmark/node";
import { KEYS_PER_ACCOUNT } from "../micro/ledger.ts";
import { BenchChain } from "./bench-chain.ts";
import { nextBlock } from "./next-block.ts";

/** A ledger of so many keys, as `scale.ts` starts it: at every turn it executes some blocks of transfers. */
export interface KeysPlan {
  readonly keys: number;
  /** In each block. */
  readonly transactions: number;
  readonly seed: number;
}

export interface KeysAnswer {
  /** For each transaction: from its facts on, and with decoding and its signature. */
  readonly nanos: number;
  readonly wholeNanos: number;
  readonly megabytes: number;
}

/** So many of all send, each in its turn; of the others everybody is paid by chance. */
const SENDERS_MAX = 100_000;
const BLOCKS_PER_TURN = 4;
/** A small ledger is filled before its code is compiled, and would seem slower than it is. */
const WARMING_BLOCKS = 30;
const NS_PER_MS = 1e6;
const BYTES_PER_MB = 1e6;

async function turn(chain: BenchChain, prng: Prng, transactions: number): Promise<KeysAnswer> {
  // Not counted: it brings back what others have driven out of the processor's caches.
  nextBlock(chain, prng, transactions);
  let [ms, wholeMs] = [0, 0];
  for (let i = 0; i < BLOCKS_PER_TURN; i++) {
    const contents = chain.draw(prng, { transactions, ops: 1 });
    const startedAt = performance.now();
    const facts = await chain.verify(contents);
    const verifiedAt = performance.now();
    chain.run(contents, facts);
    ms += performance.now() - verifiedAt;
    wholeMs += performance.now() - startedAt;
  }
  const each = NS_PER_MS / (BLOCKS_PER_TURN * transactions);
  return {
    nanos: ms * each,
    wholeNanos: wholeMs * each,
    megabytes: process.memoryUsage().rss / BYTES_PER_MB,
  };
}

async function serve({ keys, transactions, seed }: KeysPlan): Promise<void> {
  const prng = new Prng(seed);
  const accounts = Math.ceil(keys / KEYS_PER_ACCOUNT);
  const chain = await BenchChain.begin(prng, { accounts, senders: Math.min(accounts, SENDERS_MAX) }, 1);
  await chain.warmUp();
  for (let i = 0; i < WARMING_BLOCKS; i++) nextBlock(chain, prng, transactions);
  const answer = async (): Promise<void> => {
    // Whoever started it may be gone meanwhile: it notices that at the next turn of its loop.
    process.send?.(await turn(chain, prng, transactions), undefined, undefined, () => undefined);
  };
  process.on("message", () => void answer());
  await answer();
}

// It ends when whoever started it does, also in the middle of what takes minutes, and takes its folder along.
process.once("disconnect", () => process.exit());

// As the node has them that this stands for: what is read once and kept a while makes larger heaps slow.
keepHeapsSmall();
await serve(JSON.parse(must(process.argv[2], "a plan")));
