import { InputError } from "@touchmark/client";
import { closestMatch, type Id } from "@touchmark/core";
import type { Channel } from "@touchmark/state";
import { participantName } from "@touchmark/tasks/internal";
import { channelRole, resolveChannel } from "@touchmark/tasks/internal/channels";
import type { AddCommands } from "../../session/command.ts";
import type { Invocation } from "../../session/invocation.ts";
import { savedChannelGenesis, savedChannelId, savedChannelName } from "../../session/saved-genesis.ts";
import type { GlobalOptions } from "../../session/session.ts";
import { usageError } from "../../terminal/errors.ts";

/** For the commands that name their channel in an argument, and start on the main chain. */
export function onMainChain(add: AddCommands): AddCommands {
  return (program, sessionOf) =>
    add(program, (command) => {
      const [named] = command.args;
      const { channel } = command.optsWithGlobals<GlobalOptions>();
      if (channel && named !== undefined && channel !== named) {
        throw usageError(
          `the command names the channel ${named}, but --channel is ${channel}`,
          "Leave out --channel.",
        );
      }
      return sessionOf(command).on(undefined);
    });
}

/** Finds a channel by its saved name or, on the main chain, by its id or name. `saved` is its saved name. */
export async function findChannel(
  { session, client }: Invocation,
  text: string,
): Promise<{ readonly id: Id<"chan">; readonly saved: string | undefined }> {
  const { names } = session.channels;
  if (names.includes(text)) return { id: savedChannelId(session, text), saved: text };
  const id = await resolveChannel(client, text).catch((error: unknown) => {
    const similar = error instanceof InputError && error.code === "NOT_FOUND" && closestMatch(text, names);
    throw similar
      ? usageError(`unknown channel ${text} (did you mean ${similar}?)`, "See `touchmark channel list`.")
      : error;
  });
  return { id, saved: savedChannelName(session, id) };
}

/** Only the genesis names the founders. The main chain knows just their validator keys. */
export async function absentFounders(
  cli: Invocation,
  saved: string,
  record: Channel,
): Promise<readonly string[]> {
  if (record.status !== "PROPOSED") return [];
  const founders = savedChannelGenesis(cli.session, saved).terms.members.map((it) => it.account);
  const absent = founders.filter((it) => channelRole(record, it) !== "member");
  return await Promise.all(absent.map((it) => participantName(cli.client, it)));
}
