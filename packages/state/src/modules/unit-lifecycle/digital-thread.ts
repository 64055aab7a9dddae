/**
 * All writes to a unit go through this file. That guarantees that its digital thread (U-1) covers every event
 * that names the unit, from any module, in receipt order.
 */
import { encode, type Fields, type Id, type TupleOf } from "@touchmark/core";
import { extendThread } from "../../engine/digital-thread.ts";
import type { Context, EventDefinition } from "../../engine/module.ts";
import { type Unit, unitEvents, units } from "../../records/units.ts";
import { addDependent, removeDependent } from "../identity/guards.ts";

/** Emits the event, stores it (U-22) and hashes it into the unit's digital thread. */
export function emitUnitEvent<const F extends Fields>(
  ctx: Context,
  event: EventDefinition<F>,
  fields: TupleOf<F> & { readonly unit: Id<"unit"> },
): void {
  ctx.emit(event, fields);
  const unit = ctx.require(units, fields.unit);
  const { height, now: time, cause } = ctx;
  const bytes = encode(event.schema, { kind: event.name, ...fields });
  ctx.put(unitEvents, { unit: fields.unit, seq: unit.seq }, { height, time, cause, event: bytes });
  const { head, seq } = extendThread(ctx, unit, event, fields);
  ctx.put(units, fields.unit, { ...unit, head, seq });
}

type Change = Partial<Omit<Unit, "head" | "seq">>;

/** Applies a change to the stored record, so that a stale copy cannot roll back the digital thread. */
export function changeUnit(ctx: Context, id: Id<"unit">, change: Change): void {
  const before = ctx.require(units, id);
  const after = { ...before, ...change };
  ctx.put(units, id, after);
  updateDependents(ctx, before, after);
}

export function addUnit(ctx: Context, id: Id<"unit">, unit: Unit): void {
  ctx.put(units, id, unit);
  for (const party of partiesOf(unit)) addDependent(ctx, party);
}

/** I-12: the owner and custodian cannot close their accounts while they hold the unit. */
function partiesOf({ status, owner, custodian }: Unit): readonly Id<"acct">[] {
  const isEndOfLife = status === "RETIRED" || status === "SCRAPPED";
  return isEndOfLife ? [] : [owner, custodian].filter((it) => it !== undefined);
}

function updateDependents(ctx: Context, before: Unit, after: Unit): void {
  const { owner, custodian, status } = before;
  if (owner === after.owner && custodian === after.custodian && status === after.status) return;
  for (const party of partiesOf(after)) addDependent(ctx, party);
  for (const party of partiesOf(before)) removeDependent(ctx, party);
}
