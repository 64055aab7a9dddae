/** N-550: measures every file system that a node writes to, and keeps a history of its usage. */
import { readFileSync, type StatsFs } from "node:fs";
import { rename, stat, statfs, writeFile } from "node:fs/promises";
import type { Log } from "../telemetry/log.ts";
import {
  type DiskThresholds,
  daysUntil,
  type FreeSpace,
  freeSpaceOf,
  type Growth,
  growthOf,
  isBelow,
  MIB,
  type Threshold,
  type UsageSample,
} from "./disk-space.ts";

/** A place that the node writes to. */
export interface Volume {
  readonly name: string;
  readonly path: string;
  /** Whether consensus writes here, so that the node must pause if the file system is full. */
  readonly isEssential: boolean;
}

/** One file system, under the name of the first volume on it. */
export interface DiskStatus extends Volume {
  readonly sizeBytes: number;
  readonly freeBytes: number;
  /** Undefined if the file system has no fixed number of inodes. */
  readonly freeInodes: number | undefined;
  /** The free space below which the node pauses. 0 if the volume is not essential. */
  readonly minFreeBytes: number;
  /** Both are undefined until the history covers an hour. */
  readonly growthBytesPerDay: number | undefined;
  readonly daysUntilFull: number | undefined;
}

interface FileSystemStats extends StatsFs {
  readonly device: number;
}

export interface DiskMonitorOptions {
  /** Essential volumes first. */
  readonly volumes: readonly Volume[];
  readonly thresholds: DiskThresholds;
  readonly historyPath: string;
  readonly log: Pick<Log, "info" | "warn">;
  /** Milliseconds since the Unix epoch. */
  readonly now: () => number;
  /** Undefined if the path does not exist. */
  readonly measure?: (path: string) => Promise<FileSystemStats | undefined>;
}

const HISTORY_VERSION = 1;
const SAMPLE_INTERVAL_MS = 600_000;
/** A whole day, so that the estimate covers both working hours and the night. */
const HISTORY_MS = 86_400_000;
const LOG_INTERVAL_MS = 3_600_000;
const WARNING_DAYS = 14;
const NO_THRESHOLD: Threshold = { bytes: 0, inodes: 0 };

async function measurePath(path: string): Promise<FileSystemStats | undefined> {
  try {
    const entry = await stat(path);
    const stats = await statfs(path);
    // Standard output is usually a pipe or a terminal, and some virtual file systems have no size.
    const isOnDisk = (entry.isFile() || entry.isDirectory()) && stats.blocks > 0;
    return isOnDisk ? { ...stats, device: entry.dev } : undefined;
  } catch {
    return undefined;
  }
}

function isSample(value: Partial<Record<keyof UsageSample, unknown>> | null): value is UsageSample {
  return [value?.time, value?.bytes, value?.inodes].every(Number.isFinite);
}

/** The history is only a cache. Without it, the estimate is unknown for an hour. */
function readHistory(path: string): Map<string, readonly UsageSample[]> {
  try {
    const { version, volumes }: { version: unknown; volumes: object } = JSON.parse(
      readFileSync(path, "utf8"),
    );
    const entries = version === HISTORY_VERSION ? Object.entries(volumes) : [];
    return new Map(entries.map(([name, samples]) => [name, samples.filter(isSample)]));
  } catch {
    return new Map();
  }
}

function freeOf({ freeBytes: bytes, freeInodes: inodes }: DiskStatus): FreeSpace {
  return { bytes, inodes };
}

export class DiskMonitor {
  /** As of the latest `update`. */
  disks: readonly DiskStatus[] = [];
  private readonly options: DiskMonitorOptions;
  private readonly history: Map<string, readonly UsageSample[]>;
  private readonly growth = new Map<string, Growth | undefined>();
  private readonly logged = new Map<string, { readonly time: number; readonly message: string }>();

  constructor(options: DiskMonitorOptions) {
    this.options = options;
    this.history = readHistory(options.historyPath);
  }

  /** Calls must not overlap. */
  async update(): Promise<void> {
    const { volumes, measure = measurePath } = this.options;
    const disks = new Map<number, DiskStatus>();
    let hasNewSample = false;
    for (const volume of volumes) {
      const stats = await measure(volume.path);
      if (stats === undefined || disks.has(stats.device)) continue;
      if (this.sample(volume.name, stats)) hasNewSample = true;
      disks.set(stats.device, this.statusOf(volume, stats));
    }
    this.disks = [...disks.values()];
    for (const disk of this.disks) this.report(disk);
    if (hasNewSample) await this.saveHistory();
  }

  /** Describes an essential file system that is below the threshold, if there is one. */
  shortage(name: keyof DiskThresholds): string | undefined {
    const { [name]: threshold, resume } = this.options.thresholds;
    const disk = this.disks.find((it) => it.isEssential && isBelow(freeOf(it), threshold));
    if (disk === undefined) return undefined;
    const [free, needed] =
      disk.freeBytes < threshold.bytes
        ? [`${Math.floor(disk.freeBytes / MIB)} MiB`, resume.bytes / MIB]
        : [`${disk.freeInodes} inodes`, resume.inodes];
    return `the disk of ${disk.path} has ${free} free, and the node resumes at ${needed}`;
  }

  /** Returns whether the history has changed. */
  private sample(name: string, { blocks, bfree, bsize, files, ffree }: StatsFs): boolean {
    const time = this.options.now();
    // Samples are in the future if the clock has been set back.
    const samples = (this.history.get(name) ?? []).filter(
      (it) => it.time <= time && it.time >= time - HISTORY_MS,
    );
    const isDue = time - (samples.at(-1)?.time ?? 0) >= SAMPLE_INTERVAL_MS;
    if (!isDue && this.growth.has(name)) return false;
    if (isDue) samples.push({ time, bytes: (blocks - bfree) * bsize, inodes: files - ffree });
    this.history.set(name, samples);
    this.growth.set(name, growthOf(samples));
    return isDue;
  }

  private statusOf(volume: Volume, stats: StatsFs): DiskStatus {
    const free = freeSpaceOf(stats);
    const growth = this.growth.get(volume.name);
    const threshold = volume.isEssential ? this.options.thresholds.pause : NO_THRESHOLD;
    return {
      ...volume,
      sizeBytes: stats.blocks * stats.bsize,
      freeBytes: free.bytes,
      freeInodes: free.inodes,
      minFreeBytes: threshold.bytes,
      growthBytesPerDay: growth?.bytes,
      daysUntilFull: growth && daysUntil(threshold, free, growth),
    };
  }

  /** Logs each file system at startup, once an hour, and when it becomes low or recovers. */
  private report(disk: DiskStatus): void {
    const { log, now, thresholds } = this.options;
    const { name, path, freeBytes, freeInodes, daysUntilFull } = disk;
    const isLow = isBelow(freeOf(disk), thresholds.reserve) || (daysUntilFull ?? WARNING_DAYS) < WARNING_DAYS;
    const message = isLow ? "disk space is running out; free space or enlarge the disk" : "disk space";
    const last = this.logged.get(name);
    if (last?.message === message && Math.abs(now() - last.time) < LOG_INTERVAL_MS) return;
    this.logged.set(name, { time: now(), message });
    const fields = { volume: name, at: path, freeMiB: Math.floor(freeBytes / MIB), freeInodes };
    log[isLow ? "warn" : "info"](message, { ...fields, daysUntilFull: daysUntilFull ?? "unknown" });
  }

  private async saveHistory(): Promise<void> {
    const { historyPath: path } = this.options;
    const text = JSON.stringify({ version: HISTORY_VERSION, volumes: Object.fromEntries(this.history) });
    try {
      await writeFile(`${path}.new`, text, { mode: 0o600 });
      await rename(`${path}.new`, path);
    } catch {
      // The disk may be full. The history stays in memory, and the next sample tries again.
    }
  }
}
