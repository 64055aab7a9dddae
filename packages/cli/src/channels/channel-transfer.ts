/** `channel deposit` and `channel withdraw`. */

import { formatMoney, timeToText } from "@touchmark/client/text";
import { bytesToHex } from "@touchmark/core";
import { channels } from "@touchmark/state";
import { type ChannelTransfer, depositToChannel, withdrawFromChannel } from "@touchmark/tasks/channels";
import type { Command } from "commander";
import { rethrowInChannel } from "../session/channel-hints.ts";
import { absentFounders, onMainChain, savedChannelId } from "../session/find-channel.ts";
import {
  type CommandHelp,
  defineCommand,
  type Invocation,
  onWrite,
  parsePeriod,
  withInvocation,
} from "../session/invocation.ts";
import type { SessionOf } from "../session/session.ts";
import { CliError, EXIT } from "../terminal/errors.ts";
import { group } from "../terminal/groups.ts";

interface TransferFlags {
  readonly as?: string;
  readonly deadline: string;
  readonly wait: boolean;
}

const DETAILS =
  "The command delivers the transfer itself, and waits up to --timeout for the proven outcome. If it is interrupted, repeat it: it continues with the same transfer. A transfer that has not arrived by its deadline is refunded.";

interface Direction extends CommandHelp {
  readonly verb: "deposit" | "withdraw";
  readonly noun: string;
  readonly send: typeof depositToChannel;
  readonly describe: (money: string, channel: string) => string;
}

const DIRECTIONS: readonly Direction[] = [
  {
    verb: "deposit",
    noun: "deposit",
    summary: "Move your money from the main chain into a channel",
    examples: ["channel deposit supply 500 EUR --as mia"],
    send: depositToChannel,
    describe: (money, channel) => `Deposited ${money} to channel ${channel}.`,
  },
  {
    verb: "withdraw",
    noun: "withdrawal",
    summary: "Move your money from a channel to your main-chain account",
    examples: ["channel withdraw supply 20 EUR --as mia"],
    send: withdrawFromChannel,
    describe: (money, channel) => `Withdrew ${money} from channel ${channel} to the main chain.`,
  },
];

function report(
  cli: Invocation,
  direction: Direction,
  name: string,
  money: string,
  result: ChannelTransfer,
): void {
  const { seq, status, txid, deadline } = result;
  const subject = `${direction.noun} ${seq} of ${money}`;
  const next = `channel show ${name}`;
  if (status === "REFUNDED") {
    const advice = `You have the money back. Check \`touchmark ${next}\`, then send it again.`;
    throw new CliError(
      status,
      EXIT.refused,
      `${subject} did not arrive by its deadline, and was refunded`,
      advice,
    );
  }
  if (status === "UNRESOLVED") {
    const advice = `The money is in the channel's pool, and counts as your deposit. See \`touchmark ${next}\`.`;
    throw new CliError(status, EXIT.refused, `the channel closed before ${subject} was confirmed`, advice);
  }
  const isPending = status === "PENDING";
  cli.done({
    message: isPending ? `Sent ${subject}. A relayer must deliver it.` : direction.describe(money, name),
    fields: {
      transfer: seq,
      status,
      deadline: isPending ? timeToText(deadline) : undefined,
      txid: bytesToHex(txid),
    },
    next: isPending ? [`channel relay ${name} --once`] : [next],
  });
}

/** Asks the main chain, because a channel that lacks founders may have no block to prove anything with. */
async function requireFounders(main: Invocation, name: string): Promise<void> {
  const record = await main.client.require(channels, savedChannelId(main.session, name));
  if (record.status !== "PROPOSED") return;
  const absent = (await absentFounders(main, name, record)).join(", ") || "its founders";
  throw new CliError(
    "WRONG_STATUS",
    EXIT.refused,
    `channel ${name} is waiting for ${absent} to join`,
    `Nothing was sent. The channel opens when every founder has run \`touchmark channel join ${name} --invitation FILE\`.`,
  );
}

export function addChannelTransferCommands(program: Command, sessionOf: SessionOf): void {
  for (const direction of DIRECTIONS) {
    const { verb, summary, examples } = direction;
    const usage = `${verb} <channel> <amount> [currency]`;
    const command = defineCommand(group(program, "channel"), usage, {
      summary,
      details: DETAILS,
      examples,
    })
      .option("--deadline <duration>", "Refund the transfer if it has not arrived after this long", "30m")
      .option("--no-wait", "Only send the transfer, and leave its delivery to a relayer");
    onWrite(
      command,
      onMainChain(sessionOf),
      async (main, name: string, text: string, code: string | undefined, flags: TransferFlags) => {
        const session = main.session.on(name);
        const deadlineIn = parsePeriod("--deadline", flags.deadline);
        await requireFounders(main, name);
        await withInvocation(session, flags, async (channel) => {
          const cli = verb === "deposit" ? main : channel;
          const { amount, currency } = await cli.money(text, code);
          const result = await direction.send(
            { main: main.client, channel: channel.client },
            { amount, currency: currency.code, deadlineIn, mode: flags.wait ? "relay" : "send" },
          );
          report(cli, direction, name, formatMoney(amount, currency), result);
        }).catch(rethrowInChannel(verb === "deposit" ? main.session : session));
      },
    );
  }
}
