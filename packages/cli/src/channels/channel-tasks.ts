/** Adds the channel tasks. The CLI knows a channel by its saved name, and can read and write local files. */

import { InputError } from "@touchmark/client";
import { channels } from "@touchmark/state";
import { type AnyTask, type Entries, performTask, TaskInput } from "@touchmark/tasks";
import {
  clientsOf,
  closeChannel,
  confirmRecovery,
  depositToChannel,
  disclose,
  exportDisclosure,
  removeChannelMember,
  settleChannel,
  withdrawFromChannel,
} from "@touchmark/tasks/channels";
import type { Command } from "commander";
import { rethrowInChannel } from "../session/channel-hints.ts";
import { absentFounders, findChannel, onMainChain, savedChannelId } from "../session/find-channel.ts";
import type { Invocation } from "../session/invocation.ts";
import type { SessionOf } from "../session/session.ts";
import { shellQuote } from "../session/suggestions.ts";
import { addTaskCommand, type LocalSteps } from "../session/task-command.ts";
import { CliError, EXIT } from "../terminal/errors.ts";
import { saveOutput } from "../terminal/files.ts";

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
const SIGNED_IN_CHANNEL: readonly AnyTask[] = [withdrawFromChannel, removeChannelMember, confirmRecovery];
const TRANSFERS: readonly AnyTask[] = [depositToChannel, withdrawFromChannel];

async function perform(
  main: Invocation,
  task: AnyTask,
  entries: Entries,
  apiKeyFile?: string,
): Promise<void> {
  const { id, saved } = await findChannel(main, `${entries["channel"]}`);
  const session = main.session.on(saved);
  if (saved !== undefined && TRANSFERS.includes(task)) await requireFounders(main, saved);
  if (saved !== undefined && apiKeyFile !== undefined) await main.on(session.withApiKeyFile(apiKeyFile));
  const { report } = await performTask(main.client, task, entries, { channel: id }).catch(
    (error: unknown) => {
      if (task === settleChannel && error instanceof InputError && error.code === "ACCESS_DENIED")
        throw new InputError(
          error.message,
          `Run \`touchmark node admin api-key issue NAME --channel ${saved}\`, save the key in a file, and pass it with --channel-api-key-file.`,
          error.code,
        );
      if (!SIGNED_IN_CHANNEL.includes(task)) throw error;
      return rethrowInChannel(session)(error);
    },
  );
  await main.report(report);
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
  saveOutput(file, `${JSON.stringify(await exportDisclosure(await clientsOf(main.client, id), request))}\n`);
  main.done({
    message: `Saved the proof of the ${request.subject.kind}. Nothing was published.`,
    fields: { file },
    next: [`channel disclosure show ${shellQuote(file)}`],
  });
}

export function addChannelTaskCommands(program: Command, sessionOf: SessionOf): void {
  const add = (task: AnyTask, run: LocalSteps["run"]) =>
    addTaskCommand(program, task, onMainChain(sessionOf), { run });
  for (const task of [depositToChannel, closeChannel, ...SIGNED_IN_CHANNEL])
    add(task, (main, entries) => perform(main, task, entries));
  add(settleChannel, (main, entries, { channelApiKeyFile: file }) =>
    perform(main, settleChannel, entries, typeof file === "string" ? file : undefined),
  ).option(
    "--channel-api-key-file <file>",
    "An API key of your channel node, with which --by-balances reads",
  );
  add(disclose, (main, entries, { out }) =>
    typeof out === "string" ? saveProof(main, entries, out) : perform(main, disclose, entries),
  ).option("-o, --out <path>", "Publish nothing, and write a proof file for a third party");
}
