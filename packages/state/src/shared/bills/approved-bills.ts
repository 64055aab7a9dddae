/** I-33: the bills within which staff may put a company's goods into its products, and ship them. */
import { type Id, Nanos } from "@touchmark/core";
import { type Context, hasOutrightGrant, isSameId, staffRecord } from "@touchmark/engine";
import { type Bill, type BillLines, billApprovals, bills } from "../../records/bills.ts";
import { ownerOfVersion } from "../../records/designs.ts";
import { lots } from "../../records/materials.ts";
import { installedParts, units } from "../../records/units.ts";
import { EXAMINED_PARTS_MAX } from "../goods/effects.ts";
import { matchBill, maximumOf, type Supply } from "./matching.ts";
import { linesFor } from "./revisions.ts";

function isOwnVersion(ctx: Context, version: Id<"vers">): boolean {
  return isSameId(ownerOfVersion(ctx, version), ctx.acting);
}

/** An approved bill permits consumption without a limit, so an approver needs that grant outright. */
export function mayApproveBills(ctx: Context): boolean {
  if (!ctx.isLimited) return true;
  return (
    ctx.approver !== undefined && hasOutrightGrant(staffRecord(ctx, ctx.acting, ctx.approver), "consumption")
  );
}

function approve(ctx: Context, version: Id<"vers">, source: Id<"vers"> | undefined, asOf: Nanos): void {
  if (!mayApproveBills(ctx)) return;
  const key = { company: ctx.acting, version, source };
  if ((ctx.get(billApprovals, key) ?? 0n) < asOf) ctx.put(billApprovals, key, asOf);
}

/** Approves another owner's bill as it is now, or as it was before `asOf`, if the signer may. */
export function approveBill(ctx: Context, version: Id<"vers">, asOf?: Nanos): void {
  if (!mayApproveBills(ctx) || isOwnVersion(ctx, version)) return;
  if (asOf !== undefined) return approve(ctx, version, undefined, asOf);
  const bill = ctx.get(bills, version);
  // The earliest time that covers this bill, so that its next use writes nothing.
  if (bill !== undefined) approve(ctx, version, undefined, Nanos.of((bill.setAt ?? 0n) + 1n));
}

/** PT-4: a mapping extends every bill that lists the part, so it needs the same authority. */
export function approveMapping(ctx: Context, part: Id<"vers">, source: Id<"vers">): void {
  approve(ctx, part, source, Nanos.of(Nanos.max));
}

function predates(bill: Bill | undefined, time: Nanos): boolean {
  return bill?.setAt === undefined || bill.setAt < time;
}

function approvedLines(ctx: Context, version: Id<"vers">): BillLines {
  const bill = ctx.get(bills, version);
  if (bill === undefined) return [];
  if (isOwnVersion(ctx, version)) return bill.isUnapproved ? [] : bill.lines;
  const asOf = ctx.get(billApprovals, { company: ctx.acting, version, source: undefined });
  return asOf !== undefined && predates(bill, asOf) ? bill.lines : [];
}

/** How much of each supply the lines have space for. */
function allocate<S extends Supply>(ctx: Context, lines: BillLines, supplies: readonly S[], output: number) {
  ctx.chargeSteps(lines.filter((it) => it.acceptsRevisions).length * supplies.length);
  const accepted = linesFor(ctx, lines, supplies, undefined);
  return matchBill(accepted, supplies, [(it) => maximumOf(it, output)], (it) => ctx.chargeSteps(it)).supplies;
}

/** Permits the consumption that the approved bill allows for `output`. A signer that may approve bills approves what it uses. */
export function permitInputs(
  ctx: Context,
  version: Id<"vers">,
  inputs: readonly (Supply & { readonly lot: Id<"lot"> })[],
  output: number,
): void {
  if (mayApproveBills(ctx)) {
    approveBill(ctx, version);
    for (const it of inputs) if (it.mapped && it.version) approveMapping(ctx, it.mapped, it.version);
    return;
  }
  const supplies = inputs.map((it) => {
    const key = it.mapped && { company: ctx.acting, version: it.mapped, source: it.version };
    return key && ctx.get(billApprovals, key) === undefined ? { ...it, mapped: undefined } : it;
  });
  const lines = approvedLines(ctx, version).filter((it) => !it.isInstalled);
  for (const { supply, taken } of allocate(ctx, lines, supplies, output)) {
    ctx.reportGoods({ kind: "permit", effect: "consumption", id: supply.lot, quantity: taken });
  }
}

/** The direct parts for which the lines have space. Those that were installed first have priority. */
function partsWithin(ctx: Context, assembly: Id<"unit">, lines: BillLines): readonly Id<"unit">[] {
  const parts = installedParts(ctx, assembly).map(({ unit: id }) => ({
    id,
    version: ctx.require(units, id).version,
    quantity: 1,
  }));
  const installed = lines.filter((it) => it.isInstalled);
  return allocate(ctx, installed, parts, 1).flatMap((it) => (it.taken > 0 ? [it.supply.id] : []));
}

/** Permits the effect on these units and, at any depth, on the parts that their bills listed at `asOf`. */
function permitWithParts(
  ctx: Context,
  effect: "transfer" | "consumption",
  roots: readonly Id<"unit">[],
  asOf: Nanos,
): void {
  const ids = [...roots];
  // The loop also visits the entries that it adds.
  for (const id of ids) {
    ctx.reportGoods({ kind: "permit", effect, id });
    const { version, children } = ctx.require(units, id);
    if (children.length === 0 || ids.length > roots.length + EXAMINED_PARTS_MAX) continue;
    const bill = ctx.get(bills, version);
    if (bill && predates(bill, asOf) && !(bill.isUnapproved && isOwnVersion(ctx, version))) {
      ids.push(...partsWithin(ctx, id, bill.lines));
    }
  }
}

/** Call this after installing the part. */
export function permitInstallation(ctx: Context, part: Id<"unit">, assembly: Id<"unit">): void {
  const { version } = ctx.require(units, assembly);
  if (mayApproveBills(ctx)) return approveBill(ctx, version);
  const listed = partsWithin(ctx, assembly, approvedLines(ctx, version)).filter((it) => isSameId(it, part));
  permitWithParts(ctx, "consumption", listed, ctx.now);
}

type Goods =
  { readonly kind: "lot"; readonly id: Id<"lot"> } | { readonly kind: "unit"; readonly id: Id<"unit"> };

/**
 * Permits the transfer of goods whose price was set at `pricedAt`. That is when their order was placed, because a
 * buyer could change its own part's bill just before the confirmation.
 */
export function permitOrdered(ctx: Context, goods: readonly Goods[], pricedAt: Nanos): void {
  if (!ctx.isLimited) return;
  const ids: Id<"unit">[] = [];
  for (const item of goods) {
    const { version } = item.kind === "lot" ? ctx.require(lots, item.id) : ctx.require(units, item.id);
    if (version && !isOwnVersion(ctx, version) && !predates(ctx.get(bills, version), pricedAt)) continue;
    if (item.kind === "unit") ids.push(item.id);
    else ctx.reportGoods({ kind: "permit", effect: "transfer", id: item.id });
  }
  permitWithParts(ctx, "transfer", ids, pricedAt);
}
