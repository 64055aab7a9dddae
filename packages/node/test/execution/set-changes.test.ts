import { join } from "node:path";
import { DEFAULT_SETTINGS, SET_CHANGES_MAX } from "@touchmark/consensus";
import { bytesToHex, Epoch, Height, must } from "@touchmark/core";
import { Engine } from "@touchmark/engine";
import { expect, onTestFinished, test } from "vitest";
import { readChainGenesis } from "../../src/execution/chain-genesis.ts";
import { ChainReader } from "../../src/execution/chain-reader.ts";
import { ChainStore } from "../../src/execution/chain-store.ts";
import { ledger } from "../test-ledger.ts";
import { digestOf, finalityOf, genesisOf, history } from "./test-chain.ts";
import { temporaryDirectory } from "./threads.ts";

const GENESIS = genesisOf();

test("N-86 a certificate and the new set are stored for exactly the epochs after which the validator set changes", async () => {
  const path = join(temporaryDirectory(), "chain");
  const start = readChainGenesis(ledger, GENESIS);
  const store = await ChainStore.open({ path, sync: false }, start);
  const { store: reader, commitment, recentList } = store.state;
  const engine = new Engine({
    ledger,
    chain: start.chain,
    reader,
    commitment,
    recentList,
  });
  const all = start.genesis.validators;
  // Two heights per epoch. The set shrinks in epochs 1 and 3.
  const sets = [all, all.slice(1), all.slice(1), all.slice(2)];
  for (const full of [...history(GENESIS, 8, 2)]) {
    const { block, bodies } = full;
    const epoch = Math.floor((block.height - 1) / 2);
    const transactions = block.transactions.map((it, i) => ({
      ...it,
      body: must(bodies[i], "a transaction body"),
    }));
    const applied = engine.applyBlock({ ...block, transactions });
    const { height, stateRoot, receiptsRoot } = applied;
    const outcome = {
      ...{ height, epoch: Epoch.of(epoch), blockHash: block.blockHash, stateRoot, receiptsRoot },
      ...{
        receipts: 0,
        events: 0,
        nextTimerDue: undefined,
        nextValidators: undefined,
        nextSettings: DEFAULT_SETTINGS,
        joiners: [],
      },
      ...{ suspends: false, suspended: [], validators: must(sets[epoch], "a set") },
    };
    store.append({ block, bodies, applied, outcome });
    store.storeFinality(finalityOf(full, stateRoot));
  }
  store.flush();
  const chain = await ChainReader.open(ledger, path);
  onTestFinished(async () => {
    await chain.close();
    await store.close();
  });
  const changesFrom = async (epoch: number): Promise<readonly (readonly [Height, readonly string[]])[]> => {
    const changes = must(await chain.setChanges(Epoch.of(epoch), 10), "changes");
    return changes.map((it) => [it.finality.height, it.validators.map(bytesToHex)]);
  };
  const [first, second] = [2, 6].map((height, i) => [height, all.slice(i + 1).map(bytesToHex)]);
  expect(await changesFrom(0)).toEqual([first, second]);
  expect(await changesFrom(1)).toEqual([second]);
  expect(await changesFrom(3)).toEqual([]);
});

test.each([2, SET_CHANGES_MAX])(
  "N-710 %i set changes are restored from a checkpoint's epoch ends",
  async (count) => {
    const path = join(temporaryDirectory(), "chain");
    const start = readChainGenesis(ledger, GENESIS);
    const certificate = finalityOf(must([...history(GENESIS, 1)][0], "a block"), digestOf("root"));
    // The end of epoch 0 keeps the set, and every later end changes it.
    const ends = Array.from({ length: count + 1 }, (_, epoch) => ({
      finality: { ...certificate, epoch: Epoch.of(epoch), height: Height.of(epoch + 1) },
      validators: start.genesis.validators.slice(epoch % 2),
    }));
    const store = await ChainStore.open({ path, sync: false }, start);
    // Only the changes before this height are written, which keeps the test cheap.
    store.first = Height.of(4);
    store.restoreSetChanges(ends);
    await store.close();
    const chain = await ChainReader.open(ledger, path);
    onTestFinished(() => chain.close());
    const changes = ends.slice(1, 3);
    expect(await chain.setChanges(Epoch.of(1), 2)).toEqual(changes);
    // A full list may have lost its oldest changes.
    expect(await chain.setChanges(Epoch.min, 2)).toEqual(count < SET_CHANGES_MAX ? changes : undefined);
  },
);
