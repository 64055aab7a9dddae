/** Makes the tasks of a caller parse their files in a worker. */
import { type FileInput, readAllBytes } from "@touchmark/client/files";
import type { TaskClientOptions } from "@touchmark/tasks";
import { type JobLimits, WorkerPool } from "../workers/worker-pool.ts";
import type { FileJobs } from "./file-pool-worker.ts";

/** A STEP file needs about 30 times its size, and an upload has up to 32 MiB. */
const FILE_LIMITS: JobLimits = { cpuSecondsMax: 60, memoryMiBMax: 1_280 };

export type ParsersOf = (caller: string) => Pick<TaskClientOptions, "readModel" | "parsers">;

async function loadFile({ name, source }: FileInput) {
  return { name, bytes: await readAllBytes(source.stream(0)) };
}

export type FilePool = WorkerPool<FileJobs>;

/** It starts no worker before its first job. */
export function filePool(signal: AbortSignal): FilePool {
  return new WorkerPool(new URL("./file-pool-worker.ts", import.meta.url), FILE_LIMITS, signal);
}

export function workerParsers(pool: FilePool): ParsersOf {
  return (caller) => ({
    readModel: async (file) => pool.run(caller, "readModel", await loadFile(file)),
    parsers: {
      readQif: async (file, units) => pool.run(caller, "readQif", await loadFile(file), units),
      renderThumbnail: (mesh) => pool.run(caller, "renderThumbnail", mesh),
    },
  });
}
