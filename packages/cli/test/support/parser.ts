import type { Command } from "commander";
import { createProgram } from "../../src/program.ts";

export { BETA_PACKAGE_COMMANDS, isBeta } from "../../src/terminal/stability.ts";

const ignore = () => undefined;
const noInput = () => Promise.reject(new Error("unexpected prompt"));

/** The real command tree, with actions that do nothing. With a top-level command, only the part that it loads. */
export async function parser(topLevel = "config completion"): Promise<Command> {
  const host = { env: {}, homeDirectory: "", isTerminal: false, nodeBinary: "" };
  const streams = { out: ignore, err: ignore, flush: () => Promise.resolve(undefined) };
  const input = { readInput: noInput, promptHidden: noInput, confirm: noInput };
  const io = { ...host, ...streams, ...input, interrupted: new AbortController().signal };
  const program = await createProgram(topLevel.split(" "), io, { err: ignore, setExit: ignore });
  const commands = [program];
  for (const command of commands) {
    commands.push(...command.commands);
    if (command.commands.length === 0) command.action(ignore);
  }
  return program;
}

/** The text that --help prints. Unlike `helpInformation`, it includes the examples. */
export function helpOf(command: Command): string {
  const parts: string[] = [];
  command.configureOutput({ writeOut: (text) => parts.push(text) }).outputHelp();
  return parts.join("");
}
