/** RW-3: the ledger records that prove each kind of work, and the conditions that a programme sets on them. */
import { equalBytes, type Id, type Nanos } from "@touchmark/core";
import { type Context, check, includesId, isSameId, refuse } from "@touchmark/engine";
import { designVersions } from "../../records/designs.ts";
import { jobs } from "../../records/fabrication.ts";
import { firstKits, kits } from "../../records/kits.ts";
import { services } from "../../records/meters.ts";
import { jobPeriods } from "../../records/recalls.ts";
import { unitConditions } from "../../records/remanufacture.ts";
import { units } from "../../records/units.ts";
import type { Reward, RewardWork } from "./records.ts";

interface ClaimedWork {
  readonly work: RewardWork;
  /** For a repair, the service record that proves it. Without one, the unit's condition must show the repair. */
  readonly service: Id<"srvc"> | undefined;
}

/** Who did a piece of work, and when. */
interface Recorded {
  readonly by: Id<"acct">;
  readonly at: Nanos;
}

function requireEligible(condition: boolean, reason: string): void {
  check(condition, "WORK_NOT_ELIGIBLE", { reason });
}

/** The newest of the records that name the acting participant. */
function latestOwn(ctx: Context, ...records: readonly (Recorded | undefined)[]): Nanos {
  const times = records.flatMap((it) => (it !== undefined && equalBytes(it.by, ctx.acting) ? [it.at] : []));
  return times.length === 0 ? refuse("WORK_NOT_RECORDED") : times.reduce((a, b) => (a > b ? a : b));
}

function producedAt(ctx: Context, { regions }: Reward, id: Id<"unit">): Nanos {
  const { job, maker, status, quality } = ctx.require(units, id);
  // L-38: this comes first, so that only the maker learns anything about the job.
  check(equalBytes(maker, ctx.acting), "WORK_NOT_RECORDED");
  // A test unit or an unpaid one never has these statuses.
  requireEligible(status === "LIVE" || status === "INSTALLED", "the unit is not in service");
  requireEligible(quality !== "FAIL", "the unit failed inspection");
  const { region = "" } = ctx.require(jobs, job);
  const isLocal = regions.some((it) => region === it || region.startsWith(`${it}-`));
  requireEligible(isLocal, "the unit was not made in one of the programme's regions");
  return ctx.require(jobPeriods, job).from;
}

function kitPublishedAt(ctx: Context, id: Id<"kit">): Nanos {
  const { author, version, machineModel, publishedAt } = ctx.require(kits, id);
  check(equalBytes(author, ctx.acting), "WORK_NOT_RECORDED");
  const isFirst = isSameId(ctx.get(firstKits, { version, machineModel }), id);
  requireEligible(isFirst, "the kit is not the first for its design version and machine model");
  return publishedAt;
}

function repairedAt(ctx: Context, id: Id<"unit">, service: Id<"srvc"> | undefined): Nanos {
  if (service === undefined) {
    const condition = ctx.get(unitConditions, id);
    return latestOwn(ctx, condition?.repaired, condition?.reconditioned);
  }
  const { unit, work, organisation, at } = ctx.require(services, service);
  const isRepair = equalBytes(unit, id) && (work === "repair" || work === "overhaul");
  return latestOwn(ctx, isRepair ? { by: organisation, at } : undefined);
}

function workDoneAt(ctx: Context, reward: Reward, { work, service }: ClaimedWork): Nanos {
  switch (work.kind) {
    case "production":
      return producedAt(ctx, reward, work.id);
    case "kit":
      return kitPublishedAt(ctx, work.id);
    case "repair":
      return repairedAt(ctx, work.id, service);
    case "remanufacture":
      return latestOwn(ctx, ctx.get(unitConditions, work.id)?.remanufactured);
    case "recycling":
      return latestOwn(ctx, ctx.get(unitConditions, work.id)?.recycled);
  }
}

/** Requires that the acting participant did the work and that the programme rewards it. Returns the rate. */
export function requireEligibleWork(ctx: Context, reward: Reward, claimed: ClaimedWork) {
  const { work, service } = claimed;
  const rate = reward.rates.find((it) => it.activity === work.kind);
  if (rate === undefined) {
    return refuse("WORK_NOT_ELIGIBLE", { reason: `the programme has no rate for ${work.kind}` });
  }
  requireEligible(service === undefined || work.kind === "repair", "a service record proves only a repair");
  const { version } = work.kind === "kit" ? ctx.require(kits, work.id) : ctx.require(units, work.id);
  const { design } = ctx.require(designVersions, version);
  const isListed = reward.designs.length === 0 || includesId(reward.designs, design);
  requireEligible(isListed, "the design is not one of the programme's designs");
  const isRecent = workDoneAt(ctx, reward, claimed) >= reward.openedAt;
  requireEligible(isRecent, "the work was done before the programme opened");
  return rate.amount;
}
