import { flushCompileCache } from "node:module";
import { bytesToHex, must } from "@touchmark/core";
import { ExecutorThread } from "../../src/execution/executor-thread.ts";
import { ledger } from "../test-ledger.ts";
import { archivedOf, batchOf, genesisOf, history, START } from "./test-chain.ts";

/**
 * A child process for the crash tests. Arguments: directory, first height and last height. Executes, archives and
 * prunes the test history, and prints each height and root once they are durable.
 */
const [WINDOW, CHECKPOINT_EVERY, RETAINED] = [4, 5, 8];
const [path = "", from = "", last = ""] = process.argv.slice(2);
// A killed process does not write the cache at exit.
flushCompileCache();
const genesis = genesisOf();
const thread = await ExecutorThread.start(ledger, {
  path,
  genesis,
  sync: true,
  treeCacheBytes: 0,
  segmentBytes: 4_096,

  retention: { heights: RETAINED, time: 0n },
});
thread.onFailure = (error) => {
  throw error;
};
const blocks = [...history(genesis, Number(last))];
thread.onExecuted = ({ height, stateRoot }) => {
  const full = must(blocks[height - 1], "a block");
  const sightings = full.block.transactions.map(({ txid }) => ({ txid, timestamp: START }));
  thread.archive(archivedOf(full, [batchOf(0, height, sightings)], stateRoot));
  if (height % CHECKPOINT_EVERY === 0) thread.allowPruning(height);
  thread.whenDurable(() => process.stdout.write(`${height} ${bytesToHex(stateRoot)}\n`));
  executeNext();
  if (height === blocks.length) void thread.close();
};
const remaining = blocks.slice(Number(from) - 1).values();
function executeNext(): void {
  const { value } = remaining.next();
  if (value !== undefined) thread.execute(value.block, value.bodies);
}
for (let i = 0; i < WINDOW; i++) executeNext();
