/** The EPCIS events for shipments and their packages. */
import { type Id, must } from "@touchmark/core";
import { type EventOf, LOGGER_DECIMALS, type Shipment, type ShipmentItem } from "@touchmark/state";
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
  { record, identifiers }: IdentifiedShipment,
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

function references({ id, record }: IdentifiedShipment): JsonObject {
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
  if (record === undefined) return undefined;
  const shipment = { id, record, identifiers: record.items.map((it) => itemIdentifier(facts, it)) };
  const contents = record.items.map(({ quantity }, item) => ({ item, quantity }));
  return {
    ...OBSERVATION,
    ...listGoods(shipment, record.ssccs, contents),
    ...references(shipment),
    ...fields,
  };
}

/** Only accepted goods have the step `receiving`, so that the quantities of that step add up to the stock. */
function receiptEvents(
  { shipment: id, sender, receiver }: EventOf<"shipment.received">,
  facts: LedgerFacts,
): readonly EventBody[] {
  const record = facts.shipment(id);
  if (record === undefined) return [];
  const { items, breach } = record;
  const outcome = (name: "accepted" | "missing" | "damaged" | "rejected", fields: JsonObject) => {
    const contents = items
      .map((it, item) => ({ item, quantity: it.receipt?.[name] ?? 0 }))
      .filter((it) => it.quantity > 0);
    if (contents.length === 0) return [];
    const identifiers = items.map((it) =>
      name === "accepted" && it.receipt?.lot ? lotClass(facts, it.receipt.lot) : itemIdentifier(facts, it),
    );
    const shipment = { id, record, identifiers };
    // The ledger does not record which pallets a difference concerns.
    const ssccs = items.every((it) => it.receipt?.[name] === it.quantity) ? record.ssccs : [];
    return [{ ...OBSERVATION, ...listGoods(shipment, ssccs, contents), ...references(shipment), ...fields }];
  };
  return [
    ...outcome("accepted", {
      ...step("receiving", breach === undefined ? "active" : "non_sellable_other"),
      ...heldBy(receiver),
      ...transfer("both", sender, receiver),
    }),
    ...outcome("missing", step("inspecting", "mismatch_quantity")),
    ...outcome("damaged", step("inspecting", "damaged")),
    ...outcome("rejected", step("inspecting", "non_conformant")),
  ];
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
    const disposition = facts.shipment(it.shipment)?.breach === undefined ? "active" : "non_sellable_other";
    return wholeShipment(facts, it.shipment, { ...step("void_shipping", disposition), ...heldBy(it.sender) });
  },
};
