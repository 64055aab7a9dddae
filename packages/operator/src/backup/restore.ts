/** `touchmark-node restore`. */

import { existsSync, readdirSync, renameSync, rmSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { createDirectory, writeEncryptionKeys } from "@touchmark/client/native";
import { type ConfigOverrides, readOverrides } from "@touchmark/node/config/config";
import {
  type CreatedHome,
  createHome,
  EARLIER_ENTRIES,
  type HomePaths,
  homePaths,
  readGenesis,
  toHomeError,
} from "@touchmark/node/config/home";
import { writeHomeVersion } from "@touchmark/node/config/home-version";
import { syncDirectoryOf, syncTree } from "@touchmark/node/runtime/durable-file";
import { NodeError } from "@touchmark/node/runtime/errors";
import { nodeLedger } from "@touchmark/services/ledger/node-ledger";
import { readStateVersion } from "../admin/databases.ts";
import { migrateData } from "../admin/migrate.ts";
import { type Decryption, invalidBackup } from "./archive.ts";
import { type Manifest, TLS_FILES, unpackBackup } from "./contents.ts";

export interface RestoreOptions {
  readonly backup: string;
  readonly home: string;
  readonly decryption: Decryption;
  /** Encrypts the new validator key and the restored encryption keys. Undefined stores them unencrypted. */
  readonly passphrase: string | undefined;
  /** The digest that `backup` printed. Anyone who knows a recipient can encrypt a file to it. */
  readonly sha256: string | undefined;
}

export interface RestoredHome extends CreatedHome, Pick<Manifest, "kind" | "time" | "height"> {
  /** The channel's name, if the chain is one. */
  readonly channel: string | undefined;
  /** The backed-up node used a remote signer, which the restored node does not. */
  readonly hadSigner: boolean;
  /** TLS files that the configuration names and that this host lacks. */
  readonly missingFiles: readonly string[];
}

/** Inside the home, because the home may be a mount point or have a parent that this user cannot write to. */
const WORK_DIRECTORY = "restore.new";
const IGNORED_NAMES = [...EARLIER_ENTRIES, WORK_DIRECTORY, "lost+found"];

/** N-102: Drops the signer's settings, because that signer holds the old key. */
function restoredSettings(from: HomePaths, { settings }: ConfigOverrides): ConfigOverrides["settings"] {
  return Object.fromEntries([
    ...Object.entries(settings).filter(([name]) => !name.startsWith("signer.")),
    ...Object.entries(TLS_FILES).filter(([, name]) => existsSync(join(from.home, name))),
  ]);
}

/** Builds the home in `to`, from the backup's files in `from`. */
async function build(options: RestoreOptions, from: HomePaths, to: HomePaths): Promise<RestoredHome> {
  const { backup, home, passphrase } = options;
  const { manifest, encryptionKeys, sha256 } = await unpackBackup({
    ...options,
    directory: from.home,
    isWanted: () => true,
    check(found) {
      if (found.kind === "export") {
        throw invalidBackup(backup, "it is an export, which only `touchmark node recover import` reads");
      }
    },
  });
  if (options.sha256 !== undefined && options.sha256 !== sha256) {
    throw invalidBackup(backup, `its SHA-256 is ${sha256}, not ${options.sha256}`);
  }
  const genesis = readGenesis(nodeLedger, from.genesis);
  if (genesis.chainId !== manifest.chainId) {
    throw invalidBackup(backup, "its genesis belongs to another chain");
  }
  const overrides = readOverrides(from.config);
  const settings = restoredSettings(from, overrides);
  const files = {
    genesisFile: from.genesis,
    secretFile: genesis.secretDigest && from.secret,
    validatorKeyFile: undefined,
  };
  const created = await createHome(nodeLedger, {
    ...files,
    home: to.home,
    passphrase,
    peers: overrides.peers,
    settings,
  });
  if (encryptionKeys.length > 0) await writeEncryptionKeys(to.encryptionKeys, encryptionKeys, passphrase);
  for (const name of readdirSync(dirname(from.config))) {
    const target = join(dirname(to.config), name);
    if (!existsSync(target)) renameSync(join(dirname(from.config), name), target);
  }
  renameSync(from.data, to.data);
  await migrateData(to.chain);
  writeHomeVersion(to.home, await readStateVersion(to.chain));
  const missingFiles = [settings["api.tls-cert"], settings["api.tls-key"]].flatMap((it) =>
    it === undefined || existsSync(resolve(to.home, it)) ? [] : [resolve(home, it)],
  );
  const hadSigner = Object.entries(overrides.settings).some(
    ([name, it]) => name.startsWith("signer.") && it !== "",
  );
  const { kind, time, height } = manifest;
  return {
    ...created,
    home,
    kind,
    time,
    height,
    channel: genesis.channel && genesis.name,
    hadSigner,
    missingFiles,
  };
}

/** The outermost directory that creating `path` would add. */
function firstMissing(path: string): string | undefined {
  return existsSync(path) ? undefined : (firstMissing(dirname(path)) ?? path);
}

/** N-596: Creates a home directory from a backup, with a new validator key. A failure leaves nothing behind. */
export async function restoreHome(options: RestoreOptions): Promise<RestoredHome> {
  const { home } = options;
  const work = join(home, WORK_DIRECTORY);
  const missing = firstMissing(home);
  try {
    if (missing === undefined && readdirSync(home).some((it) => !IGNORED_NAMES.includes(it))) {
      throw new NodeError("RESTORE_HOME_USED", { at: home });
    }
    rmSync(work, { recursive: true, force: true });
    createDirectory(work);
  } catch (error) {
    throw toHomeError(error, home);
  }
  try {
    const built = homePaths(join(work, "home"));
    const restored = await build(options, homePaths(join(work, "backup")), built);
    syncTree(built.home);
    // Move `config` last, because its presence marks the home as initialised.
    for (const name of ["data", "config"]) renameSync(join(built.home, name), join(home, name));
    syncDirectoryOf(work);
    syncDirectoryOf(home);
    return restored;
  } catch (error) {
    rmSync(missing ?? work, { recursive: true, force: true });
    throw toHomeError(error, home);
  } finally {
    rmSync(work, { recursive: true, force: true });
  }
}
