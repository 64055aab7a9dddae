import { type ChildProcess, spawn } from "node:child_process";
import { closeSync, openSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { StatusResponse } from "@touchmark/api";
import type { Api, Credentials } from "@touchmark/client";
import { type NodeHost, stopSignal } from "@touchmark/client/native";
import { MILLISECOND } from "@touchmark/core";
import { type Devnet, devnetEnv, nodeHome, serviceUrl } from "./devnet-home.ts";
import { DevnetError } from "./errors.ts";
import { BUSY_HOST_TIMEOUT_MS, nodeApi } from "./node-api.ts";

const POLL_INTERVAL_MS = 100;
const STOP_TIMEOUT_MS = 60_000;
const STATUS_TIMEOUT_MS = 2_000;
const LOG_TAIL_LINES = 30;
/** Routine log entries, stack frames and empty lines do not explain an exit. */
const ROUTINE_LINE = /^\{"level":"(?:debug|info|warn)"|^\s+at |^$/;
/** Well below the age at which a light client rejects a block. */
const BLOCK_AGE_MAX_MS = 60_000;

/** A resumed node serves its last block until it finalises a new one. Light clients would fail with STALE. */
function isStale({ horizon }: StatusResponse): boolean {
  if (horizon === undefined) return false;
  return Date.now() - Number(horizon / MILLISECOND) > BLOCK_AGE_MAX_MS;
}

interface NodeProcess {
  readonly at: number;
  readonly child: ChildProcess;
  readonly log: string;
  readonly exited: Promise<number | undefined>;
}

/** For the nodes of a channel. */
interface ChannelNodes {
  readonly main: Devnet;
  /** A channel's nodes report their status only to a member. */
  readonly credentials: Credentials;
}

/** Starts, monitors and stops a devnet's node processes. */
export class NodeProcesses {
  private readonly apis: readonly Api[];
  private readonly running: readonly NodeProcess[];
  private readonly devnet: Devnet;
  private readonly host: NodeHost;
  private readonly serviceUrl: string;
  private readonly failure = new AbortController();
  private stopping = false;
  private hasBeenHealthy = false;

  constructor(host: NodeHost, devnet: Devnet, channel?: ChannelNodes) {
    this.serviceUrl = serviceUrl(channel?.main ?? devnet);
    this.devnet = devnet;
    this.host = host;
    const indexes = Array.from({ length: devnet.validators }, (_, at) => at);
    this.apis = indexes.map((at) => nodeApi(devnet, at, channel?.credentials));
    this.running = indexes.map((at) => this.start(at));
  }

  /** Aborted with a DevnetError if a node exits unexpectedly. */
  get failed(): AbortSignal {
    return this.failure.signal;
  }

  private start(at: number): NodeProcess {
    const log = join(this.devnet.directory, "logs", `node-${at}.log`);
    const logFile = openSync(log, "a", 0o600);
    const args = [this.host.nodeBinary, "start", "--home", nodeHome(this.devnet, at)];
    args.push("--unsafe-storage", "--web-devnet-service", this.serviceUrl);
    const child = spawn(process.execPath, args, {
      stdio: ["ignore", logFile, logFile],
      env: devnetEnv(this.host, this.devnet.directory),
    });
    closeSync(logFile);

    const exited = new Promise<number | undefined>((resolve) => {
      child.once("error", () => resolve(undefined));
      child.once("exit", (code) => resolve(code ?? undefined));
    });
    void exited.then((code) => {
      if (!this.stopping) this.failure.abort(this.exitError(at, log, code));
    });
    return { at, child, log, exited };
  }

  private exitError(at: number, log: string, code: number | undefined): DevnetError {
    const tail = readFileSync(log, "utf8").split("\n").slice(-LOG_TAIL_LINES);
    const reason = tail.filter((it) => !ROUTINE_LINE.test(it)).join(" ") || "it logged no error";
    return new DevnetError(
      "NODE_EXITED",
      `node ${at} exited unexpectedly (${code ?? "killed by a signal"}): ${reason}`,
      `See its log: ${log}`,
    );
  }

  /** Waits until every node responds with the right chain id, is connected to all the others and is not stale. */
  async waitUntilHealthy(signal: AbortSignal): Promise<void> {
    const timeout = AbortSignal.timeout(BUSY_HOST_TIMEOUT_MS);
    const end = AbortSignal.any([signal, timeout, this.failed]);
    while (!end.aborted) {
      const all = await this.statuses(end);
      const halted = all.find((it) => it?.halted !== undefined)?.halted;
      if (halted !== undefined) {
        const advice = `Use the same --protocol as at the first start, or delete ${this.devnet.directory}.`;
        throw new DevnetError("NODE_HALTED", `a node has halted: ${halted}`, advice);
      }

      const isHealthy = (it: StatusResponse | undefined) =>
        it?.chainId === this.devnet.chainId && it.peers >= this.devnet.validators - 1 && !isStale(it);
      if (all.every(isHealthy)) {
        this.hasBeenHealthy = true;
        return;
      }
      await new Promise((resolve) => setTimeout(resolve, POLL_INTERVAL_MS));
    }

    this.failed.throwIfAborted();
    if (!timeout.aborted) return;
    const advice = `See the logs in ${join(this.devnet.directory, "logs")}.`;
    throw new DevnetError("DEVNET_SLOW", "the network did not start within five minutes", advice);
  }

  /** Each node's status, or undefined if it has not responded when the signal aborts. */
  async statuses(
    signal = AbortSignal.timeout(STATUS_TIMEOUT_MS),
  ): Promise<readonly (StatusResponse | undefined)[]> {
    return await Promise.all(this.apis.map((api) => api.status({ signal }).catch(() => undefined)));
  }

  /** Stops all nodes gracefully, and kills any that exceed the timeout. */
  async stop(): Promise<void> {
    this.stopping = true;
    const codes = await Promise.all(
      this.running.map(async ({ child, exited }) => {
        child.kill(stopSignal(this.host));
        const timer = setTimeout(() => child.kill("SIGKILL"), STOP_TIMEOUT_MS);
        const code = await exited;
        clearTimeout(timer);
        return code;
      }),
    );

    const unclean = codes.findIndex((code) => code !== 0);
    // A node that is stopped during startup may die from the signal, which is harmless.
    if (unclean < 0 || this.failed.aborted || !this.hasBeenHealthy) return;
    const log = this.running[unclean]?.log ?? "";
    const message = `node ${unclean} did not stop cleanly (${codes[unclean] ?? "killed by a signal"})`;
    throw new DevnetError("NODE_UNCLEAN", message, `See its log: ${log}`);
  }
}
