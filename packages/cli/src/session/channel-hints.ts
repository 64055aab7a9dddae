/** Keeps the commands that the CLI suggests on the chain that the user is working on. */
import { ClientError, channelGenesisOf, isTrustError } from "@touchmark/client";
import { CliError, toCliError } from "../terminal/errors.ts";
import type { Channels } from "./channels.ts";

/** These commands name their channel themselves, or use no chain. TOUCHMARK_CHANNEL does not apply to them. */
const MAIN_CHAIN_COMMANDS = ["channel", "config", "devnet", "key"];

/** `command` is given without "touchmark". */
export function runsInChannel(command: string): boolean {
  return (
    command.startsWith("key token") ||
    command.startsWith("channel module") ||
    !MAIN_CHAIN_COMMANDS.includes(command.split(" ", 1).join(""))
  );
}

/** Adds --channel to a command, before any redirection or comment. */
export function withChannelFlag(command: string, channel: string | undefined): string {
  const takesFlag = runsInChannel(command) || command.startsWith("config network trust");
  if (channel === undefined || !takesFlag || /--channel |--help/.test(command)) return command;
  const end = command.search(/ +(?:>|# )[^"']*$|$/);
  return `${command.slice(0, end)} --channel ${channel}${command.slice(end)}`;
}

interface ChannelContext {
  readonly channel: string | undefined;
  readonly channels: Channels;
}

/** From the sentence that mentions a registrar to the end of its line. */
const REGISTRAR_ADVICE = /(?<=^|\. )[^.\n]*registrar.*/m;
const ROLE_ADVICE =
  "A channel has no registrar by default. Its members vote to appoint one with `touchmark governance proposal create grant-role NAME registrar`. It can then grant a trading role with `touchmark participant grant-role NAME ROLE`. Other roles need only a proposal.";

/** Rewrites the advice of an error for a channel. `cause` is the error that was thrown. */
export function withChannelAdvice(
  error: CliError,
  cause: unknown,
  { channel, channels }: ChannelContext,
): CliError {
  const isUnreachable = cause instanceof ClientError && cause.code === "NODE_UNREACHABLE";
  const stopped = isUnreachable ? channels.withNode(cause.subject) : undefined;
  const needsVote = channel !== undefined && error.code === "ROLE_MISSING";
  const general = needsVote ? error.advice.replace(REGISTRAR_ADVICE, ROLE_ADVICE) : error.advice;

  // A command in a channel can also fail on the main chain's trust. The error's subject is a chain id.
  const genesis = channel !== undefined && isTrustError(cause) ? channels.get(channel).genesis : undefined;
  if (genesis && cause instanceof ClientError && cause.subject === channelGenesisOf(genesis)?.mainChainId) {
    return error;
  }

  const advice =
    stopped === undefined
      ? general.replaceAll(/(?<=`touchmark )[^`]+(?=`)/g, (it) => withChannelFlag(it, channel))
      : `This is a node of the channel ${stopped}. Its operator starts it with \`touchmark node start --channel ${stopped}\`.`;
  return new CliError(error.code, error.exit, error.message, advice, cause);
}

/** For `catch`, in a command that starts on the main chain but sends its transaction to a channel. */
export function rethrowInChannel(context: ChannelContext): (cause: unknown) => never {
  return (cause) => {
    const error = toCliError(cause);
    throw error === undefined ? cause : withChannelAdvice(error, cause, context);
  };
}
