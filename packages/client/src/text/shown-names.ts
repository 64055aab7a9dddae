/** The ledger stores a part as a version. Users and their systems see the name `part` instead. */
import { type FieldShapes, isObject, type Json, type Shape } from "@touchmark/core";
import { batchNumber, catalog, derived, registry } from "@touchmark/state";

/** The records, operations and events of the market for designs, which do have versions. */
const DESIGN_NOUNS = /^(?:design|version|kit|licence)(?:\.|$)/;
/** These take a part or a design. */
const MIXED_NOUNS = /^(?:file|request|offer|order|rfq|advance)(?:\.|$)/;

/** Programs read `data`, and people read `text`. */
type Medium = "data" | "text";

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

function objectsOf(nouns: RegExp): ReadonlySet<FieldShapes> {
  const kinds = [registry.eventSchema.shape, registry.operationSchema.shape].flatMap((it) =>
    it.kind === "variant" ? Object.entries(it.kinds) : [],
  );
  return new Set([
    ...catalog.entities.flatMap((it) => (nouns.test(it.noun) ? objectsIn(it.value.shape) : [])),
    ...kinds.flatMap(([name, fields]) => (nouns.test(name) ? withNested(fields) : [])),
  ]);
}

const designObjects = derived(() => objectsOf(DESIGN_NOUNS));
const mixedObjects = derived(() => objectsOf(MIXED_NOUNS));

function versionName(fields: FieldShapes, medium: Medium): string {
  if (mixedObjects().has(fields)) return medium === "text" ? "part or design" : "version";
  return designObjects().has(fields) ? "version" : "part";
}

export function shownField(fields: FieldShapes, name: string, medium: Medium = "data"): string {
  const field = fields[name];
  const shape = field?.kind === "optional" ? field.of : field;
  if (shape === batchNumber.shape || (name === "batch" && shape?.kind === "text")) return "batchNumber";
  if (shape?.kind !== "id") return name;
  if (["order", "purchaseOrder", "credit"].includes(name)) return ID_NAMES[shape.of] ?? name;
  if (name === "part") return OTHER_PARTS[shape.of] ?? name;
  return name !== "version" || "design" in fields || "part" in fields ? name : versionName(fields, medium);
}

/** `fields` are those of this kind of the variant. */
export function shownKind(fields: FieldShapes, kind: string, medium: Medium = "data"): string {
  return kind === "version" ? versionName(fields, medium) : kind;
}

/** Renames the fields and kinds of a value in its JSON form. Fields that the shape lacks are kept. */
export function shownJson(shape: Shape, json: Json, medium: Medium = "data"): Json {
  if (shape.kind === "optional") return shownJson(shape.of, json, medium);
  if (shape.kind === "list" && Array.isArray(json)) return json.map((it) => shownJson(shape.of, it, medium));
  if (!isObject(json)) return json;

  const variant = shape.kind === "variant" ? shape.kinds[`${json["kind"]}`] : undefined;
  const fields = shape.kind === "tuple" ? shape.fields : variant;
  if (fields === undefined) return json;

  return Object.fromEntries(
    Object.entries(json).map(([name, value]) => {
      if (variant && name === "kind") return [name, shownKind(variant, `${value}`, medium)];
      return [
        shownField(fields, name, medium),
        fields[name] ? shownJson(fields[name], value, medium) : value,
      ];
    }),
  );
}
