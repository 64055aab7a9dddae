import { OPS_MAX } from "@touchmark/state";

/** Divides items into groups that fit a transaction. By default, each item needs one operation. */
export function batchesOf<T>(items: readonly T[], size = OPS_MAX): readonly (readonly T[])[] {
  const count = Math.ceil(items.length / size);
  return Array.from({ length: count }, (_, at) => items.slice(at * size, (at + 1) * size));
}
