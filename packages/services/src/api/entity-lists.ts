/** N-48, N-174: lists of entities, filtered by a linked id, by status and by what the viewer may read. */

import { PAGE_MAX, type Page, Problem } from "@touchmark/api";
import { inTurn } from "@touchmark/client/native/scheduler";
import {
  bytesToHex,
  decode,
  encode,
  equalBytes,
  fromBech32m,
  hexToBytes,
  ID_BYTES,
  type Id,
  type IdKind,
  idFromText,
  isRejection,
  toId,
} from "@touchmark/core";
import { idsIn } from "@touchmark/node/execution/block-records";
import type { ChainReader } from "@touchmark/node/execution/chain-reader";
import { ReadBudget } from "@touchmark/node/execution/read-budget";
import { LINK_AUDIENCES, type LinkAudience } from "@touchmark/node/execution/tables";
import {
  catalog,
  fileRequestCounts,
  isImplicitJob,
  isLinked,
  isRecordOf,
  jobs,
  type Keyspace,
  type LinkedEntity,
  listAudienceOf,
  routeOf,
  units,
} from "@touchmark/state";
import type { Viewer } from "../access/viewer.ts";
import { designIds, type IdRange } from "../indexer/catalogue/design-ids.ts";
import type { Sql } from "../indexer/database.ts";
import { unitsOfLot } from "../indexer/lot-units.ts";
import { scopeOf } from "../indexer/trading-partners.ts";
import { currentIndex } from "./index-access.ts";
import type { Service } from "./service.ts";
import { cursorCipher, type EntryPage, entryPage, type PageQuery } from "./state-queries.ts";

export interface EntityQuery extends PageQuery {
  /** Only return entities linked to this id, which can be of any kind. */
  readonly of: string | undefined;
  readonly status: string | undefined;
}

type EntityId = Id<IdKind>;
type EntityPage = EntryPage<EntityId, unknown>;

interface Links {
  readonly of: Uint8Array;
  readonly audiences: readonly LinkAudience[];
}

/** Where the candidates of a list come from. */
interface Source {
  /** Undefined scans the whole keyspace. */
  readonly links: Links | undefined;
  /** If set, a record must itself contain this id. */
  readonly mentions: Uint8Array | undefined;
}

/** Whether the viewer may follow the private links from one record to the entities of a list. */
function mayFollowAll(viewer: Viewer, list: LinkedEntity, from: LinkedEntity, id: EntityId, record: unknown) {
  if (listAudienceOf(from.visibility) === undefined || listAudienceOf(list.visibility) !== undefined) {
    return viewer.isPartyTo(from, id, record);
  }
  // The pages of a design's orders, or of a file's requests, would let one maker count those of the others.
  return from.idKind === "file" && viewer.canSeeEntry(fileRequestCounts, toId("file", id), undefined);
}

/**
 * Links come from events, so a link from a private event is private: it shows that a rival bid on an RFQ or
 * ordered a design. The private links of an id are read only for that participant or that record's parties.
 * Even the number of pages then says nothing about a rival.
 */
function sourceOf(
  chain: ChainReader,
  viewer: Viewer,
  entity: LinkedEntity,
  text: string | undefined,
): Source {
  if (text === undefined) return { links: undefined, mentions: undefined };

  const parsed = fromBech32m(text);
  if (isRejection(parsed) || parsed.bytes.length !== ID_BYTES) {
    throw new Problem("PARAMETER_INVALID", "`of` must be a valid id.");
  }

  const of = parsed.bytes;
  const everyLink = { of, audiences: LINK_AUDIENCES };
  if (viewer.seesEverything || viewer.is(of)) return { links: everyLink, mentions: undefined };

  const audiences = LINK_AUDIENCES.filter((it) => it !== "private" && viewer.canSeeAll(it));
  const sharedLinks = { links: { of, audiences }, mentions: undefined };
  if (viewer.canSeeAll(entity.visibility)) return sharedLinks;

  const isInRole = viewer.rightsIn(toId("acct", of))?.reads.includes(entity.name) === true;
  // N-557: the private links of designs would show a machine what its owner has ordered.
  const isOwnWork = viewer.isMachineOf(of) && viewer.isMachineOn(routeOf(entity));
  if (isInRole || isOwnWork) return { links: everyLink, mentions: undefined };

  const scan = { links: undefined, mentions: of };
  const from = catalog.entities.filter(isLinked).find((it) => it.idKind === parsed.prefix);
  const record = from && chain.view.get(from, toId(from.idKind, of));
  // An account's shared links also lead to its private designs, which their pages would count.
  if (from === undefined || record === undefined) return scan;
  if (mayFollowAll(viewer, entity, from, toId(from.idKind, of), record)) {
    return { links: everyLink, mentions: undefined };
  }
  return listAudienceOf(entity.visibility) === undefined ? scan : sharedLinks;
}

function statusOf(record: unknown): unknown {
  return typeof record === "object" && record !== null && "status" in record ? record.status : undefined;
}

/** A filter examines at most PAGE_MAX entities, so a page can be short or empty and still have a `next`. */
export async function entityPage(
  service: Service,
  viewer: Viewer,
  entity: LinkedEntity,
  { of, status, after, limit }: EntityQuery,
): Promise<EntityPage> {
  const { chain, salts } = service;
  const { links, mentions } = sourceOf(chain, viewer, entity, of);
  const isRestricted = !viewer.canSeeAll(entity.visibility);
  const cipher = isRestricted ? cursorCipher(chain, salts) : undefined;

  const isFiltered = status !== undefined || isRestricted || entity.idKind === "job";
  const query = {
    after: after && (cipher?.decrypt(after) ?? after),
    limit: isFiltered ? PAGE_MAX : limit,
  };
  const examined = await candidatePage(service, entity, links, query);

  const matches = (id: EntityId, record: unknown) =>
    record !== undefined &&
    // D-12: an unlisted part is found only by its id.
    statusOf(record) !== "UNLISTED" &&
    // PT-1: a part's design record only names its owner.
    statusOf(record) !== "PART" &&
    !(isRecordOf(jobs, entity.idKind, record) && isImplicitJob(record)) &&
    (status === undefined || statusOf(record) === status) &&
    viewer.canList(entity, id, record) &&
    (mentions === undefined || idsIn(entity.value.shape, record).some((it) => equalBytes(it.id, mentions)));

  // Access rules read other records, so they have a budget of their own.
  const page = readPage(entity, examined, ({ id, record }) => ({
    id,
    record: matches(id, record) ? record : undefined,
  }));

  const found = page.items.filter((it) => it.record !== undefined);
  const items = found.slice(0, limit);
  const last = items.at(-1);
  const next = found.length > limit && last ? cursorOf(entity, last.id) : page.next;
  return { items, next: next && (cipher?.encrypt(next) ?? next) };
}

/** No event names both a lot and a unit, so the index provides these units. */
export async function lotUnitsPage(
  sql: Sql,
  { view }: ChainReader,
  viewer: Viewer,
  { of = "", status, after, limit }: EntityQuery,
): Promise<EntityPage> {
  const lot = idFromText("lot", of);
  if (isRejection(lot)) throw new Problem("PARAMETER_INVALID", "`of` must be a valid id.");
  const range = { after: after && Buffer.from(after, "hex").toString(), limit };
  const { items, next } = await unitsOfLot(sql, { lot, scope: scopeOf(viewer, units) }, range, (id) => {
    const record = view.get(units, id);
    const isListed = record !== undefined && (status ?? record.status) === record.status;
    return isListed && viewer.canSeeEntry(units, id, record) ? { id, record } : undefined;
  });
  return { items, next: next && Buffer.from(next).toString("hex") };
}

function cursorOf(entity: LinkedEntity, id: EntityId): string {
  return bytesToHex(encode(entity.key, id));
}

async function candidatePage(
  service: Service,
  entity: LinkedEntity,
  links: Links | undefined,
  query: PageQuery,
): Promise<EntityPage> {
  const { chain, index } = service;
  if (links !== undefined) {
    return await pageOfIds(chain, entity, query, (range) =>
      inTurn("storage", () => chain.linked({ ...links, kind: entity.linkIndex }, range)),
    );
  }
  const kind = entity.idKind;
  // PT-1: parts share these keyspaces. In a scan they would fill the pages, which would also count them.
  if (index !== undefined && (kind === "dsgn" || kind === "vers")) {
    const sql = await currentIndex(service);
    return await pageOfIds(chain, entity, query, (range) => designIds(sql, kind, range));
  }
  return await entryPage(chain, entity, query);
}

async function pageOfIds(
  chain: ChainReader,
  entity: LinkedEntity,
  { after, limit }: PageQuery,
  findIds: (range: IdRange) => Promise<readonly Uint8Array[]>,
): Promise<EntityPage> {
  const afterId = after === undefined ? undefined : idFromCursor(entity, after);
  const found = await findIds({ after: afterId, limit: limit + 1 });
  const items = found.slice(0, limit).map((it) => toId(entity.idKind, it));
  const last = found.length > limit ? items.at(-1) : undefined;
  const next = last && cursorOf(entity, last);
  return readPage(entity, { items, next }, (id) => ({ id, record: chain.view.get(entity, id) }));
}

/** Ends the page early if `read` spends a budget. An item without a record only advances the cursor. */
function readPage<T>(
  entity: LinkedEntity,
  page: Page<T>,
  read: (item: T) => EntityPage["items"][number],
): EntityPage {
  const budget = new ReadBudget();
  const items = Array.from(budget.take(page.items), read);
  const last = budget.hasTruncated ? items.at(-1) : undefined;
  return { items, next: last === undefined ? page.next : cursorOf(entity, last.id) };
}

function idFromCursor<K extends EntityId>(entity: Pick<Keyspace<K, unknown>, "key">, after: string): K {
  const bytes = hexToBytes(after);
  const id = bytes && decode(entity.key, bytes);
  if (id === undefined || isRejection(id)) {
    throw new Problem("PARAMETER_INVALID", "`after` must be the `next` value of the previous page.");
  }
  return id;
}
