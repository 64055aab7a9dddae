/** K-5: `touchmark-node recover import`. */
import { cpSync, existsSync, renameSync, rmSync } from "node:fs";
import { dirname, join } from "node:path";
import { Committee, MessageVerifier } from "@touchmark/consensus";
import { equalBytes, type Height, isRejection } from "@touchmark/core";
import { nativeVerifier } from "@touchmark/core/native";
import { latestCheckpoint, openStoppedChain } from "../admin/databases.ts";
import { formatVerifySummary, type VerifyProgress, verifyChain } from "../admin/verify.ts";
import { homePaths } from "../config/home.ts";
import { readRecord, tables } from "../execution/tables.ts";
import { syncDirectoryOf, syncTree } from "../runtime/durable-file.ts";
import { NodeError } from "../runtime/errors.ts";
import { requireUnlocked } from "../storage/open-level.ts";
import { refused } from "./stopped-node.ts";

interface ImportOptions {
  readonly home: string;
  readonly backup: string;
  /** A snapshot to replay from, if the backup's early blocks are pruned. */
  readonly snapshot: string | undefined;
  readonly onProgress: (progress: VerifyProgress) => void;
}

/** The checkpoint tells consensus who the validators are, so it must be the one that they signed. */
async function verifyCheckpoint(home: string, height: Height): Promise<void> {
  const { paths, start, source, blocks, close } = await openStoppedChain(home);
  try {
    const checkpoint = await latestCheckpoint(paths.wal, start.chain, height);
    if (checkpoint === undefined) return;
    const { finality, digest } = checkpoint;
    const outcome = blocks.outcome(finality.height) ?? readRecord(source, tables.adopted, finality.height);
    const committeeOf = () => outcome && new Committee(outcome.epoch, outcome.validators);
    const verified = new MessageVerifier(start.chain, committeeOf, nativeVerifier).verify({
      kind: "finality",
      finality,
    });
    if (isRejection(verified) || finality.liveHash === undefined || !equalBytes(finality.liveHash, digest))
      throw refused("the validators did not sign the backup's checkpoint. Get another backup.");
  } finally {
    await close();
  }
}

/**
 * Replaces a home's data with that of another operator's backup, after executing its blocks again. The home
 * keeps its configuration and keys. Its earlier data is moved aside.
 */
export async function importBackup({ home, backup, snapshot, onProgress }: ImportOptions): Promise<Height> {
  const [paths, from] = [homePaths(home), homePaths(backup)];
  if (!existsSync(paths.config)) throw new NodeError("HOME_MISSING", { at: home });
  if (![from.chain, from.wal].every(existsSync) || existsSync(from.validatorKey))
    throw new NodeError("BACKUP_INVALID", { at: backup });
  if (existsSync(paths.signed))
    throw refused(
      "this home's validator key has signed messages, and its WAL may hold the only proof of a block. Run `recover quorum --retire-key` first. If that fails, create a new home with `init`.",
      home,
    );
  await requireUnlocked(paths.chain);
  const copy = homePaths(join(home, "import"));
  rmSync(copy.home, { recursive: true, force: true });
  try {
    cpSync(dirname(paths.config), dirname(copy.config), { recursive: true });
    for (const name of ["chain", "wal", "files"] as const)
      if (existsSync(from[name])) cpSync(from[name], copy[name], { recursive: true });
    const summary = await verifyChain({ home: copy.home, snapshot, checkSignatures: false }, onProgress);
    if (summary.difference !== undefined)
      throw refused(`${formatVerifySummary(summary)}. Get another backup.`, backup);
    await verifyCheckpoint(copy.home, summary.to);
    syncTree(copy.data);
    if (existsSync(paths.chain)) renameSync(paths.data, `${paths.data}.replaced-${Date.now()}`);
    rmSync(paths.data, { recursive: true, force: true });
    renameSync(copy.data, paths.data);
    syncDirectoryOf(paths.data);
    return summary.to;
  } finally {
    rmSync(copy.home, { recursive: true, force: true });
  }
}
