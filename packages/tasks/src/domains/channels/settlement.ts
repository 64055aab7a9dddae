/** Dividing the pool of a closed channel (H-13). */

import { InputError, op } from "@touchmark/client";
import { PORTABLE_CRYPTO } from "@touchmark/client/light";
import { formatMoney, parseMoney } from "@touchmark/client/text";
import { type Id, idToText, must } from "@touchmark/core";
import {
  type Channel,
  type ChannelPayouts,
  channelAnchors,
  channels,
  moneyOwed,
  payoutProposals,
  payoutsByDeposits,
} from "@touchmark/state";
import { task } from "../../declarations/task.ts";
import { field } from "../../fields/field.ts";
import { lookUpId } from "../../fields/records.ts";
import { requireActingAs } from "../../records/checks.ts";
import { participantName, resolveParticipant } from "../../records/names.ts";
import type { TaskClient } from "../../runtime/client.ts";
import type { Values } from "../../runtime/field.ts";
import { splitAmount } from "../../runtime/input.ts";
import { moneyLine } from "../../runtime/summary.ts";
import { suggest } from "../../runtime/task-runner.ts";
import { AnchoredSet } from "./anchored-set.ts";
import { channelClientOf, channelField, mainChainOf, memberField, onlyCurrencyOf } from "./channel-field.ts";
import { relayClosure, requireChannelStatus } from "./closing.ts";
import { channelRole } from "./lookup.ts";
import { NodeChain } from "./node-chain.ts";
import { proveBalances } from "./pool-claims.ts";
import { proveHead } from "./relay-chain.ts";
import { type ChannelPoolSummary, readChannelPools } from "./summary.ts";

type PoolDivision =
  | { readonly by: "amounts"; readonly payouts: ChannelPayouts }
  /** The same as this member's proposal. */
  | { readonly by: "proposal"; readonly member: Id<"acct"> }
  /** In proportion to net deposits. */
  | { readonly by: "deposits" }
  /** In proportion to the money that each member has in the channel. */
  | { readonly by: "balances" };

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
    if (member === undefined || money === undefined) {
      throw new InputError(
        `invalid share ${JSON.stringify(text)}`,
        "Write MEMBER=AMOUNT, such as mia=300EUR.",
      );
    }
    const main = await mainChainOf(context.client);
    const { number, code } = splitAmount(money);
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

function divisionOf({ pay, accept, byDeposits, byBalances }: Values<typeof SETTLEMENT_FIELDS>): PoolDivision {
  if ([pay, accept, byDeposits, byBalances].filter(Boolean).length !== 1) {
    throw new InputError(
      "choose one way to divide the pool",
      "Give the shares, accept a member's proposal, or divide by deposits or by balances.",
    );
  }
  if (pay !== undefined) return { by: "amounts", payouts: pay };
  if (accept !== undefined) return { by: "proposal", member: accept };
  return { by: byDeposits ? "deposits" : "balances" };
}

export const settleChannel = task({
  name: "channel.settle",
  operations: ["channel.settle", "channel.rule"],
  title: "Divide the pool",
  summary: "Divide the pool of a closed channel",
  details:
    "The pool is paid out when every member has agreed to the same division. If they do not agree in time, the arbiter rules in the same way. Without a ruling, the pool is divided by the balances that a member has claimed, or else by net deposits.",
  examples: ["supply --accept max --as mia", "supply --pay mia=300EUR --pay max=200EUR --as mia"],
  input: SETTLEMENT_FIELDS,
  inbox: ["channel.settle", "channel.rule"],
  signsOn: mainChainOf,
  async execute(main, input, run) {
    const id = input.channel;
    const division = divisionOf(input);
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
      const payouts = (await dividePools(subject, division)).filter((it) => it.amount > 0);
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
    const main = await mainChainOf(client);
    const id = idToText("chan", input.channel);
    if (status === "SETTLED") {
      return {
        message: `Paid out the pool of channel ${name}.`,
        next: [suggest("channel.show", id)],
      };
    }
    const accept = await participantName(main, await main.me());
    return {
      message: `Recorded your proposal. The other members must accept the proposal of ${accept}.`,
      next: [{ ...suggest("channel.settle", id, { accept }), by: "the other members" }],
    };
  },
  output: (out) => ({ status: out.text("Status", (it) => it.result.status) }),
});

export const claimChannelPool = task({
  name: "channel.claim",
  localReason: "channel",
  operations: ["channel.claim"],
  title: "Claim your balance",
  summary: "Prove the members' balances in a closed channel",
  details:
    "Without an agreement or a ruling, the pool is divided by the latest balances that any member has proven. This needs a node of the channel.",
  examples: ["supply --as mia"],
  input: { channel: channelField(["CLOSED"], ["member", "former member"]) },
  inbox: ["channel.claim"],
  signsOn: mainChainOf,
  async execute(main, { channel }, run) {
    const record = await main.require(channels, channel);
    requireChannelStatus(record, "CLOSED");
    await main.confirmNow({
      title: `Prove the members' balances in channel ${record.name}`,
      lines: [],
      notes: ["The arbiter, former members and the operators of main-chain nodes can then read them."],
    });
    await relayClosure(main, channel);
    const chain = new NodeChain(await channelClientOf(main, channel));
    const { certificate } = await proveHead(chain);

    const set = new AnchoredSet(must(await main.get(channelAnchors, channel), "an anchor"), PORTABLE_CRYPTO);
    for (const changes of await set.follow(chain, certificate.epoch)) {
      await run.submit(`validators ${changes[0]?.certificate.epoch}`, () =>
        op("channel.anchor", { channel, update: { kind: "changes", changes } }),
      );
    }

    for (const { currency, amount, claim } of await readChannelPools(main, channel, record)) {
      if (amount === 0) continue;

      if (claim !== undefined && claim.height > certificate.height) {
        main.warn(
          `The ${currency.code} balances are proven already at height ${claim.height}, and your node's last final height is ${certificate.height}. That claim stays in force.`,
        );
        continue;
      }
      await run.submit(currency.code, () => proveBalances(main, channel, currency.code));
    }
  },
  report: "Proved the balances. They divide the pool, unless the members agree or the arbiter rules.",
});

async function dividePools(subject: Subject, division: PoolDivision): Promise<ChannelPayouts> {
  const { main, id, pools } = subject;
  if (division.by === "amounts") return division.payouts;
  if (division.by === "deposits") return pools.flatMap((it) => payoutsByDeposits(it.currency.code, it));
  if (division.by === "balances") return await payoutsByBalances(subject);
  const proposal = await main.get(payoutProposals, { channel: id, account: division.member });
  if (proposal !== undefined) return proposal;
  throw new InputError(
    `${await participantName(main, division.member)} has not proposed a division`,
    "The channel's details list the proposals.",
    "NOT_FOUND",
    { fix: suggest("channel.show", idToText("chan", id)) },
  );
}

async function payoutsByBalances({ main, id, record, pools }: Subject) {
  const payouts: ChannelPayouts[number][] = [];
  for (const { currency, amount, deposits } of pools.filter((it) => it.amount > 0)) {
    const claims = moneyOwed(record.accounts, deposits, await proveBalances(main, id, currency.code));
    const total = claims.reduce((sum, it) => sum + it.net, 0);
    const owned = formatMoney(total, currency);
    const pool = formatMoney(amount, currency);
    if (total === 0) {
      throw new InputError(
        `no member has ${currency.code} in the channel`,
        `Give each member's share of the ${pool}.`,
      );
    }
    if (total !== amount) {
      main.warn(
        `The members have ${owned} in the channel, but the pool is ${pool}. It is divided in proportion. Other participants of the channel cannot be paid from the pool.`,
      );
    }
    payouts.push(...payoutsByDeposits(currency.code, { amount, deposits: claims }));
  }
  return payouts;
}

/** The ledger's refusal does not name the amounts. */
function requireWholePool({ pools }: Subject, payouts: ChannelPayouts): void {
  for (const { currency, amount } of pools) {
    const total = payouts.reduce((sum, it) => (it.currency === currency.code ? sum + it.amount : sum), 0);
    if (total !== amount) {
      throw new InputError(
        `the amounts add up to ${formatMoney(total, currency)}, but the pool is ${formatMoney(amount, currency)}`,
        "Divide the whole pool of each currency.",
        "PAYOUTS_INVALID",
      );
    }
  }
}
