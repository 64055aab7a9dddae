/** Finds the goods, the unit and the currency that a number in an operation refers to. */

import { type FieldShapes, propertiesOf, type Shape } from "@touchmark/core";
import type { Op, ShipmentItem } from "@touchmark/state";
import type { Records, TypedKind } from "./record-facts.ts";
import { type Goods, quoted, type Subjects } from "./subjects.ts";

export type OpNamed<Kind> = Extract<Op, { readonly kind: Kind }>;
type Values = Readonly<Record<string, unknown>>;

// The functions below read any operation by its shape, so these names are checked against operations that have them.
const AGREEMENT = "agreement" satisfies keyof OpNamed<"order.place" | "offer.publish" | "rfq.publish">;
const CURRENCY = "currency" satisfies keyof OpNamed<"order.place">[typeof AGREEMENT];
const SUBSTITUTES = "substitutes" satisfies keyof Extract<
  OpNamed<"part.setBill">["lines"][number]["item"],
  { readonly version: unknown }
>;

/** An operation, or an object inside one. */
export interface Scope {
  readonly shapes: FieldShapes;
  readonly values: Values;
  readonly outer?: Scope | undefined;
}

/** The kinds of record that give a unit or a currency to the numbers beside their ids. */
const UNIT_KINDS = ["vers", "job", "ordr", "offr", "prog", "kit"];
const MONEY_KINDS = "vers lot job kit hold ordr offr card rfq bid inv rcv advn ctrt pord ship".split(" ");

export function required(shape: Shape): Shape {
  return shape.kind === "optional" ? shape.of : shape;
}

/** Pairs the fields of a tuple or a variant with their shapes. Undefined for any other value. */
export function scopeOf(shape: Shape | undefined, value: unknown, outer?: Scope): Scope | undefined {
  if (shape === undefined || value === undefined) return undefined;

  const inner = required(shape);
  const values = propertiesOf(value);
  if (inner.kind === "tuple") return { shapes: inner.fields, values, outer };
  const shapes = inner.kind === "variant" ? inner.kinds[`${values["kind"]}`] : undefined;
  return shapes && { shapes, values, outer };
}

/** The object, and the objects such as `agreement` that are its direct fields. */
function withChildren(scope: Scope): readonly Scope[] {
  const children = Object.entries(scope.shapes).map(([name, it]) => scopeOf(it, scope.values[name], scope));
  return [scope, ...children.filter((it) => it !== undefined)];
}

/** Every id in a value, with its kind. */
export function idsIn(declared: Shape, value: unknown): readonly (readonly [string, Uint8Array])[] {
  const shape = required(declared);
  if (shape.kind === "id") return value instanceof Uint8Array ? [[shape.of, value]] : [];
  if (shape.kind === "list") return Array.isArray(value) ? value.flatMap((it) => idsIn(shape.of, it)) : [];
  const { shapes = {}, values = {} } = scopeOf(shape, value) ?? {};
  return Object.entries(shapes).flatMap(([name, it]) => idsIn(it, values[name]));
}

/** The first id of one of these kinds in the object or its direct children. */
function findId(scope: Scope, kinds: readonly string[]): readonly [string, Uint8Array] | undefined {
  for (const { shapes, values } of withChildren(scope)) {
    for (const [name, declared] of Object.entries(shapes)) {
      const shape = required(declared);
      const id = values[name];
      if (shape.kind === "id" && kinds.includes(shape.of) && id instanceof Uint8Array) return [shape.of, id];
    }
  }
  return undefined;
}

/** The nearest record of this kind that the operation names. */
export async function nearestRecord<Kind extends TypedKind>(
  subjects: Subjects,
  scope: Scope | undefined,
  kind: Kind,
): Promise<Records[Kind] | undefined> {
  if (scope === undefined) return undefined;
  const [, id] = findId(scope, [kind]) ?? [];
  return await (id ? subjects.record(kind, id) : nearestRecord(subjects, scope.outer, kind));
}

/** The goods of a shipment's item. */
export async function itemGoods(subjects: Subjects, { goods, version, unit }: ShipmentItem): Promise<Goods> {
  const { kind, id } = goods;
  const part = version && (await subjects.name("vers", version));
  const name = kind === "unit" ? `${part}, serial ${await subjects.name(kind, id)}` : part;
  return { name: name ?? (await subjects.name(kind, id)), unit };
}

/** The goods that the object itself names, and the fields that name them. */
export async function goodsOf(
  subjects: Subjects,
  scope: Scope,
): Promise<(Goods & { readonly fields: readonly string[] }) | undefined> {
  const { lot, item, line, version, class: material, unit, in: measuredIn } = scope.values;
  if (lot instanceof Uint8Array) return { ...(await subjects.goods("lot", lot)), fields: ["lot", "item"] };
  if (version instanceof Uint8Array) {
    return { ...(await subjects.goods("vers", version)), fields: ["version"] };
  }
  if (typeof material === "string") {
    return { name: quoted(material), unit: `${unit ?? measuredIn}`, fields: ["class", "unit", "in"] };
  }

  if (typeof item === "number") {
    const sent = (await nearestRecord(subjects, scope, "ship"))?.items[item];
    const goods = sent ? await itemGoods(subjects, sent) : { name: `item ${item + 1}`, unit: undefined };
    return { ...goods, fields: ["item"] };
  }

  if (typeof line === "number" && unit === undefined) {
    const ordered = (await nearestRecord(subjects, scope, "pord"))?.lines[line];
    const unknown = { name: `line ${line + 1}`, unit: undefined };
    return { ...(ordered ? await subjects.goods("vers", ordered.version) : unknown), fields: ["line"] };
  }

  // A line of a bill.
  const inner = scopeOf(scope.shapes["item"], item);
  const goods = inner && (await goodsOf(subjects, inner));
  if (inner === undefined || goods === undefined) return undefined;

  const names = [goods.name];
  const shape = inner.shapes[SUBSTITUTES];
  const substitutes = shape ? idsIn(shape, inner.values[SUBSTITUTES]) : [];
  for (const [kind, id] of substitutes) names.push(await subjects.name(kind, id));
  return { name: names.join(" or "), unit: goods.unit, fields: ["item"] };
}

/** The nearest source decides even if it cannot be read. Otherwise a node could choose the unit by denying a read. */
export async function unitOf(subjects: Subjects, scope: Scope | undefined): Promise<string | undefined> {
  if (scope === undefined) return "pcs";
  const stated = [scope.values["in"], scope.values["unit"]].find((it) => typeof it === "string");
  if (stated !== undefined) return stated;
  const goods = await goodsOf(subjects, scope);
  if (goods !== undefined) return goods.unit;
  const found = findId(scope, UNIT_KINDS);
  return await (found ? subjects.unit(...found) : unitOf(subjects, scope.outer));
}

/** A stated currency comes before that of a record. */
export async function currencyOf(subjects: Subjects, scope: Scope): Promise<string | undefined> {
  const chain: Scope[] = [];
  for (let it: Scope | undefined = scope; it !== undefined; it = it.outer) chain.push(it);
  const stated = chain
    .map(({ values }) => values[CURRENCY] ?? propertiesOf(values[AGREEMENT])[CURRENCY])
    .find((it) => typeof it === "string");
  // The outermost record wins: a price is in the currency of its purchase order, and not in that of its part.
  const found = chain.map((it) => findId(it, MONEY_KINDS)).findLast((it) => it !== undefined);
  return stated ?? (found && (await subjects.currency(...found)));
}
