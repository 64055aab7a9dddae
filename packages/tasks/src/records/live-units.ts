import { shortId } from "@touchmark/client/text";
import type { Id } from "@touchmark/core";
import { type Unit, units } from "@touchmark/state";
import type { WorkflowClient } from "../runtime/client.ts";
import { requireStatus } from "./checks.ts";

/** The unit, which must be paid for and not installed in another. */
export async function requireLive(client: WorkflowClient, id: Id<"unit">): Promise<Unit> {
  const unit = await client.require(units, id);
  const advice = {
    MADE: "Its order must settle first. If the order failed, its maker can run `touchmark unit regularise`.",
    INSTALLED: `Take it out of its assembly with \`touchmark unit remove ${shortId("unit", id)}\`.`,
  };
  const fix = unit.status === "MADE" || unit.status === "INSTALLED" ? advice[unit.status] : "";
  requireStatus(unit.serial, unit.status, ["LIVE"], fix);
  return unit;
}
