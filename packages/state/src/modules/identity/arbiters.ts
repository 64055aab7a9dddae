/** Checks on the arbiters of a case. */

import { equalBytes, type Id } from "@touchmark/core";
import type { Context } from "../../engine/module.ts";
import { channelLink } from "../../records/channels.ts";
import { hasRole, participants } from "../../records/identity.ts";
import { SINGLETON_KEY } from "../../store/keyspace.ts";
import { isIndependent } from "./guards.ts";

export function canArbitrate(ctx: Context, id: Id<"acct">, sides: readonly Id<"acct">[]): boolean {
  const participant = ctx.require(participants, id);
  const isArbiter = participant.status === "VERIFIED" && hasRole(participant, "arbiter", ctx.now);
  return isArbiter && sides.every((side) => isIndependent(ctx, id, side, ctx.now));
}

/** H-16: in a channel, an arbiter may be its own backup, because three members have only one independent party. */
export function isOwnBackup(ctx: Context, arbiter: Id<"acct">, backupArbiter: Id<"acct">): boolean {
  return equalBytes(arbiter, backupArbiter) && ctx.get(channelLink, SINGLETON_KEY) !== undefined;
}
