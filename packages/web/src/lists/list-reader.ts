import { withinRateLimit } from "@touchmark/client";
import type { IdKind } from "@touchmark/core";
import type { TaskClient } from "@touchmark/tasks";
import type { Me } from "../account/account.ts";
import { EVERYONE, type List, type ListRow, type Search } from "./list.ts";

const PAGE_ROWS = 25;
/** Each card reads its own proofs. */
const PAGE_CARDS = 12;
const CSV_PAGE_ROWS = 200;
/** Bounds the requests for one page, when few rows pass the list's condition. */
const REQUESTS_MAX = 10;

export function listReader<Kind extends IdKind, V>(
  client: TaskClient,
  me: Me | undefined,
  { entity, where, card, isProven, proveNames }: List<Kind, V>,
  { q, role, status, sort }: Search,
) {
  const scope = role.value === EVERYONE ? "all" : undefined;
  const query = { party: me?.id, scope, roles: role.values, statuses: status.values, q, sort } as const;
  const read = async (after: string | undefined, limit: number) => {
    const items: ListRow<Kind, V>[] = [];
    let next = after;
    for (let requests = 0; requests < REQUESTS_MAX && items.length < limit; requests++) {
      const page = await withinRateLimit(() => client.api.search(entity, { ...query, after: next, limit }));
      items.push(...page.items.filter((it) => where?.(it.record, me) ?? true));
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
    const proven = rows.flatMap(({ id }, at) =>
      records[at] === undefined ? [] : [{ id, record: records[at] }],
    );
    const names = await proveNames?.(
      client,
      proven.map((it) => it.record),
    );
    return proven.map((it, at) => ({ ...it, name: names?.[at] }));
  };
  return {
    csvPage: (after: string | undefined) => read(after, CSV_PAGE_ROWS),
    async page(after: string | undefined) {
      const { items, next } = await read(after, card ? PAGE_CARDS : PAGE_ROWS);
      return { items: isProven ? await prove(items) : items, next };
    },
  };
}
