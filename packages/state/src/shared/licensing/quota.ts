/**
 * The quota of licences: how many units of a version the licence's grantee may still make. It has nothing to do with
 * the quota that limits a sender's transactions.
 *
 * Quota is first reserved, when a maker commits to units, and later used or released. A firm offer, an order or a job
 * holds each reservation. When a job opens for an order, it takes its quota over from the order, and the licence's
 * counters do not change.
 *
 *   unreserved --reserveQuota--> reserved --useQuota--> used
 *   unreserved <--releaseQuota---+
 *
 * Two allowances are separate from the quota. Test jobs draw on `testLeft`. Scrap draws on `scrapLeft`, and beyond
 * that on unreserved quota or, in a test job, on `testLeft`.
 *
 * These must stay true:
 *
 * - used + reserved ≤ quota, so two jobs never consume the same licensed unit.
 * - The licence stores only the total of its reservations. Each holder must remember its own part, and use or release
 *   it exactly once. A missed release locks quota for good, and a double release frees another holder's quota.
 * - Reservations outlive the licence: using and releasing quota ignore its status. A licensor could otherwise revoke
 *   it and make a maker default on an order. After a design's sale, `recordProduction` applies a stricter rule (D-10).
 */
import { equalBytes, type Id } from "@touchmark/core";
import { type Context, check, type RefusalCode, refuse } from "@touchmark/engine";
import { designs, designVersions, type Version } from "../../records/designs.ts";
import { kits } from "../../records/kits.ts";
import { type Licence, licences } from "../../records/licences.ts";

export const RESERVE_QUOTA_CODES: readonly RefusalCode[] = ["LICENCE_MISMATCH", "LICENCE_EXHAUSTED"];
/** Using quota can fail, because scrap is not reserved in advance. */
export const USE_QUOTA_CODES: readonly RefusalCode[] = ["LICENCE_EXHAUSTED"];

/** `machine` is absent when an order reserves quota, because no job exists yet. */
export interface QuotaRequest {
  readonly maker: Id<"acct">;
  readonly version: Id<"vers">;
  readonly machine?: Id<"mach"> | undefined;
  readonly order?: Id<"ordr"> | undefined;
  /** Test jobs use the licence's `testLeft` allowance instead of its quota. */
  readonly test: boolean;
  /** true for an RFQ's winning bid. Its licence may have ended after bidding, unless it was stopped. */
  readonly isAward?: true | undefined;
}

export function isLicenceFree({ policy }: Pick<Version, "policy">): boolean {
  return policy === "open";
}

function quotaLeft({ quota, used, reserved }: Licence): number {
  return quota - used - reserved;
}

/** The current licensor. It differs from the grantor if the design has been sold. */
export function licensorOf(ctx: Context, { subject }: Pick<Licence, "subject">): Id<"acct"> {
  if (subject.kind === "kit") return ctx.require(kits, subject.id).author;
  return ctx.require(designs, ctx.require(designVersions, subject.id).design).owner;
}

/** D-10: the owner that stopped the licence. A grantor that owns the design again is bound again. */
export function stoppingOwner(ctx: Context, licence: Licence): Id<"acct"> | undefined {
  if (licence.stoppedBy === undefined) return undefined;
  return equalBytes(licensorOf(ctx, licence), licence.grantor) ? undefined : licence.stoppedBy;
}

export function reserveQuota(ctx: Context, id: Id<"licn">, request: QuotaRequest, units: number): void {
  const licence = ctx.require(licences, id);
  check(equalBytes(licence.grantee, request.maker), "NOT_YOURS");
  if (request.isAward !== true) {
    check(licence.status === "ACTIVE", "WRONG_STATUS", { expected: "ACTIVE" });
    check(ctx.now <= licence.until, "DEADLINE_PASSED");
  }
  check(licenceCovers(licence, request), "LICENCE_MISMATCH");

  const left = request.test ? licence.testLeft : quotaLeft(licence);
  // L-38: a buyer reserves quota by approving an amendment, and must not learn how much the maker has left.
  const isGrantee = ctx.via !== "timer" && equalBytes(ctx.acting, licence.grantee);
  if (units > left) refuse("LICENCE_EXHAUSTED", isGrantee ? { left, units } : { units });
  check(stoppingOwner(ctx, licence) === undefined, "WRONG_STATUS", {
    reason: "the design's new owner stopped the licence, so get a new one",
  });

  if (request.test) ctx.put(licences, id, { ...licence, testLeft: licence.testLeft - units });
  else ctx.put(licences, id, { ...licence, reserved: licence.reserved + units });
}

/** A kit licence only gives access to files, so it never covers a request. */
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
