import { readdirSync } from "node:fs";
import { join } from "node:path";
import { Height, must, toTxid } from "@touchmark/core";
import { Snapshot } from "@touchmark/engine";
import { expect, onTestFinished, test, vi } from "vitest";
import { BlockExecutor } from "../../src/execution/block-executor.ts";
import { ChainReader } from "../../src/execution/chain-reader.ts";
import { laneHeaderOf } from "../../src/execution/lane-history.ts";
import { LEASE_MS, SnapshotServer } from "../../src/execution/snapshot-server.ts";
import { installImport, StateImport } from "../../src/execution/state-import.ts";
import { LevelStore } from "../../src/storage/level-store.ts";
import { LEASE_AGE_MAX_MS, LISTS_BYTES_MAX } from "../../src/sync/snapshot-protocol.ts";
import { flipBit } from "../storage/bit-flips.ts";
import { ledger } from "../test-ledger.ts";
import { archivedOf, finalityOf, genesisOf, history } from "./test-chain.ts";
import { temporaryDirectory } from "./threads.ts";

const genesis = genesisOf();
const blocks = [...history(genesis, 12, 1)];
const blockAt = (height: number) => must(blocks[height - 1], "a block");

async function open(path = join(temporaryDirectory(), "chain"), onTreeProgress?: () => void) {
  const executor = await BlockExecutor.open(ledger, { path, genesis, sync: false, onTreeProgress });
  onTestFinished(() => executor.store.close());
  return executor;
}

function executeTo(executor: BlockExecutor, height: number): void {
  for (const { block, bodies } of blocks.slice(executor.store.height, height))
    executor.execute(block, bodies);
}

/** A server with a checkpoint at every height, on a clock and a disk that the test controls. */
async function createServer() {
  const executor = await open();
  const host = { now: 1, spareBytes: 1_000 };
  const clock = vi.spyOn(performance, "now").mockImplementation(() => host.now);
  onTestFinished(() => clock.mockRestore());
  const server = new SnapshotServer(executor.start.chain, executor.store, () => host.spareBytes);
  const lease = (height: number, includesState = true) =>
    server.serve({ kind: "lease", height: Height.of(height), includesState }).kind;
  const advance = (ms = 0) => {
    host.now += ms;
    executeTo(executor, executor.store.height + 1);
    server.pin(executor.store.height);
  };
  advance();
  return { host, server, lease, advance };
}

test("N-700 a renewed lease keeps the state, then only the blocks that are still needed, and then expires", async () => {
  const { server, lease, advance } = await createServer();
  for (let i = 0; i < 5; i++) {
    expect(lease(1)).toBe("leased");
    advance(LEASE_MS - 1);
  }
  expect(server.firstNeeded).toBe(1);
  expect([lease(3), lease(3, false)]).toEqual(["unknown", "leased"]);
  advance(1);
  expect([server.firstNeeded, lease(1), lease(1, false)]).toEqual([3, "unknown", "unknown"]);
  advance(LEASE_MS);
  expect(server.firstNeeded).toBe(7);
});

test("N-700 a peer that leases everything holds at most a day, and displaces no other lease", async () => {
  const { host, server, lease, advance } = await createServer();
  for (let latest = 1; latest <= 5; latest++) {
    host.now += LEASE_AGE_MAX_MS / 4.5;
    for (let height = 1; height <= latest; height++) expect(lease(height)).toBe("leased");
    advance();
  }
  expect([server.firstNeeded, lease(1), lease(2)]).toEqual([2, "unknown", "leased"]);
});

test("N-700 overlapping leases together hold at most half of the spare disk space, which can then be leased again", async () => {
  const { host, server, lease, advance } = await createServer();
  const held: number[] = [];
  for (let latest = 1; latest < blocks.length; latest++) {
    for (let height = 1; height <= latest; height++) lease(height);
    host.spareBytes = 1_000 - 150 * (latest - server.firstNeeded);
    advance();
    held.push(latest - server.firstNeeded);
  }
  expect(held).toEqual([0, 1, 2, 3, 0, 1, 2, 3, 0, 1, 2]);
});

test("N-46 a response has the requested lists that fit in its size limit, and at least one", async () => {
  const { server } = await createServer();
  const list = vi.spyOn(Snapshot.prototype, "list");
  onTestFinished(() => list.mockRestore());
  const height = Height.of(1);
  const counts = [0.1, 0.4, 2].map((share) => {
    list.mockReturnValue(new Uint8Array(Math.floor(share * LISTS_BYTES_MAX)));
    const response = server.serve({ kind: "lists", height, of: [height, height, height] });
    return response.kind === "lists" && 1 + response.others.length;
  });
  expect(counts).toEqual([3, 2, 1]);
});

test("N-46 a node that restarts at a checkpoint serves its state", async () => {
  const before = await open();
  executeTo(before, 2);
  await before.store.close();
  const executor = await open(before.store.path);
  const { height, root } = executor.store.state.head;
  executor.adopt(finalityOf(blockAt(2), root));
  expect(executor.snapshots.serve({ kind: "chunk", height, at: new Uint8Array(32) }).kind).toBe("chunk");
});

test("T-11 T-12 an import from a pin survives a restart after every part, and needs no scan", async () => {
  const source = await open();
  const { start, store } = source;
  executeTo(source, 3);
  const snapshot = new Snapshot(start.chain, store.state.pin(), { leaves: 24, bytes: 100_000 });
  executeTo(source, 12);
  store.flush();
  const path = join(temporaryDirectory(), "chain");
  const begin = () => StateImport.begin(path, start, finalityOf(blockAt(3), snapshot.head.root));
  let state = await begin();
  for (; !state.isComplete; state = await begin()) {
    const { chunk, lists } = state.needs;
    const of = lists[0] ?? Height.min;
    const bytes = chunk === undefined ? snapshot.list(of) : snapshot.chunk(chunk);
    if (!(bytes instanceof Uint8Array)) throw new Error("the list is missing");
    expect(
      state.accept(chunk === undefined ? { kind: "list", of, bytes } : { kind: "chunk", bytes }),
    ).toBeUndefined();
    await state.close();
  }
  await state.finish();
  installImport(path);
  const target = await open(path, () => expect.unreachable("the entries were scanned"));
  executeTo(target, 12);
  expect(target.store.state.head).toEqual(store.state.head);
});

test("N-47 an import with a damaged run fails once, and then starts from the beginning", async () => {
  const source = await open();
  executeTo(source, 3);
  const snapshot = new Snapshot(source.start.chain, source.store.state.pin());
  const path = join(temporaryDirectory(), "chain");
  const begin = () => StateImport.begin(path, source.start, finalityOf(blockAt(3), snapshot.head.root));
  const downloadAll = async () => {
    const state = await begin();
    for (let { chunk } = state.needs; chunk !== undefined; { chunk } = state.needs)
      state.accept({ kind: "chunk", bytes: snapshot.chunk(chunk) });
    for (const of of state.needs.lists) {
      const bytes = snapshot.list(of);
      if (bytes instanceof Uint8Array) state.accept({ kind: "list", of, bytes });
    }
    return state;
  };
  await (await downloadAll()).close();
  const runs = join(`${path}.import`, "runs");
  flipBit(join(runs, must(readdirSync(runs)[0], "a file")), 1_000);
  await expect((await begin()).finish()).rejects.toMatchObject({ code: "IMPORT_DAMAGED" });
  await (await downloadAll()).finish();
  installImport(path);
  expect((await open(path)).store.state.head).toEqual(snapshot.head);
});

test("T-12 an import writes many chunks in one batch, and syncs their pages and entries first", async () => {
  const { start, store } = await open();
  const snapshot = new Snapshot(start.chain, store.state.pin(), { leaves: 1, bytes: 100_000 });
  const path = join(temporaryDirectory(), "chain");
  const state = await StateImport.begin(path, start, finalityOf(blockAt(1), snapshot.head.root));
  const write = vi.spyOn(LevelStore.prototype, "startWrite");
  onTestFinished(() => write.mockRestore());
  for (let i = 0; i < 20; i++)
    state.accept({ kind: "chunk", bytes: snapshot.chunk(must(state.needs.chunk, "the next chunk")) });
  await state.close();
  const files = [/tree.\d+\.pages$/, /runs.\d+\.pages$/].map((it) => expect.stringMatching(it));
  expect(write.mock.calls).toEqual([[expect.anything(), expect.arrayContaining(files), expect.anything()]]);
});

test("N-702 a body that is in no block is served until the lanes of its height are pruned", async () => {
  const { store, start } = await open();
  const reader = await ChainReader.open(ledger, store.path);
  onTestFinished(() => reader.close());
  const bodies = [Uint8Array.of(1), Uint8Array.of(2)];
  const served = () => {
    store.flush();
    return bodies.flatMap((it) => reader.coveredBody(toTxid(start.chain.hasher.sha256(it))) ?? []);
  };
  for (const body of bodies) store.archiveBodies(Height.of(1), [body]);
  store.archive(laneHeaderOf(archivedOf(blockAt(1), [])), []);
  expect(served()).toEqual(bodies);
  store.removeFirstLanes();
  expect(served()).toEqual([]);
});
