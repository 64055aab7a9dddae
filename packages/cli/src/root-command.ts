/** The root of the command tree. It imports no other package of Touchmark, so --help and --version are fast. */
import { Command, Option } from "commander";
import manifest from "../package.json" with { type: "json" };
import { inDomain } from "./terminal/hidden.ts";
import { topLevelCommands } from "./top-level.ts";

export const VERSION = manifest.version;

export function withGlobalFlags(program: Command): Command {
  const append = (value: string, previous: readonly string[] = []) => [...previous, value];
  return program
    .option("--home <directory>", "Data directory (default: ~/.touchmark)")
    .option("--node <url>", "Node URL (repeatable)", append)
    .option("--network <name>", "Saved network to use")
    .addOption(inDomain("channels", new Option("--channel <name>", "Run the command in a private channel")))
    .option("--trust <genesis>", "Genesis file to verify responses against")
    .option("--json", "Print one JSON object per line")
    .option("--csv", "Print a list as CSV, with all of its pages")
    .option("--passphrase-file <file>", "Read the key passphrase from a file")
    .option("--read-as <key>", "Key to sign in with, if it differs from --as")
    .option("--api-key-file <file>", "Read as the operator of the first node")
    .option("--timeout <duration>", "How long to wait for a response (default: 30s)");
}

export function rootCommand(writeOut: (text: string) => void, writeErr: (text: string) => void): Command {
  return withGlobalFlags(new Command("touchmark"))
    .description("A permissioned blockchain for manufacturing. To try it, run `touchmark devnet`.")
    .helpOption("-h, --help", "Show help")
    .exitOverride()
    .configureOutput({ writeOut, writeErr });
}

/** Adds the names of the top-level commands without their code, for the help and for corrections. */
export function withOverview(program: Command, disabled: readonly string[]): Command {
  // Some operations have their own --version flag, so the global one exists only without a subcommand.
  program.version(VERSION, "-V, --version", "Show the version").helpCommand(false);
  // The overview must fit on one screen, and its reader has already found this flag.
  program.addHelpOption(new Option("-h, --help").hideHelp());
  for (const { name, heading, summary, domain } of topLevelCommands(disabled))
    inDomain(domain, program.command(name)).description(summary).helpGroup(`${heading}:`);
  return program;
}
