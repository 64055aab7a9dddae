/** `touchmark-node rollback`. */
import { rmSync } from "node:fs";
import { equalBytes, Height } from "@touchmark/core";
import { writeHomeVersion } from "@touchmark/node/config/home-version";
import { rollbackWrites } from "@touchmark/node/execution/block-records";
import { discardImport, replaceChain } from "@touchmark/node/execution/state-import";
import {
  decodeRecord,
  decodeTableKey,
  firstStoredHeight,
  readRecord,
  tableKey,
  tables,
} from "@touchmark/node/execution/tables";
import { readValuesAt } from "@touchmark/node/execution/undo-records";
import { syncTree } from "@touchmark/node/runtime/durable-file";
import { NodeError } from "@touchmark/node/runtime/errors";
import { reportProgress, withProgress } from "@touchmark/node/runtime/progress";
import { checkAllFiles } from "@touchmark/node/storage/level-files/check-files";
import { LevelStore, openState } from "@touchmark/node/storage/level-store";
import { nodeLedger } from "@touchmark/services/ledger/node-ledger";
import {
  headOf,
  headWrite,
  LEDGER_VERSION,
  listKey,
  SINGLETON_KEY,
  type StateHead,
  toStateRoot,
  viewOf,
  type Write,
} from "@touchmark/state";
import { findActivationSnapshot } from "./activation-snapshot.ts";
import { BlockChecker, type HeightRange, rangeOf } from "./block-checks.ts";
import { copyChain, linkClosedSegments } from "./copy-history.ts";
import { diffStates, oldestRestartHeight, openStoppedChain, type StoppedChain } from "./databases.ts";
import { type Replay, requireOwnVersion, startReplay, storedBlock } from "./replay.ts";
import { checkSnapshotPath } from "./snapshot.ts";

const BATCH_WRITES_MAX = 256;

export interface RollbackOptions {
  readonly home: string;
  /** Undefined stands for the last final height. */
  readonly to: Height | undefined;
  /** A snapshot file to replay from if early blocks have been pruned. */
  readonly snapshot: string | undefined;
}

export interface RollbackResult {
  readonly from: Height;
  readonly to: Height;
  /** The heights that were checked without execution. */
  readonly checked: HeightRange | undefined;
  readonly executed: HeightRange | undefined;
}

/**
 * N-731: Resets the chain database to an earlier height. The WAL is not changed, so the next start executes the
 * same blocks again. This repairs damage from a software or disk fault and cannot undo a final block.
 */
export async function rollback(options: RollbackOptions): Promise<RollbackResult> {
  checkSnapshotPath(options.snapshot);
  const chain = await openStoppedChain(options.home);
  const directory = `${chain.paths.chain}.rollback`;
  try {
    rmSync(directory, { recursive: true, force: true });
    const result = await createEarlierCopy(chain, directory, options).finally(() => chain.close());
    // N-1063: the record may already name the next version.
    writeHomeVersion(options.home, LEDGER_VERSION);
    discardImport(chain.paths.chain);
    replaceChain(chain.paths.chain, directory);
    return result;
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

/** Changes a copy, because the changes can be too large for one atomic write. */
async function createEarlierCopy(
  chain: StoppedChain,
  directory: string,
  options: RollbackOptions,
): Promise<RollbackResult> {
  const { source } = chain;
  const from = headOf(source)?.height ?? Height.of(0);
  if (options.to !== undefined) {
    return await replayInto(chain, directory, { ...options, from, to: options.to });
  }

  const head = lastFinalHead(chain, from);
  const to = head.height;
  const previous = readValuesAt(source, to, from);
  if (previous === undefined) return await replayInto(chain, directory, { ...options, from, to });

  await copyChecked(source, directory);

  // The abandoned program may have accepted other transactions than the chosen one will.
  const lists = heightsAbove(to, from).map((height) => ({ key: listKey(height), value: undefined }));
  await writeInBatches(directory, [...previous.values(), ...lists, headWrite(head)]);
  await writeInBatches(directory, resultDeletions(chain, to, from));
  await checkState(chain, directory);
  syncTree(directory);
  return { from, to, checked: undefined, executed: undefined };
}

/** The highest executed height that has a certificate, and the certified root. */
function lastFinalHead({ source, start }: StoppedChain, from: Height): StateHead {
  for (let height = from; height > 0; height = Height.of(height - 1)) {
    const finality = readRecord(source, tables.finalities, height);
    if (finality !== undefined) return { height, root: toStateRoot(finality.stateRoot) };
  }
  return { height: Height.of(0), root: toStateRoot(start.genesis.stateRoot) };
}

function heightsAbove(lower: Height, upper: Height): readonly Height[] {
  return Array.from({ length: upper - lower }, (_, offset) => Height.of(lower + 1 + offset));
}

/** Throws unless the entries have the root that the state's head names. */
async function checkState({ start }: StoppedChain, path: string): Promise<void> {
  await using store = await LevelStore.open({ path });
  openState(nodeLedger, start.chain, store);
}

async function copyChecked(source: StoppedChain["source"], directory: string): Promise<void> {
  // The copy would give a damaged table valid checksums.
  checkAllFiles(source.path);
  linkClosedSegments(source.path, directory);
  await copyChain(source.path, directory);
}

/** Computes the state of the target height again, by executing the blocks up to it. */
async function replayInto(
  chain: StoppedChain,
  directory: string,
  { home, from, to, snapshot }: RollbackOptions & Pick<RollbackResult, "from" | "to">,
): Promise<RollbackResult> {
  const { source } = chain;
  requireOwnVersion(source);
  if (to > from) {
    throw new NodeError("ROLLBACK_TOO_FAR", { at: home, detail: `the chain is at height ${from}` });
  }
  await checkTarget(chain, to, snapshot);

  await copyChecked(source, directory);
  const replay = await startReplay(chain, snapshot, to);
  try {
    const base = replay.height;
    checkEarlierBlocks(chain, replay);
    while (replay.height < to) {
      replayNextBlock(chain, replay);
      reportProgress("Executing blocks", replay.height - base, to - base);
    }

    await writeInBatches(directory, diffStates(source, replay.store));
    await writeInBatches(directory, resultDeletions(chain, to, from));
    syncTree(directory);
    return { from, to, checked: rangeOf(firstStoredHeight(source), base), executed: rangeOf(base + 1, to) };
  } finally {
    await replay.close();
  }
}

async function writeInBatches(path: string, writes: Iterable<Write>): Promise<void> {
  const store = await LevelStore.open({ path, sync: false });
  try {
    const batch: Write[] = [];
    for (const write of writes) if (batch.push(write) === BATCH_WRITES_MAX) store.write(batch.splice(0));
    store.write(batch);
  } finally {
    await store.close();
  }
}

async function checkTarget({ paths, start, source }: StoppedChain, to: Height, snapshot: string | undefined) {
  const tooFar = (detail: string) => new NodeError("ROLLBACK_TOO_FAR", { at: source.path, detail });
  const oldest = await oldestRestartHeight(paths, start.chain);
  const base = (snapshot === undefined ? findActivationSnapshot(paths)?.height : undefined) ?? 0;
  if (to < base && oldest <= base) {
    throw tooFar(
      `the lowest target is ${base}, the height of the activation snapshot. A rollback to that height replaces the whole state with one that the validators have certified`,
    );
  }
  if (to < oldest) throw tooFar(`the lowest target is ${oldest}, the height of the oldest WAL checkpoint`);
  const first = firstStoredHeight(source);
  if (to < first - 1) throw tooFar(`the stored blocks start at height ${first}`);
}

/** N-1061: a rollback keeps these blocks as they are. */
function checkEarlierBlocks(chain: StoppedChain, { store, height: base }: Replay): void {
  const checker = new BlockChecker(chain, viewOf(store));
  for (let height = firstStoredHeight(chain.source); height <= base; height = Height.of(height + 1)) {
    const detail = checker.checkUnexecuted(storedBlock(chain, height), height === base);
    if (detail !== undefined) {
      throw new NodeError("STORE_CORRUPT", { at: chain.source.path, detail: `height ${height}: ${detail}` });
    }
    reportProgress("Checking blocks", height, base);
  }
}

function replayNextBlock(chain: StoppedChain, replay: Replay): void {
  const { block, bodies } = storedBlock(chain, Height.of(replay.height + 1));
  const { stateRoot } = replay.apply(block, bodies);
  const stored = chain.blocks.outcome(block.height)?.stateRoot;
  if (stored !== undefined && equalBytes(stored, stateRoot)) return;
  const detail = `replaying height ${block.height} gives a different state root than the stored one; roll back below that height`;
  throw new NodeError("STATE_DIVERGED", { at: chain.source.path, detail });
}

/** N-115: Deletes the past state values recorded above `to`. If none remain, recording starts afresh. */
function* historyDeletions(source: StoppedChain["source"], to: Height): Iterable<Write> {
  const { history, earliestState } = tables;
  const historyStart = readRecord(source, earliestState, SINGLETON_KEY);
  if (historyStart !== undefined && historyStart > to) {
    yield { key: tableKey(earliestState, SINGLETON_KEY), value: undefined };
  }
  for (const { key } of withProgress("Reading past values", source.entries(history.number))) {
    if (decodeTableKey(history, key, source.path).height > to) yield { key, value: undefined };
  }
}

/** Deletes the results above the height `to`. Certificates and archived batches are kept. */
function* resultDeletions({ source, blocks }: StoppedChain, to: Height, from: Height): Iterable<Write> {
  for (let height = to + 1; height <= from; height++) {
    yield* rollbackWrites(blocks, Height.of(height));
    reportProgress("Removing blocks", height - to, from - to);
  }
  // A validator set change at height h is recorded by block h + 1, so the change at `to` is deleted too.
  const { number, name, value } = tables.setChanges;
  for (const entry of source.entries(number)) {
    const { height } = decodeRecord({ name, value }, entry.value, source.path);
    if (height >= to) yield { key: entry.key, value: undefined };
  }
  yield* historyDeletions(source, to);
}
