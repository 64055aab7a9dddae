/** The structure of the five EPCIS 2.0 event types. */
import type { Json } from "@touchmark/core";
import { isUri } from "./formats.ts";
import { isJsonObject, itemsOf, type JsonObject } from "./json.ts";
import {
  expecting,
  type Fields,
  list,
  number,
  type ObjectOptions,
  object,
  oneOf,
  oneOrMany,
  type Rule,
  string,
  stringThat,
  term,
  timestamp,
  uri,
} from "./rules.ts";
import {
  ALERT_TYPES,
  BIZ_STEPS,
  COMPONENTS,
  DISPOSITIONS,
  ERROR_REASONS,
  MEASUREMENT_TYPES,
  PARTY_TYPES,
  TRANSACTION_TYPES,
} from "./vocabulary.ts";

export const EPCIS_ACTIONS = ["ADD", "OBSERVE", "DELETE"] as const;

export const context = oneOrMany(
  expecting("a URI or an object", (it) => isJsonObject(it) || (typeof it === "string" && isUri(it))),
);

function each(rule: Rule, ...names: readonly string[]): Fields {
  return Object.fromEntries(names.map((name) => [name, rule]));
}

const sensorSource = {
  time: timestamp,
  ...each(uri, "deviceID", "deviceMetadata", "rawData", "dataProcessingMethod", "bizRules"),
};
const sensorReport = object(
  {
    ...sensorSource,
    type: term(MEASUREMENT_TYPES),
    exception: term(ALERT_TYPES),
    component: term(COMPONENTS),
    booleanValue: expecting("true or false", (it) => typeof it === "boolean"),
    hexBinaryValue: stringThat("hexadecimal", (it) => /^[\da-f]+$/i.test(it)),
    ...each(string, "stringValue", "uom"),
    ...each(uri, "microorganism", "chemicalSubstance", "coordinateReferenceSystem", "uriValue"),
    ...each(number, "value", "minValue", "maxValue", "meanValue", "sDev", "percRank", "percValue"),
  },
  { required: ["type"] },
);
const sensorElement = object(
  {
    sensorMetadata: object({ ...sensorSource, ...each(timestamp, "startTime", "endTime") }),
    sensorReport: list(sensorReport, { isNonEmpty: true }),
  },
  { required: ["sensorReport"] },
);

const uom = stringThat("a UN/CEFACT unit code such as KGM", (it) => /^[A-Z\d]{2,3}$/.test(it));
const quantities = list(
  object({ epcClass: uri, quantity: number, uom }, { required: ["epcClass"], others: "none" }),
);
const uniqueUris = list(uri, { isUnique: true });
const action = oneOf(...EPCIS_ACTIONS);
const location = object({ id: uri }, { required: ["id"] });
const transaction = object(
  { type: term(TRANSACTION_TYPES), bizTransaction: uri },
  { required: ["bizTransaction"], others: "none" },
);

function parties(name: string): Rule {
  return list(object({ type: term(PARTY_TYPES), [name]: uri }, { required: ["type", name], others: "none" }));
}

const REQUIRED = ["type", "eventTime", "eventTimeZoneOffset"];
const COMMON_FIELDS: Fields = {
  "@context": context,
  type: string,
  ...each(timestamp, "eventTime", "recordTime"),
  eventTimeZoneOffset: stringThat("an offset from -14:00 to +14:00", (it) =>
    /^[+-]((0\d|1[0-3]):[0-5]\d|14:00)$/.test(it),
  ),
  eventID: uri,
  certificationInfo: oneOrMany(uri),
  errorDeclaration: object(
    { declarationTime: timestamp, reason: term(ERROR_REASONS), correctiveEventIDs: list(uri) },
    { required: ["declarationTime"] },
  ),
};
const BUSINESS_FIELDS: Fields = {
  bizStep: term(BIZ_STEPS),
  disposition: term(DISPOSITIONS),
  ...each(location, "readPoint", "bizLocation"),
  bizTransactionList: list(transaction),
  sourceList: parties("source"),
  destinationList: parties("destination"),
  sensorElementList: list(sensorElement),
};
/** The fields of the two event types that can create objects. */
const CREATION_FIELDS: Fields = {
  ilmd: object({}, { others: "namespaced" }),
  persistentDisposition: object(
    each(list(term(DISPOSITIONS), { isNonEmpty: true, isUnique: true }), "set", "unset"),
    { others: "none", check: (it) => ("set" in it || "unset" in it ? undefined : "needs set or unset") },
  ),
};
const CHILD_FIELDS: Fields = { action, parentID: uri, childEPCs: list(uri), childQuantityList: quantities };

function hasItems(event: JsonObject, ...names: readonly string[]): boolean {
  return names.some((name) => itemsOf(event[name]).length > 0);
}

function checkObjects(event: JsonObject): string | undefined {
  if ("ilmd" in event && event["action"] !== "ADD") return "may have ilmd only if its action is ADD";
  const isSensorReading = hasItems(event, "sensorElementList") && "readPoint" in event;
  if ("epcList" in event || hasItems(event, "quantityList") || isSensorReading) return undefined;
  return "needs epcList, quantityList, or sensorElementList with readPoint";
}

function checkChildren(event: JsonObject): string | undefined {
  if (event["action"] === "DELETE" || hasItems(event, "childEPCs", "childQuantityList")) return undefined;
  return "needs childEPCs or childQuantityList, unless its action is DELETE";
}

function checkTransaction(event: JsonObject): string | undefined {
  if (!hasItems(event, "bizTransactionList")) return "needs at least one item in bizTransactionList";
  if (event["action"] === "DELETE" || "epcList" in event || hasItems(event, "quantityList")) return undefined;
  return "needs epcList or quantityList, unless its action is DELETE";
}

function checkTransformation(event: JsonObject): string | undefined {
  const hasInputs = hasItems(event, "inputEPCList", "inputQuantityList");
  const hasOutputs = hasItems(event, "outputEPCList", "outputQuantityList");
  if ("transformationID" in event ? hasInputs || hasOutputs : hasInputs && hasOutputs) return undefined;
  return "needs inputs and outputs, or one of them and a transformationID";
}

function eventType(
  fields: Fields,
  required: readonly string[],
  check: Required<ObjectOptions>["check"],
): Rule {
  return object(
    { ...COMMON_FIELDS, ...BUSINESS_FIELDS, ...fields },
    { required: [...REQUIRED, ...required], others: "namespaced", check },
  );
}

const OBJECT_FIELDS = { action, epcList: uniqueUris, quantityList: quantities, ...CREATION_FIELDS };
const TRANSACTION_FIELDS = { action, parentID: uri, epcList: list(uri), quantityList: quantities };
const TRANSFORMATION_FIELDS = {
  ...each(uniqueUris, "inputEPCList", "outputEPCList"),
  ...each(quantities, "inputQuantityList", "outputQuantityList"),
  transformationID: uri,
  ...CREATION_FIELDS,
};
const RULES = new Map([
  ["AggregationEvent", eventType(CHILD_FIELDS, ["action"], checkChildren)],
  ["AssociationEvent", eventType(CHILD_FIELDS, ["action", "parentID"], checkChildren)],
  ["ObjectEvent", eventType(OBJECT_FIELDS, ["action"], checkObjects)],
  ["TransactionEvent", eventType(TRANSACTION_FIELDS, ["action"], checkTransaction)],
  ["TransformationEvent", eventType(TRANSFORMATION_FIELDS, [], checkTransformation)],
]);
export const EPCIS_EVENT_TYPES: readonly string[] = [...RULES.keys()];

/** Queries treat the standard fields of a custom event type like any others, so they have the same rules. */
const customEvent = object(
  {
    ...COMMON_FIELDS,
    ...BUSINESS_FIELDS,
    ...CHILD_FIELDS,
    ...TRANSACTION_FIELDS,
    ...TRANSFORMATION_FIELDS,
    type: stringThat(`${EPCIS_EVENT_TYPES.join(", ")} or a URI`, isUri),
  },
  { required: REQUIRED },
);

export function anyEvent(value: Json, path: string): Iterable<string> {
  const type = isJsonObject(value) ? value["type"] : undefined;
  return ((typeof type === "string" ? RULES.get(type) : undefined) ?? customEvent)(value, path);
}
