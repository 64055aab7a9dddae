/** Parses the parameters of an EPCIS SimpleEventQuery. An unsupported one is an error. */
import { InputError } from "@touchmark/client";
import { EPCIS_ACTIONS, EPCIS_EVENT_TYPES } from "./event-rules.ts";
import { isUri, parseTimestamp } from "./formats.ts";
import { canonicalIdentifier, isGtinClass } from "./identifiers.ts";
import { quote } from "./rules.ts";
import { EPC_CLASS_FIELDS, EPC_FIELDS, EQUALITY_FIELDS, TYPED_LISTS } from "./search-terms.ts";
import { bareTerm } from "./vocabulary.ts";

export type EpcisParameters = readonly (readonly [name: string, values: readonly string[]])[];
type Operator = "=" | "<" | "<=" | ">" | ">=";

export type EpcisFilter =
  | { readonly kind: "equals"; readonly field: string; readonly values: readonly string[] }
  | { readonly kind: "compare"; readonly field: string; readonly operator: Operator; readonly value: number }
  | { readonly kind: "exists"; readonly field: string }
  | {
      readonly kind: "match";
      readonly fields: readonly string[];
      readonly values: readonly string[];
      /** Those of `values` that stand for every serial and batch number of a GTIN. */
      readonly classes: readonly string[];
    };

export interface EpcisQuery {
  /** An event must pass all of them. */
  readonly filters: readonly EpcisFilter[];
  readonly orderBy: "eventTime" | "recordTime" | undefined;
  readonly isDescending: boolean;
  readonly eventCountLimit: number | undefined;
  readonly maxEventCount: number | undefined;
}

const PARAMETERS_MAX = 32;
const VALUES_MAX = 200;
const CONTROLS = ["orderBy", "orderDirection", "eventCountLimit", "maxEventCount"];
const TIME_FIELDS = ["eventTime", "recordTime", "errorDeclarationTime"];
const OPERATORS = new Map<string, Operator>([
  ["EQ", "="],
  ["LT", "<"],
  ["LE", "<="],
  ["GT", ">"],
  ["GE", ">="],
]);
const MATCHED_FIELDS = new Map<string, readonly string[]>([
  ...[...EPC_FIELDS, ...EPC_CLASS_FIELDS].map((it) => [it, [it]] as const),
  ["anyEPC", EPC_FIELDS],
  ["anyEPCClass", EPC_CLASS_FIELDS],
]);

function invalid(name: string, value: string, expected: string): never {
  throw new InputError(`${name} has the invalid value ${quote(value)}`, `Use ${expected}.`, "QUERY_INVALID");
}

function single(name: string, values: readonly string[]): string {
  const text = values.join("|");
  return values.length === 1 ? text : invalid(name, text, "a single value");
}

function choose<T extends string>(name: string, value: string, choices: readonly T[]): T {
  return choices.find((it) => it === value) ?? invalid(name, value, choices.join(" or "));
}

function matchValue(name: string, value: string): string {
  if (!isUri(value)) invalid(name, value, "a URI, and percent-encode it in the URL");
  const identifier = canonicalIdentifier(value);
  if (!value.startsWith("urn:epc:idpat:") || isGtinClass(identifier)) return identifier;
  return invalid(
    name,
    value,
    "a full identifier, or a pattern that leaves only the serial number of a GTIN open",
  );
}

function equalityFilter(name: string, field: string, values: readonly string[]): EpcisFilter | undefined {
  if (field === "action") for (const value of values) choose(name, value, EPCIS_ACTIONS);
  const known = EQUALITY_FIELDS.get(field);
  if (known !== undefined) return { kind: "equals", field, values: values.map(known.normalise) };
  const [list = "", ...rest] = field.split("_");
  const vocabulary = TYPED_LISTS.get(list);
  if (vocabulary === undefined) return undefined;
  const type = bareTerm(vocabulary, rest.join("_"));
  if (!vocabulary.terms.has(type) && !isUri(type)) return undefined;
  return { kind: "equals", field: `${list}_${type}`, values: values.map(canonicalIdentifier) };
}

function comparison(name: string, field: string, operator: Operator, text: string): EpcisFilter {
  if (field === "quantity") {
    const value = /^-?\d+(\.\d+)?$/.test(text) ? Number(text) : invalid(name, text, "a number");
    return { kind: "compare", field, operator, value };
  }
  const expected = "a timestamp such as 2027-01-31T12:00:00Z. In a URL, write + as %2B";
  return { kind: "compare", field, operator, value: parseTimestamp(text) ?? invalid(name, text, expected) };
}

function filtersOf(name: string, values: readonly string[]): readonly EpcisFilter[] {
  if (name === "eventType") {
    for (const value of values) if (!isUri(value)) choose(name, value, EPCIS_EVENT_TYPES);
    return [{ kind: "equals", field: name, values }];
  }
  // In EPCIS, false means that the parameter has no effect.
  if (name === "EXISTS_errorDeclaration") {
    return choose(name, single(name, values), ["true", "false"]) === "true"
      ? [{ kind: "exists", field: "errorDeclarationTime" }]
      : [];
  }
  const [, prefix = "", field = ""] = /^([A-Z]+)_(.+)$/.exec(name) ?? [];
  const operator = OPERATORS.get(prefix);
  const fields = MATCHED_FIELDS.get(field);
  if (prefix === "MATCH" && fields !== undefined) {
    // A search reads all serial numbers of a GTIN each time that it is listed.
    const identifiers = [...new Set(values.map((it) => matchValue(name, it)))];
    return [{ kind: "match", fields, values: identifiers, classes: identifiers.filter(isGtinClass) }];
  }
  const isTimeBound = TIME_FIELDS.includes(field) && (prefix === "GE" || prefix === "LT");
  if (operator !== undefined && (field === "quantity" || isTimeBound)) {
    return [comparison(name, field, operator, single(name, values))];
  }
  const filter = prefix === "EQ" ? equalityFilter(name, field, values) : undefined;
  if (filter !== undefined) return [filter];
  throw new InputError(
    `the query parameter ${quote(name)} is not supported`,
    "See the list in Touchmark's EPCIS guide.",
    "QUERY_UNSUPPORTED",
  );
}

function checkSizes(parameters: EpcisParameters): void {
  if (parameters.length > PARAMETERS_MAX) {
    throw new InputError(
      `the query has more than ${PARAMETERS_MAX} parameters`,
      "Use fewer.",
      "QUERY_INVALID",
    );
  }
  for (const [name, values] of parameters) {
    if (values.length === 0 || values.length > VALUES_MAX || values.includes("")) {
      invalid(quote(name), values.join("|"), `1 to ${VALUES_MAX} values, separated by |`);
    }
  }
}

export function parseEpcisQuery(parameters: EpcisParameters): EpcisQuery {
  checkSizes(parameters);
  const control = <T>(name: string, parse: (name: string, text: string) => T) => {
    const values = parameters.filter((it) => it[0] === name).flatMap((it) => it[1]);
    return values.length === 0 ? undefined : parse(name, single(name, values));
  };
  const count = (name: string, text: string) =>
    /^[1-9]\d{0,8}$/.test(text) ? Number(text) : invalid(name, text, "a positive integer");
  const orderBy = control("orderBy", (name, text) =>
    choose(name, text, ["eventTime", "recordTime"] as const),
  );
  const direction = control("orderDirection", (name, text) => choose(name, text, ["ASC", "DESC"]));
  const eventCountLimit = control("eventCountLimit", count);
  const maxEventCount = control("maxEventCount", count);
  if (orderBy === undefined && (direction !== undefined || eventCountLimit !== undefined)) {
    throw new InputError("orderDirection and eventCountLimit need orderBy", "Add orderBy.", "QUERY_INVALID");
  }
  if (eventCountLimit !== undefined && maxEventCount !== undefined) {
    throw new InputError(
      "eventCountLimit and maxEventCount exclude each other",
      "Remove one.",
      "QUERY_INVALID",
    );
  }
  const filters = parameters.flatMap(([name, values]) =>
    CONTROLS.includes(name) ? [] : filtersOf(name, values),
  );
  const isDescending = orderBy !== undefined && direction !== "ASC";
  return { filters, orderBy, isDescending, eventCountLimit, maxEventCount };
}
