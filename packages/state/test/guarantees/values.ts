/** The search holds bytes as text, so that it can compare and print them. A participant's id is its name. */
import { digestOf } from "../support/parties.ts";

export type Fields = Readonly<Record<string, unknown>>;

export type Plain<T> = T extends Uint8Array
  ? string
  : T extends number
    ? number
    : T extends bigint
      ? bigint
      : T extends object
        ? { readonly [Name in keyof T]: Plain<T[Name]> }
        : T;

const namesByHex = new Map<string, string>();
const idsByName = new Map<string, Uint8Array>();

export function nameParticipant(name: string, id: Uint8Array): void {
  namesByHex.set(hex(id), name);
  idsByName.set(name, id);
}

export function hex(bytes: Uint8Array): string {
  return `0x${Buffer.from(bytes).toString("hex")}`;
}

export function bytesOf(text: string): Uint8Array {
  return idsByName.get(text) ?? new Uint8Array(Buffer.from(text.slice(2), "hex"));
}

export function digest(text: string): string {
  return hex(digestOf(text));
}

export function isFields(value: unknown): value is Fields {
  return typeof value === "object" && value !== null && !(value instanceof Uint8Array);
}

/** Replaces every scalar. The items of a list have the list's name. */
export function mapScalars(
  value: unknown,
  replace: (scalar: unknown, name: string) => unknown,
  name = "",
): unknown {
  if (Array.isArray(value)) return value.map((it) => mapScalars(it, replace, name));
  if (!isFields(value)) return replace(value, name);
  const copy: Record<string, unknown> = {};
  for (const field of Object.keys(value)) copy[field] = mapScalars(value[field], replace, field);
  return copy;
}

export function toPlain<T>(value: T): Plain<T> {
  return mapScalars(value, (it) => {
    if (!(it instanceof Uint8Array)) return it;
    const text = hex(it);
    return namesByHex.get(text) ?? text;
  }) as Plain<T>;
}

export function fromPlain(value: unknown): unknown {
  return mapScalars(value, (it) =>
    typeof it === "string" && (it.startsWith("0x") || idsByName.has(it)) ? bytesOf(it) : it,
  );
}

export function textsIn(value: unknown, found = new Set<string>()): Set<string> {
  if (typeof value === "string") found.add(value);
  else if (isFields(value)) for (const it of Object.values(value)) textsIn(it, found);
  return found;
}

export function sum<T>(items: readonly T[], amountOf: (item: T) => number): number {
  return items.reduce((total, it) => total + amountOf(it), 0);
}
