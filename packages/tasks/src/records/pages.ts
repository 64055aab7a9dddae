import { bisect, isInPeriod, type Page, type Period, SEARCH_PAGE_MAX } from "@touchmark/api";
import type { Nanos } from "@touchmark/core";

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

/** For entries that are numbered in the order of their times. `end` is the first index after the period. */
export async function indexesInPeriod(
  count: number,
  timeOf: (index: number) => Promise<Nanos>,
  { since, until }: Period,
) {
  const start =
    since === undefined ? 0 : await bisect(0, count, async (it) => isInPeriod({ since }, await timeOf(it)));
  const end =
    until === undefined
      ? count
      : await bisect(start, count, async (it) => !isInPeriod({ until }, await timeOf(it)));
  return { start, end };
}
