/** N-555: what a node serves while it waits for disk space, or for its API thread to restart. */
import { createServer, type IncomingMessage } from "node:http";
import { splitList } from "@touchmark/node/config/config";
import type { OpenedHome } from "@touchmark/node/config/home";
import { NodeError } from "@touchmark/node/runtime/errors";
import { METRICS_TYPE, sharedScrapes } from "@touchmark/node/telemetry/metrics";
import { hostNameOf, OwnHosts } from "@touchmark/services/api/http/hosts";
import { listenOnAdminSocket } from "../admin/admin-server.ts";
import type { HostMonitor } from "../admin/host-monitor.ts";

export interface PausedNodeOptions extends Pick<OpenedHome, "paths" | "config"> {
  readonly host: HostMonitor;
  reason(): string;
  stop(): void;
  reload(): Promise<unknown>;
}

const CONNECTIONS_MAX = 64;
const IDLE_TIMEOUT_MS = 5_000;
const FAILING_PROBES = ["/ready", "/consensus", "/safe-to-stop"];
const PLAIN = "text/plain; charset=utf-8";

/** Serves the metrics port in place of the API thread. Resolves to a function that closes it. */
export async function serveStandbyMetrics(
  config: OpenedHome["config"],
  metrics: () => Promise<string>,
  state: () => string,
): Promise<() => Promise<unknown>> {
  async function respond({
    url = "",
    headers,
    socket,
  }: IncomingMessage): Promise<readonly [status: number, type: string, text: string]> {
    const hosts = new OwnHosts(splitList(config["api.hosts"]));
    if (!hosts.includes(hostNameOf(headers.host ?? ""), socket.localAddress)) {
      return [421, PLAIN, "the host name is not listed in api.hosts\n"];
    }
    const [path = ""] = url.split("?");
    if (path === "/metrics") return [200, METRICS_TYPE, await scrape()];
    // A failing liveness probe would restart the process, which would fix nothing.
    if (path === "/health") return [200, PLAIN, `${state()}\n`];
    return FAILING_PROBES.includes(path) ? [503, PLAIN, `${state()}\n`] : [404, PLAIN, "not found\n"];
  }

  const scrape = sharedScrapes(metrics);
  const { "metrics.host": address, "metrics.port": port } = config;
  const server = createServer((request, response) => {
    void respond(request).then(
      ([status, type, text]) =>
        response.writeHead(status, { "content-type": type, connection: "close" }).end(text),
      () => response.destroy(),
    );
  }).setTimeout(IDLE_TIMEOUT_MS);
  server.maxRequestsPerSocket = 1;
  server.maxConnections = CONNECTIONS_MAX;
  await new Promise<void>((resolve, reject) => {
    server.on("error", (cause) => reject(new NodeError("API_LISTEN", { at: `${address}:${port}`, cause })));
    server.listen(port, address, resolve);
  });
  return () => new Promise((resolve) => server.close(resolve).closeAllConnections());
}

/** Resolves to a function that closes both listeners. */
export async function servePausedNode(options: PausedNodeOptions): Promise<() => Promise<void>> {
  const { paths, config, host, reason, stop } = options;
  // This comes first. If another node runs in this home, it has the port, and keeps its admin socket.
  const closeMetrics = await serveStandbyMetrics(
    config,
    () => host.renderMetrics(),
    () => `paused: ${reason()}`,
  );
  const admin = await listenOnAdminSocket(paths.adminSocket, ({ kind }) => {
    if (kind === "status") return Promise.resolve({ ok: true, paused: reason(), disks: host.disks.disks });
    if (kind === "reload") return options.reload();
    if (kind !== "stop") throw new NodeError("NODE_PAUSED", { at: paths.home, detail: reason() });
    setImmediate(stop);
    return Promise.resolve({ ok: true, message: "The node is stopping." });
    // The socket needs an inode, which the disk may not have.
  }).catch(() => undefined);
  return async () => {
    await admin?.close();
    await closeMetrics();
  };
}
