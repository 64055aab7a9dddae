import { bytesToHex, must } from "@touchmark/core";
import { ExecutorThread } from "../../src/execution/executor-thread.ts";
import { CRASH_HEIGHTS, CRASH_PER_BLOCK } from "./crash.ts";
import { archivedOf, batchOf, genesisOf, history, START } from "./test-chain.ts";

/**
 * A child process for the crash tests. Arguments: directory, first height, and optionally the number of
 * heights to retain. Executes and archives the test history, and prints each height and root once they are
 * durable.
 */
const [WINDOW, CHECKPOINT_EVERY] = [4, 25];
const [path = "", from = "", retained] = process.argv.slice(2);
const genesis = genesisOf();
const retention = retained === undefined ? {} : { retention: { heights: Number(retained), time: 0n } };
const thread = await ExecutorThread.start({ path, genesis, sync: true, ...retention });
thread.onFailure = (error) => {
  throw error;
};
const blocks = [...history(genesis, CRASH_HEIGHTS, CRASH_PER_BLOCK)];
thread.onExecuted = ({ height, stateRoot }) => {
  const full = must(blocks[height - 1], "a block");
  const sightings = full.block.transactions.map(({ txid }) => ({ txid, timestamp: START }));
  thread.archive(archivedOf(full, [batchOf(0, height, sightings)], stateRoot));
  if (height % CHECKPOINT_EVERY === 0) thread.allowPruning(height);
  thread.whenDurable(() => process.stdout.write(`${height} ${bytesToHex(stateRoot)}\n`));
  executeNext();
  if (height === CRASH_HEIGHTS) void thread.close();
};
const remaining = blocks.slice(Number(from) - 1).values();
function executeNext(): void {
  const { value } = remaining.next();
  if (value !== undefined) thread.execute(value.block, value.bodies);
}
for (let i = 0; i < WINDOW; i++) executeNext();
