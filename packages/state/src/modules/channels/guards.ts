/** Checks on a channel and its members. */
import { equalBytes, type Id } from "@touchmark/core";
import {
  type ChannelLink,
  type Context,
  channelAnchors,
  channelLink,
  check,
  isSameId,
  refuse,
  SINGLETON_KEY,
} from "@touchmark/engine";
import { type Channel, channels } from "./records.ts";

/** Undefined on the main chain. */
function linkOf(ctx: Context): ChannelLink | undefined {
  return ctx.get(channelLink, SINGLETON_KEY);
}

export function requireLink(ctx: Context): ChannelLink {
  return linkOf(ctx) ?? refuse("CHANNEL_ONLY");
}

export function requireMainChain(ctx: Context): void {
  check(linkOf(ctx) === undefined, "MAIN_CHAIN_ONLY");
}

export function requireChannel(ctx: Context, id: Id<"chan">): Channel {
  requireMainChain(ctx);
  return ctx.require(channels, id);
}

/** Refuses unless the main chain accepts the channel's certificates. The closing timer may not have run yet. */
export function requireLive(ctx: Context, id: Id<"chan">): Channel {
  const channel = requireChannel(ctx, id);
  const isInGrace = channel.closesAt !== undefined && ctx.now <= channel.closesAt;
  check(channel.status === "OPEN" || isInGrace, "WRONG_STATUS", { reason: "the channel is not open" });
  return channel;
}

/** H-17: the certificates of a channel that has forked prove nothing. */
export function acceptsClaims({ status, closure }: Channel): boolean {
  return status === "CLOSED" && closure?.reason !== "fork";
}

/** The record that describes the channel on the chain that runs the operation. */
export type Side =
  | { readonly kind: "main"; readonly channel: Channel }
  | { readonly kind: "channel"; readonly link: ChannelLink };

/** For the operations that run on both chains. */
export function requireSide(ctx: Context, id: Id<"chan">): Side {
  const link = linkOf(ctx);
  if (link === undefined) return { kind: "main", channel: requireLive(ctx, id) };
  check(equalBytes(link.id, id), "NOT_FOUND", { record: channels.name });
  return { kind: "channel", link };
}

export function requireMember(ctx: Context, { members }: Channel): void {
  check(
    members.some((it) => isSameId(it.account, ctx.acting)),
    "NOT_A_MEMBER",
  );
}

/** H-3: a validator that no account has claimed stands for a member that cannot approve. */
export function isUnanimous(
  ctx: Context,
  id: Id<"chan">,
  { members }: Channel,
  approves: (account: Id<"acct">) => boolean,
): boolean {
  const { validators } = ctx.require(channelAnchors, id);
  return members.length >= validators.length && members.every((it) => approves(it.account));
}
