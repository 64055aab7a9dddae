/**
 * N-101: The operator's channel to a running node: a Unix socket in the home directory. File permissions are the only
 * authentication, so no other user, web page or remote host can reach it.
 */
import { chmodSync, rmSync } from "node:fs";
import { rm } from "node:fs/promises";
import { createServer, type Socket } from "node:net";
import type { Worker } from "node:worker_threads";
import { readLine, sendAdminRequest } from "@touchmark/client/native";
import { bytesToHex, fromJson, isRejection } from "@touchmark/core";
import type { NodeStatus } from "../api/ports.ts";
import { type HomePaths, homePaths } from "../config/home.ts";
import type { ExecutorThread } from "../execution/executor-thread.ts";
import { isNodeErrorCode, NodeError } from "../runtime/errors.ts";
import { onWorkerFailure, startWorker, WorkerRpc } from "../runtime/worker-rpc.ts";
import type { Log } from "../telemetry/log.ts";
import { type Admin, type AdminRequest, adminRequest } from "./admin-commands.ts";
import { tempPathOf } from "./backup.ts";
import { createDump } from "./debug.ts";
import type { MaintenanceHost, MaintenanceMethods } from "./maintenance-worker.ts";

const REQUEST_BYTES_MAX = 8_192;

type AdminHandler = (request: AdminRequest) => Promise<unknown>;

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
    socket.end(`${JSON.stringify({ result: await handler(request) })}\n`);
  } catch (cause) {
    const error = cause instanceof NodeError ? cause : new NodeError("ADMIN_SOCKET", { at: path, cause });
    // A stack trace from a worker starts with the message of the original error.
    const {
      code,
      at,
      detail = error.cause === undefined ? undefined : `${error.cause}`.split("\n")[0],
    } = error;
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
  const response: unknown = await sendAdminRequest(home, request);
  if (response === undefined) return undefined;
  if (isRecord(response) && "result" in response) return response["result"];
  const { code, at, detail } = isRecord(response) && isRecord(response["error"]) ? response["error"] : {};
  if (!isNodeErrorCode(code))
    throw new NodeError("ADMIN_SOCKET", { at: homePaths(home).adminSocket, detail: "no response" });
  throw new NodeError(code, { at: `${at}`, ...(typeof detail === "string" && { detail }) });
}

export interface AdminServerOptions {
  readonly paths: HomePaths;
  readonly executor: ExecutorThread;
  readonly admin: Admin;
  readonly log: Log;
  status(): NodeStatus;
  metrics(): Promise<string>;
}

/** Serves the admin socket of a running node. */
export class AdminServer {
  private readonly options: AdminServerOptions;
  /** The running maintenance workers and their destinations. */
  private readonly workers = new Map<Worker, string>();
  private listener: AdminListener | undefined;

  private constructor(options: AdminServerOptions) {
    this.options = options;
  }

  /** If the socket cannot be created, the node logs a warning and runs without it. */
  static async start(options: AdminServerOptions): Promise<AdminServer> {
    const server = new AdminServer(options);
    await server.listen();
    return server;
  }

  private async listen(): Promise<void> {
    const { paths, log } = this.options;
    try {
      this.listener = await listenOnAdminSocket(paths.adminSocket, (it) => this.handle(it));
    } catch (error) {
      log.warn("admin socket unavailable", { error: `${error}` });
    }
  }

  async close(): Promise<void> {
    await this.listener?.close();
    for (const [worker, to] of this.workers) {
      await worker.terminate();
      // Best effort. If this process cannot access the path, it has not written anything there.
      await rm(tempPathOf(to), { recursive: true, force: true }).catch(() => undefined);
    }
  }

  private async handle(request: AdminRequest): Promise<unknown> {
    const { paths, executor, admin, log, status, metrics } = this.options;
    if (request.kind === "backup" || request.kind === "snapshot")
      return await this.runInWorker(request.kind, request.to);
    if (request.kind !== "dump") return admin.execute(request);
    const { key, genesis, ...rest } = status();
    return createDump(paths, executor.reader, {
      status: { ...rest, key: bytesToHex(key), genesis: bytesToHex(genesis) },
      metrics: await metrics(),
      lines: log.lines,
    });
  }

  /** N-112, N-113: Backups and exports get their own thread, so they delay neither consensus nor execution. */
  private async runInWorker(method: keyof MaintenanceMethods, to: string): Promise<unknown> {
    const { paths, executor } = this.options;
    const origin = { code: "STORE_IO", at: to } as const;
    const worker = startWorker(new URL("./maintenance-worker.ts", import.meta.url), "maintenance", origin);
    const handlers: MaintenanceHost = { serveState: (request) => executor.serveSnapshot(request) };
    const rpc = new WorkerRpc<MaintenanceMethods, MaintenanceHost>(worker, { handlers, origin });
    onWorkerFailure(worker, origin, (error) => rpc.abort(error));
    this.workers.set(worker, to);
    try {
      return await rpc.call(method, [paths.home, to]);
    } finally {
      this.workers.delete(worker);
      await worker.terminate();
    }
  }
}
