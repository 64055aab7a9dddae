import { withinRateLimit } from "@touchmark/client";
import { bytesToHex, type IdKind, propertiesOf } from "@touchmark/core";
import type { TaskClient } from "@touchmark/tasks";
import type { Me } from "../account/account.ts";
import { cached } from "../records/cache.ts";
import { EVERYONE, type List, type ListRow, type Search, type Source } from "./list.ts";

const PAGE_ROWS = 25;
/** Each card reads its own proofs. */
const PAGE_CARDS = 12;
export const CSV_PAGE_ROWS = 200;
/** Bounds the requests for one page, when few rows pass the list's condition. */
const REQUESTS_MAX = 10;

async function searchSource<Kind extends IdKind, V>(
  client: TaskClient,
  source: Source<Kind, V>,
  { q = "", status: { values }, sort }: Search,
): Promise<readonly ListRow<Kind, V>[]> {
  const all = await source.read(client);
  const hasStatus = (record: V) => values.some((it) => it === propertiesOf(record)["status"]);
  const rows = all.filter((it) => values.length === 0 || hasStatus(it.record));
  const isByName = sort === "name" || sort === "name-desc";
  // Each name can need proofs, so the names are read only on demand, and one at a time.
  if (q === "" && !isByName) return rows;

  const words = q.toLowerCase().split(/\s+/);
  const found: (ListRow<Kind, V> & { readonly name: string })[] = [];
  for (const row of rows) {
    const name = await cached(client, `row ${bytesToHex(row.id)}`, () => source.nameOf(client, row));
    if (words.every((it) => name.toLowerCase().includes(it))) found.push({ ...row, name });
  }

  if (isByName) found.sort((a, b) => a.name.localeCompare(b.name));
  return sort === "name-desc" ? found.reverse() : found;
}

export function listReader<Kind extends IdKind, V>(
  client: TaskClient,
  me: Me | undefined,
  { entity, source, where, group, card, isProven, isCsvProven, proveNames }: List<Kind, V>,
  search: Search,
) {
  const { q, role, status, since, sort } = search;
  const scope = role.value === EVERYONE ? "all" : undefined;
  const query = {
    party: me?.id,
    scope,
    roles: role.values,
    statuses: status.values,
    q,
    since,
    sort,
  } as const;

  const read = async (after: string | undefined, limit: number) => {
    if (source !== undefined) {
      const rows = await searchSource(client, source, search);
      const start = Number(after ?? 0);
      const end = start + limit;
      return { items: rows.slice(start, end), next: end < rows.length ? `${end}` : undefined };
    }

    const items: ListRow<Kind, V>[] = [];
    let next = after;
    for (let requests = 0; requests < REQUESTS_MAX && items.length < limit; requests++) {
      const page = await withinRateLimit(() => client.api.search(entity, { ...query, after: next, limit }));
      const rows = page.items.filter((it) => where?.(it.record, me) ?? true);
      items.push(...((await group?.(client, rows, status.values)) ?? rows));
      next = page.next;
      if (next === undefined) break;
    }
    return { items, next };
  };

  const prove = async (rows: readonly ListRow<Kind, V>[]): Promise<readonly ListRow<Kind, V>[]> => {
    const records = await client.getMany(
      entity,
      rows.map((it) => it.id),
    );
    const proven = rows.flatMap(({ id, members }, at) => {
      const record = records[at];
      if (record === undefined || where?.(record, me) === false) return [];
      return [{ id, record, members }];
    });

    const names = await proveNames?.(
      client,
      proven.map((it) => it.record),
    );
    return proven.map((it, at) => ({ ...it, name: names?.[at] }));
  };

  const pagesOf =
    (limit: number, proves = false) =>
    async (after: string | undefined) => {
      const { items, next } = await read(after, limit);
      return { items: proves ? await prove(items) : items, next };
    };

  return {
    csvPage: pagesOf(CSV_PAGE_ROWS, isCsvProven),
    page: pagesOf(card ? PAGE_CARDS : PAGE_ROWS, isProven),
  };
}
