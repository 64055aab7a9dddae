/** K-5: `touchmark-node recover import`. */

import { cpSync, existsSync, readdirSync, renameSync, rmSync } from "node:fs";
import { dirname, join } from "node:path";
import { type Checkpoint, Committee, MessageVerifier } from "@touchmark/consensus";
import { type Height, isRejection } from "@touchmark/core";
import { nativeVerifier } from "@touchmark/core/native";
import { type HomePaths, homePaths, readGenesis } from "@touchmark/node/config/home";
import { writeHomeVersion } from "@touchmark/node/config/home-version";
import { readRecord, tables } from "@touchmark/node/execution/tables";
import { syncDirectoryOf, syncTree } from "@touchmark/node/runtime/durable-file";
import { NodeError } from "@touchmark/node/runtime/errors";
import { requireUnlocked } from "@touchmark/node/storage/open-level";
import { nodeLedger } from "@touchmark/services/ledger/node-ledger";
import { LEDGER_VERSION } from "@touchmark/state";
import {
  createCheckpointWal,
  latestCheckpoint,
  openStoppedChain,
  type StoppedChain,
} from "../admin/databases.ts";
import { migrateData } from "../admin/migrate.ts";
import { rollback } from "../admin/rollback.ts";
import { formatVerifySummary, verifyChain } from "../admin/verify.ts";
import { type Decryption, invalidBackup } from "../backup/archive.ts";
import { unpackBackup } from "../backup/contents.ts";
import { refused, StoppedNode } from "./stopped-node.ts";

interface ImportOptions {
  readonly home: string;
  readonly backup: string;
  readonly decryption: Decryption;
  /** A snapshot to replay from, if the backup's early blocks are pruned. */
  readonly snapshot: string | undefined;
}

/** Only the outcomes from the height `from` onwards have been verified. */
function isCertified({ start, source, blocks }: StoppedChain, checkpoint: Checkpoint, from: Height): boolean {
  const { finality, manifest } = checkpoint;
  const outcome = blocks.outcome(finality.height) ?? readRecord(source, tables.adopted, finality.height);
  if (outcome === undefined || finality.height < from) return false;
  const { epoch, validators } = outcome;
  const messages = new MessageVerifier(start.chain, () => new Committee(epoch, validators), nativeVerifier);
  return !isRejection(
    messages.verify({ kind: "snapshot", knownEpoch: epoch, changes: [], finality, manifest }),
  );
}

/** A node trusts its WAL, so the WAL may keep only a checkpoint that the validators have signed. */
async function keepOnlyCheckpoint(home: string, from: Height, certifiedTo: Height): Promise<void> {
  await using chain = await openStoppedChain(home);
  const { paths, start } = chain;
  const checkpoint = await latestCheckpoint(paths.wal, start.chain, certifiedTo);
  if (checkpoint === undefined ? from > 0 : !isCertified(chain, checkpoint, from)) {
    throw refused(
      `the backup has no checkpoint from height ${from} onwards that the validators have signed. Get another backup, or an older snapshot.`,
    );
  }
  rmSync(paths.wal, { recursive: true });
  await createCheckpointWal(paths.wal, start.chain, checkpoint);
}

/** Removes everything from the copy that no certificate covers, and returns its height. */
async function verifyCopy(copy: HomePaths, { backup, snapshot }: ImportOptions): Promise<Height> {
  const { home } = copy;
  // N-395: opening the chain executes any unflushed blocks, so that must happen before the verification.
  const node = await StoppedNode.open(copy, false, {});
  await node.close();

  const summary = await verifyChain({ home, snapshot, checkSignatures: false });
  if (summary.difference !== undefined) {
    throw refused(`${formatVerifySummary(summary)}. Get another backup.`, backup);
  }

  const { from, certifiedTo } = summary;
  // Consensus trusts the outcomes after the checkpoint, and only execution confirms all of their fields.
  if (from === undefined) {
    throw refused(
      "the backup has no activation snapshot. Pass one with --snapshot, or get the export of another node. If no node has one, run `repair` with the previous release on the exporting node, and export again.",
      backup,
    );
  }

  await keepOnlyCheckpoint(home, from, certifiedTo);
  if (certifiedTo < summary.to) await rollback({ home, to: certifiedTo, snapshot });
  return certifiedTo;
}

/**
 * Replaces a home's data with that of an export or a backup, after executing its blocks again. The home
 * keeps its configuration and keys. Its earlier data is moved aside.
 */
export async function importBackup(options: ImportOptions): Promise<Height> {
  const { home, backup } = options;
  const paths = homePaths(home);
  if (!existsSync(paths.config)) throw new NodeError("HOME_MISSING", { at: home });
  if (existsSync(paths.signed)) {
    throw refused(
      "this home's validator key has signed messages, and its WAL may hold the only proof of a block. Run `recover quorum --retire-key` first. If that fails, create a new home with `init`.",
      home,
    );
  }
  await requireUnlocked(paths.chain);

  const copy = homePaths(join(home, "import"));
  rmSync(copy.home, { recursive: true, force: true });
  try {
    cpSync(dirname(paths.config), dirname(copy.config), { recursive: true });
    const { chainId } = readGenesis(nodeLedger, paths.genesis);
    await unpackBackup({
      ...options,
      directory: copy.home,
      // No certificate covers the keys and addresses in tree pages, so this node builds its own.
      isWanted: (name) => /^data\/(?:chain(?!\/tree\/)|wal|snapshots|files)\//.test(name),
      check(manifest) {
        if (manifest.chainId !== chainId) {
          throw invalidBackup(backup, `it belongs to the chain ${manifest.chainId}, not ${chainId}`);
        }
      },
    });

    await migrateData(copy.chain);
    const height = await verifyCopy(copy, options);
    writeHomeVersion(copy.home, LEDGER_VERSION);
    syncTree(copy.data);

    if (existsSync(paths.data) && readdirSync(paths.data).length > 0) {
      renameSync(paths.data, `${paths.data}.replaced-${Date.now()}`);
    }
    rmSync(paths.data, { recursive: true, force: true });
    renameSync(copy.data, paths.data);
    syncDirectoryOf(paths.data);
    return height;
  } finally {
    rmSync(copy.home, { recursive: true, force: true });
  }
}
