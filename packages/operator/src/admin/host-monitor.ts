/** What a node reports about its host. It outlives the node's services, so a paused node reports it too. */

import { dirname } from "node:path";
import { validityOf } from "@touchmark/client/native";
import type { TouchmarkNode } from "@touchmark/node/app/node";
import type { HomePaths, OpenedHome } from "@touchmark/node/config/home";
import { DiskMonitor, type DiskStatus, type Volume } from "@touchmark/node/storage/disk-monitor";
import { thresholdsOf } from "@touchmark/node/storage/disk-space";
import type { Log } from "@touchmark/node/telemetry/log";
import { Metrics } from "@touchmark/node/telemetry/metrics";
import { SERVICE_NAMES, type ServiceName } from "@touchmark/services/supervision/supervised-thread";
import { readLastBackup } from "./last-backup.ts";

const MS_PER_SECOND = 1_000;

function volumesOf({ data, wal, chain, files, messages, index, genesis }: HomePaths): readonly Volume[] {
  const essential = Object.entries({ data, wal, chain });
  const others = Object.entries({ files, messages, index, config: dirname(genesis), log: "/dev/stdout" });
  return [
    ...essential.map(([name, path]) => ({ name, path, isEssential: true })),
    ...others.map(([name, path]) => ({ name, path, isEssential: false })),
  ];
}

/** N-660: how often a service has failed since the process started, and its latest failure. */
export interface Restarts {
  readonly count: number;
  /** Milliseconds since the Unix epoch. */
  readonly at: number;
  readonly cause: string;
}

interface LoadedConfig {
  readonly home: Pick<OpenedHome, "paths" | "config" | "tls">;
  readonly failure: string | undefined;
}

export class HostMonitor {
  readonly restarts: Partial<Record<ServiceName, Restarts>> = {};
  readonly disks: DiskMonitor;
  private readonly metrics = new Metrics();
  private readonly pauses = this.metrics.counter("disk_pauses_total", "Pauses for lack of disk space");
  private isPaused = false;

  constructor(loaded: LoadedConfig, log: Log) {
    const { paths, config } = loaded.home;
    const { metrics } = this;
    this.disks = new DiskMonitor({
      volumes: volumesOf(paths),
      thresholds: thresholdsOf(config),
      historyPath: paths.diskUsage,
      log,
      now: Date.now,
    });

    metrics.sampledGauge("disk_paused", "1 while the node waits for disk space", () => Number(this.isPaused));
    metrics.sampledCounter("service_restarts_total", "Restarts of a service thread after a failure", () =>
      SERVICE_NAMES.map((it) => [it, this.restarts[it]?.count ?? 0] as const),
    );

    this.diskGauge("size_bytes", "Size of the file system", (it) => it.sizeBytes);
    this.diskGauge("free_bytes", "Free space of the file system", (it) => it.freeBytes);
    this.diskGauge("min_free_bytes", "Free space below which the node pauses", (it) => it.minFreeBytes);
    this.diskGauge("free_inodes", "Free inodes of the file system", (it) => it.freeInodes);
    this.diskGauge("days_until_full", "Estimate from the last day's growth", (it) => it.daysUntilFull);

    metrics.sampledGauge(
      "last_backup_timestamp_seconds",
      "Unix time of the latest backup, or 0",
      () => (readLastBackup(paths.home)?.time ?? 0) / MS_PER_SECOND,
    );

    const expiry = metrics.gauge("certificate_expiry_timestamp_seconds", "Unix time of expiry", ["listener"]);
    metrics.beforeScrape(() => {
      const { tls } = loaded.home;
      if (tls !== undefined) expiry.set({ listener: "api" }, validityOf(tls.cert).to / MS_PER_SECOND);
    });

    metrics.sampledGauge("config_reload_failed", "1 if the latest reload failed", () =>
      Number(loaded.failure !== undefined),
    );
  }

  setPaused(isPaused: boolean): void {
    if (isPaused && !this.isPaused) this.pauses.inc();
    this.isPaused = isPaused;
  }

  recordRestart(service: ServiceName, stack: string): void {
    const [cause = ""] = stack.split("\n");
    this.restarts[service] = { count: (this.restarts[service]?.count ?? 0) + 1, at: Date.now(), cause };
  }

  async renderMetrics(node?: TouchmarkNode): Promise<string> {
    const nodeMetrics = (await node?.renderMetrics()) ?? "";
    return nodeMetrics + (await this.metrics.toText());
  }

  private diskGauge(name: string, help: string, read: (disk: DiskStatus) => number | undefined): void {
    const gauge = this.metrics.gauge(`disk_${name}`, help, ["volume"]);
    this.metrics.beforeScrape(() => {
      gauge.reset();
      for (const disk of this.disks.disks) {
        const value = read(disk);
        if (value !== undefined) gauge.set({ volume: disk.name }, value);
      }
    });
  }
}
