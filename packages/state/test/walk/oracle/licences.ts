/**
 * D-10 once more: how much of each licence is used up. Scrap costs nothing up to what the licence says, and a unit like any
 * other beyond; what test jobs make is counted apart, and set aside when they begin. What jobs and orders have reserved is
 * looked at by invariants.
 */

import type { Named } from "../../../src/engine/registry.ts";
import { jobs } from "../../../src/records/fabrication.ts";
import type { Grant } from "./book.ts";
import { show } from "./names.ts";
import { type Followed, found } from "./stakes.ts";

function number(value: unknown): bigint {
  return BigInt(String(value));
}

/** Scrap and tests aren't told; nobody takes any by itself. */
function grant({ deed, ops, faults }: Followed, event: Named): void {
  const id = show(event["licence"]);
  const at = ops.findIndex((_, i) => deed.idOf("licn", i) === id);
  const op = ops[at];
  if (op?.kind !== "licence.grant" && op?.kind !== "licence.take")
    faults.push(`licence ${id} comes of nothing`);
  const [scrapLeft, testLeft] =
    op?.kind === "licence.grant" ? [BigInt(op.scrap), BigInt(op.tests)] : [0n, 0n];
  deed.book.grants.set(id, { quota: number(event["quota"]), used: 0n, scrapLeft, testLeft });
}

/** What a job of this licence does to it. */
function used({ kind, ...event }: Named, isTest: boolean, before: Grant): Grant {
  const testLeft = (change: bigint) => (isTest ? before.testLeft + change : before.testLeft);
  switch (kind) {
    case "job.opened":
      return { ...before, testLeft: testLeft(-number(event["qty"])) };
    case "job.produced": {
      const [made, scrap] = [number(event["units"]), number(event["scrap"])];
      const beyond = scrap > before.scrapLeft ? scrap - before.scrapLeft : 0n;
      const scrapLeft = before.scrapLeft - (scrap - beyond);
      return {
        ...before,
        scrapLeft,
        testLeft: testLeft(-beyond),
        used: before.used + (isTest ? 0n : made + beyond),
      };
    }
    default:
      return before;
  }
}

export function followLicence(at: Followed, event: Named): void {
  if (event.kind === "licence.granted") grant(at, event);
  if (!event.kind.startsWith("job.")) return;
  const job = found(at.leaves.all(jobs), show(event["job"]));
  const id = job?.licence && show(job.licence);
  const before = at.deed.book.grants.get(id ?? "");
  if (job === undefined || id === undefined || before === undefined) return;
  const isTest = job.type === "test";
  const isOver = event.kind === "job.aborted" || event.kind === "job.completed";
  const back = isOver && isTest ? BigInt(job.qty) - number(event["made"]) : 0n;
  const after = used(event, isTest, before);
  at.deed.book.grants.set(id, { ...after, testLeft: after.testLeft + back });
}
