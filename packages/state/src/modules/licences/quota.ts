/**
 * Licence quota accounting. A job or order reserves quota first and later uses or releases it, so two jobs
 * never consume the same licensed unit. Reservations outlive the licence.
 */
import { equalBytes, type Id } from "@touchmark/core";
import type { Context } from "../../engine/module.ts";
import { check, refuse } from "../../engine/refusal.ts";
import type { RefusalCode } from "../../records/all.ts";
import type { Version } from "../../records/designs.ts";
import { type Licence, licences } from "../../records/licences.ts";

export const RESERVE_QUOTA_CODES: readonly RefusalCode[] = ["LICENCE_MISMATCH", "LICENCE_EXHAUSTED"];
/** Scrap can need more quota than was reserved. */
export const USE_QUOTA_CODES: readonly RefusalCode[] = ["LICENCE_EXHAUSTED"];

/** `machine` is absent when an order reserves quota, because no job exists yet. */
export interface QuotaRequest {
  readonly maker: Id<"acct">;
  readonly version: Id<"vers">;
  readonly machine?: Id<"mach"> | undefined;
  readonly order?: Id<"ordr"> | undefined;
  /** Test jobs draw on a separate allowance. */
  readonly test: boolean;
  /** the licence was validated with the winning bid, so a later revocation or expiry is ignored. */
  readonly isAward?: true | undefined;
}

export function isLicenceFree({ policy }: Pick<Version, "policy">): boolean {
  return policy === "open";
}

function quotaLeft({ quota, used, reserved }: Licence): number {
  return quota - used - reserved;
}

export function reserveQuota(ctx: Context, id: Id<"licn">, request: QuotaRequest, units: number): void {
  const licence = ctx.require(licences, id);
  check(equalBytes(licence.grantee, request.maker), "NOT_YOURS");
  if (request.isAward !== true) {
    check(licence.status === "ACTIVE", "WRONG_STATUS");
    check(ctx.now <= licence.until, "DEADLINE_PASSED");
  }
  check(licenceCovers(licence, request), "LICENCE_MISMATCH");
  const left = request.test ? licence.testLeft : quotaLeft(licence);
  if (units > left) refuse("LICENCE_EXHAUSTED", { left, units });
  if (request.test) ctx.put(licences, id, { ...licence, testLeft: licence.testLeft - units });
  else ctx.put(licences, id, { ...licence, reserved: licence.reserved + units });
}

/** A kit licence only carries a key, so it never covers a request. */
export function licenceCovers({ subject, version, machine, order }: Licence, request: QuotaRequest): boolean {
  return (
    subject.kind === "version" &&
    equalBytes(version, request.version) &&
    (machine === undefined || request.machine === undefined || equalBytes(machine, request.machine)) &&
    (order === undefined || (request.order !== undefined && equalBytes(order, request.order)))
  );
}

interface QuotaRelease {
  readonly units: number;
  readonly test: boolean;
}

/** Returns unused reserved quota. Never refuses, so it is safe in timers and for ended licences. */
export function releaseQuota(ctx: Context, id: Id<"licn">, { units, test }: QuotaRelease): void {
  const licence = ctx.require(licences, id);
  if (test) ctx.put(licences, id, { ...licence, testLeft: licence.testLeft + units });
  else ctx.put(licences, id, { ...licence, reserved: licence.reserved - units });
}

interface QuotaUsage {
  readonly made: number;
  readonly scrapped: number;
  readonly test: boolean;
}

/** Converts reserved quota to used quota. Scrap beyond `scrapLeft` is charged to unreserved quota. */
export function useQuota(ctx: Context, id: Id<"licn">, { made, scrapped, test }: QuotaUsage): void {
  const licence = ctx.require(licences, id);
  const freeScrap = Math.min(scrapped, licence.scrapLeft);
  const excessScrap = scrapped - freeScrap;
  const left = test ? licence.testLeft : quotaLeft(licence);
  if (excessScrap > left) refuse("LICENCE_EXHAUSTED", { left, units: excessScrap });
  const scrapLeft = licence.scrapLeft - freeScrap;
  if (test) ctx.put(licences, id, { ...licence, scrapLeft, testLeft: licence.testLeft - excessScrap });
  else {
    const used = licence.used + made + excessScrap;
    ctx.put(licences, id, { ...licence, scrapLeft, used, reserved: licence.reserved - made });
  }
}
