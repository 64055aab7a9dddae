import { cpSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { bytesToHex, must, Prng } from "@touchmark/core";
import { NodeError, openState } from "@touchmark/node";
import { MemoryStore } from "@touchmark/state";
import { expect, test } from "vitest";
import { openLevelStore, temporaryDirectory } from "./folders.ts";
import { CHAIN, Ledger, makeHistory } from "./history.ts";
import { beginImport, handNext, SnapshotTaken, taken } from "./snapshots.ts";

/** A closed store behind a history. LevelDB has it in its log; opened once more, in a table. Roots from genesis on. */
async function directoryOf(roots: string[]): Promise<string> {
  const history = makeHistory(4, 120);
  const path = join(temporaryDirectory(), "chain");
  const store = await openLevelStore({ path });
  const ledger = Ledger.begin(store, 100);
  for (const block of history.blocks) ledger.apply(block);
  await store.close();
  roots.push(Ledger.begin(new MemoryStore(), 100).root, ...history.roots);
  return path;
}

/** Some bytes of the largest file of this kind are others. */
function damage(path: string, ending: string, at: (size: number) => number, mask = 0xa5): void {
  const files = readdirSync(path).filter((it) => it.endsWith(ending));
  const contents = files.map((it) => ({ name: join(path, it), bytes: readFileSync(join(path, it)) }));
  const { name, bytes } = must(contents.sort((a, b) => b.bytes.length - a.bytes.length)[0], `a ${ending}`);
  expect(bytes.length).toBeGreaterThan(10_000);
  const from = at(bytes.length);
  for (let i = from; i < Math.min(bytes.length, from + 8); i++) bytes[i] = (bytes[i] ?? 0) ^ mask;
  writeFileSync(name, bytes);
}

/** What comes of opening it: the height and root, or the error's code. */
async function opened(path: string): Promise<{ readonly height: number; readonly root: string } | NodeError> {
  try {
    const store = await openLevelStore({ path });
    try {
      const { height, root } = openState(CHAIN, store).head;
      return { height, root: bytesToHex(root) };
    } finally {
      await store.close();
    }
  } catch (error) {
    if (error instanceof NodeError) return error;
    throw error;
  }
}

test("L-23 a store whose log is damaged in its middle is refused, though LevelDB opens it", async () => {
  const path = await directoryOf([]);
  damage(path, ".log", (size) => size >> 2);
  const store = await openLevelStore({ path });
  // Something is left: LevelDB has passed over the damage.
  expect(store.entries(1)[Symbol.iterator]().next().done).toBe(false);
  await store.close();
  const error = await opened(path);
  expect(error).toMatchObject({ code: "STORE_CORRUPT", at: path });
  expect(String(error)).toMatch(/the store is damaged: .*: STATE_DAMAGED height=\d+$/);
});

// Where all that stands behind the damage is lost, what is left is an earlier block's state: consensus has the later ones.
test.each([".log", ".ldb"])(
  "L-23 wherever a %s is damaged, what opens is a state that was",
  async (ending) => {
    const roots: string[] = [];
    const path = await directoryOf(roots);
    if (ending === ".ldb") await opened(path);
    const prng = new Prng(8);
    let refused = 0;
    for (let i = 0; i < 10; i++) {
      const copy = join(temporaryDirectory(), "damaged");
      cpSync(path, copy, { recursive: true });
      damage(copy, ending, (size) => prng.below(size), prng.between(1, 255));
      const outcome = await opened(copy);
      if (outcome instanceof NodeError) {
        expect(outcome).toMatchObject({ code: "STORE_CORRUPT", at: copy });
        refused++;
      } else expect(outcome.root).toBe(roots[outcome.height]);
    }
    expect(refused).toBeGreaterThan(0);
  },
);

test("L-23 a store without a state, and one whose import isn't over, are refused with other codes", async () => {
  const path = join(temporaryDirectory(), "chain");
  expect(await opened(path)).toMatchObject({ code: "STORE_EMPTY", at: path });
  const ledger = Ledger.begin(new MemoryStore(), 100);
  const { snapshot } = new SnapshotTaken(ledger, new MemoryStore());
  const store = await openLevelStore({ path });
  taken(handNext(beginImport(CHAIN, store, snapshot), snapshot));
  await store.close();
  expect(await opened(path)).toMatchObject({ code: "STORE_UNFINISHED", at: path });
});
