import { existsSync, rmSync } from "node:fs";
import { join } from "node:path";
import { compareBytes, concatBytes, encode, equalBytes, Height, must, Nanos } from "@touchmark/core";
import { BlockExecutor } from "@touchmark/node/execution/block-executor";
import { ChainStore } from "@touchmark/node/execution/chain-store";
import { StateImport } from "@touchmark/node/execution/state-import";
import { treeDirectory } from "@touchmark/node/storage/page-files";
import { nodeLedger } from "@touchmark/services/ledger/node-ledger";
import {
  catalog,
  INITIAL_VERSIONS,
  LEDGER_VERSION,
  MemoryStore,
  positionOf,
  SINGLETON_KEY,
  StateStore,
  snapshotChunk,
  storeKey,
  versionDigests,
  versions,
} from "@touchmark/state";
import { expect, onTestFinished, test } from "vitest";
import { temporaryDirectory } from "../../../node/test/execution/threads.ts";
import { ChainBuilder, digestOf, finalityOf, genesisOf } from "../../../services/test/test-chain.ts";
import { Replay } from "../../src/admin/replay.ts";

interface Entry {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
}

const GENESIS = genesisOf();
const builder = new ChainBuilder(GENESIS);
const { start } = builder;
const first = builder.block([]);
const UPGRADE_REQUIRED = expect.objectContaining({ code: "UPGRADE_REQUIRED" });
const UNKNOWN_RECORD: Entry = { key: Uint8Array.of(0x70, 0, 1), value: Uint8Array.of(1) };

/** Version 99 is active, or starts with the next block. */
function laterVersion(stage: "active" | "due"): Entry {
  const scheduled = {
    upgrade: { kind: "ledger", version: 99 },
    time: Nanos.min,
    ready: start.genesis.validators,
    isConfirmed: false,
  } as const;
  const value = encode(versions.value, {
    ...INITIAL_VERSIONS,
    ...(stage === "due" ? { scheduled } : { active: 99 }),
  });
  return { key: storeKey(versions, SINGLETON_KEY), value };
}

/** The genesis state with more entries. An entry replaces one that has the same key. */
function genesisStateWith(...extra: readonly Entry[]): readonly Entry[] {
  const kept = start.writes.filter(({ key }) => !extra.some((it) => equalBytes(it.key, key)));
  return [...kept, ...extra].map(({ key, value }) => ({ key, value: must(value, "a value") }));
}

test("N-368 a database that a later program created without the genesis state is refused", async () => {
  const options = { path: join(temporaryDirectory(), "chain"), sync: false };
  await (await ChainStore.open(options, { ...start, writes: [], isEarlierVersion: true })).close();
  await expect(ChainStore.open(options, start)).rejects.toMatchObject({ code: "GENESIS_STATE_MISSING" });
});

/** A certified snapshot of the genesis state with one more entry. It fits in one chunk. */
async function importWith(extra: Entry) {
  const entries = genesisStateWith(extra);
  const hashOf = ({ key }: Entry) => positionOf(start.chain, key);
  const sorted = entries.toSorted((a, b) => compareBytes(hashOf(a), hashOf(b)));
  const { root } = StateStore.create(catalog, start.chain, new MemoryStore(), entries).head;
  const proof = { depth: 0, bits: new Uint8Array(), filled: new Uint8Array(), siblings: new Uint8Array() };
  const path = join(temporaryDirectory(), "chain");
  const state = await StateImport.begin(path, start, finalityOf(first, root));
  const accept = (change = (it: Entry) => it) =>
    state.accept({
      kind: "chunk",
      bytes: encode(snapshotChunk, { proof, leaves: sorted.map(change) }),
    });
  return { state, path, accept };
}

test("N-372 a certified record of an unknown kind stops state sync, and a forged one is the sender's fault", async () => {
  const { state, accept } = await importWith(UNKNOWN_RECORD);
  onTestFinished(() => state.close());
  expect(accept((it) => ({ ...it, value: Uint8Array.of(2) }))).toBe("CHUNK_ROOT");
  expect(() => accept()).toThrow(UPGRADE_REQUIRED);
});

test("N-372, T-19 attack: a blinded entry that is sent under the preimage of its key hash is the sender's fault", async () => {
  const blinded = { key: Uint8Array.of(0, 1, 0xc1, 7), value: Uint8Array.of(1) };
  const { hasher, secret } = start.chain;
  const key = concatBytes(new Uint8Array(2), hasher.sha256(concatBytes(blinded.key, secret)), blinded.key);
  const { state, accept } = await importWith(blinded);
  onTestFinished(() => state.close());
  expect(accept((it) => (it.key === blinded.key ? { ...it, key } : it))).toBe("CHUNK_MALFORMED");
  expect(accept()).toBeUndefined();
});

test("N-372 a snapshot of a later version does not replace the node's state", async () => {
  const { state, path, accept } = await importWith(laterVersion("active"));
  expect(accept()).toBeUndefined();
  await expect(state.finish()).rejects.toEqual(UPGRADE_REQUIRED);
  expect(existsSync(`${path}.next`)).toBe(false);
});

test("N-372 a database of a later version does not open, and a replay stops at its first block", async () => {
  const directory = temporaryDirectory();
  const startWith = (stage: "active" | "due") => {
    const writes = genesisStateWith(laterVersion(stage), UNKNOWN_RECORD);
    const stateRoot = StateStore.create(catalog, start.chain, new MemoryStore(), writes).head.root;
    return { ...start, writes, genesis: { ...start.genesis, stateRoot } };
  };
  const path = join(directory, "a");
  const open = () => ChainStore.open({ path, sync: false }, startWith("active"));
  await expect(open()).rejects.toEqual(UPGRADE_REQUIRED);
  // A rebuilt tree would lack the unknown record, and so the state would look damaged.
  rmSync(treeDirectory(path), { recursive: true });
  await expect(open()).rejects.toEqual(UPGRADE_REQUIRED);
  const replay = await Replay.start(startWith("due"), join(directory, "b"), undefined);
  onTestFinished(() => replay.close());
  expect(() => replay.apply(first.block, [])).toThrow(UPGRADE_REQUIRED);
});

test("N-372 a scheduled version does not stop a state sync, because a vote may have cancelled it", async () => {
  const executor = await BlockExecutor.open(nodeLedger, {
    path: join(temporaryDirectory(), "chain"),
    genesis: GENESIS,
    sync: false,
  });
  onTestFinished(() => executor.store.close());
  executor.store.state.store.write([laterVersion("due")]);
  const finality = finalityOf(first, digestOf("root"));
  expect(executor.adopt({ ...finality, height: Height.of(2) })).toBeUndefined();
});

test("N-397 a block of a later version is not speculated", async () => {
  const executor = await BlockExecutor.open(nodeLedger, {
    path: join(temporaryDirectory(), "chain"),
    genesis: GENESIS,
    sync: false,
  });
  onTestFinished(() => executor.store.close());
  executor.store.state.store.write([laterVersion("due")]);
  expect(executor.speculate(first.block, [])).toBeUndefined();
});

test("L-1005 a program neither speculates nor executes under another digest", async () => {
  const path = join(temporaryDirectory(), "chain");
  const executor = await BlockExecutor.open(nodeLedger, { path, genesis: GENESIS, sync: false });
  onTestFinished(() => executor.store.close());

  const value = encode(versionDigests.value, digestOf("another build"));
  executor.store.state.store.write([{ key: storeKey(versionDigests, LEDGER_VERSION), value }]);

  expect(executor.speculate(first.block, [])).toBeUndefined();
  expect(() => executor.execute(first.block, [])).toThrow(expect.objectContaining({ code: "OTHER_RULES" }));
});
