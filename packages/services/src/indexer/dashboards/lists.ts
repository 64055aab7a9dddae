/** The lists of a dashboard. The index suggests records, and each row comes from the current state. */
import {
  DASHBOARD_ROWS_MAX,
  type DashboardList,
  type DashboardListName,
  type DashboardRow,
  EXPIRY_NOTICE_DAYS,
  isOrderLate,
  isPurchaseOverdue,
  isShipmentOverdue,
  linesToDespatch,
  type Metric,
} from "@touchmark/api";
import { DAY, equalBytes, type Id, type IdKind, idToText, must, Nanos, toId } from "@touchmark/core";
import { REPORT_BYTES, ReadBudget } from "@touchmark/node/execution/read-budget";
import {
  accreditations,
  audits,
  CERTIFIED_ID_KINDS,
  type CertificateSubject,
  certificates,
  designVersions,
  type Entity,
  lots,
  orders,
  type PurchaseOrder,
  programmes,
  purchaseOrders,
  type StateView,
  shipments,
  standards,
  unitOfVersion,
} from "@touchmark/state";
import type { Viewer } from "../../access/viewer.ts";
import { numberIn, queryEach, type Sql, textIn } from "../database.ts";
import { accountText, storedId } from "../ids.ts";
import { findRecords, type Present } from "../records.ts";
import { toMilliseconds } from "../row-rule.ts";
import { findUnaccounted } from "../unaccounted.ts";
import { timeIn } from "./totals.ts";

/** The records of one kind that a list examines. */
const CANDIDATES_MAX = 1_000;

const NAMES = `SELECT r.id, r.name, COALESCE(r.version, (SELECT version FROM units WHERE id = r.id)) AS version
  FROM records r WHERE r.id IN (?)`;

export interface DashboardSource extends Present {
  readonly sql: Sql;
  readonly viewer: Viewer;
  readonly company: Id<"acct">;
}

interface Fields extends Partial<Omit<DashboardRow, "record" | "name" | "version">> {
  /** The record that gives the row its name and its product, if that is not the row's own record. */
  readonly subject?: string;
  /** The row is shown, but is not part of the list's total. */
  readonly isUncounted?: boolean;
}
type Entry = Fields & { readonly record: string };

class ListReader {
  readonly source: DashboardSource;
  isComplete = true;

  constructor(source: DashboardSource) {
    this.source = source;
  }

  read<Kind extends IdKind, V>(kind: Kind, entity: Entity<Id<Kind>, V>, ids: readonly Id<Kind>[]) {
    const { state, viewer } = this.source;
    const found: (V & { readonly record: string })[] = [];
    const budget = new ReadBudget(REPORT_BYTES);
    for (const id of budget.take(ids.slice(0, CANDIDATES_MAX))) {
      const value = state.get(entity, id);
      if (value !== undefined && viewer.canList(entity, id, value)) {
        found.push({ ...value, record: idToText(kind, id) });
      }
    }
    if (ids.length > CANDIDATES_MAX || budget.hasTruncated) this.isComplete = false;
    return found;
  }

  /** The newest records in which the company has this role. */
  async own<Kind extends IdKind, V>(
    kind: Kind,
    entity: Entity<Id<Kind>, V>,
    role: string,
    statuses?: readonly string[],
  ) {
    const query = { party: this.source.company, roles: [role], statuses, limit: CANDIDATES_MAX + 1 };
    return this.read(kind, entity, await findRecords(this.source.sql, kind, query));
  }

  /** The latest events of a metric. */
  async latest(metric: Metric): Promise<readonly Entry[]> {
    const rows = await this.source.sql.query(
      "SELECT * FROM activity WHERE company = ? AND metric = ? ORDER BY time DESC LIMIT ?",
      [accountText(this.source.company), metric, DASHBOARD_ROWS_MAX + 1],
    );
    this.isComplete = rows.length <= DASHBOARD_ROWS_MAX;
    return rows.slice(0, DASHBOARD_ROWS_MAX).map((it) => {
      const partner = textIn(it, "partner");
      const unit = textIn(it, "unit");
      return {
        record: textIn(it, "record"),
        time: timeIn(it),
        note: textIn(it, "note") || undefined,
        party: partner === "" ? undefined : storedId("acct", partner),
        quantity: unit === "" ? undefined : { value: numberIn(it, "amount"), unit },
      };
    });
  }

  ending(standard: Id<"stnd">, time: Nanos | undefined): Fields {
    const { state, now } = this.source;
    const isUrgent = time !== undefined && time <= now + BigInt(EXPIRY_NOTICE_DAYS) * DAY;
    return { note: state.get(standards, standard)?.code, time, isUrgent };
  }
}

function byTime({ time: a = Nanos.max }: Fields, { time: b = Nanos.max }: Fields): number {
  return Number(a > b) - Number(a < b);
}

/** Adds up quantities of one unit. Returns undefined if there are none, or if their units differ. */
function sumOf(all: readonly NonNullable<Fields["quantity"]>[]): Fields["quantity"] {
  const unit = all[0]?.unit;
  if (unit === undefined || all.some((it) => it.unit !== unit)) return undefined;
  return {
    value: Math.min(
      all.reduce((sum, it) => sum + it.value, 0),
      Number.MAX_SAFE_INTEGER,
    ),
    unit,
  };
}

/** The goods that have not been despatched, and their earliest date. Empty if there are none. */
function outstanding({ state, now }: Present, order: PurchaseOrder): readonly Fields[] {
  const open = linesToDespatch(order)
    .map((it) => ({ time: it.dueAt, version: it.version, value: it.quantity - it.inTransit - it.received }))
    .sort(byTime);
  const [first] = open;
  if (first === undefined) return [];
  const isOnePart = open.every((it) => equalBytes(it.version, first.version));
  const unit = isOnePart ? unitOf(state, first.version) : undefined;
  const quantity = unit === undefined ? undefined : sumOf(open.map(({ value }) => ({ value, unit })));
  return [{ time: first.time, isUrgent: isPurchaseOverdue(order, now), quantity }];
}

function unitOf(state: StateView, id: Id<"vers">): string | undefined {
  const version = state.get(designVersions, id);
  return version && unitOfVersion(version);
}

/** One entry for each batch. It has no quantity if the list is incomplete, and no status if its lots differ. */
async function lotsWith(
  list: ListReader,
  statuses: readonly string[],
  { includesMissing = false } = {},
): Promise<readonly Entry[]> {
  const owned = await list.own("lot", lots, "owner", statuses);
  const missing = await findUnaccounted(
    list.source,
    owned.map((it) => storedId("lot", it.record)),
  );
  const found = owned
    .map((lot) => {
      const unaccounted = missing.get(lot.record)?.unaccounted ?? 0;
      return { ...lot, left: lot.left - unaccounted, unaccounted: includesMissing ? unaccounted : 0 };
    })
    .filter((it) => it.left + it.unaccounted > 0);

  const ids = found.map((it) => it.record);
  const rows = await queryEach(list.source.sql, "SELECT id, batch_key FROM stock WHERE id IN (?)", ids);
  const keys = new Map(rows.map((it) => [textIn(it, "id"), textIn(it, "batch_key")]));
  return Array.from(Map.groupBy(found, (it) => keys.get(it.record) ?? it.record).values(), (batch) => {
    const atHand = batch.filter((it) => it.left > 0);
    const incomplete = batch.filter((it) => it.unaccounted > 0);
    const { record, status } = must(atHand.at(-1) ?? batch.at(-1), "a batch's oldest lot");
    return {
      record,
      status: atHand.length > 0 && atHand.every((it) => it.status === status) ? status : undefined,
      quantity: list.isComplete ? sumOf(atHand.map(({ left, unit }) => ({ value: left, unit }))) : undefined,
      unaccounted: sumOf(incomplete.map(({ unaccounted, unit }) => ({ value: unaccounted, unit }))),
      isUrgent: incomplete.length > 0,
      isUncounted: atHand.length === 0,
    };
  });
}

const RUNNING = ["ACTIVE", "SUSPENDED"];

const LISTS: Readonly<Record<DashboardListName, (list: ListReader) => Promise<readonly Entry[]>>> = {
  async ordersDue(list) {
    const accepted = await list.own("ordr", orders, "maker", ["ACCEPTED", "MAKING", "READY"]);
    const confirmed = await list.own("pord", purchaseOrders, "supplier", ["CONFIRMED"]);
    return [
      ...accepted.map((order) => ({
        record: order.record,
        party: order.terms.buyer,
        quantity: { value: order.terms.quantity, unit: "pcs" },
        time: order.terms.dueAt,
        isUrgent: isOrderLate(order, list.source.now),
      })),
      ...confirmed.flatMap((it) =>
        outstanding(list.source, it).map((due) => ({ ...due, record: it.record, party: it.buyer })),
      ),
    ].sort(byTime);
  },
  failures: (list) => list.latest("failed"),
  deliveries: (list) => list.latest("delivered"),
  quarantine: (list) => lotsWith(list, ["QUARANTINED", "BLOCKED"]),
  /** Batches with missing goods come first, so that the limit of rows does not hide them. */
  async stock(list) {
    const statuses = ["OPEN", "IN_TRANSIT", "QUARANTINED", "BLOCKED"];
    const all = await lotsWith(list, statuses, { includesMissing: true });
    return all.toSorted((a, b) => Number(b.isUrgent) - Number(a.isUrgent));
  },
  async arriving(list) {
    const sent = await list.own("ship", shipments, "receiver", ["IN_TRANSIT", "QUARANTINED"]);
    const ordered = await list.own("pord", purchaseOrders, "buyer", ["CONFIRMED"]);
    const onTheWay = sent.map((shipment) => ({
      record: shipment.record,
      party: shipment.sender,
      quantity: sumOf(shipment.items.map(({ quantity, unit }) => ({ value: quantity, unit }))),
      time: shipment.until,
      isUrgent: isShipmentOverdue(shipment, list.source.now),
    }));
    // PO-6: a supplier outside the network sends no shipment.
    const expected = ordered
      .filter((it) => it.outsideSupplier !== undefined)
      .flatMap((it) =>
        outstanding(list.source, it).map((due) => ({ ...due, record: it.record, note: "Outside supplier" })),
      );
    return [...onTheWay.sort(byTime), ...expected.sort(byTime)];
  },
  /** The company's own audits, and those on which its programmes rest. */
  async audits(list) {
    const { state, company } = list.source;
    const certified = await list.own("prog", programmes, "certifier", RUNNING);
    const relied = list.read(
      "audt",
      audits,
      certified.flatMap((it) => (it.audit ? [it.audit] : [])),
    );
    const all = [
      ...(await list.own("audt", audits, "auditor")),
      ...relied.filter((it) => !equalBytes(it.auditor, company)),
    ];
    return all
      .map(({ record, programme, verdict, at }) => ({
        record,
        subject: idToText("prog", programme),
        party: state.get(programmes, programme)?.producer,
        status: verdict,
        time: at,
      }))
      .sort((a, b) => byTime(b, a));
  },
  programmes: async (list) =>
    (await list.own("prog", programmes, "certifier", RUNNING))
      .map(({ record, producer, status, standard, to }) => ({
        record,
        party: producer,
        status,
        ...list.ending(standard, to),
      }))
      .sort(byTime),
  async certificates(list) {
    const { sql, company, now } = list.source;
    const rows = await sql.query(
      "SELECT id FROM expiries WHERE issuer = ? AND time >= ? ORDER BY time LIMIT ?",
      [accountText(company), toMilliseconds(now), CANDIDATES_MAX + 1],
    );
    const ids = rows.map((it) => storedId("cert", textIn(it, "id")));
    return list.read("cert", certificates, ids).map(({ record, subject, standard, until }) => ({
      record,
      subject: subjectText(subject),
      ...list.ending(standard, until),
    }));
  },
  accreditations: async (list) =>
    (await list.own("accr", accreditations, "holder", RUNNING))
      .map(({ record, standard, office, status, until }) => ({
        record,
        subject: idToText("stnd", standard),
        status,
        ...list.ending(standard, until),
        note: `As ${office}`,
      }))
      .sort(byTime),
};

function subjectText({ kind, id }: CertificateSubject): string {
  return idToText(CERTIFIED_ID_KINDS[kind], toId(CERTIFIED_ID_KINDS[kind], id));
}

export async function findList(source: DashboardSource, name: DashboardListName): Promise<DashboardList> {
  const list = new ListReader(source);
  const all = await LISTS[name](list);
  const first = all.slice(0, DASHBOARD_ROWS_MAX);

  const names = await queryEach(
    source.sql,
    NAMES,
    first.map((it) => it.subject ?? it.record),
  );

  const items = first.map(
    ({ record, subject = record, party, note, quantity, status, time, isUrgent = false, unaccounted }) => {
      const row = names.find((it) => it["id"] === subject) ?? {};
      const version = row["version"] ? storedId("vers", textIn(row, "version")) : undefined;
      return {
        record,
        name: textIn(row, "name"),
        version,
        party,
        note,
        quantity,
        status,
        time,
        isUrgent,
        unaccounted,
      };
    },
  );
  return {
    name,
    items,
    total: all.filter((it) => !it.isUncounted).length,
    urgent: all.filter((it) => it.isUrgent).length,
    isComplete: list.isComplete,
  };
}
