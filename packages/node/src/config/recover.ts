import { randomBytes } from "node:crypto";
import { copyFileSync, existsSync, renameSync, rmSync } from "node:fs";
import { dirname, join } from "node:path";
import { publicKeyOfFile, writeKeyFile } from "@touchmark/client/native";
import type { Chain, Checkpoint } from "@touchmark/consensus";
import { bytesToHex, secretKeyFromSeed } from "@touchmark/core";
import { ClassicLevel } from "classic-level";
import { newestCheckpoint, writeLog } from "../admin/public-log.ts";
import { readChainGenesis } from "../execution/chain-genesis.ts";
import { ChainReader } from "../execution/chain-reader.ts";
import { putInPlace } from "../execution/state-import.ts";
import { NodeError } from "../runtime/errors.ts";
import { levelCodes } from "../storage/level-calls.ts";
import { syncDirectory } from "../storage/open-level.ts";
import { readConfig } from "./config.ts";
import { errorOf, homePaths, readGenesis } from "./home.ts";

export interface RecoveredHome {
  readonly home: string;
  readonly chainId: string;
  /** The key that the node has from now on. */
  readonly key: string;
  /** The key that signs no more; its file is kept beside the new one. */
  readonly before: string;
}

/** A running node has its chain database open. */
async function needStopped(chain: string): Promise<void> {
  if (!existsSync(chain)) return;
  const db = new ClassicLevel(chain, { createIfMissing: false });
  try {
    await db.open();
  } catch (cause) {
    if (levelCodes(cause).includes("LEVEL_LOCKED")) throw new NodeError("STORE_LOCKED", { at: chain, cause });
    // Whatever else is wrong with it is told by the next start.
  } finally {
    await db.close();
  }
}

/** The checkpoint from which the chain that is here can go on; none where no log has one. */
async function checkpointOf(reader: ChainReader, chain: Chain, logs: readonly string[]) {
  const { height, first } = reader;
  for (const log of logs) {
    // A log that can't be read is why somebody recovers.
    const found = existsSync(log)
      ? await newestCheckpoint(log, chain, height).catch(() => undefined)
      : undefined;
    if (found !== undefined && found.finality.height >= first - 1) return found;
  }
  return undefined;
}

interface Remains {
  readonly checkpoint: Checkpoint | undefined;
  /** Nothing says how to go on from its state, and its first blocks are elsewhere only. */
  readonly isStranded: boolean;
}

async function remainsOf(path: string, chain: Chain, logs: readonly string[]): Promise<Remains> {
  const nothing = { checkpoint: undefined, isStranded: false };
  if (!existsSync(path)) return nothing;
  const reader = await ChainReader.open(path).catch(() => undefined);
  try {
    if (reader === undefined) return nothing;
    const checkpoint = await checkpointOf(reader, chain, logs);
    return { checkpoint, isStranded: checkpoint === undefined && reader.first > 1 };
  } catch {
    // What is wrong with the chain is told by the next start.
    return nothing;
  } finally {
    await reader?.close();
  }
}

/**
 * N-66, S-3: a home whose log is lost, old or damaged gets a new validator's key, which has signed nothing, and a log in
 * which nothing is signed. Nobody can know what the old key has signed: so it never signs again. The node follows the
 * chain until its operator has put the new key into the old one's seat. Cut off at any moment, the node doesn't start, or
 * starts with the one key or the other; and this can be done again.
 */
export async function recoverHome(home: string, passphrase: string | undefined): Promise<RecoveredHome> {
  if (!existsSync(home)) throw new NodeError("HOME_MISSING", { at: home });
  const paths = homePaths(home);
  const genesis = readGenesis(paths.genesis);
  const { chain } = readChainGenesis(genesis.bytes);
  if (readConfig({ path: paths.config, flags: {}, env: {} })["signer.socket"] !== "") {
    const what = "a signer has the key: make another home with init, for a signer with a new key";
    throw new NodeError("CONFIG_INVALID", { at: paths.config, what });
  }
  await needStopped(paths.chain);
  const draft = join(home, "config", "validator_key.new.json");
  const newLog = `${paths.wal}.new`;
  try {
    const before = bytesToHex(await publicKeyOfFile(paths.validatorKey));
    rmSync(draft, { force: true });
    await writeKeyFile(draft, secretKeyFromSeed("ed25519", randomBytes(32)), passphrase);
    const key = bytesToHex(await publicKeyOfFile(draft));
    // N-47: a state that was fetched is the chain from now on.
    putInPlace(paths.chain);
    // Cut off, the one before may have left the new log alone.
    const { checkpoint, isStranded } = await remainsOf(paths.chain, chain, [paths.wal, newLog]);
    rmSync(newLog, { recursive: true, force: true });
    if (checkpoint !== undefined) await writeLog(newLog, chain, checkpoint);
    // From here on the old key is refused: what says that it has signed goes last.
    rmSync(paths.wal, { recursive: true, force: true });
    if (isStranded) renameSync(paths.chain, `${paths.chain}.${before.slice(0, 16)}`);
    copyFileSync(paths.validatorKey, join(home, "config", `validator_key.${before.slice(0, 16)}.json`));
    renameSync(draft, paths.validatorKey);
    await syncDirectory(dirname(paths.validatorKey));
    // Only now: the old key must never find a log that has forgotten its votes.
    if (checkpoint !== undefined) renameSync(newLog, paths.wal);
    rmSync(paths.signed, { force: true });
    return { home, chainId: genesis.chainId, key, before };
  } catch (error) {
    throw errorOf(error, home);
  }
}
