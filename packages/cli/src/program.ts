import { Command, CommanderError } from "commander";
import manifest from "../package.json" with { type: "json" };
import { addAdminCommands } from "./commands/admin.ts";
import { addAuthCommands, addSignInFlag } from "./commands/auth.ts";
import { addChipCommands } from "./commands/chip.ts";
import { addCompletionCommand } from "./commands/completion.ts";
import { addCustodianCommands } from "./commands/custodian.ts";
import { addDevnetCommand } from "./commands/devnet.ts";
import { addGenesisCommands } from "./commands/genesis.ts";
import { addKeyCommands } from "./commands/key.ts";
import { addLoadCommand } from "./commands/load.ts";
import { addModuleCommands } from "./commands/module.ts";
import { addNetworkCommands } from "./commands/network.ts";
import { addAuditCommand, addNodeCommands } from "./commands/node.ts";
import { addNouns, addReadCommands } from "./commands/nouns.ts";
import { addNtagCommands } from "./commands/ntag.ts";
import { addOperationCommands } from "./commands/operations.ts";
import { addProofCommands } from "./commands/proof.ts";
import { addAccountCommands, addEventsCommand, addQueryCommands } from "./commands/queries.ts";
import { addTransactionCommands } from "./commands/tx.ts";
import { addValidatorCommands } from "./commands/validator.ts";
import { runsInChannel, withChannelAdvice } from "./common/channel-hints.ts";
import { checkCsvFlag } from "./common/csv.ts";
import { CliError, EXIT, toCliError, usageError } from "./common/errors.ts";
import { checkRequiredOptions, collect, commandPath } from "./common/flags.ts";
import type { Io } from "./common/io.ts";
import { loadSessionModules } from "./common/modules.ts";
import { printable } from "./common/output.ts";
import { type GlobalOptions, Session, type SessionOf } from "./common/session.ts";
import { paint } from "./common/terminal.ts";
import { addTaskCommands } from "./tasks/all.ts";

const VERSION = manifest.version;
const QUERY_GROUP = "Query commands:";
const LEDGER_GROUP = "Ledger commands (run `touchmark COMMAND --help` for subcommands):";
/** The commands in these groups read from a node, and so may need to sign in. */
const READING_GROUPS = [QUERY_GROUP, LEDGER_GROUP];

interface ProgramHooks {
  /** Receives commander's error output. */
  readonly err: (text: string) => void;
  readonly setExit: (code: number) => void;
  readonly onSession?: (session: Session) => void;
  /** Whether to build the commands under `op NOUN`. They are half of the tree. The default builds them all. */
  readonly needsVerbs?: (noun: string) => boolean;
}

function withGlobalFlags(program: Command): Command {
  return program
    .option("--home <directory>", "Data directory (env: TOUCHMARK_HOME, default: ~/.touchmark)")
    .option(
      "--node <url>",
      "Node URL, repeatable (env: TOUCHMARK_NODE, default: http://127.0.0.1:7702)",
      collect,
    )
    .option("--network <name>", "Saved network to use (env: TOUCHMARK_NETWORK)")
    .option("--channel <name>", "Run the command in a private channel (env: TOUCHMARK_CHANNEL)")
    .option("--trust <genesis>", "Genesis file to verify responses against")
    .option("--json", "Print one JSON object per line")
    .option("--csv", "Print a list as CSV, with all of its pages")
    .option("--passphrase-file <file>", "Read the key passphrase from a file (or set TOUCHMARK_PASSPHRASE)")
    .option("--read-as <key>", "Key to sign in with, if it differs from --as")
    .option("--api-key-file <file>", "Read as the operator of the first node (or set TOUCHMARK_API_KEY)")
    .option("--timeout <duration>", "How long to wait for a response", "30s");
}

function channelOf(command: string, options: GlobalOptions, { env }: Io): string | undefined {
  // An empty name selects the main chain.
  return (options.channel ?? (runsInChannel(command) ? env["TOUCHMARK_CHANNEL"] : undefined)) || undefined;
}

/** Builds the command tree. */
export function createProgram(argv: readonly string[], io: Io, hooks: ProgramHooks): Command {
  const { err, setExit, needsVerbs = () => true } = hooks;
  const program = withGlobalFlags(new Command("touchmark"))
    .description(
      "Run and use Touchmark, a permissioned blockchain for manufacturing.\n\nTo try it, run `touchmark devnet` and follow docs/guide/tutorial.md.",
    )
    .helpOption("-h, --help", "Show help")
    .exitOverride()
    .configureOutput({ writeOut: io.out, writeErr: err });
  const sessionOf: SessionOf = (command) => {
    const options = command.optsWithGlobals<GlobalOptions>();
    const channel = channelOf(commandPath(command).slice("touchmark ".length), options, io);
    const session = new Session(io, { ...options, channel });
    hooks.onSession?.(session);
    return session;
  };
  program.commandsGroup(LEDGER_GROUP);
  addNouns(program);
  addNtagCommands(program, sessionOf);
  addTaskCommands(program, sessionOf);
  addOperationCommands(program, sessionOf, needsVerbs);
  addReadCommands(program, sessionOf);
  addAuditCommand(program, sessionOf, setExit);
  addValidatorCommands(program, sessionOf);
  addCustodianCommands(program, sessionOf);
  addAccountCommands(program, sessionOf);
  program.commandsGroup("Node commands:");
  addDevnetCommand(program, sessionOf, setExit);
  addNodeCommands(program, sessionOf, setExit);
  addAdminCommands(program, sessionOf);
  addGenesisCommands(program, sessionOf);
  addModuleCommands(program, sessionOf);
  program.commandsGroup(QUERY_GROUP);
  addQueryCommands(program, sessionOf);
  addEventsCommand(program, sessionOf);
  addProofCommands(program, sessionOf);
  program.commandsGroup("Client commands:");
  addKeyCommands(program, sessionOf);
  addAuthCommands(program, sessionOf);
  addChipCommands(program, sessionOf);
  addTransactionCommands(program, sessionOf);
  addLoadCommand(program, sessionOf, setExit);
  addNetworkCommands(program, sessionOf);
  program.commandsGroup("Additional commands:");
  addCompletionCommand(program, sessionOf);
  program
    .command("help")
    .description("Show help")
    .action(() => program.outputHelp());
  // Some operations have their own --version flag, so add the global one only when there is no subcommand.
  if (!argv.some((word) => program.commands.some((it) => it.name() === word)))
    program.version(VERSION, "-V, --version", "Show the version");
  for (const it of program.commands)
    if (READING_GROUPS.includes(it.helpGroup()) || it.name() === "tx") addSignInFlag(it);
  checkCsvFlag(program);
  checkRequiredOptions(program);
  addUsageHints(program);
  return program;
}

/** Makes every usage error end with a hint to run --help. */
function addUsageHints(command: Command): void {
  command.helpCommand(false).showHelpAfterError(`Run \`${commandPath(command)} --help\` for usage.`);
  for (const it of command.commands) addUsageHints(it);
}

/** These commands must work while a channel's module is missing, because they install it. */
const INSTALLING_COMMANDS = ["module", "channel"];

/** N-476: a channel's modules add commands, so the channel is read from the global flags before all others. */
function channelSessionOf(argv: readonly string[], io: Io): Session | undefined {
  const parser = withGlobalFlags(new Command())
    .exitOverride()
    .configureOutput({ writeErr: () => undefined });
  try {
    const { operands } = parser.parseOptions([...argv]);
    const options = parser.opts<GlobalOptions>();
    const channel = channelOf(operands.join(" "), options, io);
    if (channel === undefined || INSTALLING_COMMANDS.includes(operands[0] ?? "")) return undefined;
    return new Session(io, { ...options, channel });
  } catch (error) {
    // The full parse reports the same error, with the right advice.
    if (error instanceof CommanderError) return undefined;
    throw error;
  }
}

/** Runs one command and returns its exit code. `argv` excludes the binary's name. */
export async function run(argv: readonly string[], io: Io): Promise<number> {
  let exit: number = EXIT.ok;
  // Capture commander's errors, to print them in the same format as all others.
  let commanderOutput = "";
  const err = (text: string) => {
    commanderOutput += text;
  };
  const setExit = (code: number) => {
    exit = code;
  };
  const needsVerbs = (noun: string) =>
    argv.includes("completion") || (argv.includes("op") && argv.includes(noun));
  let session: Session | undefined;
  const onSession = (it: Session) => {
    session = it;
  };
  try {
    await loadSessionModules(channelSessionOf(argv, io));
    const program = createProgram(argv, io, { err, setExit, needsVerbs, onSession });
    if (argv.length === 0) {
      io.out(`touchmark ${VERSION}\n\n${program.helpInformation()}`);
      return EXIT.ok;
    }
    await program.parseAsync(argv, { from: "user" });
    const lost = await io.flush();
    if (lost === undefined) return exit;
    const advice =
      "Fix the destination and repeat the command. A transaction that it sent is not signed again.";
    throw new CliError("OUTPUT_FAILED", EXIT.internal, `cannot write the output: ${lost.message}`, advice);
  } catch (error) {
    if (error instanceof CommanderError && error.exitCode === 0) return EXIT.ok;
    const cliError =
      error instanceof CommanderError ? fromCommanderError(error, commanderOutput) : toCliError(error);
    if (cliError === undefined) throw error;
    printError(
      io,
      session === undefined ? cliError : withChannelAdvice(cliError, error, session),
      argv.includes("--json"),
    );
    return cliError.exit;
  }
}

/** Converts an error from the commander library. If a subcommand is missing, the advice is the help text. */
function fromCommanderError({ code, message }: CommanderError, commanderOutput: string): CliError {
  const lines = commanderOutput.trimEnd().split("\n");
  if (code === "commander.help") return usageError("missing subcommand", commanderOutput.trimEnd());
  return usageError(message.replace(/^error: /, "").replace("\n", " "), lines.at(-1) ?? "");
}

function printError(io: Io, { code, message, advice }: CliError, isJson: boolean): void {
  if (isJson) return io.err(`${JSON.stringify({ error: code, message, advice })}\n`);
  const adviceLines = advice === "" ? [] : advice.split("\n").map((it) => `  ${printable(it)}`.trimEnd());
  io.err(`${[`${paint(io, "red", code)}: ${printable(message)}`, ...adviceLines].join("\n")}\n`);
}
