import { bytesToHex, idToText } from "@touchmark/core";
import type { Command } from "commander";
import type { SessionOf } from "../session/session.ts";
import { withExample } from "../terminal/flags.ts";
import { group } from "../terminal/groups.ts";

const AS_FLAG = [
  "--as <name>",
  "Key to sign in with, if the node requires it (default: your only key)",
] as const;

/** Prints a bearer token for other HTTP clients. */
export function addAuthCommands(program: Command, sessionOf: SessionOf): void {
  const token = group(program, "key")
    .command("token")
    .description("Print a bearer token for the node's API, valid for 15 minutes")
    .option("--as <name>", "Key to sign in with (required if you have several)")
    .action(async ({ as }: { readonly as?: string }, command: Command) => {
      const session = sessionOf(command);
      const response = await session.readAccess.signIn(session.api, session.keyName(as));
      const text = bytesToHex(response.token);
      if (!session.isJson) return session.out.value("token", text);
      session.out.record({ ...response, token: text, participant: idToText("acct", response.participant) });
    });
  withExample(token, "key token --as alice");
}

/**
 * Adds --as to the commands that lack it. It cannot be a global flag, because commander would then hide it
 * from the commands that define their own.
 */
export function addSignInFlag(command: Command): void {
  for (const it of command.commands) addSignInFlag(it);
  if (command.commands.length === 0 && !command.options.some((it) => it.long === "--as"))
    command.option(...AS_FLAG);
}
