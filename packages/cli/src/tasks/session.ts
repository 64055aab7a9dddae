import {
  grantSession,
  hexToBytes,
  type Id,
  idToText,
  keys,
  resolve,
  revokeSession,
  sessions,
  timeToText,
} from "@touchmark/client";
import type { Command } from "commander";
import { subcommand } from "../common/flags.ts";
import type { SessionOf } from "../common/session.ts";
import { defineTask, onWrite, type Task } from "../common/task.ts";
import { type NewKeyFlags, openOrCreateKey, PLAIN_KEYS_FLAG } from "./new-keys.ts";
import { parseScope, type ScopeFlags, withScopeFlags } from "./scope-flags.ts";

interface GrantFlags extends ScopeFlags, NewKeyFlags {
  readonly read?: boolean;
}

/** Finds a session by the name of its local key, or by its id. */
async function findSession({ client, session }: Task, text: string): Promise<Id<"sess">> {
  const key = session.keys.names().includes(text)
    ? hexToBytes(await session.keys.publicKey(text))
    : undefined;
  const holder = key && (await client.get(keys, key));
  return holder?.kind === "session" ? holder.id : (await resolve(client, sessions, text)).id;
}

/** Temporary keys. */
export function addSessionTasks(program: Command, sessionOf: SessionOf): void {
  const noun = subcommand(program, "session");
  const grant = defineTask(noun, "grant <key-name>", {
    summary: "Create a temporary key with limited rights, for a script or a device",
    examples: ["session grant till --allow pay.transfer --limit 50EUR --expires 8h --as cy"],
  });
  withScopeFlags(grant, "1d")
    .option("--read", "Also let the key read everything that you can read")
    .option(...PLAIN_KEYS_FLAG);
  onWrite(grant, sessionOf, async (task, key: string, flags: GrantFlags) => {
    const scope = await parseScope(task, flags);
    // Checks the signing key before another key is created.
    await task.client.me();
    const signer = await openOrCreateKey(task, key, flags);
    const { session, until } = await grantSession(task.client, {
      ...scope,
      signer,
      mayRead: flags.read === true,
    });
    task.done({
      message: `Granted a session. Use it with --as ${key}.`,
      fields: {
        session: idToText("sess", session),
        file: task.session.keys.path(key),
        expires: timeToText(until),
      },
      next: [`session revoke ${key}`],
    });
  });
  const revoke = defineTask(noun, "revoke <session>", {
    summary: "End a session, given by its key's name or its id",
    examples: ["session revoke till --as cy"],
  });
  onWrite(revoke, sessionOf, async (task, text: string, _: object) => {
    const session = await findSession(task, text);
    await revokeSession(task.client, { session });
    task.done({ message: "Revoked the session.", fields: { session: idToText("sess", session) } });
  });
}
