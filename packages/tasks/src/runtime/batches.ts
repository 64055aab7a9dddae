import { OPS_MAX } from "@touchmark/state";

/** Leaves space for the rest of a 64 KiB transaction. */
export const OPERATION_BYTES_MAX = 60_000;

/** Leaves space for `approval.approve` or `pay.cap`. */
export const STEP_OPS_MAX = OPS_MAX - 1;

/** Divides items into groups that fit a transaction. By default, each item needs one operation. */
export function batchesOf<T>(items: readonly T[], size = STEP_OPS_MAX): readonly (readonly T[])[] {
  const count = Math.ceil(items.length / size);
  return Array.from({ length: count }, (_, at) => items.slice(at * size, (at + 1) * size));
}
