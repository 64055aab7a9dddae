/** The ledger stores a part as a version. Users and their systems see the name `part` instead. */
import type { FieldShapes, Json, Shape } from "@touchmark/core";
import { batchNumber, derived, ENTITIES, registry } from "@touchmark/state";

/** The records, operations and events of the market for designs, which do have versions. */
const DESIGN_NOUNS = /^(?:design|version|kit|licence|file|request|offer|order|rfq|advance)(?:\.|$)/;

/** By kind of id, the name of a ledger field `part` that holds something else than a part. */
const OTHER_PARTS: Readonly<Record<string, string>> = { lot: "into", unit: "component" };

/** `order` is an order with escrow, and `credit` is an amount. */
const ID_NAMES: Readonly<Record<string, string>> = { pord: "purchase", crdn: "creditNote" };

function withNested(fields: FieldShapes): readonly FieldShapes[] {
  return [fields, ...Object.values(fields).flatMap(objectsIn)];
}

function objectsIn(shape: Shape): readonly FieldShapes[] {
  if (shape.kind === "optional" || shape.kind === "list") return objectsIn(shape.of);
  if (shape.kind === "variant") return Object.values(shape.kinds).flatMap(withNested);
  return shape.kind === "tuple" ? withNested(shape.fields) : [];
}

const designObjects = derived(() => {
  const kinds = [registry.eventSchema.shape, registry.operationSchema.shape].flatMap((it) =>
    it.kind === "variant" ? Object.entries(it.kinds) : [],
  );
  return new Set([
    ...ENTITIES.flatMap((it) => (DESIGN_NOUNS.test(it.noun) ? objectsIn(it.value.shape) : [])),
    ...kinds.flatMap(([name, fields]) => (DESIGN_NOUNS.test(name) ? withNested(fields) : [])),
  ]);
});

export function shownField(fields: FieldShapes, name: string): string {
  const field = fields[name];
  const shape = field?.kind === "optional" ? field.of : field;
  if (shape === batchNumber.shape || (name === "batch" && shape?.kind === "text")) return "batchNumber";
  if (shape?.kind !== "id") return name;
  if (["order", "purchaseOrder", "credit"].includes(name)) return ID_NAMES[shape.of] ?? name;
  if (name === "part") return OTHER_PARTS[shape.of] ?? name;
  return name !== "version" || "design" in fields || "part" in fields || designObjects().has(fields)
    ? name
    : "part";
}

/** `fields` are those of this kind of the variant. */
export function shownKind(fields: FieldShapes, kind: string): string {
  return kind === "version" && !designObjects().has(fields) ? "part" : kind;
}

/** Renames the fields and kinds of a value in its JSON form. Fields that the shape lacks are kept. */
export function shownJson(shape: Shape, json: Json): Json {
  if (shape.kind === "optional") return shownJson(shape.of, json);
  if (shape.kind === "list" && Array.isArray(json)) return json.map((it) => shownJson(shape.of, it));
  if (typeof json !== "object" || json === null) return json;
  const values: Readonly<Record<string, Json>> = Object(json);
  const variant = shape.kind === "variant" ? shape.kinds[`${values["kind"]}`] : undefined;
  const fields = shape.kind === "tuple" ? shape.fields : variant;
  if (fields === undefined) return json;
  return Object.fromEntries(
    Object.entries(values).map(([name, value]) => {
      if (variant && name === "kind") return [name, shownKind(variant, `${value}`)];
      return [shownField(fields, name), fields[name] ? shownJson(fields[name], value) : value];
    }),
  );
}
