/** CO-14: write-offs, and their reversal. The caller checks that the acting participant owns the lot. */
import { type Id, Quantity } from "@touchmark/core";
import { acct, type Context, check, event, named, refuse } from "@touchmark/engine";
import {
  lotId,
  lots,
  POSITION_RANGES_MAX,
  type Portion,
  portionFields,
  writeOffs,
} from "../../records/materials.ts";
import { restoreLabels, voidLabels } from "../warnings/piece-labels.ts";
import { restoreToStock } from "./corrections.ts";
import { putLot } from "./lot-writer.ts";
import { movePieces, takePositions } from "./pieces.ts";
import { unitePositions } from "./positions.ts";
import { addQuantities, removeFromLot, requirePositiveQuantity, stockReason, ZERO } from "./stock.ts";

export const lotLost = event(
  "lot.lost",
  307,
  { lot: lotId, owner: acct, ...portionFields, reason: stockReason },
  named("owner"),
);

export function writeOff(ctx: Context, id: Id<"lot">, portion: Portion, reason?: string): void {
  const lot = ctx.require(lots, id);
  // Blocked material may have to be destroyed, so BLOCKED is allowed.
  check(["OPEN", "BLOCKED", "QUARANTINED"].includes(lot.status), "WRONG_STATUS", {
    expected: "OPEN, BLOCKED or QUARANTINED",
  });
  const positions = removeFromLot(ctx, id, lot, portion, "lost");
  movePieces(ctx, lot.batch, positions, id, "LOST");
  // PC-9: a quantity alone does not identify the unfit pieces, and their labels would give it to the supplier.
  if (lot.batch && positions && portion.positions) voidLabels(ctx, lot.batch, positions);
  const key = { owner: lot.owner, lot: id };
  ctx.emit(lotLost, { ...key, quantity: portion.quantity, positions, reason });

  const earlier = ctx.get(writeOffs, key);
  const allPositions = positions && unitePositions(earlier?.positions ?? [], positions);
  // This write-off is then final, so that the limit never prevents one.
  if (allPositions !== undefined && allPositions.length > POSITION_RANGES_MAX) return;
  ctx.put(writeOffs, key, {
    certificates: (earlier ?? lot).certificates,
    wasQuarantined: earlier?.wasQuarantined === true || lot.status === "QUARANTINED",
    quantity: addQuantities(earlier?.quantity ?? ZERO, portion.quantity),
    positions: allPositions,
  });
}

export function reverseWriteOff(ctx: Context, lot: Id<"lot">, { quantity, positions }: Portion): Id<"lot"> {
  requirePositiveQuantity(quantity);
  const key = { owner: ctx.acting, lot };
  const lost = ctx.get(writeOffs, key) ?? refuse("QUANTITY_EXCEEDED", { max: 0, quantity });
  check(quantity <= lost.quantity, "QUANTITY_EXCEEDED", { max: lost.quantity, quantity });
  const { taken, left } = takePositions(lost.positions, quantity, positions);
  if (quantity === lost.quantity) ctx.remove(writeOffs, key);
  else ctx.put(writeOffs, key, { ...lost, quantity: Quantity.of(lost.quantity - quantity), positions: left });

  const id = restoreToStock(
    ctx,
    { lot, quantity, positions: taken, certificates: lost.certificates },
    "lost",
  );
  const restored = ctx.require(lots, id);
  if (lost.wasQuarantined) putLot(ctx, id, { ...restored, status: "QUARANTINED" });
  if (restored.batch && taken) restoreLabels(ctx, restored.batch, taken);
  return id;
}
