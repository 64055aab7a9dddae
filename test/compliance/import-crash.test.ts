import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { bytesToHex } from "@touchmark/core";
import { MemoryStore, type SnapshotStore, type Write } from "@touchmark/state";
import { expect, onTestFinished, test } from "vitest";
import { openLevelStore, temporaryDirectory } from "./folders.ts";
import { CHAIN, type History, Ledger } from "./history.ts";
import { beginImport, handNext, nameOfNext, shortStory, taken } from "./snapshots.ts";

const WRITER = fileURLToPath(new URL("./import-writer.ts", import.meta.url));
const { history, snapshot } = shortStory();

/** A store whose machine stops at one of its writes: before it, or right after it. */
class StoppingStore extends MemoryStore {
  writesLeft = Number.POSITIVE_INFINITY;
  stopsBefore = false;

  override write(batch: readonly Write[]): void {
    this.writesLeft--;
    if (this.writesLeft === 0 && this.stopsBefore) throw new Error("stopped");
    super.write(batch);
    if (this.writesLeft === 0) throw new Error("stopped");
  }
}

/** What was wanted, in this order, until it was complete or stopped. */
function importInto(store: SnapshotStore): readonly string[] {
  const wanted: string[] = [];
  try {
    const running = beginImport(CHAIN, store, snapshot);
    while (!running.isComplete) {
      wanted.push(nameOfNext(running));
      taken(handNext(running, snapshot));
    }
  } catch (error) {
    expect(error).toMatchObject({ message: "stopped" });
  }
  return wanted;
}

function goOn(store: SnapshotStore, { blocks, roots }: Pick<History, "blocks" | "roots">): void {
  const ledger = Ledger.open(store, 100);
  for (const block of blocks.slice(snapshot.head.height))
    expect(bytesToHex(ledger.apply(block).stateRoot)).toBe(roots[block.height - 1]);
}

test("T-12 stopped before or after any of its writes, an import goes on and fetches nothing again that is there", () => {
  const pieces = importInto(new MemoryStore());
  // One to begin, one for each piece, and one at the end.
  const writes = pieces.length + 2;
  expect(pieces.length).toBeGreaterThan(8);
  for (const stopsBefore of [true, false]) {
    for (let stop = 1; stop <= writes; stop++) {
      const store = new StoppingStore();
      store.stopsBefore = stopsBefore;
      store.writesLeft = stop;
      importInto(store);
      store.writesLeft = Number.POSITIVE_INFINITY;
      const isWhole = stop === writes && !stopsBefore;
      const written = stop - (stopsBefore ? 1 : 0);
      if (!isWhole) expect(importInto(store)).toEqual(pieces.slice(Math.max(0, written - 1)));
      goOn(store, history);
    }
  }
});

/** Kills the program when it has named its fourth piece; all that it has named. */
async function importAndKill(path: string): Promise<readonly string[]> {
  const child = spawn(process.execPath, [WRITER, path], { stdio: ["ignore", "pipe", "inherit"] });
  onTestFinished(() => {
    child.kill("SIGKILL");
  });
  let text = "";
  child.stdout.on("data", (data: Buffer) => {
    text += data.toString();
    if (text.split("\n").length > 4) child.kill("SIGKILL");
  });
  await once(child, "close");
  return text.split("\n").slice(0, -1);
}

test("T-12 a process that imports into LevelDB and is killed over and over ends with the state", async () => {
  const path = join(temporaryDirectory(), "chain");
  const done = new Set<string>();
  for (let names: readonly string[] = []; names.at(-1) !== "complete"; ) {
    names = await importAndKill(path);
    // What was named behind a piece says that this was written.
    for (const name of names) expect(done.has(name), name).toBe(false);
    for (const name of names.slice(0, -1)) done.add(name);
  }
  expect(done.size).toBeGreaterThan(4);
  goOn(await openLevelStore({ path }), history);
});
