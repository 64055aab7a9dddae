import { join } from "node:path";
import { bytesToHex, Height, must, Prng } from "@touchmark/core";
import { balances, ledgerHead, SINGLETON_KEY, storeKey } from "@touchmark/engine";
import { expect, test } from "vitest";
import type { SpeculatedReport } from "../../src/consensus/ports.ts";
import { ChainBuilder, digestOf, finalityOf, genesisOf, history, rootsInMemory } from "./test-chain.ts";
import { Driver, proveOn, temporaryDirectory } from "./threads.ts";

const genesis = genesisOf();
const HEAD_KEY = storeKey(ledgerHead, SINGLETON_KEY);

async function start(path = join(temporaryDirectory(), "chain")) {
  const driver = await Driver.start({ path, genesis });
  const speculated: SpeculatedReport[] = [];
  driver.thread.onSpeculated = (report) => void speculated.push(report);
  return { driver, thread: driver.thread, speculated, path };
}

test("N-397 random speculation changes no root, and proofs show only executed blocks", async () => {
  const { driver, thread, speculated } = await start();
  const prng = new Prng(1);
  const blocks = [...history(genesis, 60)];
  const roots = rootsInMemory(genesis, blocks);
  for (const [index, full] of blocks.entries()) {
    const { block, bodies } = full;
    const before = await proveOn(thread, HEAD_KEY);
    const later = prng.pick(blocks.slice(index));
    const { height, parentBlockHash, blockHash } = block;
    const isSpeculated = prng.chance(0.6);
    if (prng.chance(0.6))
      thread.speculate({ ...later.block, height, parentBlockHash, blockHash }, later.bodies);
    if (isSpeculated) thread.speculate(block, bodies);
    if (prng.chance(0.5)) expect(await proveOn(thread, HEAD_KEY)).toEqual(before);
    const { stateRoot } = await driver.runOne(full);
    expect(bytesToHex(stateRoot)).toBe(roots[index]);
    if (isSpeculated) expect(speculated.at(-1)).toEqual({ height, blockHash, stateRoot });
  }
});

test("N-397 a block that is never delivered is invisible to readers, and is not flushed", async () => {
  const { driver, thread, speculated, path } = await start();
  const chain = new ChainBuilder(genesis);
  const first = chain.block([]);
  const { stateRoot } = await driver.runOne(first);
  const funding = chain.block(chain.funding(chain.nextTime));
  const account = { account: chain.idOf("Ada"), currency: "EUR" };
  thread.speculate(funding.block, funding.bodies);
  await thread.flush();
  expect(thread.reader.view.get(balances, account)).toBeUndefined();
  expect(await proveOn(thread, storeKey(balances, account))).toMatchObject({ stateRoot, value: undefined });
  thread.adopt(finalityOf(first, stateRoot));
  expect((await driver.next()).stateRoot).toEqual(stateRoot);
  thread.speculate(funding.block, funding.bodies);
  await thread.close();

  const restarted = await start(path);
  expect(restarted.thread.height).toBe(1);
  const report = await restarted.driver.runOne(funding);
  expect(report.stateRoot).toEqual(must(speculated[0], "a report").stateRoot);
});

test("N-397 the executor ignores a block that does not extend its latest one", async () => {
  const { driver, thread, speculated } = await start();
  const chain = new ChainBuilder(genesis);
  const [first, { block }] = [chain.block([]), chain.block([])];
  thread.speculate(block, []);
  await driver.runOne(first);
  thread.speculate(first.block, []);
  thread.speculate({ ...block, parentBlockHash: digestOf("another block") }, []);
  thread.speculate({ ...block, height: Height.of(3) }, []);
  await thread.flush();
  expect(speculated).toEqual([]);
});
