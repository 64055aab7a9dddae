/** H-2, H-3: a channel's registration and its members, on the main chain. */
import {
  binary,
  concatBytes,
  DAY,
  type Digest,
  Epoch,
  equalBytes,
  type Id,
  SIGNATURE_BYTES,
} from "@touchmark/core";
import {
  acct,
  addDependent,
  arbiterRoster,
  CHANNEL_ACCOUNTS_MAX,
  type ChainHasher,
  type ChannelRegistration,
  type Context,
  chainDigest,
  chainIdOf,
  chainName,
  channelAnchors,
  channelId,
  channelIdOf,
  channelRegistration,
  check,
  currencies,
  event,
  firstAnchor,
  includesId,
  isAscending,
  operation,
  participants,
  publicKey,
  removeDependent,
  requireImpartial,
  requireVerified,
  SINGLETON_KEY,
} from "@touchmark/engine";
import { requireChannel, requireLive, requireMainChain } from "./guards.ts";
import { type Channel, channels, channelValidators } from "./records.ts";

/** Limits how long a member's money can be locked in a channel that has stopped. */
export const ANCHOR_TIMEOUT_MAX = 90n * DAY;

const memberFields = { channel: channelId, account: acct } as const;
const registered = event(
  "channel.registered",
  2000,
  { channel: channelId, name: chainName, by: acct },
  "public",
);
const joined = event("channel.joined", 2001, { ...memberFields, validator: publicKey }, "public");
const opened = event("channel.opened", 2002, { channel: channelId }, "public");
const memberAdded = event("channel.memberAdded", 2003, memberFields, "public");
const memberRemoved = event("channel.memberRemoved", 2004, memberFields, "public");
export const MEMBER_EVENTS = [memberAdded, memberRemoved] as const;

function requireValidTerms(ctx: Context, terms: ChannelRegistration): void {
  const requireTerm = (condition: boolean, reason: string) =>
    check(condition, "CHANNEL_TERMS_INVALID", { reason });
  requireTerm(chainIdOf(terms.name, terms.genesis) !== ctx.chain.chainId, "the genesis is the main chain's");
  requireTerm(isAscending(terms.validators), "the validator keys are not in ascending order");
  const roster = ctx.get(arbiterRoster, SINGLETON_KEY) ?? [];
  requireTerm(includesId(roster, terms.arbiter), "the arbiter is not on the list of arbiters");
  requireTerm(terms.anchorTimeout >= ctx.parameter("anchorTimeoutMin"), "the anchor timeout is too short");
  requireTerm(terms.anchorTimeout <= ANCHOR_TIMEOUT_MAX, "the anchor timeout is longer than 90 days");
  const codes = terms.currencies.map((it) => it.code);
  requireTerm(new Set(codes).size === codes.length, "a currency is listed twice");
  for (const { code, decimals } of terms.currencies) {
    requireTerm(ctx.require(currencies, code).decimals === decimals, `${code} has other decimals`);
  }
}

export const register = operation({
  name: "channel.register",
  number: 2000,
  fields: { registration: channelRegistration },
  who: "A verified participant, on the main chain",
  rights: { staff: [], session: "never", essential: false },
  description:
    "Register a channel by its genesis digest, first validator set and terms. It opens when each of those validators has been claimed with `channel.join`.",
  codes: ["MAIN_CHAIN_ONLY", "CHANNEL_TERMS_INVALID"],
  events: [registered],
  by: ["key"],
  run(ctx, { registration }) {
    requireMainChain(ctx);
    requireVerified(ctx, ctx.acting);
    requireValidTerms(ctx, registration);
    const id = channelIdOf(ctx.chain, registration);
    check(ctx.get(channels, id) === undefined, "DUPLICATE");
    const { validators, ...terms } = registration;
    const unused = { members: [], accounts: [], closeVotes: [], closesAt: undefined, closure: undefined };
    ctx.put(channels, id, { ...terms, ...unused, status: "PROPOSED" });
    const chainId = chainIdOf(terms.name, terms.genesis);
    ctx.put(channelAnchors, id, firstAnchor({ chainId, epoch: Epoch.of(0), validators }, ctx.now));
    ctx.emit(registered, { channel: id, name: terms.name, by: ctx.acting });
  },
});

/** H-3: the digest that a channel validator's key signs to name its main-chain account. */
export function channelJoinDigest(main: ChainHasher, channel: Id<"chan">, account: Id<"acct">): Digest {
  return chainDigest(main, "channel-join", concatBytes(channel, account));
}

export const join = operation({
  name: "channel.join",
  number: 2001,
  fields: { channel: channelId, validator: publicKey, proof: binary(SIGNATURE_BYTES) },
  who: "A verified participant that holds the validator key, on the main chain",
  rights: { staff: [], session: "never", essential: false },
  description:
    "Accept a channel's terms and claim one of its validator keys. You are a member while that key is in the anchored validator set. Founding members must be independent of the channel's arbiter.",
  codes: ["MAIN_CHAIN_ONLY"],
  events: [joined, opened, ...MEMBER_EVENTS],
  by: ["key"],
  run(ctx, { channel: id, validator, proof }) {
    const { status, arbiter } = requireChannel(ctx, id);
    requireVerified(ctx, ctx.acting);
    if (status === "PROPOSED") requireImpartial(ctx, arbiter, ctx.acting);
    else requireLive(ctx, id);
    const key = { channel: id, validator };
    check(ctx.get(channelValidators, key) === undefined, "DUPLICATE");
    const message = channelJoinDigest(ctx.chain, id, ctx.acting);
    const item = { algorithm: "ed25519", publicKey: validator, message, signature: proof } as const;
    check(ctx.chain.verifier.verify(item), "POSSESSION_UNPROVEN");
    ctx.put(channelValidators, key, ctx.acting);
    ctx.emit(joined, { channel: id, account: ctx.acting, validator });
    updateMembers(ctx, id);
  },
});

/** H-3: derives the members from the anchored validator set, and opens a channel whose founders have all joined. */
export function updateMembers(ctx: Context, id: Id<"chan">): void {
  const channel = ctx.require(channels, id);
  const anchor = ctx.require(channelAnchors, id);
  const accounts = [...channel.accounts];
  const members: Channel["members"][number][] = [];
  for (const validator of anchor.validators) {
    const account = ctx.get(channelValidators, { channel: id, validator });
    if (account === undefined || ctx.require(participants, account).status === "CLOSED") continue;
    // This function must not refuse, because that would block the channel's validator set changes.
    if (!includesId(accounts, account) && accounts.length < CHANNEL_ACCOUNTS_MAX) accounts.push(account);
    if (includesId(accounts, account)) members.push({ account, validator });
  }
  if (channel.status === "PROPOSED" && members.length < anchor.validators.length) {
    ctx.put(channels, id, { ...channel, members });
    return;
  }
  const opens = channel.status === "PROPOSED";
  const before = opens ? [] : memberAccounts(channel);
  const after = memberAccounts({ members });
  // H-11: the votes that remain after a removal could be unanimous, and no further vote would close the channel.
  const keysOf = (list: Channel["members"]) => concatBytes(...list.map((it) => it.validator));
  const closeVotes = equalBytes(keysOf(members), keysOf(channel.members)) ? channel.closeVotes : [];
  ctx.put(channels, id, {
    ...channel,
    members,
    accounts,
    closeVotes,
    status: opens ? "OPEN" : channel.status,
  });
  // I-12: a member cannot close its account, because it has a claim on the pool.
  for (const account of after.filter((it) => !includesId(before, it))) {
    addDependent(ctx, account);
    ctx.emit(memberAdded, { channel: id, account });
  }
  for (const account of before.filter((it) => !includesId(after, it))) {
    removeDependent(ctx, account);
    ctx.emit(memberRemoved, { channel: id, account });
  }
  if (!opens) return;
  ctx.put(channelAnchors, id, { ...anchor, time: ctx.now });
  ctx.emit(opened, { channel: id });
}

/** The members' accounts, without duplicates. */
export function memberAccounts({ members }: Pick<Channel, "members">): readonly Id<"acct">[] {
  const accounts = members.map((it) => it.account);
  return accounts.filter((account, i) => !includesId(accounts.slice(0, i), account));
}
