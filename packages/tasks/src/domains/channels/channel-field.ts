/** The channel that a task names, and the user's clients on both of its chains. */

import { InputError } from "@touchmark/client";
import { type Id, idToText } from "@touchmark/core";
import { type Channel, channels } from "@touchmark/state";
import { field } from "../../fields/field.ts";
import { lookUpId } from "../../fields/records.ts";
import { participantName, resolveParticipant } from "../../records/names.ts";
import { TaskClient } from "../../runtime/client.ts";
import { Field, type FieldContext } from "../../runtime/field.ts";
import { suggest } from "../../runtime/task-runner.ts";
import { channelRole, resolveChannel } from "./lookup.ts";

/** A main-chain client with which the tasks of this channel can reach both chains. */
export function linkClients({ main, channel }: ChannelClients): TaskClient {
  const clientOn = (id: Id<"chan"> | undefined): Promise<TaskClient> =>
    Promise.resolve(id === undefined ? onMain : inChannel);
  const onMain = new TaskClient({ ...main.options, clientOn });
  const inChannel = new TaskClient({ ...channel.options, clientOn });
  return onMain;
}

/** A client without the option `clientOn` must itself be on the main chain. */
export async function mainChainOf(client: TaskClient): Promise<TaskClient> {
  const main = client.options.clientOn === undefined ? client : await client.options.clientOn(undefined);
  if (main !== undefined) return main;
  throw new InputError(
    "you are not signed in on the main chain",
    "Use a main-chain node, and a key that is registered there.",
    "NOT_A_MEMBER",
  );
}

export async function channelClientOf(client: TaskClient, id: Id<"chan">): Promise<TaskClient> {
  const channel = await client.options.clientOn?.(id);
  if (channel !== undefined) return channel;
  throw new InputError(
    "this needs a node of the channel",
    "Join the channel, or connect your node and sign in to it.",
    "NOT_A_MEMBER",
    {
      fix: suggest("channel.show", idToText("chan", id)),
    },
  );
}

export async function clientsOf(client: TaskClient, id: Id<"chan">): Promise<ChannelClients> {
  return { main: await mainChainOf(client), channel: await channelClientOf(client, id) };
}

/** The code of a channel's currency, if it has exactly one. */
export async function onlyCurrencyOf(client: TaskClient, id: Id<"chan">): Promise<string | undefined> {
  const { currencies } = await (await mainChainOf(client)).require(channels, id);
  return currencies.length === 1 ? currencies[0]?.code : undefined;
}

/** The first argument of a task. It fits channels with one of these statuses, in which the viewer has one of these roles. */
export function channelField(
  statuses: readonly Channel["status"][],
  roles: readonly ReturnType<typeof channelRole>[] = ["member"],
): Field<Id<"chan">> {
  const { kind, options } = field.record(channels, {
    hint: "The channel's name or id",
    where: async (it, { client }) =>
      statuses.includes(it.status) && roles.includes(channelRole(it, await client.me())),
    find: async (text, { client }) => ({ id: await resolveChannel(await mainChainOf(client), text) }),
    display: async (id, { client }) => (await (await mainChainOf(client)).require(channels, id)).name,
  });
  return new Field<Id<"chan">>(
    { ...kind, currencyOf: (id, { client }) => onlyCurrencyOf(client, id) },
    options,
  ).positional();
}

/** A participant has another id on each chain, so its name is resolved on the chain that `clientOf` returns. */
export function memberField(
  label: string,
  hint: string,
  clientOf: (context: FieldContext) => Promise<TaskClient>,
) {
  return field.parsed<Id<"acct">>(label, hint, {
    argument: "member",
    parse: (text, context) =>
      lookUpId(context, "acct", text, async () => resolveParticipant(await clientOf(context), text)),
    display: async (id, context) => participantName(await clientOf(context), id),
  });
}

/** One participant's clients for the main chain and for a channel. */
export interface ChannelClients {
  readonly main: TaskClient;
  readonly channel: TaskClient;
}
