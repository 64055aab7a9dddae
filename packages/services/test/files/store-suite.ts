/** The behaviour that every `FileStore` must have. */
import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { readAllBytes } from "@touchmark/client/files";
import { expect, test } from "vitest";
import { temporaryDirectory } from "../../../node/test/execution/threads.ts";
import { type Content, nameOf, wholeOf } from "../../src/files/content.ts";
import type { FileStore } from "../../src/files/file-store.ts";
import { contentOf, randomFile } from "./fixtures.ts";

async function add(store: FileStore, bytes: Uint8Array, content = contentOf(bytes)): Promise<Content> {
  const path = join(temporaryDirectory(), "partial");
  writeFileSync(path, bytes);
  await store.add(content, path);
  expect(existsSync(path)).toBe(false);
  return content;
}

async function namesIn(store: FileStore): Promise<readonly string[]> {
  const names: string[] = [];
  for await (const content of store.list()) names.push(nameOf(content));
  return names.sort();
}

/** `largeBytes` must be enough for the store's handling of large files. */
export function testFileStore(kind: string, create: () => FileStore, largeBytes: number): void {
  test(`N-180 ${kind}: a large file reads back whole and by range`, async () => {
    const [store, bytes] = [create(), randomFile(largeBytes)];
    const content = await add(store, bytes);
    expect(await store.has(content)).toBe(true);
    expect(contentOf(await readAllBytes(store.read(content, wholeOf(content))))).toEqual(content);
    const range = { start: largeBytes - 70, end: largeBytes - 3 };
    expect(await readAllBytes(store.read(content, range))).toEqual(bytes.slice(range.start, range.end));
  });

  test(`N-180 ${kind}: the list has the added files and not the removed ones`, async () => {
    const store = create();
    expect(await namesIn(store)).toEqual([]);
    const removed = await add(store, randomFile(9));
    const kept = await Promise.all([1, 2, 3, 4, 5].map((size) => add(store, randomFile(size))));
    await store.remove(removed);
    await store.remove(removed);
    expect(await namesIn(store)).toEqual(kept.map(nameOf).sort());
    expect(await store.has(removed)).toBe(false);
    expect(await readAllBytes(store.read(removed, wholeOf(removed)))).toHaveLength(0);
  });

  test(`N-180 ${kind}: a truncated copy is not reported, reads short, and can be replaced`, async () => {
    const [store, bytes] = [create(), randomFile(100)];
    const content = contentOf(bytes);
    await add(store, bytes.subarray(0, 40), content);
    expect(await store.has(content)).toBe(false);
    expect(await readAllBytes(store.read(content, wholeOf(content)))).toHaveLength(40);
    expect(await readAllBytes(store.read(content, { start: 50, end: 60 }))).toHaveLength(0);
    await add(store, bytes);
    expect(await readAllBytes(store.read(content, wholeOf(content)))).toEqual(bytes);
    expect(await store.has({ ...content, size: 40 })).toBe(false);
  });
}
