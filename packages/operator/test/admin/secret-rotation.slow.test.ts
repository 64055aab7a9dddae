import { cpSync } from "node:fs";
import { join } from "node:path";
import { type Height, isRejection, must, Prng } from "@touchmark/core";
import { nativeHasher as hasher } from "@touchmark/core/native";
import { pauseForTree } from "@touchmark/node/app/tree-pause";
import { BlockExecutor } from "@touchmark/node/execution/block-executor";
import { nodeLedger } from "@touchmark/services/ledger/node-ledger";
import {
  balances,
  catalog,
  entrySalt,
  type LedgerSecret,
  laterSecretDigest,
  ledgerSecretDigest,
  MemoryStore,
  Snapshot,
  StateStore,
  storeKey,
  toLedgerSecret,
} from "@touchmark/state";
import { expect, onTestFinished, test, vi } from "vitest";
import { temporaryDirectory } from "../../../node/test/execution/threads.ts";
import { ChainBuilder, genesisOf, validatorName } from "../../../services/test/test-chain.ts";
import { Replay } from "../../src/admin/replay.ts";
import { importChunks } from "../../src/admin/snapshot.ts";

const [secret, NEXT] = [toLedgerSecret(new Prng(1).bytes(32)), toLedgerSecret(new Prng(2).bytes(32))];
const genesis = genesisOf({ secretDigest: ledgerSecretDigest(hasher, "payments", secret) });
const OUTDATED = expect.objectContaining({ code: "SECRET_OUTDATED" });

const builder = new ChainBuilder(genesis, secret);
const announcement = {
  kind: "validator.setNextSecret",
  digest: laterSecretDigest(builder.start.chain, NEXT),
} as const;
const last = builder.block([
  ...builder.funding(builder.nextTime),
  ...[0, 1, 2, 3].map((it) => builder.transaction(validatorName(it), [announcement], builder.nextTime)),
]);
const first = builder.block([builder.transfer("Ada", "Reg", 731, builder.nextTime)]);

function open(path: string, ...laterSecrets: readonly LedgerSecret[]): Promise<BlockExecutor> {
  return BlockExecutor.open(nodeLedger, { path, genesis, secret, laterSecrets, sync: false });
}

/** An executor that has run the last block of the old secret. */
async function beforeRotation(...laterSecrets: readonly LedgerSecret[]): Promise<BlockExecutor> {
  const executor = await open(join(temporaryDirectory(), "chain"), ...laterSecrets);
  executor.execute(last.block, last.bodies);
  return executor;
}

test("L-59 after a rotation, the old secret gives the salt of no entry, whether or not the entry has changed", async () => {
  const executor = await beforeRotation(NEXT);
  onTestFinished(() => executor.store.close());
  const saltOf = (name: string, known: LedgerSecret) => {
    const key = storeKey(balances, { account: builder.idOf(name), currency: "EUR" });
    const { proof, value } = executor.prove(key);
    return [
      proof.kind === "blinded" && proof.salt,
      entrySalt({ hasher, secret: known }, key, must(value, name)),
    ];
  };
  // N-397: speculation would leave a tree that cannot prove the current height.
  expect(executor.speculate(first.block, first.bodies)).toBeUndefined();
  const [proven, computed] = saltOf("Ben", secret);
  expect(proven).toEqual(computed);
  executor.execute(first.block, first.bodies);
  for (const name of ["Reg", "Ben"]) {
    expect(saltOf(name, secret)[0]).not.toEqual(saltOf(name, secret)[1]);
    expect(saltOf(name, NEXT)[0]).toEqual(saltOf(name, NEXT)[1]);
  }
});

test("T-18 a node that reaches the switch without its second tree logs progress, stops its replica and restarts once", async () => {
  const [stop, warn, restart] = [vi.fn(), vi.fn(), vi.fn()];
  const loop = { isRunning: true, stop };
  stop.mockImplementation(() => Object.assign(loop, { isRunning: false }));
  const thread = { onWaitingForTree: vi.fn(), whenDurable: vi.fn<(run: () => void) => void>() };
  pauseForTree({ executor: thread, loop, log: { warn }, restart });
  const options = {
    path: join(temporaryDirectory(), "chain"),
    genesis,
    secret,
    laterSecrets: [NEXT],
    sync: false,
  };
  const executor = await BlockExecutor.open(nodeLedger, {
    ...options,
    onTreeProgress: thread.onWaitingForTree,
  });
  onTestFinished(() => executor.store.close());
  // A small state would take only one step.
  const { store, commitment } = executor.store.state;
  const padding = Array.from({ length: 600 }, (_, i) => ({
    key: Uint8Array.of(0x7f, 0, i >> 8, i),
    value: NEXT,
  }));
  store.write(padding);
  commitment.update(padding);
  executor.execute(last.block, last.bodies);
  const total = commitment.tree.size;
  executor.execute(first.block, first.bodies);
  expect(warn).toHaveBeenNthCalledWith(2, expect.stringContaining("paused"), {
    entries: expect.any(Number),
    total,
  });
  expect(loop.isRunning).toBe(false);
  expect(restart).not.toHaveBeenCalled();
  for (const [run] of thread.whenDurable.mock.calls) run();
  expect(restart).toHaveBeenCalledOnce();
});

test("T-18 a flush during the build of the next tree need not save it, and the flush after the last step does", async () => {
  const executor = await open(join(temporaryDirectory(), "chain"), NEXT);
  const { store } = executor;
  onTestFinished(() => store.close());
  vi.spyOn(store.state.commitment, "prepareResalt").mockReturnValueOnce(0.5);
  const save = vi.spyOn(store.state.commitment, "save");
  for (const saves of [0, 1]) {
    executor.prepareRotation();
    expect(store.hasUnflushedWrites).toBe(true);
    store.flush();
    expect(save).toHaveBeenCalledTimes(saves);
  }
});

test("T-18 neither a crash before the switch nor a failed write at the switch loses the trees", async () => {
  const [path, crashed] = [join(temporaryDirectory(), "chain"), join(temporaryDirectory(), "chain")];
  const executor = await open(path, NEXT);
  expect(executor.prepareRotation()).toBe(1);
  executor.store.flush();
  executor.execute(last.block, last.bodies);
  // This flush only lists the changed keys.
  executor.store.flush();
  cpSync(path, crashed, { recursive: true });
  vi.spyOn(executor.store, "append").mockImplementation(() => {
    throw new Error("the disk is full");
  });
  expect(() => executor.execute(first.block, first.bodies)).toThrow("the disk is full");
  const { root } = executor.store.state.commitment;
  await executor.store.close();
  for (const it of [crashed, path]) {
    const onTreeProgress = vi.fn();
    const options = { path: it, genesis, secret, laterSecrets: [NEXT], sync: false, onTreeProgress };
    const restarted = await BlockExecutor.open(nodeLedger, options);
    onTestFinished(() => restarted.store.close());
    expect(restarted.execute(first.block, first.bodies).outcome.stateRoot).toEqual(root);
    expect(onTreeProgress).not.toHaveBeenCalled();
  }
});

test("N-599 a node without the new secret stops before the rotation, and continues once it has the secret", async () => {
  const outdated = await beforeRotation();
  const { path } = outdated.store;
  expect(() => outdated.execute(first.block, first.bodies)).toThrow(OUTDATED);
  await outdated.store.close();
  const updated = await open(path, NEXT);
  const { stateRoot } = updated.execute(first.block, first.bodies).outcome;
  await updated.store.close();
  // The error is not STORE_CORRUPT, whose advice is to repair the database.
  await expect(open(path)).rejects.toEqual(OUTDATED);
  const restarted = await open(path, NEXT);
  onTestFinished(() => restarted.store.close());
  expect(restarted.store.state.head.root).toEqual(stateRoot);

  const replay = await Replay.start(builder.start, join(temporaryDirectory(), "replay"), undefined);
  onTestFinished(() => replay.close());
  replay.apply(last.block, last.bodies);
  expect(() => replay.apply(first.block, first.bodies)).toThrow(OUTDATED);
});

test("N-599 a snapshot names its secret, and imports only on a node that has it", async () => {
  const executor = await beforeRotation(NEXT);
  onTestFinished(() => executor.store.close());
  const { chain } = executor.start;
  const snapshotNow = () => {
    const snapshot = new Snapshot(chain, executor.store.state.pin());
    const list = (of: Height) => {
      const bytes = snapshot.list(of);
      return isRejection(bytes) ? undefined : bytes;
    };
    return { head: snapshot.head, chunk: (at: Uint8Array) => snapshot.chunk(at), list };
  };
  const before = snapshotNow();
  executor.execute(first.block, first.bodies);
  const [after, store] = [snapshotNow(), new MemoryStore()];
  await importChunks(builder.start.chain, new MemoryStore(), before, { at: "before" });
  await expect(importChunks(builder.start.chain, store, after, { at: "after" })).rejects.toEqual(OUTDATED);
  await importChunks(chain, store, after, { at: "after" });
  expect(StateStore.open(catalog, chain, store)).toMatchObject({ head: executor.store.state.head });
});
