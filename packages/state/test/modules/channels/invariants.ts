/** Channel invariants, for tests and random walks. They scan the whole store. */
import { bytesToHex, equalBytes, type Id, must } from "@touchmark/core";
import {
  channelAnchors,
  channelLink,
  currencies,
  participants,
  SINGLETON_KEY,
  type StateView,
} from "@touchmark/engine";
import { type Reader, readAll, viewOf } from "@touchmark/engine/testing";
import {
  type Channel,
  channelOutboxes,
  channelPools,
  channels,
  channelValidators,
  PENDING_TRANSFERS_MAX,
  payoutProposals,
  sentTransfers,
} from "../../../src/modules/channels/records.ts";

type Problem = string | false;

function includes(ids: readonly Uint8Array[], id: Uint8Array): boolean {
  return ids.some((it) => equalBytes(it, id));
}

function labelled(id: Uint8Array, problems: readonly Problem[]): readonly string[] {
  return problems.filter((it) => it !== false).map((it) => `channel ${bytesToHex(id)}: ${it}`);
}

/** H-3, H-11 */
function recordProblems(view: StateView, id: Id<"chan">, channel: Channel): readonly Problem[] {
  const { status, members, accounts, closeVotes, closesAt, closure } = channel;
  const { validators } = must(view.get(channelAnchors, id), "an anchor");
  const claimOf = (validator: Uint8Array) => view.get(channelValidators, { channel: id, validator });
  const isOpenAccount = (it?: Id<"acct">) =>
    it !== undefined && view.get(participants, it)?.status !== "CLOSED";
  const claimed = validators.filter((it) => isOpenAccount(claimOf(it)));
  const current = members.map((it) => it.account);
  const isActive = status !== "PROPOSED" && closure === undefined;
  return [
    closure === undefined &&
      !members.every((it) => includes(validators, it.validator)) &&
      "a member's validator is not anchored",
    !members.every((it) => equalBytes(claimOf(it.validator) ?? id, it.account)) && "a member has no claim",
    isActive && claimed.length !== members.length && "the members differ from the claimed validators",
    status !== "PROPOSED" &&
      !current.every((it) => includes(accounts, it)) &&
      "a member is not among the accounts",
    !closeVotes.every((it) => includes(current, it)) && "a non-member has voted to close",
    (status === "CLOSING") !== (closesAt !== undefined) && "closesAt does not match the status",
    (status === "CLOSED" || status === "SETTLED") !== (closure !== undefined) &&
      "closure does not match the status",
  ];
}

/** H-7, H-13 */
function poolViolations(reader: Reader, view: StateView): readonly string[] {
  const pools = [...readAll(reader, channelPools)].flatMap(
    ([{ channel, currency }, { amount, deposits }]) => {
      const record = must(view.get(channels, channel), "the channel of a pool");
      return labelled(channel, [
        deposits.reduce((sum, it) => sum + BigInt(it.net), 0n) !== BigInt(amount) &&
          "pool differs from the net deposits",
        (deposits.length === 0 || deposits.some((it) => it.net === 0)) && "an empty net deposit is stored",
        !deposits.every((it) => includes(record.accounts, it.account)) && "a non-member has a net deposit",
        !record.currencies.some((it) => it.code === currency) && `${currency} is not bridged`,
        record.status === "SETTLED" && "a settled channel has a pool",
      ]);
    },
  );
  const proposals = [...readAll(reader, payoutProposals)].flatMap(([{ channel }]) =>
    labelled(channel, [view.get(channels, channel)?.status !== "CLOSED" && "has a stale payout proposal"]),
  );
  return [...pools, ...proposals];
}

/** H-8, H-9, H-11 */
function outboxViolations(reader: Reader, view: StateView): readonly string[] {
  const transfers = [...readAll(reader, sentTransfers)];
  const withoutOutbox = transfers.flatMap(([{ channel }]) =>
    labelled(channel, [view.get(channelOutboxes, channel) === undefined && "a transfer has no outbox"]),
  );
  const outboxes = [...readAll(reader, channelOutboxes)].flatMap(([id, { sent, pending }]) => {
    const own = transfers.filter(([key]) => equalBytes(key.channel, id)).sort(([a], [b]) => a.seq - b.seq);
    const expected = own.flatMap(([{ seq }, it]) =>
      it.status === "PENDING" ? [`${seq} ${it.account}`] : [],
    );
    const countOf = (account: Uint8Array) => pending.filter((it) => equalBytes(it.account, account)).length;
    const isClosed = view.get(channels, id)?.closure !== undefined;
    return labelled(id, [
      (own.length !== sent || own.some(([{ seq }], i) => seq !== i + 1)) && "transfer numbers have a gap",
      `${pending.map((it) => `${it.seq} ${it.account}`)}` !== `${expected}` &&
        "outbox differs from the pending transfers",
      pending.some((it) => countOf(it.account) > PENDING_TRANSFERS_MAX) && "too many transfers are pending",
      isClosed && pending.length > 0 && "a closed channel has a pending deposit",
      !isClosed &&
        own.some(([, it]) => it.status === "UNRESOLVED") &&
        "an open channel has an unresolved deposit",
    ]);
  });
  return [...withoutOutbox, ...outboxes];
}

/** H-2, H-4, H-7 */
function linkViolations(reader: Reader, view: StateView): readonly string[] {
  const link = view.get(channelLink, SINGLETON_KEY);
  if (link === undefined) return [];
  const bridged = [...readAll(reader, currencies)].flatMap(([code, it]) =>
    it.bridged === true ? [code] : [],
  );
  const isDistinct = (ids: readonly Uint8Array[]) => new Set(ids.map(bytesToHex)).size === ids.length;
  return labelled(link.id, [
    [...readAll(reader, channels)].length > 0 && "a channel has registered a channel",
    `${bridged.sort()}` !== `${link.currencies.toSorted()}` && "the bridged currencies differ from the link",
    !isDistinct(link.members.map((it) => it.account)) && "an account is listed twice",
    !isDistinct(link.members.map((it) => it.participant)) && "a participant is listed twice",
  ]);
}

export function channelViolations(reader: Reader): readonly string[] {
  const view = viewOf(reader);
  return [
    ...[...readAll(reader, channels)].flatMap(([id, it]) => labelled(id, recordProblems(view, id, it))),
    ...poolViolations(reader, view),
    ...outboxViolations(reader, view),
    ...linkViolations(reader, view),
  ];
}

/** I-12: one id for each membership in a channel that has not settled, and for each pending transfer. */
export function channelDependents(reader: Reader): readonly Id<"acct">[] {
  const link = viewOf(reader).get(channelLink, SINGLETON_KEY);
  const memberships = [...readAll(reader, channels)].flatMap(([, { status, members, accounts }]) =>
    status === "SETTLED" ? [] : accounts.filter((id) => members.some((it) => equalBytes(it.account, id))),
  );
  const senders = [...readAll(reader, sentTransfers)].flatMap(([, { status, account }]) =>
    status === "PENDING"
      ? [link?.members.find((it) => equalBytes(it.account, account))?.participant ?? account]
      : [],
  );
  return [...memberships, ...senders];
}
