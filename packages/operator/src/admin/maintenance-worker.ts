/** The worker thread in which a running node copies its data for a backup or exports a snapshot. */
import { workerData } from "node:worker_threads";
import { setProgressListener } from "@touchmark/node/runtime/progress";
import { lowerThreadPriority } from "@touchmark/node/runtime/thread-priority";
import { decodeTrusted, WorkerRpc, workerPort } from "@touchmark/node/runtime/worker-rpc";
import {
  type SnapshotRequest,
  type SnapshotResponse,
  snapshotResponse,
} from "@touchmark/node/sync/snapshot-protocol";
import { type StagedBackup, stageBackup } from "./backup.ts";
import { type ExportedSnapshot, exportSnapshot } from "./snapshot.ts";

export interface MaintenanceMethods {
  backup(home: string, to: string): Promise<StagedBackup>;
  snapshot(home: string, to: string): Promise<ExportedSnapshot>;
}

export interface MaintenanceHost {
  /** N-46: Requests snapshot data from the executor. The response is encoded as it would be for a peer. */
  serveState(request: SnapshotRequest): Promise<Uint8Array>;
  progress(line: string): void;
}

lowerThreadPriority();
const rpc = new WorkerRpc<MaintenanceHost, MaintenanceMethods>(workerPort(), {
  origin: workerData,
  handlers: { backup: stageBackup, snapshot: (home, to) => exportSnapshot(home, to, serveState) },
});
setProgressListener((line) => rpc.notify("progress", [line]));

async function serveState(request: SnapshotRequest): Promise<SnapshotResponse> {
  return decodeTrusted(snapshotResponse, await rpc.call("serveState", [request]));
}
