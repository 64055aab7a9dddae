/** `touchmark-node repair`: replaces a stopped node's damaged chain directory with a rebuilt one. */

import { existsSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import type { SetChange } from "@touchmark/consensus";
import { bytesToHex, Height } from "@touchmark/core";
import { readConfig } from "@touchmark/node/config/config";
import { type HomePaths, homePaths, readGenesis } from "@touchmark/node/config/home";
import { writeHomeVersion } from "@touchmark/node/config/home-version";
import { readSecretFile } from "@touchmark/node/config/secret-file";
import { BlockExecutor } from "@touchmark/node/execution/block-executor";
import type { ChainGenesis } from "@touchmark/node/execution/chain-genesis";
import { discardImport, installImport, replaceChain } from "@touchmark/node/execution/state-import";
import { firstStoredHeight } from "@touchmark/node/execution/tables";
import { NodeError } from "@touchmark/node/runtime/errors";
import { requireUnlocked } from "@touchmark/node/storage/open-level";
import { nodeLedger } from "@touchmark/services/ledger/node-ledger";
import { LEDGER_VERSION } from "@touchmark/state";
import { type HeightRange, rangeOf } from "../admin/block-checks.ts";
import { oldestRestartHeight, readHomeGenesis } from "../admin/databases.ts";
import { defaultBase, requireOwnVersion, requireUsableBase } from "../admin/replay.ts";
import { checkSnapshotPath, importState, SnapshotFile } from "../admin/snapshot.ts";
import { HistoryPeers, type PeerConnections } from "./history-peers.ts";
import { Rebuild, type RebuildCounts } from "./rebuild.ts";
import { SalvagedChain } from "./salvaged-chain.ts";

export interface RepairOptions {
  readonly home: string;
  /** A snapshot file to start from instead of the genesis or the activation snapshot. */
  readonly snapshot: string | undefined;
  /** Drops the blocks below this height, as far as the snapshot covers them. */
  readonly keepFrom?: Height | undefined;
  /** Called only if something has to be fetched. */
  connect(): Promise<PeerConnections>;
}

export interface RepairResult extends RebuildCounts {
  readonly height: Height;
  /** The heights that were kept or fetched, and checked without execution. */
  readonly checked: HeightRange | undefined;
  readonly executed: HeightRange | undefined;
  /** Describes to the operator what the new directory lacks. */
  readonly notRestored: readonly string[];
  /** The keys of the peers whose blocks did not match the certificates. */
  readonly rejectedPeers: readonly string[];
}

const MISSING_BASE = ["ACTIVATION_SNAPSHOT_MISSING", "REPLAY_BASE_MISSING"];

/** N-407: builds the new directory next to the old one, which stays as it is unless the repair succeeds. */
export async function repairChain(options: RepairOptions): Promise<RepairResult> {
  const paths = homePaths(options.home);
  if (!existsSync(paths.config)) throw new NodeError("HOME_MISSING", { at: options.home });
  checkSnapshotPath(options.snapshot);
  await requireUnlocked(paths.chain);
  installImport(paths.chain);
  if (!existsSync(paths.chain)) throw new NodeError("STORE_EMPTY", { at: paths.chain });

  const manifestName = readManifestName(paths.chain);
  const directory = `${paths.chain}.repair`;
  const old = await SalvagedChain.open(paths.chain);
  const peers = new HistoryPeers(options.connect);
  try {
    const result = await rebuild(paths, directory, { old, peers }, options);

    // A node that has run since the start may have truncated the WAL above the rebuilt height.
    await requireUnlocked(paths.chain);
    if (readManifestName(paths.chain) !== manifestName) {
      throw new NodeError("STORE_LOCKED", { at: paths.chain, detail: "it was opened during the repair" });
    }

    // N-1063: the record may already name the next version.
    writeHomeVersion(options.home, LEDGER_VERSION);
    discardImport(paths.chain);
    replaceChain(paths.chain, directory);
    return result;
  } catch (error) {
    // N-1062: the damage may include the record of the version, so that record only explains a missing base.
    const lacksBase = error instanceof NodeError && MISSING_BASE.includes(error.code);
    if (lacksBase && old.stateHeight > 0 && readHomeGenesis(paths).isEarlierVersion) requireOwnVersion(old);
    throw error;
  } finally {
    await peers.close();
    await old.close();
    rmSync(directory, { recursive: true, force: true });
  }
}

/** LevelDB changes this each time it opens the database. */
function readManifestName(chain: string): string | undefined {
  const path = join(chain, "CURRENT");
  return existsSync(path) ? readFileSync(path, "latin1") : undefined;
}

/** Starts again without a peer whose blocks turn out to be forged. */
async function rebuild(
  paths: HomePaths,
  path: string,
  { old, peers }: { readonly old: SalvagedChain; readonly peers: HistoryPeers },
  options: RepairOptions,
): Promise<RepairResult> {
  const start = readHomeGenesis(paths);
  const snapshot = options.snapshot ?? defaultBase(paths, start);
  const first = Height.of(Math.max(firstStoredHeight(old), options.keepFrom ?? 0));
  const genesis = readGenesis(nodeLedger, paths.genesis);
  const chain = { genesis: genesis.bytes, ...readSecretFile(paths.secret, genesis) };
  // The damage may include the record that marks past values as kept, so the setting counts too.
  const keepsHistory =
    old.keepsHistory || readConfig({ path: paths.config, flags: {}, env: {} })["storage.history"];

  const rejectedPeers = new Set<string>();
  for (;;) {
    rmSync(path, { recursive: true, force: true });
    const changes = snapshot === undefined ? [] : await importBase(start, path, snapshot, old.lastHeight);
    const executor = await BlockExecutor.open(nodeLedger, { ...chain, path, sync: true, keepsHistory });
    const { store } = executor;
    const base = store.height;
    const attempt = new Rebuild(executor, old, peers);

    try {
      requireUsableBase(store.state.store);
      await attempt.keepEarlier(first, changes);
      const isComplete = await attempt.run();
      const { height } = store;
      if (!isComplete) await requireRestartAt(paths, start, height);

      return {
        height,
        checked: rangeOf(store.first, base),
        executed: rangeOf(base + 1, height),
        ...attempt.counts,
        notRestored: [
          keepsHistory && base > 0 && `Past states before height ${base}.`,
          !isComplete &&
            `The heights after ${height}, which the next ledger version executes at the next start.`,
        ].filter((it) => it !== false),
        rejectedPeers: [...rejectedPeers],
      };
    } catch (error) {
      // A forged block can fail in any way, including an assertion of the engine.
      const isDiskFailure = error instanceof NodeError && error.code === "STORE_IO";
      if (attempt.suspects.length === 0 || isDiskFailure) throw error;
      for (const peer of attempt.suspects) {
        peers.exclude(peer);
        rejectedPeers.add(bytesToHex(peer));
      }
    } finally {
      await store.close();
    }
  }
}

/** N-1062: the node must be able to execute the blocks after this height again from its WAL. */
async function requireRestartAt(paths: HomePaths, { chain }: ChainGenesis, height: Height): Promise<void> {
  const oldest = await oldestRestartHeight(paths, chain);
  const detail = `this program stops at height ${height}, but the WAL starts at height ${oldest}. Use the release of the next ledger version`;
  if (oldest > height) throw new NodeError("REPLAY_BASE_MISSING", { at: paths.wal, detail });
}

/** Returns the validator set changes up to the snapshot. */
async function importBase(
  start: ChainGenesis,
  path: string,
  snapshot: string,
  lastHeight: Height,
): Promise<readonly SetChange[]> {
  using file = SnapshotFile.open(start, snapshot);
  // Y-1: the WAL must have a checkpoint from which the stored blocks continue.
  if (file.head.height > lastHeight) {
    const detail = `the snapshot is at height ${file.head.height}, but this node is at height ${lastHeight}`;
    throw new NodeError("REPLAY_BASE_MISSING", { at: snapshot, detail });
  }
  await importState(start, path, file);
  return file.changes;
}
