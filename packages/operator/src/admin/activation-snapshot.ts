/**
 * N-1060: a program cannot execute the blocks of an earlier ledger version. After an activation, the maintenance
 * commands therefore start from a snapshot that the node keeps in its home.
 */
import { existsSync, readdirSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import { Height } from "@touchmark/core";
import type { HomePaths } from "@touchmark/node/config/home";
import { syncDirectoryOf } from "@touchmark/node/runtime/durable-file";
import type { Log } from "@touchmark/node/telemetry/log";
import { LEDGER_VERSION, type Versions } from "@touchmark/state";

const SNAPSHOT_NAME = /^version-(\d{1,5})-height-(\d{1,15})\.snapshot$/;
/** The time between checks. It doubles after a failure, because each attempt can fill a disk that is short. */
const WAIT_MS = { min: 1_000, max: 3_600_000 };

interface ActivationSnapshot {
  readonly path: string;
  readonly version: number;
  readonly height: Height;
}

/** A crash can leave the snapshot of the previous version next to the current one. */
export function activationSnapshots({ snapshots }: HomePaths): readonly ActivationSnapshot[] {
  return (existsSync(snapshots) ? readdirSync(snapshots) : []).flatMap((name) => {
    const [, version, height] = SNAPSHOT_NAME.exec(name) ?? [];
    if (height === undefined) return [];
    return { path: join(snapshots, name), version: Number(version), height: Height.of(Number(height)) };
  });
}

export function findActivationSnapshot(paths: HomePaths, version = LEDGER_VERSION) {
  return activationSnapshots(paths).find((it) => it.version === version);
}

export interface ExportingNode {
  readonly paths: HomePaths;
  readonly log: Pick<Log, "info" | "warn">;
  versions(): Pick<Versions, "active" | "from">;
  /** The height of the latest durable checkpoint whose state the node has. */
  checkpointHeight(): number;
  /** Exports that checkpoint, or a later one. */
  exportTo(path: string): Promise<{ readonly height: Height }>;
  wait(ms: number): Promise<void>;
}

/** Resolves once the home has the snapshot of this program's version, or the signal is aborted. Never rejects. */
export async function keepActivationSnapshot(node: ExportingNode, signal: AbortSignal): Promise<void> {
  let failedHeight = 0;
  for (let waitMs = WAIT_MS.min; !signal.aborted;) {
    const height = node.checkpointHeight();
    try {
      const existing = findActivationSnapshot(node.paths);
      if (existing !== undefined) return removeOthers(node.paths, existing.path);
      const { active, from } = node.versions();
      if (active === LEDGER_VERSION && height >= from && height > failedHeight) return await exportInto(node);
    } catch (error) {
      if (signal.aborted) return;
      // After a restart, the state of the latest checkpoint is usually gone, and only the next one can succeed.
      failedHeight = height;
      waitMs = Math.min(2 * waitMs, WAIT_MS.max);
      node.log.warn("cannot export the activation snapshot yet; retrying at a later checkpoint", {
        error: `${error}`,
      });
    }
    await node.wait(waitMs);
  }
}

async function exportInto({ paths, log, exportTo }: ExportingNode): Promise<void> {
  const unnamed = join(paths.snapshots, "export");
  for (const it of [unnamed, `${unnamed}.new`]) rmSync(it, { force: true });
  const { height } = await exportTo(unnamed);
  const path = join(paths.snapshots, `version-${LEDGER_VERSION}-height-${height}.snapshot`);
  renameSync(unnamed, path);
  for (const it of [path, paths.snapshots]) syncDirectoryOf(it);
  removeOthers(paths, path);
  log.info("exported the activation snapshot", { height, at: path });
}

function removeOthers(paths: HomePaths, kept: string): void {
  for (const { path } of activationSnapshots(paths)) if (path !== kept) rmSync(path);
}
