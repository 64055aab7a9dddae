/** H-7: the money that the main chain holds for a channel. */
import { Amount, equalBytes, type Id } from "@touchmark/core";
import { addAmounts, type Context, check, type StateView } from "@touchmark/engine";
import { type ChannelPool, channelPools } from "./records.ts";

const EMPTY_POOL: ChannelPool = { amount: Amount.of(0), deposits: [] };

interface PoolKey {
  readonly channel: Id<"chan">;
  readonly currency: string;
}

export function poolOf(state: StateView, key: PoolKey): ChannelPool {
  return state.get(channelPools, key) ?? EMPTY_POOL;
}

export function netOf(deposits: ChannelPool["deposits"], account: Id<"acct">): number {
  return deposits.find((it) => equalBytes(it.account, account))?.net ?? 0;
}

/** Adds a member's money to the pool or, if `change` is negative, takes it out. The caller moves the balance. */
export function changePool(
  ctx: Context,
  space: typeof channelPools,
  key: PoolKey,
  account: Id<"acct">,
  change: number,
): void {
  const { amount, deposits } = ctx.get(space, key) ?? EMPTY_POOL;
  // The pool is not in the details, because any participant can relay a transfer and read them (L-38).
  check(amount + change >= 0, "POOL_EXCEEDED");
  const net = netOf(deposits, account) + change;
  check(Number.isSafeInteger(net), "OVERFLOW");
  const others = deposits.filter((it) => !equalBytes(it.account, account));
  const after = net === 0 ? others : [...others, { account, net }];
  if (after.length === 0) ctx.remove(space, key);
  else ctx.put(space, key, { amount: addAmounts(amount, change), deposits: after });
}
