import { join } from "node:path";
import { Height, must } from "@touchmark/core";
import { expect, test } from "vitest";
import { directorySize } from "../../src/storage/open-level.ts";
import { archivedOf, batchOf, genesisOf, history, START } from "./test-chain.ts";
import { Driver, temporaryDirectory } from "./threads.ts";

/** The production values (Y-1). */
const [CHECKPOINT_EVERY, KEPT_HEIGHTS] = [1_000, 2_000];
/** Maximum transactions per block. The average is half of this. */
const PER_BLOCK = 20;
const MIB = 1024 * 1024;

/** The size of the chain database after this many transactions, with every block archived. */
async function diskAfter(transactions: number, prunes: boolean) {
  const genesis = genesisOf();
  const path = join(temporaryDirectory(), "chain");
  const retention = prunes ? { retention: { heights: KEPT_HEIGHTS, time: 0n } } : {};
  const driver = await Driver.start({ path, genesis, segmentBytes: MIB, ...retention });
  const { thread } = driver;
  const startedAt = performance.now();
  let executed = 0;
  for (const full of history(genesis, (2 * transactions) / PER_BLOCK, PER_BLOCK)) {
    const { height, transactions: included } = full.block;
    const { stateRoot } = await driver.runOne(full);
    const sightings = included.map(({ txid }) => ({ txid, timestamp: START }));
    thread.archive(
      archivedOf(
        full,
        [0, 1, 2, 3].map((index) => batchOf(index, height, sightings)),
        stateRoot,
      ),
    );
    executed += included.length;
    if (height % CHECKPOINT_EVERY === 0) thread.allowPruning(height);
  }
  const seconds = (performance.now() - startedAt) / 1_000;
  await driver.durable();
  const { first, height } = thread.reader;
  await thread.close();
  return {
    bytes: directorySize(path),
    executed,
    retained: height - first + 1,
    perSecond: Math.round(executed / seconds),
  };
}

test.each([20_000, 200_000])(
  "N-49 compares the disk use of a pruned node and an archive node after %i transactions",
  async (transactions) => {
    const archive = await diskAfter(transactions, false);
    const pruned = await diskAfter(transactions, true);
    const summaries = [archive, pruned].map(
      ({ bytes, retained, perSecond }) =>
        `${(bytes / MIB).toFixed(1)} MiB with ${retained} heights, ${perSecond} transactions a second`,
    );
    process.stdout.write(
      `after ${archive.executed} transactions an archive has ${summaries.join(", a pruned node ")}\n`,
    );
    expect(pruned.executed).toBe(archive.executed);
    expect(must(pruned.retained, "heights")).toBeGreaterThanOrEqual(Height.of(KEPT_HEIGHTS));
    if (transactions === 200_000) expect(pruned.bytes).toBeLessThan(archive.bytes / 2);
  },
);
