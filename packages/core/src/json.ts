import { fromBech32m, toBech32m } from "./bech32m.ts";
import { type CodecCode, type FieldShapes, type Schema, type Shape, validate } from "./codec/index.ts";
import { isObject } from "./codec/tuple.ts";
import { DURATION_FORMAT, Duration, durationFromText, durationToText } from "./time.ts";
import { bytesToHex, hexToBytes } from "./util/bytes.ts";
import { isRejection, type Rejection, type Result, reject } from "./util/errors.ts";

/**
 * W-12: the JSON form of values, which is never signed or hashed. Integers are numbers, u64 values are
 * decimal strings, durations are strings such as `30d` (W-30), bytes are hex, ids are bech32m (W-11) and enum
 * values ("choices") are names. Absent values are omitted, and tagged unions ("variants") have a `kind`
 * field.
 */
export type Json = null | boolean | number | string | readonly Json[] | { readonly [name: string]: Json };

export type JsonCode = CodecCode | "JSON_TYPE" | "JSON_UNKNOWN_FIELD" | "JSON_TEXT";

const U64_DIGITS_MAX = 20;

/** Parses JSON without throwing. Returns undefined for invalid JSON. */
export function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

export function toJson<T>(schema: Schema<T>, value: T): Json {
  return valueToJson(schema.shape, value) ?? null;
}

/** Returns undefined for an absent optional value. */
function valueToJson(shape: Shape, value: unknown): Json | undefined {
  switch (shape.kind) {
    case "integer":
    case "boolean":
    case "text":
    case "choice":
      return typeof value === "number" || typeof value === "boolean" || typeof value === "string"
        ? value
        : null;
    case "u64":
      return String(value);
    case "duration":
      return Duration.is(value) ? durationToText(value) : null;
    case "binary":
      return value instanceof Uint8Array ? bytesToHex(value) : null;
    case "id":
      return value instanceof Uint8Array ? toBech32m(shape.of, value) : null;
    case "list":
      return Array.isArray(value) ? value.map((item) => valueToJson(shape.of, item) ?? null) : null;
    case "optional":
      return value === undefined ? undefined : valueToJson(shape.of, value);
    case "tuple":
      return isObject(value) ? fieldsToJson(shape.fields, value) : null;
    case "variant": {
      const kind = isObject(value) ? value["kind"] : undefined;
      if (!isObject(value) || typeof kind !== "string") return null;
      return { kind, ...fieldsToJson(shape.kinds[kind] ?? {}, value) };
    }
  }
}

function fieldsToJson(fields: FieldShapes, value: Readonly<Record<string, unknown>>): Record<string, Json> {
  const object: Record<string, Json> = {};
  for (const name of Object.keys(fields)) {
    const shape = fields[name];
    const json = shape && valueToJson(shape, value[name]);
    if (json !== undefined) object[name] = json;
  }
  return object;
}

/** Parses and validates JSON against a schema. A rejection includes the path of the invalid field. */
export function fromJson<T>(schema: Schema<T>, json: unknown): Result<T, JsonCode> {
  const value = parseValue(schema.shape, json, "");
  return isRejection<JsonCode>(value) ? value : validate(schema, value);
}

function invalid(code: JsonCode, path: string, want: string): Rejection<JsonCode> {
  return reject(code, { path: path === "" ? "." : path, want });
}

function parseValue(shape: Shape, json: unknown, path: string): unknown {
  switch (shape.kind) {
    case "integer":
      return typeof json === "number" ? json : invalid("JSON_TYPE", path, "a number");
    case "boolean":
      return typeof json === "boolean" ? json : invalid("JSON_TYPE", path, "true or false");
    case "text":
    case "choice":
      return typeof json === "string" ? json : invalid("JSON_TYPE", path, "a string");
    case "u64":
      return parseU64(json, path);
    case "duration":
      return parseDuration(json, path);
    case "binary":
      return parseBytes(json, path);
    case "id":
      return parseId(shape, json, path);
    case "list":
      return parseList(shape, json, path);
    case "optional":
      return json === undefined || json === null ? undefined : parseValue(shape.of, json, path);
    case "tuple":
      return isObject(json) ? parseFields(shape.fields, json, path) : invalid("JSON_TYPE", path, "an object");
    case "variant":
      return parseVariant(shape, json, path);
  }
}

function parseU64(json: unknown, path: string): unknown {
  const isDigits = typeof json === "string" && json.length <= U64_DIGITS_MAX && /^(?:0|[1-9]\d*)$/.test(json);
  return isDigits ? BigInt(json) : invalid("JSON_TYPE", path, "decimal digits in a string");
}

function parseDuration(json: unknown, path: string): unknown {
  const want = `a ${DURATION_FORMAT}`;
  if (typeof json !== "string") return invalid("JSON_TYPE", path, want);
  return durationFromText(json) ?? invalid("JSON_TEXT", path, want);
}

function parseBytes(json: unknown, path: string): unknown {
  const bytes = typeof json === "string" ? hexToBytes(json) : undefined;
  return (
    bytes ??
    invalid(typeof json === "string" ? "JSON_TEXT" : "JSON_TYPE", path, "hexadecimal digits in a string")
  );
}

function parseId({ of }: Extract<Shape, { readonly kind: "id" }>, json: unknown, path: string): unknown {
  const want = `an id that begins with ${of}1`;
  if (typeof json !== "string") return invalid("JSON_TYPE", path, want);
  const parsed = fromBech32m(json);
  return isRejection(parsed) || parsed.prefix !== of ? invalid("JSON_TEXT", path, want) : parsed.bytes;
}

function parseList(shape: Extract<Shape, { readonly kind: "list" }>, json: unknown, path: string): unknown {
  if (!Array.isArray(json)) return invalid("JSON_TYPE", path, "a list");
  // Check the length first, to avoid parsing the items of an oversized list.
  if (json.length > shape.max) return invalid("CODEC_LENGTH", path, `at most ${shape.max} items`);
  const items: unknown[] = [];
  for (const [at, item] of json.entries()) {
    const value = parseValue(shape.of, item, `${path}[${at}]`);
    if (isRejection(value)) return value;
    items.push(value);
  }
  return items;
}

function parseVariant(
  shape: Extract<Shape, { readonly kind: "variant" }>,
  json: unknown,
  path: string,
): unknown {
  if (!isObject(json)) return invalid("JSON_TYPE", path, "an object");
  const { kind, ...rest } = json;
  const fields = typeof kind === "string" && Object.hasOwn(shape.kinds, kind) ? shape.kinds[kind] : undefined;
  if (fields === undefined) return invalid("CODEC_UNKNOWN_KIND", `${path}.kind`, "a known kind");
  const value = parseFields(fields, rest, path);
  return isRejection(value) ? value : { kind, ...value };
}

function parseFields(
  fields: FieldShapes,
  json: Readonly<Record<string, unknown>>,
  path: string,
): Readonly<Record<string, unknown>> | Rejection<JsonCode> {
  const unknown = Object.keys(json).find((name) => !Object.hasOwn(fields, name));
  if (unknown !== undefined) {
    return invalid("JSON_UNKNOWN_FIELD", `${path}.${unknown}`, Object.keys(fields).join(", "));
  }
  const value: Record<string, unknown> = {};
  for (const [name, shape] of Object.entries(fields)) {
    const field = parseValue(shape, Object.hasOwn(json, name) ? json[name] : undefined, `${path}.${name}`);
    if (isRejection<JsonCode>(field)) return field;
    value[name] = field;
  }
  return value;
}
