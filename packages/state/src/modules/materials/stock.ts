/**
 * B-4: stock reservations for the fabrication module. A job reserves material, consumes from its reservation
 * and releases the rest, so two jobs can never use the same material.
 */
import { equalBytes, type Id, Quantity } from "@touchmark/core";
import { type Context, event } from "../../engine/module.ts";
import { check, refuse } from "../../engine/refusal.ts";
import type { RefusalCode } from "../../records/all.ts";
import { acct } from "../../records/identity.ts";
import { lotId, lots } from "../../records/materials.ts";
import {
  addQuantities,
  offerLapsed,
  putReducedLot,
  requireLot,
  requirePositiveQuantity,
  requireUnreserved,
  subtractQuantities,
} from "./lots.ts";

const stockFields = { lot: lotId, owner: acct, quantity: Quantity.schema } as const;
export const stockReserved = event("lot.reserved", 311, stockFields);
export const stockReleased = event("lot.released", 312, stockFields);
export const stockConsumed = event("lot.consumed", 313, stockFields);

/** The refusal codes and events that callers of these functions must declare. */
export const STOCK_CODES: readonly RefusalCode[] = ["QUANTITY_ZERO", "QUANTITY_EXCEEDED"];
export const STOCK_EVENTS = [stockReserved, stockReleased, stockConsumed, offerLapsed] as const;

interface LotQuantity {
  readonly lot: Id<"lot">;
  readonly quantity: Quantity;
}

/** Reserves material from an open lot that belongs to `owner`. */
export function reserveLot(
  ctx: Context,
  { lot: id, quantity, owner }: LotQuantity & { readonly owner: Id<"acct"> },
): void {
  const lot = requireLot(ctx, id);
  check(equalBytes(lot.owner, owner), "NOT_YOURS");
  check(lot.status === "OPEN", "WRONG_STATUS");
  requirePositiveQuantity(quantity);
  requireUnreserved(lot, quantity);
  ctx.put(lots, id, { ...lot, reserved: addQuantities(lot.reserved, quantity) });
  ctx.emit(stockReserved, { lot: id, owner, quantity });
}

/** Releases a reservation, even on a blocked lot. Never refuses a reserved quantity, so timers can use it. */
export function releaseLot(ctx: Context, { lot: id, quantity }: LotQuantity): void {
  if (quantity === 0) return;
  const lot = ctx.require(lots, id);
  if (quantity > lot.reserved) refuse("QUANTITY_EXCEEDED", { reserved: lot.reserved, quantity });
  ctx.put(lots, id, { ...lot, reserved: subtractQuantities(lot.reserved, quantity) });
  ctx.emit(stockReleased, { lot: id, owner: lot.owner, quantity });
}

/** Consumes reserved material. Refuses if the lot is blocked. */
export function consumeLot(ctx: Context, { lot: id, quantity }: LotQuantity): void {
  const lot = ctx.require(lots, id);
  check(lot.status === "OPEN", "WRONG_STATUS");
  requirePositiveQuantity(quantity);
  if (quantity > lot.reserved) refuse("QUANTITY_EXCEEDED", { reserved: lot.reserved, quantity });
  putReducedLot(ctx, id, {
    ...lot,
    left: subtractQuantities(lot.left, quantity),
    reserved: subtractQuantities(lot.reserved, quantity),
    consumed: addQuantities(lot.consumed, quantity),
  });
  ctx.emit(stockConsumed, { lot: id, owner: lot.owner, quantity });
}
