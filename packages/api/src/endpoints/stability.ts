/** Marks the beta parts of an OpenAPI document. A domain is beta if it is optional. */
import {
  catalog,
  namesOnlyIn,
  OPTIONAL_DOMAIN_NAMES,
  OPTIONAL_DOMAINS,
  type Order,
  optionalDomainOf,
  type Receivable,
} from "@touchmark/state";
import type { JsonSchema } from "../declaration/json-schema.ts";
import { namesByKind } from "./disabled-domains.ts";

export const BETA_NOTE =
  "A minor release can change what is marked as beta. The changelog lists each change.";

/** The fields of stable records that only an optional domain sets, and whose names do not show that. */
const BETA_FIELDS_BY_SCHEMA = new Map<string, readonly string[]>([
  ["Order", ["purchase"] satisfies (keyof Order)[]],
  ["Receivable", ["offer", "pledge", "recourse"] satisfies (keyof Receivable)[]],
]);

/** Marks an operation, a schema or a document's `info`, both for programs and for readers. */
export function asBeta(part: JsonSchema): JsonSchema {
  const { description } = part;
  return { ...part, description: description ? `Beta: ${description}` : "Beta.", "x-stability": "beta" };
}

/** Most schemas have a refusal code as plain text, so the document also lists the beta codes. */
export function betaRefusalCodes(disabled: readonly string[]): readonly string[] {
  return OPTIONAL_DOMAINS.filter((it) => !disabled.includes(it.name))
    .flatMap((it) => it.manifests)
    .flatMap((it) => Object.keys(it.refusals));
}

function isObject(value: unknown): value is JsonSchema {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

function mapValues(object: JsonSchema, change: (value: unknown, key: string) => unknown): JsonSchema {
  return Object.fromEntries(Object.entries(object).map(([key, it]) => [key, change(it, key)]));
}

function withListedFields(schema: JsonSchema, schemaName: string): JsonSchema {
  const listed = BETA_FIELDS_BY_SCHEMA.get(schemaName);
  const { properties } = schema;
  if (listed === undefined || !isObject(properties)) return schema;

  const mark = (field: unknown, name: string) =>
    isObject(field) && listed.includes(name) ? asBeta(field) : field;
  return { ...schema, properties: mapValues(properties, mark) };
}

function kindOf(variant: JsonSchema): unknown {
  const { properties } = variant;
  return isObject(properties) && isObject(properties["kind"]) ? properties["kind"]["const"] : undefined;
}

/** For example, `core.depositHeld` and `coreCharge` start with "core". */
function startsWithNoun(name: string, noun: string): boolean {
  return name.startsWith(noun) && /^[.A-Z]/.test(name.slice(noun.length));
}

class BetaMarker {
  private readonly manifests = OPTIONAL_DOMAINS.flatMap((it) => it.manifests);
  private readonly nouns = this.manifests.flatMap((it) => Object.keys(it.commands));
  private readonly kinds = namesByKind(OPTIONAL_DOMAIN_NAMES);
  private readonly idPatterns = catalog.entities
    .filter((it) => optionalDomainOf("keyspace", it.name) !== undefined)
    .map((it) => `^${it.idKind}1`);
  /** These names have only one meaning, so they are beta in every list. */
  private readonly uniqueNames: readonly unknown[] = [
    ...namesOnlyIn(OPTIONAL_DOMAIN_NAMES, "parameter"),
    ...this.manifests.flatMap(({ actions = [] }) => actions.map((it) => it.name)),
    ...betaRefusalCodes([]),
  ];

  mark(part: JsonSchema): JsonSchema {
    if (part["x-stability"] === "beta") return part;
    if (this.isBetaId(part)) return asBeta(part);

    const marked = mapValues(part, (value, key) => this.markMember(value, key));
    const values = Array.isArray(part["enum"]) ? this.betaNamesIn(part["enum"]) : [];
    if (values.length === 0) return marked;

    const description = `${part["description"] ?? ""} Beta values: ${values.join(", ")}.`.trim();
    return { ...marked, description, "x-beta-values": values };
  }

  private markMember(value: unknown, key: string): unknown {
    if (Array.isArray(value)) {
      if (key === "oneOf") return this.markVariants(value.filter(isObject));
      return value.map((it) => this.markMember(it, ""));
    }
    if (!isObject(value)) return value;
    if (key !== "properties") return this.mark(withListedFields(value, key));
    return mapValues(value, (field, name) =>
      isObject(field) && this.isBetaField(name) ? asBeta(field) : this.markMember(field, ""),
    );
  }

  private markVariants(variants: readonly JsonSchema[]): readonly JsonSchema[] {
    const beta = this.betaNamesIn(variants.map(kindOf));
    return variants.map((variant) => {
      const kind = kindOf(variant);
      // A stable module can emit an event about an optional domain's record, such as `advance.ended`.
      const hasBetaNoun = this.nouns.some((it) => startsWithNoun(`${kind}.`, it));
      return beta.includes(kind) || hasBetaNoun ? asBeta(variant) : this.mark(variant);
    });
  }

  /** A noun alone is not enough: the field `contract` can also be the terms of an order. */
  private isBetaField(name: string): boolean {
    return OPTIONAL_DOMAIN_NAMES.includes(name) || this.nouns.some((it) => startsWithNoun(name, it));
  }

  /** A word such as "advance" can have other meanings, so it is beta only in a list of one kind of name. */
  private betaNamesIn(names: readonly unknown[]): readonly unknown[] {
    const kind = this.kinds.find(({ all }) => names.every((it) => all.includes(it)));
    return names.filter((it) => kind?.omitted.includes(it) || this.uniqueNames.includes(it));
  }

  /** The id of an optional domain's record, or a list of such ids. */
  private isBetaId({ pattern, items }: JsonSchema): boolean {
    if (isObject(items)) return this.isBetaId(items);
    return typeof pattern === "string" && this.idPatterns.some((it) => pattern.startsWith(it));
  }
}

/** Marks the variants, values and fields that optional domains add to the stable routes and schemas. */
export function withBetaMarks(document: JsonSchema): JsonSchema {
  return new BetaMarker().mark(document);
}
