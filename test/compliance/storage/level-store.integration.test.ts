import { spawn } from "node:child_process";
import { once } from "node:events";
import {
  cpSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { must, Prng } from "@touchmark/core";
import { LevelStore, NodeError, type NodeErrorCode } from "@touchmark/node";
import { expect, onTestFinished, test } from "vitest";
import { batchOfRound, roundOfStore } from "../rounds.ts";
import { openLevelStore, temporaryDirectory } from "../temporary.ts";
import { storeSuite } from "./store-suite.ts";

const paths = new Map<unknown, string>();

async function openAt(path: string): Promise<LevelStore> {
  const store = await openLevelStore({ path, cacheEntries: true });
  paths.set(store, path);
  return store;
}

storeSuite("LevelDB", {
  open: () => openAt(join(temporaryDirectory(), "chain")),
  reopen: async (store) => {
    if (store instanceof LevelStore) await store.close();
    return openAt(must(paths.get(store), "the store's path"));
  },
});

const KEY = Uint8Array.of(0, 4, 1);
const VALUE = Uint8Array.of(1);
const NODE_PACKAGE = join(import.meta.dirname, "../../../packages/node");
const HOLD_LOCK = `
  import { ClassicLevel } from "classic-level";
  await new ClassicLevel(process.argv[1]).open();
  console.log("open");
  process.stdin.resume();
`;

async function failureOf(opening: Promise<unknown>): Promise<NodeError> {
  const error = await opening.catch((it: unknown) => it);
  if (error instanceof NodeError) return error;
  throw new Error("expected a NodeError", { cause: error });
}

async function expectRefusal(path: string, code: NodeErrorCode): Promise<NodeError> {
  const error = await failureOf(LevelStore.open({ path }));
  expect(error).toMatchObject({ code, at: path });
  return error;
}

/** Writes this many rounds to a new store, closes it and returns its path. */
async function writeRounds(rounds: number): Promise<string> {
  const path = join(temporaryDirectory(), "chain");
  const store = await openLevelStore({ path });
  for (let round = 1; round <= rounds; round++) store.write(batchOfRound(round));
  await store.close();
  return path;
}

function fileOf(path: string, pattern: RegExp): string {
  return join(
    path,
    must(
      readdirSync(path).find((it) => pattern.test(it)),
      `a file ${pattern}`,
    ),
  );
}

test("L-1 after the log file is truncated, every batch is complete or absent", async () => {
  const path = await writeRounds(8);
  const { size } = statSync(fileOf(path, /\.log$/));
  const seen: number[] = [];
  for (const share of [0.05, 0.45, 0.99]) {
    const copy = join(temporaryDirectory(), "cut");
    cpSync(path, copy, { recursive: true });
    truncateSync(fileOf(copy, /\.log$/), Math.floor(share * size));
    const store = await openLevelStore({ path: copy });
    seen.push(roundOfStore(store));
    await store.close();
  }
  expect(seen).toEqual([0, 3, 7]);
});

test("a store that is already open is rejected, in the same process and in another", async () => {
  const path = join(temporaryDirectory(), "chain");
  const store = await openLevelStore({ path });
  await expectRefusal(path, "STORE_LOCKED");
  store.write([{ key: KEY, value: VALUE }]);
  await store.close();
  const other = spawn(process.execPath, ["--input-type=module", "--eval", HOLD_LOCK, path], {
    cwd: NODE_PACKAGE,
  });
  onTestFinished(() => void other.kill("SIGKILL"));
  await once(other.stdout, "data");
  const error = await expectRefusal(path, "STORE_LOCKED");
  expect(error.cause).toBeInstanceOf(Error);
  other.kill("SIGKILL");
  await once(other, "close");
  const again = await openLevelStore({ path });
  expect(again.get(KEY)).toEqual(VALUE);
});

test("a directory with unrelated files is rejected and left unchanged", async () => {
  const path = temporaryDirectory();
  writeFileSync(join(path, "letter.txt"), "dear reader");
  await expectRefusal(path, "STORE_FORMAT_UNKNOWN");
  expect(readdirSync(path)).toEqual(["letter.txt"]);
  await expectRefusal(join(path, "letter.txt"), "STORE_FORMAT_UNKNOWN");
});

test("a directory that cannot be created gives an error with its cause", async () => {
  const path = temporaryDirectory();
  writeFileSync(join(path, "file"), "");
  const error = await failureOf(LevelStore.open({ path: join(path, "file", "chain") }));
  expect(["STORE_FORMAT_UNKNOWN", "STORE_IO"]).toContain(error.code);
  expect(error.cause).toBeInstanceOf(Error);
});

test("a store with corrupt or missing files is rejected and not recreated", async () => {
  const path = await writeRounds(3);
  const damages: readonly (readonly [string, (copy: string) => void])[] = [
    ["CURRENT is missing", (copy) => rmSync(join(copy, "CURRENT"))],
    ["CURRENT is invalid", (copy) => writeFileSync(join(copy, "CURRENT"), "MANIFEST")],
    ["the manifest is missing", (copy) => rmSync(fileOf(copy, /^MANIFEST/))],
    ["the manifest is corrupt", (copy) => writeFileSync(fileOf(copy, /^MANIFEST/), new Prng(1).bytes(300))],
  ];
  for (const [what, damage] of damages) {
    const copy = join(temporaryDirectory(), "damaged");
    cpSync(path, copy, { recursive: true });
    damage(copy);
    const error = await failureOf(LevelStore.open({ path: copy }));
    expect(error.code, what).toBe("STORE_CORRUPT");
    expect(readFileSync(fileOf(copy, /\.log$/))).toEqual(readFileSync(fileOf(path, /\.log$/)));
  }
});

test("a store whose creation was interrupted is created again", async () => {
  const path = join(temporaryDirectory(), "chain");
  mkdirSync(path);
  for (const name of ["LOCK", "LOG", "MANIFEST-000001"]) writeFileSync(join(path, name), "");
  const store = await openLevelStore({ path });
  store.write([{ key: KEY, value: VALUE }]);
  expect(store.get(KEY)).toEqual(VALUE);
});

test("a long iteration over the last keyspace is complete, and writing during it throws", async () => {
  const store = await openLevelStore({ path: temporaryDirectory() });
  const numbers = Array.from({ length: 9_000 }, (_, i) => i);
  store.write(numbers.map((i) => ({ key: Uint8Array.of(255, 255, i >> 8, i & 255), value: VALUE })));
  store.write([{ key: Uint8Array.of(255, 254, 255), value: VALUE }]);
  const found = [...store.entries(0xffff)].map(({ key: [, , high = 0, low = 0] }) => high * 256 + low);
  expect(found).toEqual(numbers);
  let listed = 0;
  const read = () => {
    for (const _ of store.entries(0xffff)) if (++listed === 10) store.write([]);
  };
  expect(read).toThrow("must not be written during an iteration");
});

test("a closed store throws on use, and closing it again has no effect", async () => {
  const store = await openLevelStore({ path: temporaryDirectory(), sync: false, cacheBytes: 0 });
  store.write([{ key: KEY, value: VALUE }]);
  await store.close();
  await store.close();
  expect(() => store.get(KEY)).toThrow("the store is closed");
  expect(() => store.write([])).toThrow("the store is closed");
  expect(() => [...store.entries(4)]).toThrow("the store is closed");
});

test("after a disk failure the store reports STORE_IO and rejects further use", async () => {
  const path = join(temporaryDirectory(), "chain");
  const store = await openLevelStore({ path, sync: false });
  store.write([{ key: KEY, value: VALUE }]);
  // Writes to the open file still succeed, but creating the next file fails.
  rmSync(path, { recursive: true });
  const large = [{ key: KEY, value: new Uint8Array(1_000_000) }];
  const fill = () => {
    for (let i = 0; i < 40; i++) store.write(large);
  };
  expect(fill).toThrow(expect.objectContaining({ name: "NodeError", code: "STORE_IO", at: path }));
  for (const use of [() => store.get(KEY), () => store.write([]), () => [...store.entries(4)]])
    expect(use).toThrow(NodeError);
  await store.close();
});
