/**
 * The operator's connection to a running node: a Unix socket in the home directory. File permissions are the only
 * authentication, so no other user, web page or remote host can reach it.
 */

import { chmodSync, rmSync, statSync } from "node:fs";
import { rm } from "node:fs/promises";
import { Session } from "node:inspector/promises";
import { createServer, isIP, type Socket } from "node:net";
import { setTimeout } from "node:timers/promises";
import type { Worker } from "node:worker_threads";
import { clocksResponse, overviewResponse, peersResponse } from "@touchmark/api";
import { formatEncryptionKeys, readLine, sendAdminRequest } from "@touchmark/client/native";
import {
  assertNever,
  binary,
  bytesToHex,
  fromJson,
  integer,
  isRejection,
  optional,
  text,
  toJson,
  type ValueOf,
  variant,
} from "@touchmark/core";
import type { TouchmarkNode } from "@touchmark/node/app/node";
import { isAddress } from "@touchmark/node/config/config";
import { homePaths, type OpenedHome } from "@touchmark/node/config/home";
import { describeAbsences, describeStall } from "@touchmark/node/membership/liveness";
import type { PeerManager } from "@touchmark/node/p2p/peer-manager";
import { isKey } from "@touchmark/node/p2p/peer-score";
import { writePrivateFile } from "@touchmark/node/runtime/durable-file";
import { isNodeErrorCode, NodeError } from "@touchmark/node/runtime/errors";
import { type ProgressListener, relayProgress } from "@touchmark/node/runtime/progress";
import { profileWithSources } from "@touchmark/node/runtime/source-maps";
import { onWorkerFailure, startWorker, stopWorker, WorkerRpc } from "@touchmark/node/runtime/worker-rpc";
import { hasReserve, thresholdsOf } from "@touchmark/node/storage/disk-space";
import { LOG_LEVELS, type Log } from "@touchmark/node/telemetry/log";
import type { ApiThread } from "@touchmark/services/api/api-thread";
import { clocksOf, nodeViewOf, peersOf } from "@touchmark/services/api/node-view";
import {
  FILE_ADMIN_REQUESTS,
  type FileAdminRequest,
  isFileAdminRequest,
} from "@touchmark/services/files/file-admin";
import { firstFileOf } from "@touchmark/services/ledger/chain-modules";
import { choice, LEDGER_VERSION } from "@touchmark/state";
import { keepActivationSnapshot } from "./activation-snapshot.ts";
import { API_KEY_REQUESTS, type ApiKeyRequest, type ApiKeyStore } from "./api-keys.ts";
import { tempPathOf } from "./backup.ts";
import { createDump } from "./debug.ts";
import type { HostMonitor } from "./host-monitor.ts";
import type { MaintenanceHost, MaintenanceMethods } from "./maintenance-worker.ts";
import { nodeReport, reportOf } from "./node-report.ts";
import type { Reloader } from "./reloader.ts";

const REQUEST_BYTES_MAX = 8_192;
const SPACE_CHECK_MS = 50;
/** N-1060: all validators export at once. After each chunk, they rest for this many times its duration. */
const EXPORT_REST_FACTOR = 3;

type AdminHandler = (request: AdminRequest, progress: ProgressListener) => Promise<unknown>;

export interface AdminListener {
  close(): Promise<void>;
}

export async function listenOnAdminSocket(path: string, handler: AdminHandler): Promise<AdminListener> {
  // Remove a stale socket left by a crash. The database locks guarantee that no other node uses this home.
  rmSync(path, { force: true });
  const sockets = new Set<Socket>();
  const server = createServer({ allowHalfOpen: true }, (socket) => {
    sockets.add(socket);
    socket.once("close", () => sockets.delete(socket)).on("error", () => socket.destroy());
    void respond(socket, path, handler);
  });
  await new Promise<void>((resolve, reject) => {
    server.once("error", (cause) => reject(new NodeError("ADMIN_SOCKET", { at: path, cause })));
    server.listen(path, resolve);
  });
  // The data directory is already 0700. This also protects a home whose permissions were widened.
  chmodSync(path, 0o600);
  return {
    async close() {
      for (const socket of sockets) socket.destroy();
      await new Promise((resolve) => server.close(resolve));
    },
  };
}

async function respond(socket: Socket, path: string, handler: AdminHandler): Promise<void> {
  try {
    const request = parseRequest(await readLine(socket, REQUEST_BYTES_MAX), path);
    const result = await handler(request, (progress) => {
      if (socket.writable) socket.write(`${JSON.stringify({ progress })}\n`);
    });
    socket.end(`${JSON.stringify({ result })}\n`);
  } catch (cause) {
    const error = cause instanceof NodeError ? cause : new NodeError("ADMIN_SOCKET", { at: path, cause });
    // For an error from a worker, `cause` is a stack trace. Its first line is the original message.
    const { code, at } = error;
    const firstLine = error.cause === undefined ? undefined : `${error.cause}`.split("\n")[0];
    // An error from a worker thread carries its own stack as the cause, which would repeat the message.
    const detail = error.detail ?? (firstLine === `${error}` ? undefined : firstLine);
    socket.end(`${JSON.stringify({ error: { code, at, detail } })}\n`);
  }
}

function parseRequest(line: string, at: string): AdminRequest {
  let json: unknown;
  try {
    json = JSON.parse(line);
  } catch (cause) {
    throw new NodeError("ADMIN_REQUEST_INVALID", { at, cause });
  }
  const request = fromJson(adminRequest, json);
  if (isRejection(request)) throw new NodeError("ADMIN_REQUEST_INVALID", { at, detail: `${request}` });
  return request;
}

function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null;
}

/** Sends a request to the node that runs in `home` and rethrows its error. Returns undefined if no node is running. */
export async function callRunningNode(home: string, request: object): Promise<unknown> {
  const response: unknown = await sendAdminRequest(home, request, undefined, relayProgress);
  if (response === undefined) return undefined;
  if (isRecord(response) && "result" in response) return response["result"];
  const { code, at, detail } = isRecord(response) && isRecord(response["error"]) ? response["error"] : {};
  if (!isNodeErrorCode(code)) {
    throw new NodeError("ADMIN_SOCKET", { at: homePaths(home).adminSocket, detail: "no response" });
  }
  throw new NodeError(code, { at: `${at}`, ...(typeof detail === "string" && { detail }) });
}

function isNearlyFull(to: string, freeBytesMin: number): boolean {
  try {
    return !hasReserve(tempPathOf(to), freeBytesMin);
  } catch {
    // The worker has not created its output yet, or has just renamed it.
    return false;
  }
}

async function discard(worker: Worker, to: string): Promise<void> {
  await stopWorker(worker);
  // Remove the partial output. If that fails, the worker could not have written there either.
  await rm(tempPathOf(to), { recursive: true, force: true }).catch(() => undefined);
}

/** What the admin socket reports about a running node. A paused node reports only `paused` and `disks`. */
function statusOf(node: TouchmarkNode, host: HostMonitor) {
  const { key, genesis, liveness, consensus: _, ...rest } = node.status();
  return {
    ...rest,
    blockAgeSeconds: Math.floor(liveness.blockAgeSeconds),
    stalled: describeStall(liveness),
    progress: node.progress.report,
    quorumMargin: liveness.quorumMargin,
    notVoting: describeAbsences(liveness),
    key: bytesToHex(key),
    genesis: bytesToHex(genesis),
    disks: host.disks.disks,
    restarts: host.restarts,
  };
}

/** N-592: Lets a backup run without the passphrase, unless the file has gained a key since the node read it. */
function unlockedKeys({ paths, encryptionKeys }: OpenedHome): string | undefined {
  const changedAt = statSync(paths.encryptionKeys, { throwIfNoEntry: false })?.mtimeMs ?? 0;
  return changedAt < performance.timeOrigin ? formatEncryptionKeys(encryptionKeys) : undefined;
}

/** Serves the admin socket of a running node. If it cannot be created, the node runs without it. */
export async function startAdminServer(
  node: TouchmarkNode,
  api: ApiThread,
  apiKeys: ApiKeyStore,
  host: HostMonitor,
  reloader: Reloader,
): Promise<AdminListener> {
  const { home, executor, log, peerManager, lifecycle } = node;
  const { paths, config } = home;
  const admin = new Admin({
    log,
    peers: peerManager,
    profilePath: paths.profile,
    stop: () => lifecycle.stop(),
  });
  /** Each running backup or export worker, and the path that it writes to. */
  const workers = new Map<Worker, string>();

  /** N-113: Backups and exports get their own thread, so they delay neither consensus nor execution. */
  async function runInWorker(
    method: keyof MaintenanceMethods,
    to: string,
    progress: ProgressListener,
    serveState: MaintenanceHost["serveState"] = (request) => executor.serveSnapshot(request),
  ) {
    const origin = { code: "STORE_IO", at: to } as const;
    const worker = startWorker(
      firstFileOf(new URL("./maintenance-worker.ts", import.meta.url)),
      "maintenance",
      origin,
    );
    const handlers: MaintenanceHost = { serveState, progress };
    const rpc = new WorkerRpc<MaintenanceMethods, MaintenanceHost>(worker, { handlers, origin });
    onWorkerFailure(worker, origin, (error) => rpc.abort(error));
    workers.set(worker, to);

    const spaceCheck = setInterval(() => {
      if (isNearlyFull(to, thresholdsOf(config).reserve.bytes)) {
        rpc.abort(new NodeError("DESTINATION_NO_SPACE", { at: to }));
      }
    }, SPACE_CHECK_MS);

    try {
      return await rpc.call(method, [paths.home, to]);
    } catch (error) {
      if (error instanceof NodeError && error.code === "DESTINATION_NO_SPACE") await discard(worker, to);
      throw error;
    } finally {
      clearInterval(spaceCheck);
      workers.delete(worker);
      await stopWorker(worker);
    }
  }

  /** N-169: Responds only after the API has the new keys, so a revoked key is rejected from then on. */
  async function manageApiKeys(request: ApiKeyRequest): Promise<unknown> {
    const result = apiKeys.execute(request);
    if (result.ok && request.kind !== "apiKeyList") {
      log.info("API keys changed", { command: request.kind, name: request.name });
      await api.setApiKeys(apiKeys.digests);
    }
    return result;
  }

  async function copyData(
    kind: keyof MaintenanceMethods,
    to: string,
    progress: ProgressListener,
  ): Promise<object> {
    // A backup copies only what is flushed, and must include every block that clients have seen.
    await executor.flush();
    const result = await runInWorker(kind, to, progress);
    return kind === "backup" ? { ...result, keys: unlockedKeys(home) } : result;
  }

  async function reindex(): Promise<object> {
    return (await api.reindex())
      ? success("The index is being rebuilt. Searches fail until it has caught up.")
      : failure("This node has no index.");
  }

  async function handle(request: AdminRequest, progress: ProgressListener): Promise<unknown> {
    if (isFileAdminRequest(request)) return await api.manageFiles(request);

    switch (request.kind) {
      case "reload":
        return await reloader.reload();
      case "overview":
        // The doctor compares the overview with its report, so the overview must not be the older one.
        api.statusChanged();
        return toJson(overviewResponse, await api.overview());
      case "peers":
        return toJson(peersResponse, peersOf(nodeViewOf(node)));
      case "clocks":
        return toJson(clocksResponse, clocksOf(nodeViewOf(node)));
      case "report":
        return toJson(nodeReport, await reportOf(node, await api.tradeGaps()));
      case "apiKeyIssue":
      case "apiKeyList":
      case "apiKeyRevoke":
        return await manageApiKeys(request);
      case "addresses":
      case "allowReplacement":
        return executeMemberRequest(node, request);
      case "backup":
      case "snapshot":
        return await copyData(request.kind, request.to, progress);
      case "reindex":
        return await reindex();
      case "status":
        return { ok: true, ...statusOf(node, host), reloadFailure: reloader.failure };
      case "dump":
        return createDump(paths, executor.reader, {
          status: statusOf(node, host),
          metrics: await host.renderMetrics(node),
          lines: log.lines,
        });
      default: {
        const result = admin.execute(request);
        api.statusChanged();
        return result;
      }
    }
  }

  const serveSlowly: MaintenanceHost["serveState"] = async (request) => {
    const startedAt = performance.now();
    const response = await executor.serveSnapshot(request);
    return await setTimeout(EXPORT_REST_FACTOR * (performance.now() - startedAt), response);
  };
  const closing = new AbortController();
  if (home.genesis.ledgerVersion < LEDGER_VERSION) {
    void keepActivationSnapshot(
      {
        paths,
        log,
        versions: () => executor.reader.versions,
        checkpointHeight: () => node.protocol.loop.checkpointHeight,
        exportTo: (to) => runInWorker("snapshot", to, () => undefined, serveSlowly),
        wait: (ms) => setTimeout(ms, undefined, { signal: closing.signal }).catch(() => undefined),
      },
      closing.signal,
    );
  }

  const listener = await listenOnAdminSocket(paths.adminSocket, handle).catch(
    (error: unknown) => void log.warn("admin socket unavailable", { error: `${error}` }),
  );
  return {
    async close() {
      closing.abort();
      await listener?.close();
      for (const [worker, to] of workers) await discard(worker, to);
    },
  };
}

const TARGET_BYTES_MAX = 64;
const ADDRESS_BYTES_MAX = 256;
const PATH_BYTES_MAX = 4_096;
const WEEK_SECONDS = 7 * 24 * 3_600;
const PROFILE_SECONDS_MAX = 300;

/** Every request that the admin socket accepts. */
export const adminRequest = variant({
  logLevel: [1, { level: choice([...LOG_LEVELS, "silent"]) }],
  /** `target` is a peer key in hex or an IP address. */
  ban: [2, { target: text(1, TARGET_BYTES_MAX), seconds: integer(1, WEEK_SECONDS) }],
  unban: [3, { target: text(1, TARGET_BYTES_MAX) }],
  /** Dials the peer with this key immediately, trying `address` first if given. */
  dial: [4, { key: binary(32), address: optional(text(1, ADDRESS_BYTES_MAX)) }],
  /** Records a CPU profile of the consensus thread. */
  profile: [5, { seconds: integer(1, PROFILE_SECONDS_MAX) }],
  stop: [6, {}],
  backup: [7, { to: text(1, PATH_BYTES_MAX) }],
  snapshot: [8, { to: text(1, PATH_BYTES_MAX) }],
  dump: [9, {}],
  status: [45, {}],
  reload: [46, {}],
  reindex: [30, {}],
  addresses: [31, {}],
  allowReplacement: [32, { key: binary(32), replaces: binary(32) }],
  overview: [40, {}],
  report: [41, {}],
  peers: [60, {}],
  clocks: [61, {}],
  ...API_KEY_REQUESTS,
  ...FILE_ADMIN_REQUESTS,
});
type AdminRequest = ValueOf<typeof adminRequest>;
type MemberRequest = Extract<AdminRequest, { readonly kind: "addresses" | "allowReplacement" }>;
export type AdminCommand = Exclude<
  AdminRequest,
  | {
      readonly kind: "backup" | "snapshot" | "dump" | "status" | "reindex" | "overview" | "report" | "reload";
    }
  | { readonly kind: "peers" | "clocks" }
  | MemberRequest
  | ApiKeyRequest
  | FileAdminRequest
>;

export interface AdminResult {
  readonly ok: boolean;
  readonly message: string;
}

export interface AdminOptions {
  readonly log: Log;
  readonly peers: PeerManager;
  /** Each profile overwrites the previous one. */
  readonly profilePath: string;
  stop(): void;
}

function success(message: string): AdminResult {
  return { ok: true, message };
}

function failure(message: string): AdminResult {
  return { ok: false, message };
}

/** The requests with which `touchmark channel add` invites a node. */
function executeMemberRequest({ home, membership, log }: TouchmarkNode, request: MemberRequest): unknown {
  if (request.kind === "addresses") {
    const items = membership.memberAddresses.map((it) => ({ ...it, key: bytesToHex(it.key) }));
    return { ok: true, items };
  }
  // N-148: the exception exists because a channel's member may reach no API but that of its own node.
  if (home.genesis.channel === undefined) {
    return failure("This is not a channel. Run `touchmark node validator replace` against another node.");
  }
  const key = bytesToHex(request.key);
  const replaces = bytesToHex(request.replaces);
  if (!membership.replacements.allow(request.key, request.replaces)) {
    return failure(`${replaces} is not a validator.`);
  }
  log.info("replacement node allowed", { key, replaces });
  return success(`${key} may connect while ${replaces} is a validator.`);
}

/** Executes the `touchmark node admin` commands, which change a running node without a restart. */
export class Admin {
  private readonly options: AdminOptions;
  private isProfiling = false;

  constructor(options: AdminOptions) {
    this.options = options;
  }

  execute(command: AdminCommand): AdminResult {
    const { log, peers } = this.options;
    if (command.kind !== "logLevel") log.info("admin command received", { command: command.kind });
    switch (command.kind) {
      case "logLevel":
        log.setLevel(command.level);
        return success(`Log level set to ${command.level}.`);
      case "ban":
        if (!isBanTarget(command.target)) {
          return failure("The target must be a peer key (64 hex digits) or an IP address.");
        }
        peers.ban(command.target, 1_000 * command.seconds);
        return success(`Banned ${command.target} for ${command.seconds} s.`);
      case "unban":
        return peers.unban(command.target)
          ? success(`Cleared the ban and score of ${command.target}.`)
          : failure(`${command.target} has no ban or penalty score.`);
      case "dial":
        return this.dial(command);
      case "profile":
        return this.profile(command.seconds);
      case "stop":
        // Send the response before stopping.
        setImmediate(() => this.options.stop());
        return success("The node is stopping.");
      default:
        return assertNever(command);
    }
  }

  private dial({ key, address }: Extract<AdminCommand, { readonly kind: "dial" }>): AdminResult {
    if (address !== undefined && !isAddress(address)) {
      return failure("The address must be a multiaddress such as /ip4/192.0.2.7/tcp/7701.");
    }
    const name = bytesToHex(key);
    return this.options.peers.dial(key, address)
      ? success(`Dialling ${name}.`)
      : failure(`${name} is already connected or is not an allowed peer.`);
  }

  private profile(seconds: number): AdminResult {
    const { log, profilePath } = this.options;
    if (this.isProfiling) return failure("A profile is already being recorded.");
    this.isProfiling = true;
    recordProfile(seconds, profilePath)
      .then(() => log.info("CPU profile written", { at: profilePath }))
      .catch((error: unknown) => log.warn("CPU profile failed", { error: String(error) }))
      .finally(() => {
        this.isProfiling = false;
      });
    return success(`The CPU profile will be written to ${profilePath} in ${seconds} s.`);
  }
}

function isBanTarget(target: string): boolean {
  return isKey(target) || isIP(target) !== 0;
}

/** Writes a `.cpuprofile` file for Chrome DevTools. */
async function recordProfile(seconds: number, path: string): Promise<void> {
  const session = new Session();
  session.connect();
  try {
    await session.post("Profiler.enable");
    await session.post("Profiler.start");
    await setTimeout(1_000 * seconds, undefined, { ref: false });
    const { profile } = await session.post("Profiler.stop");
    writePrivateFile(path, JSON.stringify(profileWithSources(profile)));
  } finally {
    session.disconnect();
  }
}
