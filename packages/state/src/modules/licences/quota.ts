/**
 * How much of a version somebody may still make. A job or an order first reserves, then uses what it reserved or gives
 * it back; so two jobs never make the same licensed unit. What is reserved survives the licence's end.
 */
import { equalBytes, type Id } from "@touchmark/core";
import type { RefusalCode } from "../../engine/codes.ts";
import type { Context } from "../../engine/module.ts";
import { check, refuse } from "../../engine/refusal.ts";
import type { Version } from "../designs/records.ts";
import { type Licence, licences } from "./records.ts";

/** What `reserveQuota` refuses with, beside the common ones. */
export const RESERVE_QUOTA_CODES: readonly RefusalCode[] = ["LICENCE_DIFFERS", "LICENCE_USED_UP"];
/** What `useQuota` refuses with: scrap may need more than was reserved. */
export const USE_QUOTA_CODES: readonly RefusalCode[] = ["LICENCE_USED_UP"];

/** Who wants to make what. An order reserves before anybody knows on which machine. */
export interface Maker {
  readonly maker: Id<"acct">;
  readonly version: Id<"vers">;
  readonly machine?: Id<"mach"> | undefined;
  readonly order?: Id<"ordr"> | undefined;
  /** Of what test jobs may make, which is counted apart. */
  readonly test: boolean;
  /** its licence was judged with the bid that has won: whoever ended it since has taken nothing back. */
  readonly isAward?: true | undefined;
}

/** Whether anybody may make it without a licence. */
export function isOpenToAll({ policy }: Pick<Version, "policy">): boolean {
  return policy === "open";
}

/** Units that are neither used nor reserved. */
function quotaLeft({ quota, used, reserved }: Licence): number {
  return quota - used - reserved;
}

export function reserveQuota(ctx: Context, id: Id<"licn">, who: Maker, units: number): void {
  const licence = ctx.need(licences, id);
  check(equalBytes(licence.grantee, who.maker), "NOT_YOURS");
  if (who.isAward !== true) {
    check(licence.status === "ACTIVE", "WRONG_STATUS");
    check(ctx.now <= licence.until, "DEADLINE_PASSED");
  }
  check(isCovered(licence, who), "LICENCE_DIFFERS");
  const left = who.test ? licence.testLeft : quotaLeft(licence);
  if (units > left) refuse("LICENCE_USED_UP", { left, units });
  if (who.test) ctx.put(licences, id, { ...licence, testLeft: licence.testLeft - units });
  else ctx.put(licences, id, { ...licence, reserved: licence.reserved + units });
}

/**
 * Whether the licence is for this: a job of an order whose quota was reserved before asks this for its machine. A
 * kit's licence carries the key to its settings, and gives no right to make the version.
 */
export function isCovered({ subject, version, machine, order }: Licence, who: Maker): boolean {
  return (
    subject.kind === "version" &&
    equalBytes(version, who.version) &&
    (machine === undefined || who.machine === undefined || equalBytes(machine, who.machine)) &&
    (order === undefined || (who.order !== undefined && equalBytes(order, who.order)))
  );
}

interface Given {
  readonly units: number;
  readonly test: boolean;
}

/** What was reserved and isn't needed: also of a licence that is over, and also in a timer. */
export function releaseQuota(ctx: Context, id: Id<"licn">, { units, test }: Given): void {
  const licence = ctx.need(licences, id);
  if (test) ctx.put(licences, id, { ...licence, testLeft: licence.testLeft + units });
  else ctx.put(licences, id, { ...licence, reserved: licence.reserved - units });
}

interface Made {
  readonly made: number;
  readonly scrapped: number;
  readonly test: boolean;
}

/**
 * Of what was reserved, so many were made. Scrap costs nothing up to scrapLeft; beyond that each piece is a copy like
 * any other, and takes of what nobody has reserved.
 */
export function useQuota(ctx: Context, id: Id<"licn">, { made, scrapped, test }: Made): void {
  const licence = ctx.need(licences, id);
  const free = Math.min(scrapped, licence.scrapLeft);
  const beyond = scrapped - free;
  const left = test ? licence.testLeft : quotaLeft(licence);
  if (beyond > left) refuse("LICENCE_USED_UP", { left, units: beyond });
  const scrapLeft = licence.scrapLeft - free;
  if (test) ctx.put(licences, id, { ...licence, scrapLeft, testLeft: licence.testLeft - beyond });
  else {
    const used = licence.used + made + beyond;
    ctx.put(licences, id, { ...licence, scrapLeft, used, reserved: licence.reserved - made });
  }
}
