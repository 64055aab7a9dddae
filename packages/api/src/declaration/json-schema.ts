/** Converts codec shapes to JSON Schema for the OpenAPI document. */
import { DURATION_FORMAT, DURATION_PATTERN, type FieldShapes, type Shape } from "@touchmark/core";

/** N-74: A JSON Schema (2020-12), the dialect of OpenAPI 3.1. */
export type JsonSchema = { readonly [name: string]: unknown };

const HEX = "^(?:[0-9a-f]{2})*$";
const DIGITS = "^(?:0|[1-9][0-9]{0,19})$";

/** Shapes that are defined once under `components/schemas` and referenced by name. */
export type ShapeNames = ReadonlyMap<Shape, string>;
const NO_NAMES: ShapeNames = new Map();

function objectOf(fields: FieldShapes, names: ShapeNames, kind?: string): JsonSchema {
  const required = Object.keys(fields).filter((name) => fields[name]?.kind !== "optional");
  const properties = Object.fromEntries(
    Object.entries(fields).map(([name, shape]) => [name, jsonSchemaOf(shape, names)]),
  );
  return {
    type: "object",
    properties: kind === undefined ? properties : { kind: { const: kind }, ...properties },
    required: kind === undefined ? required : ["kind", ...required],
    additionalProperties: false,
  };
}

/** W-12: The schema of a shape's JSON form, or a reference if the shape is named. */
export function jsonSchemaOf(shape: Shape, names: ShapeNames = NO_NAMES): JsonSchema {
  const name = names.get(shape);
  return name === undefined ? inlineSchemaOf(shape, names) : { $ref: `#/components/schemas/${name}` };
}

/** Like `jsonSchemaOf`, but expands the top-level shape even if it is named. */
export function inlineSchemaOf(shape: Shape, names: ShapeNames): JsonSchema {
  switch (shape.kind) {
    case "integer":
      return { type: "integer", minimum: shape.min, maximum: shape.max };
    case "u64":
      return { type: "string", pattern: DIGITS, description: "Unsigned 64-bit integer as a decimal string." };
    case "duration":
      return { type: "string", pattern: DURATION_PATTERN, description: `A ${DURATION_FORMAT}.` };
    case "boolean":
      return { type: "boolean" };
    case "binary":
      return { type: "string", pattern: HEX, minLength: 2 * shape.min, maxLength: 2 * shape.max };
    case "text":
      // The codec limits bytes and JSON Schema limits characters, so only the upper bound carries over.
      return { type: "string", maxLength: shape.max };
    case "id":
      return { type: "string", pattern: `^${shape.of}1[02-9ac-hj-np-z]+$`, maxLength: 90 };
    case "choice":
      return { type: "string", enum: shape.names };
    case "list":
      return {
        type: "array",
        items: jsonSchemaOf(shape.of, names),
        minItems: shape.min,
        maxItems: shape.max,
      };
    case "optional":
      return jsonSchemaOf(shape.of, names);
    case "tuple":
      return objectOf(shape.fields, names);
    case "variant":
      return { oneOf: Object.entries(shape.kinds).map(([kind, fields]) => objectOf(fields, names, kind)) };
    default:
      return shape satisfies never;
  }
}
