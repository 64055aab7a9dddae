/** The list of any kind of record. Unless it has a `source`, the node searches, sorts and pages it. */
import { type IdKind, idToText } from "@touchmark/core";
import { listAudienceOf } from "@touchmark/state";
import { kindOf } from "@touchmark/tasks/internal";
import { SearchX } from "lucide-preact";
import { Fragment } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { useLocation } from "preact-iso";
import { useClient, useMe } from "../account/account.ts";
import { useLiveRead } from "../account/reads.tsx";
import { SignedIn } from "../account/signed-in.tsx";
import { network } from "../network/network.ts";
import { ListingNote } from "../records/own-records.tsx";
import { ButtonLink } from "../ui/button.tsx";
import { Card } from "../ui/card.tsx";
import { Select, TextField } from "../ui/forms/fields.tsx";
import { DateField } from "../ui/forms/unit-fields.tsx";
import { Page } from "../ui/page.tsx";
import { Pager, type Query, useSearchQuery } from "../ui/search-query.tsx";
import { EmptyCard, Loaded } from "../ui/states.tsx";
import { DownloadCsv } from "../ui/tables/download-csv.tsx";
import { Tabs } from "../ui/tabs.tsx";
import { HeldByOthers } from "./held-by-others.tsx";
import { EVERYONE, type List, type ListRow, type Search, searchOf } from "./list.ts";
import { listReader } from "./list-reader.ts";
import { SelectableTable } from "./selection.tsx";
import "./lists.css";

const TYPING_PAUSE_MS = 200;
const NO_FILTERS = { q: undefined, role: undefined, status: undefined, since: undefined };

interface ListProps<Kind extends IdKind, V> {
  readonly list: List<Kind, V>;
}

function Filters({
  search: { role, status, sort, sorts },
  hint,
  sinceLabel,
}: {
  readonly search: Search;
  readonly hint: string;
  readonly sinceLabel: string | undefined;
}) {
  const { query, url, linkTo } = useSearchQuery();
  const { route } = useLocation();
  const me = useMe();
  // Undefined once the text is in the URL.
  const [typed, setTyped] = useState<string>();
  const q = typed ?? query["q"] ?? "";
  const apply = (changes: Query = {}) => route(linkTo({ q, ...changes }), true);
  useEffect(() => {
    if (typed === undefined) return undefined;
    if (typed === (query["q"] ?? "")) return setTyped((it) => (it === typed ? undefined : it));
    const timer = setTimeout(() => apply({ since: undefined }), TYPING_PAUSE_MS);
    return () => clearTimeout(timer);
  }, [typed, url]);
  return (
    <div class="list-filters">
      <TextField label="Search this list" type="search" example={hint} value={q} onChange={setTyped} />
      {me && role.options.length > 1 && (
        <Select label="Show" {...role} onChange={(it) => apply({ role: it })} />
      )}
      {status.options.length > 1 && (
        <Select label="Status" {...status} onChange={(it) => apply({ status: it })} />
      )}
      {sinceLabel !== undefined && (
        <DateField
          label={sinceLabel}
          hasTime={false}
          value={query["since"] ?? ""}
          onChange={(since) => apply({ since, q: undefined })}
        />
      )}
      <Select label="Sort by" options={sorts} value={sort} onChange={(it) => apply({ sort: it })} />
    </div>
  );
}

function NoRows<Kind extends IdKind, V>({
  list: { empty },
  hasMore,
}: ListProps<Kind, V> & { readonly hasMore: boolean }) {
  const { query, linkTo } = useSearchQuery();
  if (hasMore || query["after"]) return <EmptyCard icon={SearchX} title="No matches on this page" />;
  if (!Object.keys(NO_FILTERS).some((it) => query[it])) return <EmptyCard {...empty}>{empty.text}</EmptyCard>;
  const clear = <ButtonLink href={linkTo(NO_FILTERS)}>Clear the filters</ButtonLink>;
  return <EmptyCard icon={SearchX} title="Nothing matches these filters" actions={clear} />;
}

/** The filters are in the URL, so a page can have only one such list. */
export function RecordList<Kind extends IdKind, V>({ list }: ListProps<Kind, V>) {
  const client = useClient();
  const me = useMe();
  const { query, url } = useSearchQuery();
  const search = searchOf(list, query);
  const reader = listReader(client, me, list, search);
  const load = useLiveRead(() => reader.page(query["after"]), [url]);
  // The previous rows stay until the next ones arrive, so that the page does not jump while the user types.
  const shown = useRef(load);
  if (load.status !== "loading") shown.current = load;
  const keyOf = (row: ListRow<Kind, V>) => idToText(kindOf(list.entity), row.id);
  const render = (rows: readonly ListRow<Kind, V>[]) =>
    list.card && me ? (
      <>
        <ul class={list.hasWideCards ? "stack" : "tiles"}>
          {rows.map((it) => (
            <Fragment key={keyOf(it)}>{list.card?.(it, me)}</Fragment>
          ))}
        </ul>
        <DownloadCsv
          label={list.title}
          columns={list.columns}
          rows={reader.csvPage}
          shownCount={rows.length}
          keyOf={keyOf}
        />
      </>
    ) : (
      <Card>
        <SelectableTable list={list} rows={rows} allRows={reader.csvPage} />
        {!list.isProven && <ListingNote isComplete />}
      </Card>
    );
  return (
    <div class="stack">
      <Filters search={search} hint={list.searchHint ?? "Name"} sinceLabel={list.sinceLabel} />
      <Loaded load={shown.current}>
        {({ items, next }) => (
          <div class="stack list-rows" aria-busy={load.status === "loading"}>
            {items.length > 0 ? render(items) : <NoRows list={list} hasMore={next !== undefined} />}
            <Pager next={next} />
          </div>
        )}
      </Loaded>
      {me && search.q && list.labelRoles && (
        <HeldByOthers kind={kindOf(list.entity)} party={me.id} roles={list.labelRoles} q={search.q} />
      )}
    </div>
  );
}

export function ListPage<Kind extends IdKind, V>({ list }: ListProps<Kind, V>) {
  const { title, description, actions } = list;
  const me = useMe();
  const { path, query } = useLocation();
  const tabs = list.tabs?.() ?? [];
  const content = <RecordList list={list} />;
  const hasVisitors = network().access !== "members" || listAudienceOf(list.entity.visibility) === "public";
  const isPublic = hasVisitors && searchOf(list, query).role.value === EVERYONE;
  return (
    <Page title={title} description={description} actions={me && actions?.(me)}>
      {tabs.length > 1 && tabs.some((it) => it.href === path) && <Tabs label="Related lists" tabs={tabs} />}
      {isPublic ? content : <SignedIn to={`see your ${title.toLowerCase()}`}>{() => content}</SignedIn>}
    </Page>
  );
}

/** Declares a list, and returns its page. */
export function listPage<Kind extends IdKind, V>(list: List<Kind, V>) {
  return () => <ListPage list={list} />;
}
