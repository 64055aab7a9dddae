/** H-17: the members' balances in a closed channel, proven under one state root, decide the default payout. */
import { encode, equalBytes, Height, type Id, list, optional, type TupleOf, tuple } from "@touchmark/core";
import {
  balances,
  CHANNEL_ACCOUNTS_MAX,
  type ChainCertificate,
  type ChannelAnchor,
  chainCertificate,
  channelAnchors,
  channelId,
  channelLink,
  check,
  currencyCode,
  event,
  includesId,
  operation,
  refuse,
  SINGLETON_KEY,
  stateProof,
  withoutId,
} from "@touchmark/engine";
import { acceptsClaims, requireChannel } from "./guards.ts";
import { requireUnpaid } from "./payout.ts";
import { netOf } from "./pool.ts";
import { CertifiedState, PROOF_CODES } from "./proofs.ts";
import { type ChannelPool, channelInflows, channelParties, channelPools, netAmounts } from "./records.ts";

const poolFields = { channel: channelId, currency: currencyCode } as const;
const claimed = event("channel.claimed", 2043, { ...poolFields, height: Height.schema }, channelParties);

const provenFields = {
  link: tuple({ value: channelLink.value, proof: stateProof }),
  inflows: tuple({ value: optional(channelInflows.value), proof: stateProof }),
  /** One for each member in `link`, in the same order. */
  balances: list(tuple({ value: optional(balances.value), proof: stateProof }), 1, CHANNEL_ACCOUNTS_MAX),
} as const;

/** Each account's balance, plus the net deposits that the proven state has not counted. Held money is its payer's. */
export function moneyOwed(
  accounts: readonly Id<"acct">[],
  deposits: ChannelPool["deposits"],
  proven: TupleOf<typeof provenFields>,
): ChannelPool["deposits"] {
  return accounts.flatMap((account) => {
    const index = proven.link.value.members.findIndex((it) => equalBytes(it.account, account));
    const { free = 0, held = 0 } = proven.balances[index]?.value ?? {};
    const uncounted = netOf(deposits, account) - netOf(proven.inflows.value?.deposits ?? [], account);
    const net = Math.min(free + held + uncounted, Number.MAX_SAFE_INTEGER);
    return net > 0 ? [{ account, net }] : [];
  });
}

/**
 * P-2: a validator signs up to this many blocks above its last final one. Other members can complete the
 * certificates of those blocks, anchor one, and never send it to that validator.
 */
export const CLAIM_LAG_MAX = 4;

/**
 * H-20: the height that must be anchored before the replaced validator set can no longer certify a claim.
 * Undefined if it cannot now.
 */
export function anchorNeededForDeposits({ previousSet, height }: ChannelAnchor): number | undefined {
  if (previousSet === undefined) return undefined;
  const needed = previousSet.lastHeight + CLAIM_LAG_MAX + 1;
  return height < needed ? needed : undefined;
}

function isSameAmounts(a: ChannelPool["deposits"], b: ChannelPool["deposits"]): boolean {
  return equalBytes(encode(netAmounts, a), encode(netAmounts, b));
}

/** A member may have no certificate of the anchored set, if the channel halted when that set took over. */
function signersOf({ previousSet, ...current }: ChannelAnchor, certificate: ChainCertificate) {
  const isBeforeChange =
    previousSet !== undefined &&
    certificate.epoch < current.epoch &&
    certificate.height <= previousSet.lastHeight;
  return isBeforeChange ? previousSet : current;
}

export const claim = operation({
  name: "channel.claim",
  number: 2042,
  fields: { ...poolFields, certificate: chainCertificate, ...provenFields },
  who: "A current or former member of the closed channel, on the main chain",
  rights: { staff: [], session: "scoped", essential: true },
  description:
    "Prove every member's balance in one currency, at most four blocks before the anchored one, or at any later block. Without an agreement or a ruling, the pool is divided by the latest balances proven. A channel that has forked has no claims.",
  codes: ["MAIN_CHAIN_ONLY", "NOT_A_MEMBER", "ANCHOR_NOT_NEW", ...PROOF_CODES],
  events: [claimed],
  alwaysAllowed: true,
  objects: ({ channel }) => [channel],
  run(ctx, { channel: id, currency, certificate, ...proven }) {
    const channel = requireChannel(ctx, id);
    check(includesId(channel.accounts, ctx.acting), "NOT_A_MEMBER");
    requireUnpaid(ctx, channel);
    check(acceptsClaims(channel), "WRONG_STATUS", { reason: "the channel has forked" });
    const key = { channel: id, currency };
    const pool = ctx.require(channelPools, key);

    const anchor = ctx.require(channelAnchors, id);
    const state = new CertifiedState(ctx, id, certificate, signersOf(anchor, certificate));

    const { height } = certificate;
    const heightMin = pool.claim?.height ?? anchor.height - CLAIM_LAG_MAX;
    const anchoredHeight = pool.claim?.height ?? anchor.height;
    check(height >= heightMin, "ANCHOR_NOT_NEW", { height, anchoredHeight });

    state.requireEntry(channelLink, SINGLETON_KEY, proven.link.value, proven.link.proof);
    state.requireEntry(channelInflows, key, proven.inflows.value, proven.inflows.proof);
    for (const [index, { participant }] of proven.link.value.members.entries()) {
      const { value, proof } = proven.balances[index] ?? refuse("STATE_PROOF_INVALID");
      state.requireEntry(balances, { account: participant, currency }, value, proof);
    }

    const owed = moneyOwed(channel.accounts, pool.deposits, proven);
    // The inbox asks every member that is not listed to claim, so each one learns of changed amounts.
    const agreeing = pool.claim !== undefined && isSameAmounts(pool.claim.owed, owed) ? pool.claim.by : [];
    const by = [...withoutId(agreeing, ctx.acting), ctx.acting];
    ctx.put(channelPools, key, { ...pool, claim: { height, owed, by } });
    ctx.emit(claimed, { ...key, height });
  },
});
