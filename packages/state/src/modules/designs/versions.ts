/** Versions as other machines ask for them. */
import type { Id } from "@touchmark/core";
import type { Context } from "../../engine/module.ts";
import { check } from "../../engine/refusal.ts";
import type { StateView } from "../../store/keyspace.ts";
import { contests, designVersions, type Version } from "./records.ts";

/** Whether it can be ordered and made. A contest stops neither, but brings nothing back that was RETIRED. */
export function isWorkable(state: StateView, id: Id<"vers">, { status }: Version): boolean {
  if (status === "CONTESTED") return state.get(contests, id)?.wasLive === true;
  return status === "LIVE";
}

/** The version, which can be ordered and made; else WRONG_STATUS. */
export function needWorkable(ctx: Context, id: Id<"vers">): Version {
  const version = ctx.need(designVersions, id);
  check(isWorkable(ctx, id, version), "WRONG_STATUS");
  return version;
}
