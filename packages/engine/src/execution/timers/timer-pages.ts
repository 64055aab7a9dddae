/**
 * L-91: a B+ tree of fixed-length keys, whose pages are state entries.
 *
 * Pages are freed when they are empty, and never merged. Every split is even, so the depth is still logarithmic in
 * the number of insertions.
 */
import { assert, binary, byteAt, concatBytes, list, must, tuple, type ValueOf } from "@touchmark/core";
import { countSchema } from "../../records/fields.ts";

export const SORT_KEY_BYTES = 48;
export const PAGE_KEYS_MAX = 32;

export const pageSchema = tuple({
  /** Concatenated, because a list of keys would take several times the memory in the cache. */
  keys: binary(SORT_KEY_BYTES, PAGE_KEYS_MAX * SORT_KEY_BYTES),
  /** Empty in a leaf. Otherwise each key is the lower bound of one child, except the first, which is ignored. */
  children: list(countSchema, 0, PAGE_KEYS_MAX),
});
export type Page = ValueOf<typeof pageSchema>;

export const EMPTY_PAGE: Page = { keys: new Uint8Array(), children: [] };

/** The pages below the root. The caller stores the root. */
export interface Pages {
  readonly keysMax: number;
  get(number: number): Page;
  put(number: number, page: Page): void;
  /** Returns the number of the new page. */
  add(page: Page): number;
  remove(number: number): void;
}

/** The smallest key of a tree that is not empty. */
export function firstKey(pages: Pages, page: Page): Uint8Array {
  const child = page.children[0];
  return child === undefined ? lowerBound(page) : firstKey(pages, pages.get(child));
}

/** Returns the new root. The key must not be in the tree. */
export function insertKey(pages: Pages, root: Page, key: Uint8Array): Page {
  const page = insertBelow(pages, root, key);
  if (sizeOf(page) <= pages.keysMax) return page;
  const halves = split(page);
  return { keys: concatBytes(...halves.map(lowerBound)), children: halves.map((it) => pages.add(it)) };
}

/** Returns the new root. The key must be in the tree. */
export function removeKey(pages: Pages, root: Page, key: Uint8Array): Page {
  let page = removeBelow(pages, root, key);
  while (page.children.length === 1) {
    const child = must(page.children[0], "the only child of a page");
    page = pages.get(child);
    pages.remove(child);
  }
  return page;
}

/** The result can have one key too many. It is the same object if only pages below it have changed. */
function insertBelow(pages: Pages, page: Page, key: Uint8Array): Page {
  const index = indexOf(page, key);
  const child = page.children[index];
  if (child === undefined) return { keys: spliceKeys(page, index + 1, 0, key), children: [] };

  const before = pages.get(child);
  const after = insertBelow(pages, before, key);
  if (sizeOf(after) <= pages.keysMax) {
    if (after !== before) pages.put(child, after);
    return page;
  }

  const [left, right] = split(after);
  pages.put(child, left);
  return {
    keys: spliceKeys(page, index + 1, 0, lowerBound(right)),
    children: page.children.toSpliced(index + 1, 0, pages.add(right)),
  };
}

/** The result can be empty. It is the same object if only pages below it have changed. */
function removeBelow(pages: Pages, page: Page, key: Uint8Array): Page {
  const index = indexOf(page, key);
  const child = page.children[index];
  if (child === undefined) {
    assert(index >= 0 && compareAt(page, index, key) === 0, "a pending timer must be in its queue");
  } else {
    const before = pages.get(child);
    const after = removeBelow(pages, before, key);
    if (sizeOf(after) > 0) {
      if (after !== before) pages.put(child, after);
      return page;
    }
    pages.remove(child);
  }
  return { keys: spliceKeys(page, index, 1), children: page.children.toSpliced(index, 1) };
}

/** The position of the last key that is not above `key`. If there is none, -1 in a leaf and otherwise 0. */
function indexOf(page: Page, key: Uint8Array): number {
  let low = page.children.length === 0 ? 0 : 1;
  let high = sizeOf(page);
  while (low < high) {
    const middle = (low + high) >> 1;
    if (compareAt(page, middle, key) <= 0) low = middle + 1;
    else high = middle;
  }
  return low - 1;
}

function compareAt({ keys }: Page, index: number, key: Uint8Array): number {
  for (let i = 0; i < SORT_KEY_BYTES; i++) {
    const difference = byteAt(keys, index * SORT_KEY_BYTES + i) - byteAt(key, i);
    if (difference !== 0) return difference;
  }
  return 0;
}

function sizeOf({ keys }: Page): number {
  return keys.length / SORT_KEY_BYTES;
}

function lowerBound({ keys }: Page): Uint8Array {
  return keys.subarray(0, SORT_KEY_BYTES);
}

function spliceKeys({ keys }: Page, index: number, removed: number, ...added: Uint8Array[]): Uint8Array {
  const start = index * SORT_KEY_BYTES;
  return concatBytes(keys.subarray(0, start), ...added, keys.subarray(start + removed * SORT_KEY_BYTES));
}

function split(page: Page): readonly [Page, Page] {
  const { keys, children } = page;
  const half = Math.ceil(sizeOf(page) / 2);
  return [
    { keys: keys.slice(0, half * SORT_KEY_BYTES), children: children.slice(0, half) },
    { keys: keys.slice(half * SORT_KEY_BYTES), children: children.slice(half) },
  ];
}
