import { assert } from "../util/errors.ts";
import { fail, failAt } from "./failure.ts";
import * as mark from "./markers.ts";
import type { Reader } from "./reader.ts";
import { copyUntrustedBytes, hasExtraProperties } from "./untrusted.ts";
import type { Writer } from "./writer.ts";

/** A schema described as data. Used for JSON conversion, the OpenAPI document and command-line parsing. */
export type Shape = ShapeKind & {
  /** W-32: the format that this one has replaced. */
  readonly earlier?: Shape;
};

type ShapeKind =
  | { readonly kind: "integer"; readonly min: number; readonly max: number }
  | { readonly kind: "u64" }
  /** W-30: encoded as a u64, but written as `30d` in JSON and on the command line. */
  | { readonly kind: "duration" }
  | { readonly kind: "boolean" }
  | { readonly kind: "binary"; readonly min: number; readonly max: number }
  | { readonly kind: "text"; readonly min: number; readonly max: number }
  /** An entity id. `of` is its kind, which is also its bech32m prefix. */
  | { readonly kind: "id"; readonly of: string; readonly bytes: number }
  | { readonly kind: "choice"; readonly names: readonly string[] }
  | { readonly kind: "list"; readonly of: Shape; readonly min: number; readonly max: number }
  | { readonly kind: "optional"; readonly of: Shape; readonly isTrailing?: true }
  | { readonly kind: "tuple"; readonly fields: FieldShapes }
  | {
      readonly kind: "variant";
      readonly kinds: Readonly<Record<string, FieldShapes>>;
      /** The wire numbers, in the order of `kinds`. */
      readonly numbers?: readonly number[];
    };

export type FieldShapes = Readonly<Record<string, Shape>>;

/**
 * Defines the encoding, validation and TypeScript type of a value. Schemas are stateless and never recursive,
 * and every string, byte string and list has explicit bounds, so depth and size are always limited.
 */
export interface Schema<T> {
  /** Upper bound on the encoded size, used to check size limits against each other. */
  readonly maxBytes: number;
  /** A description of the schema as data. It does not include `refine` predicates. */
  readonly shape: Shape;
  /** Reads one value or throws a `Failure`. */
  read(reader: Reader): T;
  /** Writes one value, or throws a `Failure` if it does not match. */
  write(writer: Writer, value: unknown): void;
}

export type ValueOf<S> = S extends Schema<infer T> ? T : never;

/** W-1: the maximum size of any encoding. */
export const ENCODED_BYTES_MAX = 64 * 1024 * 1024;

/** The longest header of a list, byte string or string. */
export const HEADER_BYTES_MAX = 5;

export function bounded<T>(schema: Schema<T>): Schema<T> {
  assert(schema.maxBytes <= ENCODED_BYTES_MAX, "schema exceeds the maximum encoded size");
  return schema;
}

export function integerBytes(value: number): number {
  if (value >= 0) {
    return value < 0x80 ? 1 : value < 0x100 ? 2 : value < 0x1_0000 ? 3 : value <= 0xffff_ffff ? 5 : 9;
  }
  return value >= -0x20 ? 1 : value >= -0x80 ? 2 : value >= -0x8000 ? 3 : value >= -0x8000_0000 ? 5 : 9;
}

/** A safe integer within inclusive bounds. */
export function integer(min: number, max: number): Schema<number> {
  assert(Number.isSafeInteger(min) && Number.isSafeInteger(max) && min <= max, "invalid integer bounds");
  return {
    maxBytes: Math.max(integerBytes(min), integerBytes(max)),
    shape: { kind: "integer", min, max },
    read(reader) {
      const value = reader.integer();
      if (value < min || value > max) fail("CODEC_RANGE");
      return value;
    },
    write(writer, value) {
      if (typeof value !== "number") return fail("CODEC_TYPE");
      if (value < min || value > max) fail("CODEC_RANGE");
      writer.integer(value);
    },
  };
}

/** An integer from 0 to 2^64 - 1, always represented as a bigint. */
export const u64: Schema<bigint> = {
  maxBytes: 9,
  shape: { kind: "u64" },
  read: (reader) => reader.u64(),
  write(writer, value) {
    if (typeof value !== "bigint") return fail("CODEC_TYPE");
    writer.u64(value);
  },
};

export const boolean: Schema<boolean> = {
  maxBytes: 1,
  shape: { kind: "boolean" },
  read: (reader) => reader.boolean(),
  write(writer, value) {
    if (typeof value !== "boolean") return fail("CODEC_TYPE");
    writer.single(value ? mark.TRUE : mark.FALSE);
  },
};

/** A byte string with inclusive length bounds. With one argument, the length is exact. */
export function binary(min: number, max: number = min): Schema<Uint8Array> {
  assert(min >= 0 && min <= max, "invalid byte string bounds");
  return bounded({
    maxBytes: HEADER_BYTES_MAX + max,
    shape: { kind: "binary", min, max },
    read: (reader) => reader.binary(min, max),
    write(writer, value) {
      const bytes = writer.isUntrusted ? copyUntrustedBytes(value) : value;
      if (!(bytes instanceof Uint8Array)) return fail("CODEC_TYPE");
      if (bytes.length < min || bytes.length > max) fail("CODEC_LENGTH");
      writer.binary(bytes);
    },
  });
}

/** A string with inclusive bounds on its UTF-8 length. */
export function text(min: number, max: number): Schema<string> {
  assert(min >= 0 && min <= max, "invalid string bounds");
  return bounded({
    maxBytes: HEADER_BYTES_MAX + max,
    shape: { kind: "text", min, max },
    read: (reader) => reader.text(min, max),
    write(writer, value) {
      if (typeof value !== "string") return fail("CODEC_TYPE");
      writer.text(value, min, max);
    },
  });
}

export function list<T>(item: Schema<T>, min: number, max: number): Schema<readonly T[]> {
  assert(min >= 0 && min <= max, "invalid list bounds");
  return bounded({
    maxBytes: HEADER_BYTES_MAX + max * item.maxBytes,
    shape: { kind: "list", of: item.shape, min, max },
    read(reader) {
      const length = reader.listLength();
      if (length < min || length > max) fail("CODEC_LENGTH");
      const items: T[] = [];
      try {
        // Many lists have one item, and V8 reserves 17 slots at the first `push`.
        if (length === 1) return [item.read(reader)];
        for (let i = 0; i < length; i++) items.push(item.read(reader));
      } catch (thrown) {
        failAt(thrown, `[${items.length}]`);
      }
      return items;
    },
    write(writer, value) {
      if (!Array.isArray(value)) return fail("CODEC_TYPE");
      // Read once: a proxy could return a different length next time.
      const { length } = value;
      if (!Number.isSafeInteger(length)) fail("CODEC_TYPE");
      if (length < min || length > max) fail("CODEC_LENGTH");
      if (writer.isUntrusted && hasExtraProperties(value, length)) fail("CODEC_UNKNOWN_FIELD");
      writer.listLength(length);
      let at = 0;
      try {
        for (; at < length; at++) {
          if (writer.isUntrusted && !Object.hasOwn(value, at)) fail("CODEC_TYPE");
          item.write(writer, value[at]);
        }
      } catch (thrown) {
        failAt(thrown, `[${at}]`);
      }
    },
  });
}

/** An optional value. Absence is encoded as nil. */
export function optional<T>(schema: Schema<T>): Schema<T | undefined> {
  return {
    maxBytes: Math.max(1, schema.maxBytes),
    shape: { kind: "optional", of: schema.shape },
    read: (reader) => (reader.nil() ? undefined : schema.read(reader)),
    write(writer, value) {
      if (value === undefined) writer.single(mark.NIL);
      else schema.write(writer, value);
    },
  };
}

/** W-31: an optional field at the end of a tuple or variant kind, which takes no bytes while it is absent. */
export interface TrailingField<T> extends Schema<T | undefined> {
  readonly isTrailing: true;
}

/** An optional field that must follow all other kinds of field. Callers can leave it out. */
export function trailing<T>(schema: Schema<T>): TrailingField<T> {
  return {
    ...optional(schema),
    shape: { kind: "optional", of: schema.shape, isTrailing: true },
    isTrailing: true,
  };
}

/** Narrows a schema with a type guard. The encoding is unchanged. */
export function refine<T, Narrow extends T>(
  schema: Schema<T>,
  accepts: (value: T) => value is Narrow,
): Schema<Narrow> {
  return {
    maxBytes: schema.maxBytes,
    shape: schema.shape,
    read(reader) {
      const value = schema.read(reader);
      return accepts(value) ? value : fail("CODEC_REFUSED");
    },
    write(writer, value) {
      schema.write(writer, value);
      // For untrusted values, `validate` runs the predicate later on a decoded copy, which cannot change.
      if (writer.isUntrusted) return;
      // biome-ignore lint/nursery/noUnsafeTypeAssertion: the inner schema has just accepted the value
      if (!accepts(value as T)) fail("CODEC_REFUSED");
    },
  };
}

/** Like `refine`, for a guard that every value of the schema passes. The guard only provides the type. */
export function branded<T, Narrow extends T>(
  schema: Schema<T>,
  _guard: (value: T) => value is Narrow,
): Schema<Narrow> {
  // biome-ignore lint/nursery/noUnsafeTypeAssertion: the schema's own bounds imply the guard
  return schema as Schema<Narrow>;
}

/** Overrides a schema's shape with a more specific one, such as an id instead of plain bytes. */
export function shaped<T>(schema: Schema<T>, shape: Shape): Schema<T> {
  // Not a spread: schemas with the same hidden class are faster to call.
  return {
    maxBytes: schema.maxBytes,
    shape,
    read: schema.read,
    write: schema.write,
  };
}

/** Adds a predicate over the whole value, such as `from <= to`, without changing its type. */
export function where<T>(schema: Schema<T>, predicate: (value: T) => boolean): Schema<T> {
  return refine(schema, (value): value is T => predicate(value));
}
