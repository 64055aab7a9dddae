/** Picks arbiters for cases in which the parties have not agreed on one (D-8, F-7). */

import { byteAt, equalBytes, Height, type Id } from "@touchmark/core";
import { blocks } from "../../engine/block-ring.ts";
import type { Context } from "../../engine/module.ts";
import { channelLink } from "../../records/channels.ts";
import { arbiterRoster } from "../../records/governance.ts";
import { hasRole, participants } from "../../records/identity.ts";
import { SINGLETON_KEY } from "../../store/keyspace.ts";
import { isIndependent } from "./guards.ts";

/** Roster entries examined per case. Bounds the execution cost. */
const ARBITER_CANDIDATES_MAX = 16;

/** The arbiters that are independent of all `sides`, from a roster position set by the previous block hash. */
export function drawArbiters(ctx: Context, sides: readonly Id<"acct">[]): readonly Id<"acct">[] {
  const roster = ctx.get(arbiterRoster, SINGLETON_KEY);
  if (roster === undefined) return [];
  const { hash } = ctx.get(blocks, Height.of(ctx.height - 1)) ?? { hash: ctx.cause };
  const first = byteAt(hash, 0) % roster.length;
  const drawn = [...roster.slice(first), ...roster.slice(0, first)].slice(0, ARBITER_CANDIDATES_MAX);
  return drawn.filter((id) => canArbitrate(ctx, id, sides));
}

export function canArbitrate(ctx: Context, id: Id<"acct">, sides: readonly Id<"acct">[]): boolean {
  const participant = ctx.require(participants, id);
  const isArbiter = participant.status === "VERIFIED" && hasRole(participant, "arbiter", ctx.now);
  return isArbiter && sides.every((side) => isIndependent(ctx, id, side, ctx.now));
}

/** H-16: in a channel, an arbiter may be its own backup, because three members have only one independent party. */
export function isOwnBackup(ctx: Context, arbiter: Id<"acct">, backupArbiter: Id<"acct">): boolean {
  return equalBytes(arbiter, backupArbiter) && ctx.get(channelLink, SINGLETON_KEY) !== undefined;
}
