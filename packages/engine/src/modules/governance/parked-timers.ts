/** L-52, L-53: the actions that retry parked timers and refund the money behind one. */
import { compareBytes, toId } from "@touchmark/core";
import { isSameId } from "../../execution/checks.ts";
import type { Context } from "../../execution/module.ts";
import { check } from "../../execution/refusal.ts";
import {
  type ParkedTimer,
  parkedTimers,
  parkingOf,
  retryParkedTimers,
} from "../../execution/timers/parked-timers.ts";
import { isCustomNumber } from "../../records/custom.ts";
import { holds } from "../../records/payments.ts";
import { refundHold } from "../payments/escrow.ts";

const ID_BYTES = 20;

export function retryTimers(ctx: Context): void {
  check(parkingOf(ctx).count > 0, "NOT_FOUND", { record: parkedTimers.name });
  retryParkedTimers(ctx);
}

/** Emits `holdReleased`, or the events of the timer. */
export function refundTimer(ctx: Context, number: number): void {
  const { subjects } = ctx.require(parkedTimers, number);
  if (ctx.endParkedTimer(number)) return;
  for (const hold of subjects.flatMap((it) => customEscrows(ctx, it))) refundHold(ctx, hold);
}

/** A channel cannot replace a custom module, so its holds are found without running any of its code. */
function customEscrows(ctx: Context, { kind, id }: ParkedTimer["subjects"][number]) {
  const entity = ctx.catalog.entities.find((it) => it.idKind === kind && isCustomNumber(it.number));
  return idsInside(entity && ctx.get(entity, id))
    .map((it) => toId("hold", it))
    .filter((it) => {
      const owner = ctx.get(holds, it)?.owner;
      return owner?.kind === "object" && isSameId(owner.id, id);
    });
}

function idsInside(value: unknown): readonly Uint8Array[] {
  if (value instanceof Uint8Array) return value.length === ID_BYTES ? [value] : [];
  if (typeof value !== "object" || value === null) return [];
  // Sorted, because the order of a record's properties depends on whether it was decoded or is cached (L-12).
  return Object.values(value).flatMap(idsInside).sort(compareBytes);
}
