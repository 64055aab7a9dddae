/**
 * A JSON Schema validator for the keywords that the OpenAPI documents use. It shares no code with the
 * generators, and compiles nothing. An object that lists properties may have no others, unless it says so.
 */
export type Doc = Readonly<Record<string, unknown>>;

function isDoc(value: unknown): value is Doc {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

const KEYWORDS = new Set([
  "$ref",
  "additionalProperties",
  "const",
  "default",
  "description",
  "enum",
  "format",
  "items",
  "maxItems",
  "maxLength",
  "maximum",
  "minItems",
  "minLength",
  "minimum",
  "oneOf",
  "pattern",
  "properties",
  "required",
  "type",
  "x-beta-values",
  "x-stability",
]);

const FORMATS = new Map<unknown, RegExp>([
  ["date", /^\d{4}-\d\d-\d\d$/],
  ["date-time", /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d+)?Z$/],
]);

export function schemaErrors(root: Doc, schema: unknown, value: unknown, at = ""): readonly string[] {
  if (!isDoc(schema)) return [`${at}: the schema is not an object`];
  for (const name of Object.keys(schema))
    if (!KEYWORDS.has(name)) return [`${at}: unsupported keyword ${name}`];
  const ref = schema["$ref"];
  if (typeof ref === "string") return schemaErrors(root, resolveRef(root, ref), value, at);
  const { oneOf } = schema;
  if (Array.isArray(oneOf)) {
    // Most variants have hundreds of kinds.
    const kind = isDoc(value) ? value["kind"] : undefined;
    const all = oneOf
      .filter((it) => (it.properties?.kind?.const ?? kind) === kind)
      .map((it) => schemaErrors(root, it, value, at));
    const matches = all.filter((it) => it.length === 0).length;
    return matches === 1 ? [] : [`${at}: matches ${matches} of ${oneOf.length} alternatives`];
  }
  if ("const" in schema) return schema["const"] === value ? [] : [`${at}: unexpected value ${value}`];
  const names = schema["enum"];
  if (Array.isArray(names) && !names.includes(value)) return [`${at}: ${value} is not one of ${names}`];
  switch (schema["type"]) {
    case "integer":
      return rangeErrors(Number.isInteger(value) ? Number(value) : Number.NaN, schema, "imum", at);
    case "number":
      return rangeErrors(typeof value === "number" ? value : Number.NaN, schema, "imum", at);
    case "boolean":
      return typeof value === "boolean" ? [] : [`${at}: not a boolean`];
    case "string":
      return stringErrors(schema, value, at);
    case "array":
      if (!Array.isArray(value)) return [`${at}: not an array`];
      return [
        ...rangeErrors(value.length, schema, "Items", at),
        ...value.flatMap((item, i) => schemaErrors(root, schema["items"], item, `${at}[${i}]`)),
      ];
    case "object":
      return objectErrors(root, schema, value, at);
    default:
      return [`${at}: the schema has no type`];
  }
}

function resolveRef(root: Doc, ref: string): unknown {
  let found: unknown = root;
  for (const part of ref.replace("#/", "").split("/")) found = isDoc(found) ? found[part] : undefined;
  return found;
}

function rangeErrors(size: number, schema: Doc, unit: string, at: string): readonly string[] {
  const [min = Number.NEGATIVE_INFINITY, max = Number.POSITIVE_INFINITY] = [
    schema[`min${unit}`],
    schema[`max${unit}`],
  ].map((it) => it as number);
  return size >= min && size <= max ? [] : [`${at}: ${size} is outside ${min} to ${max}`];
}

function stringErrors(schema: Doc, value: unknown, at: string): readonly string[] {
  if (typeof value !== "string") return [`${at}: not a string`];
  const { pattern, format } = schema;
  if (format !== undefined && !FORMATS.get(format)?.test(value))
    return [`${at}: ${value} is not a ${format}`];
  if (typeof pattern === "string" && !new RegExp(pattern, "u").test(value))
    return [`${at}: ${value} does not match ${pattern}`];
  return rangeErrors(value.length, schema, "Length", at);
}

function objectErrors(root: Doc, schema: Doc, value: unknown, at: string): readonly string[] {
  if (!isDoc(value)) return [`${at}: not an object`];
  const { properties, required = [], additionalProperties = properties === undefined } = schema;
  const known = isDoc(properties) ? properties : {};
  const missing = (required as readonly string[]).filter((name) => !(name in value));
  const unknown = additionalProperties === false ? Object.keys(value).filter((name) => !(name in known)) : [];
  return [
    ...missing.map((name) => `${at}.${name} is missing`),
    ...unknown.map((name) => `${at}.${name} is unknown`),
    ...Object.keys(value).flatMap((name) => {
      const declared = known[name] ?? additionalProperties;
      return isDoc(declared) ? schemaErrors(root, declared, value[name], `${at}.${name}`) : [];
    }),
  ];
}
