/** Adds the channel tasks. The CLI knows a channel by its saved name, and can read and write local files. */

import { InputError } from "@touchmark/client";
import { shellQuote } from "@touchmark/client/text";
import { idToText } from "@touchmark/core";
import { channels } from "@touchmark/state";
import { type AnyTask, type Entries, performTask, TaskInput } from "@touchmark/tasks/internal";
import {
  addChannelMember,
  claimChannelPool,
  clientsOf,
  closeChannel,
  confirmRecovery,
  depositToChannel,
  disclose,
  exportDisclosure,
  removeChannelMember,
  settleChannel,
  withdrawFromChannel,
} from "@touchmark/tasks/internal/channels";
import { rethrowInChannel } from "../../session/channel-hints.ts";
import { commands } from "../../session/command.ts";
import type { Invocation } from "../../session/invocation.ts";
import { savedChannelId } from "../../session/saved-genesis.ts";
import { taskCommand } from "../../session/task-command.ts";
import { CliError, EXIT } from "../../terminal/errors.ts";
import { saveOutput } from "../../terminal/files.ts";
import { invite } from "./channel-invite.ts";
import { absentFounders, findChannel, onMainChain } from "./find-channel.ts";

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

/** The advice for their errors must name the channel. */
const SIGNED_IN_CHANNEL: readonly AnyTask[] = [
  withdrawFromChannel,
  addChannelMember,
  removeChannelMember,
  confirmRecovery,
];
const READ_BALANCES: readonly AnyTask[] = [settleChannel, claimChannelPool];
const TRANSFERS: readonly AnyTask[] = [depositToChannel, withdrawFromChannel];

/** Finds the channel of a task. `explain` adds the advice for that channel to an error. */
async function openChannel(main: Invocation, task: AnyTask, entries: Entries) {
  const { id, saved } = await findChannel(main, `${entries["channel"]}`);
  const session = main.session.on(saved);
  if (saved !== undefined && TRANSFERS.includes(task)) await requireFounders(main, saved);
  const explain = (error: unknown): never => {
    if (READ_BALANCES.includes(task) && error instanceof InputError && error.code === "ACCESS_DENIED") {
      throw new InputError(
        error.message,
        `Run \`touchmark node admin api-key issue NAME --channel ${saved}\`, save the key in a file, and pass it with --channel-api-key-file.`,
        error.code,
      );
    }
    if (SIGNED_IN_CHANNEL.includes(task)) rethrowInChannel(session)(error);
    throw error;
  };
  return { given: { channel: id }, session, explain };
}

async function perform(
  main: Invocation,
  task: AnyTask,
  entries: Entries,
  apiKeyFile?: string,
): Promise<void> {
  const { given, session, explain } = await openChannel(main, task, entries);
  if (session.channel !== undefined && apiKeyFile !== undefined) {
    await main.on(session.withApiKeyFile(apiKeyFile));
  }
  const performed = await performTask(main.client, task, entries, given).catch(explain);
  await main.report(performed.report);
}

async function add(main: Invocation, entries: Entries, { out }: { readonly out?: string }): Promise<void> {
  const { given, session, explain } = await openChannel(main, addChannelMember, entries);
  const { result, report } = await performTask(main.client, addChannelMember, entries, given).catch(explain);
  const { request, change } = result;
  if (change.kind === "voting") return await main.report(report);
  main.client.stopDryRunBefore("write the invitation");
  const replaces = change.kind === "replacement" ? change.replaces : undefined;
  const file = await invite(session, request, replaces, out).catch(explain);
  const name = request.participant.name ?? idToText("acct", request.account);
  const outcome = replaces ? `The new node of ${name} can connect until yours restarts.` : report.message;
  main.done({
    message: `${outcome} Send it the invitation, for: touchmark channel join ${request.channel} --invitation ${shellQuote(file)}`,
    fields: { ...report.fields, invitation: file },
  });
}

async function saveProof(main: Invocation, entries: Entries, file: string): Promise<void> {
  const { id } = await findChannel(main, `${entries["channel"]}`);
  const input = new TaskInput(main.client, disclose.input, { given: { channel: id }, entries });
  const request = {
    subject: await input.valueOf(disclose.input.subject),
    include: await input.valueOf(disclose.input.include),
    title: await input.valueOf(disclose.input.title),
  };
  main.client.stopDryRunBefore(`write ${file}`);
  const clients = await clientsOf(main.client, id);
  const exported = await exportDisclosure(clients, request);
  saveOutput(file, `${JSON.stringify(exported)}\n`);
  main.done({
    message: `Saved the proof of the ${request.subject.kind}. Nothing was published.`,
    fields: { file },
    next: [`channel disclosure show ${shellQuote(file)}`],
  });
}

export const addChannelTaskCommands = onMainChain(
  commands(
    ...[depositToChannel, withdrawFromChannel, removeChannelMember, confirmRecovery, closeChannel].map(
      (task) => taskCommand(task, { run: (main, entries) => perform(main, task, entries) }),
    ),
    taskCommand(addChannelMember, { flags: [["--out <file>", "File to write the invitation to"]], run: add }),
    ...READ_BALANCES.map((task) =>
      taskCommand(task, {
        flags: [["--channel-api-key-file <file>", "An API key of your channel node, to read the balances"]],
        run: (main, entries, flags: { readonly channelApiKeyFile?: string }) =>
          perform(main, task, entries, flags.channelApiKeyFile),
      }),
    ),
    taskCommand(disclose, {
      flags: [["-o, --out <path>", "Publish nothing, and write a proof file for a third party"]],
      run: (main, entries, { out }: { readonly out?: string }) =>
        out === undefined ? perform(main, disclose, entries) : saveProof(main, entries, out),
    }),
  ),
);
