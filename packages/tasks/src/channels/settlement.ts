/** Dividing the pool of a closed channel (H-13). */

import { InputError, ignoreDenial, op } from "@touchmark/client";
import { formatMoney, parseMoney, timeToText } from "@touchmark/client/text";
import { type Id, idToText } from "@touchmark/core";
import {
  type Channel,
  type ChannelPayouts,
  channels,
  payoutProposals,
  payoutsByDeposits,
} from "@touchmark/state";
import { field } from "../fields/field.ts";
import { lookUpId } from "../fields/records.ts";
import { requireActingAs } from "../records/checks.ts";
import { participantName, resolveParticipant } from "../records/names.ts";
import type { TaskClient } from "../runtime/client.ts";
import type { Values } from "../runtime/field.ts";
import { splitAmount } from "../runtime/input.ts";
import { moneyLine } from "../runtime/summary.ts";
import { suggest, task } from "../runtime/task.ts";
import { channelClientOf, channelField, mainChainOf, memberField, onlyCurrencyOf } from "./channel-field.ts";
import { relayClosure, requireChannelStatus } from "./closing.ts";
import { channelRole } from "./lookup.ts";
import { lastStateOf, readPoolClaims } from "./pool-claims.ts";
import { type ChannelPoolSummary, readChannelPools } from "./summary.ts";

type PoolDivision =
  | { readonly by: "amounts"; readonly payouts: ChannelPayouts }
  /** The same as this member's proposal. */
  | { readonly by: "proposal"; readonly member: Id<"acct"> }
  /** In proportion to net deposits. */
  | { readonly by: "deposits" }
  /** In proportion to the money that each member has in the channel. */
  | { readonly by: "balances"; readonly client: TaskClient };

interface Subject {
  readonly main: TaskClient;
  readonly id: Id<"chan">;
  readonly record: Channel;
  readonly pools: readonly ChannelPoolSummary[];
}

const closedChannel = channelField(["CLOSED"], ["member", "arbiter"]);

const payoutField = field.parsed<ChannelPayouts[number]>("Shares", "One member's share, such as mia=300EUR", {
  argument: "member=amount",
  async parse(text, context) {
    const [, member, money] = /^(.+)=([^=]+)$/.exec(text) ?? [];
    if (member === undefined || money === undefined)
      throw new InputError(
        `invalid share ${JSON.stringify(text)}`,
        "Write MEMBER=AMOUNT, such as mia=300EUR.",
      );
    const [main, { number, code }] = [await mainChainOf(context.client), splitAmount(money)];
    const currency = await main.currency(
      code ?? (await onlyCurrencyOf(main, await context.valueOf(closedChannel))),
    );
    const account = await lookUpId(context, "acct", member, () => resolveParticipant(main, member));
    return { account, currency: currency.code, amount: parseMoney(number, currency) };
  },
});

const SETTLEMENT_FIELDS = {
  channel: closedChannel,
  pay: payoutField.list().optional(),
  accept: memberField("Proposal of", "Use this member's proposal", ({ client }) =>
    mainChainOf(client),
  ).optional(),
  byDeposits: field.flag("By deposits", "Divide in proportion to net deposits"),
  byBalances: field.flag(
    "By balances",
    "Divide by the members' balances in the channel. This needs a node of the channel",
  ),
};

async function divisionOf(
  main: TaskClient,
  { channel, pay, accept, byDeposits, byBalances }: Values<typeof SETTLEMENT_FIELDS>,
): Promise<PoolDivision> {
  if ([pay, accept, byDeposits, byBalances].filter(Boolean).length !== 1)
    throw new InputError(
      "choose one way to divide the pool",
      "Give the shares, accept a member's proposal, or divide by deposits or by balances.",
    );
  if (pay !== undefined) return { by: "amounts", payouts: pay };
  if (accept !== undefined) return { by: "proposal", member: accept };
  return byDeposits ? { by: "deposits" } : { by: "balances", client: await channelClientOf(main, channel) };
}

export const settleChannel = task({
  name: "channel.settle",
  title: "Divide the pool",
  summary: "Divide the pool of a closed channel",
  details:
    "The pool is paid out when every member has agreed to the same division. If they do not agree in time, the arbiter rules in the same way. Without a ruling, the pool is divided by net deposits.",
  examples: ["supply --accept max --as mia", "supply --pay mia=300EUR --pay max=200EUR --as mia"],
  input: SETTLEMENT_FIELDS,
  inbox: ["channel.settle", "channel.rule"],
  signsOn: mainChainOf,
  async execute(main, input, run) {
    const [id, division] = [input.channel, await divisionOf(main, input)];
    await run.submitOnly(async () => {
      const record = await main.require(channels, id);
      requireChannelStatus(record, "CLOSED");
      await relayClosure(main, id);
      await requireActingAs(
        main,
        [...record.accounts, record.arbiter],
        `divide the pool of channel ${record.name}`,
      );
      const isRuling = channelRole(record, await main.me()) === "arbiter";
      const subject = { main, id, record, pools: await readChannelPools(main, id, record) };
      const payouts = (await payoutsOf(subject, division)).filter((it) => it.amount > 0);
      requireWholePool(subject, payouts);
      const lines = payouts.map(async ({ account, amount, currency }) =>
        moneyLine(main, await participantName(main, account), amount, currency),
      );
      await main.confirm({
        title: `${isRuling ? "Rule on" : "Agree to"} this division of the pool of channel ${record.name}`,
        lines: await Promise.all(lines),
        notes: [
          `The pool is paid out ${isRuling ? "at once" : "when every member agrees"}. This cannot be undone.`,
        ],
      });
      return op(isRuling ? "channel.rule" : "channel.settle", { channel: id, payouts });
    });
    return await main.require(channels, id);
  },
  async report({ client, input, result: { name, status } }) {
    const [main, id] = [await mainChainOf(client), idToText("chan", input.channel)];
    if (status === "SETTLED")
      return {
        message: `Paid out the pool of channel ${name}.`,
        fields: { status },
        next: [suggest("channel.show", id)],
      };
    const accept = await participantName(main, await main.me());
    return {
      message: `Recorded your proposal. The other members must accept the proposal of ${accept}.`,
      fields: { status },
      next: [{ ...suggest("channel.settle", id, { accept }), by: "the other members" }],
    };
  },
});

async function payoutsOf(subject: Subject, division: PoolDivision): Promise<ChannelPayouts> {
  const { main, id, pools } = subject;
  if (division.by === "amounts") return division.payouts;
  if (division.by === "deposits") return pools.flatMap((it) => payoutsByDeposits(it.currency.code, it));
  if (division.by === "balances") return await payoutsByBalances(subject, division.client);
  const proposal = await main.get(payoutProposals, { channel: id, account: division.member });
  if (proposal !== undefined) return proposal;
  throw new InputError(
    `${await participantName(main, division.member)} has not proposed a division`,
    "The channel's details list the proposals.",
    "NOT_FOUND",
    { fix: suggest("channel.show", idToText("chan", id)) },
  );
}

async function payoutsByBalances({ main, id, record, pools }: Subject, client: TaskClient) {
  const channel = await lastStateOf(client);
  if (!client.light.isFresh(channel.time))
    main.warn(
      `The balances are from a block of ${timeToText(channel.time)}. Check with another member that the channel has no later block.`,
    );
  const denied = (error: unknown) => {
    ignoreDenial(error);
    throw new InputError(
      "the channel's node shows other members' balances only to its operator",
      "Read the channel with an API key of your node, or divide the pool in another way.",
      "ACCESS_DENIED",
    );
  };
  const payouts: ChannelPayouts[number][] = [];
  for (const { currency, amount } of pools.filter((it) => it.amount > 0)) {
    const all = await readPoolClaims({ main, channel }, id, { currency: currency.code, amount }).catch(
      denied,
    );
    const claims = all.filter((it) => it.net > 0 && channelRole(record, it.account)?.endsWith("member"));
    const total = claims.reduce((sum, it) => sum + it.net, 0);
    const [owned, pool] = [total, amount].map((it) => formatMoney(it, currency));
    if (total === 0)
      throw new InputError(
        `no member has ${currency.code} in the channel`,
        `Give each member's share of the ${pool}.`,
      );
    if (total !== amount)
      main.warn(
        `The members have ${owned} in the channel, but the pool is ${pool}. It is divided in proportion. Other participants of the channel cannot be paid from the pool.`,
      );
    payouts.push(...payoutsByDeposits(currency.code, { amount, deposits: claims }));
  }
  return payouts;
}

/** The ledger's refusal does not name the amounts. */
function requireWholePool({ pools }: Subject, payouts: ChannelPayouts): void {
  for (const { currency, amount } of pools) {
    const total = payouts.reduce((sum, it) => (it.currency === currency.code ? sum + it.amount : sum), 0);
    if (total !== amount)
      throw new InputError(
        `the amounts add up to ${formatMoney(total, currency)}, but the pool is ${formatMoney(amount, currency)}`,
        "Divide the whole pool of each currency.",
        "PAYOUTS_INVALID",
      );
  }
}
