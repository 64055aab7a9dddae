import type { Nanos } from "@touchmark/core";
import { acceptsClaims, type Channel } from "@touchmark/state";
import type { NextStep } from "../declaration/next-step.ts";

type ChannelStep = NextStep<"members" | "arbiter", "anchor" | "settle" | "rule">;

/** The last step of a closed channel. The members need it in advance, and can still agree during it. */
export function channelRulingStep(channel: Channel): ChannelStep | undefined {
  const { status, closure } = channel;
  if (status !== "CLOSED" || closure === undefined) return undefined;

  const basis = acceptsClaims(channel) ? "any claimed balances, or else by net deposits" : "net deposits";
  const otherwise = `The pool is divided by ${basis}.`;
  return { by: "arbiter", action: "rule", until: closure.ruleBy, otherwise };
}

/** Defined from the request for a channel's closure until its pool is paid out. No other step has a deadline. */
export function nextChannelStep(channel: Channel, now: Nanos): ChannelStep | undefined {
  const { status, closesAt, closure } = channel;
  if (status === "CLOSING" && closesAt !== undefined) {
    return { by: "members", action: "anchor", until: closesAt, otherwise: "The channel closes." };
  }

  if (status === "CLOSED" && closure !== undefined && now <= closure.agreeBy) {
    const otherwise = "The arbiter can divide the pool.";
    return { by: "members", action: "settle", until: closure.agreeBy, otherwise };
  }
  return channelRulingStep(channel);
}
