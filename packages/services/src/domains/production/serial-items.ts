/** PC-10: what one company knows about a serialised item. Nothing that its customer does changes the result. */
import type { SerialItem } from "@touchmark/api";
import { equalBytes, type Hasher, type Id, idToText, MILLISECOND, must, Nanos } from "@touchmark/core";
import {
  batches,
  deliveredLots,
  hasPosition,
  initialPositions,
  type Keyspace,
  type Lot,
  lots,
  orders,
  outsideDeliveries,
  pieceSecret,
  pieceSeeds,
  shipments,
  tokenToText,
  type Unit,
  units,
} from "@touchmark/state";
import { numberIn, queryNamed, type Row, textIn } from "../../indexer/database.ts";
import { accountText, storedId } from "../../indexer/ids.ts";
import type { Reader } from "../../indexer/trading-partners.ts";
import { findLotCondition, findMissingUnits } from "../../indexer/unaccounted.ts";

type Place = Pick<SerialItem, "status"> & Partial<SerialItem>;

const ABSENT = {
  position: undefined,
  usedIn: undefined,
  customer: undefined,
  outsideCustomer: undefined,
  shipment: undefined,
  deliveryNote: undefined,
  despatchedAt: undefined,
  receivedAt: undefined,
};

export class SerialItems {
  private readonly reader: Reader;
  private readonly hasher: Hasher;
  private readonly company: Id<"acct">;

  constructor(reader: Reader, hasher: Hasher, company: Id<"acct">) {
    this.reader = reader;
    this.hasher = hasher;
    this.company = company;
  }

  async unit(id: Id<"unit">): Promise<SerialItem | undefined> {
    const { state, viewer } = this.reader;
    const unit = state.get(units, id);
    const record = idToText("unit", id);
    if (unit === undefined || !viewer.actsFor(this.company, (it) => it.reads.includes(units.name))) {
      return undefined;
    }
    const { serial, version, maker, batch } = unit;
    const batchNumber = batch && state.get(batches, batch)?.number;
    return {
      ...ABSENT,
      serial,
      version,
      maker,
      batch,
      batchNumber,
      record,
      label: record,
      ...(await this.placeOfUnit(record, unit)),
    };
  }

  /** Describes one piece of a lot. Returns undefined unless it was in the lot while the company owned the lot. */
  async piece(id: Id<"lot">, position: number, serial: string): Promise<SerialItem | undefined> {
    const { state, viewer } = this.reader;
    const lot = state.get(lots, id);
    if (lot?.batch === undefined || !hasPosition(state.get(initialPositions, id) ?? [], position)) {
      return undefined;
    }

    const batch = lot.batch;
    const record = idToText("lot", id);
    const isHeld = this.isCompany(lot.owner) && hasPosition(lot.positions ?? [], position);
    const place = isHeld ? await this.placeOfStock(id, lot) : await this.placeAfter(id, position);
    if (place === undefined) return undefined;

    const { version, maker, number: batchNumber } = must(state.get(batches, batch), "the lot's batch");
    const pieces = must(state.get(pieceSeeds, batch), "the batch's pieces");
    const label =
      isHeld || viewer.canSeeEntry(pieceSeeds, batch, pieces)
        ? tokenToText({ batch, position, secret: pieceSecret(this.hasher, pieces.seed, position) })
        : undefined;
    return { ...ABSENT, serial, version, maker, batch, batchNumber, record, position, label, ...place };
  }

  /** Staff and auditors that read the stock need not have access to sales. */
  private read<K, V>(space: Keyspace<K, V>, key: K): V | undefined {
    const value = this.reader.state.get(space, key);
    return this.reader.viewer.canSeeEntry(space, key, value) ? value : undefined;
  }

  private isCompany(id: Id<"acct"> | undefined): boolean {
    return id !== undefined && equalBytes(id, this.company);
  }

  private async placeOfUnit(record: string, unit: Unit): Promise<Place> {
    const { owner, status, parent, offer, order, maker, custodian } = unit;
    const customer = this.isCompany(maker) ? order && this.read(orders, order)?.terms.buyer : undefined;
    if (this.isCompany(owner)) {
      if (parent !== undefined) return { status: "USED", usedIn: idToText("unit", parent) };
      if (status === "RETIRED" || status === "SCRAPPED") return { status: "WRITTEN_OFF" };
      // Until its order settles, a unit belongs to its maker.
      if (status === "MADE" && customer && custodian && !this.isCompany(custodian)) {
        return { status: equalBytes(custodian, customer) ? "DELIVERED" : "IN_TRANSIT", customer };
      }
      if ((await findMissingUnits(this.reader, [record])).has(record)) return { status: "UNACCOUNTED" };
      return (await this.transit(record)) ?? { status: offer ? "OFFERED" : "IN_STOCK" };
    }
    const exit = await this.lastExit(record);
    if (exit !== undefined) return this.placeOfExit(exit);
    return { status: customer ? "DELIVERED" : "UNKNOWN", customer };
  }

  private async placeOfStock(id: Id<"lot">, lot: Lot): Promise<Place> {
    const { status } = await findLotCondition(this.reader, id, lot);
    if (status === "IN_TRANSIT") return (await this.transit(idToText("lot", id))) ?? { status };
    if (status === "EXHAUSTED" || status === "WITHDRAWN") return { status: "WRITTEN_OFF" };
    return { status: status === "OPEN" ? "IN_STOCK" : status };
  }

  /** A lot can change owner, so the piece may have left it before the company bought it, or after it sold it. */
  private async placeAfter(lot: Id<"lot">, position: number): Promise<Place | undefined> {
    const { sql, state } = this.reader;
    const { company } = this;
    const record = idToText("lot", lot);

    const delivered = state.get(deliveredLots, { company, lot });
    if (delivered !== undefined) {
      const delivery = this.read(outsideDeliveries, { company, index: delivered.index });
      if (delivery === undefined) return { status: "DELIVERED" };
      const { reference: deliveryNote, sentAt: despatchedAt } = delivery.note;
      return { status: "DELIVERED", outsideCustomer: delivery.partner, deliveryNote, despatchedAt };
    }

    const [removal] = await sql.query(
      `SELECT company, kind, target, height, position FROM flows
        WHERE source = ? AND ? BETWEEN first_piece AND first_piece + quantity - 1 ORDER BY height, position LIMIT 1`,
      [record, position],
    );
    if (removal?.["company"] === accountText(company)) return await this.placeOfRemoval(removal);

    const exit = await this.lastExit(record, removal);
    if (exit !== undefined) return this.placeOfExit(exit);
    return this.isCompany(state.get(batches, lot)?.maker) ? { status: "UNKNOWN" } : undefined;
  }

  private async placeOfRemoval(flow: Row): Promise<Place | undefined> {
    const kind = textIn(flow, "kind");
    const target = textIn(flow, "target");
    if (kind === "converted") return await this.unit(storedId("unit", target));
    if (kind === "consumed") return { status: "USED", usedIn: target };
    return { status: kind === "lost" || kind === "reversed" ? "WRITTEN_OFF" : "UNKNOWN" };
  }

  private async lastExit(record: string, before?: Row): Promise<Row | undefined> {
    const [height, position] = before
      ? [numberIn(before, "height"), numberIn(before, "position")]
      : [Number.MAX_SAFE_INTEGER, 0];
    const [exit] = await queryNamed(
      this.reader.sql,
      `SELECT customer, target, time FROM serial_exits
        WHERE record = :record AND company = :company AND (height, position) < (:height, :position)
        ORDER BY height DESC, position DESC LIMIT 1`,
      { record, company: accountText(this.company), height, position },
    );
    return exit;
  }

  private placeOfExit(exit: Row): Place {
    const customer = textIn(exit, "customer");
    const target = textIn(exit, "target");
    if (customer === "") return { status: "USED", usedIn: target };
    return {
      status: "DELIVERED",
      customer: storedId("acct", customer),
      receivedAt: Nanos.of(BigInt(numberIn(exit, "time")) * MILLISECOND),
      ...(target !== "" && this.shipmentFields(target)),
    };
  }

  private async transit(record: string): Promise<Place | undefined> {
    const [flow] = await this.reader.sql.query(
      `SELECT partner, target FROM flows WHERE source = ? AND company = ? AND kind = 'inTransit'
        AND (SELECT r.status FROM records r WHERE r.id = flows.target) IN ('IN_TRANSIT', 'QUARANTINED') LIMIT 1`,
      [record, accountText(this.company)],
    );
    return (
      flow && {
        status: "IN_TRANSIT",
        customer: storedId("acct", textIn(flow, "partner")),
        ...this.shipmentFields(textIn(flow, "target")),
      }
    );
  }

  private shipmentFields(text: string): Partial<SerialItem> {
    const shipment = storedId("ship", text);
    const record = this.read(shipments, shipment);
    if (record === undefined) return {};
    return { shipment, deliveryNote: record.reference, despatchedAt: record.despatchedAt };
  }
}
