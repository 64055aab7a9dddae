/** Finds the goods, the unit and the currency that a number in an operation refers to. */

import type { FieldShapes, Shape } from "@touchmark/core";
import { type Goods, quoted, type Subjects, type Values } from "./subjects.ts";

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
  const values: Values = Object(value);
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
export async function nearestRecord(
  subjects: Subjects,
  scope: Scope | undefined,
  kind: string,
): Promise<Values | undefined> {
  if (scope === undefined) return undefined;
  const found = findId(scope, [kind]);
  return await (found ? subjects.record(...found) : nearestRecord(subjects, scope.outer, kind));
}

/** The goods of a shipment's item. */
export async function itemGoods(subjects: Subjects, { goods, version, unit }: Values): Promise<Goods> {
  const { kind, id } = Object(goods);
  const part = version instanceof Uint8Array ? await subjects.name("vers", version) : undefined;
  const name = kind === "unit" ? `${part}, serial ${await subjects.name(kind, id)}` : part;
  return { name: name ?? (await subjects.name(kind, id)), unit: `${unit}` };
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
    const sent = Object((await nearestRecord(subjects, scope, "ship"))?.["items"])[item];
    const goods = sent ? await itemGoods(subjects, sent) : { name: `item ${item + 1}`, unit: undefined };
    return { ...goods, fields: ["item"] };
  }

  if (typeof line === "number" && unit === undefined) {
    const ordered = Object((await nearestRecord(subjects, scope, "pord"))?.["lines"])[line];
    const unknown = { name: `line ${line + 1}`, unit: undefined };
    return { ...(ordered ? await subjects.goods("vers", ordered.version) : unknown), fields: ["line"] };
  }

  // A line of a bill.
  const inner = scopeOf(scope.shapes["item"], item);
  const goods = inner && (await goodsOf(subjects, inner));
  if (goods === undefined) return undefined;

  const names = [goods.name];
  for (const substitute of Object(item).substitutes ?? []) {
    names.push(await subjects.name("vers", substitute));
  }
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
    .map(({ values }) => values["currency"] ?? Object(values["agreement"]).currency)
    .find((it) => typeof it === "string");
  // The outermost record wins: a price is in the currency of its purchase order, and not in that of its part.
  const found = chain.map((it) => findId(it, MONEY_KINDS)).findLast((it) => it !== undefined);
  return stated ?? (found && (await subjects.currency(...found)));
}
