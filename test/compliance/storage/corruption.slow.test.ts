import { cpSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { bytesToHex, must, Prng } from "@touchmark/core";
import { NodeError, openState } from "@touchmark/node";
import { nodeLedger } from "@touchmark/services/ledger/node-ledger";
import { MemoryStore } from "@touchmark/state";
import { expect, test } from "vitest";
import { sampleSize } from "../../support/sample-size.ts";
import { CHAIN, createLedger, makeHistory } from "../history.ts";
import { openLevelStore, temporaryDirectory } from "../temporary.ts";
import { beginImport, importNext, snapshotOf, unwrap } from "./snapshots.ts";

const history = makeHistory(4, 120);

/**
 * Writes a history to a store, closes it and appends each root to `roots`. LevelDB keeps the data in its log
 * file until the store is opened again, and in a table file after that.
 */
async function writeStore(roots: string[]): Promise<string> {
  const path = join(temporaryDirectory(), "chain");
  const store = await openLevelStore({ path });
  const ledger = createLedger(store, 100);
  for (const block of history.blocks) ledger.apply(block);
  await store.close();
  roots.push(createLedger(new MemoryStore(), 100).root, ...history.roots);
  return path;
}

/** Flips eight bytes in the largest file with the given extension. */
function damage(path: string, extension: string, at: (size: number) => number, mask = 0xa5): void {
  const files = readdirSync(path).filter((it) => it.endsWith(extension));
  const contents = files.map((it) => ({ name: join(path, it), bytes: readFileSync(join(path, it)) }));
  const { name, bytes } = must(contents.sort((a, b) => b.bytes.length - a.bytes.length)[0], `a ${extension}`);
  expect(bytes.length).toBeGreaterThan(10_000);
  const from = at(bytes.length);
  for (let i = from; i < Math.min(bytes.length, from + 8); i++) bytes[i] = (bytes[i] ?? 0) ^ mask;
  writeFileSync(name, bytes);
}

/** Opens the store and returns its height and root, or the error. */
async function tryOpen(
  path: string,
): Promise<{ readonly height: number; readonly root: string } | NodeError> {
  try {
    const store = await openLevelStore({ path });
    try {
      const { height, root } = openState(nodeLedger, CHAIN, store).head;
      return { height, root: bytesToHex(root) };
    } finally {
      await store.close();
    }
  } catch (error) {
    if (error instanceof NodeError) return error;
    throw error;
  }
}

test("L-23 a store that has lost a write is rejected even though its checksums are valid", async () => {
  const path = await writeStore([]);
  const store = await openLevelStore({ path });
  const [lost] = store.entries(1);
  store.write([{ key: must(lost, "an entry").key, value: undefined }]);
  await store.close();
  const error = await tryOpen(path);
  expect(error).toMatchObject({ code: "STORE_CORRUPT", at: path });
  expect(String(error)).toMatch(/The database is corrupt.*STATE_DAMAGED height=\d+\. /);
});

// If everything after the corruption is lost, the store holds an earlier block's state, and consensus replays
// the rest.
test.each([".log", ".ldb"])(
  "L-23 a store with a corrupt %s file is rejected or opens at a valid earlier state",
  async (extension) => {
    const roots: string[] = [];
    const path = await writeStore(roots);
    if (extension === ".ldb") await tryOpen(path);
    const prng = new Prng(8);
    let refused = 0;
    for (let i = 0; i < sampleSize({ quick: 4, full: 10 }); i++) {
      const copy = join(temporaryDirectory(), "damaged");
      cpSync(path, copy, { recursive: true });
      damage(copy, extension, (size) => prng.below(size), prng.between(1, 255));
      const outcome = await tryOpen(copy);
      if (outcome instanceof NodeError) {
        expect(outcome).toMatchObject({ code: "STORE_CORRUPT", at: expect.stringContaining(copy) });
        refused++;
      } else expect(outcome.root).toBe(roots[outcome.height]);
    }
    expect(refused).toBeGreaterThan(0);
  },
);

test("L-23 an empty store and an unfinished import are rejected with distinct codes", async () => {
  const path = join(temporaryDirectory(), "chain");
  expect(await tryOpen(path)).toMatchObject({ code: "STORE_EMPTY", at: path });
  const ledger = createLedger(new MemoryStore(), 100);
  const snapshot = snapshotOf(ledger);
  const store = await openLevelStore({ path });
  unwrap(importNext(beginImport(CHAIN, store, snapshot), snapshot));
  await store.close();
  expect(await tryOpen(path)).toMatchObject({ code: "STORE_IMPORT_INCOMPLETE", at: path });
});
