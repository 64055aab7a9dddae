import { bytesToHex, type Height, isRejection, must, Nanos, type Result, SECOND } from "@touchmark/core";
import {
  type Chain,
  copySnapshot,
  MemoryStore,
  type Snapshot,
  SnapshotImport,
  type SnapshotStore,
  type Store,
} from "@touchmark/state";
import { CHAIN, createLedger, type History, makeHistory } from "../history.ts";

/** Short block intervals keep many blocks inside the replay window (L-4). */
export const SHORT_STEP = Nanos.of(SECOND);

/** Small limits, so that a small state still has many chunks. */
const OPTIONS = { limits: { leaves: 24, bytes: 3_000 }, entriesPerStep: 16 };

/** Copies a snapshot of a ledger step by step, while the ledger continues to execute blocks. */
export class SnapshotCopier {
  private readonly steps: ReturnType<typeof copySnapshot>;
  private copy: Snapshot | undefined;

  constructor(
    { state }: { readonly state: { readonly store: SnapshotStore } },
    into: SnapshotStore,
    options = OPTIONS,
  ) {
    this.steps = copySnapshot(CHAIN, state.store.pin(), into, options);
  }

  get isCopying(): boolean {
    return this.copy === undefined;
  }

  step(): void {
    if (this.copy !== undefined) return;
    const { done, value } = this.steps.next();
    if (done === true) this.copy = unwrap(value);
  }

  get snapshot(): Snapshot {
    while (this.copy === undefined) this.step();
    return this.copy;
  }

  /** All chunks, in hex. */
  get chunks(): readonly string[] {
    const { snapshot } = this;
    return [...snapshot.chunkStarts()].map((it) => bytesToHex(must(snapshot.chunk(it), "a chunk")));
  }
}

export function unwrap<T>(result: Result<T>): T {
  if (isRejection(result)) throw new Error(result.toString());
  return result;
}

export function beginImport(chain: Chain, store: Store, { head }: Pick<Snapshot, "head">): SnapshotImport {
  return unwrap(SnapshotImport.begin(chain, store, head));
}

/** Passes the next item that the import needs from the snapshot. */
export function importNext(to: SnapshotImport, from: Snapshot): Result<true> {
  const { nextChunk } = to;
  if (nextChunk !== undefined) return to.acceptChunk(must(from.chunk(nextChunk), "a chunk"));
  const height = must(to.nextLists(1)[0], "a height");
  return to.acceptList(height, listOf(from, height));
}

export function listOf(from: Snapshot, height: Height): Uint8Array {
  return must(from.list(height), `the list of ${height}`);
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
  return { history, snapshot: new SnapshotCopier(ledger, new MemoryStore()).snapshot };
}

/** The name of the next item that an import needs. */
export function nameOfNext(running: SnapshotImport): string {
  const { nextChunk } = running;
  return nextChunk === undefined ? `list ${running.nextLists(1)[0]}` : `chunk ${bytesToHex(nextChunk)}`;
}
