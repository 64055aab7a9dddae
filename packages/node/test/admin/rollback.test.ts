import { join } from "node:path";
import { type Digest, must } from "@touchmark/core";
import { balances, KEYSPACE_NUMBERS } from "@touchmark/state";
import { expect, test } from "vitest";
import { homePaths } from "../../src/config/home.ts";
import { BlockExecutor } from "../../src/execution/block-executor.ts";
import { LevelStore } from "../../src/storage/level-store.ts";
import { run } from "../config/run.ts";
import { temporaryDirectory } from "../execution/threads.ts";
import { type FullBlock, finalityOf, genesisOf, history } from "../execution/world.ts";
import { alter, homeWith } from "./signed-home.ts";

/** Much is opened and read here, whatever else the machine has to do. */
const TIMEOUT_MS = 300_000;
const GENESIS = genesisOf();
const blocks = [...history(GENESIS, 30, 20)];

async function entriesIn(path: string): Promise<ReadonlyMap<string, string>> {
  const store = await LevelStore.open({ path });
  const hex = (bytes: Uint8Array) => Buffer.from(bytes).toString("hex");
  const found = new Map<string, string>();
  for (let number = 1; number <= 0x8010; number++) {
    // No keyspace and no table has a number between these.
    if (number === 256) number = 0x8001;
    for (const { key, value } of store.entries(number)) found.set(hex(key), hex(value));
  }
  await store.close();
  return found;
}

async function executed(path: string, all: readonly FullBlock[]): Promise<Digest> {
  const executor = await BlockExecutor.open({ path, genesis: GENESIS, sync: false, keepsHistory: true });
  const { store } = executor;
  for (const { block, contents } of all) executor.execute(block, contents);
  const { root } = store.state.head;
  store.keepFinality(finalityOf(must(all.at(-1), "a block"), root));
  store.flush();
  await store.close();
  return root;
}

test("N-111, N-115 a chain that went back holds what it held then, and comes to the same state again", {
  timeout: TIMEOUT_MS,
}, async () => {
  const [path, early] = [join(temporaryDirectory(), "chain"), join(temporaryDirectory(), "chain")];
  const root = await executed(path, blocks);
  await executed(early, blocks.slice(0, 12));
  const home = await homeWith(GENESIS, path);
  const { chain } = homePaths(home);
  const { code, out } = await run("rollback", "--home", home, "--to", "12");
  expect([code, JSON.parse(out)]).toEqual([0, { from: 30, to: 12, executed: 12 }]);
  const [back, then, now] = [await entriesIn(chain), await entriesIn(early), await entriesIn(path)];
  // Links are made anew with the same events; certificates stay, since what they sign stays true.
  const isKept = ([key]: readonly [string, string]) => !/^80(?:06|10)/.test(key);
  expect(new Map([...back].filter(isKept))).toEqual(new Map([...then].filter(isKept)));
  expect([...back.keys()].some((key) => key.startsWith("8006"))).toBe(true);
  expect(await executed(chain, blocks.slice(12))).toEqual(root);
  expect(await entriesIn(chain)).toEqual(now);
});

test("N-111 leaves that a disk has spoiled are mended by going back, even to where the chain is", async () => {
  const path = join(temporaryDirectory(), "chain");
  await executed(path, blocks);
  const home = await homeWith(GENESIS, path);
  await alter(home, (leaves) => {
    const [entry] = leaves.entries(KEYSPACE_NUMBERS[balances.name]);
    leaves.write([{ key: must(entry, "a balance").key, value: undefined }]);
  });
  const start = { path: homePaths(home).chain, genesis: GENESIS, sync: false };
  await expect(BlockExecutor.open(start)).rejects.toMatchObject({ code: "STORE_CORRUPT" });
  expect(await run("rollback", "--home", home, "--to", "30")).toMatchObject({ code: 0 });
  const { store } = await BlockExecutor.open(start);
  expect(store.height).toBe(30);
  await store.close();
});
