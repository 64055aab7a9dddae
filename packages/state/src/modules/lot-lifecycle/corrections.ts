/** What all corrections of goods share. See docs/spec/modules/corrections.md. */
import { equalBytes, type Id, Quantity, text } from "@touchmark/core";
import { type Context, event } from "../../engine/module.ts";
import { acct } from "../../records/identity.ts";
import {
  CORRECTION_REASON_BYTES_MAX,
  type LotQuantity,
  lotId,
  lotProducers,
  lots,
  portionFields,
  recoveredFrom,
} from "../../records/materials.ts";
import { named } from "../../store/visibility.ts";
import { showLotOnLabels } from "../unit-lifecycle/piece-labels.ts";
import { countsOf } from "../unit-lifecycle/recall-marks.ts";
import { linkInput } from "../unit-lifecycle/recalls.ts";
import { movePieces } from "./pieces.ts";
import { addLot, addQuantities } from "./stock.ts";

/** CO-1: the event of every correction has these fields. */
export const correctionFields = { by: acct, reason: text(1, CORRECTION_REASON_BYTES_MAX) } as const;

export function authorOf(ctx: Context): Id<"acct"> {
  return ctx.delegate ?? ctx.acting;
}

export const lotRestored = event(
  "lot.restored",
  3147,
  { lot: lotId, owner: acct, into: lotId, ...portionFields },
  named("owner"),
);

/**
 * CO-2: returns goods to the acting participant, which the caller must know to have removed them. They form a new
 * lot, because their source may have been sold, and because their marks must not reach its other products.
 */
export function restoreToStock(
  ctx: Context,
  { lot: id, quantity, positions }: LotQuantity,
  from: "consumed" | "lost",
): Id<"lot"> {
  const [source, owner] = [ctx.require(lots, id), ctx.acting];
  const moved = addQuantities(source.moved, quantity);
  ctx.put(lots, id, { ...source, [from]: Quantity.of(source[from] - quantity), moved });
  const into = addLot(ctx, quantity, {
    ...source,
    owner,
    producers: ctx.require(lotProducers, id),
    parents: [id],
    recycledFrom: undefined,
    positions,
    status: source.status === "QUARANTINED" && equalBytes(source.owner, owner) ? "QUARANTINED" : "OPEN",
  });
  movePieces(ctx, source.batch, positions, into);
  ctx.emit(lotRestored, { lot: id, owner, into, quantity, positions });
  linkInput(ctx, { kind: "lot", id }, { kind: "lot", id: into });
  return into;
}

/** CO-2: a copy alone would miss the notices that are still spreading, and no withdrawal would remove it. */
export function inheritPresentMarks(ctx: Context, product: Id<"lot">, restored: Id<"lot">): void {
  const from = { kind: "lot", id: product } as const;
  ctx.put(recoveredFrom, restored, product);
  linkInput(ctx, from, { kind: "lot", id: restored });
  if (countsOf(ctx, from).open > 0) showLotOnLabels(ctx, restored, ctx.acting);
}
