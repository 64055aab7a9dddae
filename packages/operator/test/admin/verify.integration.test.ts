import { cpSync } from "node:fs";
import { join } from "node:path";
import { Height, must, Nanos, toDigest } from "@touchmark/core";
import { readRecord, recordWrite, tableKey, tables } from "@touchmark/node/execution/tables";
import type { LevelStore } from "@touchmark/node/storage/level-store";
import { balances, headOf, SINGLETON_KEY, type Write } from "@touchmark/state";
import { expect, test } from "vitest";
import { temporaryDirectory } from "../../../node/test/execution/threads.ts";
import type { VerifySummary } from "../../src/admin/verify.ts";
import { certifiedHome } from "../damage/certified-chain.ts";
import { run } from "../program/run.ts";
import { alterBlock, storedBlockAt } from "./altered-history.ts";
import { alter } from "./signed-home.ts";

const OTHER = toDigest(new Uint8Array(32).fill(7));

function firstHeightWhere(store: LevelStore, predicate: (height: Height) => boolean): Height {
  const { height } = must(headOf(store), "a head");
  const found = Array.from({ length: height }, (_, i) => Height.of(i + 1)).find(predicate);
  return must(found, "a matching height");
}

function transactionsAt(store: LevelStore, height: Height): number {
  return storedBlockAt(store, height).bodies.length;
}

const CORRUPTIONS: readonly [string, RegExp, (store: LevelStore) => Height | Promise<Height>][] = [
  [
    "a transaction body",
    /the body of transaction 0/,
    async (store) => {
      const height = firstHeightWhere(store, (it) => transactionsAt(store, it) === 1);
      await alterBlock(store, height, ({ bodies }) => ({ bodies: bodies.map(forged) }));
      return height;
    },
  ],
  [
    "a receipt",
    /receipt 0 differs/,
    async (store) => {
      const height = firstHeightWhere(store, (it) => transactionsAt(store, it) === 1);
      await alterBlock(store, height, ({ receipts }) => ({ receipts: receipts.map(forged) }));
      return height;
    },
  ],
  [
    "an event",
    /event 0 differs/,
    async (store) => {
      const height = firstHeightWhere(store, (it) => storedBlockAt(store, it).events.length > 0);
      await alterBlock(store, height, ({ events }) => ({ events: events.map(forged) }));
      return height;
    },
  ],
  [
    "a state root",
    /the state root is stored as 0707/,
    async (store) => {
      const height = firstHeightWhere(store, (it) => it > 1);
      await alterBlock(store, height, ({ outcome }) => ({ outcome: { ...outcome, stateRoot: OTHER } }));
      return height;
    },
  ],
  [
    "a certificate signature",
    /is not signed by the validator set/,
    (store) => {
      const height = firstHeightWhere(store, (it) => readRecord(store, tables.finalities, it) !== undefined);
      const finality = must(readRecord(store, tables.finalities, height), "a certificate");
      const signers = finality.signers.map((it) => ({ ...it, signature: new Uint8Array(64) }));
      store.write([recordWrite(tables.finalities, height, { ...finality, signers })]);
      return height;
    },
  ],
  [
    "a transaction timestamp",
    /the block hash is stored as/,
    async (store) => {
      const height = firstHeightWhere(store, (it) => transactionsAt(store, it) > 0);
      await alterBlock(store, height, ({ block }) => {
        return {
          block: {
            ...block,
            transactions: block.transactions.map((it) => ({ ...it, time: Nanos.of(it.time - 1n) })),
          },
        };
      });
      return height;
    },
  ],
];

/** A home with one payment in each block after the funding block. */
function homeWithPayments(count: number): Promise<string> {
  return certifiedHome(function* (builder) {
    for (let i = 0; i < count; i++) yield [builder.transfer("Ada", "Ben", 1, builder.nextTime)];
  });
}

/** Flips a bit in the signature, which is at the end of the transaction. */
function forged(transaction: Uint8Array): Uint8Array {
  return transaction.with(-1, (transaction.at(-1) ?? 0) ^ 1);
}

test("N-110 verify rejects correctly executed blocks that have no certificate", async () => {
  const home = await homeWithPayments(20);
  const last = Height.of(3);
  await alter(home, (store) => {
    for (let at = last + 1; at <= must(headOf(store), "a head").height; at++)
      store.write([{ key: tableKey(tables.finalities, Height.of(at)), value: undefined }]);
  });
  const { code, out } = await run("verify", "--home", home, "--json");
  expect(code).toBe(1);
  const { certifiedTo, difference } = JSON.parse(out) as VerifySummary;
  expect(certifiedTo).toBeLessThanOrEqual(last);
  expect(difference).toEqual({ height: certifiedTo + 1, detail: expect.stringMatching(/no certificate/) });
});

test.each<[string, (entry: Write) => Write]>([
  ["stray", ({ key, value }) => ({ key: Uint8Array.of(...key, 0), value })],
  ["missing", ({ key }) => ({ key, value: undefined })],
])("N-110 verify finds a %s state entry although the saved tree is intact", async (_, damage) => {
  const home = await homeWithPayments(1);
  await alter(home, (store) => {
    const [balance] = store.entries(balances.number);
    store.write([damage(must(balance, "a balance"))]);
  });
  const { code, err } = await run("verify", "--home", home);
  expect(code).not.toBe(0);
  expect(err).toMatch(/^STORE_CORRUPT.*STATE_DAMAGED/s);
});

test("N-110 --signatures finds a forged transaction that all validators certified", async () => {
  const home = await certifiedHome((builder) => {
    const now = builder.nextTime;
    return [[builder.transfer("Ada", "Ben", 1, now), forged(builder.transfer("Ben", "Ada", 1_000, now))]];
  });
  const byCertificates = await run("verify", "--home", home, "--json");
  const { to, transactions } = JSON.parse(byCertificates.out) as VerifySummary;
  expect(byCertificates.code).toBe(0);
  const { code, out } = await run("verify", "--home", home, "--signatures", "--json");
  expect(code).toBe(1);
  const { difference, signatures } = JSON.parse(out) as VerifySummary;
  expect(signatures).toBe(transactions);
  expect(difference?.detail).toMatch(/^transaction 1 has an invalid sender signature: BAD_SIGNATURE$/);
  expect(difference?.height).toBe(to);
});

test("N-110 verify accepts an honest chain and reports each kind of corruption at its height", async () => {
  const home = await homeWithPayments(4);
  const all = await run("verify", "--home", home, "--signatures");
  expect(all).toMatchObject({
    code: 0,
    out: expect.stringMatching(/match their certificates.* sender signatures/),
  });
  for (const [name, pattern, applyCorruption] of CORRUPTIONS) {
    const copy = join(temporaryDirectory(), "home");
    cpSync(home, copy, { recursive: true });
    let height = Height.of(0);
    await alter(copy, async (store) => {
      height = await applyCorruption(store);
    });
    const { code, out } = await run("verify", "--home", copy, "--json");
    expect([name, code], out).toEqual([name, 1]);
    const { difference } = JSON.parse(out) as VerifySummary;
    expect(difference, name).toEqual({ height, detail: expect.stringMatching(pattern) });
  }
  await alter(home, (store) => store.write([recordWrite(tables.first, SINGLETON_KEY, Height.of(3))]));
  const { code, err } = await run("verify", "--home", home);
  expect([code, err.split(":")[0]]).toEqual([3, "REPLAY_BASE_MISSING"]);
  expect(await run("verify", "--home", temporaryDirectory())).toMatchObject({ code: 3 });
});
