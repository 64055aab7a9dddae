/** The entry point of the API thread. */

import { workerData } from "node:worker_threads";
import { finalityCertificate } from "@touchmark/consensus";
import { nativeHasher } from "@touchmark/core/native";
import { ChainReader } from "@touchmark/node/execution/chain-reader";
import { connectToProver } from "@touchmark/node/execution/prover";
import { lowerThreadPriority } from "@touchmark/node/runtime/thread-priority";
import { decodeTrusted, serializeError, workerPort } from "@touchmark/node/runtime/worker-rpc";
import { executeFileAdmin } from "../files/file-admin.ts";
import type { ReadFile } from "../indexer/catalogue/metadata-reader.ts";
import { IndexThread } from "../indexer/index-thread.ts";
import { nodeLedger } from "../ledger/node-ledger.ts";
import type { ApiThreadData } from "./api-thread.ts";
import type { HttpServer } from "./http/http-server.ts";
import { startMetricsServer } from "./http/metrics-server.ts";
import { API_LIMITS } from "./limits.ts";
import { API_ORIGIN, connectToNode } from "./node-link.ts";
import { overviewOf, tradeGapsOf } from "./overview.ts";
import { servePeer } from "./peer-requests.ts";
import { ApiServer } from "./server.ts";

const {
  path,
  proofPort,
  api,
  metrics,
  index: indexSettings,
  apiKeys = [],
  limits = API_LIMITS,
  ...config
}: ApiThreadData = workerData;
/** After a restart, calls arrive before the server has started. They wait here, in order. */
const { promise: started, resolve: setStarted } = Promise.withResolvers<{
  chain: ChainReader;
  server: ApiServer;
  metricsServer: HttpServer;
}>();
let index: IndexThread | undefined;
const readFile: ReadFile = async (digest, bytesMax) => {
  const { server } = await started;
  return await server.service.files.readByDigest(digest, bytesMax);
};

const link = connectToNode(workerPort(), connectToProver(proofPort), limits.linkMs, {
  async start(): Promise<{ api: number; metrics: number }> {
    const chain = await ChainReader.open(nodeLedger, path);
    const onFailure = (error: unknown) => link.internalError(serializeError(error, API_ORIGIN).cause);

    let indexedHeight = 0;
    const onIndexed = (height: number): void => {
      indexedHeight = height;
    };
    index =
      indexSettings &&
      new IndexThread(indexSettings, path, { readFile, onIndexed, log: link.log }, link.indexFailed);
    index?.final(config.finalHeight);

    const server = await ApiServer.start({
      ...config,
      listen: api,
      chain,
      link,
      index,
      hasher: nativeHasher,
      limits,
      onFailure,
    });
    server.setApiKeys(apiKeys);
    if (index !== undefined) {
      server.metrics.sampledGauge("index_lag_blocks", "Final blocks that the index has not applied", () =>
        Math.max(0, server.finality.finalHeight - indexedHeight),
      );
    }

    lowerThreadPriority();
    const metricsServer = await startMetricsServer({
      ...(config.clientTimePercent && { clientTimePercent: config.clientTimePercent }),
      listen: metrics,
      link,
      metrics: server.metrics,
      hosts: config.hosts ?? [],
      limits,
      onFailure,
    });

    setStarted({ chain, server, metricsServer });
    return { api: server.port, metrics: metricsServer.port };
  },
  async final(height, encodedCertificate) {
    (await started).server.finality.final(height, decodeTrusted(finalityCertificate, encodedCertificate));
    index?.final(height);
  },
  async publish({ status }) {
    (await started).server.finality.halted = status.halted;
  },
  async setApiKeys(digests) {
    (await started).server.setApiKeys(digests);
  },
  async reconfigure(settings) {
    const { server, metricsServer } = await started;
    server.reconfigure(settings);
    metricsServer.reconfigure({ ...settings, proxies: [] });
  },
  servePeer: async (from, name, body) => servePeer((await started).server.service, from, name, body),
  tradeGaps: async () => tradeGapsOf((await started).server.service),
  overview: async () => overviewOf((await started).server.service, "health"),
  async reindex() {
    await started;
    await index?.rebuild();
    return index !== undefined;
  },
  manageFiles: async (request) => executeFileAdmin((await started).server.service.files, request),
  async close() {
    const { metricsServer, server, chain } = await started;
    for (const resource of [metricsServer, server, index, chain]) await resource?.close();
  },
});
