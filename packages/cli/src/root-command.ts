/** The root of the command tree. It imports no other package of Touchmark, so --help and --version are fast. */
import { Command, Help, Option } from "commander";
import manifest from "../package.json" with { type: "json" };
import { inDomain } from "./terminal/hidden.ts";
import { topLevelCommands } from "./top-level.ts";

export const VERSION = manifest.version;

/** What a trader and an operator use every day. The help lists the rest only with --all. */
const EVERYDAY_COMMANDS = [
  "inbox",
  "design",
  "order",
  "purchase",
  "shipment",
  "pay",
  "production",
  "unit",
  "participant",
  "devnet",
  "node",
  "chain",
];
const EVERYDAY_OPTIONS = ["home", "node", "json", "version"];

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

/** It filters only the printed text, so that a mistyped name is still corrected to any command or option. */
function formatOverview(program: Command, help: Help): string {
  if (program.getOptionValue("all") === true) return Help.prototype.formatHelp.call(help, program, help);

  const commands = help.visibleCommands(program).filter((it) => EVERYDAY_COMMANDS.includes(it.name()));
  const options = help.visibleOptions(program).filter((it) => EVERYDAY_OPTIONS.includes(it.name()));
  const everyday = Object.assign(new Help(), {
    helpWidth: help.helpWidth,
    visibleCommands: () => commands,
    visibleOptions: () => options,
  });
  const text = everyday.formatHelp(program, everyday);
  return `${text}\nRun \`touchmark --help --all\` for all commands and options.\n`;
}

/** Adds the names of the top-level commands without their code, for the help and for corrections. */
export function withOverview(program: Command, disabled: readonly string[]): Command {
  // Some operations have their own --version flag, so the global one exists only without a subcommand.
  program.version(VERSION, "-V, --version", "Show the version").helpCommand(false);
  // The overview must fit on one screen, and its reader has already found this flag.
  program.addHelpOption(new Option("-h, --help").hideHelp());
  program.addOption(new Option("--all").hideHelp()).configureHelp({ formatHelp: formatOverview });
  for (const { name, heading, summary, domain } of topLevelCommands(disabled)) {
    inDomain(domain, program.command(name)).description(summary).helpGroup(`${heading}:`);
  }
  return program;
}
