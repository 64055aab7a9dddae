/** RC-1, Q-5: who made a lot. Holding, merging or counting goods does not make a company their maker. */
import { type Id, must } from "@touchmark/core";
import { type Context, includesId, type StateView } from "@touchmark/engine";
import { batches, lotMakers, lotProducers, lots } from "../../records/materials.ts";

/** The companies that made all of a lot's goods. Found stock and a mixture of several makers' goods have none. */
export function makersOfLot(state: StateView, id: Id<"lot">): readonly Id<"acct">[] {
  const first = state.get(lots, id)?.batch ?? id;
  const maker = state.get(batches, first)?.maker;
  // A preview cannot read the producers, and must not predict a refusal from that.
  return (
    state.get(lotMakers, first) ?? (maker ? [maker] : must(state.get(lotProducers, id), "a lot's producers"))
  );
}

/** Call this for a new lot of raw material that has parents. */
export function inheritMakers(
  ctx: Context,
  id: Id<"lot">,
  parents: readonly Id<"lot">[],
  producers: readonly Id<"acct">[],
): void {
  const makers = sharedIds(parents.map((it) => ctx.get(lotMakers, it) ?? ctx.require(lotProducers, it)));
  if (makers.length < producers.length) ctx.put(lotMakers, id, makers);
}

export function sharedIds<T extends Uint8Array>(lists: readonly (readonly T[])[]): readonly T[] {
  return (lists[0] ?? []).filter((id) => lists.every((it) => includesId(it, id)));
}
