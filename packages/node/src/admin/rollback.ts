import { equalBytes, Height } from "@touchmark/core";
import { headOf, ONLY_KEY, type Write, writesBetween } from "@touchmark/state";
import { executedRemoval } from "../execution/block-records.ts";
import { dropUnfinished } from "../execution/state-import.ts";
import { decodeRecord, firstIn, keyFrom, keyIn, recordIn, tables } from "../execution/tables.ts";
import { NodeError } from "../runtime/errors.ts";
import { beginReplay } from "./bases.ts";
import { recordsOf } from "./public-log.ts";
import { type Replay, storedBlock } from "./replay.ts";
import { type StoppedChain, stoppedChain } from "./stopped-chain.ts";

export interface RollbackAsk {
  readonly home: string;
  readonly to: Height;
  /** A state to begin from, where the node has no blocks from the genesis on. */
  readonly snapshot: string | undefined;
}

export interface Rollback {
  readonly from: Height;
  readonly to: Height;
  readonly executed: number;
}

/**
 * N-111: takes the chain database back to an earlier height, in one batch. What was agreed on and signed stays: the log
 * isn't touched, and the next start executes the same blocks again. So it mends what a faulty program or disk has made
 * of them, and undoes nothing that is final.
 */
export async function rollback(
  { home, to, snapshot }: RollbackAsk,
  told: (height: Height) => void,
): Promise<Rollback> {
  const chain = await stoppedChain(home);
  const { start, source } = chain;
  try {
    const from = headOf(source)?.height ?? Height.of(0);
    if (to > from)
      throw new NodeError("ROLLBACK_TOO_FAR", { at: home, what: `the chain is at height ${from}` });
    await checkLog(chain, to);
    const replay = await beginReplay({ start, source, snapshot, to, from: "newest" });
    try {
      const begun = replay.height;
      while (replay.height < to) {
        execute(chain, replay);
        told(replay.height);
      }
      dropUnfinished(chain.paths.chain);
      source.write([...writesBetween(source, replay.store), ...removalAbove(chain, to, from)]);
      return { from, to, executed: to - begun };
    } finally {
      await replay.close();
    }
  } finally {
    await chain.close();
  }
}

/** Y-1: the log goes on from its checkpoints; behind all of them it couldn't say what follows. */
async function checkLog({ paths, start, source }: StoppedChain, to: Height): Promise<void> {
  const records = await recordsOf(paths.wal, start.chain);
  const heights = records.flatMap((it) => (it.kind === "checkpoint" ? [it.checkpoint.finality.height] : []));
  const least = Math.min(...heights);
  if (heights.length > 0 && to < least)
    throw new NodeError("ROLLBACK_TOO_FAR", { at: source.path, what: `the log begins at height ${least}` });
  if (to < firstIn(source) - 1)
    throw new NodeError("ROLLBACK_TOO_FAR", {
      at: source.path,
      what: `the blocks begin at height ${firstIn(source)}`,
    });
}

function execute({ source }: StoppedChain, replay: Replay): void {
  const { block, contents } = storedBlock(source, Height.of(replay.height + 1));
  const { stateRoot } = replay.apply(block, contents);
  const stored = recordIn(source, tables.outcomes, block.height)?.stateRoot;
  if (stored !== undefined && equalBytes(stored, stateRoot)) return;
  const what = `height ${block.height} comes to another state than is stored: go back to one below it`;
  throw new NodeError("CHAIN_CONTRADICTED", { at: source.path, what });
}

/** N-115: what later heights have changed never was; a history that began above `to` begins anew. */
function forgottenAbove(source: StoppedChain["source"], to: Height): readonly Write[] {
  const { earlier, earliestState } = tables;
  const since = recordIn(source, earliestState, ONLY_KEY);
  const writes: Write[] = [];
  if (since !== undefined && since > to)
    writes.push({ key: keyIn(earliestState, ONLY_KEY), value: undefined });
  for (const { key } of source.entries(earlier.number)) {
    if (keyFrom(earlier, key, source.path).height > to) writes.push({ key, value: undefined });
  }
  return writes;
}

/** What execution had made of the later blocks; what was agreed on stays. */
function removalAbove({ source }: StoppedChain, to: Height, from: Height): readonly Write[] {
  const writes: Write[] = [];
  for (let height = to + 1; height <= from; height++)
    writes.push(...executedRemoval(source, Height.of(height)));
  // A set changes with the first block behind its last height.
  const { number, name, value } = tables.setChanges;
  for (const entry of source.entries(number)) {
    const { height } = decodeRecord({ name, value }, entry.value, source.path);
    if (height >= to) writes.push({ key: entry.key, value: undefined });
  }
  return [...writes, ...forgottenAbove(source, to)];
}
