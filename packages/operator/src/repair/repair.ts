/** `touchmark-node repair`: replaces a stopped node's damaged chain directory with a rebuilt one. */

import { existsSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { bytesToHex, type Height } from "@touchmark/core";
import { readConfig } from "@touchmark/node/config/config";
import { type HomePaths, homePaths, readGenesis } from "@touchmark/node/config/home";
import { readSecretFile } from "@touchmark/node/config/secret-file";
import { BlockExecutor } from "@touchmark/node/execution/block-executor";
import { discardImport, installImport, replaceChain } from "@touchmark/node/execution/state-import";
import { NodeError } from "@touchmark/node/runtime/errors";
import { requireUnlocked } from "@touchmark/node/storage/open-level";
import { nodeLedger } from "@touchmark/services/ledger/node-ledger";
import { readHomeGenesis } from "../admin/databases.ts";
import { checkSnapshotPath, importState, SnapshotFile } from "../admin/snapshot.ts";
import { HistoryPeers, type PeerConnections } from "./history-peers.ts";
import { Rebuild, type RebuildCounts } from "./rebuild.ts";
import { SalvagedChain } from "./salvaged-chain.ts";

export interface RepairOptions {
  readonly home: string;
  /** A snapshot file to start from instead of the genesis. The blocks up to its height are dropped. */
  readonly snapshot: string | undefined;
  /** Called only if something has to be fetched. */
  connect(): Promise<PeerConnections>;
}

export interface RepairResult extends RebuildCounts {
  readonly height: Height;
  /** The keys of the peers whose blocks did not match the certificates. */
  readonly rejectedPeers: readonly string[];
}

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
    if (readManifestName(paths.chain) !== manifestName)
      throw new NodeError("STORE_LOCKED", { at: paths.chain, detail: "it was opened during the repair" });
    discardImport(paths.chain);
    replaceChain(paths.chain, directory);
    return result;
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
  { snapshot }: RepairOptions,
): Promise<RepairResult> {
  const genesis = readGenesis(nodeLedger, paths.genesis);
  const chain = { genesis: genesis.bytes, ...readSecretFile(paths.secret, genesis) };
  // The damage may include the record that marks past values as kept, so the setting counts too.
  const keepsHistory =
    old.keepsHistory || readConfig({ path: paths.config, flags: {}, env: {} })["storage.history"];
  const rejectedPeers = new Set<string>();
  for (;;) {
    rmSync(path, { recursive: true, force: true });
    if (snapshot !== undefined) await importBase(paths, path, snapshot, old.stateHeight);
    const executor = await BlockExecutor.open(nodeLedger, { ...chain, path, sync: true, keepsHistory });
    const attempt = new Rebuild(executor, old, peers);
    try {
      await attempt.run();
      return { height: executor.store.height, ...attempt.counts, rejectedPeers: [...rejectedPeers] };
    } catch (error) {
      // A forged block can fail in any way, including an assertion of the engine.
      const isDiskFailure = error instanceof NodeError && error.code === "STORE_IO";
      if (attempt.suspects.length === 0 || isDiskFailure) throw error;
      for (const peer of attempt.suspects) {
        peers.exclude(peer);
        rejectedPeers.add(bytesToHex(peer));
      }
    } finally {
      await executor.store.close();
    }
  }
}

async function importBase(
  paths: HomePaths,
  path: string,
  snapshot: string,
  stateHeight: Height,
): Promise<void> {
  const start = readHomeGenesis(paths);
  const file = SnapshotFile.open(start, snapshot);
  try {
    // Y-1: the WAL must have a checkpoint from which the stored blocks continue.
    if (file.head.height > stateHeight) {
      const detail = `the snapshot is at height ${file.head.height}, but this node is at height ${stateHeight}`;
      throw new NodeError("REPLAY_BASE_MISSING", { at: snapshot, detail });
    }
    await importState(start, path, file, () => Promise.resolve());
  } finally {
    file.close();
  }
}
