import { defaultParams, SET_CHANGES_PER_MESSAGE, snapshotOf } from "@touchmark/consensus";
import { Epoch, Height, must } from "@touchmark/core";
import { nativeVerifier } from "@touchmark/core/native";
import { FallbackPeers } from "@touchmark/node/consensus/followers";
import { ConsensusLoop } from "@touchmark/node/consensus/loop";
import { VerifierPool } from "@touchmark/node/verify/verifier-pool";
import { nodeLedger } from "@touchmark/services/ledger/node-ledger";
import { expect, onTestFinished, test } from "vitest";
import * as world from "../../../packages/consensus/test/wire/signed-world.ts";
import {
  FakeMempool,
  HashExecutor,
  MemoryWal,
  processClock,
} from "../../../packages/node/test/consensus/fakes.ts";
import { makeNode } from "../../../packages/node/test/p2p/libp2p-nodes.ts";
import { signerOf, until } from "../../../packages/node/test/p2p/nodes.ts";

const { CHAIN, KEYS } = world;
const ROOT = world.digestOf("genesis");
const GENESIS = { digest: ROOT, time: world.at(0), stateRoot: ROOT, validators: KEYS };
const PARAMS = { ...defaultParams(KEYS.length), snapshotEvery: 5, retainedHeights: 8 };
const ignore = (): void => undefined;

/** A real replica, consensus loop and transport, without a ledger. */
async function startFollower(n: number, verifierPool: VerifierPool, fail: (reason: unknown) => void) {
  const { node, transport } = makeNode(n, { followersMax: 1 });
  const wal = new MemoryWal();
  const fallback = new FallbackPeers({
    peers: () => transport.peers.map((it) => it.key),
    isValidator: () => false,
    isStalled: () => false,
  });
  const config = { chain: CHAIN, params: PARAMS, genesis: GENESIS, signer: signerOf(n) };
  const loop = new ConsensusLoop(config, node.key, {
    clock: processClock,
    wal,
    executor: new HashExecutor(KEYS, ROOT),
    mempool: new FakeMempool(),
    peers: { send: (to, bytes) => void transport.send(fallback.choose(to), "consensus", bytes) },
    verifier: nativeVerifier,
    verifierPool,
    listener: {
      ...{ event: ignore, pong: ignore, sighted: ignore, delivered: ignore, executed: ignore },
      ...{ final: ignore, evidence: ignore, rejected: ignore, signerFailed: fail, halted: fail },
      fault: (_from, fault) => fail(fault),
    },
  });
  node.onFrame = ({ from, bytes }) => loop.receive(from, bytes);
  onTestFinished(() => {
    loop.stop();
    return transport.close();
  });
  await transport.start(node);
  return { key: node.key, transport, loop, wal };
}

test("Y-1 a new node follows more than a page of set changes over libp2p, and stores them with the snapshot", async () => {
  const changes = world.rotations(SET_CHANGES_PER_MESSAGE + 2);
  const { validators } = must(changes.at(-1), "the last change");
  const lane = must(world.manifest().lanes[0], "a lane");
  const lanes = validators.map((key) => ({ ...lane, key, chunks: [] }));
  const contents = { epoch: Epoch.of(changes.length), validators, lanes, remembered: [] };
  const { manifest, finality } = world.snapshot(contents, [0, 1, 2], contents.epoch);
  const checkpoint = { ...snapshotOf(CHAIN, manifest, []), finality, epochEnds: changes, retained: [] };

  const failures: unknown[] = [];
  const fail = (reason: unknown): void => void failures.push(reason);
  const pool = new VerifierPool({ ledger: nodeLedger, ...CHAIN, threads: 1, onFailure: fail });
  onTestFinished(() => pool.close());
  const [source, fresh] = [await startFollower(5, pool, fail), await startFollower(6, pool, fail)];
  fresh.transport.admit([{ key: source.key, addresses: source.transport.addresses }]);
  await until(() => [source, fresh].every((it) => it.transport.peers.length > 0));
  source.loop.start({
    records: [{ kind: "checkpoint", checkpoint }],
    stateHeight: manifest.height,
    observeOnly: false,
  });
  fresh.loop.start({ records: [], stateHeight: Height.of(0), observeOnly: false });

  const stored = () => fresh.wal.durable.find((it) => it.kind === "checkpoint")?.checkpoint;
  await until(() => stored() !== undefined || failures.length > 0);
  expect(failures).toEqual([]);
  expect(stored()?.finality.epoch).toBe(changes.length);
  expect(stored()?.epochEnds.map((it) => it.finality.epoch)).toEqual([...changes.keys()]);
});
