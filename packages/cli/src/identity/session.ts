import { idToText } from "@touchmark/core";
import { keys } from "@touchmark/state";
import { performTask, suggest, TaskInput } from "@touchmark/tasks";
import { createSession, revokeSession } from "@touchmark/tasks/identity";
import type { Command } from "commander";
import type { Invocation } from "../session/invocation.ts";
import { type NewKeyFlags, openOrCreateKey, PLAIN_KEYS_FLAG } from "../session/new-keys.ts";
import type { SessionOf } from "../session/session.ts";
import { addTaskCommand } from "../session/task-command.ts";

/** The id of the session whose local key has this name. */
async function sessionOfLocalKey(cli: Invocation, name: string): Promise<string | undefined> {
  if (!cli.session.keys.names().includes(name)) return undefined;
  const holder = await cli.client.get(keys, await cli.publicKey(name));
  return holder?.kind === "session" ? idToText("sess", holder.id) : undefined;
}

export function addSessionCommands(program: Command, sessionOf: SessionOf): void {
  const create = addTaskCommand(program, createSession, sessionOf, {
    async run(cli, entries) {
      const [{ client }, [key = ""]] = [cli, create.args];
      // A mistake in the flags or in the signing key must not leave a new key behind.
      const { signer: _, ...fields } = createSession.input;
      await new TaskInput(client, fields, { given: {}, entries }).all();
      await client.me();
      const signer = await openOrCreateKey(cli, key, create.opts<NewKeyFlags>());
      const { report } = await performTask(client, createSession, entries, { signer });
      await cli.report({
        message: `${report.message} Use it with --as ${key}.`,
        fields: { ...report.fields, file: cli.session.keys.path(key) },
        next: [suggest(revokeSession.name, key)],
      });
    },
  });
  create.argument("<key-name>", "Name of the new key").option(...PLAIN_KEYS_FLAG);
  const revoke = addTaskCommand(program, revokeSession, sessionOf, {
    async run(cli, entries) {
      const session = (await sessionOfLocalKey(cli, revoke.args[0] ?? "")) ?? entries["session"];
      await cli.report((await performTask(cli.client, revokeSession, { session })).report);
    },
  });
}
