import { type JsonSchema, jsonSchemaOf, pascalCase } from "@touchmark/api";
import type { Shape } from "@touchmark/core";
import { shownField } from "@touchmark/client/text";

export const TEXT = { type: "string" };

/** Unlike `jsonSchemaOf`, it names every object and has no `oneOf` or `enum`, which client generators handle badly. */
export function ledgerSchema(shape: Shape, title: string): JsonSchema {
  if (shape.kind === "optional") return ledgerSchema(shape.of, title);
  if (shape.kind === "list") return { type: "array", items: ledgerSchema(shape.of, title) };
  if (shape.kind === "variant")
    return { title, type: "object", properties: { kind: TEXT }, additionalProperties: true };
  if (shape.kind === "integer" || shape.kind === "boolean") return jsonSchemaOf(shape);
  if (shape.kind !== "tuple") return TEXT;
  const fields = Object.entries(shape.fields).map(([name, it]) => [
    shownField(shape.fields, name),
    ledgerSchema(it, title + pascalCase(name)),
  ]);
  return { title, type: "object", properties: Object.fromEntries(fields) };
}
