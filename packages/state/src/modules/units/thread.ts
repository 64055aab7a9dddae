/**
 * The only way in which a unit's leaf changes, and in which its events are told. So its thread (U-1) has every event with
 * a field `unit` that names it, of whatever machine, in the order of the receipts.
 */
import { type Fields, type Id, type TupleOf, withEncoded } from "@touchmark/core";
import type { Context, EventDefinition } from "../../engine/module.ts";
import { eventDigest, threadAfter } from "../../engine/thread.ts";
import { tie, untie } from "../identity/guards.ts";
import { type Unit, units } from "./records.ts";

/** Emits the event, which the caller declares, and hashes it into the thread of the unit that it names. */
export function extendThread<const F extends Fields>(
  ctx: Context,
  event: EventDefinition<F>,
  fields: TupleOf<F> & { readonly unit: Id<"unit"> },
): void {
  ctx.emit(event, fields);
  const digest = withEncoded(event.schema, { kind: event.name, ...fields }, (it) =>
    eventDigest(ctx.chain, it),
  );
  const unit = ctx.need(units, fields.unit);
  const { head, seq } = threadAfter(ctx.chain, unit, { cause: ctx.cause, event: digest });
  ctx.put(units, fields.unit, { ...unit, head, seq });
}

/** What a caller may change: the thread grows by `extendThread` alone. */
type Change = Partial<Omit<Unit, "head" | "seq">>;

/** Changes these fields of the unit as it is now: a copy that a caller read before never takes an event back. */
export function changeUnit(ctx: Context, id: Id<"unit">, change: Change): void {
  const before = ctx.need(units, id);
  const after = { ...before, ...change };
  ctx.put(units, id, after);
  tieHolders(ctx, before, after);
}

export function addUnit(ctx: Context, id: Id<"unit">, unit: Unit): void {
  ctx.put(units, id, unit);
  for (const party of partiesOf(unit)) tie(ctx, party);
}

/** I-12: who owns or has a thing can't leave before it is another's, or is gone. */
function partiesOf({ status, owner, custodian }: Unit): readonly Id<"acct">[] {
  const isOver = status === "RETIRED" || status === "SCRAPPED";
  return isOver ? [] : [owner, custodian].filter((it) => it !== undefined);
}

function tieHolders(ctx: Context, before: Unit, after: Unit): void {
  const { owner, custodian, status } = before;
  if (owner === after.owner && custodian === after.custodian && status === after.status) return;
  for (const party of partiesOf(after)) tie(ctx, party);
  for (const party of partiesOf(before)) untie(ctx, party);
}
