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

/** Only accepted goods have the step `receiving`, so that the quantities of that step add up to the stock. */
function receiptEvents(
  { shipment: id, sender, receiver }: EventOf<"shipment.received">,
  facts: LedgerFacts,
): readonly EventBody[] {
  const record = facts.shipment(id);
  if (record === undefined || record.adjusts?.purpose === "lower") return [];
  const { items, breach } = record;
  const condition = breach === undefined ? "active" : "non_sellable_other";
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
      ...step("receiving", record.adjusts?.purpose === "return" ? "returned" : condition),
      ...heldBy(receiver),
      ...transfer("both", sender, receiver),
    }),
    ...outcome("missing", step("inspecting", "mismatch_quantity")),
    ...outcome("damaged", step("inspecting", "damaged")),
    ...outcome("rejected", step("inspecting", "non_conformant")),
  ];
}

/** Replaces the receiving event, for which the repository declares an error. */
function loweredReceipt(
  { shipment: id, sender, receiver, purpose, received }: EventOf<"shipment.adjusted">,
  facts: LedgerFacts,
): EventBody | undefined {
  const record = facts.shipment(id);
  const contents = received.map((quantity, item) => ({ item, quantity })).filter((it) => it.quantity > 0);
  if (record === undefined || purpose !== "lower" || contents.length === 0) return undefined;
  const identifiers = record.items.map((it) =>
    it.receipt?.lot ? lotClass(facts, it.receipt.lot) : itemIdentifier(facts, it),
  );
  const shipment = { id, record, identifiers };
  return {
    ...OBSERVATION,
    ...listGoods(shipment, [], contents),
    ...references(shipment),
    // It has the time of the correction, so a disposition or a location could override a later one.
    ...step("receiving"),
    ...transfer("both", sender, receiver),
  };
}

export const SHIPMENT_MAPPINGS: Mappings = {
  "shipment.adjusted": loweredReceipt,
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
