import { bytesToHex, must } from "@touchmark/core";
import { ExecutorThread } from "../../src/execution/executor-thread.ts";
import { CRASH_HEIGHTS, CRASH_PER_BLOCK } from "./crash.ts";
import { archivedOf, batchOf, genesisOf, history, START } from "./world.ts";

/**
 * A program to be killed: on the folder at its first argument it goes through the history from the height of its second,
 * a few blocks at a time as a loop does, archives each, and prints each height with its root once both are durable.
 * With a third argument it keeps only so many heights.
 */
const [WINDOW, CHECKPOINT_EVERY] = [4, 25];
const [path = "", from = "", keeps] = process.argv.slice(2);
const genesis = genesisOf();
const retention = keeps === undefined ? {} : { retention: { heights: Number(keeps), time: 0n } };
const thread = await ExecutorThread.start({ path, genesis, sync: true, ...retention });
thread.onFailure = (error) => {
  throw error;
};
const blocks = [...history(genesis, CRASH_HEIGHTS, CRASH_PER_BLOCK)];
thread.onExecuted = ({ height, stateRoot }) => {
  const full = must(blocks[height - 1], "a block");
  const sightings = full.block.transactions.map(({ txid }) => ({ txid, timestamp: START }));
  thread.archive(archivedOf(full, [batchOf(0, height, sightings)], stateRoot));
  if (height % CHECKPOINT_EVERY === 0) thread.settled(height);
  thread.whenDurable(() => process.stdout.write(`${height} ${bytesToHex(stateRoot)}\n`));
  executeNext();
  if (height === CRASH_HEIGHTS) void thread.close();
};
const left = blocks.slice(Number(from) - 1).values();
function executeNext(): void {
  const { value } = left.next();
  if (value !== undefined) thread.execute(value.block, value.contents);
}
for (let i = 0; i < WINDOW; i++) executeNext();
