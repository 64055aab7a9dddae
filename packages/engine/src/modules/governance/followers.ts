/** G-8: the proposals that admit and remove followers. */
import { equalBytes, type Id } from "@touchmark/core";
import { type Context, event } from "../../execution/module.ts";
import { check } from "../../execution/refusal.ts";
import { FOLLOWERS_MAX, followerRoster } from "../../records/governance.ts";
import { acct, keys, publicKey } from "../../records/identity.ts";
import { SINGLETON_KEY } from "../../store/keyspace.ts";
import { requireCandidate } from "../identity/guards.ts";

interface Follower {
  readonly participant: Id<"acct">;
  readonly key: Uint8Array;
}

const followerFields = { key: publicKey, participant: acct } as const;
export const followerAdded = event("follower.added", 1027, followerFields, "public");
export const followerRemoved = event("follower.removed", 1028, followerFields, "public");

export function addFollower(ctx: Context, { participant, key }: Follower): void {
  requireCandidate(ctx, participant);
  check(ctx.chain.isRegistrableKey("ed25519", key), "KEY_INVALID");
  // A validator's key may have been replaced because it was stolen.
  check(ctx.get(keys, key)?.kind !== "validator", "KEY_USED");
  const roster = ctx.get(followerRoster, SINGLETON_KEY) ?? [];
  check(!roster.some((it) => equalBytes(it.key, key)), "DUPLICATE");
  check(roster.length < FOLLOWERS_MAX, "TOO_MANY_OPEN");
  ctx.put(followerRoster, SINGLETON_KEY, [...roster, { participant, key }]);
  ctx.emit(followerAdded, { key, participant });
}

export function removeFollower(ctx: Context, key: Uint8Array): void {
  check(dropFollowers(ctx, "key", key), "NOT_FOUND");
}

/** Removes the followers whose field has this value. Returns false if there are none. */
export function dropFollowers(ctx: Context, field: keyof Follower, value: Uint8Array): boolean {
  const roster = ctx.get(followerRoster, SINGLETON_KEY) ?? [];
  const dropped = roster.filter((it) => equalBytes(it[field], value));
  if (dropped.length === 0) return false;
  const remaining = roster.filter((it) => !dropped.includes(it));
  if (remaining.length === 0) ctx.remove(followerRoster, SINGLETON_KEY);
  else ctx.put(followerRoster, SINGLETON_KEY, remaining);
  for (const it of dropped) ctx.emit(followerRemoved, it);
  return true;
}
