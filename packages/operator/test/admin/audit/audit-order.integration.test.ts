import { cpSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { addNanos, Duration, decode, Height, isRejection, must, toDigest, toJson } from "@touchmark/core";
import { readChainGenesis } from "@touchmark/node/execution/chain-genesis";
import { ChainReader } from "@touchmark/node/execution/chain-reader";
import { LaneHistory } from "@touchmark/node/execution/lane-history";
import { recordWrite, tables } from "@touchmark/node/execution/tables";
import { LevelStore } from "@touchmark/node/storage/level-store";
import { nodeLedger } from "@touchmark/services/ledger/node-ledger";
import { genesisSchema } from "@touchmark/state";
import { expect, test } from "vitest";
import { processClock } from "../../../../node/test/consensus/fakes.ts";
import { Driver, temporaryDirectory } from "../../../../node/test/execution/threads.ts";
import { hasAll, pay, startAll, submitToAll, until } from "../../../../node/test/execution/validators.ts";
import { genesisOf, history } from "../../../../services/test/test-chain.ts";
import { auditOrder } from "../../../src/admin/order-audit.ts";
import { run } from "../../program/run.ts";
import { alterBatches, alterBlock } from "../altered-history.ts";

const TIMEOUT_MS = 60_000;
const NANO = Duration.of(1n);

/** Runs four validators and returns the archived chain of one of them. */
async function archivedChain() {
  const { nodes: validators, builder, genesis } = await startAll({ ledger: nodeLedger });
  for (const transaction of builder.funding(processClock.now())) {
    const txids = submitToAll(validators, [transaction]);
    await until(() => validators.every((it) => hasAll(it, txids)));
  }
  await pay(validators, builder, 12);
  await pay(validators, builder, 12);
  const [validator] = validators;
  const { height } = must(validator, "a validator");
  await until(() => (validator?.finalities.has(height) ?? false) || (validator?.height ?? 0) > height);
  await new Promise<void>((resolve) => must(validator?.thread, "a thread").whenDurable(resolve));
  for (const it of validators) await it.stop();
  return { path: must(validator, "a validator").directory, genesis };
}

async function runAudit(path: string, genesis: Uint8Array, range: { from?: Height; to?: Height } = {}) {
  const found: [number, string][] = [];
  const { from = Height.of(1), to } = range;
  const summary = await auditOrder(
    { path, start: readChainGenesis(nodeLedger, genesis), from, to },
    (height, detail) => found.push([height, detail]),
  );
  expect(summary.mismatches).toBe(found.length);
  return { ...summary, found };
}

/** Returns the path of a modified copy of the chain database. */
async function alteredCopy(path: string, alter: (store: LevelStore) => unknown): Promise<string> {
  const copy = join(temporaryDirectory(), "chain");
  cpSync(path, copy, { recursive: true });
  const store = await LevelStore.open({ path: copy, sync: false });
  await alter(store);
  await store.close();
  return copy;
}

/** A minimal home directory around a chain database. */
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

/** Finds a height with transactions and a height with sightings. */
async function heightsOf(path: string) {
  const reader = await ChainReader.open(nodeLedger, path);
  let [withTransaction, withSighting] = [Height.of(0), Height.of(0)];
  const latest = must(await reader.latestArchived(), "a height");
  let transactions = 0;
  for (let at = 1; at <= latest; at++) {
    const height = Height.of(at);
    const inBlock = must(reader.block(height), "a block").transactions.length;
    transactions += inBlock;
    if (inBlock > 0) withTransaction = height;
    const { batches } = must(reader.archived(height), "an archived height");
    if (batches.some((it) => it.sightings.length > 0)) withSighting = height;
  }
  await reader.close();
  return { withTransaction, withSighting, latest: latest, transactions };
}

test("N-45 the audit accepts an honest chain and detects each kind of tampering", {
  timeout: TIMEOUT_MS,
}, async () => {
  const { path, genesis } = await archivedChain();
  const { withTransaction, withSighting, latest, transactions } = await heightsOf(path);
  expect(transactions).toBeGreaterThanOrEqual(20);
  expect(await runAudit(path, genesis)).toEqual({
    from: 1,
    to: latest,
    computed: latest,
    transactions,
    mismatches: 0,
    missingBodies: 0,
    found: [],
  });
  const part = await runAudit(path, genesis, { from: withTransaction, to: withTransaction });
  expect(part.found).toEqual([]);
  expect(part.transactions).toBeGreaterThan(0);

  expect(await run("audit", "order", "--home", homeWith(path, genesis))).toEqual({
    code: 0,
    out: `audit: heights 1 to ${latest}, ${transactions} transactions, 0 mismatches\n`,
    err: "",
  });

  const otherTime = await alteredCopy(path, (store) =>
    alterBlock(store, withTransaction, ({ block }) => {
      const { time, ...rest } = must(block.transactions[0], "a transaction");
      const altered = block.transactions.with(0, { ...rest, time: addNanos(time, NANO) });
      return { block: { ...block, transactions: altered } };
    }),
  );
  const timeAudit = await runAudit(otherTime, genesis);
  expect(timeAudit.computed).toBe(latest);
  expect(timeAudit.found).toEqual([[withTransaction, expect.stringContaining("time of transaction")]]);

  const result = await run("audit", "order", "--home", homeWith(otherTime, genesis), "--json");
  expect(result).toMatchObject({ code: 1, err: "" });
  const lines = result.out.trim().split("\n");
  expect(lines.map((it): unknown => JSON.parse(it))).toMatchObject([
    { height: withTransaction },
    { to: latest, mismatches: 1 },
  ]);

  const missingTransaction = await alteredCopy(path, (store) =>
    alterBlock(store, withTransaction, ({ block }) => {
      return { block: { ...block, transactions: block.transactions.slice(0, -1) } };
    }),
  );
  expect((await runAudit(missingTransaction, genesis)).found).toEqual([
    [withTransaction, expect.stringContaining("transactions are stored, but the lanes give")],
  ]);

  const otherTimestamp = await alteredCopy(path, (store) =>
    alterBatches(store, withSighting, (batches) => {
      const index = batches.findIndex((it) => it.sightings.length > 0);
      const batch = must(batches[index], "a batch with sightings");
      const sightings = batch.sightings.map((it) => ({ ...it, timestamp: addNanos(it.timestamp, NANO) }));
      return batches.with(index, { ...batch, sightings });
    }),
  );
  const timestampAudit = await runAudit(otherTimestamp, genesis);
  expect(timestampAudit.computed).toBe(withSighting - 1);
  expect(timestampAudit.found.map(([height]) => height)).toEqual([withSighting, withSighting]);
  expect(timestampAudit.found.map(([, detail]) => detail)).toEqual([
    expect.stringContaining("has an invalid signature"),
    expect.stringMatching(/does not extend batch|do not end at the cut's tip/),
  ]);

  const otherSigner = await alteredCopy(path, (store) => {
    const lanes = new LaneHistory(store);
    const certificate = must(lanes.archived(latest)?.finality, "a certificate");
    lanes.close();
    const stateRoot = new Uint8Array(certificate.stateRoot);
    stateRoot[0] = (stateRoot[0] ?? 0) ^ 1;
    const body = { ...certificate, stateRoot: toDigest(stateRoot) };
    store.write([recordWrite(tables.finalities, certificate.height, body)]);
  });
  const certificateAudit = await runAudit(otherSigner, genesis);
  expect(certificateAudit.found.map(([, detail]) => detail)).toContainEqual(
    expect.stringContaining("the certificate is not signed by the validator set"),
  );
  expect(certificateAudit.found.map(([, detail]) => detail)).toContainEqual(
    expect.stringContaining("stateRoot is"),
  );
});

test("N-45 the audit fails with CHAIN_NOT_ARCHIVED when heights are not archived", async () => {
  const path = join(temporaryDirectory(), "chain");
  const genesis = genesisOf();
  const driver = await Driver.start({ ledger: nodeLedger, path, genesis });
  await driver.run(history(genesis, 3));
  await driver.thread.close();
  await expect(runAudit(path, genesis)).rejects.toMatchObject({ code: "CHAIN_NOT_ARCHIVED" });
});

test("N-45 a missing home exits with 3 and invalid arguments with 2", async () => {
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
