import { timeToText } from "@touchmark/client/text";
import { hexToBytes, type Id, idToText } from "@touchmark/core";
import { keys, sessions } from "@touchmark/state";
import { resolve } from "@touchmark/tasks";
import { grantSession, revokeSession } from "@touchmark/tasks/identity";
import type { Command } from "commander";
import { defineCommand, type Invocation, onWrite } from "../session/invocation.ts";
import { type NewKeyFlags, openOrCreateKey, PLAIN_KEYS_FLAG } from "../session/new-keys.ts";
import type { SessionOf } from "../session/session.ts";
import { group } from "../terminal/groups.ts";
import { parseScope, type ScopeFlags, withScopeFlags } from "./scope-flags.ts";

interface GrantFlags extends ScopeFlags, NewKeyFlags {
  readonly read?: boolean;
}

/** Finds a session by the name of its local key, or by its id. */
async function findSession({ client, session }: Invocation, text: string): Promise<Id<"sess">> {
  const key = session.keys.names().includes(text)
    ? hexToBytes(await session.keys.publicKey(text))
    : undefined;
  const holder = key && (await client.get(keys, key));
  return holder?.kind === "session" ? holder.id : (await resolve(client, sessions, text)).id;
}

/** Temporary keys. */
export function addSessionCommands(program: Command, sessionOf: SessionOf): void {
  const noun = group(program, "participant session");
  const grant = defineCommand(noun, "grant <key-name>", {
    summary: "Create a temporary key with limited rights, for a script or a device",
    examples: ["participant session create till --allow pay.transfer --limit 50EUR --expires 8h --as cy"],
  });
  withScopeFlags(grant, "1d")
    .option("--read", "Also let the key read everything that you can read")
    .option(...PLAIN_KEYS_FLAG);
  onWrite(grant, sessionOf, async (cli, key: string, flags: GrantFlags) => {
    const scope = await parseScope(cli, flags);
    // Checks the signing key before another key is created.
    await cli.client.me();
    const signer = await openOrCreateKey(cli, key, flags);
    const { session, until } = await grantSession(cli.client, {
      ...scope,
      signer,
      mayRead: flags.read === true,
    });
    cli.done({
      message: `Granted a session. Use it with --as ${key}.`,
      fields: {
        session: idToText("sess", session),
        file: cli.session.keys.path(key),
        expires: timeToText(until),
      },
      next: [`participant session revoke ${key}`],
    });
  });
  const revoke = defineCommand(noun, "revoke <session>", {
    summary: "End a session, given by its key's name or its id",
    examples: ["participant session revoke till --as cy"],
  });
  onWrite(revoke, sessionOf, async (cli, text: string, _: object) => {
    const session = await findSession(cli, text);
    await revokeSession(cli.client, { session });
    cli.done({ message: "Revoked the session.", fields: { session: idToText("sess", session) } });
  });
}
