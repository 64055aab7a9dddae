import { join } from "node:path";
import { Height, must } from "@touchmark/core";
import { expect, test } from "vitest";
import { bytesIn } from "../../src/storage/bytes-in.ts";
import { Driver, temporaryDirectory } from "./threads.ts";
import { archivedOf, batchOf, genesisOf, history, START } from "./world.ts";

/** Those of a real chain (Y-1). */
const [CHECKPOINT_EVERY, KEPT_HEIGHTS] = [1_000, 2_000];
/** Of a block: so many at most, half as many as a rule. */
const PER_BLOCK = 20;
const MIB = 1024 * 1024;

/** What the chain database takes after so many transactions, each block archived with its lanes' batches. */
async function diskAfter(transactions: number, prunes: boolean) {
  const genesis = genesisOf();
  const path = join(temporaryDirectory(), "chain");
  const retention = prunes ? { retention: { heights: KEPT_HEIGHTS, time: 0n } } : {};
  const driver = await Driver.start({ path, genesis, copyEvery: CHECKPOINT_EVERY, ...retention });
  const { thread } = driver;
  const begun = performance.now();
  let executed = 0;
  for (const full of history(genesis, (2 * transactions) / PER_BLOCK, PER_BLOCK)) {
    const { height, transactions: own } = full.block;
    const { stateRoot } = await driver.runOne(full);
    const sightings = own.map(({ txid }) => ({ txid, timestamp: START }));
    thread.archive(
      archivedOf(
        full,
        [0, 1, 2, 3].map((seat) => batchOf(seat, height, sightings)),
        stateRoot,
      ),
    );
    executed += own.length;
    if (height % CHECKPOINT_EVERY === 0) thread.settled(height);
  }
  const seconds = (performance.now() - begun) / 1_000;
  await driver.durable();
  const { first, height } = thread.reader;
  await thread.close();
  return {
    bytes: bytesIn(path),
    executed,
    kept: height - first + 1,
    perSecond: Math.round(executed / seconds),
  };
}

test.each([20_000, 200_000])(
  "N-49 a pruned node's disk against an archive's, after %i transactions",
  async (transactions) => {
    const archive = await diskAfter(transactions, false);
    const pruned = await diskAfter(transactions, true);
    const told = [archive, pruned].map(
      ({ bytes, kept, perSecond }) =>
        `${(bytes / MIB).toFixed(1)} MiB with ${kept} heights, ${perSecond} transactions a second`,
    );
    process.stdout.write(
      `after ${archive.executed} transactions an archive has ${told.join(", a pruned node ")}\n`,
    );
    expect(pruned.executed).toBe(archive.executed);
    expect(must(pruned.kept, "heights")).toBeGreaterThanOrEqual(Height.of(KEPT_HEIGHTS));
    if (transactions === 200_000) expect(pruned.bytes).toBeLessThan(archive.bytes / 2);
  },
);
