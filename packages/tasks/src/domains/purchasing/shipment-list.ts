/** One list of members' shipments, despatches to outside partners and receipts from them. */
import { NAME_CHARACTERS_MAX, type Page, type Period, RECORDS_PAGE_MAX } from "@touchmark/api";
import { InputError, ignoreDenial } from "@touchmark/client";
import { formatQuantity } from "@touchmark/client/text";
import { equalBytes, type Id, idToText, must, type Nanos } from "@touchmark/core";
import { batchDetails, batches, lots, type Shipment, shipments } from "@touchmark/state";
import { tableColumns } from "../../declarations/output-kinds.ts";
import { read } from "../../declarations/read.ts";
import { PERIOD_FIELDS, pageFields, statusField } from "../../declarations/read-fields.ts";
import { shownState } from "../../declarations/state-rule.ts";
import { field } from "../../fields/field.ts";
import { findVersionTitle } from "../../records/design-metadata.ts";
import type { TaskClient } from "../../runtime/client.ts";
import { PartnerList } from "../../shared/files/partner-list.ts";
import { type DeliveryStatus, deliveryStatus, latestDeliveries } from "./delivery-lookup.ts";
import { SHIPMENT_STATUSES, shipmentState } from "./shipment-page.ts";

const ROWS_SHOWN = 50;
const SOURCE_PAGE_ROWS = 100;
/** Bounds one request when few records pass the filters. The page is then short, and has a cursor. */
const SOURCE_PAGES_MAX = 12;

interface Goods {
  readonly version?: Id<"vers"> | undefined;
  readonly quantity: number;
  readonly unit: string;
}

interface ShipmentRow {
  /** A member's shipment, or the lot of an outside receipt. An outside despatch has only its reference. */
  readonly id?: string;
  readonly shipment?: Shipment;
  readonly reference: string;
  readonly status: Shipment["status"] | DeliveryStatus;
  readonly isIncoming: boolean;
  readonly partner: Id<"acct"> | string;
  readonly items: readonly Goods[];
  readonly at: Nanos;
}

interface Filter extends Period {
  readonly role: string;
  readonly status: string | undefined;
  readonly search: string | undefined;
}

/** Newest first. An entry that does not pass the filters has no row. */
type Source = (
  after: string | undefined,
) => Promise<Page<{ readonly at: Nanos; readonly row?: ShipmentRow | undefined }>>;

const NOTHING = { items: [], next: undefined };
const OUTSIDE_STATUSES: readonly string[] = [
  "DELIVERED",
  "AT_SUBCONTRACTOR",
  "CAME_BACK",
  "SCRAPPED",
  "REVERSED",
];

function memberShipments(
  client: TaskClient,
  me: Id<"acct">,
  { role, status, search, since, until }: Filter,
): Source {
  return async (after) => {
    if (OUTSIDE_STATUSES.includes(status ?? "")) return NOTHING;
    const { items, next } = await client.api.search(shipments, {
      party: me,
      q: search,
      since,
      until,
      after,
      limit: SOURCE_PAGE_ROWS,
      roles: role === "any" ? [] : [role],
      statuses: status === undefined ? [] : [status],
    });
    const entries = items.map(({ id, record }) => {
      const isIncoming = equalBytes(record.receiver, me);
      const at = record.despatchedAt;
      const partner = isIncoming ? record.sender : record.receiver;
      return { at, row: { ...record, id: idToText("ship", id), shipment: record, isIncoming, partner, at } };
    });
    return { items: entries, next };
  };
}

/** The node cannot search the names of outside partners, because they are encrypted. */
function passing(row: ShipmentRow, { status = row.status, search = "" }: Filter) {
  const text = `${row.reference} ${row.partner}`.toLowerCase();
  const words = search.toLowerCase().split(/\s+/);
  return row.status === status && words.every((it) => text.includes(it)) ? row : undefined;
}

function outsideDespatches(client: TaskClient, partners: PartnerList, filter: Filter): Source {
  return async (after) => {
    if (filter.role === "receiver" || !OUTSIDE_STATUSES.includes(filter.status ?? "DELIVERED")) {
      return NOTHING;
    }
    const before = after === undefined ? undefined : Number(after);
    const { deliveries, next } = await latestDeliveries(client, SOURCE_PAGE_ROWS, filter, before);
    const items: Awaited<ReturnType<Source>>["items"][number][] = [];
    for (const { note, partner } of deliveries) {
      const at = note.sentAt;
      const status = await deliveryStatus(client, note);
      const row = { ...note, status, isIncoming: false, partner: partners.describe(partner), at };
      items.push({ at, row: passing(row, filter) });
    }
    return { items, next: next?.toString() };
  };
}

/** BA-4: the only record of a receipt from an outside supplier is its batch. */
function outsideReceipts(client: TaskClient, me: Id<"acct">, partners: PartnerList, filter: Filter): Source {
  const { role, status = "RECEIVED", since, until } = filter;
  return async (after) => {
    if (role === "sender" || status !== "RECEIVED") return NOTHING;

    const query = { party: me, roles: ["maker"], since, until, after, limit: SOURCE_PAGE_ROWS };
    const { items, next } = await client.api.search(lots, query);
    const ids = items.flatMap(({ id, record: { batch } }) => (batch && equalBytes(batch, id) ? [id] : []));
    const details = (await client.getMany(batchDetails, ids).catch(ignoreDenial)) ?? [];
    const bought = ids.filter((_, at) => details[at]?.supplier !== undefined);
    const records = await client.getMany(batches, bought);

    const entries = items.map(
      ({ id, record: { version, unit, registered, reversed = 0, registeredAt: at } }) => {
        const supplier = details[ids.indexOf(id)]?.supplier;
        const batch = records[bought.indexOf(id)];
        if (supplier === undefined || batch === undefined || batch.isReversed) return { at };

        const row = {
          id: idToText("lot", id),
          reference: batch.number ? `Batch ${batch.number}` : "No batch number",
          status: "RECEIVED",
          isIncoming: true,
          partner: partners.describe(supplier),
          items: [{ version, quantity: registered - reversed, unit }],
          at,
        } as const;
        return { at, row: passing(row, filter) };
      },
    );
    return { items: entries, next };
  };
}

/** For each source, the number of entries used on a page and the cursor of that page. */
function parseCursor(cursor: string) {
  return cursor.split("~").map((text) => {
    const [, used, after] = /^(\d{1,3})\.(.*)$/.exec(text) ?? [];
    if (used !== undefined) return { used: Number(used), after: after || undefined };
    throw new InputError("invalid cursor", "Use the value of `next` from the previous page.");
  });
}

async function merge(sources: readonly Source[], limit: number, cursor: string | undefined) {
  const starts = cursor === undefined ? [] : parseCursor(cursor);
  const readers = await Promise.all(
    sources.map(async (source, at) => {
      const { used = 0, after } = starts[at] ?? {};
      return { source, used, after, page: await source(after) };
    }),
  );
  const items: ShipmentRow[] = [];
  // An export has no limit, and must be complete.
  const pagesMax = Number.isFinite(limit) ? SOURCE_PAGES_MAX : limit;
  for (let pages = readers.length; ;) {
    const spent = readers.find((it) => it.used >= it.page.items.length && it.page.next !== undefined);
    const heads = readers.flatMap((reader) => {
      const entry = reader.page.items[reader.used];
      return entry ? [{ reader, ...entry }] : [];
    });
    if (spent === undefined && heads.length === 0) return { items, next: undefined };
    if (items.length === limit || (spent && pages === pagesMax)) {
      return { items, next: readers.map((it) => `${it.used}.${it.after ?? ""}`).join("~") };
    }
    if (spent) {
      Object.assign(spent, { used: 0, after: spent.page.next, page: await spent.source(spent.page.next) });
      pages++;
      continue;
    }
    const newest = heads.reduce((a, b) => (b.at > a.at ? b : a));
    newest.reader.used++;
    if (newest.row) items.push(newest.row);
  }
}

/** Adds up the lots of each part. */
async function describeGoods(client: TaskClient, items: readonly Goods[]): Promise<string> {
  const parts = Map.groupBy(items, (it, at) => it.version?.join() ?? at);
  const [first = []] = parts.values();
  const { version, unit } = must(first[0], "an item");
  const quantity = first.reduce((sum, it) => sum + it.quantity, 0);
  const title = version && (await findVersionTitle(client, version).catch(ignoreDenial));
  const more = parts.size > 1 ? `, and ${parts.size - 1} more` : "";
  return `${formatQuantity(quantity, unit)}${title ? ` of ${title}` : ""}${more}`;
}

type ListedRow = ShipmentRow & { readonly goods: string };

export const SHIPMENT_COLUMNS = tableColumns<ListedRow>((row) => ({
  reference: row.text("Shipment", (it) => it.reference),
  status: row.derivedState(SHIPMENT_STATUSES, ({ shipment, status }) =>
    shipment ? shipmentState.of(shipment) : shownState(SHIPMENT_STATUSES, status),
  ),
  direction: row.text("Direction", (it) => (it.isIncoming ? "Incoming" : "Outgoing")).wide(),
  partner: row.participant("Partner", (it) => it.partner),
  goods: row.text("Goods", (it) => it.goods).wide(),
  at: row.time("Date", (it) => it.at).wide(),
  id: row.text("Id", (it) => it.id).only("csv", "json"),
}));

export const listShipments = read({
  name: "shipment.list",
  summary: "List what you have despatched and received, newest first",
  examples: ["--as mia", '--role sender --search "Nord Pumps" --as mia'],
  input: {
    role: field
      .choice("Role", "Only shipments in which you have this role", ["any", "receiver", "sender"])
      .default("any"),
    status: statusField(Object.keys(SHIPMENT_STATUSES)),
    search: field
      .text("Search", "A reference or a partner's name", { bytesMax: NAME_CHARACTERS_MAX })
      .optional(),
    ...PERIOD_FIELDS,
    ...pageFields("shipments", ROWS_SHOWN, RECORDS_PAGE_MAX),
  },
  async load(client, { limit, cursor, ...filter }) {
    const me = await client.me();
    const partners = await PartnerList.read(client);
    const sources = [memberShipments(client, me, filter)];
    if (partners.all.length > 0) {
      sources.push(
        outsideDespatches(client, partners, filter),
        outsideReceipts(client, me, partners, filter),
      );
    }
    const { items, next } = await merge(sources, limit, cursor);
    const rows: ListedRow[] = [];
    for (const it of items) rows.push({ ...it, goods: await describeGoods(client, it.items) });
    return { items: rows, next, isNameLocked: partners.isLocked };
  },
  isProven: false,
  proofNote: "Show a shipment to verify it.",
  output: (out) => ({
    items: out.table(
      "Shipments",
      (it) => it.items,
      () => SHIPMENT_COLUMNS,
      "No shipments found.",
    ),
    ...out.page((it) => it),
  }),
});
