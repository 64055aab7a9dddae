import { join } from "node:path";
import { isValidatorKey, type PeerKey } from "@touchmark/consensus";
import { encode, Height, isRejection, must, u32ToBytes } from "@touchmark/core";
import { type ImportCode, MemoryStore, Snapshot, SnapshotImport, StateStore } from "@touchmark/engine";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { decodeTrusted } from "../../src/runtime/worker-rpc.ts";
import { type ChunkImporter, SnapshotDownload } from "../../src/sync/snapshot-download.ts";
import {
  type ImportChunk,
  type ImportNeeds,
  LISTS_PER_REQUEST_MAX,
  type SnapshotRequest,
  type SnapshotResponse,
  snapshotRequest,
  snapshotResponse,
} from "../../src/sync/snapshot-protocol.ts";
import { StateSync } from "../../src/sync/state-sync.ts";
import { type SyncNetwork, SyncPeers } from "../../src/sync/sync-peers.ts";
import { ChainBuilder, genesisOf } from "../execution/test-chain.ts";
import { temporaryDirectory } from "../execution/threads.ts";
import { ledger } from "../test-ledger.ts";

/** All times are on a fake clock. */
const ROUND_TRIP_MS = 50;
const LATEST = Height.of(5_000);
const { chain } = new ChainBuilder(genesisOf()).start;
const entries = Array.from({ length: 2_048 }, (_, i) => ({
  key: Uint8Array.of(0, 1, ...u32ToBytes(i)),
  value: u32ToBytes(i),
}));
const state = StateStore.create(ledger.catalog, chain, new MemoryStore(), entries).pin();

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const sleep = (ms: number) => new Promise<void>((done) => setTimeout(done, ms));

type Responder = (request: SnapshotRequest) => SnapshotResponse | Promise<SnapshotResponse>;

function serving(leaves: number): Responder {
  const snapshot = new Snapshot(chain, state, { leaves, bytes: 100_000 });
  return (request) =>
    request.kind === "chunk"
      ? { kind: "chunk", bytes: snapshot.chunk(request.at) }
      : { kind: "leased", latest: LATEST };
}

/** About half of the subtrees at depth 6 exceed this limit, which is the worst case for prefetching. */
const honest = serving(32);
const refusing: Responder = () => ({ kind: "unknown" });

function networkOf(peers: readonly Responder[]) {
  /** The index of the peer, for each request for a chunk and each rejection. */
  const [asked, rejected]: [number[], number[]] = [[], []];
  const indexOf = (key: PeerKey) => must(key[0], "an index");
  const network: SyncNetwork = {
    peers: () => peers.map((_, i): Uint8Array => new Uint8Array(32).fill(i)).filter(isValidatorKey),
    async request(to, body) {
      const request = decodeTrusted(snapshotRequest, body);
      if (request.kind === "chunk") asked.push(indexOf(to));
      await sleep(ROUND_TRIP_MS);
      return encode(snapshotResponse, await must(peers[indexOf(to)], "a peer")(request));
    },
    rejected: (from) => rejected.push(indexOf(from)),
    now: () => Date.now(),
    sleep,
  };
  return { network, asked, rejected };
}

/** Like the executor thread, imports parts until `accept` returns a code. Each call takes `delayMs`. */
function importer(
  accept: (part: ImportChunk) => string | undefined,
  needs: () => ImportNeeds | undefined,
  delayMs = 0,
): ChunkImporter {
  return async (parts) => {
    if (delayMs > 0) await sleep(delayMs);
    for (const [index, part] of parts.entries()) {
      const code = accept(part);
      if (code !== undefined) return { rejection: { index, code }, needs: needs() };
    }
    return { rejection: undefined, needs: needs() };
  };
}

async function download(peers: readonly Responder[], importMs = 0) {
  const { network, asked, rejected } = networkOf(peers);
  const target = SnapshotImport.begin(ledger.catalog, chain, new MemoryStore(), state.head);
  if (isRejection(target)) throw new Error(target.code);
  const needs = () => target.nextChunk && { chunk: target.nextChunk, lists: [] };
  const startedAt = Date.now();
  let [chunks, roundTrips] = [0, 0];
  const accept = (part: ImportChunk) => {
    const result = part.kind === "chunk" ? target.acceptChunk(part.bytes) : expect.unreachable();
    chunks++;
    roundTrips = (Date.now() - startedAt) / ROUND_TRIP_MS;
    return isRejection<ImportCode>(result) ? result.code : undefined;
  };
  const done = new SnapshotDownload(state.head.height, network).run(
    needs(),
    importer(accept, needs, importMs),
  );
  await vi.runAllTimersAsync();
  expect(await done).toBe(target.isComplete);
  return { isComplete: target.isComplete, asked, rejected, chunks, roundTrips };
}

test("N-47 a snapshot is downloaded from several peers in parallel, with few wasted requests", async () => {
  const { isComplete, asked, chunks, roundTrips } = await download([honest, honest, honest]);
  expect(isComplete).toBe(true);
  for (const peer of [0, 1, 2]) expect(asked.filter((it) => it === peer).length).toBeGreaterThan(chunks / 6);
  expect(asked.length).toBeLessThan(1.2 * chunks);
  expect(roundTrips).toBeLessThan(chunks / 3);
});

test("N-47 a peer that sends an invalid chunk is reported and excluded", async () => {
  const { isComplete, rejected } = await download([
    () => ({ kind: "chunk", bytes: Uint8Array.of(9) }),
    honest,
  ]);
  expect([isComplete, rejected]).toEqual([true, [0]]);
});

test("N-47 the chunks that arrive during one call to the importing thread share the next call", async () => {
  const { chunks, roundTrips } = await download([honest, honest, honest], ROUND_TRIP_MS);
  expect(roundTrips).toBeLessThan(chunks / 3);
});

test.each<[string, (at: Uint8Array) => Uint8Array]>([
  ["from another position", (at) => at.map((it) => ~it)],
  ["that it has sent before", () => new Uint8Array(32)],
])("N-47 attack: a peer that sends a chunk %s among valid ones is the only one blamed", async (_, move) => {
  let count = 0;
  const hostile: Responder = (it) =>
    honest(it.kind === "chunk" && ++count === 5 ? { ...it, at: move(it.at) } : it);
  const result = await download([honest, hostile, honest], ROUND_TRIP_MS);
  expect(result).toMatchObject({ isComplete: true, rejected: [1] });
});

test("N-700 the leases continue while the import sorts its entries for longer than a download may stall", async () => {
  let [steps, leasedAtStep] = [0, 0];
  const { network } = networkOf([
    (request) => {
      leasedAtStep = steps;
      return honest(request);
    },
  ]);
  const needs = () => (steps < 200 ? { chunk: undefined, lists: [] } : undefined);
  const sort = importer(() => void steps++, needs, 1_000);
  const done = new SnapshotDownload(LATEST, network).run(needs(), sort);
  await vi.runAllTimersAsync();
  expect(await done).toBe(true);
  expect(leasedAtStep).toBeGreaterThan(195);
});

test("N-47 attack: an excluded peer stays excluded after it reconnects", () => {
  const connected = [honest];
  const peers = new SyncPeers(networkOf(connected).network);
  peers.tick(LATEST, true);
  peers.exclude(must(peers.sources[0], "a peer"), "CHUNK_SECRET");
  connected.pop();
  peers.tick(LATEST, true);
  connected.push(honest);
  peers.tick(LATEST, true);
  expect(peers.sources).toEqual([]);
});

test.each<[string, Responder]>([
  ["responds just before the timeout", (request) => sleep(9_000).then(() => honest(request))],
  ["sends tiny chunks", serving(1)],
])("N-47 a peer that %s gets few requests", async (_, hostile) => {
  const { isComplete, asked } = await download([honest, hostile]);
  expect(isComplete).toBe(true);
  expect(asked.filter((it) => it === 1).length).toBeLessThan(10);
});

test("N-47 many lists share a request, although one peer sends a single list and another an invalid one", async () => {
  const missing = Array.from({ length: 200 }, (_, i) => Height.of(i + 1));
  let requests = 0;
  const sending =
    (alter: (heights: readonly number[]) => readonly number[]): Responder =>
    (request) => {
      if (request.kind !== "lists") return honest(request);
      requests++;
      const [first, ...others] = alter(request.of).map((it) => Uint8Array.of(it));
      return { kind: "lists", first: must(first, "a list"), others };
    };
  const { network, rejected } = networkOf([
    sending((it) => it.slice(0, 1)),
    sending((it) => it.with(3, 0)),
    sending((it) => it),
  ]);
  const needs = () =>
    missing.length === 0 ? undefined : { chunk: undefined, lists: missing.slice(0, LISTS_PER_REQUEST_MAX) };
  const accept = (part: ImportChunk) => {
    const isValid = part.kind === "list" && part.of === missing[0] && part.bytes[0] === part.of;
    if (isValid) missing.shift();
    return isValid ? undefined : "LIST_DIGEST";
  };
  const done = new SnapshotDownload(LATEST, network).run(needs(), importer(accept, needs));
  await vi.runAllTimersAsync();
  expect([await done, rejected, requests]).toEqual([true, [1], 6]);
});

test("N-47 a peer that is behind, busy or unreachable is asked again", async () => {
  let count = 0;
  const unreliable: Responder = (request) => {
    if (++count < 4) return refusing(request);
    if (count % 5 === 0) throw new Error("timed out");
    return count % 3 === 0 ? { kind: "busy" } : honest(request);
  };
  expect(await download([unreliable])).toMatchObject({ isComplete: true, rejected: [] });
});

test("N-47 a download waits while the node is offline, and fails if no peer serves the snapshot", async () => {
  const peers: Responder[] = [];
  setTimeout(() => peers.push(refusing), 200_000);
  setTimeout(() => peers.push(honest), 205_000);
  expect((await download(peers)).isComplete).toBe(true);
  expect((await download([refusing])).isComplete).toBe(false);
  expect((await download([refusing, () => ({ kind: "busy" })])).isComplete).toBe(false);
});

test("N-701 a node prefers blocks across restarts until it has caught up, unless no block arrives", async () => {
  let height = Height.of(1_000);
  const options = {
    // The last peer must not prolong the phase with a false height.
    ...networkOf([honest, honest, () => ({ kind: "leased", latest: Height.max })]),
    path: join(temporaryDirectory(), "chain"),
    retainedHeights: 2_000,
    log: { info: () => undefined },
    finalHeight: () => height,
    networkHeight: () => height,
  };
  let sync = new StateSync(options);
  await sync.download(height, undefined, () => expect.unreachable());
  const restart = () => {
    sync.stop();
    sync = new StateSync(options);
    void sync.catchUp();
    return sync.prefersBlocks;
  };
  expect([restart(), restart()]).toEqual([true, true]);
  await vi.advanceTimersByTimeAsync(100_000);
  expect([sync.prefersBlocks, sync.progress]).toEqual([true, "catching up, at height 1000 of 5000"]);
  await vi.advanceTimersByTimeAsync(30_000);
  expect(sync.prefersBlocks).toBe(false);
  height = LATEST;
  await vi.advanceTimersByTimeAsync(1_000);
  expect([sync.progress, restart()]).toEqual([undefined, false]);
});
