/** Formats a channel's summary. */

import { channelRulingStep, nextChannelStep } from "@touchmark/api/channels";
import { durationInWords, formatMoney, timeToText } from "@touchmark/client/text";
import {
  bytesToHex,
  Duration,
  equalBytes,
  HOUR,
  type Id,
  idToText,
  MINUTE,
  type Nanos,
  SECOND,
} from "@touchmark/core";
import { acceptsClaims, type ChannelPayouts } from "@touchmark/state";
import {
  anchorInterval,
  type ChainSummary,
  type ChannelSummary,
  channelRole,
} from "@touchmark/tasks/internal/channels";
import type { Row } from "../../terminal/output.ts";

/** `stalled`: the channel's node answers, but the channel makes no blocks. */
export type ChannelOutage = "stalled" | "unreachable";

interface ChannelView {
  readonly outage: ChannelOutage | undefined;
  readonly summary: ChannelSummary;
  /** The names of the founders that have not joined, if they are known. */
  readonly absent: readonly string[];
  /** How the user named the channel. */
  readonly name: string;
  readonly now: Nanos;
}

const CLOSURE_REASONS = {
  agreement: "every member voted for it",
  timeout: "it stopped anchoring",
  fork: "its validators signed two different blocks for one height",
} as const;
/** An anchor is late once this many intervals have passed. */
const LATE_INTERVALS = 2n;
/** An idle chain makes a block every minute, so an anchor can be this much older than its interval. */
const IDLE_BLOCK_TIME = MINUTE;

function age(time: Nanos, now: Nanos): string {
  const unit = now - time < HOUR ? SECOND : MINUTE;
  return now - time < SECOND
    ? "just now"
    : `${durationInWords(Duration.of(((now - time) / unit) * unit))} ago`;
}

function nameOf({ accounts }: ChannelSummary, account: Id<"acct">): string {
  return accounts.find((it) => equalBytes(it.account, account))?.name ?? idToText("acct", account);
}

function money({ record }: ChannelSummary, amount: number, code: string): string {
  return formatMoney(amount, record.currencies.find((it) => it.code === code) ?? { code, decimals: 0 });
}

function orNothing(lines: readonly string[] | undefined): readonly string[] | undefined {
  return lines?.length ? lines : undefined;
}

function anchorLine({ anchor }: ChainSummary, now: Nanos): string {
  return anchor.height === 0 ? "none yet" : `block ${anchor.height}, made ${age(anchor.time, now)}`;
}

function balanceLines(chain: ChainSummary | undefined, where: string): readonly string[] {
  return (chain?.balances ?? []).map(({ currency, free, held }) => {
    const onHold = held === 0 ? "" : ` (and ${formatMoney(held, currency)} on hold)`;
    return `${formatMoney(free, currency)} ${where}${onHold}`;
  });
}

function pendingLines({ summary, now }: ChannelView, chain: ChainSummary | undefined, noun: string) {
  return (chain?.pending ?? []).map(({ seq, account, amount, currency, sentAt, deadline }) => {
    const what = `${noun} ${seq}: ${money(summary, amount, currency)} for ${nameOf(summary, account)}`;
    return `${what}, sent ${age(sentAt, now)}, deadline ${timeToText(deadline)}`;
  });
}

function poolLines(summary: ChannelSummary): readonly string[] {
  if (summary.pools === undefined) return ["visible to the members and the arbiter"];
  return summary.pools.map(({ currency, amount, deposits, claim }) => {
    const basis = claim === undefined ? "net deposits" : `balances claimed at block ${claim.height}`;
    const shares = (claim?.owed ?? deposits).map(
      (it) => `${nameOf(summary, it.account)} ${formatMoney(it.net, currency)}`,
    );
    return `${formatMoney(amount, currency)}${shares.length === 0 ? "" : ` (${basis}: ${shares.join(", ")})`}`;
  });
}

function divisionText(summary: ChannelSummary, payouts: ChannelPayouts): string {
  return payouts
    .map((it) => `${money(summary, it.amount, it.currency)} to ${nameOf(summary, it.account)}`)
    .join(", ");
}

export function channelRows(view: ChannelView): Row {
  const { summary, absent, now } = view;
  const { record, accounts, main, channel } = summary;
  // The channel's ledger still lists the money that the pool has paid out.
  const unsettled = record.status === "SETTLED" ? undefined : channel;
  const names = (matches: (account: (typeof accounts)[number]) => boolean) =>
    accounts
      .filter(matches)
      .map((it) => it.name)
      .join(", ") || undefined;
  const closed = record.closure === undefined ? "" : ` (${CLOSURE_REASONS[record.closure.reason]})`;

  return {
    channel: `${record.name} (${idToText("chan", summary.id)})`,
    status: `${record.status}${closed}`,
    members: names((it) => it.isMember) ?? "none yet",
    "not joined": absent.join(", ") || undefined,
    "unclaimed validators":
      absent.length > 0 ? undefined : orNothing(summary.unclaimed.map((it) => bytesToHex(it))),
    "former members": names((it) => !it.isMember),
    arbiter: summary.arbiterName,
    "anchor on main chain": anchorLine(main, now),
    "anchor in channel": channel && anchorLine(channel, now),
    "anchor timeout": durationInWords(record.anchorTimeout),
    "channel node": summary.channelError,
    pool: orNothing(poolLines(summary)),
    "your balance": orNothing([
      ...balanceLines(unsettled, "in the channel"),
      ...balanceLines(main, "on the main chain"),
    ]),
    pending: orNothing([
      ...pendingLines(view, main, "deposit"),
      ...pendingLines(view, unsettled, "withdrawal"),
    ]),
    "voted to close": names((it) => it.hasVotedToClose),
    proposals: orNothing(
      accounts.flatMap((it) => (it.proposal ? [`${it.name}: ${divisionText(summary, it.proposal)}`] : [])),
    ),
  };
}

/** What happens next, and who can act. */
export function nextStep(view: ChannelView): readonly string[] {
  const { summary, name, now } = view;
  const { record } = summary;
  const { status } = record;
  const command = (verb: string, flags = "") => `\`touchmark channel ${verb} ${name}${flags}\``;

  if (status === "PROPOSED") {
    return [`The channel opens when every founder has run ${command("join", " --invitation FILE")}.`];
  }
  if (status === "SETTLED") return ["The channel is closed, and its pool has been paid out."];

  const step = nextChannelStep(record, now);
  if (step === undefined) return openSteps(view, command);

  const until = timeToText(step.until);
  const ruling = channelRulingStep(record);
  if (ruling === undefined) {
    return [`The channel closes at ${until}. To keep it open, start its nodes and run ${command("relay")}.`];
  }

  return [
    `The pool is paid out when every member agrees to the same division with ${command("settle")}.`,
    `The arbiter can rule ${step.by === "arbiter" ? "now" : `after ${until}`}, with the same command.`,
    `Without an agreement or a ruling by ${timeToText(ruling.until)}: ${ruling.otherwise}`,
    ...(acceptsClaims(record) ? [`A member proves its balance with ${command("claim")}.`] : []),
  ];
}

function outageStep(outage: ChannelOutage, name: string): string {
  const start = `\`touchmark node start --channel ${name}\``;
  return outage === "stalled"
    ? `The channel has stalled, or your node is cut off from it. Each member must check that its node runs (${start}) and can reach the others.`
    : `The channel's node does not answer. Its operator starts it with ${start}.`;
}

/** What to do if anchors or transfers are late. Undefined if relaying works. */
function relayStep(
  { summary, outage, now }: ChannelView,
  command: (verb: string, flags?: string) => string,
): string | undefined {
  const { record, main, channel, anchorExpiry } = summary;
  const lateAfter = LATE_INTERVALS * anchorInterval(record.anchorTimeout) + IDLE_BLOCK_TIME;

  if (now > anchorExpiry) {
    return `The anchor timeout has passed. Run ${command("relay")} to keep the channel open, or ${command("close", " --request")} to close it.`;
  }
  if (outage !== undefined) {
    return `If no block is anchored by ${timeToText(anchorExpiry)}, a member can request closure.`;
  }
  if (main.anchor.height === 0 || now - main.anchor.time > lateAfter) {
    return `No recent block is anchored. Run ${command("relay")}, or a member can request closure after ${timeToText(anchorExpiry)}.`;
  }
  if (main.pending?.length || channel?.pending?.length) {
    return `If transfers stay pending, ${command("relay", " --once")} delivers them or says why it cannot.`;
  }
  return undefined;
}

function openSteps(view: ChannelView, command: (verb: string, flags?: string) => string) {
  const { summary, outage, name } = view;
  const { record, unclaimed } = summary;

  const steps = outage === undefined ? [] : [outageStep(outage, name)];
  const relaying = relayStep(view, command);
  if (relaying !== undefined) steps.push(relaying);

  if (unclaimed.length > 0) {
    steps.push(`The operator of each unclaimed validator must run ${command("join", " --invitation FILE")}.`);
  }
  if (record.closeVotes.length > 0) {
    steps.push(`The channel closes when every member has run ${command("close")}.`);
  }

  if (steps.length === 0 && channelRole(record, summary.me) === "member" && record.currencies.length > 0) {
    steps.push(`Move money with ${command("deposit", " AMOUNT")} and ${command("withdraw", " AMOUNT")}.`);
  }
  return steps;
}

function chainJson({ anchor, pending, balances }: ChainSummary): Row {
  return {
    anchor: { height: anchor.height, time: anchor.time },
    pending: pending?.map((it) => ({ ...it, account: idToText("acct", it.account) })),
    balances: balances.map((it) => ({ ...it, currency: it.currency.code })),
  };
}

/** Amounts are in minor units, and times in nanoseconds. */
export function channelJson({ summary, absent }: ChannelView): Row {
  const { id, record, accounts, pools, main, channel, channelError, anchorExpiry } = summary;
  const { name, status, anchorTimeout, closesAt, closure } = record;
  const withAccount = <T extends { readonly account: Id<"acct"> }>(it: T) => ({
    ...it,
    account: idToText("acct", it.account),
  });
  return {
    id: idToText("chan", id),
    name,
    status,
    anchorTimeout,
    anchorExpiry,
    closesAt,
    closure,
    arbiter: idToText("acct", record.arbiter),
    accounts: accounts.map((it) => ({ ...withAccount(it), proposal: it.proposal?.map(withAccount) })),
    notJoined: absent,
    unclaimedValidators: summary.unclaimed.map((it) => bytesToHex(it)),
    pools: pools?.map((it) => ({
      ...it,
      currency: it.currency.code,
      deposits: it.deposits.map(withAccount),
    })),
    main: chainJson(main),
    channel: channel && { ...chainJson(channel), isClosed: channel.link.isClosed },
    channelError,
  };
}
