import { isValidatorKey, type PeerKey } from "@touchmark/consensus";
import { bytesToKey, decode, encode, Height, isRejection, must } from "@touchmark/core";
import { expect, test } from "vitest";
import {
  type ImportChunk,
  type ImportNeeds,
  type SnapshotRequest,
  type SnapshotResponse,
  snapshotRequest,
  snapshotResponse,
} from "../../src/sync/snapshot-protocol.ts";
import { SnapshotUnavailable, StateSync } from "../../src/sync/state-sync.ts";

const HEIGHT = Height.of(4_000);
const LISTS = Array.from({ length: 60 }, (_, i) => Height.of(3_941 + i));
const CHUNKS = 40;
const BOUNDARIES = Array.from({ length: CHUNKS }, (_, i) =>
  new Uint8Array(32).fill((i * 256) / CHUNKS, 0, 1),
);

function peer(name: number): PeerKey {
  const key = new Uint8Array(32).fill(name);
  return must(isValidatorKey(key) ? key : undefined, "a key");
}

type Responder = (request: SnapshotRequest, times: number) => SnapshotResponse | undefined;

/** An honest peer's response. Each chunk consists of its start key. */
function honest(request: SnapshotRequest): SnapshotResponse {
  if (request.kind === "boundaries")
    return { kind: "boundaries", at: BOUNDARIES.filter((it) => Buffer.compare(it, request.from) >= 0) };
  if (request.kind === "list") return { kind: "chunk", bytes: Uint8Array.of(request.of % 256) };
  return { kind: "chunk", bytes: request.at };
}

/** An import that expects the chunks in order, and then the lists. */
class Importer {
  private next = 0;
  private readonly lists = [...LISTS];
  readonly rejected: PeerKey[] = [];

  get needs(): ImportNeeds | undefined {
    const chunk = BOUNDARIES[this.next];
    if (chunk !== undefined) return { chunk, lists: [] };
    return this.lists.length === 0 ? undefined : { chunk: undefined, lists: this.lists.slice(0, 20) };
  }

  importChunk(chunk: ImportChunk) {
    const wanted =
      chunk.kind === "chunk" ? BOUNDARIES[this.next] : Uint8Array.of(must(this.lists[0], "a list") % 256);
    if (wanted === undefined || Buffer.compare(chunk.bytes, wanted) !== 0)
      return Promise.resolve({ rejection: "CHUNK_PROOF", needs: this.needs });
    if (chunk.kind === "chunk") this.next++;
    else this.lists.shift();
    return Promise.resolve({ rejection: undefined, needs: this.needs });
  }
}

function createSync(peers: readonly Responder[]) {
  const importer = new Importer();
  const requestsByPeer = peers.map((): SnapshotRequest[] => []);
  let pending = 0;
  let peak = 0;
  const sync = new StateSync(HEIGHT, {
    peers: () => peers.map((_, i) => peer(i)),
    async request(to, body) {
      const request = decode(snapshotRequest, body);
      if (isRejection(request)) throw new Error(request.code);
      const at = must(to[0], "a peer");
      const log = must(requestsByPeer[at], "a peer's log");
      log.push(request);
      peak = Math.max(peak, ++pending);
      await new Promise(setImmediate);
      pending--;
      const response = must(peers[at], "a peer")(request, log.length);
      if (response === undefined) throw new Error("late");
      return encode(snapshotResponse, response);
    },
    importChunk: (chunk) => importer.importChunk(chunk),
    sleep: () => new Promise(setImmediate),
    listener: { progress: () => undefined, rejected: (from) => importer.rejected.push(from) },
  });
  const run = () => sync.run(must(importer.needs, "an incomplete import"));
  return { run, importer, requestsByPeer, peakInFlight: () => peak };
}

test("N-47 a snapshot is downloaded from several peers in parallel and imported in order", async () => {
  const { run, importer, requestsByPeer, peakInFlight } = createSync([honest, honest, honest]);
  await run();
  expect(importer.needs).toBe(undefined);
  // All wanted lists are in flight at once.
  expect(peakInFlight()).toBe(20);
  for (const requests of requestsByPeer) expect(requests.length).toBeGreaterThan(CHUNKS / 6);
  expect(requestsByPeer.flat().length).toBeLessThan(CHUNKS + LISTS.length + 5);
});

test("N-47 a peer that sends an invalid chunk is reported and excluded, and the sync completes", async () => {
  const liar: Responder = (request) =>
    request.kind === "chunk" ? { kind: "chunk", bytes: Uint8Array.of(9) } : honest(request);
  const { run, importer, requestsByPeer } = createSync([liar, honest]);
  await run();
  expect(importer.needs).toBe(undefined);
  expect(new Set(importer.rejected.map(bytesToKey))).toEqual(new Set([bytesToKey(peer(0))]));
  expect(must(requestsByPeer[0], "asks").length).toBeLessThan(10);
});

test("N-47 wrong chunk boundaries do not prevent the sync from completing", async () => {
  const misleading: Responder = (request) =>
    request.kind === "boundaries"
      ? { kind: "boundaries", at: [new Uint8Array(32).fill(255)] }
      : honest(request);
  const { run, importer } = createSync([misleading, misleading]);
  await run();
  expect(importer.needs).toBe(undefined);
});

test("N-47 a peer that is still preparing the snapshot or times out is asked again", async () => {
  const slow: Responder = (request, times) => (times < 4 ? { kind: "preparing" } : honest(request));
  const late: Responder = (request, times) => (times % 3 === 0 ? undefined : honest(request));
  const { run, importer } = createSync([slow, late]);
  await run();
  expect(importer.needs).toBe(undefined);
  expect(importer.rejected).toEqual([]);
});

test("N-47 the sync fails if no peer has the snapshot", async () => {
  const { run } = createSync([() => ({ kind: "unknown" }), () => ({ kind: "unknown" })]);
  await expect(run()).rejects.toThrow(SnapshotUnavailable);
});
