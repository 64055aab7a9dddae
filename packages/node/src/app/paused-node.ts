/** N-555: the metrics port and the admin socket of a node that waits for disk space. */
import { createServer, type IncomingMessage } from "node:http";
import { listenOnAdminSocket } from "../admin/admin-server.ts";
import { hostNameOf, OwnHosts } from "../api/http/hosts.ts";
import { splitList } from "../config/config.ts";
import type { OpenedHome } from "../config/home.ts";
import { NodeError } from "../runtime/errors.ts";
import { METRICS_TYPE } from "../telemetry/metrics.ts";
import type { HostMonitor } from "./host-monitor.ts";

export interface PausedNodeOptions extends Pick<OpenedHome, "paths" | "config"> {
  readonly host: HostMonitor;
  reason(): string;
  stop(): void;
}

const CONNECTIONS_MAX = 64;
const IDLE_TIMEOUT_MS = 5_000;
const PLAIN = "text/plain; charset=utf-8";

async function respond(
  { config, host, reason }: PausedNodeOptions,
  { url = "", headers, socket }: IncomingMessage,
): Promise<readonly [status: number, type: string, text: string]> {
  const hosts = new OwnHosts(splitList(config["api.hosts"]));
  if (!hosts.includes(hostNameOf(headers.host ?? ""), socket.localAddress))
    return [421, PLAIN, "the host name is not listed in api.hosts\n"];
  const [path] = url.split("?");
  if (path === "/metrics") return [200, METRICS_TYPE, await host.renderMetrics()];
  // A failing liveness probe would restart the process, which frees no space and delays the recovery.
  if (path === "/health") return [200, PLAIN, `paused: ${reason()}\n`];
  return path === "/ready" ? [503, PLAIN, `paused: ${reason()}\n`] : [404, PLAIN, "not found\n"];
}

/** Resolves to a function that closes both listeners. */
export async function servePausedNode(options: PausedNodeOptions): Promise<() => Promise<void>> {
  const { paths, config, host, reason, stop } = options;
  const { "metrics.host": address, "metrics.port": port } = config;
  const server = createServer((request, response) => {
    void respond(options, request).then(([status, type, text]) =>
      response.writeHead(status, { "content-type": type, connection: "close" }).end(text),
    );
  }).setTimeout(IDLE_TIMEOUT_MS);
  server.maxConnections = CONNECTIONS_MAX;
  // This comes first. If another node runs in this home, it has the port, and keeps its admin socket.
  await new Promise<void>((resolve, reject) => {
    server.on("error", (cause) => reject(new NodeError("API_LISTEN", { at: `${address}:${port}`, cause })));
    server.listen(port, address, resolve);
  });
  const admin = await listenOnAdminSocket(paths.adminSocket, ({ kind }) => {
    if (kind === "status") return Promise.resolve({ ok: true, paused: reason(), disks: host.disks.disks });
    if (kind !== "stop") throw new NodeError("NODE_PAUSED", { at: paths.home, detail: reason() });
    setImmediate(stop);
    return Promise.resolve({ ok: true, message: "The node is stopping." });
    // The socket needs an inode, which the disk may not have.
  }).catch(() => undefined);
  return async () => {
    await admin?.close();
    await new Promise((resolve) => server.close(resolve).closeAllConnections());
  };
}
