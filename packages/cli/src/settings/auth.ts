import { bytesToHex, idToText } from "@touchmark/core";
import type { Command } from "commander";
import { command } from "../session/command.ts";

const AS_FLAG = [
  "--as <name>",
  "Key to sign in with, if the node requires it (default: your only key)",
] as const;

/** Prints a bearer token for other HTTP clients. */
export const addAuthCommands = command("key token", {
  summary: "Print a bearer token for the node's API, valid for 15 minutes",
  examples: ["key token --as alice"],
  flags: [["--as <name>", "Key to sign in with (required if you have several)"]],
}).onSession(async (session, { as }: { readonly as?: string }) => {
  const response = await session.readAccess.signIn(session.firstApi, session.keyName(as));
  const text = bytesToHex(response.token);
  if (!session.isJson) return session.out.value("token", text);
  session.out.record({ ...response, token: text, participant: idToText("acct", response.participant) });
});

/**
 * Adds --as to the commands that lack it. It cannot be a global flag, because commander would then hide it
 * from the commands that define their own.
 */
export function addSignInFlag(parent: Command): void {
  for (const it of parent.commands) addSignInFlag(it);
  if (parent.commands.length === 0 && !parent.options.some((it) => it.long === "--as")) {
    parent.option(...AS_FLAG);
  }
}
