import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { utf8ToBytes } from "@touchmark/core";
import { ClassicLevel } from "classic-level";
import { afterEach, beforeEach, expect, test } from "vitest";
import { LevelStore } from "../../src/index.ts";

const KEY = Uint8Array.of(0);
let path = "";

beforeEach(() => {
  path = mkdtempSync(join(tmpdir(), "touchmark-"));
});

afterEach(() => rmSync(path, { recursive: true, force: true }));

/** Creates a database as another application would. */
async function writeForeign(key: Uint8Array, value: Uint8Array): Promise<void> {
  const db = new ClassicLevel<Uint8Array, Uint8Array>(path, { keyEncoding: "view", valueEncoding: "view" });
  await db.put(key, value);
  await db.close();
}

test("a database of another application or in another format is rejected", async () => {
  await writeForeign(utf8ToBytes("foreign"), utf8ToBytes("foreign"));
  await expect(LevelStore.open({ path })).rejects.toMatchObject({ code: "STORE_FORMAT_UNKNOWN", at: path });
  await writeForeign(KEY, utf8ToBytes("touchmark store 0"));
  await expect(LevelStore.open({ path })).rejects.toMatchObject({ code: "STORE_FORMAT_UNKNOWN", at: path });
  await writeForeign(KEY, utf8ToBytes("touchmark store 2"));
  const store = await LevelStore.open({ path });
  expect(() => store.get(utf8ToBytes("foreign"))).toThrow(/checksum mismatch/);
  await store.close();
});

test("an empty database, as left by an interrupted creation, is initialised as a store", async () => {
  const db = new ClassicLevel(path);
  await db.open();
  await db.close();
  const store = await LevelStore.open({ path });
  expect([...store.entries(1)]).toEqual([]);
  await store.close();
});
