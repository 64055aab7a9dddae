/** BM-1: a version's bill of materials. It is fixed at registration, so an order always knows what it requires. */
import { bytesToKey, type Id } from "@touchmark/core";
import { requireDistinct } from "../../engine/checks.ts";
import type { Context } from "../../engine/module.ts";
import { check } from "../../engine/refusal.ts";
import { BILL_PARTS_MAX, BILL_VERSIONS_MAX, type BillLines, bills } from "../../records/bills.ts";
import { designVersions } from "../../records/designs.ts";
import { ASSEMBLY_DEPTH_MAX } from "../../records/units.ts";

function requireAtMost(limit: string, count: number, max: number): void {
  check(count <= max, "BILL_TOO_LARGE", { limit, max });
}

/**
 * A bill that no unit could meet would cost a maker its bond, so the limits are those of `unit.install`. Call
 * this before the version is stored: every part is then older than its assembly, which rules out cycles.
 */
export function addBill(ctx: Context, id: Id<"vers">, lines: BillLines): void {
  requireDistinct(lines.map((it) => bytesToKey(it.version)));
  requireAtMost(
    "parts",
    lines.reduce((sum, it) => sum + it.qty, 0),
    BILL_PARTS_MAX,
  );
  const nested = lines.flatMap((it) => ctx.get(bills, it.version) ?? []);
  const height = 1 + Math.max(0, ...nested.map((it) => it.height));
  requireAtMost("levels", height, ASSEMBLY_DEPTH_MAX);
  // The map keeps the order of the lines, which comes from the operation.
  const ids = new Map(
    [...lines, ...nested.flatMap((it) => it.versions)].map((it) => [bytesToKey(it.version), it.version]),
  );
  requireAtMost("versions", ids.size, BILL_VERSIONS_MAX);
  const versions = [...ids.values()].map((version) => {
    const { status, priceSeq } = ctx.require(designVersions, version);
    check(status !== "RETIRED", "WRONG_STATUS", { reason: "a part of the bill is retired" });
    check(status !== "UNLISTED", "WRONG_STATUS", { reason: "a part of the bill is unlisted" });
    return { version, priceSeq };
  });
  ctx.put(bills, id, { lines, height, versions });
}
