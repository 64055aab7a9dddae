/** The declaration of a list, and the search that its URL asks for. */
import { PERIOD_QUERY } from "@touchmark/api";
import type { Id, IdKind } from "@touchmark/core";
import type { ListedEntity } from "@touchmark/state";
import type { AnyTask, Found, TaskClient } from "@touchmark/tasks";
import type { Badges } from "@touchmark/tasks/internal/reads";
import type { LucideIcon } from "lucide-preact";
import type { ComponentChildren } from "preact";
import type { Me } from "../account/account.ts";
import type { Query } from "../ui/search-query.tsx";
import type { Column } from "../ui/tables/table.tsx";
import { humanize } from "../ui/text.ts";

/** A record, with the texts that the node's index has for it. */
export interface ListRow<Kind extends IdKind, V> extends Found<Kind, V> {
  readonly name?: string | undefined;
  readonly title?: string | undefined;
  readonly status?: string | undefined;
  /** All records that the row stands for, if it is more than its own. They are proven. */
  readonly members?: readonly Found<Kind, V>[] | undefined;
}

export function membersOf<Kind extends IdKind, V>(row: ListRow<Kind, V>): readonly Found<Kind, V>[] {
  return row.members ?? [row];
}

/** The value of the filter `role` or `status` that matches everything. */
export const ANY = "any";
/** The value of `role` that adds the records that all members can see. */
export const EVERYONE = "everyone";

/** The labels of a filter's choices, by value. A value lists roles or statuses with commas. The first is the default. */
type Choices = Readonly<Record<string, string>>;

/** Supplies a list that the index cannot select or order. The browser then searches, sorts and pages it. */
export interface Source<Kind extends IdKind, V> {
  readonly read: (client: TaskClient) => Promise<readonly Found<Kind, V>[]>;
  /** Names the order of the rows that `read` returns. */
  readonly order: string;
  readonly nameOf: (client: TaskClient, row: Found<Kind, V>) => Promise<string>;
}

export interface List<Kind extends IdKind, V> {
  readonly entity: ListedEntity<Id<Kind>, V>;
  readonly source?: Source<Kind, V>;
  readonly title: string;
  readonly description?: string;
  /** Links to related lists. They appear on the pages that they lead to. */
  readonly tabs?: () => readonly { readonly href: string; readonly label: string }[];
  /** The buttons beside the title. */
  readonly actions?: (me: Me) => ComponentChildren;
  readonly columns: readonly Column<ListRow<Kind, V>>[];
  /** Shows each record as a list item instead of a table row. The CSV file still has the columns. */
  readonly card?: (row: ListRow<Kind, V>, me: Me) => ComponentChildren;
  /** Gives each card the full width. */
  readonly hasWideCards?: boolean;
  /** Says what the search looks at. */
  readonly searchHint?: string;
  /** The user's roles in a record, which are named after the record's fields. */
  readonly roles?: Choices;
  /** The default offers each status of the entity. */
  readonly statuses?: Choices;
  /** Supplies the labels of the default `statuses`. */
  readonly badges?: Badges;
  readonly sort?: Sort;
  /** Adds a filter with this label, for the records that were created on or after a date. */
  readonly sinceLabel?: string;
  /** A condition that the index cannot apply. */
  readonly where?: (record: V, me: Me | undefined) => boolean;
  /** Keeps one row for each group of records, such as the lots of a batch, and sets its `members`. */
  readonly group?: (
    client: TaskClient,
    rows: readonly ListRow<Kind, V>[],
    statuses: readonly string[],
  ) => Promise<readonly ListRow<Kind, V>[]>;
  /** Set it if rows have actions, so that a node cannot make the user act on one record under another's name. */
  readonly isProven?: boolean;
  /** Proves the rows of the CSV file too, which is slow for a long list. */
  readonly isCsvProven?: boolean;
  /** Replaces `name` in the proven rows of one page. */
  readonly proveNames?: (
    client: TaskClient,
    records: readonly V[],
  ) => Promise<readonly (string | undefined)[]>;
  /** The tasks that can run on each selected record. */
  readonly bulkTasks?: readonly AnyTask[];
  /** The buttons that take the whole selection. */
  readonly selectionActions?: (ids: readonly string[], records: readonly V[]) => ComponentChildren;
  /** In these roles the user knows a record only by its label. A search shows such records below the list. */
  readonly labelRoles?: readonly string[];
  readonly empty: { readonly icon: LucideIcon; readonly title: string; readonly text?: ComponentChildren };
}

const NAME_SORTS = [
  { value: "name", label: "Name, A to Z" },
  { value: "name-desc", label: "Name, Z to A" },
] as const;
const TIME_SORTS = [
  { value: "newest", label: "Newest first" },
  { value: "oldest", label: "Oldest first" },
] as const;
const SORTS = [...TIME_SORTS, ...NAME_SORTS, { value: "status", label: "Status" }] as const;

type Sort = (typeof SORTS)[number]["value"];

function statusChoices<Kind extends IdKind, V>({ entity, badges }: List<Kind, V>): Choices {
  const { shape } = entity.value;
  const field = shape.kind === "tuple" ? shape.fields["status"] : undefined;
  const names = field?.kind === "choice" ? field.names : [];
  const labels = names.map((it) => [it, badges?.[it]?.[0] ?? humanize(it)]);
  return { [ANY]: "Any status", ...Object.fromEntries(labels) };
}

/** A link can set a value that is not declared. It becomes a choice, so that no filter is hidden. */
function filterOf(choices: Choices, value = Object.keys(choices)[0] ?? ANY) {
  const declared = Object.entries(choices).map(([it, label]) => ({ value: it, label }));
  const values = value.split(",");
  const linked = Object.hasOwn(choices, value) ? [] : [{ value, label: values.map(humanize).join(", ") }];
  return { value, options: [...declared, ...linked], values: [ANY, EVERYONE].includes(value) ? [] : values };
}

export function searchOf<Kind extends IdKind, V>(list: List<Kind, V>, query: Query) {
  const since = list.sinceLabel === undefined ? undefined : PERIOD_QUERY.since.read(query["since"] ?? "");
  const statuses = list.statuses ?? statusChoices(list);

  // The node can combine a date only with an order by time, and not with search words.
  const q = since === undefined ? query["q"]?.trim() || undefined : undefined;
  const allSorts = SORTS.filter((it) => it.value !== "status" || Object.keys(statuses).length > 1);
  const sorts = since === undefined ? allSorts : TIME_SORTS;

  return {
    q,
    since,
    role: filterOf(list.roles ?? { [ANY]: "Yours" }, query["role"] || undefined),
    // A search by name must also find a record that has ended, such as a used-up lot.
    status: filterOf(statuses, query["status"] || (q !== undefined && ANY in statuses ? ANY : undefined)),
    sort: sorts.find((it) => it.value === query["sort"])?.value ?? list.sort ?? "newest",
    sorts: list.source ? [{ value: "newest", label: list.source.order }, ...NAME_SORTS] : sorts,
  };
}

export type Search = ReturnType<typeof searchOf>;
