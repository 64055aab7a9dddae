import { type Page, SEARCH_PAGE_MAX } from "@touchmark/api";

export type PageReader<T> = (page: {
  readonly after: string | undefined;
  readonly limit: number;
}) => Promise<Page<T>>;

interface PageRange {
  readonly after?: string | undefined;
  readonly limit?: number;
  readonly pageSize?: number;
}

/** Reads pages until it has `limit` items, or until the list ends. */
export async function collectPages<T>(
  read: PageReader<T>,
  { after, limit = Number.POSITIVE_INFINITY, pageSize = SEARCH_PAGE_MAX }: PageRange = {},
): Promise<Page<T>> {
  const items: T[] = [];
  let next = after;
  do {
    const page = await read({ after: next, limit: Math.min(pageSize, limit - items.length) });
    items.push(...page.items);
    next = page.next;
  } while (next !== undefined && items.length < limit);
  return { items, next };
}
