import { bytesToHex, type Height, isRejection, must, Nanos, type Result, SECOND } from "@touchmark/core";
import {
  type Chain,
  catalog,
  MemoryStore,
  Snapshot,
  SnapshotImport,
  type StateStore,
  type Store,
} from "@touchmark/state";
import { CHAIN, createLedger, type History, makeHistory } from "../history.ts";

/** Short block intervals keep many blocks inside the replay window (L-4). */
export const SHORT_STEP = Nanos.of(SECOND);

/** Small limits, so that a small state still has many chunks. */
const LIMITS = { leaves: 24, bytes: 3_000 };

export function snapshotOf({ state }: { readonly state: StateStore }, limits = LIMITS): Snapshot {
  return new Snapshot(CHAIN, state.pin(), limits);
}

export function chunkStarts(snapshot: Snapshot): readonly Uint8Array[] {
  const running = beginImport(CHAIN, new MemoryStore(), snapshot);
  const starts: Uint8Array[] = [];
  for (; running.nextChunk !== undefined; unwrap(importNext(running, snapshot)))
    starts.push(running.nextChunk);
  return starts;
}

export function unwrap<T>(result: Result<T>): T {
  if (isRejection(result)) throw new Error(result.toString());
  return result;
}

export function beginImport(chain: Chain, store: Store, { head }: Pick<Snapshot, "head">): SnapshotImport {
  return unwrap(SnapshotImport.begin(catalog, chain, store, head));
}

/** Passes the next item that the import needs from the snapshot. */
export function importNext(to: SnapshotImport, from: Snapshot): Result<true> {
  const { nextChunk } = to;
  if (nextChunk !== undefined) return to.acceptChunk(from.chunk(nextChunk));
  const height = must(to.nextLists(1)[0], "a height");
  return to.acceptList(height, listOf(from, height));
}

export function listOf(from: Snapshot, height: Height): Uint8Array {
  return must(unwrap(from.list(height)), `the list of ${height}`);
}

export function importAll(chain: Chain, store: Store, from: Snapshot): void {
  const running = beginImport(chain, store, from);
  while (!running.isComplete) unwrap(importNext(running, from));
}

/** A short, deterministic history and a snapshot at its midpoint. */
export function shortHistory(): { readonly history: History; readonly snapshot: Snapshot } {
  const history = makeHistory(6, 16, SHORT_STEP);
  const ledger = createLedger(new MemoryStore(), 100);
  for (const block of history.blocks.slice(0, 8)) ledger.apply(block);
  return { history, snapshot: snapshotOf(ledger) };
}

/** The name of the next item that an import needs. */
export function nameOfNext(running: SnapshotImport): string {
  const { nextChunk } = running;
  return nextChunk === undefined ? `list ${running.nextLists(1)[0]}` : `chunk ${bytesToHex(nextChunk)}`;
}
