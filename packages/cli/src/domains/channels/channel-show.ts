/** `channel list`, `channel show` and `channel disclosure show`. */

import { bytesToKey } from "@touchmark/core";
import { channels, quorumOf } from "@touchmark/state";
import { participantName, TaskClient } from "@touchmark/tasks/internal";
import { channelRole, listChannels, readChannelSummary } from "@touchmark/tasks/internal/channels";
import { command, commands } from "../../session/command.ts";
import { type Invocation, withInvocation } from "../../session/invocation.ts";
import { savedChannelId } from "../../session/saved-genesis.ts";
import { toCliError } from "../../terminal/errors.ts";
import type { Row } from "../../terminal/output.ts";
import { type ChannelOutage, channelJson, channelRows, nextStep } from "./channel-output.ts";
import { openDisclosure, printDisclosure } from "./disclosure-output.ts";
import { absentFounders, findChannel, onMainChain } from "./find-channel.ts";

interface ReadFlags {
  readonly as?: string;
  readonly all?: true;
}

/** Without a chosen key, the summary leaves out the caller's own part. */
function readerOf({ client, hasKey }: Invocation): TaskClient {
  return hasKey ? client : new TaskClient({ ...client.options, key: undefined });
}

async function list(cli: Invocation, { all }: ReadFlags): Promise<void> {
  const { client, session, out } = cli;
  const me = await cli.reader();
  const listed = await listChannels(client, (it) => all === true || channelRole(it, me) !== undefined);
  const saved = session.channels.names.map((name) => ({ name, id: savedChannelId(session, name) }));
  const savedIds = new Set(saved.map((it) => bytesToKey(it.id)));
  const unsaved = listed
    .filter((it) => !savedIds.has(bytesToKey(it.id)))
    .map((it) => ({ id: it.id, name: it.record.name }));

  const rows: Row[] = [];
  for (const { id, name } of [...saved, ...unsaved]) {
    const record = await client.get(channels, id);
    const members = await Promise.all(
      (record?.members ?? []).map((it) => participantName(client, it.account)),
    );
    rows.push({
      name,
      id: out.id("chan", id),
      status: record?.status ?? "UNREGISTERED",
      members: session.isJson ? members : members.join(", "),
      you: record && channelRole(record, me),
      saved: savedIds.has(bytesToKey(id)),
    });
  }

  const none = all ? "No channels are registered." : "You have no channels. --all lists those of others.";
  out.list(["name", "id", "status", "members", "you", "saved"], rows, none);
  suggestKey(cli, "your part in each channel");
}

async function show(cli: Invocation, text: string, flags: ReadFlags): Promise<void> {
  const { session } = cli;
  const { id, saved } = await findChannel(cli, text);
  const main = readerOf(cli);

  // A channel's nodes answer only to members who sign in.
  const [summary, outage] =
    saved === undefined || !cli.hasKey
      ? [await readChannelSummary({ main }, id), undefined]
      : await withInvocation(session.on(saved), flags, ({ client }) =>
          Promise.all([readChannelSummary({ main, channel: client }, id), detectOutage(client)]),
        );
  const founders = saved === undefined ? [] : await absentFounders(cli, saved, summary.record);
  const view = { summary, absent: founders, outage, name: text, now: main.now() };

  if (session.isJson) return cli.out.record(channelJson(view));
  cli.out.record(channelRows(view));
  cli.out.note("", ...nextStep(view));
  suggestKey(cli, "your balances and the state of the channel's node");
  cli.out.verification(true);
}

/**
 * Finds out whether the channel is stalled or its node is unreachable. The result only selects the advice, so
 * the node's word about its peers is enough.
 */
async function detectOutage({ api, light }: TaskClient): Promise<ChannelOutage | undefined> {
  try {
    const { isValidator, validators, peers } = await api.status();
    if (isValidator && peers + 1 < quorumOf(validators)) return "stalled";
    await light.readHead();
    return undefined;
  } catch (error) {
    const code = toCliError(error)?.code;
    if (code === undefined) throw error;
    if (code === "STALE") return "stalled";
    return code === "NODE_UNREACHABLE" ? "unreachable" : undefined;
  }
}

function suggestKey({ hasKey, session, out }: Invocation, purpose: string): void {
  if (!hasKey && session.keys.names().length > 1) {
    out.note(`You have several keys. Pass --as NAME to see ${purpose}.`);
  }
}

const listCommand = command("channel list", {
  summary: "List your saved channels, and those in which you are a member or the arbiter",
  examples: ["channel list --as mia", "channel list --all"],
  flags: [["--all", "List every channel on the main chain"]],
  csv: true,
}).onRead(list);

const showCommand = command("channel show <channel>", {
  summary: "Show a channel's members, anchors, money and next step",
  details: "Give its name or its id. Without a node of the channel, it shows what the main chain knows.",
  examples: ["channel show supply --as mia"],
}).onRead(show);

export const addChannelShowCommands = onMainChain(commands(listCommand, showCommand));

export const addDisclosureCommands = command("channel disclosure show <disclosure>", {
  summary: "Verify and show a record that a channel has disclosed",
  details:
    "Takes a disclosure's id or a proof file. It needs only the main chain's genesis (see --trust), and no access to the channel.",
  examples: ["channel disclosure show dscl1k3v9", "channel disclosure show hub.json --trust genesis.json"],
}).onSession(async (session, text: string) => {
  printDisclosure(session, await openDisclosure(session, text));
});
