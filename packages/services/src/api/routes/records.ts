import { createHmac } from "node:crypto";
import {
  dealOf,
  getInbox,
  getInboxNotices,
  hasPeriod,
  type Inbox,
  type InboxItem,
  Problem,
  recordEndpoints,
  searchNames,
} from "@touchmark/api";
import { entityOfId } from "@touchmark/client/text";
import { equalBytes, type Id, idToText, must, toDigest } from "@touchmark/core";
import { REPORT_BYTES, ReadBudget } from "@touchmark/node/execution/read-budget";
import { businessTime, type LinkedEntity } from "@touchmark/state";
import type { Viewer } from "../../access/viewer.ts";
import { createdIn, eventRange } from "../../indexer/event-range.ts";
import { indexedEntities } from "../../indexer/ids.ts";
import { collectInbox, type InboxQuery } from "../../indexer/inbox.ts";
import { findNames } from "../../indexer/names.ts";
import type { Present } from "../../indexer/records.ts";
import { entityPage, lotUnitsPage } from "../entity-lists.ts";
import { currentIndex, inboxIndex, presentOf } from "../index-access.ts";
import { type Route, route } from "../router.ts";
import type { Service } from "../service.ts";
import { cursorCipher, derivedKey, recordAt } from "../state-queries.ts";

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

/** The kinds of record whose items the viewer gets in a participant's inbox. */
function kindFilter(viewer: Viewer, participant: Id<"acct">): (kind: string) => boolean {
  // N-167: approval requests are for staff.
  if (viewer.isSuspended()) return (kind) => kind !== "aprq";

  const rights = viewer.seesEverything ? undefined : viewer.rightsIn(participant);
  if (rights === undefined) return () => true;

  return (kind) => {
    // A recall is public, and its item concerns the roles that handle goods.
    const entity = indexedEntities().get(kind === "rcll" ? "unit" : kind);
    return entity !== undefined && rights.reads.includes(entity.name);
  };
}

/** N-1071: a cursor names a record that its reader may not know, so it is encrypted. */
async function readInbox(service: Service, participant: Id<"acct">, query: InboxQuery): Promise<Inbox> {
  if (query.cursor !== undefined && query.group === undefined) {
    throw new Problem("PARAMETER_INVALID", "`cursor` needs the `group` that it belongs to.");
  }

  const cipher = cursorCipher(
    service.chain,
    service.salts,
    "`cursor` must come from the `next` list of the previous page.",
  );
  const decrypt = (hex: string) => Buffer.from(cipher.decrypt(hex), "hex").toString();
  const encrypt = (text: string) => cipher.encrypt(Buffer.from(text).toString("hex"));

  const cursor = query.cursor && decrypt(query.cursor);
  const index = await inboxIndex(service);
  const inbox = await collectInbox(index, presentOf(service), participant, { ...query, cursor });

  return {
    items: inbox.items,
    isComplete: inbox.isComplete && index.isComplete,
    next: inbox.next.map((it) => ({ group: it.group, cursor: encrypt(it.cursor) })),
  };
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
    const sql = await currentIndex(service);
    return await findNames(sql, service.chain.view, viewer, query);
  }),
  route(getInbox, async (service, { query: { participant, ...page }, viewer }) => {
    viewer.requireSelf(participant, () => true);

    const inbox = await readInbox(service, participant, {
      ...page,
      readsKind: kindFilter(viewer, participant),
    });
    return { ...inbox, items: withDeals(presentOf(service), viewer, participant, inbox.items) };
  }),
  route(getInboxNotices, async (service, { query: { participant, registrar, ...page }, viewer }) => {
    viewer.requireNotifier(participant, registrar);

    const { items, next, isComplete } = await readInbox(service, participant, page);
    const secret = derivedKey(service.chain, service.salts, "inbox item");
    const keyOf = (action: string, record: string) => {
      const item = `${idToText("acct", participant)} ${action} ${record}`;
      return toDigest(createHmac("sha256", secret).update(item).digest());
    };

    return {
      items: items.map(({ action, record, deadline, notice, group }) => ({
        key: keyOf(action, record),
        action,
        group,
        deadline,
        notice: notice && { outcome: notice.outcome, isEnding: notice.isEnding },
      })),
      next,
      isComplete,
    };
  }),
];
