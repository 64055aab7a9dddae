/** Reads a paged list to its end. */
import { ApiError, InputError } from "../errors.ts";

const TOO_MANY_REQUESTS = 429;
const RETRIES_MAX = 10;
const RETRY_MS_DEFAULT = 1_000;
const RETRY_MS_MAX = 10_000;

interface CursorPage<Item, Cursor> {
  readonly items: readonly Item[];
  readonly next?: Cursor | undefined;
}

/** Reads the page at a cursor, or the first page. */
export type PageReader<Item, Cursor = string> = (
  cursor: Cursor | undefined,
) => Promise<CursorPage<Item, Cursor>>;

/** A long list needs more requests than a node's rate limit allows at once. */
export async function withinRateLimit<T>(read: () => Promise<T>): Promise<T> {
  for (let retries = 0; ; retries++) {
    try {
      return await read();
    } catch (error) {
      const isLimited = error instanceof ApiError && error.status === TOO_MANY_REQUESTS;
      if (!isLimited || retries === RETRIES_MAX) throw error;
      const waitMs = Math.min(error.retryAfterMs ?? RETRY_MS_DEFAULT, RETRY_MS_MAX);
      await new Promise((resolve) => setTimeout(resolve, waitMs));
    }
  }
}

/** Yields the items of each page, and stops after `itemsMax` items. It yields at least once. */
export async function* eachPage<Item, Cursor>(
  read: PageReader<Item, Cursor>,
  itemsMax = Number.POSITIVE_INFINITY,
): AsyncGenerator<readonly Item[]> {
  const seen = new Set<Cursor>();
  let cursor: Cursor | undefined;
  let count = 0;
  do {
    const { items, next }: CursorPage<Item, Cursor> = await withinRateLimit(() => read(cursor));
    yield items.slice(0, itemsMax - count);
    count += items.length;
    if (next !== undefined && seen.has(next)) {
      throw new InputError("the node sent the same page twice", "Use another node.", "PAGE_REPEATED");
    }
    if (next !== undefined) seen.add(next);
    cursor = next;
  } while (cursor !== undefined && count < itemsMax);
}

/** Reads pages until it has `itemsMax` items or the list ends. A short or empty page need not be the last. */
export async function allItems<Item, Cursor = string>(
  read: PageReader<Item, Cursor>,
  itemsMax?: number,
): Promise<readonly Item[]> {
  const items: Item[] = [];
  for await (const page of eachPage(read, itemsMax)) items.push(...page);
  return items;
}
