import { rmSync } from "node:fs";
import { join } from "node:path";
import {
  addNanos,
  bytesToHex,
  DAY,
  Height,
  HOUR,
  type Id,
  isRejection,
  must,
  Nanos,
  SECOND,
} from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import {
  keys,
  MemoryStore,
  possessionDigest,
  StateStore,
  storeKey,
  toStateRoot,
  verifyProof,
} from "@touchmark/state";
import { expect, test, vi } from "vitest";
import { readChainGenesis } from "../../src/execution/chain-genesis.ts";
import { ExecutorThread } from "../../src/execution/executor-thread.ts";
import { SenderVerdicts } from "../../src/execution/sender-verdicts.ts";
import type { NodeErrorCode } from "../../src/runtime/errors.ts";
import { Driver, temporaryDirectory } from "./threads.ts";
import {
  archivedOf,
  batchOf,
  digestOf,
  type FullBlock,
  finalityOf,
  genesisOf,
  history,
  keyOf,
  Maker,
  rootsInMemory,
  START,
  signerOf,
  txidOf,
  validatorName,
} from "./world.ts";

const GENESIS = genesisOf();
const HEIGHTS = 12;
/** Six threads come and go. */
const TIMEOUT_MS = 60_000;
const blocks = [...history(GENESIS, HEIGHTS)];

function at(height: number): FullBlock {
  return must(blocks[height - 1], "a block");
}

async function expectRefusal(path: string, genesis: Uint8Array, code: NodeErrorCode): Promise<void> {
  const error: unknown = await ExecutorThread.start({ path, genesis, sync: false }).catch(
    (it: unknown) => it,
  );
  expect(error).toMatchObject({ name: "NodeError", code });
}

/** A session of Ada's that may transfer money. */
function sessionOf(maker: Maker) {
  const { publicKey: key, sign } = signerOf("session");
  const proof = sign(possessionDigest(maker.start.chain, "session", key, maker.idOf("Ada")));
  const limits = [{ currency: "EUR", left: 100 }];
  return {
    key,
    grant: (now: Nanos) => {
      const until = addNanos(now, Nanos.of(HOUR));
      const op = {
        kind: "session.grant",
        key,
        ops: [520],
        objects: undefined,
        limits,
        until,
        proof,
      } as const;
      return maker.transaction("Ada", [op], now);
    },
    revoke: (now: Nanos, session: Id<"sess">) =>
      maker.transaction("Ada", [{ kind: "session.revoke", session }], now),
  };
}

function idOfSession({ reader }: ExecutorThread): Id<"sess"> {
  const record = reader.view.get(keys, keyOf("session"));
  return record?.kind === "session" ? record.id : expect.fail("no session");
}

test("N-41 blocks are executed in their order, and give the roots that they give anywhere", async () => {
  const driver = await Driver.start({ path: join(temporaryDirectory(), "chain"), genesis: GENESIS });
  expect(driver.thread.height).toBe(0);
  const reports = await driver.run(blocks);
  expect(reports.map((it) => it.height)).toEqual(blocks.map((it) => it.block.height));
  expect(reports.map((it) => bytesToHex(it.stateRoot))).toEqual(rootsInMemory(GENESIS, blocks));
  expect(driver.thread.reader.height).toBe(HEIGHTS);
  const [first] = reports;
  expect(first?.validators).toEqual(driver.thread.genesis.validators);
  expect(first).toMatchObject({
    nextValidators: undefined,
    joiners: [],
    suspends: false,
    suspended: [],
    epoch: 0,
  });
  expect(reports.some((it) => it.nextTimerDue !== undefined)).toBe(true);
});

test("N-41 a height that is asked for again, also behind a restart, is answered as it was, and isn't executed", async () => {
  const path = join(temporaryDirectory(), "chain");
  const first = await Driver.start({ path, genesis: GENESIS });
  const reports = await first.run(blocks.slice(0, 8));
  const [again] = await first.run([at(3)]);
  expect(again).toEqual({ ...reports[2], sendersChanged: false, writeMs: 0 });
  await first.thread.close();
  const second = await Driver.start({ path, genesis: GENESIS });
  expect(second.thread.height).toBe(8);
  const later = await second.run(blocks.slice(4));
  expect(later.slice(0, 4)).toEqual(reports.slice(4));
  expect(later.map((it) => bytesToHex(it.stateRoot))).toEqual(rootsInMemory(GENESIS, blocks).slice(4));
  const sixth = must(reports[5], "a report");
  const answer = second.next();
  second.thread.adopt(finalityOf(at(6), sixth.stateRoot));
  expect(await answer).toEqual(sixth);
});

test("N-40 a new folder begins at height 0 with what consensus is to be told of the genesis", async () => {
  const path = join(temporaryDirectory(), "chain");
  const first = await Driver.start({ path, genesis: GENESIS });
  const { genesis, chain, writes } = readChainGenesis(GENESIS);
  expect(first.thread.genesis).toEqual(genesis);
  expect(first.thread.chainId).toBe(chain.chainId);
  const { head } = StateStore.begin(chain, new MemoryStore(), writes);
  expect(genesis.stateRoot).toEqual(head.root);
  expect(first.thread.reader.look((it) => it.head)).toEqual(head);
  await first.thread.close();
  const second = await Driver.start({ path, genesis: GENESIS });
  expect(second.thread.genesis).toEqual(genesis);
});

test("N-40 a folder of another genesis, and what is no genesis, are refused by name", async () => {
  const path = join(temporaryDirectory(), "chain");
  const driver = await Driver.start({ path, genesis: GENESIS });
  await driver.run(blocks.slice(0, 2));
  await driver.thread.close();
  await expectRefusal(path, genesisOf({ time: Nanos.of(5n * SECOND) }), "CHAIN_FOREIGN");
  await expectRefusal(path, GENESIS.slice(1), "GENESIS_REFUSED");
  await expectRefusal(
    path,
    GENESIS.map((byte, i) => (i === GENESIS.length - 1 ? byte ^ 1 : byte)),
    "GENESIS_REFUSED",
  );
  const again = await Driver.start({ path, genesis: GENESIS });
  expect(again.thread.height).toBe(2);
  await expectRefusal(path, GENESIS, "STORE_LOCKED");
});

test("N-41 what contradicts what was executed is a failure, and nothing is done behind it", {
  timeout: TIMEOUT_MS,
}, async () => {
  const other = { blockHash: digestOf("another block") };
  const faults: readonly (readonly [NodeErrorCode, (thread: ExecutorThread) => void])[] = [
    ["CHAIN_CONTRADICTED", (thread) => thread.execute({ ...at(2).block, ...other }, at(2).contents)],
    [
      "CHAIN_CONTRADICTED",
      (thread) => thread.execute({ ...at(4).block, parentBlockHash: digestOf("x") }, at(4).contents),
    ],
    ["CHAIN_CONTRADICTED", (thread) => thread.adopt(finalityOf(at(2), digestOf("another root")))],
    ["EXECUTOR_FAILED", (thread) => thread.execute(at(9).block, at(9).contents)],
    [
      "EXECUTOR_FAILED",
      (thread) =>
        thread.execute(
          at(4).block,
          at(4).contents.map((it) => it.slice(1)),
        ),
    ],
  ];
  for (const [code, fault] of faults) {
    const driver = await Driver.start({ path: join(temporaryDirectory(), "chain"), genesis: GENESIS });
    await driver.run(blocks.slice(0, 3));
    fault(driver.thread);
    driver.thread.execute(at(4).block, at(4).contents);
    expect(await driver.failed()).toMatchObject({ name: "NodeError", code });
    await expect(driver.thread.prove(keyOf("Ada"))).rejects.toMatchObject({ code });
    expect(await driver.thread.answer({ kind: "askBlock", height: Height.of(1) })).toEqual([]);
    await driver.thread.close();
    expect(driver.reports.length).toBe(3);
  }
});

test("N-41 L-18 a program stops by name at the height whose version it doesn't have, whenever it is started", async () => {
  const validator = { key: keyOf(validatorName(0)), participant: keyOf("Ada") };
  const genesis = genesisOf({ validators: [validator] });
  const maker = new Maker(genesis);
  const now = maker.nextTime;
  const action = { kind: "version.activate", version: 2, height: Height.of(4) } as const;
  const closesAt = addNanos(now, Nanos.of(HOUR));
  const opened = maker.block([maker.transaction("Ada", [{ kind: "proposal.open", action, closesAt }], now)]);
  const waited = maker.block([], { timersUntil: addNanos(now, Nanos.of(7n * DAY)) });
  const [last, next] = [maker.block([]), maker.block([])];
  const path = join(temporaryDirectory(), "chain");
  const driver = await Driver.start({ path, genesis });
  await driver.run([opened, waited, last]);
  driver.thread.execute(next.block, next.contents);
  const what = "height 4 needs version 2, and the newest one here is 1";
  expect(await driver.failed()).toMatchObject({ code: "PROGRAM_OUTDATED", what });
  await driver.thread.close();
  const again = await Driver.start({ path, genesis });
  expect(again.thread.height).toBe(3);
  again.thread.execute(next.block, next.contents);
  expect(await again.failed()).toMatchObject({ code: "PROGRAM_OUTDATED", what });
});

test("N-41 a disk that fails is told to the loop, and the thread still ends", async () => {
  const path = join(temporaryDirectory(), "chain");
  const driver = await Driver.start({ path, genesis: GENESIS });
  await driver.run(blocks.slice(0, 2));
  // The file that is open goes on taking writes; the next one can't be made.
  rmSync(path, { recursive: true });
  const sightings = Array.from({ length: 1_000 }, (_, i) => ({ txid: txidOf(`${i}`), timestamp: START }));
  for (let seq = 1; seq < 100; seq++) {
    driver.thread.archive(archivedOf(at(1), [batchOf(0, seq, sightings)]));
    driver.thread.whenDurable(() => undefined);
  }
  expect(await driver.failed()).toMatchObject({ name: "NodeError", code: "STORE_IO" });
  driver.thread.execute(at(3).block, at(3).contents);
  await driver.thread.close();
  expect(driver.reports.length).toBe(2);
});

test("N-41, T-7 a leaf of the newest state is proven, and that there is none", async () => {
  const driver = await Driver.start({ path: join(temporaryDirectory(), "chain"), genesis: GENESIS });
  const reports = await driver.run(blocks);
  const { thread } = driver;
  for (const name of ["Ada", "nobody"]) {
    const key = storeKey(keys, keyOf(name));
    const { height, stateRoot, value, proof } = await thread.prove(key);
    expect(height).toBe(HEIGHTS);
    expect(stateRoot).toEqual(reports.at(-1)?.stateRoot);
    expect(value).toEqual(thread.reader.leaf(key));
    const claim = verifyProof(nativeHasher, toStateRoot(stateRoot), { key, value }, proof);
    expect(isRejection(claim)).toBe(false);
  }
  await thread.close();
  await expect(thread.prove(storeKey(keys, keyOf("Ada")))).rejects.toMatchObject({ code: "EXECUTOR_FAILED" });
});

test("N-42 senders are accepted by the newest state, and verdicts last until it says otherwise", async () => {
  const driver = await Driver.start({ path: join(temporaryDirectory(), "chain"), genesis: GENESIS });
  const { thread } = driver;
  const maker = new Maker(GENESIS);
  const { key, grant, revoke } = sessionOf(maker);
  const run = async (...contents: readonly Uint8Array[]) => {
    const { sendersChanged } = await driver.runOne(maker.block(contents));
    return [thread.accepts(keyOf("Ada")), thread.accepts(key), sendersChanged];
  };
  expect(thread.accepts(keyOf("Ada"))).toBe(true);
  expect(thread.accepts(key)).toBe(false);
  // E-2, S-5: a validator's key says that it is ready, and brings evidence.
  expect(thread.accepts(must(thread.genesis.validators[0], "a validator"))).toBe(true);
  expect(await run(...maker.funding(maker.nextTime))).toEqual([true, false, false]);
  expect(await run(grant(maker.nextTime))).toEqual([true, true, true]);
  // What it may still spend is no matter of who it is.
  expect(await run(maker.transfer("session", "Ben", 10, maker.nextTime))).toEqual([true, true, false]);
  expect(await run(revoke(maker.nextTime, idOfSession(thread)))).toEqual([true, false, true]);
});

test("N-42 verdicts are forgotten before they fill the memory, and drawn again", () => {
  let reads = 0;
  const view = {
    get: () => {
      reads++;
      return undefined;
    },
  };
  const verdicts = new SenderVerdicts(view);
  const senderOf = (i: number) => new Uint8Array(32).map((_, place) => (i >> (8 * place)) & 255);
  for (let round = 0; round < 3; round++)
    for (let i = 0; i < 40_000; i++) expect(verdicts.accepts(senderOf(i))).toBe(false);
  expect(reads).toBe(240_000);
  expect(verdicts.accepts(senderOf(39_999))).toBe(false);
  expect(reads).toBe(240_000);
});

test("N-43 what the thread wrote can be read when it has ended, until the last reader is closed", async () => {
  const path = join(temporaryDirectory(), "chain");
  const first = await Driver.start({ path, genesis: GENESIS });
  await first.run(blocks);
  await first.thread.close();
  // What was in memory is in files now.
  const { thread } = await Driver.start({ path, genesis: GENESIS });
  const { reader } = thread;
  const heights: (Height | undefined)[] = [];
  const end = vi.spyOn(reader, "close").mockImplementationOnce(() => {
    for (const { block } of blocks) heights.push(reader.block(block.height)?.height);
    return reader.close();
  });
  await thread.close();
  expect(end).toHaveBeenCalledTimes(2);
  expect(heights).toEqual(blocks.map(({ block }) => block.height));
});
