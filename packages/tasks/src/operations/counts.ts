import { Quantity } from "@touchmark/core";
import type { Op } from "@touchmark/state";
import { provenBatchesOf } from "../records/batch-identity.ts";
import type { TaskClient } from "../runtime/client.ts";

type Count = Extract<Op, { readonly kind: "lot.count" }>;

/**
 * Adds up two counts of one batch. Undefined if a total would hide something, such as a loss in one lot behind a
 * surplus in another.
 */
async function sumOf(client: TaskClient, first: Count, second: Count): Promise<Count | undefined> {
  const recorded = first.recorded + second.recorded;
  const quantity = first.quantity + second.quantity;
  const isOffset = (first.quantity - first.recorded) * (second.quantity - second.recorded) < 0;
  const hasTerms = (first.number ?? first.licence ?? first.maxPerUnit) !== undefined;
  if (isOffset || hasTerms || first.reason !== second.reason) return undefined;
  const [one, other] = await provenBatchesOf(client, [first.lot, second.lot]);
  return one === other && Quantity.is(recorded) && Quantity.is(quantity)
    ? { ...second, recorded, quantity }
    : undefined;
}

/** Only for display: the counts of a batch's lots become one count of the batch. */
export async function withBatchCounts(client: TaskClient, ops: readonly Op[]): Promise<readonly Op[]> {
  const counted = ops.flatMap((it) => (it.kind === "lot.count" ? [it.lot.join()] : []));
  // A lot that is counted twice would inflate the totals.
  if (new Set(counted).size < counted.length) return ops;
  const shown: Op[] = [];
  for (const op of ops) {
    const last = shown.at(-1);
    const sum = last?.kind === "lot.count" && op.kind === "lot.count" && (await sumOf(client, last, op));
    if (sum) shown.pop();
    shown.push(sum || op);
  }
  return shown;
}
