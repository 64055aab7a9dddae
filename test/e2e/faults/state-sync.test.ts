import { execFileSync } from "node:child_process";
import { copyFileSync } from "node:fs";
import { join } from "node:path";
import { op } from "@touchmark/client";
import { LightClient, ProofBuilder, proveReceipt, trustGenesis } from "@touchmark/client/light";
import {
  Amount,
  addNanos,
  Duration,
  Height,
  MINUTE,
  must,
  Nanos,
  SECOND,
  type Signer,
  toTxid,
} from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import { envelopeSchema, type Op, PARAMETERS, registry, signTransaction } from "@touchmark/state";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { TestNetwork } from "../../support/network.ts";
import { makeUnit, passportAt, UNIT } from "../../support/network-unit.ts";
import { submitAfterStart } from "../../support/submit.ts";
import { withClockShift } from "./support/clock-shift.ts";
import { serveCorruptState } from "./support/corrupt-sync-peer.ts";
import { launchNetwork } from "./support/fault-network.ts";
import { nodeCommand } from "./support/node-command.ts";
import { TEST_PARAMS } from "./support/test-params.ts";

/** Y-1: a new node uses a snapshot that is more than `retainedHeights` ahead. */
const STATE_SYNC_HEIGHT = TEST_PARAMS.retainedHeights + 2 * TEST_PARAMS.snapshotEvery;
const SERVES_FOLLOWERS = ["--p2p-max-followers", "8"];
const NOT_ARCHIVE = ["--storage-archive", "false"];
/** The genesis sets the limit, and a vote sets the timeout. */
const SETTINGS = { blockTransactionsMax: 100, viewTimeout: Duration.of(3n * SECOND) };
const TWO_DAYS_MS = 2 * 86_400_000;

/** The tests in this file share one validator. The last two tests move its clock. */
let network: TestNetwork;
let madeAt: number;
/** The archive follower, which keeps running until the ledger secret is rotated. */
let archive: number;

beforeAll(async () => {
  network = await launchNetwork(
    {
      validators: 1,
      parameters: { parametersDelay: "1s", blockTransactionsMax: `${SETTINGS.blockTransactionsMax}` },
    },
    ...SERVES_FOLLOWERS,
  );
  const value = { kind: "duration", value: SETTINGS.viewTimeout } as const;
  await network.enact({ kind: "params.set", parameter: PARAMETERS.viewTimeout.number, value }, []);
  await makeUnit(network);
  madeAt = await network.heightOf(0);
  await network.until("the epoch after the vote", async () => {
    await network.pay(0);
    return (await network.api(0).status()).epoch === 1;
  });
  while ((await network.heightOf(0)) < STATE_SYNC_HEIGHT) await network.pay(0);
});

async function expectSettings(node: number): Promise<void> {
  await expect.poll(() => network.api(node).status()).toMatchObject({ epoch: 1, consensus: SETTINGS });
}

afterAll(() => TestNetwork.stopAll());

test("E-10 a vote changes the timeout of a running validator", () => expectSettings(0));

test("Y-1 a node without a validator link syncs from a follower, and bans a peer that sends corrupt chunks", async () => {
  // The honest peer must lack the first blocks. Otherwise block sync could finish before state sync starts.
  const honest = await network.addNode([0]);
  const file = join(network.directory, "first-snapshot");
  await nodeCommand("snapshot", "export", "--home", network.homeOf(0), "--to", file);
  await nodeCommand("snapshot", "import", "--home", network.homeOf(honest), "--snapshot", file);
  await network.startNodes([honest], ...SERVES_FOLLOWERS);

  // The honest peer needs new blocks, so that it takes a snapshot of its own.
  await network.pay(0);
  await network.expectAtHead([honest]);
  while ((await network.heightOf(honest)) <= STATE_SYNC_HEIGHT + TEST_PARAMS.snapshotEvery)
    await network.pay(honest);

  const corrupt = await network.addNode([]);
  onTestFinished(await serveCorruptState(network, corrupt));
  const node = await network.addNode([honest, corrupt]);

  // The honest peer waits, so that the corrupt one is connected when the download starts.
  network.signal(honest, "SIGSTOP");
  await network.startNodes([node], "--p2p-dial-validators", "false");
  await network.untilLogged(node, "peer up");
  network.signal(honest, "SIGCONT");

  await network.untilLogged(node, "state sync complete");
  expect(network.outputOf(node)).toMatch(/a peer sent an invalid snapshot chunk/);
  expect(network.outputOf(node)).toMatch(/"banned".*"CHUNK"/);

  await network.pay(0);
  await network.expectAtHead([honest, node]);
  await expect(network.api(node).block(Height.of(1))).rejects.toMatchObject({ code: "BLOCK_PRUNED" });
  await expectSettings(node);
  for (const it of [honest, node]) await network.kill(it);
});

test("Y-1 a new follower that keeps the history replays every block", async () => {
  archive = await network.addNode([0]);
  await network.startNodes([archive], "--storage-history", "true");
  await network.expectAtHead([archive]);
  await expectSettings(archive);
  expect(network.outputOf(archive)).not.toContain("starting state sync");
});

test("N-598 N-599 after the ledger secret is rotated, followers wait for it, and old and new proofs verify", async () => {
  const late = await network.addNode([0]);
  const [old, recent] = [network.payment(0, 1, 1), network.payment(0, 1, 2)];
  await network.pay(archive, old);
  const { digest } = JSON.parse(await nodeCommand("secret", "rotate", "--json", "--home", network.homeOf(0)));
  await network.kill(0, "SIGTERM");
  await network.startNodes([0], ...SERVES_FOLLOWERS);
  await network.until("the rotation", async () => {
    await network.pay(0);
    return network.historyOf(archive).includes("SECRET_OUTDATED");
  });
  expect(await network.exitCodeOf(archive)).toBe(3);
  const rotatedAt = await network.heightOf(0);
  while ((await network.heightOf(0)) < rotatedAt + 2 * TEST_PARAMS.snapshotEvery) await network.pay(0);
  network.start(late, ...NOT_ARCHIVE);
  await network.untilLogged(late, "touchmark node secret install");
  await network.kill(late, "SIGTERM");
  expect(network.historyOf(late)).not.toContain('"banned"');

  const file = join(network.homeOf(0), "config", "ledger.secret");
  await nodeCommand("secret", "install", file, "--home", network.homeOf(archive));
  const pipe = ["secret", "install", "-", "--home", network.homeOf(late)];
  // The writer is slow, like `age` when it asks for a passphrase.
  execFileSync("sh", ["-c", '(sleep 2; cat "$0") | "$@"', file, process.execPath, network.main, ...pipe]);
  await Promise.all([
    network.startNodes([archive], "--storage-history", "true"),
    network.startNodes([late], ...NOT_ARCHIVE),
  ]);
  await network.pay(0, recent);
  await network.expectAtHead([archive, late]);
  const doctor = await nodeCommand("doctor", "--verbose", "--home", network.homeOf(archive)).catch(String);
  expect(doctor).toContain(`The ledger secret ${digest} is in force`);
  const api = network.api(archive);
  const light = new LightClient(api, trustGenesis(network.genesis.json));
  for (const { txid } of [old, recent])
    expect(await proveReceipt(api, light, txid)).toMatchObject({ kind: "ok" });
  for (const node of [archive, late]) await network.kill(node, "SIGTERM");
  await nodeCommand("verify", "--home", network.homeOf(archive));
  expect(await nodeCommand("audit", "order", "--home", network.homeOf(archive))).toContain(" 0 mismatches");
});

/** A `TransactionBuilder` would keep the later time for all following tests in this process. */
function signInTwoDays(signer: Signer, ...ops: readonly Op[]) {
  const { chainId } = network.genesis;
  const at = Nanos.of(BigInt(Date.now() + TWO_DAYS_MS) * 1_000_000n);
  const unsigned = { chainId, for: undefined, at, validUntil: addNanos(at, MINUTE), ops };
  const bytes = signTransaction(envelopeSchema(registry), nativeHasher, signer, unsigned);
  return { ...unsigned, bytes, txid: toTxid(nativeHasher.sha256(bytes)) };
}

function paymentInTwoDays() {
  const to = network.genesis.idOf(network.party(1));
  return signInTwoDays(network.party(0), op("pay.transfer", { to, currency: "EUR", amount: Amount.of(1) }));
}

test("blocks older than storage.retention-days are pruned, and the rest verifies from an exported snapshot", async () => {
  const [home, snapshot] = [network.homeOf(0), join(network.directory, "snapshot")];
  await network.kill(0, "SIGTERM");
  network.startWith(0, withClockShift(TWO_DAYS_MS), "--storage-retention-days", "1");
  await network.healthy(0);
  const firstRecent = Height.of((await network.heightOf(0)) + 1);
  await network.until("the first block to be pruned", async () => {
    await network.api(0).submit(paymentInTwoDays(), { wait: "final" });
    return (await network.metric(0, /^touchmark_height\{stage="earliest"/)) > 1;
  });
  await expect(network.api(0).block(Height.of(1))).rejects.toMatchObject({ code: "BLOCK_PRUNED" });
  expect(await network.api(0).block(firstRecent)).toMatchObject({ height: firstRecent });
  await nodeCommand("snapshot", "export", "--home", home, "--to", snapshot);
  await network.kill(0, "SIGTERM");
  await nodeCommand("verify", "--home", home, "--snapshot", snapshot);
});

test("U-22 N-710 a passport verifies from the genesis after synced nodes have replaced the pruning validator", async () => {
  const start = async (node: number, ...flags: readonly string[]) => {
    const pruning = [...NOT_ARCHIVE, "--storage-retention-days", "1"];
    network.startWith(node, withClockShift(TWO_DAYS_MS), ...SERVES_FOLLOWERS, ...pruning, ...flags);
    await network.healthy(node);
  };
  const catchUp = async (node: number, peer: number) => {
    await network.api(peer).submit(paymentInTwoDays(), { wait: "final" });
    const height = await network.heightOf(peer);
    const isThere = async () => (await network.heightOf(node)) >= height;
    await network.until(`node ${node} to reach height ${height}`, isThere);
  };
  const syncFrom = async (peer: number, ...flags: readonly string[]) => {
    for (let i = 0; i <= TEST_PARAMS.snapshotEvery; i++)
      await submitAfterStart(network.api(peer), paymentInTwoDays(), { wait: "final" });
    const node = await network.addNode([peer]);
    const secretOf = (it: number) => join(network.homeOf(it), "config", "ledger.secret");
    copyFileSync(secretOf(peer), secretOf(node));
    await start(node, ...flags);
    await network.untilLogged(node, "state sync complete");
    await catchUp(node, peer);
    return node;
  };

  await start(0);
  const successor = await syncFrom(0, "--files-replicate", "always");
  const hasFiles = async () => (await network.metric(successor, /^touchmark_files_stored\b/)) === 2;
  await network.until("the design and its metadata", hasFiles);
  const earliest = () => network.metric(0, /^touchmark_height\{stage="earliest"/);
  await network.until("the unit's blocks to be pruned", async () => (await earliest()) > madeAt);
  const { product } = await passportAt(network, 0);
  expect(product).toMatchObject({ design: { metadata: { title: UNIT.title } }, gtin: { gtin: UNIT.gtin } });

  const signer = network.signerOf(successor);
  const proof = new ProofBuilder(network.genesis.chainId).validatorKey(signer, network.operatorOf(0));
  const rotate = op("validator.rotate", {
    key: network.signerOf(0).publicKey,
    newKey: signer.publicKey,
    proof,
  });
  await network
    .api(0)
    .submit(signInTwoDays(must(network.registrars[0], "the operator"), rotate), { wait: "final" });
  await network.until("the new set", async () => {
    // A payment can fail while node 0 leaves the set.
    await catchUp(successor, 0).catch(String);
    return (await network.api(successor).status()).isValidator;
  });
  await network.kill(0);

  const last = await syncFrom(successor, "--index-enabled", "true");
  for (const node of [successor, last])
    expect(await passportAt(network, node)).toMatchObject({ failure: undefined, product });
  // A serial number alone is found once the index has scanned the state.
  await expect
    .poll(() => passportAt(network, last, UNIT.serial), { timeout: 120_000 })
    .toMatchObject({ product });
});
