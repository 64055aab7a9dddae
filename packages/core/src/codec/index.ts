/**
 * The schema-driven codec: `encode` for trusted values, `decode` for untrusted bytes and `validate` for
 * untrusted values. The output is plain MessagePack (W-8), but the decoder accepts only one encoding of each
 * value: the shortest, called canonical.
 */
import { AssertionFailed, type Result } from "../util/errors.ts";
import { type CodecCode, Failure, fail, failureToRejection } from "./failure.ts";
import { Reader } from "./reader.ts";
import type { Schema } from "./schema.ts";
import { Writer } from "./writer.ts";

export type { CodecCode } from "./failure.ts";
export { migrated } from "./migrated.ts";
export {
  binary,
  boolean,
  branded,
  ENCODED_BYTES_MAX,
  type FieldShapes,
  integer,
  list,
  optional,
  refine,
  type Schema,
  type Shape,
  shaped,
  type TrailingField,
  text,
  trailing,
  u64,
  type ValueOf,
  where,
} from "./schema.ts";
export { type Fields, type Kinds, type TupleOf, tuple, type VariantOf, variant } from "./tuple.ts";
export { Writer } from "./writer.ts";

/**
 * Reused across calls, because allocating a buffer costs more than a typical encoding. A nested call, such as a
 * predicate or a callback that itself encodes, takes the next one.
 */
const idleWriters: Writer[] = [];

function takeWriter(): Writer {
  return idleWriters.pop() ?? new Writer();
}

function releaseWriter(writer: Writer): void {
  writer.reset();
  idleWriters.push(writer);
}

function withWriter<R>(use: (writer: Writer) => R): R {
  const writer = takeWriter();
  try {
    return use(writer);
  } finally {
    releaseWriter(writer);
  }
}

/**
 * Returns the canonical encoding of a trusted value. A value that does not match the schema fails an
 * assertion.
 */
export function encode<T>(schema: Schema<T>, value: T): Uint8Array {
  return encodeWith((writer) => schema.write(writer, value));
}

/** Like `encode`, but appends to the caller's writer, which avoids allocating a new array for the result. */
export function encodeTo<T>(writer: Writer, schema: Schema<T>, value: T): void {
  try {
    schema.write(writer, value);
  } catch (thrown) {
    throw toAssertion(thrown, writer);
  }
}

/** Like `encode`, but passes a temporary view to `use`. The bytes are valid only during that call. */
export function withEncoded<T, R>(schema: Schema<T>, value: T, use: (bytes: Uint8Array) => R): R {
  // Not `withWriter`, whose callback would be allocated for every record, event and digest.
  const writer = takeWriter();
  try {
    encodeTo(writer, schema, value);
    return use(writer.view());
  } finally {
    releaseWriter(writer);
  }
}

function encodeWith(write: (writer: Writer) => void): Uint8Array {
  return withWriter((writer) => {
    try {
      write(writer);
      return writer.finish();
    } catch (thrown) {
      throw toAssertion(thrown, writer);
    }
  });
}

function toAssertion(thrown: unknown, { offset }: Writer): unknown {
  if (!(thrown instanceof Failure)) return thrown;
  return new AssertionFailed(`encode: ${failureToRejection(thrown, offset)}`, { cause: thrown });
}

/**
 * Encodes many items into one allocation and returns a view per item. Retaining any view retains the whole
 * buffer. An item for which `write` writes nothing gets an empty view.
 */
export function encodeEach<T>(
  items: readonly T[],
  write: (writer: Writer, item: T) => void,
): readonly Uint8Array[] {
  const ends: number[] = [];
  const bytes = encodeWith((writer) => {
    for (const item of items) {
      write(writer, item);
      ends.push(writer.offset);
    }
  });
  // Reading index -1 would take V8's slow path for named properties.
  return ends.map((end, i) => bytes.subarray(i === 0 ? 0 : ends[i - 1], end));
}

/**
 * W-1: decodes exactly one value with no trailing bytes, or returns a rejection with the code and position.
 */
export function decode<T>(schema: Schema<T>, bytes: Uint8Array): Result<T, CodecCode> {
  return decodeWithSteps(schema, bytes).value;
}

/** Decodes the value at the start of `bytes` and ignores the rest. */
export function decodeFirst<T>(schema: Pick<Schema<T>, "read">, bytes: Uint8Array): Result<T, CodecCode> {
  const reader = new Reader(bytes);
  try {
    return schema.read(reader);
  } catch (thrown) {
    return failureToRejection(thrown, reader.offset);
  }
}

/** Like `decode`, and also returns the number of decoding steps (W-6). */
export function decodeWithSteps<T>(
  schema: Schema<T>,
  bytes: Uint8Array,
): { readonly value: Result<T, CodecCode>; readonly steps: number } {
  const reader = new Reader(bytes);
  try {
    const value = schema.read(reader);
    if (reader.offset !== bytes.length) fail("CODEC_TRAILING");
    return { value, steps: reader.steps };
  } catch (thrown) {
    return { value: failureToRejection(thrown, reader.offset), steps: reader.steps };
  }
}

/**
 * Checks an untrusted value against a schema and returns a deep copy or a rejection. Only plain objects and
 * arrays are accepted (W-7). Each property is read once, so getters and proxies cannot change a value after
 * it is checked.
 */
export function validate<T>(schema: Schema<T>, value: unknown): Result<T, CodecCode> {
  return withWriter((writer) => {
    writer.isUntrusted = true;
    try {
      schema.write(writer, value);
    } catch (thrown) {
      // Predicates do not run in this pass, so any other exception came from a getter or proxy in the value.
      return failureToRejection(
        thrown instanceof Failure ? thrown : new Failure("CODEC_TYPE"),
        writer.offset,
      );
    }
    return decode(schema, writer.finish());
  });
}
