/** The entry point of the index thread. */

import { workerData } from "node:worker_threads";
import { ChainReader } from "@touchmark/node/execution/chain-reader";
import { lowerThreadPriority } from "@touchmark/node/runtime/thread-priority";
import { WorkerRpc, workerPort } from "@touchmark/node/runtime/worker-rpc";
import { nodeLedger } from "../ledger/node-ledger.ts";
import type { IndexHost, IndexMethods, IndexThreadData } from "./index-thread.ts";
import { Indexer } from "./indexer.ts";

/** A follower must first reach a peer. A rebuild can take hours, so it is worth a long wait. */
const REPLAY_WAIT_MS = 300_000;

const { chainPath, origin, ...settings }: IndexThreadData = workerData;
const chain = await ChainReader.open(nodeLedger, chainPath);
lowerThreadPriority();
const handlers: IndexMethods = {
  final: (height) => indexer.final(height),
  reach: (height, ms, needed) => indexer.reach(height, ms, needed),
  query: (statement, parameters) => indexer.query(statement, parameters),
  rebuild: () => indexer.rebuild(),
  async close() {
    await indexer.close();
    await chain.close();
  },
};
const rpc = new WorkerRpc<IndexHost, IndexMethods>(workerPort(), { handlers, origin });
const indexer: Indexer = new Indexer({
  ...settings,
  chain,
  replayWaitMs: REPLAY_WAIT_MS,
  readFile: (digest, bytesMax) => rpc.call("readFile", [digest, bytesMax]),
  onIndexed: (height) => rpc.notify("onIndexed", [height]),
  log: (level, message, fields) => rpc.notify("log", [level, message, fields]),
});
