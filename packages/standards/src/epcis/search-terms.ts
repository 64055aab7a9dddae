/** The fields that events can be queried by. An index and a query normalise their values in the same way. */
import { parseTimestamp } from "./formats.ts";
import { canonicalIdentifier } from "./identifiers.ts";
import { type JsonObject, stringsAt, valuesAt } from "./json.ts";
import {
  BIZ_STEPS,
  bareTerm,
  DISPOSITIONS,
  ERROR_REASONS,
  MEASUREMENT_TYPES,
  PARTY_TYPES,
  TRANSACTION_TYPES,
  type Vocabulary,
} from "./vocabulary.ts";

export type SearchTerm = readonly [field: string, value: string | number];

interface SearchField {
  /** Field names separated by dots. */
  readonly paths: readonly string[];
  readonly normalise: (value: string) => string;
}

function exact(...paths: readonly string[]): SearchField {
  return { paths, normalise: (it) => it };
}

function identifiers(...paths: readonly string[]): SearchField {
  return { paths, normalise: canonicalIdentifier };
}

function terms(vocabulary: Vocabulary, path: string): SearchField {
  return { paths: [path], normalise: (it) => bareTerm(vocabulary, it) };
}

/** Each has a query parameter `EQ_name`. */
export const EQUALITY_FIELDS = new Map(
  Object.entries({
    action: exact("action"),
    eventID: exact("eventID"),
    bizStep: terms(BIZ_STEPS, "bizStep"),
    disposition: terms(DISPOSITIONS, "disposition"),
    persistentDisposition_set: terms(DISPOSITIONS, "persistentDisposition.set"),
    persistentDisposition_unset: terms(DISPOSITIONS, "persistentDisposition.unset"),
    readPoint: identifiers("readPoint.id"),
    bizLocation: identifiers("bizLocation.id"),
    transformationID: identifiers("transformationID"),
    errorReason: terms(ERROR_REASONS, "errorDeclaration.reason"),
    correctiveEventID: exact("errorDeclaration.correctiveEventIDs"),
    type: terms(MEASUREMENT_TYPES, "sensorElementList.sensorReport.type"),
    deviceID: identifiers(
      "sensorElementList.sensorMetadata.deviceID",
      "sensorElementList.sensorReport.deviceID",
    ),
  }),
);

const OTHER_FIELDS = Object.entries({
  eventType: exact("type"),
  epc: identifiers("epcList", "childEPCs"),
  parentID: identifiers("parentID"),
  inputEPC: identifiers("inputEPCList"),
  outputEPC: identifiers("outputEPCList"),
  epcClass: identifiers("quantityList.epcClass", "childQuantityList.epcClass"),
  inputEPCClass: identifiers("inputQuantityList.epcClass"),
  outputEPCClass: identifiers("outputQuantityList.epcClass"),
});
export const EPC_FIELDS = ["epc", "parentID", "inputEPC", "outputEPC"];
export const EPC_CLASS_FIELDS = ["epcClass", "inputEPCClass", "outputEPCClass"];

/** The lists whose items have a type. Each has query parameters such as `EQ_bizTransaction_po`. */
export const TYPED_LISTS = new Map([
  ["bizTransaction", TRANSACTION_TYPES],
  ["source", PARTY_TYPES],
  ["destination", PARTY_TYPES],
]);
const QUANTITY_LISTS = ["quantityList", "childQuantityList", "inputQuantityList", "outputQuantityList"];

export function searchTermsOf(event: JsonObject): readonly SearchTerm[] {
  const found: SearchTerm[] = [];
  for (const [name, { paths, normalise }] of [...EQUALITY_FIELDS, ...OTHER_FIELDS]) {
    for (const value of paths.flatMap((it) => stringsAt(event, ...it.split(".")))) {
      found.push([name, normalise(value)]);
    }
  }
  for (const [name, vocabulary] of TYPED_LISTS) {
    for (const item of valuesAt(event, `${name}List`)) {
      const [type] = stringsAt(item, "type");
      const [value] = stringsAt(item, name);
      if (type !== undefined && value !== undefined) {
        found.push([`${name}_${bareTerm(vocabulary, type)}`, canonicalIdentifier(value)]);
      }
    }
  }
  for (const quantity of QUANTITY_LISTS.flatMap((it) => valuesAt(event, it, "quantity"))) {
    if (typeof quantity === "number") found.push(["quantity", quantity]);
  }
  const declared = timeAt(event, "errorDeclaration", "declarationTime");
  return declared === undefined ? found : [...found, ["errorDeclarationTime", declared]];
}

/** In milliseconds since 1970. */
export function timeAt(event: JsonObject, ...path: readonly string[]): number | undefined {
  return parseTimestamp(stringsAt(event, ...path)[0] ?? "");
}
