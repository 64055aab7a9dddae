import { CachedRecord, type RecordFormat } from "./cached-record.ts";
import type { Reader, Write } from "./store.ts";

/**
 * A write of a block, which also knows what it replaces. How much it knows depends on the cache, so those fields are
 * private, and equal writes still compare as equal (L-12).
 */
export class BlockWrite implements Write {
  readonly key: Uint8Array;
  readonly value: Uint8Array | undefined;
  readonly #format: RecordFormat;
  /** The stored bytes, or the record that they decode to. Undefined for a new entry. */
  #replaced: Uint8Array | CachedRecord | undefined;

  constructor(
    key: Uint8Array,
    value: Uint8Array | undefined,
    replaced: Uint8Array | CachedRecord | undefined,
    format: RecordFormat,
  ) {
    this.key = key;
    this.value = value;
    this.#replaced = replaced;
    this.#format = format;
  }

  previousIn(before: Pick<Reader, "get">): Uint8Array | undefined {
    const replaced = this.#replaced;
    if (!(replaced instanceof CachedRecord)) return replaced;

    const bytes = replaced.writtenBytes(this.#format) ?? before.get(this.key);
    this.#replaced = bytes;
    return bytes;
  }
}

/** The stored bytes that a write replaces. `before` is the state without the write, and is read only if necessary. */
export function previousValue(before: Pick<Reader, "get">, write: Write): Uint8Array | undefined {
  return write instanceof BlockWrite ? write.previousIn(before) : before.get(write.key);
}
