import { cpSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { addNanos, decode, Height, isRejection, must, Nanos, toDigest, toJson } from "@touchmark/core";
import { genesisSchema } from "@touchmark/state";
import { expect, test } from "vitest";
import { auditOrder } from "../../../src/admin/audit/audit-home.ts";
import { ChainReader } from "../../../src/execution/chain-reader.ts";
import { type RecordSource, recordIn, tables, writeIn } from "../../../src/execution/tables.ts";
import { LevelStore } from "../../../src/storage/level-store.ts";
import { run } from "../../config/run.ts";
import { processClock } from "../../consensus/fakes.ts";
import { giveAll, hasAll, pay, startAll, until } from "../../execution/seats.ts";
import { Driver, temporaryDirectory } from "../../execution/threads.ts";
import { genesisOf, history } from "../../execution/world.ts";

const TIMEOUT_MS = 60_000;
const NANO = Nanos.of(1n);

/** What four loops have agreed on, as one of them has archived it. */
async function chain() {
  const { seats, maker, genesis } = await startAll();
  for (const transaction of maker.funding(processClock.now())) {
    const txids = giveAll(seats, [transaction]);
    await until(() => seats.every((it) => hasAll(it, txids)));
  }
  await pay(seats, maker, 12);
  await pay(seats, maker, 12);
  const [seat] = seats;
  const { height } = must(seat, "a seat");
  await until(() => (seat?.finalities.has(height) ?? false) || (seat?.height ?? 0) > height);
  await new Promise<void>((resolve) => must(seat?.thread, "a thread").whenDurable(resolve));
  for (const it of seats) await it.stop();
  return { path: must(seat, "a seat").directory, genesis };
}

async function audited(path: string, genesis: Uint8Array, range: { from?: Height; to?: Height } = {}) {
  const found: [number, string][] = [];
  const { from = Height.of(1), to } = range;
  const summary = await auditOrder(
    { path, genesis, from, to },
    { mismatch: (height, what) => found.push([height, what]), progress: () => undefined },
  );
  expect(summary.mismatches).toBe(found.length);
  return { ...summary, found };
}

/** A copy of the chain database in which something is another. */
async function altered(
  path: string,
  alter: (store: LevelStore, source: RecordSource) => void,
): Promise<string> {
  const copy = join(temporaryDirectory(), "chain");
  cpSync(path, copy, { recursive: true });
  const store = await LevelStore.open({ path: copy, sync: false });
  alter(store, store);
  await store.close();
  return copy;
}

/** The home of a node with this chain database, as far as an audit looks at it. */
function homeWith(path: string, genesis: Uint8Array): string {
  const home = temporaryDirectory();
  const value = must(decodedGenesis(genesis), "a genesis");
  mkdirSync(join(home, "config"));
  writeFileSync(join(home, "config", "config.toml"), "");
  writeFileSync(join(home, "config", "genesis.json"), JSON.stringify(toJson(genesisSchema, value)));
  cpSync(path, join(home, "data", "chain"), { recursive: true });
  return home;
}

function decodedGenesis(bytes: Uint8Array) {
  const genesis = decode(genesisSchema, bytes);
  return isRejection(genesis) ? undefined : genesis;
}

/** A height with transactions, and one with sightings in its batches. */
async function heightsOf(path: string) {
  const reader = await ChainReader.open(path);
  let [withTransaction, withSighting] = [Height.of(0), Height.of(0)];
  const newest = must(await reader.newestArchived(), "a height");
  let transactions = 0;
  for (let at = 1; at <= newest; at++) {
    const height = Height.of(at);
    const inBlock = must(reader.block(height), "a block").transactions.length;
    transactions += inBlock;
    if (inBlock > 0) withTransaction = height;
    const { batches } = must(reader.archived(height), "an archived height");
    if (batches.some(({ batch }) => (batch?.sightings.length ?? 0) > 0)) withSighting = height;
  }
  await reader.close();
  return { withTransaction, withSighting, newest, transactions };
}

test("N-45 the order of a chain is computed again from the lanes, and what was altered is found", {
  timeout: TIMEOUT_MS,
}, async () => {
  const { path, genesis } = await chain();
  const { withTransaction, withSighting, newest, transactions } = await heightsOf(path);
  expect(transactions).toBeGreaterThanOrEqual(20);
  expect(await audited(path, genesis)).toEqual({
    from: 1,
    to: newest,
    computed: newest,
    transactions,
    mismatches: 0,
    unheld: 0,
    found: [],
  });
  const part = await audited(path, genesis, { from: withTransaction, to: withTransaction });
  expect(part.found).toEqual([]);
  expect(part.transactions).toBeGreaterThan(0);

  expect(await run("audit", "order", "--home", homeWith(path, genesis))).toEqual({
    code: 0,
    out: `audit: heights 1 to ${newest}, ${transactions} transactions, 0 mismatches\n`,
    err: "",
  });

  const otherTime = await altered(path, (store, source) => {
    const block = must(recordIn(source, tables.blocks, withTransaction), "a block");
    const [first, ...others] = block.transactions;
    const { time, ...rest } = must(first, "a transaction");
    const moved = { ...block, transactions: [{ ...rest, time: addNanos(time, NANO) }, ...others] };
    store.write([writeIn(tables.blocks, withTransaction, moved)]);
  });
  const ofTime = await audited(otherTime, genesis);
  expect(ofTime.computed).toBe(newest);
  expect(ofTime.found).toEqual([[withTransaction, expect.stringContaining("time of transaction")]]);

  const told = await run("audit", "order", "--home", homeWith(otherTime, genesis), "--json");
  expect(told).toMatchObject({ code: 1, err: "" });
  const lines = told.out.trim().split("\n");
  expect(lines.map((it): unknown => JSON.parse(it))).toMatchObject([
    { height: withTransaction },
    { to: newest, mismatches: 1 },
  ]);

  const leftOut = await altered(path, (store, source) => {
    const block = must(recordIn(source, tables.blocks, withTransaction), "a block");
    const fewer = { ...block, transactions: block.transactions.slice(0, -1) };
    store.write([writeIn(tables.blocks, withTransaction, fewer)]);
  });
  expect((await audited(leftOut, genesis)).found).toEqual([
    [withTransaction, expect.stringContaining("transactions are stored, by the lanes")],
  ]);

  const otherTimestamp = await altered(path, (store, source) => {
    const { batches } = must(recordIn(source, tables.archived, withSighting), "an archived height");
    const digest = must(
      batches.find((it) => (recordIn(source, tables.batches, it)?.sightings.length ?? 0) > 0),
      "a batch with sightings",
    );
    const batch = must(recordIn(source, tables.batches, digest), "a batch");
    const sightings = batch.sightings.map((it) => ({ ...it, timestamp: addNanos(it.timestamp, NANO) }));
    store.write([writeIn(tables.batches, digest, { ...batch, sightings })]);
  });
  const ofTimestamp = await audited(otherTimestamp, genesis);
  expect(ofTimestamp.computed).toBe(withSighting - 1);
  expect(ofTimestamp.found.map(([height]) => height)).toEqual([withSighting, withSighting]);
  expect(ofTimestamp.found.map(([, what]) => what)).toEqual([
    expect.stringContaining("isn't signed by it"),
    expect.stringContaining("isn't the one that its lane's owner made"),
  ]);

  const otherSigner = await altered(path, (store, source) => {
    const { finality } = must(recordIn(source, tables.archived, newest), "an archived height");
    const certificate = must(recordIn(source, tables.finalities, finality), "a certificate");
    const stateRoot = new Uint8Array(certificate.stateRoot);
    stateRoot[0] = (stateRoot[0] ?? 0) ^ 1;
    const body = { ...certificate, stateRoot: toDigest(stateRoot) };
    store.write([writeIn(tables.finalities, finality, body)]);
  });
  const ofCertificate = await audited(otherSigner, genesis);
  expect(ofCertificate.found.map(([, what]) => what)).toContainEqual(
    expect.stringContaining("the certificate isn't signed by its set"),
  );
  expect(ofCertificate.found.map(([, what]) => what)).toContainEqual(expect.stringContaining("stateRoot is"));
});

test("N-45 where nothing is archived, or not so much, the audit says so", async () => {
  const path = join(temporaryDirectory(), "chain");
  const genesis = genesisOf();
  const driver = await Driver.start({ path, genesis });
  await driver.run(history(genesis, 3));
  await driver.thread.close();
  await expect(audited(path, genesis)).rejects.toMatchObject({ code: "CHAIN_NOT_ARCHIVED" });
});

test("N-45 N-13 what can't be audited ends with the code of its cause", async () => {
  expect(await run("audit", "order", "--home", join(temporaryDirectory(), "none"))).toMatchObject({
    code: 3,
    out: "",
  });
  expect(await run("audit", "order", "--home", temporaryDirectory(), "--from", "0")).toMatchObject({
    code: 2,
    out: "",
  });
  expect(await run("audit", "order", "now")).toMatchObject({ code: 2, out: "" });
});
