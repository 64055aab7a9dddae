/** The EPCIS events for shipments and their packages. */
import { type Id, must } from "@touchmark/core";
import {
  type EventOf,
  isSuspectShipment,
  LOGGER_DECIMALS,
  type Shipment,
  type ShipmentItem,
} from "@touchmark/state";
import {
  type EventBody,
  epc,
  heldBy,
  type LedgerFacts,
  lotClass,
  type Mappings,
  quantityElement,
  step,
  timestampOf,
  transactions,
  transfer,
} from "./event-parts.ts";
import { ssccIdentifier } from "./identifiers.ts";
import type { JsonObject } from "./json.ts";
import { readingReport } from "./measures.ts";

/** A shipment with the identifiers that its items had at one event. */
interface IdentifiedShipment {
  readonly id: Id<"ship">;
  readonly record: Shipment;
  readonly identifiers: readonly string[];
}

interface Content {
  readonly item: number;
  readonly quantity: number;
}

export function itemIdentifier(facts: LedgerFacts, { goods }: Pick<ShipmentItem, "goods">): string {
  return goods.kind === "unit" ? epc(facts, "unit", goods.id) : lotClass(facts, goods.id);
}

function listGoods(
  { record, identifiers }: Omit<IdentifiedShipment, "id">,
  ssccs: readonly string[],
  contents: readonly Content[],
) {
  const epcList = ssccs.map(ssccIdentifier);
  const quantityList: JsonObject[] = [];
  for (const { item, quantity } of contents) {
    const { goods, unit } = must(record.items[item], "the item");
    const identifier = must(identifiers[item], "the item's identifier");
    if (goods.kind === "unit") epcList.push(identifier);
    else quantityList.push(quantityElement(identifier, quantity, unit));
  }
  return { epcList, quantityList };
}

function references({ id, record }: Omit<IdentifiedShipment, "identifiers">): JsonObject {
  return {
    ...transactions({ purchase: record.order, shipment: id }),
    "touchmark:reference": record.reference,
  };
}

/** `contents` leaves out the goods that are in `cases`. */
export interface PackedGoods {
  readonly sscc: string;
  readonly cases: readonly string[];
  readonly contents: readonly Content[];
}

export function packingEvent(
  shipment: IdentifiedShipment,
  { sscc, cases, contents }: PackedGoods,
): EventBody {
  const { epcList, quantityList } = listGoods(shipment, cases, contents);
  return {
    type: "AggregationEvent",
    action: "ADD",
    parentID: ssccIdentifier(sscc),
    childEPCs: epcList,
    childQuantityList: quantityList,
    // It has the time of the shipping event, so a disposition or a location could override that event's.
    ...step("packing"),
    ...references(shipment),
  };
}

const OBSERVATION = { type: "ObjectEvent", action: "OBSERVE" };

function wholeShipment(facts: LedgerFacts, id: Id<"ship">, fields: JsonObject): EventBody | undefined {
  const record = facts.shipment(id);
  // RT-4: no goods travel in the correction of a receipt.
  if (record === undefined || (record.adjusts && record.adjusts.purpose !== "return")) return undefined;
  const shipment = { id, record, identifiers: record.items.map((it) => itemIdentifier(facts, it)) };
  const contents = record.items.map(({ quantity }, item) => ({ item, quantity }));
  return {
    ...OBSERVATION,
    ...listGoods(shipment, record.ssccs, contents),
    ...references(shipment),
    ...fields,
  };
}

/** In the order in which a raised receipt reduces them. */
export const RECEIPT_DIFFERENCES = ["missing", "damaged", "rejected"] as const;

/** Each item's quantity with one outcome. */
export interface ReceiptPart {
  readonly outcome: "accepted" | (typeof RECEIPT_DIFFERENCES)[number];
  readonly quantities: readonly number[];
}

/** One for each event of the receipt, in the same order. */
export function receiptParts({ items, adjusts }: Shipment): readonly ReceiptPart[] {
  if (adjusts?.purpose === "lower") return [];
  // The original receipt already reports the goods that a raise leaves out.
  const differences = adjusts?.purpose === "raise" ? [] : RECEIPT_DIFFERENCES;
  return (["accepted", ...differences] as const)
    .map((outcome) => ({ outcome, quantities: items.map((it) => it.receipt?.[outcome] ?? 0) }))
    .filter(({ quantities }) => quantities.some((it) => it > 0));
}

export function receiptGoods(
  facts: LedgerFacts,
  record: Shipment,
  { outcome, quantities }: ReceiptPart,
): JsonObject {
  const contents = quantities.map((quantity, item) => ({ item, quantity })).filter((it) => it.quantity > 0);
  const identifiers = record.items.map((it) =>
    outcome === "accepted" && it.receipt?.lot ? lotClass(facts, it.receipt.lot) : itemIdentifier(facts, it),
  );
  // The ledger does not record which pallets a difference concerns.
  const ssccs = record.items.every((it, item) => quantities[item] === it.quantity) ? record.ssccs : [];
  return listGoods({ record, identifiers }, ssccs, contents);
}

/** Only accepted goods have the step `receiving`, so that the quantities of that step add up to the stock. */
function receiptEvents(
  { shipment: id, sender, receiver }: EventOf<"shipment.received">,
  facts: LedgerFacts,
): readonly EventBody[] {
  const record = facts.shipment(id);
  if (record === undefined) return [];
  const condition = record.breach === undefined ? "active" : "non_sellable_other";
  const fields = {
    accepted: {
      ...step("receiving", record.adjusts?.purpose === "return" ? "returned" : condition),
      ...heldBy(receiver),
      ...transfer("both", sender, receiver),
    },
    missing: step("inspecting", "mismatch_quantity"),
    damaged: step("inspecting", "damaged"),
    rejected: step("inspecting", "non_conformant"),
  };
  return receiptParts(record).map((part) => ({
    ...OBSERVATION,
    ...receiptGoods(facts, record, part),
    ...references({ id, record }),
    ...fields[part.outcome],
  }));
}

export const SHIPMENT_MAPPINGS: Mappings = {
  "shipment.despatched": (it, facts) =>
    wholeShipment(facts, it.shipment, {
      ...step("shipping", "in_transit"),
      ...transfer("both", it.sender, it.receiver),
    }),
  "shipment.handedOver": (it, facts) =>
    wholeShipment(facts, it.shipment, {
      ...step("transporting"),
      ...transfer("custody", it.from, it.carrier),
    }),
  "shipment.breached": (it, facts) => {
    const report = {
      ...readingReport(it.measure, it.value / 10 ** LOGGER_DECIMALS),
      exception: "ALARM_CONDITION",
    };
    return wholeShipment(facts, it.shipment, {
      ...step("sensor_reporting", "non_sellable_other"),
      sensorElementList: [{ sensorMetadata: { time: timestampOf(it.at) }, sensorReport: [report] }],
    });
  },
  "shipment.received": receiptEvents,
  "shipment.takenBack": (it, facts) => {
    const record = facts.shipment(it.shipment);
    const disposition = record && isSuspectShipment(record) ? "non_sellable_other" : "active";
    return wholeShipment(facts, it.shipment, { ...step("void_shipping", disposition), ...heldBy(it.sender) });
  },
};
