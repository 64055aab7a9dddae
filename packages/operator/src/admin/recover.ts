/** `touchmark-node recover key`. A checkpoint is a WAL record from which consensus can restart. */
import { copyFileSync, existsSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import { isHsmKeyFile, readPublicKey } from "@touchmark/client/native";
import type { Chain, Checkpoint } from "@touchmark/consensus";
import { bytesToHex } from "@touchmark/core";
import { readConfig } from "@touchmark/node/config/config";
import {
  generateKeyFile,
  type HomePaths,
  homePaths,
  protectEncryptionKeys,
  toHomeError,
} from "@touchmark/node/config/home";
import type { ChainReader } from "@touchmark/node/execution/chain-reader";
import { installImport } from "@touchmark/node/execution/state-import";
import { syncDirectoryOf } from "@touchmark/node/runtime/durable-file";
import { NodeError } from "@touchmark/node/runtime/errors";
import { usesRemoteSigner } from "@touchmark/node/signer/signer-endpoint";
import { isOtherFormat } from "@touchmark/node/storage/disk-format";
import { requireUnlocked } from "@touchmark/node/storage/open-level";
import { createCheckpointWal, latestCheckpoint, readHomeGenesis, readStoppedChain } from "./databases.ts";

export interface RecoveredHome {
  readonly home: string;
  readonly chainId: string;
  /** The new validator key. */
  readonly key: string;
  /** The retired key. Its file is kept next to the new one. */
  readonly previousKey: string;
}

/**
 * The latest checkpoint from which the stored chain can continue, taken from the first WAL that has such a
 * checkpoint.
 */
async function findCheckpoint(reader: ChainReader, chain: Chain, walPaths: readonly string[]) {
  const { height, first } = reader;
  for (const walPath of walPaths) {
    // Skip an unreadable WAL, since that is the usual reason for running this command.
    const found = existsSync(walPath)
      ? await latestCheckpoint(walPath, chain, height).catch(() => undefined)
      : undefined;
    if (found !== undefined && found.finality.height >= first - 1) return found;
  }
  return undefined;
}

interface Salvage {
  readonly checkpoint: Checkpoint | undefined;
  /** True if the chain cannot continue: there is no checkpoint, and the early blocks have been pruned. */
  readonly isStranded: boolean;
}

async function salvage(path: string, chain: Chain, walPaths: readonly string[]): Promise<Salvage> {
  const empty = { checkpoint: undefined, isStranded: false };
  await using reader = await readStoppedChain(path).catch((error: unknown) =>
    isOtherFormat(error) ? Promise.reject(error) : undefined,
  );
  if (reader === undefined) return empty;
  try {
    const checkpoint = await findCheckpoint(reader, chain, walPaths);
    return { checkpoint, isStranded: checkpoint === undefined && reader.first > 1 };
  } catch {
    // The next start reports a damaged chain database.
    return empty;
  }
}

/**
 * N-66, S-3: Recovers a home whose WAL is lost, outdated or corrupt. It is impossible to know what the old
 * key has signed, so it is retired: the node gets a new key and a WAL without signed messages, and runs as a
 * follower until its operator registers the new key. The procedure is crash-safe and can be repeated.
 */
export async function recoverHome(home: string, passphrase: string | undefined): Promise<RecoveredHome> {
  if (!existsSync(home)) throw new NodeError("HOME_MISSING", { at: home });
  const paths = homePaths(home);
  const { chain } = readHomeGenesis(paths);
  await requireLocalKey(paths);
  await requireUnlocked(paths.chain);

  const newKeyPath = join(home, "config", "validator_key.new.json");
  const newWal = `${paths.wal}.new`;
  try {
    const previousKey = bytesToHex(await readPublicKey(paths.validatorKey));
    await protectEncryptionKeys(paths, passphrase);
    rmSync(newKeyPath, { force: true });
    await generateKeyFile(newKeyPath, passphrase);
    const key = bytesToHex(await readPublicKey(newKeyPath));

    // N-47: If state sync completed just before the node stopped, move its database into place.
    installImport(paths.chain);
    // Also search `newWal`, because an interrupted earlier recovery may have deleted the old WAL.
    const { checkpoint, isStranded } = await salvage(paths.chain, chain, [paths.wal, newWal]);
    rmSync(newWal, { recursive: true, force: true });
    if (checkpoint !== undefined) await createCheckpointWal(newWal, chain, checkpoint);

    // Delete the WAL first and the has-signed marker file (N-12) last. In between, the marker stops the node
    // from starting with the old key.
    rmSync(paths.wal, { recursive: true, force: true });
    if (isStranded) renameSync(paths.chain, `${paths.chain}.${previousKey.slice(0, 16)}`);
    copyFileSync(paths.validatorKey, join(home, "config", `validator_key.${previousKey.slice(0, 16)}.json`));
    renameSync(newKeyPath, paths.validatorKey);
    syncDirectoryOf(paths.validatorKey);

    // Install the WAL only after the new key. The old key must never start with a WAL that lacks its votes.
    if (checkpoint !== undefined) renameSync(newWal, paths.wal);
    rmSync(paths.signed, { force: true });
    return { home, chainId: chain.chainId, key, previousKey };
  } catch (error) {
    throw toHomeError(error, home);
  }
}

/** A key in a remote signer or in an HSM cannot be replaced here. */
async function requireLocalKey(paths: HomePaths): Promise<void> {
  if (usesRemoteSigner(readConfig({ path: paths.config, flags: {}, env: {} }))) {
    const detail = "a remote signer holds the key; run init for a new home that uses a signer with a new key";
    throw new NodeError("CONFIG_INVALID", { at: paths.config, detail });
  }
  if (await isHsmKeyFile(paths.validatorKey)) {
    const detail =
      "the key is in an HSM; run `touchmark node hsm generate`, then init for a new home with that key";
    throw new NodeError("CONFIG_INVALID", { at: paths.validatorKey, detail });
  }
}
