/** an order for an unlisted part licenses its maker from acceptance until the order ends. */
import type { Id } from "@touchmark/core";
import { type Context, fromNow } from "@touchmark/engine";
import { isUnlisted } from "../../../records/designs.ts";
import { licences } from "../../../records/licences.ts";
import { ORDER_UNITS_MAX, type Order } from "../../../records/orders.ts";
import { addLicence, revokeLicence } from "../../designs/licences/module.ts";
import { revealPart } from "../../files/unlisted-parts.ts";

export function isPartOrder(ctx: Context, { purchase, terms }: Order): boolean {
  return purchase !== undefined && isUnlisted(ctx, terms.version);
}

export function grantPartLicence(ctx: Context, order: Id<"ordr">, { terms }: Order): Id<"licn"> {
  const { version, buyer, maker, quantity } = terms;
  revealPart(ctx, terms);
  return addLicence(ctx, {
    subject: { kind: "version", id: version },
    version,
    grantor: buyer,
    grantee: maker,
    taken: true,
    machine: undefined,
    order,
    // Scrap avoids no royalty here, so it must not use up the quota.
    quota: quantity,
    scrapLeft: ORDER_UNITS_MAX,
    testLeft: 0,
    // Amendments and outages move the order's deadlines, so `endPartLicence` ends the licence instead.
    until: fromNow(ctx, "deadlineMax"),
  });
}

/** Nobody can grant the maker another licence, so this one grows when a scrapped unit must be made again. */
export function raisePartQuota(ctx: Context, order: Order): void {
  if (order.licence === undefined || !isPartOrder(ctx, order)) return;
  const licence = ctx.require(licences, order.licence);
  ctx.put(licences, order.licence, { ...licence, quota: licence.quota + 1 });
}

export function endPartLicence(ctx: Context, order: Order): void {
  if (order.licence === undefined || !isPartOrder(ctx, order)) return;
  const licence = ctx.require(licences, order.licence);
  if (licence.status === "ACTIVE") revokeLicence(ctx, order.licence, licence, licence.grantor);
}
