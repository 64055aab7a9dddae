/** The facts that the EPCIS mapping needs, as of the last indexed ledger event. */
import type { FeedEvent } from "@touchmark/api";
import { ignoreDenial } from "@touchmark/client";
import { type GtinSource, lotGtin, unitGtin } from "@touchmark/client/light";
import { bytesToHex, type Id } from "@touchmark/core";
import {
  gtinIdentifier,
  type JsonObject,
  type LedgerFacts,
  recordsNeededBy,
  recordUri,
  type SearchTerm,
  searchTermsOf,
} from "@touchmark/standards";
import {
  type GtinOrigin,
  isEvent,
  lots,
  type Named,
  publicLots,
  type Shipment,
  shipments,
} from "@touchmark/state";
import type { Database } from "../server/database.ts";

const TABLES = `
  CREATE TABLE IF NOT EXISTS epcis_prefixes (
    prefix TEXT NOT NULL, brand BLOB NOT NULL, PRIMARY KEY (prefix, brand)) WITHOUT ROWID;
  CREATE TABLE IF NOT EXISTS epcis_gtins (
    record TEXT PRIMARY KEY, identifier TEXT NOT NULL, prefix TEXT, brand BLOB NOT NULL, is_from_event INTEGER NOT NULL);
  CREATE INDEX IF NOT EXISTS epcis_gtins_identifier ON epcis_gtins (identifier);
  CREATE TABLE IF NOT EXISTS epcis_batch_lots (lot TEXT PRIMARY KEY, batch TEXT NOT NULL);
  CREATE VIEW IF NOT EXISTS epcis_valid_gtins AS
    SELECT record, identifier, is_from_event FROM epcis_gtins CROSS JOIN epcis_prefixes USING (prefix, brand);
  CREATE TABLE IF NOT EXISTS epcis_order_units (unit TEXT PRIMARY KEY, order_id BLOB NOT NULL);
  CREATE INDEX IF NOT EXISTS epcis_order_units_order ON epcis_order_units (order_id);
  CREATE TABLE IF NOT EXISTS epcis_lot_units (lot TEXT PRIMARY KEY, unit TEXT)`;

interface Assignment {
  readonly gtin: string;
  readonly brand: Id<"acct">;
}

export class StoredFacts implements LedgerFacts {
  private readonly db: Database;
  private readonly shipments = new Map<string, Shipment>();

  constructor(db: Database) {
    this.db = db;
    db.define(TABLES);
  }

  gs1Identifier(record: string): string | undefined {
    return this.text(
      "SELECT identifier AS value FROM epcis_valid_gtins WHERE record = ? AND is_from_event",
      record,
    );
  }

  /** The reverse of `gs1Identifier`. */
  private recordOf(identifier: string): string | undefined {
    return this.text(
      "SELECT record AS value FROM epcis_valid_gtins WHERE identifier = ? AND is_from_event",
      identifier,
    );
  }

  /** The record URI still finds the event after the GTIN has been removed. A batch finds the events of its lots. */
  recordTerms(event: JsonObject): readonly SearchTerm[] {
    return searchTermsOf(event).flatMap(([field, value]): SearchTerm[] => {
      if (typeof value !== "string") return [];
      const record = value.startsWith("https:") ? this.recordOf(value) : this.batchOf(value);
      return record === undefined ? [] : [[field, record]];
    });
  }

  orderUnits(order: Id<"ordr">): readonly string[] {
    return this.db
      .all("SELECT unit FROM epcis_order_units WHERE order_id = ? ORDER BY unit", [order])
      .map((it) => String(it["unit"]));
  }

  lotUnit(lot: Id<"lot">): string | undefined {
    return this.text("SELECT unit AS value FROM epcis_lot_units WHERE lot = ?", bytesToHex(lot));
  }

  batchOf(lot: string): string | undefined {
    return this.text("SELECT batch AS value FROM epcis_batch_lots WHERE lot = ?", lot);
  }

  shipment(id: Id<"ship">): Shipment | undefined {
    return this.shipments.get(bytesToHex(id));
  }

  /** Reads what is needed to index these events. */
  async load(client: GtinSource, entries: readonly FeedEvent[]): Promise<void> {
    this.shipments.clear();
    for (const entry of entries) {
      const needed = recordsNeededBy(entry);
      for (const lot of needed.lots) await this.loadLotUnit(client, lot);
      for (const id of new Set(needed.shipments)) await this.loadShipment(client, id, entry.event);
      await this.loadReceivedGtin(client, entry.event);
    }
  }

  private async loadShipment(client: GtinSource, id: Id<"ship">, event: Named): Promise<void> {
    const record = await client.get(shipments, id);
    const hasEnded = isEvent(event, "shipment.received", "shipment.takenBack", "shipment.adjusted");
    if (record === undefined || (hasEnded && record.endedAt === undefined)) {
      throw new Error(`the node does not have the latest state of ${recordUri("ship", id)} yet`);
    }
    this.shipments.set(bytesToHex(id), record);
  }

  /** A lot's unit never changes, so the latest state is right for any event. */
  private async loadLotUnit(client: GtinSource, lot: Id<"lot">): Promise<void> {
    const key = bytesToHex(lot);
    if (this.db.get("SELECT 1 FROM epcis_lot_units WHERE lot = ?", [key]) !== undefined) return;
    const record = await client.get(publicLots, lot);
    if (record === undefined) throw new Error(`the node does not have ${recordUri("lot", lot)} yet`);
    this.db.run("INSERT INTO epcis_lot_units VALUES (?, ?)", [key, record.unit]);
  }

  /**
   * A recipient could not read the event that assigned an item's GTIN. The GTIN from the latest state serves only
   * queries, because an event's id must not depend on when it was indexed.
   */
  async loadReceivedGtin(client: GtinSource, event: Named): Promise<void> {
    const statement = "INSERT OR IGNORE INTO epcis_gtins VALUES (?, ?, ?, ?, 0)";
    const insert = (record: string, identifier: string, { prefix, brand }: GtinOrigin) =>
      this.db.run(statement, [record, identifier, prefix, brand]);
    if (isEvent(event, "unit.accepted") || (isEvent(event, "unit.paid") && event.custodyFrom !== undefined)) {
      const it = await unitGtin(client, event.unit);
      if (it) insert(recordUri("unit", event.unit), gtinIdentifier(it.gtin, "21", it.serial), it);
    } else if (isEvent(event, "shipment.itemReceived") && event.lot !== undefined) {
      const lot = await client.get(lots, event.lot).catch(ignoreDenial);
      const own = await lotGtin(client, event.lot).catch(ignoreDenial);
      const it = own ?? (lot?.batch && (await lotGtin(client, lot.batch)));
      if (it) insert(recordUri("lot", event.lot), gtinIdentifier(it.gtin, "10", it.batch), it);
    }
  }

  apply(event: Named): void {
    const { db } = this;
    if (isEvent(event, "gtin.prefixConfirmed")) {
      db.run("DELETE FROM epcis_prefixes WHERE prefix = ?", [event.prefix]);
      for (const brand of [event.holder, ...event.predecessors]) {
        db.run("INSERT INTO epcis_prefixes VALUES (?, ?)", [event.prefix, brand]);
      }
    } else if (isEvent(event, "gtin.prefixRevoked")) {
      db.run("DELETE FROM epcis_prefixes WHERE prefix = ?", [event.prefix]);
    } else if (isEvent(event, "unit.gtinAssigned")) {
      this.assign(recordUri("unit", event.unit), gtinIdentifier(event.gtin, "21", event.serial), event);
    } else if (isEvent(event, "lot.gtinAssigned")) {
      this.assign(recordUri("lot", event.lot), gtinIdentifier(event.gtin, "10", event.batch), event);
    } else if (isEvent(event, "unit.gtinRemoved")) {
      db.run("DELETE FROM epcis_gtins WHERE record = ?", [recordUri("unit", event.unit)]);
    } else if (isEvent(event, "lot.gtinRemoved")) {
      db.run("DELETE FROM epcis_gtins WHERE record = ?", [recordUri("lot", event.lot)]);
    } else if (isEvent(event, "batch.made")) {
      const lot = recordUri("lot", event.lot);
      db.run("INSERT INTO epcis_batch_lots VALUES (?, ?)", [lot, lot]);
    } else if (isEvent(event, "lot.split", "lot.restored")) {
      const part = recordUri("lot", event.kind === "lot.split" ? event.part : event.into);
      const parent = recordUri("lot", event.lot);
      db.run("INSERT INTO epcis_batch_lots SELECT ?, batch FROM epcis_batch_lots WHERE lot = ?", [
        part,
        parent,
      ]);
    } else if (isEvent(event, "unit.made")) {
      if (event.order !== undefined) {
        db.run("INSERT INTO epcis_order_units VALUES (?, ?)", [recordUri("unit", event.unit), event.order]);
      }
    } else if (isEvent(event, "unit.scrapped")) {
      db.run("DELETE FROM epcis_order_units WHERE unit = ?", [recordUri("unit", event.unit)]);
    }
  }

  private assign(record: string, identifier: string, { gtin, brand }: Assignment): void {
    // Confirmed prefixes do not overlap, so only the nearest one at or below the digits can match.
    const prefix = this.text(
      "SELECT max(prefix) AS value FROM epcis_prefixes WHERE prefix <= ?",
      gtin.slice(1),
    );
    this.db.run("REPLACE INTO epcis_gtins VALUES (?, ?, ?, ?, 1)", [
      record,
      identifier,
      prefix ?? null,
      brand,
    ]);
  }

  private text(statement: string, parameter: string): string | undefined {
    const value = this.db.get(statement, [parameter])?.["value"];
    return typeof value === "string" ? value : undefined;
  }
}
