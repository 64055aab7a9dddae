import {
  dealOf,
  getInbox,
  getInboxNotices,
  hasPeriod,
  type InboxItem,
  Problem,
  recordEndpoints,
  searchNames,
} from "@touchmark/api";
import { entityOfId } from "@touchmark/client/text";
import { equalBytes, type Id, idToText, must } from "@touchmark/core";
import { REPORT_BYTES, ReadBudget } from "@touchmark/node/execution/read-budget";
import { businessTime, type LinkedEntity } from "@touchmark/state";
import type { Viewer } from "../../access/viewer.ts";
import { createdIn, eventRange } from "../../indexer/event-range.ts";
import { indexedEntities } from "../../indexer/ids.ts";
import { collectInbox } from "../../indexer/inbox.ts";
import { findNames } from "../../indexer/names.ts";
import type { Present } from "../../indexer/records.ts";
import { entityPage, lotUnitsPage } from "../entity-lists.ts";
import { currentIndex, inboxIndex, presentOf } from "../index-access.ts";
import { type Route, route } from "../router.ts";
import { recordAt } from "../state-queries.ts";

/** An item can name a record that its reader may not read, such as the lot that a laboratory has failed. */
function withDeals(
  { state, now }: Present,
  viewer: Viewer,
  participant: Id<"acct">,
  items: readonly InboxItem[],
) {
  const time = businessTime(state, now);
  const deals = Array.from(new ReadBudget(REPORT_BYTES).take(items), (item) => {
    const named = entityOfId(item.record);
    const record = named && state.get(named.entity, named.id);
    if (!named || !record || !viewer.canSeeEntry(named.entity, named.id, record)) return undefined;
    return dealOf(named.kind, record, (it) => equalBytes(it, participant), time);
  });
  return items.map((it, at) => ({ ...it, ...deals[at] }));
}

/** N-48: the list route and the single-record route of one entity kind. */
export function entityRoutes(entity: LinkedEntity): readonly Route[] {
  const endpoints = recordEndpoints(entity);
  return [
    route(endpoints.listRecords, async (service, { query, viewer }) => {
      const { items, next } =
        entity.idKind === "unit" && query.of?.startsWith("lot1") === true
          ? await lotUnitsPage(await currentIndex(service), service.chain, viewer, query)
          : await entityPage(service, viewer, entity, query);
      if (!hasPeriod(query)) return { items, next };
      const sql = await currentIndex(service);
      const ids = items.map((it) => idToText(entity.idKind, it.id));
      const kept = await createdIn(sql, await eventRange(sql, service.chain, query), ids);
      return { items: items.filter((it) => kept.has(idToText(entity.idKind, it.id))), next };
    }),
    route(endpoints.getRecord, async ({ chain }, { path: { id }, query, viewer }) => {
      const record = await recordAt(chain, entity, id, query);
      // N-174: a hidden record gets the same response as a missing one.
      if (!viewer.canSeeEntry(entity, id, record)) throw viewer.notFound();
      if (record === undefined) throw new Problem("RECORD_NOT_FOUND");
      return { id, record };
    }),
  ];
}

export const RECORD_ROUTES: readonly Route[] = [
  route(searchNames, async (service, { query: { kind, q, party }, viewer }) => {
    const entity = must(indexedEntities().get(kind), "an indexed kind");
    // Preferring another participant's records would show which records name it.
    const isInRole = party && viewer.rightsIn(party)?.reads.includes(entity.name);
    const query = { entity, text: q, party: viewer.seesEverything || isInRole ? party : undefined };
    return await findNames(await currentIndex(service), service.chain.view, viewer, query);
  }),
  route(getInbox, async (service, { query: { participant, ...page }, viewer }) => {
    viewer.requireSelf(participant, () => true);
    const index = await inboxIndex(service);
    const found = await collectInbox(index, presentOf(service), participant, page);
    const isComplete = found.isComplete && index.isComplete;
    const inbox = {
      ...found,
      isComplete,
      items: withDeals(presentOf(service), viewer, participant, found.items),
    };
    // N-167: approval requests are for staff.
    if (viewer.isSuspended())
      return { ...inbox, items: inbox.items.filter((it) => !it.record.startsWith("aprq1")) };
    const rights = viewer.seesEverything ? undefined : viewer.rightsIn(participant);
    if (rights === undefined) return inbox;
    // A recall is public, and its item concerns the roles that handle goods.
    const kindOf = (id: string) => (id.startsWith("rcll1") ? "unit" : id.slice(0, id.indexOf("1")));
    const isInRole = ({ record }: InboxItem) =>
      rights.reads.includes(indexedEntities().get(kindOf(record))?.name ?? "");
    return { ...inbox, items: inbox.items.filter(isInRole) };
  }),
  route(getInboxNotices, async (service, { query: { participant, registrar, ...page }, viewer }) => {
    viewer.requireNotifier(participant, registrar);
    const index = await inboxIndex(service);
    const { items, next, isComplete } = await collectInbox(index, presentOf(service), participant, page);
    return {
      items: items.map(({ action, deadline, notice, group }) => ({
        action,
        group,
        deadline,
        notice: notice && { outcome: notice.outcome, isEnding: notice.isEnding },
      })),
      next,
      isComplete: isComplete && index.isComplete,
    };
  }),
];
