/** The columns and filters of an entity's list, for its command, its route and its page. */

import { hasPeriod, type Page, type Period, RECORDS_PAGE_MAX } from "@touchmark/api";
import { InputError } from "@touchmark/client";
import type { Id, IdKind } from "@touchmark/core";
import type { Entity, ListedEntity } from "@touchmark/state";
import type { Found } from "../records/names.ts";
import type { TaskClient } from "../runtime/client.ts";
import type { Domain } from "../runtime/domain.ts";
import type { Columns } from "./output.ts";
import { type DeclareColumns, tableColumns } from "./output-kinds.ts";
import { readerOf } from "./read-fields.ts";

export interface EntityList<Kind extends IdKind = IdKind, V = unknown> {
  readonly entity: ListedEntity<Id<Kind>, V>;
  readonly title: string;
  readonly description?: string;
  /**
   * The labels of the reader's roles, which are named after the record's fields. A page starts with the first.
   * `any` is every role, and `everyone` adds the records that all members can see.
   */
  readonly roles?: Readonly<Record<string, string>>;
  /** The labels of a page's status filter. The default has `any`, and the badges of the column `status`. */
  readonly statuses?: Readonly<Record<string, string>>;
  /** On a page, the first one links to the record. */
  readonly columns: Columns<Found<Kind, V>>;
}

const lists = new WeakSet<object>();

export function entityList<Kind extends IdKind, V>(
  entity: ListedEntity<Id<Kind>, V>,
  declaration: Omit<EntityList, "entity" | "columns"> & { readonly columns: DeclareColumns<Found<Kind, V>> },
): EntityList<Kind, V> {
  const list = { ...declaration, entity, columns: tableColumns(declaration.columns) };
  lists.add(list);
  return list;
}

export async function listsOf(domains: readonly Domain[]): Promise<readonly EntityList[]> {
  const modules: object[] = await Promise.all(domains.map(async (it) => (await it.reads?.()) ?? {}));
  return modules.flatMap((it) => Object.values(it)).filter((it) => lists.has(it));
}

/** The values of the filter `role`. */
export function rolesOf(list: EntityList | undefined): readonly string[] {
  const roles = Object.keys(list?.roles ?? {}).flatMap((it) => it.split(","));
  return [...new Set(roles)].filter((it) => it !== "everyone");
}

/** The values of the filter `status`. The node answers a misspelled one with an empty list. */
export function statusesOf({ value: { shape } }: Pick<Entity, "value">): readonly string[] {
  const status = shape.kind === "tuple" ? shape.fields["status"] : undefined;
  return status?.kind === "choice" ? status.names : [];
}

export interface RecordFilter extends Period {
  readonly role?: string | undefined;
  readonly of?: string | undefined;
  readonly status?: string | undefined;
  readonly after?: string | undefined;
  readonly limit: number;
}

/** Whether the filter needs `searchPage`. The node's plain list is ordered by id, and works without an index. */
export function needsSearch(entity: Pick<Entity, "linkIndex">, filter: RecordFilter): boolean {
  const { role, of, status } = filter;
  return (
    role !== undefined ||
    (hasPeriod(filter) && of === undefined) ||
    (status !== undefined && entity.linkIndex === undefined)
  );
}

/** One unproven page of the caller's records, newest first. Without a role, it also has the shared records. */
export async function searchPage<K, V>(
  client: TaskClient,
  entity: Entity<K, V>,
  { role, of, status, since, until, after, limit }: RecordFilter,
): Promise<Page<{ readonly id: K; readonly record: V }>> {
  if (of !== undefined) {
    throw new InputError('the filters "role" and "of" cannot be combined', "Remove one of them.");
  }
  const { items, next } = await client.api.search(entity, {
    party: await (role === undefined ? readerOf(client) : client.me()),
    scope: role === undefined ? "all" : "party",
    roles: role === undefined || role === "any" ? [] : [role],
    statuses: status === undefined ? [] : [status],
    since,
    until,
    after,
    limit: Math.min(limit, RECORDS_PAGE_MAX),
  });
  return { items: items.map(({ id, record }) => ({ id, record })), next };
}
