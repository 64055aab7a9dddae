/** RC-3: verifies one link of a recall. The node and the light client apply the same rules. */
import { equalBytes, type Id } from "@touchmark/core";
import { includesId, isSameId } from "../../engine/checks.ts";
import type { Context } from "../../engine/module.ts";
import { jobs } from "../../records/fabrication.ts";
import { lots } from "../../records/materials.ts";
import {
  type JobPeriod,
  jobPeriods,
  type Recall,
  type RecallLink,
  type RecallSubject,
} from "../../records/recalls.ts";
import { units } from "../../records/units.ts";
import { hasReachedUnit, isMarked } from "../unit-lifecycle/recalls.ts";

export function targetOfLink(link: RecallLink): RecallSubject {
  return link.kind === "lotToLot" || link.kind === "unitToLot"
    ? { kind: "lot", id: link.to }
    : { kind: "job", id: link.to };
}

/** A job that has not started has no period. No recall covers it, because a recall is for a past period. */
export function machineRecallCovers(
  { source, issuer, as }: Recall,
  job: { readonly machine: Id<"mach"> | undefined; readonly maker: Id<"acct"> },
  period: JobPeriod | undefined,
): boolean {
  if (source.kind !== "machine" || !isSameId(source.id, job.machine)) return false;
  // Buying a used machine gives no right to recall what its previous owner made.
  if (as === "producer" && !equalBytes(issuer, job.maker)) return false;
  return period !== undefined && period.to >= source.from && period.from <= source.to;
}

export function isValidLink(ctx: Context, id: Id<"rcll">, recall: Recall, link: RecallLink): boolean {
  switch (link.kind) {
    case "lotToLot": {
      const { parents } = ctx.require(lots, link.to);
      return includesId(parents, link.from) && isMarked(ctx, id, { kind: "lot", id: link.from });
    }
    case "lotToJob": {
      const used = ctx.require(jobs, link.to).lots.map((it) => it.lot);
      return includesId(used, link.from) && isMarked(ctx, id, { kind: "lot", id: link.from });
    }
    case "machineToJob": {
      const job = ctx.require(jobs, link.to);
      const isCovered = machineRecallCovers(recall, job, ctx.get(jobPeriods, link.to));
      return isCovered && isSameId(job.machine, link.from);
    }
    case "unitToLot":
      ctx.require(units, link.from);
      return (
        isSameId(ctx.require(lots, link.to).recycledFrom, link.from) && hasReachedUnit(ctx, id, link.from)
      );
  }
}
