import { equalBytes, Height } from "@touchmark/core";
import { diffStores, headOf, SINGLETON_KEY, type Write } from "@touchmark/state";
import { rollbackWrites } from "../execution/block-records.ts";
import { discardImport } from "../execution/state-import.ts";
import {
  decodeRecord,
  decodeTableKey,
  firstStoredHeight,
  readRecord,
  tableKey,
  tables,
} from "../execution/tables.ts";
import { NodeError } from "../runtime/errors.ts";
import { openStoppedChain, readWalRecords, type StoppedChain } from "./databases.ts";
import { type Replay, startReplay, storedBlock } from "./replay.ts";

export interface RollbackOptions {
  readonly home: string;
  readonly to: Height;
  /** A snapshot file to replay from if early blocks have been pruned. */
  readonly snapshot: string | undefined;
}

export interface RollbackResult {
  readonly from: Height;
  readonly to: Height;
  readonly executed: number;
}

/**
 * N-111: Resets the chain database to an earlier height in one atomic write. The WAL is not changed, so the
 * next start executes the same blocks again. This repairs damage from a software or disk fault and cannot
 * undo a final block.
 */
export async function rollback(
  { home, to, snapshot }: RollbackOptions,
  onProgress: (height: Height) => void,
): Promise<RollbackResult> {
  const chain = await openStoppedChain(home);
  const { start, source } = chain;
  try {
    const from = headOf(source)?.height ?? Height.of(0);
    if (to > from)
      throw new NodeError("ROLLBACK_TOO_FAR", { at: home, detail: `the chain is at height ${from}` });
    await checkTarget(chain, to);
    const replay = await startReplay({ start, source, snapshot, to, from: "newest" });
    try {
      const baseHeight = replay.height;
      while (replay.height < to) {
        replayNextBlock(chain, replay);
        onProgress(replay.height);
      }
      discardImport(chain.paths.chain);
      source.write([...diffStores(source, replay.store), ...executionDeletions(chain, to, from)]);
      return { from, to, executed: to - baseHeight };
    } finally {
      await replay.close();
    }
  } finally {
    await chain.close();
  }
}

/** Y-1: The node restarts from a WAL checkpoint, so the target must not be below the oldest one. */
async function checkTarget({ paths, start, source }: StoppedChain, to: Height): Promise<void> {
  const records = await readWalRecords(paths.wal, start.chain);
  const heights = records.flatMap((it) => (it.kind === "checkpoint" ? [it.checkpoint.finality.height] : []));
  const oldest = Math.min(...heights);
  if (heights.length > 0 && to < oldest)
    throw new NodeError("ROLLBACK_TOO_FAR", {
      at: source.path,
      detail: `the WAL starts at height ${oldest}`,
    });
  if (to < firstStoredHeight(source) - 1)
    throw new NodeError("ROLLBACK_TOO_FAR", {
      at: source.path,
      detail: `the stored blocks start at height ${firstStoredHeight(source)}`,
    });
}

function replayNextBlock({ source }: StoppedChain, replay: Replay): void {
  const { block, bodies } = storedBlock(source, Height.of(replay.height + 1));
  const { stateRoot } = replay.apply(block, bodies);
  const stored = readRecord(source, tables.outcomes, block.height)?.stateRoot;
  if (stored !== undefined && equalBytes(stored, stateRoot)) return;
  const detail = `replaying height ${block.height} gives a different state root than the stored one; roll back below that height`;
  throw new NodeError("STATE_DIVERGED", { at: source.path, detail });
}

/** N-115: Deletes the history above `to`. If history started above `to`, it starts again from there. */
function historyDeletions(source: StoppedChain["source"], to: Height): readonly Write[] {
  const { history, earliestState } = tables;
  const historyStart = readRecord(source, earliestState, SINGLETON_KEY);
  const writes: Write[] = [];
  if (historyStart !== undefined && historyStart > to)
    writes.push({ key: tableKey(earliestState, SINGLETON_KEY), value: undefined });
  for (const { key } of source.entries(history.number)) {
    if (decodeTableKey(history, key, source.path).height > to) writes.push({ key, value: undefined });
  }
  return writes;
}

/** Deletes the execution results above `to`. Consensus data is kept. */
function executionDeletions({ source }: StoppedChain, to: Height, from: Height): readonly Write[] {
  const writes: Write[] = [];
  for (let height = to + 1; height <= from; height++)
    writes.push(...rollbackWrites(source, Height.of(height)));
  // A set change takes effect with the block after its height.
  const { number, name, value } = tables.setChanges;
  for (const entry of source.entries(number)) {
    const { height } = decodeRecord({ name, value }, entry.value, source.path);
    if (height >= to) writes.push({ key: entry.key, value: undefined });
  }
  return [...writes, ...historyDeletions(source, to)];
}
