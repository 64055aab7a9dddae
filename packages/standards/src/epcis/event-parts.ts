/** The parts that EPCIS events are built from when they describe ledger events. */
import { bytesToHex, type Digest, type Id, type IdKind, MILLISECOND, type Nanos } from "@touchmark/core";
import type { EventHandlers, Shipment } from "@touchmark/state";
import { recordUri } from "../record-uri.ts";
import type { JsonObject } from "./json.ts";
import { toCodedMeasure } from "./measures.ts";

/**
 * What a mapping may know besides its event. Every reader of the event can read it, and it is as of that
 * event, so an EPCIS event has the same id on every server and after every rebuild.
 */
export interface LedgerFacts {
  /** The GS1 Digital Link URI of the unit or lot with this record URI, if it has a valid GTIN. */
  gs1Identifier(record: string): string | undefined;
  /** The units that were made for an order and not scrapped, as record URIs. */
  orderUnits(order: Id<"ordr">): readonly string[];
  /** The record URI of the first lot of the batch from which this lot was split. */
  batchOf(lot: string): string | undefined;
  /** The latest record. A mapping may use only the fields that cannot change after its event. */
  shipment(id: Id<"ship">): Shipment | undefined;
  lotUnit(lot: Id<"lot">): string | undefined;
}

/** The fields of an EPCIS event, without its times and id. */
export type EventBody = JsonObject & { readonly type: string };

/** A mapping returns undefined if this particular event has no counterpart. */
export type Mappings = EventHandlers<LedgerFacts, EventBody | readonly EventBody[] | undefined>;

export function epc<Kind extends IdKind>(facts: LedgerFacts, kind: Kind, id: Id<Kind>): string {
  const record = recordUri(kind, id);
  return facts.gs1Identifier(record) ?? record;
}

export function timestampOf(time: Nanos): string {
  return new Date(Number(time / MILLISECOND)).toISOString();
}

export function digestUri(digest: Digest): string {
  return `urn:sha256:${bytesToHex(digest)}`;
}

export function step(bizStep: string, disposition?: string): JsonObject {
  return disposition === undefined ? { bizStep } : { bizStep, disposition };
}

/** The ledger has no addresses, so a participant stands for its premises. */
export function heldBy(participant: Id<"acct">): JsonObject {
  return { bizLocation: { id: recordUri("acct", participant) } };
}

export function onMachine(machine: Id<"mach">): JsonObject {
  return { readPoint: { id: recordUri("mach", machine) } };
}

const PARTY_TYPES = {
  ownership: ["owning_party"],
  custody: ["possessing_party"],
  both: ["owning_party", "possessing_party"],
};

export function transfer(what: keyof typeof PARTY_TYPES, from: Id<"acct">, to: Id<"acct">): JsonObject {
  return {
    sourceList: PARTY_TYPES[what].map((type) => ({ type, source: recordUri("acct", from) })),
    destinationList: PARTY_TYPES[what].map((type) => ({ type, destination: recordUri("acct", to) })),
  };
}

export function transactions(links: {
  readonly order?: Id<"ordr"> | undefined;
  readonly job?: Id<"job"> | undefined;
  readonly purchase?: Id<"pord"> | undefined;
  readonly shipment?: Id<"ship">;
}): JsonObject {
  const { order, job, purchase, shipment } = links;
  const all = [
    order && { type: "po", bizTransaction: recordUri("ordr", order) },
    purchase && { type: "po", bizTransaction: recordUri("pord", purchase) },
    job && { type: "prodorder", bizTransaction: recordUri("job", job) },
    shipment && { type: "desadv", bizTransaction: recordUri("ship", shipment) },
  ];
  return { bizTransactionList: all.filter((it) => it !== undefined) };
}

export function unitEvent(facts: LedgerFacts, unit: Id<"unit">, fields: JsonObject): EventBody {
  return { type: "ObjectEvent", action: "OBSERVE", epcList: [epc(facts, "unit", unit)], ...fields };
}

export function lotEvent(element: JsonObject, fields: JsonObject): EventBody {
  return { type: "ObjectEvent", action: "OBSERVE", quantityList: [element], ...fields };
}

export function wholeLot(facts: LedgerFacts, lot: Id<"lot">): JsonObject {
  return { epcClass: epc(facts, "lot", lot) };
}

/** For use with a quantity. Without one, the batch's identifier would mean all of the batch. */
export function lotClass(facts: LedgerFacts, lot: Id<"lot">): string {
  const record = recordUri("lot", lot);
  return facts.gs1Identifier(record) ?? facts.gs1Identifier(facts.batchOf(record) ?? record) ?? record;
}

/** A quantity without a unit code means a number of pieces, so it is left out for other units without a code. */
export function quantityElement(epcClass: string, quantity: number, unit: string): JsonObject {
  if (unit === "pcs") return { epcClass, quantity };
  const measure = toCodedMeasure(quantity, unit);
  return { epcClass, ...(measure && { quantity: measure.value, uom: measure.uom }) };
}

export function lotQuantity(
  facts: LedgerFacts,
  { lot, quantity }: { readonly lot: Id<"lot">; readonly quantity: number },
  unit = facts.lotUnit(lot),
): JsonObject {
  return quantityElement(lotClass(facts, lot), quantity, unit ?? "");
}
