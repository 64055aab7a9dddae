import { idToText } from "@touchmark/core";
import { keys } from "@touchmark/state";
import { createSession, revokeSession } from "@touchmark/tasks/identity";
import { performTask, suggest, TaskInput } from "@touchmark/tasks/internal";
import { Argument } from "commander";
import { commands } from "../../session/command.ts";
import type { Invocation } from "../../session/invocation.ts";
import { type NewKeyFlags, openOrCreateKey, PLAIN_KEYS_FLAG } from "../../session/new-keys.ts";
import { runTask, taskCommand } from "../../session/task-command.ts";

/** The id of the session whose local key has this name. */
async function sessionOfLocalKey(cli: Invocation, name: string): Promise<string | undefined> {
  if (!cli.session.keys.names().includes(name)) return undefined;
  const holder = await cli.client.get(keys, await cli.publicKey(name));
  return holder?.kind === "session" ? idToText("sess", holder.id) : undefined;
}

const createSessionCommand = taskCommand(createSession, {
  argument: new Argument("<key-name>", "Name of the new key"),
  flags: [PLAIN_KEYS_FLAG],
  async run(cli, entries, flags: NewKeyFlags, { args: [key = ""] }) {
    const { client } = cli;
    // A mistake in the flags or in the signing key must not leave a new key behind.
    const { signer: _, ...fields } = createSession.input;
    await new TaskInput(client, fields, { given: {}, entries }).all();
    await client.me();

    const signer = await openOrCreateKey(cli, key, flags);
    const { report } = await performTask(client, createSession, entries, { signer });
    await cli.report(
      {
        ...report,
        message: `${report.message} Use it with --as ${key}.`,
        next: [suggest(revokeSession.name, key)],
      },
      { file: cli.session.keys.path(key) },
    );
  },
});

const revokeSessionCommand = taskCommand(revokeSession, {
  async run(cli, entries) {
    const session = (await sessionOfLocalKey(cli, `${entries["session"]}`)) ?? entries["session"];
    await runTask(cli, revokeSession, { session });
  },
});

export const addSessionCommands = commands(createSessionCommand, revokeSessionCommand);
