import { cpSync, mkdirSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { blockHash, finalDigest, isValidatorIndex, type WalRecord } from "@touchmark/consensus";
import { Epoch, Height, must } from "@touchmark/core";
import { homePaths } from "@touchmark/node/config/home";
import { BlockExecutor } from "@touchmark/node/execution/block-executor";
import { toValidatorKeys } from "@touchmark/node/execution/chain-genesis";
import type { BlockRecord } from "@touchmark/node/execution/tables";
import { createWal, readWalRecords } from "@touchmark/node/storage/wal/offline-wal";
import { nodeLedger } from "@touchmark/services/ledger/node-ledger";
import { afterAll, beforeAll, expect, test } from "vitest";
import { batchOf, digestOf, keyOf, signerOf } from "../../../node/test/execution/test-chain.ts";
import { temporaryDirectory } from "../../../node/test/execution/threads.ts";
import { StoppedNode } from "../../src/recovery/stopped-node.ts";
import { builder, Consortium, chain, GENESIS, HEIGHT } from "./consortium.ts";

const directory = temporaryDirectory(afterAll);
let stopped: Consortium;
beforeAll(async () => {
  stopped = await Consortium.create(directory);
});

const FORGER = { key: must(toValidatorKeys([keyOf("forger")])[0], "a key"), endorsement: new Uint8Array(64) };
/** Makes the forger the only validator. */
const keyChanges = builder.start.genesis.validators.map((previous, i) => ({
  previous,
  next: i === 0 ? FORGER : undefined,
}));

function appendBlock(executor: BlockExecutor, changes: Partial<BlockRecord>) {
  const parent = must(executor.store.blocks.block(executor.store.height), "the last block");
  const [digest, { epoch = parent.epoch }] = [digestOf("forged cut"), changes];
  const block = {
    ...parent,
    height: Height.of(parent.height + 1),
    digest,
    parentBlockHash: parent.blockHash,
    blockHash: blockHash(chain, epoch, digest, parent.blockHash, []),
    transactions: [],
    keyChanges: undefined,
    ...changes,
  };
  return { ...executor.execute(block, []).outcome, digest };
}

async function forgedBackup(forge: (executor: BlockExecutor) => void): Promise<string> {
  const backup = await stopped.backup(0);
  const executor = await BlockExecutor.open(nodeLedger, {
    path: homePaths(backup).chain,
    genesis: GENESIS,
    sync: false,
  });
  forge(executor);
  await executor.store.close();
  return backup;
}

async function backupWithWal(
  change: (records: readonly WalRecord[]) => readonly WalRecord[],
): Promise<string> {
  const { home, wal } = homePaths(await stopped.backup(0));
  const records = await readWalRecords(wal, chain);
  rmSync(wal, { recursive: true });
  await createWal(wal, chain, change(records));
  return home;
}

test("K-5 an import drops blocks without a certificate, even if they are only in the block log", async () => {
  const flushed = await forgedBackup((executor) => appendBlock(executor, { keyChanges }));
  const unflushed = await stopped.backup(0);
  const logOf = (home: string) => join(homePaths(home).chain, "blocks");
  cpSync(logOf(flushed), logOf(unflushed), { recursive: true });
  for (const backup of [flushed, unflushed]) {
    await stopped.rebuild(3, backup);
    const node = await StoppedNode.open(homePaths(stopped.home(3)), false, {});
    const { height } = node;
    await node.close();
    expect(height).toBe(HEIGHT);
  }
});

test("K-5 N-110 an import refuses a certificate from validators that only a forged block has appointed", async () => {
  const backup = await forgedBackup((executor) => {
    appendBlock(executor, { keyChanges });
    const body = {
      ...appendBlock(executor, { epoch: Epoch.of(1) }),
      validatorsSince: Epoch.of(1),
      nextValidatorsHash: undefined,
      liveHash: undefined,
    };
    const signature = signerOf("forger").sign(finalDigest(chain, body));
    executor.store.storeFinality({
      ...body,
      signers: [0].filter(isValidatorIndex).map((validator) => ({ validator, signature })),
    });
  });
  await expect(stopped.rebuild(3, backup)).rejects.toThrow("did not certify the change");
});

test("K-5 an import keeps only the checkpoint of the backup's WAL, and refuses an altered checkpoint", async () => {
  await stopped.rebuild(
    3,
    await backupWithWal((all) => [...all, { kind: "batch", batch: batchOf(0, 99, []) }]),
  );
  const records = await readWalRecords(homePaths(stopped.home(3)).wal, chain);
  expect(records.map((it) => it.kind)).toEqual(["checkpoint"]);
  // Without the remembered transactions, a payment could be repeated.
  const altered = await backupWithWal((all) =>
    all
      .filter((it) => it.kind === "checkpoint")
      .map(({ kind, checkpoint }) => ({
        kind,
        checkpoint: { ...checkpoint, chunks: [], manifest: { ...checkpoint.manifest, remembered: [] } },
      })),
  );
  await expect(stopped.rebuild(3, altered)).rejects.toThrow("that the validators have signed");
});

test("K-5 an import refuses a home whose key has signed and the backup of another chain, and takes no tree pages", async () => {
  const backup = await stopped.backup(0);
  await expect(stopped.importBackup(1, backup)).rejects.toThrow("has signed messages");
  mkdirSync(join(backup, "data/chain/tree"));
  writeFileSync(join(backup, "data/chain/tree/forged"), "");
  await stopped.rebuild(3, backup);
  const before = readdirSync(stopped.home(3), { recursive: true });
  expect(before).not.toContain("data/chain/tree/forged");
  await expect(stopped.importBackup(3, backup, "other-0123")).rejects.toThrow(
    "belongs to the chain other-0123",
  );
  expect(readdirSync(stopped.home(3), { recursive: true })).toEqual(before);
});
