/**
 * W-31: extends a format without changing the bytes of existing values. Encoding a value reports the first
 * format version that can represent it (see `versionOf`).
 */
import { optional, type Schema } from "./schema.ts";

/** An optional field at the end of a tuple or variant kind, which takes no bytes while it is absent. */
export interface TrailingField<T> extends Schema<T | undefined> {
  readonly isTrailing: true;
}

/** Marks the values for which `isNew` is true, such as a new choice or a longer list, as new in `version`. */
export function extended<T>(version: number, schema: Schema<T>, isNew: (value: T) => boolean): Schema<T> {
  return {
    maxBytes: schema.maxBytes,
    maxVersion: Math.max(version, schema.maxVersion),
    shape: schema.shape,
    read: (reader) => schema.read(reader),
    write(writer, value) {
      schema.write(writer, value);
      // biome-ignore lint/nursery/noUnsafeTypeAssertion: the inner schema has just accepted the value
      if (!writer.isUntrusted && version > writer.version && isNew(value as T)) writer.version = version;
    },
  };
}

/** An optional field that must follow all other kinds of field. Callers can leave it out. */
export function trailing<T>(schema: Schema<T>): TrailingField<T> {
  return { ...optional(schema), isTrailing: true };
}

/** A field that `version` adds. It must follow all fields of earlier versions. */
export function added<T>(version: number, schema: Schema<T>): TrailingField<T> {
  return { ...extended(version, optional(schema), (value) => value !== undefined), isTrailing: true };
}
