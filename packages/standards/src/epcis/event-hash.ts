/** The EPCIS event hash of CBV 2.0, which identifies an event by its content. */
import { bytesToHex, type Json, portableHasher } from "@touchmark/core";
import { parseTimestamp } from "./formats.ts";
import { canonicalIdentifier } from "./identifiers.ts";
import { isJsonObject, itemsOf, type JsonObject, stringsAt, valuesAt } from "./json.ts";
import { type Namespaces, namespacesOf, resolveName } from "./namespaces.ts";
import {
  ALERT_TYPES,
  BIZ_STEPS,
  COMPONENTS,
  DISPOSITIONS,
  MEASUREMENT_TYPES,
  PARTY_TYPES,
  TRANSACTION_TYPES,
  termUri,
  type Vocabulary,
} from "./vocabulary.ts";

/** How a standard field is written in the pre-hash string. */
interface Layout {
  /** The fields that come first, in this order. All others follow, sorted. */
  readonly fields?: Readonly<Record<string, Layout>>;
  /** Set for a list that is written as one element. Each item gets this name. */
  readonly itemName?: string;
  readonly vocabulary?: Vocabulary;
  readonly isTime?: boolean;
}

function plain(...names: readonly string[]): Record<string, Layout> {
  return Object.fromEntries(names.map((name) => [name, {}]));
}

function typedList(name: string, vocabulary: Vocabulary): Layout {
  return { itemName: "", fields: { type: { vocabulary }, [name]: {} } };
}

const TIME = { isTime: true };
const DISPOSITION = { vocabulary: DISPOSITIONS };
const EPCS = { itemName: "epc" };
const QUANTITIES = { itemName: "quantityElement", fields: plain("epcClass", "quantity", "uom") };
const DEVICE = plain("deviceID", "deviceMetadata", "rawData", "dataProcessingMethod", "bizRules");
const SENSOR_REPORT = {
  type: { vocabulary: MEASUREMENT_TYPES },
  exception: { vocabulary: ALERT_TYPES },
  ...DEVICE,
  time: TIME,
  ...plain("microorganism", "chemicalSubstance", "value"),
  component: { vocabulary: COMPONENTS },
  ...plain("stringValue", "booleanValue", "hexBinaryValue", "uriValue", "minValue", "maxValue", "meanValue"),
  ...plain("sDev", "percRank", "percValue", "uom", "coordinateReferenceSystem"),
};
const SENSOR_ELEMENT = {
  sensorMetadata: { fields: { time: TIME, startTime: TIME, endTime: TIME, ...DEVICE } },
  sensorReport: { fields: SENSOR_REPORT },
};
const EVENT: Record<string, Layout> = {
  eventTime: TIME,
  ...plain("eventTimeZoneOffset", "certificationInfo", "parentID"),
  epcList: EPCS,
  inputEPCList: EPCS,
  childEPCs: EPCS,
  quantityList: QUANTITIES,
  childQuantityList: QUANTITIES,
  inputQuantityList: QUANTITIES,
  outputEPCList: EPCS,
  outputQuantityList: QUANTITIES,
  ...plain("action", "transformationID"),
  bizStep: { vocabulary: BIZ_STEPS },
  disposition: DISPOSITION,
  persistentDisposition: { fields: { set: DISPOSITION, unset: DISPOSITION } },
  readPoint: { fields: plain("id") },
  bizLocation: { fields: plain("id") },
  sensorElementList: { itemName: "sensorElement", fields: SENSOR_ELEMENT },
  // The reference implementation writes these after the sensor data, in alphabetical order.
  bizTransactionList: typedList("bizTransaction", TRANSACTION_TYPES),
  destinationList: typedList("destination", PARTY_TYPES),
  ilmd: {},
  sourceList: typedList("source", PARTY_TYPES),
};

const UNHASHED_FIELDS = ["type", "eventID", "recordTime", "errorDeclaration"];
/** Left out at every depth. The reference implementation ignores both spellings of a comment. */
const UNHASHED_ANYWHERE = ["@context", "rdfs:comment", "comment"];
const DECIMAL = /^[+-]?\d{1,15}(\.\d{1,15})?$/;

function textOf(value: string | number | boolean, { vocabulary, isTime }: Layout): string {
  const text = `${value}`.trim();
  const time = isTime ? parseTimestamp(text) : undefined;
  if (time !== undefined) return new Date(time).toISOString();
  if (vocabulary !== undefined) return termUri(vocabulary, text);
  // XML has no number type, so "3.50" and 3.5 must have the same hash.
  return DECIMAL.test(text) ? `${Number(text)}` : canonicalIdentifier(text);
}

function writeField(name: string, value: Json | undefined, layout: Layout, namespaces: Namespaces): string {
  const { itemName, ...itemLayout } = layout;
  const items = itemsOf(value).map((it) => writeItem(itemName ?? name, it, itemLayout, namespaces));
  const text = items.sort(compareText).join("");
  return itemName === undefined || text === "" ? text : `${name}${text}`;
}

function writeItem(name: string, value: Json, layout: Layout, namespaces: Namespaces): string {
  if (value === null) return "";
  if (isJsonObject(value)) return `${name}${writeFields(value, layout.fields ?? {}, namespaces)}`;
  if (typeof value === "object") return writeField(name, value, layout, namespaces);
  const text = textOf(value, layout);
  return text === "" ? name : `${name}=${text}`;
}

function writeFields(value: JsonObject, fields: Readonly<Record<string, Layout>>, namespaces: Namespaces) {
  const ordered = Object.entries(fields).map(([name, it]) => writeField(name, value[name], it, namespaces));
  const others = Object.entries(value)
    .filter(([name]) => !Object.hasOwn(fields, name) && !UNHASHED_ANYWHERE.includes(name))
    .map(([name, it]) => {
      const resolved = resolveName(name, namespaces);
      const fullName = resolved === undefined ? name : `{${resolved.namespace}}${resolved.localName}`;
      return writeField(fullName, it, {}, namespaces);
    });
  return [...ordered, ...others.sort(compareText)].join("");
}

function compareText(a: string, b: string): number {
  return Number(a > b) - Number(a < b);
}

/** The canonical text of an event. Its prefixes must be declared in its own `@context`. */
export function epcisPreHash(event: JsonObject, ignoredFields?: ReadonlySet<string>): string {
  const isHashed = (name: string) => !UNHASHED_FIELDS.includes(name) && !ignoredFields?.has(name);
  const hashed = Object.fromEntries(Object.entries(event).filter(([name]) => isHashed(name)));
  return `eventType=${event["type"]}${writeFields(hashed, EVENT, namespacesOf(event))}`;
}

export function epcisEventHash(event: JsonObject, ignoredFields?: ReadonlySet<string>): string {
  const digest = portableHasher.sha256(new TextEncoder().encode(epcisPreHash(event, ignoredFields)));
  return `ni:///sha-256;${bytesToHex(digest)}?ver=CBV2.0`;
}

/** The extension fields that a repository added to a document's events, and lists as not part of their hashes. */
export function ignoredFieldsOf(document: Json): ReadonlySet<string> {
  const listed = [document, ...valuesAt(document, "epcisBody", "queryResults")]
    .filter(isJsonObject)
    .flatMap((it) => Object.entries(it))
    .flatMap(([name, value]) => (name.endsWith(":ignoreFields") ? stringsAt(value) : []));
  return new Set(listed.filter((it) => it.includes(":")));
}
