import { type Schema, withEncoded } from "@touchmark/core";

const POOL_BYTES = 16 * 1024;

let pool = new Uint8Array();
let used = 0;

function copyToPool(bytes: Uint8Array): Uint8Array {
  if (used + bytes.length > pool.length) {
    pool = new Uint8Array(Math.max(POOL_BYTES, bytes.length));
    used = 0;
  }
  pool.set(bytes, used);
  used += bytes.length;
  return pool.subarray(used - bytes.length, used);
}

/**
 * Like `encode`, for short-lived results. They share a buffer, because allocating one for each record costs about
 * as much as encoding it. A result is never overwritten, but retaining it retains the whole buffer.
 */
export function encodePooled<T>(schema: Schema<T>, value: T): Uint8Array {
  return withEncoded(schema, value, copyToPool);
}
