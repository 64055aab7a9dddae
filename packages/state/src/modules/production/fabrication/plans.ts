/** J-1: the prices and licence of a new job, and its reservations. */
import {
  Amount,
  bytesToKey,
  type Digest,
  equalBytes,
  type Id,
  idSchema,
  optional,
  type ValueOf,
  variant,
} from "@touchmark/core";
import {
  addAmounts,
  type Context,
  check,
  holdFor,
  isSameId,
  multiplyAmount,
  requireActing,
  requireDistinct,
  requireRole,
  requireVerified,
} from "@touchmark/engine";
import {
  designVersions,
  mayMakePart,
  ownerOfVersion,
  partShares,
  versionId,
} from "../../../records/designs.ts";
import {
  JOB_UNITS_MAX,
  type Job,
  type LotQuantities,
  STOCK_PIECES_MAX,
} from "../../../records/fabrication.ts";
import { kits } from "../../../records/kits.ts";
import { licences } from "../../../records/licences.ts";
import { type Order, orders } from "../../../records/orders.ts";
import { requireFitForEscrow } from "../../../shared/bills/strict-output.ts";
import { EMPTY_THREAD } from "../../../shared/digital-thread/running-hash.ts";
import {
  isLicenceFree,
  licenceCovers,
  type QuotaRequest,
  reserveQuota,
} from "../../../shared/licensing/quota.ts";
import { royaltyPerUnit } from "../../../shared/licensing/royalty-split.ts";
import { reserveLot } from "../../../shared/stock/stock.ts";
import { fixBill } from "../../designs/bills.ts";
import { findLiveKit } from "../../designs/kits/module.ts";
import { requireAvailableVersion } from "../../designs/versions.ts";
import { jobOpened } from "../../trade/orders/hooks.ts";
import { type BillUse, requireLotsInBill } from "./mass-balance.ts";

/** An order job takes its version, kit and licence from the order. */
export const purposeSchema = variant({
  order: [1, { order: idSchema("ordr") }],
  stock: [
    2,
    {
      version: versionId,
      kit: optional(idSchema("kit")),
      licence: optional(idSchema("licn")),
      maxPerUnit: optional(Amount.schema),
    },
  ],
  test: [3, { version: versionId, licence: optional(idSchema("licn")) }],
});
export type Purpose = ValueOf<typeof purposeSchema>;

/** The version, prices and licence of a job, resolved before anything is reserved. */
export type Plan = Pick<
  Job,
  "order" | "version" | "priceSeq" | "currency" | "table" | "kit" | "fee" | "licence"
>;

export const NEW_JOB = {
  ...EMPTY_THREAD,
  scrapped: 0,
  stepsDone: [],
  tested: [],
  passed: 0,
  failed: 0,
  region: undefined,
} as const satisfies Partial<Job>;

/** A job without a machine has no settings. */
export function planOf(ctx: Context, purpose: Purpose, settings: Digest | undefined): Plan {
  if (purpose.kind === "order") {
    const order = ctx.require(orders, purpose.order);
    requireActing(ctx, order.terms.maker);
    if (order.terms.kit === undefined && settings !== undefined) requireNoKitFeeOwed(ctx, order, settings);
    return orderPlan(ctx, purpose.order);
  }

  const { version: id, licence } = purpose;
  const hasConsent = mayMakePart(ctx, id, ctx.acting);
  if (hasConsent) requireVerified(ctx, ctx.acting);
  else requireRole(ctx, ctx.acting, "maker");

  const version = requireAvailableVersion(ctx, id);
  check((licence === undefined) === (hasConsent || isLicenceFree(version)), "LICENCE_MISMATCH");

  const { priceSeq, currency, table } = version;
  const plan = { order: undefined, version: id, priceSeq, currency, table, licence };
  // Test units can never be sold, so they owe nothing.
  if (purpose.kind === "test") return { ...plan, kit: undefined, fee: Amount.of(0) };

  const kit = settings && findLiveKit(ctx, id, settings);
  check(kit === purpose.kit || isSameId(kit, purpose.kit), "KIT_MISMATCH");
  const fee = kit === undefined ? Amount.of(0) : ctx.require(kits, kit).fee;

  // J-1: the designer or the kit's author could otherwise raise the price after the maker has read it.
  const amount = addAmounts(royaltyPerUnit(table), fee);
  check(amount <= (purpose.maxPerUnit ?? amount), "TERMS_CHANGED", { amount, currency });
  return { ...plan, kit, fee };
}

/** Uses the prices fixed in the order, regardless of later changes to the version, kit or licence. */
export function orderPlan(ctx: Context, id: Id<"ordr">): Plan {
  const order = ctx.require(orders, id);
  const { version, priceSeq, currency, table, kit, fee } = order.terms;
  // J-1: an order can be accepted without a licence, but its jobs need one unless the design is licence-free.
  if (order.licence === undefined && !hasConsentForOrder(ctx, order)) {
    check(isLicenceFree(ctx.require(designVersions, version)), "LICENCE_MISMATCH");
  }
  return { order: id, version, priceSeq, currency, table, kit, fee, licence: order.licence };
}

/**
 * PT-3: a part's owner cannot stop its own order by withdrawing its consent. Any other buyer may be the maker's
 * accomplice, so its order needs a consent that is in force.
 */
export function hasConsentForOrder(
  ctx: Context,
  { terms: { version, maker, buyer }, committedAt }: Order,
): boolean {
  if (mayMakePart(ctx, version, maker)) return true;
  const withdrawnAt = ctx.get(partShares, { version, with: maker })?.withdrawnAt;
  const hadConsent = withdrawnAt !== undefined && committedAt !== undefined && committedAt <= withdrawnAt;
  return hadConsent && isSameId(ownerOfVersion(ctx, version), buyer);
}

/** Omitting a kit from the order does not avoid its fee, unless the price was fixed before the kit existed. */
function requireNoKitFeeOwed(ctx: Context, { terms, placedAt, committedAt }: Order, settings: Digest): void {
  const id = findLiveKit(ctx, terms.version, settings);
  if (id === undefined) return;

  // The author would owe the fee to itself, and R-3 may have kept its kit out of its bid.
  const { author, publishedAt } = ctx.require(kits, id);
  if (equalBytes(author, terms.maker)) return;

  // A bid or a firm offer fixes the price before the order is placed.
  const pricedAt = committedAt !== undefined && committedAt < placedAt ? committedAt : placedAt;
  check(publishedAt >= pricedAt, "KIT_MISMATCH");
}

export function requireJobSize(ctx: Context, version: Id<"vers">, type: Job["type"], quantity: number): void {
  // A part can be measured in milligrams.
  if (type === "stock" && ctx.require(designVersions, version).part !== undefined) return;
  const max = type === "stock" ? STOCK_PIECES_MAX : JOB_UNITS_MAX;
  check(quantity <= max, "QUANTITY_EXCEEDED", { max });
}

export function reserveLicence(
  ctx: Context,
  { licence, order }: Plan,
  request: QuotaRequest,
  job: Id<"job">,
  quantity: number,
): void {
  const covered = order === undefined ? 0 : jobOpened(ctx, order, job, quantity);
  if (licence === undefined) return;
  const record = ctx.require(licences, licence);
  requireActing(ctx, record.grantee);
  check(licenceCovers(record, request), "LICENCE_MISMATCH");
  if (quantity > covered) reserveQuota(ctx, licence, request, quantity - covered);
}

/** Every new job calls this, even if it has no lots, because it also fixes the bill (BM-7). */
export function reserveLots(ctx: Context, job: BillUse, lots: LotQuantities, deviation?: string): void {
  requireDistinct(lots.map((it) => bytesToKey(it.lot)));
  if (deviation === undefined) requireLotsInBill(ctx, job, lots);
  fixBill(ctx, job.version);
  for (const it of lots) reserveLot(ctx, { ...it, owner: ctx.acting });
  if (job.order !== undefined) for (const it of lots) requireFitForEscrow(ctx, { kind: "lot", id: it.lot });
}

/** Holds the royalties and kit fees of a stock job. They are paid as the units are made. */
export function holdRoyalties(
  ctx: Context,
  job: Id<"job">,
  plan: Plan,
  quantity: number,
): Id<"hold"> | undefined {
  const { currency, table, fee } = plan;
  return holdFor(ctx, job, currency, multiplyAmount(addAmounts(royaltyPerUnit(table), fee), quantity));
}
