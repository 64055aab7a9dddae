/** Runs a node until it is stopped. Restarts its services in this process, and pauses them on a full disk. */

import { flushCompileCache } from "node:module";
import { setTimeout } from "node:timers/promises";
import { type NodeOptions, TouchmarkNode } from "@touchmark/node/app/node";
import type { OpenedHome } from "@touchmark/node/config/home";
import type { Overrides } from "@touchmark/node/config/reload";
import { causeOf, NodeError } from "@touchmark/node/runtime/errors";
import { isOutOfSpace } from "@touchmark/node/storage/disk-space";
import { MIGRATIONS } from "@touchmark/node/storage/migrations";
import { requireUnlocked } from "@touchmark/node/storage/open-level";
import type { Log } from "@touchmark/node/telemetry/log";
import { nodeLedger } from "@touchmark/services/ledger/node-ledger";
import { HostMonitor } from "../admin/host-monitor.ts";
import { migrateData } from "../admin/migrate.ts";
import { Reloader } from "../admin/reloader.ts";
import { publishApiUrl } from "./api-url.ts";
import { startServices } from "./services.ts";
import { servePausedNode } from "./standby.ts";

const CHECK_INTERVAL_MS = 500;
/** N-554: the shortest pause. It doubles with each pause that follows a short run. */
const PAUSE_MS = { min: 1_000, max: 60_000 };
const SHORT_RUN_MS = 15_000;

export class Supervisor {
  private readonly reloader: Reloader;
  private readonly log: Log;
  private readonly options: NodeOptions;
  private readonly host: HostMonitor;
  private readonly stopping = new AbortController();
  private node: TouchmarkNode | undefined;
  /** Set when the disk check stops the node. */
  private shortage: string | undefined;
  private pauseMs = PAUSE_MS.min;
  private resumedAt = Number.NEGATIVE_INFINITY;
  /** True from a pause until the services have started again. */
  private isResuming = false;

  constructor(home: OpenedHome, overrides: Overrides, log: Log, options: NodeOptions) {
    this.reloader = new Reloader(home, overrides, log, () => this.applySettings());
    this.log = log;
    this.options = options;
    this.host = new HostMonitor(this.reloader, log);
  }

  /** Resolves when the node has stopped. Throws the error that stopped it, unless that was a full disk. */
  async run(): Promise<void> {
    await this.host.disks.update();
    const watching = this.watchDisks();
    try {
      while (!this.isStopping) {
        const reason = this.host.disks.shortage("pause") ?? (await this.runServices());
        if (reason !== undefined) await this.pause(reason);
        else if (this.node?.lifecycle.wantsRestart !== true) break;
      }
    } finally {
      this.stopping.abort();
      await watching;
    }
  }

  stop(): void {
    this.stopping.abort();
    this.node?.lifecycle.stop();
  }

  reload(): void {
    if (!this.isStopping) void this.reloader.reload();
  }

  private get home(): OpenedHome {
    return this.reloader.home;
  }

  private async applySettings(): Promise<void> {
    const { home, node } = this;
    if (node?.lifecycle.isRunning !== true || node.home === home) return;
    await node.reconfigure(home);
    try {
      publishApiUrl(this.home);
    } catch (error) {
      this.log.warn("cannot save the API's address for local commands", { error: `${error}` });
    }
  }

  private get isStopping(): boolean {
    return this.stopping.signal.aborted;
  }

  private sleep(ms: number): Promise<void> {
    return setTimeout(ms, undefined, { signal: this.stopping.signal }).catch(() => undefined);
  }

  /** N-552: stops the services while there is still space to flush and close the databases. */
  private async watchDisks(): Promise<void> {
    const { disks } = this.host;
    for (await this.sleep(CHECK_INTERVAL_MS); !this.isStopping; await this.sleep(CHECK_INTERVAL_MS)) {
      await disks.update();
      const shortage = disks.shortage("pause");
      if (shortage === undefined || this.node?.lifecycle.isRunning !== true) continue;
      this.shortage = shortage;
      this.node.lifecycle.stop();
    }
  }

  /** Starts the services and waits until they have closed. Returns the reason to pause, if there is one. */
  private async runServices(): Promise<string | undefined> {
    const { home, log, host } = this;
    this.shortage = undefined;
    try {
      if (!(await this.migrate())) return this.shortage;
      this.node = await TouchmarkNode.start(home, log, {
        ...this.options,
        ledger: nodeLedger,
        previous: this.node,
        startServices: (node) => startServices(node, host, this.reloader),
      });
      // Node would save the compiled code only when the process exits, and so never before a kill.
      flushCompileCache();
      this.isResuming = false;
      host.setPaused(false);
      // A signal may have arrived during startup.
      if (this.isStopping) this.node.lifecycle.stop();
      await this.applySettings();
      const error = await this.node.lifecycle.ended;
      if (error !== undefined) throw error;
      return this.shortage;
    } catch (error) {
      return await this.reasonToPause(error);
    }
  }

  /** N-1044: resolves to false if a signal or a nearly full disk has interrupted a migration. */
  private async migrate(): Promise<boolean> {
    // Otherwise the database would be opened twice. The node checks the format itself.
    if (MIGRATIONS.length === 0 || this.node !== undefined) return true;
    return await migrateData(this.home.paths.chain, {
      report: (line) => this.log.info(line),
      shouldStop: () => {
        this.shortage ??= this.host.disks.shortage("pause");
        return this.isStopping || this.shortage !== undefined;
      },
    });
  }

  /** Rethrows an error that free space would not fix. */
  private async reasonToPause(error: unknown): Promise<string> {
    const code = error instanceof NodeError ? error.code : undefined;
    // A signer on the same disk resumes later, and an operator may run `verify` during the pause.
    if (this.isResuming && (code === "SIGNER_UNAVAILABLE" || code === "STORE_LOCKED")) {
      return `cannot resume yet: ${error}`;
    }
    if (!isOutOfSpace(error)) throw error;
    // N-553: LevelDB loses whatever follows a failed append to its log, so it must really have been closed.
    await requireUnlocked(this.home.paths.chain);
    this.log.debug("a write failed", { cause: error instanceof NodeError ? causeOf(error) : `${error}` });
    const at = error instanceof NodeError ? error.at : this.home.paths.home;
    return `a write failed for lack of disk space or quota: ${at}`;
  }

  /** N-554: waits until every essential disk has space again. */
  private async pause(cause: string): Promise<void> {
    if (this.isStopping) return;
    const { home, log, host } = this;
    const isRepeated = performance.now() - this.resumedAt < SHORT_RUN_MS;
    this.pauseMs = isRepeated ? Math.min(2 * this.pauseMs, PAUSE_MS.max) : PAUSE_MS.min;

    log.warn("paused until disk space is available; see docs/guide/runbook.md", { reason: cause });
    host.setPaused(true);
    const reason = () => host.disks.shortage("resume") ?? cause;
    const close = await servePausedNode({
      ...home,
      host,
      reason,
      stop: () => this.stop(),
      reload: () => this.reloader.reload(),
    });

    await this.sleep(this.pauseMs);
    while (!this.isStopping && host.disks.shortage("resume") !== undefined) {
      await this.sleep(CHECK_INTERVAL_MS);
    }

    await close();
    this.resumedAt = performance.now();
    this.isResuming = true;
    if (!this.isStopping) log.info("disk space is available; resuming");
  }
}
