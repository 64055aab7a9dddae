import { concatBytes, ID_BYTES, type Id, type IdKind, toId } from "@touchmark/core";
import { OPS_MAX } from "@touchmark/state";
import type { Run } from "./run.ts";

/** Leaves space for the rest of a 64 KiB transaction. */
export const OPERATION_BYTES_MAX = 60_000;

/** Leaves space for `approval.approve` or `pay.cap`. */
export const STEP_OPS_MAX = OPS_MAX - 1;

/** Divides items into groups that fit a transaction. By default, each item needs one operation. */
export function batchesOf<T>(items: readonly T[], size = STEP_OPS_MAX): readonly (readonly T[])[] {
  const count = Math.ceil(items.length / size);
  return Array.from({ length: count }, (_, at) => items.slice(at * size, (at + 1) * size));
}

/** The ids that `find` returns. A resumed run gets the same ones, so that its steps keep their contents. */
export async function rememberIds<Kind extends IdKind>(
  run: Run,
  kind: Kind,
  find: () => Promise<readonly Id<Kind>[]>,
): Promise<readonly Id<Kind>[]> {
  const saved = await run.remember(`${kind}s`, async () => concatBytes(...(await find())));
  return batchesOf([...saved], ID_BYTES).map((it) => toId(kind, Uint8Array.from(it)));
}
