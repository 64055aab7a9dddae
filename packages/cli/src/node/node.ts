import { spawn } from "node:child_process";
import { nodeEnv, stopSignal } from "@touchmark/client/native";
import type { Command } from "commander";
import type { GlobalOptions, SessionOf } from "../session/session.ts";
import { CliError, EXIT } from "../terminal/errors.ts";
import { commandPath } from "../terminal/flags.ts";
import { group } from "../terminal/groups.ts";
import type { Io } from "../terminal/io.ts";

/**
 * Commands that are forwarded to the `touchmark-node` binary, which also supplies their help and exit
 * codes.
 */
const FORWARDED_COMMANDS: Readonly<Record<string, string>> = {
  init: "Create a node's home directory",
  signer: "Run a remote signer for a validator key",
  hsm: "Keep a validator key in an HSM, through PKCS#11",
  recover: "Recover from lost disks: replace one key, or restart a chain that has lost its quorum",
  start: "Run a node in the foreground",
  config: "Change a setting in a node's config.toml",
  verify: "Re-execute a stopped node's blocks, and compare the results and the search index",
  repair: "Rebuild a stopped node's damaged data from its blocks and its peers",
  migrate: "Migrate a stopped node's data to this release's disk format",
  rollback: "Roll a stopped node's chain back to an earlier height",
  backup: "Write an encrypted backup of a node, without its validator key",
  restore: "Create a node's home directory from a backup",
  secret: "Rotate the ledger secret",
  snapshot: "Export or import a state snapshot",
  debug: "Collect or compare diagnostic dumps, or print the write-ahead log",
};

/** A child handles SIGHUP before it prints anything. If its log is silent, this time must be enough. */
const CHILD_START_MS = 10_000;

type SetExit = (code: number) => void;

function forward(parent: Command, name: string, sessionOf: SessionOf, setExit: SetExit): Command {
  return parent
    .command(`${name} [arguments...]`)
    .allowUnknownOption()
    .helpOption(false)
    .action(async (args: readonly string[], _: object, command: Command) => {
      const { io, nodeHome, channel, isJson } = sessionOf(command, { keepsRoot: true });
      const words = commandPath(command).split(" ").slice(2);
      const flags = ["--home", nodeHome, ...(isJson ? ["--json"] : [])];
      const { passphraseFile } = command.optsWithGlobals<GlobalOptions>();
      if (passphraseFile !== undefined && name in FORWARDED_COMMANDS) {
        flags.push("--passphrase-file", passphraseFile);
      }

      const code = await runNodeBinary(io, [...words, ...flags, ...args]);

      const hasRecoveredKey =
        name === "recover" && args[0] === "key" && code === EXIT.ok && !args.includes("--help");
      // The other members' nodes do not know the new key.
      if (hasRecoveredKey && channel !== undefined) {
        io.err(`Next, send another member the request from: touchmark channel join ${channel}\n`);
      }
      setExit(code);
    });
}

export function addNodeCommands(program: Command, sessionOf: SessionOf, setExit: SetExit): void {
  for (const [name, description] of Object.entries(FORWARDED_COMMANDS)) {
    forward(group(program, "node"), name, sessionOf, setExit).description(description);
  }
}

/** N-45: adds `node audit order`. Unlike the other `audit` commands, it is not a ledger operation. */
export function addAuditCommand(program: Command, sessionOf: SessionOf, setExit: SetExit): void {
  const command = forward(group(program, "node audit"), "order", sessionOf, setExit);
  command.description("Recompute the order of transactions from a stopped node's archived lanes");
}

/** Runs the node binary in the foreground and returns its exit code. */
export function runNodeBinary(io: Io, args: readonly string[]): Promise<number> {
  return new Promise((resolve, fail) => {
    const child = spawn(process.execPath, [io.nodeBinary, ...args], {
      stdio: ["inherit", "pipe", "pipe"],
      env: nodeEnv(io),
    });
    child.stdout.setEncoding("utf8").on("data", (text: string) => io.out(text));
    child.stderr.setEncoding("utf8").on("data", (text: string) => io.err(text));

    if (args[0] === "start" || args[0] === "signer") {
      const started = new Promise((onStarted) => {
        child.stdout.once("data", onStarted);
        setTimeout(onStarted, CHILD_START_MS).unref();
      });
      io.onHangUp?.(() => void started.then(() => child.kill("SIGHUP")));
    }

    const stop = () => void child.kill(stopSignal(io));
    io.interrupted.addEventListener("abort", stop);

    child.once("error", (error) => {
      const message = `cannot run the node binary: ${error.message}`;
      fail(
        new CliError("NODE_BINARY", EXIT.network, message, "Check that @touchmark/operator is installed."),
      );
    });
    child.once("close", (code, signal) => {
      if (signal !== null && !io.interrupted.aborted) io.err(`The node binary was ended by ${signal}.\n`);
      io.interrupted.removeEventListener("abort", stop);
      resolve(code ?? EXIT.network);
    });
  });
}
