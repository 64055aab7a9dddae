/** The checks of the files in the home. They work on a stopped node. */

import { existsSync, readdirSync, type Stats, statSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { KeyFileError, readPublicKey } from "@touchmark/client/native";
import { shellQuote } from "@touchmark/client/text";
import { previousProgram } from "@touchmark/core/internal/launcher";
import { readGenesis, requireMembersMode } from "@touchmark/node/config/home";
import { readHomeVersion } from "@touchmark/node/config/home-version";
import { readSecretFile, requireSecretForMembers } from "@touchmark/node/config/secret-file";
import type { Settings } from "@touchmark/node/config/settings";
import { checkTransport } from "@touchmark/node/config/tls";
import { isLoopback } from "@touchmark/node/p2p/addresses";
import { NodeError } from "@touchmark/node/runtime/errors";
import { CONNECTION_KEY_FILE, signerEndpointOf } from "@touchmark/node/signer/signer-endpoint";
import { nodeLedger } from "@touchmark/services/ledger/node-ledger";
import { LEDGER_VERSION } from "@touchmark/state";
import { findActivationSnapshot } from "../admin/activation-snapshot.ts";
import { readLastBackup } from "../admin/last-backup.ts";
import { countOf, critical, type Finding, fix, ok, orOk, roughly, skipped, warning } from "./finding.ts";
import type { Check, Subject } from "./subject.ts";

const HOUR_MS = 3_600_000;
const SERVICE_BACKUPS = "/var/backups/touchmark";
const SERVICE_PASSPHRASE = "/etc/touchmark/passphrase";

/** Runs one of the node's own startup checks. */
async function startupProblems({ paths, shell }: Subject, check: () => unknown): Promise<readonly Finding[]> {
  try {
    await check();
    return [];
  } catch (error) {
    // The permissions check reports this one.
    if (error instanceof KeyFileError && error.code === "KEY_FILE_PERMISSIONS") return [];
    if (error instanceof KeyFileError) {
      return [
        critical(
          error.code,
          `The node cannot start: ${error.message}.`,
          fix("Restore the file from your offline copy."),
        ),
      ];
    }
    if (!(error instanceof NodeError)) throw error;
    const isSetting = ["CONFIG_INVALID", "API_INSECURE", "PRIVATE_NEEDS_MEMBERS"].includes(error.code);
    const commands = isSetting && !error.at.startsWith("TOUCHMARK_") ? [shell.edit(paths.config)] : [];
    return [critical(error.code, `The node cannot start. ${error.problem}`, fix(error.advice, ...commands))];
  }
}

function unsafeSettings(settings: Settings, { shell, paths }: Subject): readonly Finding[] {
  const findings: Finding[] = [];
  if (!settings["storage.sync"]) {
    const message = "storage.sync is false, so a power failure can lose signed messages and blocks.";
    findings.push(
      warning("SYNC_DISABLED", message, shell.andRestart("Enable it.", shell.set("storage.sync", "true"))),
    );
  }

  const isPlain = settings["api.tls-cert"] === "" && settings["api.trusted-proxies"] === "";
  if (isPlain && settings["api.allow-insecure"] && !isLoopback(settings["api.host"])) {
    const message = `The API serves plain HTTP on ${settings["api.host"]}, so anyone on the network path can steal tokens.`;
    const advice = "Set api.tls-cert and api.tls-key, or serve only this host.";
    findings.push(
      warning("API_UNENCRYPTED", message, shell.andRestart(advice, shell.set("api.host", "127.0.0.1"))),
    );
  }

  if (!existsSync(paths.data)) {
    const remedy = fix("Mount its disk. If the disk is lost, see docs/guide/backup-and-recovery.md.");
    findings.push(critical("DATA_MISSING", `${paths.data} does not exist.`, remedy));
  }

  return findings;
}

export const checkConfig: Check = async (subject) => {
  const { paths, config, settings } = subject;
  const checks = [
    () => (config instanceof NodeError ? Promise.reject(config) : undefined),
    () => settings && checkTransport(settings),
    () => {
      const genesis = readGenesis(nodeLedger, paths.genesis);
      const secret = readSecretFile(paths.secret, genesis);
      const running = subject.node?.overview.status.chainId ?? genesis.chainId;
      if (running !== genesis.chainId) throw new NodeError("GENESIS_MISMATCH", { at: paths.genesis });
      if (settings === undefined) return;
      requireSecretForMembers(settings, secret, paths.genesis);
      requireMembersMode(settings, genesis, paths.config);
    },
    () => {
      // The doctor may run as root, so it must not execute the file.
      const fork = config instanceof NodeError ? "" : config["consensus.protocol"];
      if (fork !== "" && !existsSync(fork)) {
        throw new NodeError("CONFIG_INVALID", { at: "consensus.protocol", detail: `${fork} does not exist` });
      }
    },
    () => readPublicKey(paths.nodeKey),
    async () =>
      settings && ((await signerEndpointOf(paths.home, settings)) ?? readPublicKey(paths.validatorKey)),
  ];
  const problems = await Promise.all(checks.map((it) => startupProblems(subject, it)));
  const unsafe = settings === undefined ? [] : unsafeSettings(settings, subject);
  return orOk(
    [...problems.flat(), ...unsafe],
    "The settings, genesis, ledger secret and key files are valid.",
  );
};

/**
 * N-1063: checks that this installation can execute the home's ledger version, and that an upgraded home has
 * its activation snapshot.
 */
export const checkProgram: Check = ({ paths, shell, env, node }) => {
  const first = readGenesis(nodeLedger, paths.genesis).ledgerVersion;
  const version = readHomeVersion(paths.home) ?? first;
  const previous = version < LEDGER_VERSION ? previousProgram("touchmark-node", env) : undefined;
  const home = `The home is at ledger version ${version}`;

  if (version !== LEDGER_VERSION - (previous === undefined ? 0 : 1)) {
    const message = `${home}, whose blocks this installation of version ${LEDGER_VERSION} cannot execute.`;
    const advice = `Install a release of version ${version}. A new node can instead wait for a peer's snapshot. See docs/guide/upgrading.md.`;
    const severity = node === undefined ? critical : warning;
    return [severity("OTHER_RELEASE_REQUIRED", message, fix(advice))];
  }

  const message = `${home}, which ${previous?.path ?? "this release"} runs.`;
  if (version === first || findActivationSnapshot(paths, version) !== undefined) return [ok(message)];

  const problem = `${message} It has no activation snapshot yet, which \`repair\` and \`rollback\` need.`;
  const advice =
    "Keep the node running, with disk space for a copy of the state. Its log says why an export fails.";
  return [warning("ACTIVATION_SNAPSHOT_MISSING", problem, fix(advice, ...shell.log))];
};

const READ = 0o4;
const WRITE = 0o2;
const GROUP_SHIFT = 3;
const GROUP_AND_OTHERS = 0o077;
const OTHERS = 0o007;
/** Reaches the files of the WAL and the databases, but not the thousands of stored files. */
const DATA_DEPTH = 3;

function statOf(path: string): Stats | undefined {
  return statSync(path, { throwIfNoEntry: false });
}

/** The path and everything below it. A running node may delete files meanwhile. */
function* pathsUnder(path: string, depth: number): Iterable<string> {
  yield path;
  if (depth === 0 || !existsSync(path)) return;
  for (const entry of readdirSync(path, { withFileTypes: true })) {
    const child = join(path, entry.name);
    if (entry.isDirectory()) yield* pathsUnder(child, entry.name === "files" ? 1 : depth - 1);
    else yield child;
  }
}

function foreignFiles({ paths, owner, shell }: Subject, tlsFiles: readonly string[]): readonly Finding[] {
  const lacks = (access: number) => (path: string) => {
    const stats = statOf(path);
    if (stats === undefined || stats.uid === owner.uid || owner.uid === 0) return false;
    return ((stats.gid === owner.gid ? stats.mode >> GROUP_SHIFT : stats.mode) & access) !== access;
  };
  const foreign = [
    ...[...pathsUnder(dirname(paths.config), 1), ...tlsFiles].filter(lacks(READ)),
    ...[...pathsUnder(paths.data, DATA_DEPTH)].filter(lacks(READ | WRITE)),
  ];
  if (foreign.length === 0) return [];
  const message = `The node's user (uid ${owner.uid}) cannot use ${countOf(foreign.length, "file")} of another user, such as ${foreign[0]}.`;
  const chown = shell.asRoot(`chown -R ${owner.uid}:${owner.gid} ${shellQuote(paths.home)}`);
  return [critical("WRONG_OWNER", message, fix("Give the home to the node's user.", chown))];
}

export const checkPermissions: Check = (subject) => {
  const { paths, settings, shell } = subject;
  const has = (bits: number) => (path: string) => ((statOf(path)?.mode ?? 0) & bits) !== 0;
  const chmod = (mode: string, path: string) => shell.withAccess(`chmod ${mode} ${shellQuote(path)}`);

  const secrets = [
    paths.validatorKey,
    paths.nodeKey,
    paths.encryptionKeys,
    paths.secret,
    join(paths.home, CONNECTION_KEY_FILE),
  ];
  const findings = secrets.filter(has(GROUP_AND_OTHERS)).map((path) => {
    const message = `Other users have access to ${path}, so the node refuses to start.`;
    return critical("KEY_EXPOSED", message, fix("Restrict it to its owner.", chmod("600", path)));
  });

  const inHome = (file: string | undefined) => (file ? resolve(paths.home, file) : undefined);
  const cert = inHome(settings?.["api.tls-cert"]);
  const key = inHome(settings?.["api.tls-key"]);

  const expose = (code: string, message: string, path: string) =>
    findings.push(warning(code, message, fix("Remove their access.", chmod("o-rwx", path))));
  if (key !== undefined && has(OTHERS)(key)) {
    expose("TLS_KEY_EXPOSED", `Every user has access to the TLS key ${key}.`, key);
  }
  if ([paths.home, paths.data].every(has(OTHERS))) {
    const message = `Every user has access to ${paths.data}, which holds private records.`;
    expose("DATA_EXPOSED", message, paths.data);
  }
  for (const path of [dirname(paths.config), paths.config].filter(has(WRITE))) {
    expose("CONFIG_WRITABLE", `Every user can change ${path}.`, path);
  }

  // Elsewhere, a supplementary group may give the node access.
  const tlsFiles = [cert, key].flatMap((it) => (it?.startsWith(`${paths.home}/`) ? it : []));
  return orOk(
    [...findings, ...foreignFiles(subject, tlsFiles)],
    "Only the node's user has access to the keys.",
  );
};

/** N-533: a new home has as long for its first backup as a backup may be old. */
export const checkBackup: Check = (subject) => {
  const { paths, limits, shell, now } = subject;
  const hoursMax = limits["doctor.backup-hours"];
  if (hoursMax === 0) return [skipped("doctor.backup-hours is 0.")];

  const last = readLastBackup(paths.home);
  // The node key is written once, when the home is created or restored.
  const ageMs = now - (last?.time ?? statSync(paths.nodeKey).mtimeMs);
  const message =
    last === undefined
      ? `The node has had no backup since it was set up ${roughly(ageMs)} ago.`
      : `The latest backup, at height ${last.height}, is ${roughly(ageMs)} old.`;
  if (ageMs <= hoursMax * HOUR_MS) return [ok(message)];

  const commands = backupCommands(subject, last?.path);
  const action = shell.isService
    ? "Back up the node"
    : "With the node's passphrase in passphrase.txt, back it up";
  const advice = `${action}. Repeat this at least every ${countOf(hoursMax, "hour")}, and copy the file to another host.`;
  return [warning(last === undefined ? "BACKUP_MISSING" : "BACKUP_OLD", message, fix(advice, ...commands))];
};

/** The commands write to the directory of the latest backup, if it still exists. */
function backupCommands({ paths, shell, owner }: Subject, lastPath: string | undefined): readonly string[] {
  const fallback = shell.isService ? SERVICE_BACKUPS : `${paths.home}-backups`;
  // N-597: The node writes the record, so root must not create the directory that it names.
  const earlier = lastPath !== undefined && existsSync(dirname(lastPath)) ? dirname(lastPath) : fallback;
  const directory = shellQuote(earlier);
  const create = shell.withAccess(`install -d -m 700 -o ${owner.uid} ${directory}`);

  // Only root can read the service's passphrase.
  const backup = shell.isService
    ? shell.asRoot(shell.touchmark(`node backup --to ${directory} --passphrase-file ${SERVICE_PASSPHRASE}`))
    : shell.asOwner(shell.touchmark(`node backup --to ${directory} --passphrase-file passphrase.txt`));
  const prepare = `${shell.withAccess(`test -d ${directory}`)} || ${create}`;
  return earlier === fallback ? [prepare, backup] : [backup];
}
