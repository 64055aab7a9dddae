import { bytesToHex } from "@touchmark/core";
import { MemoryStore, type SnapshotStore, type Write } from "@touchmark/state";
import { expect, test } from "vitest";
import { CHAIN, type History, openLedger } from "../history.ts";
import { beginImport, importNext, nameOfNext, shortHistory, unwrap } from "./snapshots.ts";

const { history, snapshot } = shortHistory();

/** Simulates a crash immediately before or after the nth write. */
class CrashingStore extends MemoryStore {
  writesLeft = Number.POSITIVE_INFINITY;
  stopsBefore = false;

  override write(batch: readonly Write[]): void {
    this.writesLeft--;
    if (this.writesLeft === 0 && this.stopsBefore) throw new Error("stopped");
    super.write(batch);
    if (this.writesLeft === 0) throw new Error("stopped");
  }
}

/** Imports until completion or a crash. Returns the names of the requested items in order. */
function importInto(store: SnapshotStore): readonly string[] {
  const requested: string[] = [];
  try {
    const running = beginImport(CHAIN, store, snapshot);
    while (!running.isComplete) {
      requested.push(nameOfNext(running));
      unwrap(importNext(running, snapshot));
    }
  } catch (error) {
    expect(error).toMatchObject({ message: "stopped" });
  }
  return requested;
}

function expectChainContinues(
  store: SnapshotStore,
  { blocks, roots }: Pick<History, "blocks" | "roots">,
): void {
  const ledger = openLedger(store, 100);
  for (const block of blocks.slice(snapshot.head.height))
    expect(bytesToHex(ledger.apply(block).stateRoot)).toBe(roots[block.height - 1]);
}

test("T-12 an import that crashes before or after any write resumes without fetching stored items again", () => {
  const items = importInto(new MemoryStore());
  // One write to start, one per item and one to finish.
  const writes = items.length + 2;
  expect(items.length).toBeGreaterThan(8);
  for (const stopsBefore of [true, false]) {
    for (let stop = 1; stop <= writes; stop++) {
      const store = new CrashingStore();
      store.stopsBefore = stopsBefore;
      store.writesLeft = stop;
      importInto(store);
      store.writesLeft = Number.POSITIVE_INFINITY;
      const written = stop - (stopsBefore ? 1 : 0);
      expect(importInto(store)).toEqual(items.slice(Math.max(0, written - 1)));
      expectChainContinues(store, history);
    }
  }
});
