/** The entry point of the API thread. */
import { workerData } from "node:worker_threads";
import { finalityCertificate } from "@touchmark/consensus";
import { must } from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import { ChainReader } from "../execution/chain-reader.ts";
import { executeFileAdmin } from "../files/file-admin.ts";
import type { ReadFile } from "../indexer/designs/metadata-reader.ts";
import { IndexThread } from "../indexer/index-thread.ts";
import { decodeTrusted, serializeError, workerPort } from "../runtime/worker-rpc.ts";
import type { ApiConfig } from "./api-thread.ts";
import type { HttpServer } from "./http/http-server.ts";
import { startMetricsServer } from "./http/metrics-server.ts";
import { API_LIMITS } from "./limits.ts";
import { API_ORIGIN, connectToNode } from "./node-link.ts";
import { overviewOf } from "./overview.ts";
import { PEER_REQUESTS } from "./peer-requests.ts";
import { ApiServer } from "./server.ts";

// Node 22 prints a warning that node:sqlite is experimental, which would corrupt the JSON log.
process.removeAllListeners("warning");

const {
  path,
  api,
  metrics,
  index: indexSettings,
  apiKeys = [],
  limits = API_LIMITS,
  ...config
}: ApiConfig = workerData;
let running: { chain: ChainReader; server: ApiServer; metricsServer: HttpServer } | undefined;
let index: IndexThread | undefined;
const readFile: ReadFile = async (digest, bytesMax) =>
  await running?.server.service.files.readByDigest(digest, bytesMax);
const started = () => must(running, "a started API");

const link = connectToNode(workerPort(), limits.linkMs, {
  async start(): Promise<{ api: number; metrics: number }> {
    const chain = await ChainReader.open(path);
    const onFailure = (error: unknown) => link.internalError(serializeError(error, API_ORIGIN).cause);
    let indexedHeight = 0;
    const onIndexed = (height: number): void => {
      indexedHeight = height;
    };
    index = indexSettings && new IndexThread(indexSettings, path, { readFile, onIndexed, log: link.log });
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
    if (index !== undefined)
      server.metrics.sampledGauge("index_lag_blocks", "Final blocks that the index has not applied", () =>
        Math.max(0, server.finality.finalHeight - indexedHeight),
      );
    const metricsServer = await startMetricsServer({
      listen: metrics,
      link,
      metrics: server.metrics,
      hosts: config.hosts ?? [],
      limits,
      onFailure,
    });
    running = { chain, server, metricsServer };
    return { api: server.port, metrics: metricsServer.port };
  },
  final(height, encodedCertificate) {
    started().server.finality.final(height, decodeTrusted(finalityCertificate, encodedCertificate));
    index?.final(height);
  },
  halted(diagnosis) {
    started().server.finality.halted = diagnosis;
  },
  setApiKeys(digests) {
    started().server.setApiKeys(digests);
  },
  servePeer: (from, name, body) => PEER_REQUESTS[name](started().server.service, from, body),
  overview: () => overviewOf(started().server.service, true),
  async reindex() {
    await index?.rebuild();
    return index !== undefined;
  },
  manageFiles: (request) => executeFileAdmin(started().server.service.files, request),
  async close() {
    const { metricsServer, server, chain } = started();
    for (const resource of [metricsServer, server, index, chain]) await resource?.close();
  },
});
