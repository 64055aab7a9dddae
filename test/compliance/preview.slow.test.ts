/** Compares previews with the engine's results for the transactions of random walks. */

import { Duration, isRejection, must, Nanos, SECOND } from "@touchmark/core";
import {
  allows,
  decodeStored,
  decodeTransaction,
  envelopeSchema,
  isBusiness,
  keyOf,
  MemoryStore,
  manufacturingLedger,
  numberOfKey,
  type Preview,
  type Receipt,
  registry,
  resolveReader,
  type Transaction,
  viewOf,
} from "@touchmark/state";
import { previewByReading, type ReadEntries } from "@touchmark/tasks/internal";
import { describe, expect, test } from "vitest";
import { recordWalk } from "../../packages/state/test/replay/record-walk.ts";
import { replayOf } from "../../packages/state/test/replay/recording.ts";
import { PORTS } from "../../packages/state/test/support/ledger.ts";
import { sampleSize } from "../support/sample-size.ts";

const SEEDS = Array.from({ length: sampleSize({ quick: 1, full: 14 }) }, (_, i) => i + 1);
const OPS = sampleSize({ quick: 600, full: 1_200 });
const VALID_FOR = Duration.of(30n * SECOND);
/** A preview does not check the envelope, quotas, budgets or an issuer's limit of recalls. */
const UNCHECKED_CODES =
  /^(?:WRONG_CHAIN|REPLAYED|NOT_YET_VALID|VALID_TOO_LONG|EXPIRED|RESUMING|QUOTA|BLOCK_FULL|DAILY_BUDGET|STATE_QUOTA|RECALL_LIMIT)$/;

interface Case {
  readonly chainId: string;
  readonly transaction: Transaction;
  readonly receipt: Receipt;
  readonly time: Nanos;
  /** The state that the transaction ran on, and the state some blocks before. */
  readonly store: MemoryStore;
  readonly olderStore: MemoryStore;
}

const OLDER_BY_BLOCKS = 20;

/** Yields each transaction that no timer, no new epoch and no successful transaction precedes in its block. */
function* casesOf(seed: number): Iterable<Case> {
  const { ledger, genesisWrites, blocks } = replayOf({ ...recordWalk(seed, OPS), blockTimersMax: undefined });
  const {
    store,
    chain: { chainId },
  } = ledger;
  const olderStore = new MemoryStore();
  olderStore.write(genesisWrites);
  const history = [genesisWrites];
  const envelope = envelopeSchema(registry);
  for (const [index, block] of blocks.entries()) {
    const applied = ledger.engine.applyBlock(block);
    const { receipts, writes } = applied;
    for (const [at, receipt] of block.epoch === blocks[index - 1]?.epoch ? receipts.entries() : []) {
      if (receipt.kind === "timer") break;
      const { body, time } = must(block.transactions[at], "a transaction");
      const transaction = decodeTransaction(envelope, PORTS.hasher, body);
      if (isRejection(transaction)) throw new Error(`${transaction}`);
      if (!UNCHECKED_CODES.test(receipt.refusal?.code ?? ""))
        yield { chainId, transaction, receipt, time, store, olderStore };
      if (receipt.refusal === undefined) break;
    }
    ledger.state.write(applied);
    history.push(writes.map(({ key, value }) => ({ key: key.slice(), value: value?.slice() })));
    olderStore.write(history.at(-OLDER_BY_BLOCKS) ?? []);
  }
}

function readAll(store: MemoryStore, height = 2): ReadEntries {
  return (keys) => Promise.resolve(keys.map((key) => ({ key, value: store.get(key), height })));
}

/** Denies what a node in members mode would deny to the sender. */
function readAsMember({ store, transaction, time: now }: Case): ReadEntries {
  const state = viewOf(store);
  const id = resolveReader(state, now, transaction.sender);
  const mayRead = (key: Uint8Array) => {
    const space = must(
      manufacturingLedger.keyspaces.find((it) => it.number === numberOfKey(key)),
      "a keyspace",
    );
    if (isRejection(id)) return space.visibility === "public";
    const stored = store.get(key);
    const entry = { key: keyOf(space, key), value: stored && decodeStored(space.value, stored, space.name) };
    return allows(space.visibility, { id, state, now, isBusiness: isBusiness(state, id, now) }, entry);
  };
  return (keys) => (keys.every(mayRead) ? readAll(store)(keys) : Promise.resolve(undefined));
}

/** The chain advances after the third request. A preview that ends earlier has seen only the older state. */
function readAcrossHeights({ store, olderStore }: Case) {
  let requests = 0;
  const read: ReadEntries = (keys) => (++requests <= 3 ? readAll(olderStore, 1) : readAll(store))(keys);
  return { read, hasAdvanced: () => requests > 3 };
}

async function previewOf({ chainId, transaction, time }: Case, read: ReadEntries, now = time) {
  const request = {
    ...transaction,
    ledger: manufacturingLedger,
    chain: { ...PORTS, chainId },
    now,
    validFor: VALID_FOR,
  };
  return (await previewByReading(read, request, [])).result;
}

function summaryOf(result: Exclude<Preview, { kind: "unknown" }> | Receipt) {
  const refusal = "refusal" in result ? result.refusal : undefined;
  return refusal ?? ("events" in result ? result.events.map((it) => it.kind) : []);
}

describe.each(SEEDS)("random walk %i", (seed) => {
  test("a preview has the engine's result or is unknown, and it never refuses a transaction that succeeds", async () => {
    const counts = { all: 0, refused: 0, public: 0, members: 0 };
    for (const it of casesOf(seed)) {
      const label = it.transaction.ops.map((op) => op.kind).join();
      counts.all++;
      if (it.receipt.refusal !== undefined) counts.refused++;
      for (const [mode, read] of [
        ["public", readAll(it.store)],
        ["members", readAsMember(it)],
      ] as const) {
        const result = await previewOf(it, read);
        if (result.kind === "unknown") continue;
        counts[mode]++;
        expect(summaryOf(result), `${label} in ${mode} mode`).toEqual(summaryOf(it.receipt));
      }
      if (it.receipt.refusal !== undefined) continue;
      const slowClock = Nanos.of(it.time - VALID_FOR);
      expect((await previewOf(it, readAll(it.store), slowClock)).kind, `${label}, slow clock`).not.toBe(
        "refused",
      );
      const { read, hasAdvanced } = readAcrossHeights(it);
      const mixed = await previewOf(it, read);
      if (hasAdvanced()) expect(mixed.kind, `${label} across heights`).not.toBe("refused");
    }
    expect(Math.min(counts.refused, counts.all - counts.refused)).toBeGreaterThan(20);
    expect(counts.public / counts.all).toBeGreaterThan(0.9);
    // The share depends on the theme of the walk, and is about 0.6 on average.
    expect(counts.members / counts.all).toBeGreaterThan(0.25);
    expect(counts.members).toBeLessThan(counts.public);
  }, 60_000);
});
