import type { StoredEntry } from "@touchmark/state";
import { checkAllFiles } from "./level-files/check-files.ts";
import { toStoreError } from "./level-protocol.ts";
import { FIRST_DATA_KEY, openLevel, toPlainBytes, UNCONVERTED_FORMAT } from "./open-level.ts";

const PAGE_ENTRIES = 4_096;
const BLOCK_CACHE_BYTES = 1024 * 1024;

/**
 * The entries of a database whose values have no checksums, in pages in key order. Writing them to a
 * `LevelStore` adds the checksums. The files are verified first, so that damaged data never gets a valid one.
 */
export async function* readUnconvertedEntries(path: string): AsyncIterable<readonly StoredEntry[]> {
  checkAllFiles(path);
  const db = await openLevel({ path, format: UNCONVERTED_FORMAT, cacheBytes: BLOCK_CACHE_BYTES });
  try {
    const entries = db.iterator({ gte: FIRST_DATA_KEY });
    for (;;) {
      const page = await entries.nextv(PAGE_ENTRIES);
      if (page.length === 0) return;
      yield page.map(([key, value]) => ({ key: toPlainBytes(key), value: toPlainBytes(value) }));
    }
  } catch (error) {
    throw toStoreError(path, error);
  } finally {
    await db.close();
  }
}
