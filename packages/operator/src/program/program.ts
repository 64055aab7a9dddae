/** The `touchmark-node` command line. */

import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { resolve } from "node:path";
import { setImmediate } from "node:timers/promises";
import {
  becomeUser,
  KeyFileError,
  ModuleError,
  readPublicKey,
  type User,
  unprivilegedOwnerOf,
} from "@touchmark/client/native";
import { bytesToHex, Height, propertiesOf } from "@touchmark/core";
import {
  ACCEPTED_MODULES,
  canReadAgain,
  execute,
  namesDescriptor,
  nextProgram,
  type OtherProgram,
  withoutPassphraseFile,
} from "@touchmark/core/internal/launcher";
import { assertNativeCrypto } from "@touchmark/core/native";
import type { NodeOptions } from "@touchmark/node/app/node";
import { parsePeerFlag, readConfig } from "@touchmark/node/config/config";
import {
  createHome,
  generateKeyFile,
  homePaths,
  openHome,
  readHome,
  requireHomeAccess,
  resolveHome,
  toHomeError,
} from "@touchmark/node/config/home";
import { descriptionOf, flagOf, SETTING_NAMES, type SettingName } from "@touchmark/node/config/settings";
import { loadFork } from "@touchmark/node/consensus/protocol-file";
import { categoryOf, causeOf, NodeError } from "@touchmark/node/runtime/errors";
import { limitHeapGrowth } from "@touchmark/node/runtime/heaps";
import { onParentExit } from "@touchmark/node/runtime/parent-exit";
import { setProgressListener } from "@touchmark/node/runtime/progress";
import { stackWithSources } from "@touchmark/node/runtime/source-maps";
import { usesRemoteSigner } from "@touchmark/node/signer/signer-endpoint";
import { DISK_FORMAT } from "@touchmark/node/storage/disk-format";
import { Log } from "@touchmark/node/telemetry/log";
import { logWriter } from "@touchmark/node/telemetry/standard-output";
import { nodeLedger } from "@touchmark/services/ledger/node-ledger";
import { Command, CommanderError, InvalidArgumentError, Option } from "commander";
import { pino } from "pino";
import { callRunningNode } from "../admin/admin-server.ts";
import { issueOperatorKey } from "../admin/api-keys.ts";
import { diffNodes, dumpStoppedNode, formatDiff } from "../admin/debug.ts";
import { acceptActiveModules, loadHomeModules, requireHomeFormat } from "../admin/home-modules.ts";
import { migrateData } from "../admin/migrate.ts";
import { auditHome, formatAuditSummary } from "../admin/order-audit.ts";
import { recoverHome } from "../admin/recover.ts";
import { rollback } from "../admin/rollback.ts";
import { importSnapshot } from "../admin/snapshot.ts";
import { formatVerifySummary, verifyChain } from "../admin/verify.ts";
import { formatIndexSummary, verifyIndex } from "../admin/verify-index.ts";
import { walLines } from "../admin/wal-printer.ts";
import { recoverQuorum } from "../recovery/quorum.ts";
import { RecoveryKey } from "../recovery/recovery-key.ts";
import { rehearse } from "../rehearsal/rehearse.ts";
import { connectToPeers } from "../repair/connect.ts";
import { repairChain } from "../repair/repair.ts";
import { addBackupCommands, addTransferCommands } from "./backup-commands.ts";
import { addDoctorCommands } from "./doctor-commands.ts";
import { previousProgramFor, programAfter, programForData, requireOwnTurn } from "./launcher.ts";
import { addSecretCommands } from "./secret-commands.ts";
import { addSignerCommands } from "./signer-commands.ts";
import { Supervisor } from "./supervisor.ts";

/** The process environment. Tests replace it. */
export interface ProgramIo {
  readonly env: Readonly<Record<string, string | undefined>>;
  out(text: string): void;
  err(text: string): void;
  /** Writes a line of a long-running command's log. The default is `out`. */
  log?(line: string): void;
  /** Registers a callback for SIGINT, SIGTERM and the end of the parent process. */
  onSignal(stop: () => void): void;
  /** Registers a callback for SIGHUP, which then no longer ends the process. */
  onHangUp?(reload: () => void): void;
  /** Present if the process runs as root. */
  becomeUser?(user: User): void;
  /** True on macOS, where LevelDB's compactions do not flush the drive. */
  readonly hasUnsafeStorage?: boolean;
}

const EXIT = { ok: 0, mismatch: 1, internal: 1, usage: 2, setup: 3, disk: 4, network: 5, halted: 6 } as const;

const PLAIN_KEYS = ["--insecure-plain-keys", "store the new key unencrypted"] as const;
const BASE_SNAPSHOT = [
  "--snapshot <file>",
  "replay from this snapshot if early blocks have been pruned",
] as const;

/** N-597: These commands use no home, or only read it. Root may run them as itself. */
const SAFE_AS_ROOT = ["hsm", "diff", "new-key", "doctor"];
/** These commands do not read the chain in the home directory, so they do not need its custom modules. */
const WITHOUT_OWN_CHAIN = [...SAFE_AS_ROOT, "init", "signer", "restore", "set", "secret", "reload"];
/** N-376: These commands read the chain, but do not hand it to the previous program. `start` decides later. */
const IN_NEWEST_PROGRAM = ["start", "import"];

type GlobalFlags = { readonly home?: string; readonly json?: true; readonly passphraseFile?: string };

interface NewKeyFlags {
  readonly insecurePlainKeys?: true;
}

interface InitFlags extends NewKeyFlags {
  readonly genesis: string;
  readonly ledgerSecret?: string;
  readonly validatorKey?: string;
  readonly issueApiKey?: string;
  readonly peer?: readonly string[];
}

/** The state of one run: the global flags, the output streams and the exit code. */
class Invocation {
  readonly io: ProgramIo;
  readonly program: Command;
  exitCode: number = EXIT.ok;
  private readonly args: readonly string[];
  private filePassphrase: string | undefined;

  constructor(io: ProgramIo, args: readonly string[]) {
    this.io = io;
    this.args = args;
    this.program = new Command("touchmark-node")
      .description("Run and maintain a Touchmark node.")
      .option("--home <dir>", "home directory (default: $TOUCHMARK_HOME or ~/.touchmark)")
      .option(
        "--passphrase-file <file>",
        "read the key passphrase from a file instead of $TOUCHMARK_PASSPHRASE",
      )
      .option("--json", "print the results of a command as JSON")
      .configureOutput({ writeOut: io.out, writeErr: io.err })
      .configureHelp({ showGlobalOptions: true })
      .showHelpAfterError("Add --help for usage.")
      .exitOverride()
      .hook("preAction", (_, command) => {
        const names = [command.name(), command.parent?.name()];
        if (!SAFE_AS_ROOT.some((it) => names.includes(it))) {
          this.leaveRoot();
          requireHomeAccess(this.home);
        }
        if (!WITHOUT_OWN_CHAIN.some((it) => names.includes(it))) {
          loadHomeModules(this.home);
          if (!IN_NEWEST_PROGRAM.includes(command.name()) && command.getOptionValue("upgrade") !== true) {
            this.switchToPrevious();
          }
        } else if (names.includes("set") || names.includes("signer")) requireHomeFormat(this.home);
      });
  }

  get flags(): GlobalFlags {
    return this.program.opts<GlobalFlags>();
  }

  get home(): string {
    return resolveHome(this.flags.home, this.io.env);
  }

  usageError(message: string): never {
    return this.program.error(`error: ${message}`);
  }

  /** Prints `text`, or `result` as JSON if there is no text or --json is set. */
  print(result: unknown, text?: string): void {
    this.io.out(`${text === undefined || this.flags.json ? JSON.stringify(result) : text}\n`);
  }

  /** The passphrase of an existing key. Called only if the key is encrypted. */
  requirePassphrase(): Promise<string> {
    const message = "the key is encrypted. Pass --passphrase-file or set TOUCHMARK_PASSPHRASE.";
    return Promise.resolve(this.passphrase() ?? this.usageError(message));
  }

  /** The passphrase for a new key, or undefined to store it unencrypted. */
  newPassphrase({ insecurePlainKeys }: NewKeyFlags): string | undefined {
    const passphrase = this.passphrase();
    if ((passphrase === undefined) === (insecurePlainKeys === true)) return passphrase;
    return this.usageError(
      passphrase === undefined
        ? "a new key needs a passphrase. Pass --passphrase-file or set TOUCHMARK_PASSPHRASE, or store the key unencrypted with --insecure-plain-keys."
        : "--insecure-plain-keys cannot be used with a passphrase. Omit the flag, or omit --passphrase-file and unset TOUCHMARK_PASSPHRASE.",
    );
  }

  passphrase(): string | undefined {
    const file = this.flags.passphraseFile;
    if (file === undefined) return this.io.env["TOUCHMARK_PASSPHRASE"];
    // The file can be a pipe, which can be read only once.
    this.filePassphrase ??= readPassphrase(file);
    return this.filePassphrase;
  }

  /** N-376: replaces this process with the program, if there is one, and runs the same command there. */
  switchTo(program: OtherProgram | undefined): void {
    if (program === undefined) return;
    const file = this.flags.passphraseFile;
    if (file === undefined || canReadAgain(file)) execute(program, this.args);
    const env = { ...program.env, TOUCHMARK_PASSPHRASE: this.passphrase() };
    execute({ ...program, env }, withoutPassphraseFile(this.args));
  }

  private switchToPrevious(): void {
    const previous = previousProgramFor(this.home, this.io.env);
    const descriptor = previous && withoutPassphraseFile(this.args).find(namesDescriptor);
    if (descriptor !== undefined) {
      this.usageError(`this command runs in another program, which cannot read ${descriptor}. Use a file.`);
    }
    this.switchTo(previous);
  }

  private leaveRoot(): void {
    const owner = this.io.becomeUser && unprivilegedOwnerOf(this.home);
    if (owner === undefined) return;
    // Only root can read a service's passphrase file.
    this.passphrase();
    this.io.becomeUser?.(owner);
  }
}

function readPassphrase(file: string): string {
  try {
    return readFileSync(file, "utf8").replace(/\r?\n$/, "");
  } catch (cause) {
    throw new NodeError("HOME_IO", { at: file, cause });
  }
}

function parseRound(text: string): number {
  if (!/^[1-9]\d{0,5}$/.test(text)) throw new InvalidArgumentError("Expected a number from 1 to 999999.");
  return Number(text);
}

function parseHeight(text: string): Height {
  const height = /^\d{1,15}$/.test(text) ? Number(text) : 0;
  if (height < 1 || !Height.is(height)) throw new InvalidArgumentError("Expected a height of at least 1.");
  return height;
}

function withSettings(command: Command): Command {
  for (const name of SETTING_NAMES) command.option(`${flagOf(name)} <value>`, descriptionOf(name));
  return command;
}

function settingsOf(command: Command): Readonly<Partial<Record<SettingName, string>>> {
  const entries = SETTING_NAMES.flatMap((name) => {
    const value: unknown = command.getOptionValue(new Option(flagOf(name)).attributeName());
    return typeof value === "string" ? [[name, value] as const] : [];
  });
  return Object.fromEntries(entries);
}

async function init(run: Invocation, flags: InitFlags, command: Command): Promise<void> {
  const { genesis: genesisFile, ledgerSecret: secretFile, validatorKey: validatorKeyFile, peer = [] } = flags;
  const settings = settingsOf(command);
  const usesSigner = usesRemoteSigner(settings);
  if (usesSigner && validatorKeyFile !== undefined) {
    run.usageError("--validator-key cannot be used with --signer-socket or --signer-address.");
  }
  const passphrase = validatorKeyFile === undefined ? run.newPassphrase(flags) : run.passphrase();
  const peers = peer.map(parsePeerFlag);
  const files = { genesisFile, secretFile, validatorKeyFile };
  run.print(await createHome(nodeLedger, { home: run.home, ...files, passphrase, settings, peers }));
  if (flags.issueApiKey !== undefined) issueOperatorKey(run.home, flags.issueApiKey);
}

async function start(run: Invocation, command: Command, options: NodeOptions): Promise<void> {
  const { io } = run;
  if (io.hasUnsafeStorage === true && command.getOptionValue("unsafeStorage") !== true) {
    run.usageError(
      "on macOS, a power failure can damage the node's database. Run the node on Linux, or pass --unsafe-storage for a test network.",
    );
  }

  const passphrase = () => run.requirePassphrase();
  const overrides = { flags: settingsOf(command), env: io.env };
  const previous = previousProgramFor(run.home, io.env);
  // L-1002: the previous program declares that this one is ready, so this one must first accept the home.
  if (previous !== undefined) {
    await loadFork(readHome(nodeLedger, run.home, overrides).config["consensus.protocol"]);
    const accepted = acceptActiveModules(run.home, (message) => io.err(`${message}\n`));
    run.switchTo({ ...previous, env: { ...previous.env, [ACCEPTED_MODULES]: accepted } });
  }

  // Unlocking the keys takes a while, and the files may change after they have been read.
  const created = Promise.withResolvers<Supervisor>();
  io.onHangUp?.(() => void created.promise.then((it) => it.reload()));
  const home = await openHome(nodeLedger, run.home, { ...overrides, passphrase });
  requireOwnTurn(run.home, io.env, home.config["storage.archive"]);

  const { "log.level": level, "log.format": format } = home.config;
  const log = new Log({ level, format, write: io.log ?? io.out, now: Date.now });
  const supervisor = new Supervisor(home, overrides, log, options);
  created.resolve(supervisor);

  let isSignalled = false;
  io.onSignal(() => {
    isSignalled = true;
    supervisor.stop();
  });
  try {
    await supervisor.run();
  } catch (error) {
    const other = programAfter(error, run.home, io.env);
    if (other === undefined) throw error;

    // Without this turn of the event loop, a signal that has just arrived would be lost.
    await setImmediate();
    if (!isSignalled) {
      log.info("switching to the program of another ledger version", { program: other.path });
      run.switchTo(other);
    }
  }
  log.info("stopped");
}

function addNodeCommands(run: Invocation, options: NodeOptions): void {
  const { program } = run;
  const initCommand = program
    .command("init")
    .description("create a home directory")
    .requiredOption("--genesis <file>", "genesis file of the chain")
    .option("--ledger-secret <file>", "ledger secret of the chain (required unless the chain is public)")
    .option("--validator-key <file>", "use this key file instead of generating a key")
    .option("--issue-api-key <file>", "issue an API key named operator, and write it to this file")
    .option("--peer <key@address>", "add a peer (repeatable)", (it, all: string[] = []) => [...all, it])
    .option(...PLAIN_KEYS);
  withSettings(initCommand).action((flags: InitFlags, command: Command) => init(run, flags, command));

  // N-376: the next release has accepted the flags, and may know more of them.
  const hasNextRelease = nextProgram("touchmark-node", run.io.env) !== undefined;
  withSettings(program.command("start"))
    .allowUnknownOption(hasNextRelease)
    .allowExcessArguments(hasNextRelease)
    .description("run the node in the foreground; flags override TOUCHMARK_* variables and config.toml")
    .option("--unsafe-storage", "run a test node on macOS, where a power failure can damage its database")
    .action((_: object, command: Command) => start(run, command, options));

  program
    .command("reload")
    .description("make a running node read its certificate, peers, log level and API limits again")
    .action(async () => {
      const result = await callRunningNode(run.home, { kind: "reload" });
      if (result === undefined) throw new NodeError("NODE_STOPPED", { at: run.home });
      const { ok, message } = propertiesOf(result);
      run.print(result, typeof message === "string" ? message : undefined);
      if (ok !== true) run.exitCode = EXIT.setup;
    });
}

interface QuorumFlags extends NewKeyFlags {
  readonly dir: string;
  readonly key?: string;
  readonly keyPassphraseFile?: string;
  readonly retireKey?: true;
  readonly withoutAbsent?: true;
  readonly exclude?: readonly string[];
  readonly acceptLoss?: true;
  readonly fromGenesis?: true;
  readonly fork?: true;
  readonly round?: number;
}

async function quorum(run: Invocation, flags: QuorumFlags, { params = {} }: NodeOptions): Promise<void> {
  const { keyPassphraseFile: file } = flags;
  const passphrase = () =>
    file === undefined ? run.requirePassphrase() : Promise.resolve(readPassphrase(file));
  const report = await recoverQuorum({
    home: run.home,
    env: run.io.env,
    directory: flags.dir,
    key: flags.key === undefined ? undefined : await RecoveryKey.read(flags.key, passphrase),
    retire: flags.retireKey && (() => run.newPassphrase(flags)),
    withoutAbsent: flags.withoutAbsent === true,
    excluded: flags.exclude ?? [],
    acceptsLoss: flags.acceptLoss === true,
    fromGenesis: flags.fromGenesis === true,
    isFork: flags.fork === true,
    round: flags.round,
    params,
  }).catch((error: unknown) => Promise.reject(toHomeError(error, flags.dir)));
  run.print(report, report.toText());
}

function addRecoverCommands(run: Invocation, options: NodeOptions): void {
  const recover = run.program.command("recover").description("recover from lost disks");
  recover
    .command("key")
    .description(
      "replace one validator's key after its WAL was lost or corrupted; the chain must still be running",
    )
    .option(...PLAIN_KEYS)
    .action(async (flags: NewKeyFlags) => run.print(await recoverHome(run.home, run.newPassphrase(flags))));
  recover
    .command("new-key")
    .description("create the offline key that `recover quorum` needs")
    .requiredOption("--to <file>", "key file to create")
    .option(...PLAIN_KEYS)
    .action(async (flags: NewKeyFlags & Destination) => {
      await generateKeyFile(flags.to, run.newPassphrase(flags));
      const key = bytesToHex(await readPublicKey(flags.to));
      const next = `Keep the file offline. To register the key, add this line to the [recovery] section of the validator's config.toml, and restart the node:`;
      run.print({ file: resolve(flags.to), key }, `Created ${flags.to}. ${next}\n\nkey = "${key}"`);
    });
  addTransferCommands(run, recover);
  recover
    .command("quorum")
    .description("restart a chain that has lost its quorum; each run says what to do next")
    .requiredOption("--dir <dir>", "the directory whose files all operators share")
    .option("--key <file>", "your recovery key; omit it on a follower")
    .option(
      "--key-passphrase-file <file>",
      "the recovery key's passphrase, if it differs from the validator key's",
    )
    .option("--retire-key", "delete the validator key, and create a new one")
    .option("--without-absent", "continue without the operators that have not retired their keys")
    .option("--exclude <keys...>", "treat the validators whose keys start with these digits as absent")
    .option("--accept-loss", "continue although a later block is known or claimed")
    .option("--from-genesis", "if the WAL is lost, replay all blocks to derive its checkpoint")
    .option(
      "--round <number>",
      "start this round of voting, after the votes of a round have split",
      parseRound,
    )
    .option("--fork", "continue without a quorum of recovery keys; every client must then accept the fork")
    .option(...PLAIN_KEYS)
    .action((flags: QuorumFlags) => quorum(run, flags, options));
}

interface VerifyFlags {
  readonly snapshot?: string;
  readonly signatures?: true;
  readonly rebuildIndex?: true;
  readonly upgrade?: true;
}

function addChainCommands(run: Invocation): void {
  const { program, io } = run;
  program
    .command("verify")
    .description("replay the blocks of a stopped node, and compare the results and the search index")
    .option(...BASE_SNAPSHOT)
    .option("--signatures", "also verify the signature of every transaction")
    .option("--rebuild-index", "rebuild the search index if it differs from the ledger")
    .addOption(
      new Option(
        "--upgrade",
        "instead, rehearse this release on a copy of a running or stopped node's chain",
      ).conflicts(["snapshot", "signatures", "rebuildIndex"]),
    )
    .action(async ({ snapshot, signatures, rebuildIndex, upgrade }: VerifyFlags) => {
      if (upgrade) {
        const report = await rehearse(run.home, io.env);
        if (report.hasFailed) run.exitCode = EXIT.mismatch;
        return run.print(report, report.toText());
      }
      const options = { home: run.home, snapshot, checkSignatures: signatures === true };
      const summary = await verifyChain(options);
      if (!run.flags.json) io.out(`${formatVerifySummary(summary)}\n`);
      // Only an intact ledger can show whether the index is correct.
      const index =
        summary.difference === undefined
          ? await verifyIndex({ home: run.home, env: io.env, rebuild: rebuildIndex === true })
          : undefined;
      if (run.flags.json) run.print({ ...summary, index });
      else if (index !== undefined) io.out(`${formatIndexSummary(index)}\n`);
      if (index === undefined || index.status === "differs") run.exitCode = EXIT.mismatch;
    });
  program
    .command("audit")
    .description("audit a stopped node")
    .command("order")
    .description("recompute the transaction order from the archived lanes")
    .option("--from <height>", "first height to report", parseHeight, Height.of(1))
    .option("--to <height>", "last height (default: the latest archived height)", parseHeight)
    .action(async (range: { readonly from: Height; readonly to: Height | undefined }) => {
      const summary = await auditHome(run.home, run.io.env, range, (height, detail) =>
        run.print({ height, detail }, `height ${height}: ${detail}`),
      );
      run.print(summary, formatAuditSummary(summary));
      if (summary.mismatches > 0) run.exitCode = EXIT.mismatch;
    });
  program
    .command("migrate")
    .description("migrate the data of a stopped node to this release's disk format, as a start does")
    .action(async () => {
      const { config, chain } = homePaths(run.home);
      if (!existsSync(config)) throw new NodeError("HOME_MISSING", { at: run.home });
      const settings = readConfig({ path: config, flags: {}, env: run.io.env });
      requireOwnTurn(run.home, run.io.env, settings["storage.archive"]);
      await migrateData(chain);
      run.print({ diskFormat: DISK_FORMAT }, `The data has disk format ${DISK_FORMAT}.`);
    });
  program
    .command("rollback")
    .description("reset the chain database of a stopped node to an earlier height")
    .option(
      "--to <height>",
      "execute the blocks again up to this height (default: undo the blocks that are not final)",
      parseHeight,
    )
    .option(...BASE_SNAPSHOT)
    .action(async ({ to, snapshot }: { readonly to?: Height; readonly snapshot?: string }) => {
      run.print(await rollback({ home: run.home, to, snapshot }));
    });
}

interface RepairFlags {
  readonly snapshot?: string;
  readonly keepFrom?: Height;
  readonly peer?: readonly string[];
}

function addRepairCommand(run: Invocation): void {
  const { program, io } = run;
  program
    .command("repair")
    .description("rebuild the damaged chain database of a stopped node, and fetch lost blocks from peers")
    .option(...BASE_SNAPSHOT)
    .option("--keep-from <height>", "drop the blocks below this height that the snapshot covers", parseHeight)
    .option("--peer <key@address>", "also ask this peer (repeatable)", (it, all: string[] = []) => [
      ...all,
      it,
    ])
    .action(async ({ snapshot, keepFrom, peer = [] }: RepairFlags) => {
      const extraPeers = peer.map(parsePeerFlag);
      const connect = async () => {
        const home = await openHome(nodeLedger, run.home, {
          flags: {},
          env: io.env,
          passphrase: () => run.requirePassphrase(),
        });
        const peers = [...home.config.peers, ...extraPeers];
        return await connectToPeers(home, peers, (message) => io.err(`repair: ${message}\n`));
      };
      run.print(await repairChain({ home: run.home, snapshot, keepFrom, connect }));
    });
}

interface Destination {
  readonly to: string;
}

function addSnapshotCommands(run: Invocation): void {
  const snapshot = run.program.command("snapshot").description("export or import a state snapshot");
  snapshot
    .command("export")
    .description("write the latest checkpoint of a running node to a file")
    .requiredOption("--to <file>", "file to create")
    .action(async ({ to }: Destination) => {
      const result = await callRunningNode(run.home, { kind: "snapshot", to: resolve(to) });
      if (result === undefined) throw new NodeError("NODE_STOPPED", { at: run.home });
      // Under systemd, the node may have written to a private directory that this process cannot see.
      if (!existsSync(to)) throw new NodeError("DESTINATION_NOT_VISIBLE", { at: to });
      run.print(result);
    });
  snapshot
    .command("import")
    .description("initialise the chain of a new home directory from a snapshot")
    .requiredOption("--snapshot <file>", "snapshot file")
    .action(async (flags: { readonly snapshot: string }) =>
      run.print(await importSnapshot(run.home, flags.snapshot)),
    );
}

function addDebugCommands(run: Invocation): void {
  const debug = run.program
    .command("debug")
    .description("collect diagnostics, print the WAL and compare nodes");
  debug
    .command("dump")
    .description("write diagnostics for a bug report, without keys")
    .requiredOption("--to <file>", "file to create")
    .action(async ({ to }: Destination) => {
      const dump = (await callRunningNode(run.home, { kind: "dump" })) ?? (await dumpStoppedNode(run.home));
      try {
        writeFileSync(to, `${JSON.stringify(dump, undefined, 1)}\n`, { flag: "wx", mode: 0o600 });
      } catch (cause) {
        throw new NodeError(existsSync(to) ? "DESTINATION_EXISTS" : "HOME_IO", { at: to, cause });
      }
      run.print({ dump: resolve(to) });
    });
  debug
    .command("wal")
    .description("print the write-ahead log of a running or stopped node, one record per line")
    .action(async () => {
      const lines = await walLines(run.home);
      for (const { json, text } of lines) run.print(json, text);
      if (lines.length === 0) run.io.err("The write-ahead log has no records.\n");
    });
  debug
    .command("diff <a> <b>")
    .description("find where two nodes diverge, given dump files or homes of stopped nodes")
    .action(async (a: string, b: string) => {
      const diff = await diffNodes(a, b);
      run.print(diff, formatDiff(diff));
      if (diff.first !== undefined || diff.entryCount > 0) run.exitCode = EXIT.mismatch;
    });
}

function addCommands(run: Invocation, options: NodeOptions): void {
  addNodeCommands(run, options);
  addSignerCommands(run);
  addRecoverCommands(run, options);
  addChainCommands(run);
  addRepairCommand(run);
  addBackupCommands(run, run.program);
  addSecretCommands(run, run.program);
  addSnapshotCommands(run);
  addDebugCommands(run);
  addDoctorCommands(run);
}

/** The commands and flags of `touchmark-node`, for tools that list them. */
export function nodeCommands(io: ProgramIo): Command {
  const run = new Invocation(io, []);
  addCommands(run, {});
  return run.program;
}

/** Runs a command line in this process and returns its exit code. */
export async function runNode(
  args: readonly string[],
  io: ProgramIo,
  options: NodeOptions = {},
): Promise<number> {
  const run = new Invocation(io, args);
  addCommands(run, options);

  try {
    await run.program.parseAsync(args, { from: "user" });
    return run.exitCode;
  } catch (error) {
    run.switchTo(programForData(error, io.env));
    return reportError(error, io);
  }
}

/** Prints the error that ended a command, and returns the exit code. */
function reportError(error: unknown, io: ProgramIo): number {
  // A disposal that fails after another error throws a wrapper, which has no code.
  if (error instanceof SuppressedError) return reportError(error.error, io);

  // Commander has already printed its message or the help text.
  if (error instanceof CommanderError) return error.exitCode === 0 ? EXIT.ok : EXIT.usage;

  if (error instanceof KeyFileError) {
    io.err(`${error.code}: ${error.message}. ${error.advice}\n`);
    // A supervisor retries after a network error, which is safe only if the PIN was not the cause.
    return error.code === "HSM_UNAVAILABLE" ? EXIT.network : EXIT.setup;
  }

  if (error instanceof NodeError) {
    io.err(`${error.code}: ${error.message}\n`);
    // An executor that crashes at startup has no running node to log the cause.
    if (error.code === "EXECUTOR_FAILED") io.err(`${causeOf(error) ?? ""}\n`);
    return EXIT[categoryOf(error.code)];
  }

  if (error instanceof ModuleError) {
    const command = error.fix && " Run `touchmark channel module install PACKAGE` with the same --home.";
    io.err(`${error.code}: ${error.message}. ${error.advice}${command ?? ""}\n`);
    return EXIT.setup;
  }

  const stack = stackWithSources(`${error instanceof Error ? error.stack : error}`);
  io.err(`Internal error. Please report this bug.\n${stack}\n`);
  return EXIT.internal;
}

/** Runs `touchmark-node` as this process. A consensus fork calls this with its own replica factory. */
export async function runNodeMain(options: NodeOptions = {}): Promise<void> {
  if (process.platform === "win32") {
    process.stderr.write("A node cannot run on Windows. Use WSL 2 or a container.\n");
    process.exitCode = EXIT.setup;
    return;
  }

  process.on("uncaughtExceptionMonitor", (error: unknown) => {
    if (error instanceof Error) error.stack = stackWithSources(`${error.stack}`);
  });
  assertNativeCrypto();

  const io = processIo();
  setProgressListener((line) => io.err(`${line}\n`));
  // The limits apply to the whole process, so a caller of `runNode` does not get them.
  if (process.argv.includes("start")) limitHeapGrowth();

  process.exitCode = await runNode(process.argv.slice(2), io, options);
}

function processIo(): ProgramIo {
  const stdout = pino.destination({ dest: 1, sync: true });
  return {
    env: process.env,
    out: (text) => void stdout.write(text),
    log: logWriter(),
    hasUnsafeStorage: process.platform === "darwin",
    ...(process.geteuid?.() === 0 && { becomeUser }),
    err: (text) => void process.stderr.write(text),
    onHangUp: (reload) => void process.on("SIGHUP", reload),
    onSignal: (stop) => {
      // The handlers stay installed, so a second signal does not interrupt a clean shutdown.
      process.on("SIGINT", stop);
      process.on("SIGTERM", stop);
      onParentExit(stop);
    },
  };
}
