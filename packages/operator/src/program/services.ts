import type { TouchmarkNode } from "@touchmark/node/app/node";
import { apiConfigOf } from "@touchmark/services/api/api-config";
import { type ApiHost, ApiThread } from "@touchmark/services/api/api-thread";
import { PEER_REQUEST_MS } from "@touchmark/services/api/node-link";
import { nodeViewOf } from "@touchmark/services/api/node-view";
import { FileDuties } from "@touchmark/services/files/file-duties";
import { startAdminServer } from "../admin/admin-server.ts";
import { ApiKeyStore } from "../admin/api-keys.ts";
import { recordActiveModules } from "../admin/home-modules.ts";
import type { HostMonitor } from "../admin/host-monitor.ts";
import type { Reloader } from "../admin/reloader.ts";
import { publishApiUrl } from "./api-url.ts";
import { serveStandbyMetrics } from "./standby.ts";

/** N-3: connects the API thread and the admin socket to a node. They close before the node does. */
export async function startServices(
  node: TouchmarkNode,
  host: HostMonitor,
  reloader: Reloader,
): Promise<ApiThread> {
  const { home, log, lifecycle, executor, transport, replayHeight } = node;
  recordActiveModules(home.paths);
  const metrics = () => host.renderMetrics(node);
  const { duties } = node.membership;
  const fileDuties = duties && new FileDuties(duties, home.encryptionKeys.at(-1)?.publicKey);
  const apiHost: ApiHost = {
    submit: node.protocol.submit,
    view: () => nodeViewOf(node),
    metrics,
    openProofPort: () => executor.openProofPort(),
    // N-148: a peer that the ledger does not name must learn nothing about files or mailboxes.
    requestPeer: async (to, name, body) =>
      transport.isSource(to)
        ? undefined
        : await transport.request(to, name, body, PEER_REQUEST_MS).catch(() => undefined),
    reportMissingFiles: (ids) => fileDuties?.reportMissing(ids),
    log: (level, message, fields) => log[level](message, fields),
    internalError: (stack) => log.error("internal error in an API request", { stack }),
    serviceFailed(service, cause) {
      log.error("a service thread failed and will restart; consensus continues", { service, cause });
      host.recordRestart(service, cause);
    },
    async whileApiIsDown(delay) {
      // If another program has taken the port, the next start of the API reports it.
      const close = await serveStandbyMetrics(node.home.config, metrics, () => "the API is restarting").catch(
        () => undefined,
      );
      await delay;
      await close?.();
    },
  };

  const apiKeys = new ApiKeyStore(home.paths.apiKeys);
  const { finalHeight } = node.status();
  publishApiUrl(home);
  const config = { ...apiConfigOf(home), finalHeight, replayHeight, apiKeys: apiKeys.digests };
  const api = lifecycle.add(await ApiThread.start(config, apiHost));
  lifecycle.add(await startAdminServer(node, api, apiKeys, host, reloader));
  log.info("started", { chain: executor.chainId, height: executor.height, api: api.ports.api });
  return api;
}
