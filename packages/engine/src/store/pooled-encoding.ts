import { type Schema, withEncoded } from "@touchmark/core";

const POOL_BYTES = 64 * 1024;

let pool = new Uint8Array();
/** `pool.buffer` and `pool.subarray` are slower than a variable and a constructor. */
let memory = pool.buffer;
let used = 0;

function copyToPool(bytes: Uint8Array): Uint8Array {
  if (used + bytes.length > pool.length) {
    pool = new Uint8Array(Math.max(POOL_BYTES, bytes.length));
    memory = pool.buffer;
    used = 0;
  }
  pool.set(bytes, used);
  used += bytes.length;
  return new Uint8Array(memory, used - bytes.length, bytes.length);
}

/**
 * Like `encode`, for short-lived results. They share a buffer, because allocating one for each record costs about
 * as much as encoding it. A result is never overwritten, but retaining it retains the whole buffer.
 */
export function encodePooled<T>(schema: Schema<T>, value: T): Uint8Array {
  return withEncoded(schema, value, copyToPool);
}
