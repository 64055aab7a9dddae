import { fail } from "./failure.ts";

/**
 * Inspects untrusted values for `validate`, without relying on anything they can fake through a prototype, a
 * getter or a shadowing property.
 */
type Untrusted = Readonly<Record<string, unknown>>;

const typedArrayName = Object.getOwnPropertyDescriptor(
  Object.getPrototypeOf(Uint8Array.prototype),
  Symbol.toStringTag,
)?.get;

/** Copies a real Uint8Array, ignoring any overridden `length`. Returns undefined for anything else. */
export function copyUntrustedBytes(value: unknown): Uint8Array | undefined {
  const isBytes = value instanceof Uint8Array && typedArrayName?.call(value) === "Uint8Array";
  return isBytes ? new Uint8Array(value) : undefined;
}

/** Whether an array has own properties other than its items and `length`. */
export function hasExtraProperties(array: readonly unknown[], length: number): boolean {
  return Reflect.ownKeys(array).length > length + 1;
}

/** Maps, Dates and class instances are not plain: they can hold state that their fields do not show. */
export function isPlain(value: object): boolean {
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype === null || prototype === Object.prototype;
}

/** Ignores inherited properties such as `constructor`. */
export function ownField(value: Untrusted, name: string): unknown {
  return Object.hasOwn(value, name) ? value[name] : undefined;
}

const REPORTED_NAME_LENGTH_MAX = 64;

/** Fails on any property that is not in the schema, including symbols, instead of silently dropping it. */
export function rejectUnknownFields(value: Untrusted, isKnown: (name: string) => boolean): void {
  for (const key of Reflect.ownKeys(value)) {
    if (typeof key === "string" && isKnown(key)) continue;
    fail("CODEC_UNKNOWN_FIELD", `.${String(key).slice(0, REPORTED_NAME_LENGTH_MAX)}`);
  }
}
