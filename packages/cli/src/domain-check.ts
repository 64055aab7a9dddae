/** Asks the chain before a hidden command runs, and saves the answer for the help. */
import { unprivilegedOwnerOf } from "@touchmark/client/native";
import { disabledDomainError, readDisabledDomains } from "@touchmark/tasks/internal";
import type { Command } from "commander";
import type { KnownDomains } from "./known-domains.ts";
import type { Session, SessionOf } from "./session/session.ts";
import { writeJson } from "./terminal/files.ts";
import { commandPath } from "./terminal/flags.ts";
import { missingDomainOf } from "./terminal/hidden.ts";

/** These commands need a node anyway, so they also update the help. */
const UPDATING_COMMANDS = /^touchmark (?:inbox$|chain status$|governance proposal )/;

async function update(session: Session, { disabled, path }: KnownDomains): Promise<readonly string[]> {
  const light = await session.light();
  if (light === undefined || path === undefined) return disabled;
  const latest = await readDisabledDomains(light);
  // N-597: root must create no file in another user's home.
  const isOthersHome = session.io.isRoot === true && unprivilegedOwnerOf(session.home) !== undefined;
  try {
    if (latest.length < disabled.length && !session.isDryRun && !isOthersHome) writeJson(path, [...latest]);
  } catch {
    // With a read-only home, the command still runs and stays hidden.
  }
  return latest;
}

/** `lastSession` returns the session of the command that has run, whose key is already unlocked. */
export function checkDomains(
  program: Command,
  known: KnownDomains,
  sessionOf: SessionOf,
  lastSession: () => Session | undefined,
): void {
  if (known.disabled.length === 0) return;
  program.hook("preAction", async (_, command) => {
    const flags = command.options.filter((it) => command.getOptionValueSource(it.attributeName()) === "cli");
    const needed = [command, ...flags].flatMap((it) => missingDomainOf(it) ?? []);
    // Offline signing must not need a node.
    if (needed.length === 0 || command.getOptionValue("signOnly") === true) return;
    const disabled = await update(sessionOf(command, { keepsRoot: true }), known);
    const missing = needed.find((it) => disabled.includes(it));
    if (missing !== undefined) throw disabledDomainError(missing);
  });
  program.hook("postAction", async (_, command) => {
    const session = lastSession();
    // The command has succeeded, so a failure here must not change its exit code.
    if (session !== undefined && UPDATING_COMMANDS.test(commandPath(command))) {
      await update(session, known).catch(() => undefined);
    }
  });
}
