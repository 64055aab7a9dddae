/** W-32: replaces the format of a stored value, and keeps reading the earlier ones. */
import { assert } from "../util/errors.ts";
import * as mark from "./markers.ts";
import type { Schema, Shape } from "./schema.ts";

const FORMAT_MAX = 255;
const PREFIX_BYTES = 2;

function formatOf({ earlier }: Shape): number {
  return earlier === undefined ? 1 : formatOf(earlier) + 1;
}

/**
 * The format that follows `earlier`. It writes only `current`, after a marker and the format's number. Format 1 has
 * no prefix. `migrate` must be pure, and return a valid value for every earlier one.
 *
 * A value then has one encoding for each format, so hash or compare only the bytes that were read.
 */
export function migrated<Earlier, T>(
  earlier: Schema<Earlier>,
  current: Schema<T>,
  migrate: (value: Earlier) => NoInfer<T>,
): Schema<T> {
  const format = formatOf(earlier.shape) + 1;
  assert(format <= FORMAT_MAX && current.shape.earlier === undefined, "invalid sequence of formats");
  return {
    ...current,
    maxBytes: Math.max(earlier.maxBytes, PREFIX_BYTES + current.maxBytes),
    shape: { ...current.shape, earlier: earlier.shape },
    read(reader) {
      return reader.formatPrefix(format) ? current.read(reader) : migrate(earlier.read(reader));
    },
    write(writer, value) {
      writer.single(mark.FORMAT);
      writer.single(format);
      current.write(writer, value);
    },
  };
}
