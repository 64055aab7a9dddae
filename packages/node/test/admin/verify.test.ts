import { cpSync } from "node:fs";
import { join } from "node:path";
import { Height, must, toDigest } from "@touchmark/core";
import { headOf, ONLY_KEY } from "@touchmark/state";
import { expect, test } from "vitest";
import { type VerifySummary, verifyChain } from "../../src/admin/verify-chain.ts";
import { keyIn, recordIn, tables, writeIn } from "../../src/execution/tables.ts";
import type { LevelStore } from "../../src/storage/level-store.ts";
import { run } from "../config/run.ts";
import { processClock } from "../consensus/fakes.ts";
import { temporaryDirectory } from "../execution/threads.ts";
import { alter, signedHome } from "./signed-home.ts";

/** Much is opened and read here, whatever else the machine has to do. */
const TIMEOUT_MS = 300_000;
const OTHER = toDigest(new Uint8Array(32).fill(7));

function first(store: LevelStore, has: (height: Height) => boolean): Height {
  const { height } = must(headOf(store), "a head");
  const found = Array.from({ length: height }, (_, i) => Height.of(i + 1)).find(has);
  return must(found, "such a height");
}

function transactionsAt(store: LevelStore, height: Height): number {
  return recordIn(store, tables.blocks, height)?.transactions.length ?? 0;
}

/** Swaps two bytes of a record, so that it is as long as it was. */
function spoil(store: LevelStore, key: Uint8Array): void {
  const value = new Uint8Array(must(store.get(key), "a record"));
  value.set([(value.at(-1) ?? 0) ^ 1], value.length - 1);
  store.write([{ key, value }]);
}

const SPOILED: readonly [string, RegExp, (store: LevelStore) => Height][] = [
  [
    "a transaction's content",
    /the content of transaction 0/,
    (store) => {
      const height = first(store, (it) => transactionsAt(store, it) === 1);
      spoil(store, keyIn(tables.contents, { height, chunk: 0 }));
      return height;
    },
  ],
  [
    "a receipt",
    /receipt 0 differs/,
    (store) => {
      const height = first(store, (it) => transactionsAt(store, it) === 1);
      spoil(store, keyIn(tables.receipts, { height, chunk: 0 }));
      return height;
    },
  ],
  [
    "a state's root",
    /the state root is stored as 0707/,
    (store) => {
      const height = first(store, (it) => it > 1);
      const outcome = must(recordIn(store, tables.outcomes, height), "an outcome");
      store.write([writeIn(tables.outcomes, height, { ...outcome, stateRoot: OTHER })]);
      return height;
    },
  ],
  [
    "a certificate's signature",
    /isn't signed by its set/,
    (store) => {
      const height = first(store, (it) => recordIn(store, tables.finalities, it) !== undefined);
      const finality = must(recordIn(store, tables.finalities, height), "a certificate");
      const signers = finality.signers.map((it) => ({ ...it, signature: new Uint8Array(64) }));
      store.write([writeIn(tables.finalities, height, { ...finality, signers })]);
      return height;
    },
  ],
  [
    "a transaction's time",
    /the block's hash is stored as/,
    (store) => {
      const height = first(store, (it) => transactionsAt(store, it) > 0);
      const block = must(recordIn(store, tables.blocks, height), "a block");
      const transactions = block.transactions.map((it) => ({ ...it, time: block.horizon }));
      store.write([writeIn(tables.blocks, height, { ...block, transactions })]);
      return height;
    },
  ],
];

/** The last byte of a transaction is its signature's. */
function forged(transaction: Uint8Array): Uint8Array {
  return transaction.with(-1, (transaction.at(-1) ?? 0) ^ 1);
}

test("N-110 blocks that nobody has signed aren't taken for the chain, however well they are executed", {
  timeout: TIMEOUT_MS,
}, async () => {
  const { home } = await signedHome({}, () => [], 20);
  const last = Height.of(3);
  await alter(home, (store) => {
    for (let at = last + 1; at <= must(headOf(store), "a head").height; at++)
      store.write([{ key: keyIn(tables.finalities, Height.of(at)), value: undefined }]);
  });
  const { code, out } = await run("verify", "--home", home, "--json");
  expect(code).toBe(1);
  const { certifiedTo, difference } = JSON.parse(out) as VerifySummary;
  expect(certifiedTo).toBeLessThanOrEqual(last);
  expect(difference).toEqual({ height: certifiedTo + 1, what: expect.stringMatching(/no certificate/) });
});

test("N-110 what the whole set has let pass unsigned is found by whoever judges the senders too", {
  timeout: TIMEOUT_MS,
}, async () => {
  const { home } = await signedHome({}, (maker) => {
    const now = processClock.now();
    return [maker.transfer("Ada", "Ben", 1, now), forged(maker.transfer("Ben", "Ada", 1_000, now))];
  });
  const byCertificates = await run("verify", "--home", home, "--json");
  const { to, transactions } = JSON.parse(byCertificates.out) as VerifySummary;
  expect(byCertificates.code).toBe(0);
  const { code, out } = await run("verify", "--home", home, "--signatures", "--json");
  expect(code).toBe(1);
  const { difference, signatures } = JSON.parse(out) as VerifySummary;
  expect(signatures).toBe(transactions);
  expect(difference?.what).toMatch(/^transaction [01] isn't what its sender signed: BAD_SIGNATURE$/);
  expect(difference?.height).toBeGreaterThan(to - 3);
});

test("N-110 what validators signed is executed again and is the same, and whatever was altered is found at its height", {
  timeout: TIMEOUT_MS,
}, async () => {
  const { home, records } = await signedHome({ snapshotEvery: 4 });
  const told = await verifyChain({ home, snapshot: undefined, withSenders: false }, () => undefined);
  expect(told).toMatchObject({ from: 0, difference: undefined });
  expect(told.certificates).toBeGreaterThan(0);
  expect(told.transactions).toBeGreaterThanOrEqual(26);
  const all = await run("verify", "--home", home, "--signatures");
  expect(all).toMatchObject({
    code: 0,
    out: expect.stringMatching(/as they were signed.* signatures of senders/),
  });
  for (const [name, what, spoilIt] of SPOILED) {
    const copy = join(temporaryDirectory(), "home");
    cpSync(home, copy, { recursive: true });
    let height = Height.of(0);
    await alter(copy, (store) => {
      height = spoilIt(store);
    });
    const { code, out } = await run("verify", "--home", copy, "--json");
    expect([name, code], out).toEqual([name, 1]);
    const { difference } = JSON.parse(out) as typeof told;
    expect(difference, name).toEqual({ height, what: expect.stringMatching(what) });
  }
  // N-111: back to the log's oldest checkpoint, and no further; and never forward.
  const heights = records.flatMap((it) => (it.kind === "checkpoint" ? [it.checkpoint.finality.height] : []));
  const least = Math.min(...heights);
  expect(least).toBeGreaterThan(1);
  for (const to of [least - 1, 1_000_000]) {
    const { code, err } = await run("rollback", "--home", home, "--to", `${to}`);
    expect([code, err.split(":")[0]]).toEqual([3, "ROLLBACK_TOO_FAR"]);
  }
  expect(await run("rollback", "--home", home, "--to", `${least}`)).toMatchObject({ code: 0 });
  expect(JSON.parse((await run("verify", "--home", home, "--json")).out)).toMatchObject({ to: least });
  await alter(home, (store) => store.write([writeIn(tables.first, ONLY_KEY, Height.of(3))]));
  const { code, err } = await run("verify", "--home", home);
  expect([code, err.split(":")[0]]).toEqual([3, "STATE_NONE_TO_START"]);
  expect(await run("verify", "--home", temporaryDirectory())).toMatchObject({ code: 3 });
});
