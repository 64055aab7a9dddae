/** The walk plays the other chain. Its validators certify whatever a draw needs, including lies about money. */
import { Amount, DAY, Duration, HOUR, type Id, Nanos, toId } from "@touchmark/core";
import {
  type Action,
  arbiterRoster,
  balances,
  channelAnchors,
  channelLink,
  currencies,
  SINGLETON_KEY,
} from "@touchmark/engine";
import { CLAIM_LAG_MAX } from "../../../src/modules/channels/claim.ts";
import type { channelsModule } from "../../../src/modules/channels/module.ts";
import {
  type Channel,
  type ChannelPayouts,
  channelPools,
  channels,
  channelValidators,
  payoutProposals,
  provenWithdrawals,
  receivedTransfers,
  sentTransfers,
} from "../../../src/modules/channels/records.ts";
import { channelJoinDigest } from "../../../src/modules/channels/registration.ts";
import { memberAdditionOf } from "../../support/channel-genesis.ts";
import {
  FOREIGN_VALIDATORS,
  type ForeignBlock,
  validatorNamesOf,
  validatorSetOf,
} from "../../support/foreign-chain.ts";
import { keyOf } from "../../support/parties.ts";
import { signerOf } from "../../walk/keys.ts";
import { type ActionTable, isSame, type WalkAction, type World } from "../../walk/world.ts";
import { RelayOps } from "./relay-ops.ts";

type Draw = (world: World) => WalkAction | undefined;
type ChannelDraw = (world: World, id: Id<"chan">, channel: Channel) => WalkAction | undefined;
const LIVE: readonly Channel["status"][] = ["OPEN", "CLOSING"];
/** More unfinished channels would spread the walk's operations too thinly. */
const UNFINISHED_MAX = 4;

function linkOf(world: World) {
  return world.find(channelLink, SINGLETON_KEY);
}

function withChannel(statuses: readonly Channel["status"][], draw: ChannelDraw): Draw {
  return (world) => {
    const found = world.pickLikely(channels, (it) => statuses.includes(it.status));
    return found && draw(world, ...found);
  };
}

/** Draws an operation that anyone relays, on either chain. */
function relayed(build: (world: World, ops: RelayOps, id: Id<"chan">) => WalkAction["op"] | undefined): Draw {
  return (world) => {
    const id = linkOf(world)?.id ?? world.pickLikely(channels, (it) => LIVE.includes(it.status))?.[0];
    const ops = id && relayOf(world, id);
    const op = id && ops && build(world, ops, id);
    return op && world.by(world.anyParticipant(), op);
  };
}

/** Undefined if a mutation registered a key that the walk cannot sign with. */
function relayOf(world: World, id: Id<"chan">): RelayOps | undefined {
  const keys = world.find(channelAnchors, id)?.validators ?? [];
  return validatorNamesOf(keys).length === keys.length
    ? new RelayOps(world.store.view, id, world.now)
    : undefined;
}

/** Usually nothing. Sometimes a change that invalidates the certificate, or makes it old. */
function blockChanges(world: World): Partial<ForeignBlock> {
  if (world.chance(0.85)) return {};
  return world.pick([{ epoch: 0 }, { height: 1 }, { chainId: "other" }, { time: world.after(-3n * DAY) }]);
}

function someValidators(world: World): readonly string[] {
  return [...new Set(Array.from({ length: world.pick([1, 2, 2, 3]) }, () => world.pick(FOREIGN_VALIDATORS)))];
}

function member(world: World, { members }: Channel): Id<"acct"> {
  return members.length > 0 && world.chance(0.95) ? world.pick(members).account : world.anyParticipant();
}

function register(world: World): WalkAction | undefined {
  const unfinished = world
    .all(channels)
    .filter(([, it]) => LIVE.includes(it.status) || it.status === "PROPOSED");
  const isWanted = linkOf(world) === undefined && unfinished.length < UNFINISHED_MAX;
  if (!isWanted && world.chance(0.9)) return undefined;
  const roster = world.find(arbiterRoster, SINGLETON_KEY) ?? [world.anyParticipant()];
  const registration = {
    name: "supply",
    genesis: world.digest(),
    validators: validatorSetOf(someValidators(world)),
    arbiter: world.pick(roster),
    anchorTimeout: Duration.of(world.pick([HOUR, DAY, 10n * DAY])),
    currencies: world.all(currencies).map(([code, { decimals }]) => ({ code, decimals })),
  };
  return world.by(world.anyParticipant(), { kind: "channel.register", registration });
}

const join: ChannelDraw = (world, channel) => {
  const anchored = validatorNamesOf(world.find(channelAnchors, channel)?.validators ?? []);
  const unclaimed = anchored.filter(
    (it) => world.find(channelValidators, { channel, validator: keyOf(it) }) === undefined,
  );
  if (unclaimed.length === 0 && world.chance(0.7)) return undefined;
  const name = world.pick(unclaimed.length > 0 ? unclaimed : FOREIGN_VALIDATORS);
  const account = world.pickLikely(balances, (it) => it.free > 0)?.[0].account ?? world.anyParticipant();
  const proof = signerOf(name).sign(channelJoinDigest(world.chain, channel, account));
  return world.by(account, { kind: "channel.join", channel, validator: keyOf(name), proof });
};

/** A fraction of the holder's free money, with a deadline. */
function sendFields(world: World, channel: Id<"chan">, account: Id<"acct">, codes: readonly string[]) {
  const currency = codes.length > 0 && world.chance(0.95) ? world.pick(codes) : world.currency();
  const free = world.find(balances, { account, currency })?.free ?? 0;
  const amount = world.amountNear(world.chance(0.8) ? Math.ceil(free / 4) : free);
  return { channel, currency, amount, deadline: world.deadline(world.parameter("transferTermMax")) };
}

const deposit: ChannelDraw = (world, id, channel) => {
  const account = member(world, channel);
  const codes = channel.currencies.map((it) => it.code);
  return world.by(account, { kind: "channel.deposit", ...sendFields(world, id, account, codes) });
};

function withdraw(world: World): WalkAction | undefined {
  const link = linkOf(world);
  if (link === undefined) return undefined;
  const { participant } = world.pick(link.members);
  return world.by(participant, {
    kind: "channel.withdraw",
    ...sendFields(world, link.id, participant, link.currencies),
  });
}

function payOut(world: World): WalkAction | undefined {
  const members = linkOf(world)?.members.filter((it) => it.isRemoved || world.chance(0.1)) ?? [];
  if (members.length === 0) return undefined;
  const { account, participant: to } = world.pick(members);
  const payer = world.pickMatching(balances, (it, { currency }) => it.free > 0 && currency === "USD")?.[0];
  // A removed member has nothing to pay out until it receives more money.
  return payer !== undefined && (world.find(balances, { account: to, currency: "USD" })?.free ?? 0) === 0
    ? world.by(payer.account, { kind: "pay.transfer", to, currency: "USD", amount: Amount.of(1) })
    : world.by(world.anyParticipant(), { kind: "channel.payOut", account });
}

const receive = relayed((world, ops, channel) => {
  const link = linkOf(world);
  const accounts = link?.members.map((it) => it.account) ?? world.find(channels, channel)?.accounts ?? [];
  const account = accounts.length > 0 && world.chance(0.95) ? world.pick(accounts) : world.anyParticipant();
  const currency = link !== undefined && world.chance(0.95) ? world.pick(link.currencies) : world.currency();
  const pool = world.find(channelPools, { channel, currency })?.amount ?? 0;
  const amount =
    link === undefined ? world.amountNear(Math.ceil(pool / world.pick([1, 3, 3]))) : world.amountUpTo(500);
  const received = Math.max(
    0,
    ...world.all(receivedTransfers).map(([key]) => (isSame(key.channel, channel) ? key.seq : 0)),
  );
  const transfer = { account, currency, amount, deadline: world.deadline(DAY), sentAt: world.now };
  const seq = received + world.pick([0, 1, 1, 1, 2, 3]);

  // H-19: a withdrawal's second proof is usually just late enough.
  const anchor = world.find(channelAnchors, channel);
  const first = anchor && world.find(provenWithdrawals, { channel, epoch: anchor.epoch, seq });
  const later = first === undefined ? {} : { height: first + CLAIM_LAG_MAX - world.pick([0, 0, 0, 1]) };
  return ops.receive(seq, transfer, { ...later, ...blockChanges(world) });
});

function ending(kind: "acknowledge" | "refund"): Draw {
  return relayed((world, ops, id) => {
    const found = world.pickLikely(
      sentTransfers,
      (it, key) => it.status === "PENDING" && isSame(key.channel, id),
    );
    if (found === undefined) return undefined;
    const time = Nanos.of(found[1].deadline + world.pick([0n, 1n, 1n, HOUR]));
    return ops[kind](found[0].seq, { time, ...blockChanges(world) });
  });
}

/** Usually repeats a member's proposal. Otherwise splits each pool between two accounts. */
function division(world: World, id: Id<"chan">, { accounts }: Channel): ChannelPayouts {
  const proposed = world.pickMatching(payoutProposals, (_, key) => isSame(key.channel, id));
  if (proposed !== undefined && world.chance(0.8)) return proposed[1];
  const pools = world.all(channelPools).filter(([key]) => isSame(key.channel, id));
  return pools.flatMap(([{ currency }, { amount }]) => {
    const first = world.chance(0.5) ? amount : Math.floor(amount / 3);
    const parts = [first, amount - first + (world.chance(0.05) ? 1 : 0)].filter((it) => it > 0);
    return parts.map((part) => ({ account: world.pick(accounts), currency, amount: Amount.of(part) }));
  });
}

function dividing(kind: "channel.settle" | "channel.rule"): Draw {
  return withChannel(["CLOSED"], (world, id, channel) => {
    const payouts = division(world, id, channel);
    const by = kind === "channel.rule" ? channel.arbiter : member(world, channel);
    return payouts.length === 0 ? undefined : world.by(by, { kind, channel: id, payouts });
  });
}

const claim: ChannelDraw = (world, id, channel) => {
  const pool = world.pickMatching(channelPools, (_, key) => isSame(key.channel, id));
  const rows = channel.accounts.map((account) => ({
    account,
    balance: world.prng.below(100),
    net: world.prng.below(100) - 20,
  }));
  const op = pool && relayOf(world, id)?.claim(pool[0].currency, rows, blockChanges(world));
  return op && world.by(member(world, channel), op);
};

const disclose: ChannelDraw = (world, id, channel) => {
  const subject = { kind: "unit", id: toId("unit", new Uint8Array(20).fill(world.prng.below(3))) } as const;
  const op = relayOf(world, id)?.disclose(subject, world.prng.bytes(8), blockChanges(world));
  return op && world.by(member(world, channel), op);
};

/** Closure ends most of what a channel can do, so it comes late in the walk. */
const CLOSURE_HEIGHT_MIN = 200;

export const channelActions: ActionTable<keyof (typeof channelsModule)["operations"]> = {
  "channel.register": [2, register],
  "channel.join": [5, withChannel(["PROPOSED", ...LIVE], join)],
  "channel.anchor": [
    2,
    relayed((world, ops) =>
      world.chance(0.8)
        ? ops.anchor(blockChanges(world))
        : ops.follow(ops.change(someValidators(world), blockChanges(world))),
    ),
  ],
  "channel.deposit": [8, withChannel(["OPEN"], deposit)],
  "channel.withdraw": [4, withdraw],
  "channel.payOut": [2, payOut],
  "channel.receive": [3, receive],
  "channel.acknowledge": [2, ending("acknowledge")],
  "channel.refund": [2, ending("refund")],
  "channel.close": [
    0.7,
    withChannel(LIVE, (world, channel, it) =>
      world.by(member(world, it), { kind: "channel.close", channel, approves: world.chance(0.8) }),
    ),
  ],
  "channel.requestClose": [
    1.5,
    withChannel(["OPEN"], (world, channel, it) =>
      world.by(member(world, it), { kind: "channel.requestClose", channel }),
    ),
  ],
  "channel.reportFork": [0.3, relayed((world, ops) => ops.reportFork(blockChanges(world)))],
  "channel.confirmClosure": [
    0.2,
    relayed((world, ops) =>
      world.height < CLOSURE_HEIGHT_MIN
        ? undefined
        : ops.confirmClosure(world.anyParticipant(), {}, blockChanges(world)),
    ),
  ],
  "channel.settle": [1, dividing("channel.settle")],
  "channel.rule": [2, dividing("channel.rule")],
  "channel.claim": [2, withChannel(["CLOSED"], claim)],
  "channel.disclose": [0.7, withChannel(LIVE, disclose)],
};

/** H-4: a new or returning organisation. On the main chain, where it is refused, it is rarely drawn. */
export function drawMemberAddition(world: World): Action | undefined {
  if (linkOf(world) === undefined && world.chance(0.98)) return undefined;
  const name = world.pick(["Reg", "Cert2", "Nova", "Nils", "Nora"]);
  const validator = `validator ${world.prng.below(100)} of ${name}`;
  // Other actions look up both signers by their keys.
  for (const it of [name, validator]) signerOf(it);
  return memberAdditionOf(name, {}, validator);
}

export function drawMemberRemoval(world: World): Action | undefined {
  const members = linkOf(world)?.members;
  return members && { kind: "member.remove", participant: world.pick(members).participant };
}
