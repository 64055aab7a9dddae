import { OPS_MAX } from "@touchmark/state";

/** Divides items that need one operation each into groups that fit a transaction. */
export function batchesOf<T>(items: readonly T[]): readonly (readonly T[])[] {
  const count = Math.ceil(items.length / OPS_MAX);
  return Array.from({ length: count }, (_, at) => items.slice(at * OPS_MAX, (at + 1) * OPS_MAX));
}
