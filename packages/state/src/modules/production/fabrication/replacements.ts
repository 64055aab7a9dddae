/** CO-10: which lots can replace an input in an amendment. */
import { bytesToKey, equalBytes, type Id, type Nanos } from "@touchmark/core";
import { type Context, check, refuse } from "@touchmark/engine";
import { certificates } from "../../../records/certificates.ts";
import type { LotQuantities } from "../../../records/fabrication.ts";
import { lots } from "../../../records/materials.ts";
import { orders } from "../../../records/orders.ts";
import { ISSUER_MARKS_MAX } from "../../../records/recalls.ts";
import { isFitForEscrow } from "../../../shared/bills/strict-output.ts";
import { countsOf, marksOf } from "../../../shared/warnings/marks.ts";
import { certificateStatus } from "../../certification/standing.ts";
import { isClaimedInput } from "./reversal.ts";

/** The circumstances of the output that is amended. */
interface Original {
  readonly madeAt: Nanos;
  readonly order: Id<"ordr"> | undefined;
}

/** Equal for certificates that were worth the same to the output. */
function worthOf(ctx: Context, { madeAt, order }: Original, id: Id<"cert">): string {
  const { standard, issuedAt, accreditation } = ctx.require(certificates, id);
  const status = certificateStatus(ctx, id, madeAt);
  return JSON.stringify([
    bytesToKey(standard),
    issuedAt <= madeAt,
    status,
    // An order checks certificates again when it ships.
    order && certificateStatus(ctx, id, ctx.now),
    // One suspension can end while another stays.
    status === "FLAGGED" && bytesToKey(accreditation),
  ]);
}

function worthsOf(ctx: Context, original: Original, id: Id<"lot">): readonly string[] {
  return ctx.require(lots, id).certificates.map((it) => worthOf(ctx, original, it));
}

/** Equal for lots of the same kind. Only the `needed` certificates count. */
function kindOf(ctx: Context, original: Original, id: Id<"lot">, needed: ReadonlySet<string>): string {
  const lot = ctx.require(lots, id);
  const worth = [...new Set(worthsOf(ctx, original, id))]
    .filter((it) => needed.has(it))
    .sort((a, b) => (a < b ? -1 : 1));
  const origin = [lot.version, lot.programme].map((it) => it && bytesToKey(it));
  return JSON.stringify([lot.class, lot.unit, lot.recycledBps, origin, worth]);
}

/** The entries of `these` whose kind has a greater total than in `others`, which can have further certificates. */
export function surplusOf(
  ctx: Context,
  original: Original,
  these: LotQuantities,
  others: LotQuantities,
): LotQuantities {
  const needed = new Set(these.flatMap((it) => worthsOf(ctx, original, it.lot)));
  const totals = new Map<string, bigint>();
  const add = (kind: string, quantity: number) =>
    totals.set(kind, (totals.get(kind) ?? 0n) + BigInt(quantity));
  const kinds = these.map((it) => ({ input: it, kind: kindOf(ctx, original, it.lot, needed) }));
  for (const { input, kind } of kinds) add(kind, input.quantity);
  for (const it of others) add(kindOf(ctx, original, it.lot, needed), -it.quantity);
  return kinds.filter((it) => (totals.get(it.kind) ?? 0n) > 0n).map((it) => it.input);
}

export function meetsLotStandards(ctx: Context, { madeAt, order }: Original, id: Id<"lot">): boolean {
  const isMet = (standard: Id<"stnd">) =>
    ctx
      .require(lots, id)
      .certificates.some(
        (it) =>
          equalBytes(ctx.require(certificates, it).standard, standard) &&
          certificateStatus(ctx, it, madeAt) === "VALID",
      );
  return order === undefined || ctx.require(orders, order).terms.lotStandards.every(isMet);
}

/** Whether the output's escrow order, if any, allowed the lot. */
export function suitsOrder(ctx: Context, original: Original, id: Id<"lot">): boolean {
  if (original.order === undefined) return true;
  return isFitForEscrow(ctx, { kind: "lot", id }) && meetsLotStandards(ctx, original, id);
}

/** Passports ignore the marks of withdrawn notices. At the limit, an open notice can be waiting for a place (RC-18). */
function hasWarning(ctx: Context, id: Id<"lot">): boolean {
  const lot = { kind: "lot", id } as const;
  return countsOf(ctx, lot).open >= ISSUER_MARKS_MAX || marksOf(ctx, lot, ISSUER_MARKS_MAX).length > 0;
}

/** Whether the job could have used the lot at the time, and the lot has no warning now. */
export function isFit(ctx: Context, original: Original, id: Id<"lot">): boolean {
  const { bestBefore } = ctx.require(lots, id);
  const wasExpired = bestBefore !== undefined && bestBefore <= original.madeAt;
  return !wasExpired && !hasWarning(ctx, id) && suitsOrder(ctx, original, id);
}

/** Refuses to free an input that supports a claim without a replacement. Returns the other inputs that have none. */
export function requireReplacements(
  ctx: Context,
  original: Original,
  returned: LotQuantities,
  consumed: LotQuantities,
): LotQuantities {
  // The maker could otherwise exchange defective stock for the sound input of products that it has sold.
  for (const { lot, quantity } of consumed) {
    check(returned.length === 0 || quantity === 0 || !hasWarning(ctx, lot), "LOTS_MISMATCH", {
      lot,
      reason: "a lot with a warning replaces no input, so add it without returning one",
    });
  }
  const claimed = returned.filter((it) => isClaimedInput(ctx, it.lot));
  const fit = consumed.filter((it) => claimed.length > 0 && isFit(ctx, original, it.lot));
  const [unreplaced] = surplusOf(ctx, original, claimed, fit);
  if (unreplaced !== undefined) {
    refuse("LOTS_MISMATCH", {
      lot: unreplaced.lot,
      reason: "it returns only against as much of the same kind that was fit for use",
    });
  }
  return surplusOf(ctx, original, returned, consumed);
}
