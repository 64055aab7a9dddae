/** Declares the commands that are not tasks: those that only read, and those that need a local process. */

import type { Argument, Command } from "commander";
import { withCsv } from "../terminal/csv.ts";
import { type Flag, withExample, withFlags } from "../terminal/flags.ts";
import { group } from "../terminal/groups.ts";
import { type Invocation, type SigningFlags, withInvocation } from "./invocation.ts";
import type { Privileges, Session, SessionOf } from "./session.ts";

export type AddCommands = (program: Command, sessionOf: SessionOf) => void;

export interface CommandDeclaration extends Privileges {
  /** One line, without a full stop. */
  readonly summary: string;
  /** Further sentences for the command's own help. */
  readonly details?: string | undefined;
  /** Commands without "touchmark" that work on the devnet. */
  readonly examples: readonly [string, ...string[]];
  /** The help for the argument in the usage, or an argument with choices or a default. */
  readonly argument?: string | Argument | undefined;
  readonly flags?: readonly Flag[];
  /** The command accepts --csv. If it prints several tables, this lists their names. */
  readonly csv?: boolean | readonly string[];
}

export const KEY_FLAG = ["--as <key>", "Your key, if you have several (env: TOUCHMARK_AS)"] as const;
export const FOR_FLAG = ["--for <participant>", "Act for this participant under a delegation"] as const;

/** Adds a command without an action. `usage` is the full command, such as "order show <order>". */
export function addCommand(program: Command, usage: string, declaration: CommandDeclaration): Command {
  const { summary, details, examples, argument, flags = [], csv = false } = declaration;
  const [, parents, verb = usage] = /^([^<[]+) (\w.*)$/.exec(usage) ?? [];
  const added = (parents === undefined ? program : group(program, parents)).command(verb).summary(summary);
  added.description(details === undefined ? summary : `${summary}.\n\n${details}`);
  if (typeof argument === "object") added.addArgument(argument);
  else for (const it of added.registeredArguments) it.description = argument ?? "";
  withFlags(withExample(added, ...examples), flags);
  if (csv === false) return added;
  const tables = csv === true ? [] : csv;
  return withCsv(added, ...tables);
}

/** Receives the command's arguments, its flags and the command itself. */
type Handler<Context, Args extends unknown[]> = (context: Context, ...args: Args) => unknown;

export function command(usage: string, declaration: CommandDeclaration) {
  return {
    /** For a command that can work without a genesis. */
    onSession<Args extends unknown[]>(handler: Handler<Session, Args>): AddCommands {
      return (program, sessionOf) => {
        const added = addCommand(program, usage, declaration);
        added.action(async (...args: Args) => void (await handler(sessionOf(added, declaration), ...args)));
      };
    },
    /** For a command that reads with proofs. */
    onRead<Args extends unknown[]>(handler: Handler<Invocation, Args>): AddCommands {
      return (program, sessionOf) => {
        const added = addCommand(program, usage, {
          ...declaration,
          flags: [...(declaration.flags ?? []), FOR_FLAG],
        });
        added.action((...args: Args) =>
          withInvocation(sessionOf(added), added.opts<SigningFlags>(), async (cli) => {
            await handler(cli, ...args);
          }),
        );
      };
    },
  };
}

export function commands(...parts: readonly AddCommands[]): AddCommands {
  return (program, sessionOf) => {
    for (const add of parts) add(program, sessionOf);
  };
}
