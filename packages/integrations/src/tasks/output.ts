/** Rewrites the ledger's JSON with decimal strings, ISO 8601 times and part numbers. */
import { type JsonSchema, jsonSchemaOf, pascalCase, tracedQuantity } from "@touchmark/api";
import { ignoreDenial } from "@touchmark/client";
import {
  baseUnitsOf,
  entityOfKind,
  formatDecimal,
  formatUnit,
  shownField,
  shownKind,
} from "@touchmark/client/text";
import {
  Amount,
  assert,
  type FieldShapes,
  fromJson,
  isRejection,
  MILLISECOND,
  must,
  Quantity,
  type Shape,
} from "@touchmark/core";
import { DOMAINS } from "@touchmark/importer/internal/catalog";
import {
  currencyCode,
  designVersions,
  grossPrice,
  type Keyspace,
  publicLots,
  type UnitPrice,
  unitOfVersion,
  unitPrice,
} from "@touchmark/state";
import { currencyOfRecord, type TaskClient } from "@touchmark/tasks/internal";
import { purchaseCurrency } from "@touchmark/tasks/internal/purchasing";
import { type FormatSchemas, jsonOf, type Outputs } from "@touchmark/tasks/internal/reads";
import { apiName, isQuantityName } from "./names.ts";
import { arrayOf, objectOf, TEXT, TIME } from "./operation.ts";

const DECIMALS_MAX = 18;

type Untyped = Readonly<Record<string, unknown>>;

interface Context {
  readonly client: TaskClient;
  /** The reads of one response, by id or currency code. */
  readonly reads: Map<unknown, Promise<unknown>>;
  readonly currency?: string | undefined;
  readonly unit?: string | undefined;
}

interface Output {
  readonly schema: JsonSchema;
  write(json: unknown, context: Context): unknown;
}

function once<T>(context: Context, key: unknown, read: () => Promise<T>): Promise<T>;
function once({ reads }: Context, key: unknown, read: () => Promise<unknown>): Promise<unknown> {
  return reads.getOrInsertComputed(key, read);
}

async function linked<K, V>(context: Context, space: Keyspace<K, V>, id: unknown): Promise<V | undefined> {
  const key = fromJson(space.key, id);
  if (isRejection(key)) return undefined;
  return await once(context, id, () => context.client.get(space, key).catch(ignoreDenial));
}

async function readDecimals(context: Context): Promise<number> {
  const code = must(context.currency, "the amount's currency");
  return (await once(context, code, () => purchaseCurrency(context.client, code))).decimals;
}

function quotient(dividend: bigint, divisor: bigint): string {
  const fraction = `${((dividend % divisor) * 10n ** BigInt(DECIMALS_MAX)) / divisor}`;
  return `${dividend / divisor}.${fraction.padStart(DECIMALS_MAX, "0")}`.replace(/\.?0*$/, "");
}

function scaleOf({ unit }: Context): bigint {
  return BigInt(unit === undefined ? 1 : baseUnitsOf(unit));
}

const MONEY: Output = {
  schema: {
    ...TEXT,
    description: "A decimal amount. Absent if the record that names its currency is unreadable.",
  },
  write: async (json, context) =>
    context.currency && formatDecimal(Number(json), await readDecimals(context)),
};

const QUANTITY: Output = {
  schema: { ...TEXT, description: "A decimal number of `unit`, or of base units if that is absent." },
  write: (json, context) => quotient(BigInt(Number(json)), scaleOf(context)),
};

/** A number of pieces, or a cursor. */
const DIGITS: Output = { schema: TEXT, write: (json) => `${json}` };

async function decimalPrice(price: UnitPrice, context: Context): Promise<string> {
  const { amount, per } = grossPrice(price);
  return quotient(amount * scaleOf(context), per * 10n ** BigInt(await readDecimals(context)));
}

const PRICE: Output = {
  schema: { ...TEXT, description: "The decimal price of one `unit`, including VAT." },
  write: decimalPrice,
};

const NET_PRICE_PROPERTIES = {
  netPrice: { ...TEXT, description: "`price` without VAT. Absent if the order states no rate." },
  vatBps: { type: "integer", description: "The VAT rate, in hundredths of a percent." },
};

async function netPriceOf(json: unknown, context: Context) {
  // A price can be optional.
  const price = fromJson(unitPrice, json);
  if (isRejection(price)) return {};

  const { vatBps, ...net } = price;
  return vatBps === undefined ? {} : { netPrice: await decimalPrice(net, context), vatBps };
}

function present(shape: Shape | undefined): Shape | undefined {
  return shape?.kind === "optional" ? shape.of : shape;
}

function isQuantity(shape: Shape | undefined): boolean {
  return shape === Quantity.schema.shape || shape === tracedQuantity.shape;
}

/** Matches `currencyOfRecord`. */
function namesCurrency({ currency, terms, agreement }: FieldShapes): boolean {
  const inner = terms ?? agreement;
  return currency === currencyCode.shape || (inner?.kind === "tuple" && namesCurrency(inner.fields));
}

const CURRENCY_LINKS = Object.values(DOMAINS).flatMap((it) => Object.entries(it.currencyLinks ?? {}));

/** For example, a bid has the currency of its RFQ. */
async function linkedCurrency(json: Untyped, context: Context): Promise<string | undefined> {
  for (const [field, kind] of CURRENCY_LINKS) {
    const entity = entityOfKind(kind);
    const record = entity && (await linked(context, entity, json[field]));
    if (record !== undefined) return currencyOfRecord(record);
  }
  return undefined;
}

function fieldOutput(name: string, shape: Shape, title: string, hasCurrency: boolean) {
  // A payment's amount has a sign, so it is not an `Amount`.
  const isMoney = hasCurrency && name === "amount" && shape.kind === "integer" && shape.min < 0;
  // A list and a single read share the schema of their record.
  const inner = name === "record" ? title.replace(/PageItems$|Response$/, "") : title;
  const usual = isMoney ? MONEY : outputOf(shape, inner + pascalCase(name), hasCurrency);

  const isDigits = usual.schema["type"] === "integer" && (isQuantityName(name) || name === "next");
  return isDigits ? DIGITS : usual;
}

/**
 * Builds the JSON schema of a record and the function that writes it, both from the same list of fields. An
 * amount or a quantity lacks its currency or unit, so `write` finds them in the record, a linked record or
 * the enclosing one, and passes them down to the fields.
 */
function tupleOutput(fields: FieldShapes, title: string, hasOuterCurrency: boolean) {
  const isCurrency = fields["id"] === currencyCode.shape;
  const linksCurrency = CURRENCY_LINKS.some(([field]) => fields[field]?.kind === "id");
  // Staff spend in the currency of their limit.
  const limit = ["limit", "cap"].find((it) => "spent" in fields && it in fields);
  const hasCurrency =
    hasOuterCurrency || limit !== undefined || isCurrency || linksCurrency || namesCurrency(fields);
  const hasQuantity = Object.values(fields).some((it) => isQuantity(present(it)));
  const hasPart = present(fields["version"])?.kind === "id";
  const hasPrice = hasCurrency && present(fields["price"]) === unitPrice.shape;

  const outputs = Object.entries(fields).map(([name, shape]) => {
    const output = fieldOutput(name, shape, title, hasCurrency);
    return [name, output, apiName(shownField(fields, name), output.schema)] as const;
  });
  const properties: Record<string, JsonSchema> = {
    ...Object.fromEntries(outputs.map(([, it, shown]) => [shown, it.schema])),
    ...(hasQuantity && { unit: TEXT }),
    ...(hasPrice && NET_PRICE_PROPERTIES),
    ...(hasPart && { partNumber: TEXT, partRevision: TEXT }),
  };
  assert(
    new Set(outputs.map(([, , shown]) => shown)).size === outputs.length,
    `two fields of ${title} have one name`,
  );

  const currencyOf = async (json: Untyped, outer: Context) => {
    if (isCurrency) return `${json["id"]}`;
    return (
      currencyOfRecord(limit ? json[limit] : json) ?? outer.currency ?? (await linkedCurrency(json, outer))
    );
  };

  const write = async (json: Untyped, outer: Context) => {
    const version = await linked(outer, designVersions, json["version"]);
    const ownUnit = present(fields["unit"])?.kind === "text" ? json["unit"]?.toString() : undefined;
    const unit = ownUnit ?? (hasQuantity ? await findBaseUnit(json, outer) : outer.unit);
    const currency = await currencyOf(json, outer);

    const written: Record<string, unknown> = {};
    for (const [name, output, shown] of outputs) {
      if (json[name] !== undefined) {
        written[shown] = await output.write(json[name], { ...outer, currency, unit });
      }
    }
    if (hasPrice) {
      Object.assign(written, await netPriceOf(json["price"], { ...outer, currency, unit }));
    }
    if (hasQuantity) written["unit"] = unit && formatUnit(unit);
    return { ...written, partNumber: version?.part?.number, partRevision: version?.part?.revision };
  };

  const required = outputs.flatMap(([name, output, shown]) =>
    fields[name]?.kind === "optional" || output === MONEY ? [] : shown,
  );
  return { schema: objectOf(title, properties, required), properties, write };
}

/** The base unit of an object's quantities. */
async function findBaseUnit(json: Untyped, outer: Context): Promise<string | undefined> {
  const version = await linked(outer, designVersions, json["version"]);
  if (version !== undefined) return unitOfVersion(version);
  return outer.unit ?? (await linked(outer, publicLots, json["lot"]))?.unit;
}

/** One object with the fields of all kinds. A field whose type differs between kinds can have any type. */
function variantOutput(
  kinds: Readonly<Record<string, FieldShapes>>,
  title: string,
  hasCurrency: boolean,
): Output {
  const outputs = new Map(
    Object.entries(kinds).map(([kind, it]) => [kind, tupleOutput(it, title, hasCurrency)]),
  );
  const properties: Record<string, JsonSchema> = {
    kind: choiceSchema(Object.entries(kinds).map(([kind, it]) => shownKind(it, kind))),
  };
  for (const [name, schema] of [...outputs.values()].flatMap((it) => Object.entries(it.properties))) {
    properties[name] = JSON.stringify(properties[name] ?? schema) === JSON.stringify(schema) ? schema : {};
  }
  return {
    schema: objectOf(title, properties, ["kind"]),
    write: async ({ kind, ...json }: Untyped, context) => ({
      kind: shownKind(kinds[`${kind}`] ?? {}, `${kind}`),
      ...(await outputs.get(`${kind}`)?.write(json, context)),
    }),
  };
}

/** With `enum`, a generated client would reject a value that a later release adds. */
function choiceSchema(names: readonly string[]): JsonSchema {
  return { ...TEXT, description: `One of: ${names.join(", ")}.` };
}

function scalarSchema(shape: Shape): JsonSchema {
  if (shape.kind === "choice") return choiceSchema(shape.names);
  if (shape === Amount.schema.shape) {
    return { ...jsonSchemaOf(shape), description: "In minor units, such as cents." };
  }
  return shape.kind === "integer" || shape.kind === "boolean" ? jsonSchemaOf(shape) : TEXT;
}

export function outputOf(shape: Shape, title: string, hasCurrency = false): Output {
  if (shape === Amount.schema.shape && hasCurrency) return MONEY;
  if (shape === unitPrice.shape && hasCurrency) return PRICE;
  if (isQuantity(shape)) return QUANTITY;

  if (shape.kind === "optional") return outputOf(shape.of, title, hasCurrency);
  if (shape.kind === "tuple") return tupleOutput(shape.fields, title, hasCurrency);
  if (shape.kind === "variant") return variantOutput(shape.kinds, title, hasCurrency);
  if (shape.kind === "u64") {
    return { schema: TIME, write: (json) => new Date(Number(BigInt(`${json}`) / MILLISECOND)).toISOString() };
  }
  if (shape.kind !== "list") return { schema: scalarSchema(shape), write: (json) => json };

  const item = outputOf(shape.of, title, hasCurrency);
  return {
    schema: arrayOf(item.schema),
    async write(json: readonly unknown[], context) {
      const items: unknown[] = [];
      for (const it of json) items.push(await item.write(it, context));
      return items;
    },
  };
}

/** The schemas of the values that `writeOutputs` rewrites. */
export const OUTPUT_SCHEMAS: FormatSchemas = {
  money: { ...TEXT, description: 'A decimal amount, such as "2.50".' },
  ledger: (shape, title, hasCurrency) => outputOf(shape, title, hasCurrency).schema,
};

/** Replaces each function by its result. They run one at a time, because each can need a proof. */
async function evaluate(value: unknown): Promise<unknown> {
  if (typeof value === "function") return await value();
  if (typeof value !== "object" || value === null) return value;
  const entries: [string, unknown][] = [];
  for (const [name, it] of Object.entries(value)) entries.push([name, await evaluate(it)]);
  return Array.isArray(value) ? entries.map(([, it]) => it) : Object.fromEntries(entries);
}

/** Writes the result of a read or a task in the same notation as records. */
export function writeOutputs(client: TaskClient, outputs: Outputs, data: unknown): Promise<unknown> {
  const context: Context = { client, reads: new Map() };
  return evaluate(
    jsonOf(outputs, data, {
      money: (amount, currency) => async () =>
        formatDecimal(
          amount,
          typeof currency === "string" ? await readDecimals({ ...context, currency }) : currency.decimals,
        ),
      ledger: (json, shape, currency) => () =>
        outputOf(shape, "", currency !== undefined).write(json, { ...context, currency }),
    }),
  );
}
