/** Finds what a person cannot read in a confirmation: a quantity without its unit, or an id that has a name. */
import { InputError, ignoreDenial } from "@touchmark/client";
import { entityOfKind, shortIdText } from "@touchmark/client/text";
import { type Id, type IdKind, idToText, Quantity, type Shape, toId } from "@touchmark/core";
import { BATCH_CLASS, type Op, participants, registry } from "@touchmark/state";
import {
  operationsOf,
  recordName,
  type Summary,
  summaryLines,
  type TaskClient,
} from "@touchmark/tasks/internal";
import { valueAt } from "./unknown-values.ts";

interface Leaf {
  readonly name: string;
  readonly shape: Shape;
  readonly value: unknown;
}

function leavesOf(name: string, shape: Shape, value: unknown): readonly Leaf[] {
  if (value === undefined) return [];
  if (shape.kind === "optional") return leavesOf(name, shape.of, value);
  if (shape.kind === "list" && Array.isArray(value))
    return value.flatMap((it) => leavesOf(name, shape.of, it));
  const fields =
    shape.kind === "variant"
      ? shape.kinds[`${valueAt(value, "kind")}`]
      : shape.kind === "tuple" && shape.fields;
  if (!fields) return [{ name, shape, value }];
  return Object.entries(fields).flatMap(([field, it]) => leavesOf(field, it, valueAt(value, field)));
}

function leavesIn(ops: readonly Op[]): readonly Leaf[] {
  return ops
    .flatMap((it) => [it, ...((it.kind === "approval.request" && operationsOf(it)) || [])])
    .flatMap((it) => leavesOf("", registry.operationSchema.shape, it));
}

/** The same for a number in any decimal unit. */
function digitsOf(number: string): string {
  return number.replace(".", "").replace(/^0+|0+$/g, "");
}

async function nameOf(client: TaskClient, kind: IdKind, id: Id<IdKind>): Promise<string | undefined> {
  if (kind === "acct") return (await client.get(participants, toId(kind, id)))?.name;
  const entity = entityOfKind(kind);
  const record = entity && (await client.get(entity, id));
  const name = record === undefined ? undefined : await recordName(client, kind, id, record);
  return name === BATCH_CLASS ? undefined : name;
}

function ignoreUnreadable(error: unknown): undefined {
  return error instanceof InputError ? undefined : ignoreDenial(error);
}

/** The operations' ids that a line shows without the name of their record. */
export async function bareIds(
  client: TaskClient,
  summaries: readonly Summary[],
  ops: readonly Op[],
): Promise<readonly string[]> {
  // A line such as "Channel id: …" exists to be compared with another source.
  const lines = summaries.flatMap(summaryLines).filter((it) => !/^\w+ id: /.test(it));
  const problems: string[] = [];
  for (const { shape, value } of leavesIn(ops)) {
    if (shape.kind !== "id" || !(value instanceof Uint8Array)) continue;
    const id = toId(shape.of, value);
    const showing = lines.filter((it) => it.includes(shortIdText(idToText(shape.of, id))));
    const name = showing.length > 0 && (await nameOf(client, shape.of, id).catch(ignoreUnreadable));
    if (!name) continue;
    const isNamed = (line: string) => line.includes(name) || line.includes(JSON.stringify(name));
    problems.push(...showing.filter((it) => !isNamed(it)).map((it) => `"${it}" does not name ${name}`));
  }
  return problems;
}

/** The operations' quantities that the summaries do not show with a unit. */
export function bareQuantities(summaries: readonly Summary[], ops: readonly Op[]): readonly string[] {
  const text = summaries.flatMap(summaryLines).join("\n");
  const shown = [...text.matchAll(/(?<![\w.-])(\d[\d.]*) ?(?!of\b|to\b)\p{L}/gu)].map(([, it = ""]) =>
    digitsOf(it),
  );
  const missing = leavesIn(ops)
    .filter(
      ({ name, shape, value }) => (shape === Quantity.schema.shape || name === "quantity") && value !== 0,
    )
    .filter(({ value }) => !shown.includes(digitsOf(`${value}`)))
    .map(({ name, value }) => `${name} ${value} has no unit in: ${text}`);
  return /unknown unit|unknown currency/.test(text) ? [...missing, text] : missing;
}
