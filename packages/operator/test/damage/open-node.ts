/** Opens a home directory with the node's own storage and API code, on the test's thread. */

import { bytesToHex, idToText } from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import { homePaths } from "@touchmark/node/config/home";
import { BlockExecutor } from "@touchmark/node/execution/block-executor";
import { ChainReader } from "@touchmark/node/execution/chain-reader";
import { serveHistory } from "@touchmark/node/execution/history-protocol";
import { Wal } from "@touchmark/node/storage/wal/wal";
import { ApiServer } from "@touchmark/services/api/server";
import { nodeLedger } from "@touchmark/services/ledger/node-ledger";
import { ledgerHead, SINGLETON_KEY, storeKey, units } from "@touchmark/state";
import { temporaryDirectory } from "../../../node/test/execution/threads.ts";
import {
  call,
  GENESIS,
  hexTxid,
  post,
  TestLoop,
  type TestResponse,
} from "../../../services/test/api/node.ts";
import { testFileSettings, testMessageSettings } from "../../../services/test/files/settings.ts";
import type { PeerConnections } from "../../src/repair/history-peers.ts";
import { type CertifiedChain, copyHome } from "./certified-chain.ts";

export interface OpenNode {
  readonly url: string;
  /** The records and bodies that the WAL returned at startup. */
  readonly recovered: unknown;
  close(): Promise<void>;
}

export async function openNode(home: string): Promise<OpenNode> {
  const paths = homePaths(home);
  const closers: (() => Promise<void>)[] = [];
  const close = async (): Promise<void> => {
    for (const it of closers.splice(0).reverse()) await it();
  };
  try {
    const executor = await BlockExecutor.open(nodeLedger, {
      path: paths.chain,
      genesis: GENESIS,
      sync: false,
      keepsHistory: true,
    });
    closers.push(() => executor.store.close());
    const wal = await Wal.open({ path: paths.wal, chain: executor.start.chain, onFailure: () => undefined });
    closers.push(() => wal.close());
    const chain = await ChainReader.open(nodeLedger, paths.chain);
    closers.push(() => chain.close());
    const link = new TestLoop(executor);
    link.submitOverride = () => ({ status: "rejected", code: "OUTSIDE_WINDOW" });
    const server = await ApiServer.start({
      ...{
        access: "public",
        ledger: executor.start.chain,
        files: testFileSettings(),
        messages: testMessageSettings(),
        hasher: nativeHasher,
      },
      ...{
        listen: { host: "127.0.0.1", port: 0 },
        chain,
        link,
        finalHeight: chain.height,
      },
      onFailure: () => undefined,
    });
    closers.push(() => server.close());
    return { url: `http://127.0.0.1:${server.port}`, recovered: wal.takeRecovered(), close };
  } catch (error) {
    await close();
    throw error;
  }
}

function pathsOf({ builder, height, unit, payments }: CertifiedChain): readonly string[] {
  const accounts = ["Ada", "Ben", "Cy"].map((name) => idToText("acct", builder.idOf(name)));
  const unitText = idToText("unit", unit);
  return [
    ...payments.map((it) => `/v1/transactions/${hexTxid(it.bytes)}`),
    ...payments.slice(0, 2).map((it) => `/v1/proofs/receipts/${hexTxid(it.bytes)}`),
    ...Array.from({ length: height }, (_, i) => `/v1/blocks/${i + 1}`),
    ...accounts.flatMap((id) => [`/v1/balances/${id}`, `/v1/balances/${id}?height=${height - 3}`]),
    ...[storeKey(units, unit), storeKey(ledgerHead, SINGLETON_KEY)].map(
      (key) => `/v1/proofs/${bytesToHex(key)}`,
    ),
    ...["/v1/transactions?limit=100", "/v1/blocks", "/v1/units", `/v1/jobs?of=${accounts[1]}`],
    ...[
      `/v1/units/${unitText}`,
      `/v1/units/${unitText}/thread`,
      "/v1/proofs/txids?from=1",
      "/v1/proofs/events?from=1",
    ],
  ];
}

/** The response to each of a fixed set of requests, which includes resubmitting final transactions. */
export async function answersOf(
  { url }: OpenNode,
  chain: CertifiedChain,
): Promise<ReadonlyMap<string, Answer>> {
  const answers = new Map<string, Answer>();
  for (const path of pathsOf(chain)) answers.set(path, answerOf(await call(url, path)));
  for (const { bytes } of chain.payments)
    answers.set(`resubmit ${hexTxid(bytes)}`, answerOf(await post(url, "/v1/transactions", bytes)));
  return answers;
}

export type Answer = Pick<TestResponse, "status" | "body">;

function answerOf({ status, body }: TestResponse): Answer {
  return { status, body };
}

export async function answersIn(home: string, chain: CertifiedChain): Promise<ReadonlyMap<string, Answer>> {
  const node = await openNode(home);
  try {
    return await answersOf(node, chain);
  } finally {
    await node.close();
  }
}

/** A peer's response, given the correct one. */
export type PeerBehaviour = (request: Uint8Array, correct: Uint8Array | undefined) => Uint8Array | undefined;
export const honest: PeerBehaviour = (_, correct) => correct;

/** Peers that serve a copy of the chain, because opening a database rewrites its files. */
export function peersOf(
  source: Pick<CertifiedChain, "home" | "builder">,
  behaviours: readonly PeerBehaviour[],
) {
  return async (): Promise<PeerConnections> => {
    const chain = await ChainReader.open(nodeLedger, homePaths(copyHome(source, temporaryDirectory())).chain);
    const keys = source.builder.start.genesis.validators.slice(0, behaviours.length);
    return {
      keys,
      request: async (peer, body) => behaviours[keys.indexOf(peer)]?.(body, await serveHistory(chain, body)),
      close: () => chain.close(),
    };
  };
}
