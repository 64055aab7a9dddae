import { rmSync } from "node:fs";
import { join } from "node:path";
import {
  addNanos,
  bytesToHex,
  DAY,
  Duration,
  Height,
  HOUR,
  type Id,
  isRejection,
  must,
  Nanos,
  SECOND,
  ZERO_DIGEST,
} from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import {
  keys,
  LEDGER_VERSION,
  MemoryStore,
  possessionDigest,
  StateStore,
  storeKey,
  toStateRoot,
  upgradeOf,
  verifyProof,
} from "@touchmark/engine";
import { expect, test, vi } from "vitest";
import { readChainGenesis } from "../../src/execution/chain-genesis.ts";
import { ExecutorThread } from "../../src/execution/executor-thread.ts";
import { SenderCache } from "../../src/execution/sender-cache.ts";
import type { NodeErrorCode } from "../../src/runtime/errors.ts";
import { ledger } from "../test-ledger.ts";
import {
  archivedOf,
  batchOf,
  ChainBuilder,
  digestOf,
  type FullBlock,
  finalityOf,
  genesisOf,
  history,
  keyOf,
  rootsInMemory,
  START,
  signerOf,
  txidOf,
  validatorName,
} from "./test-chain.ts";
import { Driver, proveOn, temporaryDirectory } from "./threads.ts";

const GENESIS = genesisOf();
const HEIGHTS = 12;
const blocks = [...history(GENESIS, HEIGHTS)];

function at(height: number): FullBlock {
  return must(blocks[height - 1], "a block");
}

async function expectStartError(path: string, genesis: Uint8Array, code: NodeErrorCode): Promise<void> {
  const error: unknown = await ExecutorThread.start(ledger, { path, genesis, sync: false }).catch(
    (it: unknown) => it,
  );
  expect(error).toMatchObject({ name: "NodeError", code });
}

/** A session key of Ada's that may transfer money. */
function sessionOf(builder: ChainBuilder) {
  const { publicKey: key, sign } = signerOf("session");
  const proof = sign(possessionDigest(builder.start.chain, "session", key, builder.idOf("Ada")));
  const limits = [{ currency: "EUR", left: 100 }];
  return {
    key,
    grant: (now: Nanos) => {
      const until = addNanos(now, Duration.of(HOUR));
      const op = {
        kind: "session.grant",
        read: undefined,
        key,
        ops: [520],
        objects: undefined,
        limits,
        until,
        proof,
      } as const;
      return builder.transaction("Ada", [op], now);
    },
    revoke: (now: Nanos, session: Id<"sess">) =>
      builder.transaction("Ada", [{ kind: "session.revoke", session }], now),
  };
}

function idOfSession({ reader }: ExecutorThread): Id<"sess"> {
  const record = reader.view.get(keys, keyOf("session"));
  return record?.kind === "session" ? record.id : expect.fail("the session does not exist");
}

test("N-41 T-7 blocks give the same roots as an in-memory engine, and entries are proven against the latest root", async () => {
  const driver = await Driver.start({ path: join(temporaryDirectory(), "chain"), genesis: GENESIS });
  const { genesis, chain, writes } = readChainGenesis(ledger, GENESIS);
  expect(driver.thread).toMatchObject({ height: 0, genesis, chainId: chain.chainId });
  const { head } = StateStore.create(ledger.catalog, chain, new MemoryStore(), writes);
  expect(genesis.stateRoot).toEqual(head.root);
  expect(driver.thread.reader.withSnapshot((it) => it.head)).toEqual(head);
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
  const { thread } = driver;
  for (const name of ["Ada", "nobody"]) {
    const key = storeKey(keys, keyOf(name));
    const { height, stateRoot, value, proof } = await proveOn(thread, key);
    expect(height).toBe(HEIGHTS);
    expect(stateRoot).toEqual(reports.at(-1)?.stateRoot);
    expect(value).toEqual(thread.reader.withSnapshot(({ entry }) => entry(key)));
    const claim = verifyProof(nativeHasher, toStateRoot(stateRoot), { key, value }, proof);
    expect(isRejection(claim)).toBe(false);
  }
  await thread.close();
  await expect(proveOn(thread, storeKey(keys, keyOf("Ada")))).rejects.toMatchObject({
    code: "EXECUTOR_FAILED",
  });
});

test("N-41 a repeated height returns its stored result without executing, also after a restart", async () => {
  const path = join(temporaryDirectory(), "chain");
  const first = await Driver.start({ path, genesis: GENESIS });
  const reports = await first.run(blocks.slice(0, 8));
  const [again] = await first.run([at(3)]);
  expect(again).toEqual({ ...reports[2], sendersChanged: false, writeMs: 0 });
  await first.thread.close();
  const second = await Driver.start({ path, genesis: GENESIS });
  expect([second.thread.height, second.thread.genesis]).toEqual([8, first.thread.genesis]);
  const later = await second.run(blocks.slice(4));
  expect(later.slice(0, 4)).toEqual(reports.slice(4));
  expect(later.map((it) => bytesToHex(it.stateRoot))).toEqual(rootsInMemory(GENESIS, blocks).slice(4));
  const sixth = must(reports[5], "a report");
  const nextReport = second.next();
  second.thread.adopt(finalityOf(at(6), sixth.stateRoot));
  expect(await nextReport).toEqual(sixth);
});

test("N-40 a database of another chain and an invalid genesis are rejected with their error codes", async () => {
  const path = join(temporaryDirectory(), "chain");
  const driver = await Driver.start({ path, genesis: GENESIS });
  await driver.run(blocks.slice(0, 2));
  await driver.thread.close();
  await expectStartError(path, genesisOf({ time: Nanos.of(5n * SECOND) }), "GENESIS_MISMATCH");
  await expectStartError(path, GENESIS.slice(1), "GENESIS_REFUSED");
  await expectStartError(
    path,
    GENESIS.map((byte, i) => (i === GENESIS.length - 1 ? byte ^ 1 : byte)),
    "GENESIS_REFUSED",
  );
  const again = await Driver.start({ path, genesis: GENESIS });
  expect(again.thread.height).toBe(2);
  await expectStartError(path, GENESIS, "STORE_LOCKED");
});

test("N-41 a block or certificate that contradicts the chain stops the executor", async () => {
  const other = { blockHash: digestOf("another block") };
  const faults: readonly (readonly [NodeErrorCode, (thread: ExecutorThread) => void])[] = [
    ["STATE_DIVERGED", (thread) => thread.execute({ ...at(2).block, ...other }, at(2).bodies)],
    [
      "STATE_DIVERGED",
      (thread) => thread.execute({ ...at(4).block, parentBlockHash: digestOf("x") }, at(4).bodies),
    ],
    ["STATE_DIVERGED", (thread) => thread.adopt(finalityOf(at(2), digestOf("another root")))],
    ["EXECUTOR_FAILED", (thread) => thread.execute(at(9).block, at(9).bodies)],
    [
      "EXECUTOR_FAILED",
      (thread) =>
        thread.execute(
          at(4).block,
          at(4).bodies.map((it) => it.slice(1)),
        ),
    ],
  ];
  for (const [code, fault] of faults) {
    const driver = await Driver.start({ path: join(temporaryDirectory(), "chain"), genesis: GENESIS });
    await driver.run(blocks.slice(0, 3));
    fault(driver.thread);
    driver.thread.execute(at(4).block, at(4).bodies);
    expect(await driver.failed()).toMatchObject({ name: "NodeError", code });
    await expect(proveOn(driver.thread, keyOf("Ada"))).rejects.toMatchObject({ code: "EXECUTOR_FAILED" });
    expect(await driver.thread.readArchive({ kind: "getBlock", height: Height.of(1) })).toEqual([]);
    await driver.thread.close();
    expect(driver.reports.length).toBe(3);
  }
});

test("N-41 L-18 the executor stops at a height whose version it does not support, also after a restart", async () => {
  const validator = { key: keyOf(validatorName(0)), participant: keyOf("Ada"), encryptionKey: undefined };
  const genesis = genesisOf({ validators: [validator] });
  const builder = new ChainBuilder(genesis);
  const now = builder.nextTime;
  const time = addNanos(now, Duration.of(8n * DAY));
  const action = {
    kind: "version.activate",
    version: LEDGER_VERSION + 1,
    time,
    waivesDelay: false,
    digest: ZERO_DIGEST,
  } as const;
  const closesAt = addNanos(now, Duration.of(HOUR));
  const opened = builder.block([
    builder.transaction("Ada", [{ kind: "proposal.open", action, closesAt }], now),
  ]);
  const waited = builder.block([], { timersUntil: addNanos(now, Duration.of(7n * DAY)) });
  const ready = {
    kind: "validator.setUpgradeReady",
    upgrade: upgradeOf(action),
    isReady: true,
    digest: action.digest,
  } as const;
  const last = builder.block([builder.transaction(validatorName(0), [ready], builder.nextTime)]);
  const next = builder.block([], { timersUntil: time });
  const path = join(temporaryDirectory(), "chain");
  const driver = await Driver.start({ path, genesis });
  await driver.run([opened, waited, last]);
  driver.thread.execute(next.block, next.bodies);
  const detail = `height 4 requires version ${action.version}, but this program runs version ${LEDGER_VERSION}`;
  expect(await driver.failed()).toMatchObject({ code: "UPGRADE_REQUIRED", detail });
  await driver.thread.close();
  const again = await Driver.start({ path, genesis });
  expect(again.thread.height).toBe(3);
  again.thread.execute(next.block, next.bodies);
  expect(await again.failed()).toMatchObject({ code: "UPGRADE_REQUIRED", detail });
});

test("N-41 a disk failure is reported, and the thread can still be closed", async () => {
  const path = join(temporaryDirectory(), "chain");
  const driver = await Driver.start({ path, genesis: GENESIS });
  await driver.run(blocks.slice(0, 2));
  // The open file still accepts writes, but LevelDB cannot create the next one.
  rmSync(path, { recursive: true });
  const sightings = Array.from({ length: 1_000 }, (_, i) => ({ txid: txidOf(`${i}`), timestamp: START }));
  for (let seq = 1; seq < 100; seq++) {
    driver.thread.archive(archivedOf(at(1), [batchOf(0, seq, sightings)]));
    driver.thread.whenDurable(() => undefined);
  }
  expect(await driver.failed()).toMatchObject({ name: "NodeError", code: "STORE_IO" });
  driver.thread.execute(at(3).block, at(3).bodies);
  await driver.thread.close();
  expect(driver.reports.length).toBe(2);
});

test("N-42 sender acceptance follows the latest state, and is cached until a relevant entry changes", async () => {
  const driver = await Driver.start({ path: join(temporaryDirectory(), "chain"), genesis: GENESIS });
  const { thread } = driver;
  const builder = new ChainBuilder(GENESIS);
  const { key, grant, revoke } = sessionOf(builder);
  const run = async (...bodies: readonly Uint8Array[]) => {
    const { sendersChanged } = await driver.runOne(builder.block(bodies));
    return [thread.accepts(keyOf("Ada")), thread.accepts(key), sendersChanged];
  };
  expect(thread.accepts(keyOf("Ada"))).toBe(true);
  expect(thread.accepts(key)).toBe(false);
  // E-2, S-5: validator keys submit readiness declarations and evidence.
  expect(thread.accepts(must(thread.genesis.validators[0], "a validator"))).toBe(true);
  expect(await run(...builder.funding(builder.nextTime))).toEqual([true, false, false]);
  expect(await run(grant(builder.nextTime))).toEqual([true, true, true]);
  // Spending from the session's limit does not change whether it is accepted.
  expect(await run(builder.transfer("session", "Ben", 10, builder.nextTime))).toEqual([true, true, false]);
  // L-55: the mempool reads the level to which the ledger has charged a budget.
  const { regular, reserve } = must(thread.allowanceOf(key), "the session's budgets");
  expect([...regular, reserve].map((it) => thread.budgetLevel(it) > 0n)).toEqual([true, true, false]);
  expect(await run(revoke(builder.nextTime, idOfSession(thread)))).toEqual([true, false, true]);
});

test("N-42 the sender cache is cleared at its size limit and refilled", () => {
  let reads = 0;
  const view = {
    get: () => {
      reads++;
      return undefined;
    },
  };
  const cache = new SenderCache(view);
  const senderOf = (i: number) => new Uint8Array(32).map((_, byteIndex) => (i >> (8 * byteIndex)) & 255);
  const senders = Array.from({ length: 140_000 }, (_, i) => senderOf(i));
  expect([...senders, ...senders].filter((it) => cache.allowanceOf(it) !== undefined)).toEqual([]);
  expect(reads).toBe(560_000);
  expect(cache.allowanceOf(senderOf(139_999))).toBeUndefined();
  expect(reads).toBe(560_000);
});

test("N-43 the database stays readable after the thread has exited, until the last reader closes", async () => {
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
