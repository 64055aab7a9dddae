/** `touchmark-node backup` and `recover export`. */

import { randomBytes } from "node:crypto";
import { existsSync, readdirSync, renameSync, rmSync, statSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { formatEncryptionKeys, readEncryptionKeys } from "@touchmark/client/native";
import { Height } from "@touchmark/core";
import { readConfig, readOverrides } from "@touchmark/node/config/config";
import { type HomePaths, homePaths, readGenesis, toHomeError } from "@touchmark/node/config/home";
import { NodeError } from "@touchmark/node/runtime/errors";
import { withProgress } from "@touchmark/node/runtime/progress";
import { thresholdsOf } from "@touchmark/node/storage/disk-space";
import { nodeLedger } from "@touchmark/services/ledger/node-ledger";
import { callRunningNode } from "../admin/admin-server.ts";
import { prepareDestination, requireSpace, stageBackup } from "../admin/backup.ts";
import { recordBackup } from "../admin/last-backup.ts";
import { type Encryption, type Entry, sizeOf, writeArchive } from "./archive.ts";
import {
  CONFIG_FILES,
  ENCRYPTION_KEYS,
  entriesUnder,
  MODULE_FILE,
  manifestEntry,
  TLS_FILES,
} from "./contents.ts";

export interface BackupOptions {
  readonly home: string;
  /** The file to create, or an existing directory in which to create it. */
  readonly to: string;
  readonly encryption: Encryption;
  /** Leaves out the keys, the configuration and the messages, so that another operator may have the file. */
  readonly isExport: boolean;
  /** Called only if the encryption keys have a passphrase. */
  passphrase(): Promise<string>;
}

export interface BackupResult {
  readonly backup: string;
  readonly chainId: string;
  /** The latest height in the backup. */
  readonly height: Height;
  readonly bytes: number;
  readonly sha256: string;
}

/** The name has the id of the process that is writing the backup. */
const STAGING_NAME = /^backup-(\d+)-/;

function isRunning(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch (error) {
    return error instanceof Error && "code" in error && error.code === "EPERM";
  }
}

/** A process in another container can look dead. The rename makes its backup fail instead of missing files. */
function removeAbandonedCopies({ data }: HomePaths): void {
  for (const name of readdirSync(data)) {
    const pid = STAGING_NAME.exec(name)?.[1];
    if (pid === undefined || isRunning(Number(pid))) continue;
    const path = join(data, `${name}.old`);
    renameSync(join(data, name), path);
    rmSync(path, { recursive: true, force: true });
  }
}

/** Only the process that has the database open can copy it. A running node also supplies its unlocked keys. */
async function stage(home: string, to: string): Promise<{ readonly height: Height; readonly keys?: string }> {
  const response = await callRunningNode(home, { kind: "backup", to });
  if (response === undefined) return await stageBackup(home, to);
  const { height, keys }: Record<string, unknown> = { ...(response ?? {}) };
  return { height: Height.of(Number(height)), ...(typeof keys === "string" && { keys }) };
}

function stagingPathIn({ data }: HomePaths): string {
  return resolve(data, `backup-${process.pid}-${randomBytes(4).toHex()}`);
}

/** Runs `use` on a temporary home that has only a copy of the data. Its history files must not be changed. */
export async function withDataCopy(home: string, use: (copy: string) => Promise<void>): Promise<void> {
  const paths = homePaths(home);
  const staging = stagingPathIn(paths);
  try {
    removeAbandonedCopies(paths);
    await stage(home, staging);
    await use(staging);
  } catch (error) {
    throw toHomeError(error, home);
  } finally {
    rmSync(staging, { recursive: true, force: true });
  }
}

/** TLS files outside the home belong to the host, which usually renews them itself. */
function configEntries({ home, config }: HomePaths): readonly Entry[] {
  const { settings } = readOverrides(config);
  const tls = (["api.tls-cert", "api.tls-key"] as const)
    .map((it) => ({ name: TLS_FILES[it], path: resolve(home, settings[it] ?? "") }))
    .filter((it) => it.path.startsWith(`${resolve(home)}/`));
  const files = [...CONFIG_FILES.map((name) => ({ name, path: join(home, name) })), ...tls];
  const modules = [...entriesUnder(home, "config/modules")].filter((it) => MODULE_FILE.test(it.name));
  return [...files.filter((it) => existsSync(it.path)), ...modules];
}

function* withStagedFiles(entries: readonly Entry[], staging: string): Iterable<Entry> {
  yield* entries;
  yield* entriesUnder(staging, "data");
  // An abandoned copy is renamed before it is deleted, so the list is complete if the copy is still here.
  statSync(staging);
}

function destinationOf({ to }: BackupOptions, chainId: string, time: Date): string {
  const isDirectory = existsSync(to) && statSync(to).isDirectory();
  const name = `${chainId}-${time.toISOString().replace(/[-:]|\.\d+/g, "")}.tar.age`;
  const path = isDirectory || to.endsWith("/") ? resolve(to, name) : resolve(to);
  if (existsSync(path)) throw new NodeError("DESTINATION_EXISTS", { at: path });
  prepareDestination(path);
  return path;
}

/** N-551: A backup on the node's own disk must not make the node pause. */
function nodeMinimumAt(directory: string, { data, config }: HomePaths): number {
  if (statSync(directory).dev !== statSync(data).dev) return 0;
  return thresholdsOf(readConfig({ path: config, flags: {}, env: {} })).pause.bytes;
}

/** N-593: Copies the data inside the home, which already holds it unencrypted, and then encrypts that copy. */
export async function createBackup(options: BackupOptions): Promise<BackupResult> {
  const { home, isExport } = options;
  const paths = homePaths(home);
  const time = new Date();

  if (!existsSync(paths.config)) throw new NodeError("HOME_MISSING", { at: home });
  const { chainId } = readGenesis(nodeLedger, paths.genesis);
  // A running node supplies its keys unlocked, so nothing else would notice a mistyped passphrase.
  if (!isExport && "passphrase" in options.encryption) {
    await readEncryptionKeys(paths.encryptionKeys, options.passphrase);
  }

  const backup = destinationOf(options, chainId, time);
  const staging = stagingPathIn(paths);
  try {
    removeAbandonedCopies(paths);
    const { height, keys } = await stage(home, staging);

    const role = existsSync(paths.signed) ? "validator" : "follower";
    const entries = [
      manifestEntry({ chainId, kind: isExport ? "export" : role, height, time: time.toISOString() }),
    ];
    if (isExport) {
      rmSync(homePaths(staging).messages, { force: true });
    } else {
      const text =
        keys ?? formatEncryptionKeys(await readEncryptionKeys(paths.encryptionKeys, options.passphrase));
      entries.push({ name: ENCRYPTION_KEYS, text }, ...configEntries(paths));
    }

    let bytes = 0;
    for (const it of withProgress("Listing files", withStagedFiles(entries, staging))) bytes += sizeOf(it);
    requireSpace(dirname(backup), bytes + nodeMinimumAt(dirname(backup), paths));

    const sha256 = await writeArchive(backup, withStagedFiles(entries, staging), options.encryption, bytes);
    if (!isExport) recordBackup(home, { time: time.getTime(), height, path: backup });
    return { backup, chainId, height, bytes: statSync(backup).size, sha256 };
  } catch (error) {
    throw toHomeError(error, home);
  } finally {
    rmSync(staging, { recursive: true, force: true });
  }
}
