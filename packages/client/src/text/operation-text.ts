/** Describes operations and parses them from strings. A *shape* is a field's schema as data. */
import {
  closestMatch,
  DURATION_FORMAT,
  fromJson,
  isRejection,
  type Json,
  type Rejection,
  type Result,
  refine,
  reject,
  type Shape,
} from "@touchmark/core";
import { derived, type Named, type Op, registry } from "@touchmark/state";
import { resolveTimes, TIME_FORMAT } from "./time-text.ts";

const DIGEST_BYTES = 32;
const LONG_BINARY_BYTES = 128;

/** Sample values for fields whose type alone would give a poor example. */
const SAMPLES: Readonly<Record<string, Json>> = {
  currency: "EUR",
  country: "DE",
  countries: ["DE"],
  region: "EU",
  prefix: "9521234",
  gtin: "09521234000013",
  ssccs: "106141412345678908",
  block: "106141412345679",
};

/** An example command-line value for a field, shown in help text. */
function sampleValue(field: string, shape: Shape): string {
  if (shape.kind === "optional") return sampleValue(field, shape.of);
  const json = SAMPLES[field] ?? sampleJson(shape);
  return Array.isArray(json) && shape.kind === "list" && isScalar(shape.of)
    ? json.join(",")
    : jsonToText(json);
}

function jsonToText(json: Json): string {
  return typeof json === "string" ? json : JSON.stringify(json);
}

function sampleJson(shape: Shape): Json {
  switch (shape.kind) {
    case "integer":
      return Math.min(shape.max, Math.max(shape.min, 5));
    case "u64":
      return "+30m";
    case "duration":
      return "30d";
    case "boolean":
      return true;
    case "binary":
      return shape.min === DIGEST_BYTES || shape.max > LONG_BINARY_BYTES
        ? "9f86d081…"
        : `9f86d081…(${Math.max(shape.min, 1)} bytes)`;
    case "text":
      return "text";
    case "id":
      return `${shape.of}1…`;
    case "choice":
      return shape.names[0] ?? "";
    case "list":
      return Array.from({ length: Math.max(1, shape.min) }, () => sampleJson(shape.of));
    case "optional":
      return sampleJson(shape.of);
    case "tuple":
      return sampleFields(shape.fields);
    case "variant": {
      const [[kind, fields] = ["", {}]] = Object.entries(shape.kinds);
      return { kind, ...sampleFields(fields) };
    }
  }
}

function sampleFields(fields: Readonly<Record<string, Shape>>): Readonly<Record<string, Json>> {
  const required = Object.entries(fields).filter(([, shape]) => shape.kind !== "optional");
  // Next to `decimals`, a `code` is a currency's.
  const samples: typeof SAMPLES = "decimals" in fields ? { ...SAMPLES, code: "EUR" } : SAMPLES;
  const sampleOf = (name: string, shape: Shape): Json => {
    const isCodeList = name === "currencies" && shape.kind === "list" && isScalar(shape.of);
    return isCodeList ? ["EUR"] : (samples[name] ?? sampleJson(shape));
  };
  return Object.fromEntries(required.map(([name, shape]) => [name, sampleOf(name, shape)]));
}

/** Whether a value of this shape can be written without JSON. */
function isScalar(shape: Shape): boolean {
  return !["list", "optional", "tuple", "variant"].includes(shape.kind);
}

export interface OperationField {
  readonly name: string;
  /** The expected format, in words. */
  readonly format: string;
  readonly sample: string;
  readonly isOptional: boolean;
  /** Set if the field is a single id. */
  readonly idKind: string | undefined;
}

export interface OperationText {
  readonly name: string;
  readonly who: string;
  readonly description: string;
  readonly fields: readonly OperationField[];
}

/** Every ledger operation, in order of its number. */
export const operationTexts: () => readonly OperationText[] = derived(() =>
  registry.operations.map(({ name, who, description, fields }) => ({
    name,
    who,
    description,
    fields: Object.entries(fields).map(([field, { shape }]) => ({
      name: field,
      format: describeShape(shape),
      sample: sampleValue(field, shape),
      isOptional: shape.kind === "optional",
      idKind: idKindOf(shape),
    })),
  })),
);

function idKindOf(shape: Shape): string | undefined {
  if (shape.kind === "optional") return idKindOf(shape.of);
  return shape.kind === "id" ? shape.of : undefined;
}

function describeShape(shape: Shape): string {
  switch (shape.kind) {
    case "integer":
      return shape.max === Number.MAX_SAFE_INTEGER ? "integer" : `integer from ${shape.min} to ${shape.max}`;
    case "u64":
      return TIME_FORMAT;
    case "duration":
      return DURATION_FORMAT;
    case "boolean":
      return "true or false";
    case "binary":
      return shape.min === shape.max ? `${shape.min} bytes in hex` : "bytes in hex";
    case "text":
      return "string";
    case "id":
      return `id starting with ${shape.of}1`;
    case "choice":
      return shape.names.join("|");
    case "list":
      return isScalar(shape.of) ? `comma-separated list of: ${describeShape(shape.of)}` : "JSON array";
    case "optional":
      return describeShape(shape.of);
    case "tuple":
      return `JSON object with ${Object.keys(shape.fields).join(", ")}`;
    case "variant":
      return `JSON object with kind ${Object.keys(shape.kinds).join("|")}`;
  }
}

export type OperationTextCode = "OPERATION_UNKNOWN" | "FIELD_UNKNOWN" | "FIELD_INVALID";

function parseJsonOrKeep(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return text;
  }
}

/** Converts a command-line string to the JSON form of its shape, except for the times in it. */
function textToJson(shape: Shape, text: string): unknown {
  switch (shape.kind) {
    case "integer":
      return /^-?\d{1,16}$/.test(text) ? Number(text) : text;
    case "boolean":
      return text === "true" ? true : text === "false" ? false : text;
    case "optional":
      return textToJson(shape.of, text);
    case "list": {
      if (!isScalar(shape.of) || text.startsWith("[")) return parseJsonOrKeep(text);
      const { of } = shape;
      return text === "" ? [] : text.split(",").map((item) => textToJson(of, item.trim()));
    }
    case "tuple":
    case "variant":
      return parseJsonOrKeep(text);
    default:
      return text;
  }
}

function suggest(word: string, known: readonly string[]): Readonly<Record<string, string>> {
  const suggestion = closestMatch(word, known);
  return suggestion === undefined ? {} : { suggestion };
}

/** Parses an operation from its name and one string per field. */
export function opFromTexts(
  name: string,
  texts: Readonly<Record<string, string>>,
  nowMs: number,
): Result<Op, OperationTextCode> {
  const operation = registry.operations.find((it) => it.name === name);
  if (operation === undefined) {
    return reject("OPERATION_UNKNOWN", {
      name,
      ...suggest(
        name,
        registry.operations.map((it) => it.name),
      ),
    });
  }
  const known = Object.keys(operation.fields);
  const unknown = Object.keys(texts).find((field) => !known.includes(field));
  if (unknown !== undefined) return reject("FIELD_UNKNOWN", { name: unknown, ...suggest(unknown, known) });
  const json = Object.entries(operation.fields).map(([field, { shape }]): readonly [string, unknown] => {
    const text = texts[field];
    return [field, text === undefined ? undefined : textToJson(shape, text)];
  });
  const resolved = resolveTimes(operationSchema.shape, { kind: name, ...Object.fromEntries(json) }, nowMs);
  return isRejection(resolved) ? toFieldRejection(resolved) : opOf(resolved);
}

/** Parses an operation from its JSON form (W-12). */
export function opFromJson(json: unknown): Result<Op, OperationTextCode> {
  return opOf(json);
}

/** Narrows the type. The operations of custom modules are not in `Op`, but are signed and sent in the same way. */
function isOp(operation: Named): operation is Named & Op {
  return registry.operations.some((it) => it.name === operation.kind);
}

const operationSchema = refine(registry.operationSchema, isOp);

function opOf(json: unknown): Result<Op, OperationTextCode> {
  const read = fromJson(operationSchema, json);
  return isRejection(read) ? toFieldRejection(read) : read;
}

function toFieldRejection({ code, data }: Rejection): Rejection<OperationTextCode> {
  return reject("FIELD_INVALID", { ...data, cause: code });
}

/** The first sentence of the description, without its full stop. The others state preconditions. */
export function operationPurpose(kind: string): string {
  const description = registry.operations.find((it) => it.name === kind)?.description;
  return description?.split(/\.(?: |$)/)[0]?.replaceAll("`", "") ?? kind;
}
