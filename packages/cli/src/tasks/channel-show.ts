/** `channel list` and `channel show`. */
import {
  bytesToKey,
  channelRole,
  channels,
  listChannels,
  participantName,
  quorumOf,
  readChannelSummary,
  WorkflowClient,
} from "@touchmark/client";
import type { Command } from "commander";
import { type ChannelOutage, channelJson, channelRows, nextStep } from "../common/channel-output.ts";
import { withCsv } from "../common/csv.ts";
import { toCliError } from "../common/errors.ts";
import { absentFounders, findChannel, onMainChain, savedChannelId } from "../common/find-channel.ts";
import { subcommand } from "../common/flags.ts";
import type { Row } from "../common/output.ts";
import type { SessionOf } from "../common/session.ts";
import { defineTask, onRead, type Task, withTask } from "../common/task.ts";

interface ReadFlags {
  readonly as?: string;
  readonly all?: true;
}

/** Without a chosen key, the summary leaves out the caller's own part. */
function readerOf({ client, hasKey }: Task): WorkflowClient {
  return hasKey ? client : new WorkflowClient({ ...client.options, key: undefined });
}

async function list(task: Task, { all }: ReadFlags): Promise<void> {
  const { client, session, hasKey, out } = task;
  const me = hasKey ? await client.holderOf(await client.publicKey()) : undefined;
  const listed = await listChannels(client, (it) => all === true || channelRole(it, me) !== undefined);
  const saved = session.channels.names.map((name) => ({ name, id: savedChannelId(session, name) }));
  const savedIds = new Set(saved.map((it) => bytesToKey(it.id)));
  const others = listed.filter((it) => !savedIds.has(bytesToKey(it.id)));
  const rows: Row[] = [];
  for (const { id, name } of [...saved, ...others.map((it) => ({ id: it.id, name: it.record.name }))]) {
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
  suggestKey(task, "your part in each channel");
}

async function show(task: Task, text: string, flags: ReadFlags): Promise<void> {
  const { session } = task;
  const { id, saved } = await findChannel(task, text);
  const main = readerOf(task);
  // A channel's nodes answer only to members who sign in.
  const [summary, outage] =
    saved === undefined || !task.hasKey
      ? [await readChannelSummary({ main }, id), undefined]
      : await withTask(session.on(saved), flags, ({ client }) =>
          Promise.all([readChannelSummary({ main, channel: client }, id), outageOf(client)]),
        );
  const founders = saved === undefined ? [] : await absentFounders(task, saved, summary.record);
  const view = { summary, absent: founders, outage, name: text, now: main.now() };
  if (session.isJson) return task.out.record(channelJson(view));
  task.out.record(channelRows(view));
  task.out.note("", ...nextStep(view));
  suggestKey(task, "your balances and the state of the channel's node");
  task.out.verification(true);
}

/** Only selects the advice, so the node's word about its peers is enough. */
async function outageOf({ api, light }: WorkflowClient): Promise<ChannelOutage | undefined> {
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

function suggestKey({ hasKey, session, out }: Task, purpose: string): void {
  if (!hasKey && session.keys.names().length > 1)
    out.note(`You have several keys. Pass --as NAME to see ${purpose}.`);
}

export function addChannelShowTasks(program: Command, sessionOf: SessionOf): void {
  const noun = subcommand(program, "channel");
  const listCommand = defineTask(noun, "list", {
    summary: "List your saved channels, and those in which you are a member or the arbiter",
    examples: ["channel list --as mia", "channel list --all"],
  }).option("--all", "List every channel on the main chain");
  onRead(withCsv(listCommand), onMainChain(sessionOf), list);
  const showCommand = defineTask(noun, "show <channel>", {
    summary: "Show a channel's members, anchors, money and next step",
    details: "Give its name or its id. Without a node of the channel, it shows what the main chain knows.",
    examples: ["channel show supply --as mia"],
  });
  onRead(showCommand, onMainChain(sessionOf), show);
}
