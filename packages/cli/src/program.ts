/** Builds the command tree, runs the command and prints its error, for each command line that run.ts passes on. */
import { disabledDomainError } from "@touchmark/tasks/internal";
import { Command, CommanderError } from "commander";
import { addTopLevelCommands } from "./commands.ts";
import { checkDomains } from "./domain-check.ts";
import { BETA_DOMAINS } from "./domains.ts";
import { domainsOfChain, domainsOfNetwork, type KnownDomains } from "./known-domains.ts";
import { rootCommand, withGlobalFlags, withOverview } from "./root-command.ts";
import { runsInChannel, withChannelAdvice } from "./session/channel-hints.ts";
import { laterVersionWarning } from "./session/later-version.ts";
import { choosePrevious } from "./session/launcher.ts";
import { loadSessionModules } from "./session/modules.ts";
import { type GlobalOptions, Session, type SessionOf } from "./session/session.ts";
import { withFix } from "./session/suggestions.ts";
import { checkCsvFlag } from "./terminal/csv.ts";
import { CliError, DOCTOR_UNKNOWN, EXIT, toCliError, usageError } from "./terminal/errors.ts";
import { acceptYesFlag, checkRequiredOptions, commandPath } from "./terminal/flags.ts";
import { findCommand } from "./terminal/groups.ts";
import { hideDomains, isOffered, missingDomainOf } from "./terminal/hidden.ts";
import type { Io } from "./terminal/io.ts";
import { printable } from "./terminal/output.ts";
import { showStability } from "./terminal/stability.ts";
import { paint, WARNING_STYLE } from "./terminal/terminal.ts";
import { TOP_LEVEL_NAMES } from "./top-level.ts";

interface ProgramHooks {
  /** Receives commander's error output. */
  readonly err: (text: string) => void;
  readonly setExit: (code: number) => void;
  readonly onSession?: (session: Session) => void;
}

function channelOf(command: string, options: GlobalOptions, { env }: Io): string | undefined {
  // An empty name selects the main chain.
  return (options.channel ?? (runsInChannel(command) ? env["TOUCHMARK_CHANNEL"] : undefined)) || undefined;
}

/** The command's words and its global flags. Undefined if a flag is invalid, which the full parse reports. */
function parseGlobalFlags(argv: readonly string[]) {
  const parser = withGlobalFlags(new Command())
    .exitOverride()
    .configureOutput({ writeErr: () => undefined });
  try {
    return { words: parser.parseOptions([...argv]).operands, options: parser.opts<GlobalOptions>() };
  } catch (error) {
    if (error instanceof CommanderError) return undefined;
    throw error;
  }
}

/** Builds the part of the command tree that `argv` needs. Only `config completion` needs all of it. */
export async function createProgram(argv: readonly string[], io: Io, hooks: ProgramHooks): Promise<Command> {
  const { err, setExit } = hooks;
  const program = rootCommand(io.out, err);
  const known = knownDomainsOf(argv, io);
  const { disabled } = known;

  let session: Session | undefined;
  const sessionOf: SessionOf = (command, { keepsRoot = false } = {}) => {
    const options = command.optsWithGlobals<GlobalOptions>();
    const channel = channelOf(commandPath(command).slice("touchmark ".length), options, io);
    session = new Session(io, { ...options, channel });
    if (!keepsRoot) session.leaveRoot();
    hooks.onSession?.(session);
    return session;
  };

  const [name = "", verb] = parseGlobalFlags(argv)?.words ?? [];
  if (TOP_LEVEL_NAMES.includes(name)) {
    program.configureHelp({ sortSubcommands: true });
    const isComplete = name === "config" && verb === "completion";
    const needsVerbs = (noun: string) => isComplete || (argv.includes("op") && argv.includes(noun));
    const names = isComplete ? TOP_LEVEL_NAMES : [name];
    await addTopLevelCommands(program, names, { sessionOf, setExit, needsVerbs, disabled });
  } else {
    withOverview(program, disabled);
  }

  hideDomains(program, disabled);
  showStability(program, BETA_DOMAINS);
  checkDomains(program, known, sessionOf, () => session);
  acceptYesFlag(program);
  checkCsvFlag(program);
  checkRequiredOptions(program);
  addUsageHints(program);
  if (name === "chain") addModuleHint(program, argv, io);
  return program;
}

/** Makes every usage error end with a hint to run --help, or with the reason why the command is hidden. */
function addUsageHints(command: Command): void {
  command.helpCommand(false).showHelpAfterError(`Run \`${commandPath(command)} --help\` for usage.`);
  const missing = missingDomainOf(command);
  if (missing !== undefined) {
    const { message, advice } = disabledDomainError(missing);
    const note = `Note: ${message}. ${advice}`;
    command.addHelpText("before", `${note}\n`).showHelpAfterError(note);
  }
  for (const it of command.commands) addUsageHints(it);
}

/** N-476: a channel's modules add commands, so the channel is read from the global flags before all others. */
function channelSessionOf(argv: readonly string[], io: Io): Session | undefined {
  const { words = [], options = {} } = parseGlobalFlags(argv) ?? {};
  const channel = channelOf(words.join(" "), options, io);
  // These commands must work while a channel's module is missing, because they install it.
  return channel === undefined || words[0] === "channel"
    ? undefined
    : new Session(io, { ...options, channel });
}

/** N-1022: an unknown command may belong to a module that a vote has started. */
function addModuleHint(program: Command, argv: readonly string[], io: Io): void {
  const { command } = findCommand(program, parseGlobalFlags(argv)?.words ?? []);
  const status = channelSessionOf(argv, io)?.commandLine("chain status");
  if (status === undefined || command.commands.length === 0 || missingDomainOf(command) !== undefined) return;
  command.showHelpAfterError(
    `Run \`${commandPath(command)} --help\` for usage. If a vote has started a new module, install it and run \`${status}\`.`,
  );
}

function knownDomainsOf(argv: readonly string[], io: Io): KnownDomains {
  const { words = [], options = {} } = parseGlobalFlags(argv) ?? {};
  const channel = channelOf(words.join(" "), options, io);
  if (channel === undefined) return domainsOfNetwork(io, options);
  const session = channelSessionOf(argv, io);
  if (session === undefined) return { disabled: [] };
  return domainsOfChain(session.home, session.channels.get(channel).genesis);
}

/** For an unknown subcommand with --help, commander would print the group's help and succeed. */
function withoutHelpIfUnknown(program: Command, argv: readonly string[]): readonly string[] {
  const { command, rest } = findCommand(program, parseGlobalFlags(argv)?.words ?? []);
  const isUnknown =
    rest.length > 0 && command.commands.length > 0 && command.registeredArguments.length === 0;
  return isUnknown ? argv.filter((it) => it !== "--help" && it !== "-h") : argv;
}

/** Returns the exit code. */
export async function runCommand(args: readonly string[], host: Io): Promise<number> {
  const { words = [], options = {} } = parseGlobalFlags(args) ?? {};
  const channel = channelOf(words.join(" "), options, host);
  const io = await choosePrevious(host, args, { words, options: { ...options, channel } });

  const onLaterVersion = laterVersionWarning(io, options.json === true);
  return await runHere(io.args, { ...io, onLaterVersion });
}

async function runHere(argv: readonly string[], io: Io): Promise<number> {
  let exit: number = EXIT.ok;
  // Capture commander's errors, to print them in the same format as all others.
  let commanderOutput = "";
  const err = (text: string) => {
    commanderOutput += text;
  };
  const setExit = (code: number) => {
    exit = code;
  };
  let session: Session | undefined;
  const onSession = (it: Session) => {
    session = it;
  };

  try {
    loadSessionModules(channelSessionOf(argv, io));
    const program = await createProgram(argv, io, { err, setExit, onSession });
    await program.parseAsync(withoutHelpIfUnknown(program, argv), { from: "user" });

    const lost = await io.flush();
    if (lost === undefined) return exit;
    const advice =
      "Fix the destination and repeat the command. A transaction that it sent is not signed again.";
    throw new CliError("OUTPUT_FAILED", EXIT.internal, `cannot write the output: ${lost.message}`, advice);
  } catch (error) {
    if (error instanceof CommanderError && error.exitCode === 0) return EXIT.ok;

    const cliError =
      error instanceof CommanderError
        ? ((await misplacedCommand(error, argv, io)) ?? fromCommanderError(error, commanderOutput))
        : toCliError(error);
    if (cliError === undefined) throw error;
    const explained = await withFix(cliError, error, session?.options.as);
    const advised = session === undefined ? explained : withChannelAdvice(explained, error, session);
    printError(io, advised, argv.includes("--json"));

    const [group, verb] = parseGlobalFlags(argv)?.words ?? argv;
    return group === "node" && verb === "doctor" ? DOCTOR_UNKNOWN : cliError.exit;
  }
}

const SUGGESTIONS_MAX = 4;

function pathsUnder(command: Command): readonly string[] {
  return command.commands
    .filter(isOffered)
    .flatMap((it) => (it.name() === "op" ? [] : [commandPath(it), ...pathsUnder(it)]));
}

/** The error for a command that was given without its group, such as `status` for `chain status`. */
async function misplacedCommand(
  { code }: CommanderError,
  argv: readonly string[],
  io: Io,
): Promise<CliError | undefined> {
  const [name] = parseGlobalFlags(argv)?.words ?? [];
  if (code !== "commander.unknownCommand" || name === undefined || TOP_LEVEL_NAMES.includes(name)) {
    return undefined;
  }

  const ignore = () => undefined;
  const program = await createProgram(["config", "completion", ...argv], io, {
    err: ignore,
    setExit: ignore,
  });
  const paths = pathsUnder(program)
    .filter((it) => it.endsWith(` ${name}`))
    .toSorted((a, b) => a.length - b.length)
    .slice(0, SUGGESTIONS_MAX);
  if (paths.length === 0) return undefined;

  const advice = [
    "Did you mean:",
    ...paths.map((it) => `  ${it}`),
    "Run `touchmark --help --all` for all commands.",
  ];
  return usageError(`unknown command '${name}'`, advice.join("\n"));
}

/** Converts an error from the commander library. If a subcommand is missing, the advice is the help text. */
function fromCommanderError({ code, message }: CommanderError, commanderOutput: string): CliError {
  const lines = commanderOutput.trimEnd().split("\n");
  if (code === "commander.help") return usageError("missing subcommand", commanderOutput.trimEnd());
  return usageError(message.replace(/^error: /, "").replace("\n", " "), lines.at(-1) ?? "");
}

function printError(io: Io, { code, message, advice }: CliError, isJson: boolean): void {
  if (isJson) return io.err(`${JSON.stringify({ error: code, message, advice })}\n`);
  const styled = (line: string) => (line.startsWith("Warning: ") ? paint(io, WARNING_STYLE, line) : line);
  const adviceLines =
    advice === "" ? [] : advice.split("\n").map((it) => `  ${styled(printable(it))}`.trimEnd());
  io.err(`${[`${paint(io, "red", code)}: ${printable(message)}`, ...adviceLines].join("\n")}\n`);
}
