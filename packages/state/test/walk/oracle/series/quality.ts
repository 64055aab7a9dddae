/** QU-1 to QU-3: what inspections and decisions do to stock. The invariants check their marks. */
import { show } from "../encoding.ts";
import type { OracleContext } from "../model.ts";
import { lotOf, readOwnLot, splitOff } from "../modules/lots.ts";
import type { OpOf } from "../modules/payments.ts";
import { putInQuarantine } from "./batches.ts";

function readHeldLot(ctx: OracleContext, id: string, needsQuarantine: boolean) {
  const view = readOwnLot(ctx, id);
  if (view === undefined) return undefined;
  const { status, isBlocked } = view.lot;
  ctx.check(["OPEN", "QUARANTINED"].includes(status) && !isBlocked, "WRONG_STATUS");
  if (needsQuarantine && status === "OPEN") putInQuarantine(ctx, id);
  return view.lot;
}

export function inspectLot(ctx: OracleContext, op: OpOf<"lot.inspect">): void {
  const id = show(op.lot);
  const lot = readHeldLot(ctx, id, op.verdict === "FAIL");
  if (lot === undefined || op.verdict === "PASS") return;
  const [{ writeOffs }, key] = [ctx.model.series, `${lot.owner} ${id}`];
  const lost = writeOffs.get(key);
  if (lost !== undefined) writeOffs.set(key, { ...lost, wasQuarantined: true });
  if (lot.transferred || lot.batch === id || lot.left !== lot.registered) {
    if (lot.reserved > 0n) ctx.emit("lot.released", { lot: id, owner: lot.owner, quantity: lot.reserved });
    ctx.model.lots.set(id, { ...lotOf(ctx.model, id), reserved: 0n });
    ctx.model.series.failedSplits.set(key, splitOff(ctx, id, lot.left));
  }
  ctx.newId("rcll");
}

export function decide(ctx: OracleContext, op: OpOf<"lot.decide">): void {
  const { batches } = ctx.model.series;
  const id = readHeldLot(ctx, show(op.lot), op.decision !== "useAsIs")?.batch ?? "";
  const batch = batches.get(id);
  if (batch !== undefined) batches.set(id, { ...batch, hasDecision: true });
}
