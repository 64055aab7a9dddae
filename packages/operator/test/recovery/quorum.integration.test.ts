import { cpSync, readFileSync, renameSync, rmSync, symlinkSync } from "node:fs";
import { Committee, finalDigest } from "@touchmark/consensus";
import { addNanos, bytesToHex, DAY, Epoch, equalBytes, Height, must, SECOND } from "@touchmark/core";
import { generateKeyFile, homePaths, readForks } from "@touchmark/node/config/home";
import { readWalRecords } from "@touchmark/node/storage/wal/offline-wal";
import { openProposalKey, openProposals, validators } from "@touchmark/state";
import { afterAll, beforeAll, expect, test } from "vitest";
import { digestOf, keyOf, signerOf, validatorName } from "../../../node/test/execution/test-chain.ts";
import { temporaryDirectory } from "../../../node/test/execution/threads.ts";
import { rollback } from "../../src/admin/rollback.ts";
import { verifyChain } from "../../src/admin/verify.ts";
import { type Statement, statementDigest } from "../../src/recovery/shared-directory.ts";
import { StoppedNode } from "../../src/recovery/stopped-node.ts";
import { alter } from "../admin/signed-home.ts";
import { recordProgress } from "../program/progress.ts";
import { ALL, builder, Consortium, chain, HEIGHT } from "./consortium.ts";
import { PARAMS, txidKey } from "./home-network.ts";

const CORRECT = [0, 1, 2];
const FAULTY = 3;
const FOLLOWER = { key: undefined };
const WITHOUT_ABSENT = { withoutAbsent: true };

const directory = temporaryDirectory(afterAll);
let stopped: Consortium;
beforeAll(async () => {
  stopped = await Consortium.create(directory);
});

async function retired(nodes = ALL): Promise<Consortium> {
  const it = stopped.copy();
  await it.retire(nodes);
  return it;
}

/** The faulty operator signs another statement for the same new key. */
function restate(it: Consortium, changes: Partial<Statement> = {}): void {
  const signer = signerOf(`recovery ${FAULTY}`);
  const first = must(
    it.shared.statements.find(({ recoveryKey }) => equalBytes(recoveryKey, signer.publicKey)),
    "a statement",
  );
  it.wait(SECOND);
  const body = { ...first, at: it.now, ...changes };
  it.shared.addStatement({ ...body, signature: signer.sign(statementDigest(chain, body)) });
}

/** The homes of `later` have one more final payment than the homes of `it`. */
async function withHiddenPayment() {
  const [it, later] = [stopped.copy(), stopped.copy()];
  const payment = later.payment();
  await later.pay(ALL, payment);
  it.now = later.now;
  const reveal = () => later.quorum(FAULTY, { ...FOLLOWER, directory: it.shared.path });
  return { it, later, payment, reveal };
}

test("K-5 a home refuses another operator's recovery key, before and after it has retired its own key", async () => {
  const it = await retired([0]);
  for (const node of [0, 2])
    await expect(it.quorum(1, { home: it.home(node) })).rejects.toThrow("this home belongs to");
});

test("T-17 a recovery does not use an entry that differs from the state root", async () => {
  const it = stopped.copy();
  await alter(it.home(0), (store) => {
    store.write([...store.entries(validators.number)].map(({ key }) => ({ key, value: undefined })));
  });
  await expect(it.quorum(0)).rejects.toMatchObject({ code: "STORE_CORRUPT" });
});

test("N-732 a node that has lost its WAL supplies its latest blocks, and does not load a long chain", async () => {
  const it = stopped.copy();
  rmSync(it.path("home-0/data/wal"), { recursive: true });
  const params = { retainedHeights: 1 };
  await it.quorum(0, { ...FOLLOWER, params });
  const heights = it.shared.data.records.flatMap((record) =>
    record.kind === "cut" ? record.cut.height : [],
  );
  expect(heights).toEqual([2, 3, 4, HEIGHT]);
  await expect(it.quorum(0, { params })).rejects.toThrow("no WAL checkpoint");
});

test("N-732 --from-genesis recovers a chain without any WAL, and keeps only the heights after the last checkpoint", async () => {
  const it = stopped.copy();
  await it.run(ALL, (network) => {
    for (let height = HEIGHT; height < 10; height++) expect(network.submit([it.payment()])).toBe(true);
  });
  for (const node of ALL) rmSync(homePaths(it.home(node)).wal, { recursive: true });
  const flags = { ...WITHOUT_ABSENT, params: { ...PARAMS, retainedHeights: 1 }, fromGenesis: true };
  const progress = recordProgress();
  await it.each(CORRECT, { ...flags, retire: () => undefined });
  expect(progress).toContain("Executing blocks: 1 of 10 (10%)");
  it.wait(PARAMS.ttl);
  await it.finish(CORRECT, flags);
  const records = await readWalRecords(homePaths(it.home(0)).wal, chain);
  expect(records.flatMap((record) => (record.kind === "cut" ? record.cut.height : []))).toEqual([10, 11]);
  await it.pay(CORRECT);
});

test("K-5 a payment with a forged signature in the shared directory is not executed after the recovery", async () => {
  const it = await retired();
  const forged = builder.transfer("Ada", "Cy", 999, it.now).fill(0, -32);
  it.shared.addData({ records: [], bodies: [forged] });
  symlinkSync("/dev/zero", it.path("shared/data-endless.bin"));
  await it.finish(ALL);
  expect(await it.pay(ALL)).not.toContain(txidKey(forged));
});

test("K-5 a payment that one survivor holds is recovered, although its files are deleted", async () => {
  const it = stopped.copy();
  const [old, payment] = [await it.backup(0), it.payment()];
  await it.run(ALL, (network) => {
    network.drops = ({ kind }) => kind === "final";
    network.submit([payment]);
  });
  for (const node of [1, 2, 3]) await it.rebuild(node, old);
  await it.retire([1, 2, 3, 0]);
  const { statements } = it.shared;
  it.clearShared();
  for (const statement of statements) it.shared.addStatement(statement);
  expect(await it.each([1], WITHOUT_ABSENT)).toEqual(["data"]);
  await it.finish(ALL);
  expect(await it.pay([1, 2, 3])).toContain(txidKey(payment));
});

test("K-5 an operator that claims a higher block without a certificate is named, and can be excluded", async () => {
  const it = await retired();
  restate(it, { height: Height.of(99) });
  expect((await it.quorum(0)).toText()).toMatch(/Reg .* has signed 2 statements.*Reg .* claims height 99/s);
  expect(it.shared.ballots).toEqual([]);
  await it.finish(CORRECT, { ...WITHOUT_ABSENT, excluded: [bytesToHex(keyOf(validatorName(FAULTY)))] });
  expect((await it.quorum(FAULTY)).risks.join()).toContain("does not name this home's key");
});

test("K-4 new statements split a round, but neither they nor deleted files stop a locked manifest", async () => {
  const it = await retired();
  await it.quorum(0);
  restate(it);
  // A lost record of votes must not let the operator prevote twice.
  rmSync(it.path("key-0.votes"));
  await it.each([0, 1]);
  expect((await it.quorum(2)).next.join()).toContain("--round 2");
  expect(it.shared.ballots).toHaveLength(CORRECT.length);
  await it.each(CORRECT, { round: 2 });
  restate(it, { height: Height.of(99) });
  await it.quorum(0);
  it.clearShared();
  await it.finish(CORRECT);
});

test("K-4 a block that is revealed after a lock is recovered if a quorum is not locked", async () => {
  const { it, payment, reveal } = await withHiddenPayment();
  await it.retire(ALL);
  await it.each([1, 2, 0]);
  await reveal();
  await it.finish([1, 2, 3, 0], { round: 2 });
  expect(await it.pay(CORRECT)).toContain(txidKey(payment));
});

test("K-4 locked operators sign no second manifest, and the first needs --accept-loss if it omits a block", async () => {
  const { it, payment, reveal } = await withHiddenPayment();
  await it.retire(ALL);
  await it.each([FAULTY, 0, 1, 0]);
  await reveal();
  expect(await it.each([FAULTY, 2, 0, 1], { round: 2 })).toEqual(["votes", "votes", "data", "data"]);
  const flags = { round: 3, acceptsLoss: true };
  await rollback({ home: it.home(2), to: Height.of(HEIGHT), snapshot: undefined });
  await expect(it.quorum(2, flags)).rejects.toThrow("omits blocks");
  await it.importBackup(2, await it.backup(0));
  await it.finish(CORRECT, flags);
  const precommits = it.shared.ballots.filter(({ phase }) => phase === "precommit");
  expect(new Set(precommits.map(({ body }) => bytesToHex(body.digest))).size).toBe(1);
  // The directory still has the certificate of the omitted block.
  expect(await it.each([0])).toEqual(["complete"]);
  expect(await it.pay(CORRECT)).not.toContain(txidKey(payment));
  await expect(reveal()).rejects.toThrow("omits blocks");
});

test("K-2 an expired transaction is not revived, even by validators that backdate their timestamps", async () => {
  const it = stopped.copy();
  const [before, expired] = [it.now, it.payment()];
  expect(await it.each(ALL, { retire: () => undefined })).toContain("expiry");
  await it.retire([]);
  await it.finish(CORRECT);
  const after = it.now;
  it.now = before;
  await it.run(CORRECT, (network) => expect(network.submit([expired])).toBe(false));
  it.now = after;
  expect(await it.pay(CORRECT)).not.toContain(txidKey(expired));
});

test("K-5 with --without-absent, the absent operator keeps its key and validates again", async () => {
  const it = await retired(CORRECT);
  expect(await it.each([0])).toEqual(["statements"]);
  await it.finish(CORRECT, WITHOUT_ABSENT);
  const readKey = () => readFileSync(homePaths(it.home(3)).validatorKey, "utf8");
  const key = readKey();
  expect(await it.each([3], { retire: () => undefined })).toEqual(["complete"]);
  expect(readKey()).toBe(key);
  expect((await readWalRecords(homePaths(it.home(3)).wal, chain)).map(({ kind }) => kind)).toContain("sent");
  // An operator without a recovery key can do the same.
  cpSync(stopped.home(3), it.home(4), { recursive: true });
  expect(await it.each([3], { ...FOLLOWER, home: it.home(4) })).toEqual(["complete"]);
  await it.pay([1, 2, 4]);
});

test("K-2 nodes that start from old disks complete no quorum of the recovered chain", async () => {
  const it = await retired();
  await it.finish(CORRECT);
  for (const node of [2, 3]) cpSync(stopped.home(node), it.home(node + 2), { recursive: true });
  await it.run([0, 1, 4, 5], (network) => expect(network.submit([it.payment()])).toBe(false));
});

test("K-5 a manifest that is supplied as data is installed like any other", async () => {
  const it = await retired();
  await it.finish(CORRECT);
  const records = await readWalRecords(homePaths(it.home(0)).wal, chain);
  it.shared.addData({ records: records.filter((record) => record.kind !== "checkpoint"), bodies: [] });
  expect((await it.quorum(3)).done.join()).toContain("Installed the manifest");
});

test("K-5 the command continues after a crash while it replaces the key, votes or replaces the WAL", async () => {
  const it = stopped.copy();
  const { validatorKey, wal, recovery } = homePaths(it.home(0));
  rmSync(validatorKey);
  await generateKeyFile(validatorKey, undefined);
  await it.retire(ALL);
  await it.quorum(0);
  const { statements } = it.shared;
  it.clearShared();
  rmSync(recovery, { recursive: true });
  for (const statement of statements) it.shared.addStatement(statement);
  expect((await it.each([0, 1, 2, 0, 1])).at(-1)).toBe("complete");
  renameSync(wal, `${wal}.old`);
  await it.finish([0, 2]);
  await it.pay(CORRECT);
});

test("K-3 a second recovery needs no block after the first, and ignores the first one's replayed files", async () => {
  const it = await retired();
  // The faulty operator's key is needed for the next quorum, because operator 0 was excluded.
  await it.finish(ALL, { ...WITHOUT_ABSENT, excluded: [bytesToHex(keyOf(validatorName(0)))] });
  renameSync(it.path("shared"), it.path("first"));
  await it.retire(CORRECT);
  cpSync(it.path("first"), it.path("shared"), { recursive: true });
  expect((await it.quorum(1)).known.join()).toMatch(/Epoch 1 .*Missing: Reg/);
  await it.finish(CORRECT, WITHOUT_ABSENT);
  await it.pay(CORRECT);
  const options = { home: it.home(0), snapshot: undefined, checkSignatures: false };
  expect(await verifyChain(options)).toMatchObject({ difference: undefined });
});

/** Signs another block of this height with all keys of the first validator set. */
function shareForgedCertificate(it: Consortium, epoch: Epoch, height: number): void {
  const committee = new Committee(epoch, builder.start.genesis.validators);
  const digest = digestOf("forged");
  const body = {
    epoch,
    height: Height.of(height),
    digest,
    blockHash: digest,
    stateRoot: digest,
    validatorsSince: Epoch.min,
    nextValidatorsHash: undefined,
    liveHash: undefined,
  };
  const keys = ALL.map((node) => signerOf(validatorName(node)));
  const signers = committee.indexes.map((validator) => {
    const key = keys.find(({ publicKey }) => equalBytes(publicKey, committee.keyOf(validator)));
    return { validator, signature: must(key, "a validator's key").sign(finalDigest(chain, body)) };
  });
  it.shared.addData({ records: [{ kind: "finality", finality: { ...body, signers } }], bodies: [] });
}

test("K-5 M-5 the keys that one recovery has retired cannot block the next", async () => {
  const it = await retired();
  await it.finish(ALL);
  it.clearShared();
  shareForgedCertificate(it, Epoch.min, HEIGHT - 1);
  await it.retire(ALL);
  await it.finish(CORRECT);
  expect(new Set(it.shared.ballots.map(({ body }) => body.epoch))).toEqual(new Set([1]));
});

test("K-5 M-5 neither the certificates nor the votes of a former set keep a replay in its epoch", async () => {
  const it = stopped.copy();
  const withNode = async <T>(use: (node: StoppedNode) => T) => {
    const node = await StoppedNode.open(homePaths(it.home(0)), false, { params: PARAMS });
    try {
      return use(node);
    } finally {
      await node.close();
    }
  };
  const action = { kind: "validator.remove", participant: builder.idOf("Cy") } as const;
  const closesAt = addNanos(it.now, DAY);
  await it.pay(ALL, builder.transaction("Reg", [{ kind: "proposal.open", action, closesAt }], it.now));
  const proposal = await withNode(({ view }) =>
    must(view.get(openProposals, openProposalKey(action))?.[0], "the proposal"),
  );
  const votes = ["Ada", "Ben"].map((by) =>
    builder.transaction(by, [{ kind: "proposal.vote", proposal, approves: true }], it.now),
  );
  await it.run(ALL, (network) => expect(network.submit(votes)).toBe(true));
  // E-1: epoch 1 ends within this many blocks. The removed validator takes no part in the next epoch.
  for (let i = 0; i < PARAMS.window; i++) await it.pay([0, 1, 3]);
  const target = { height: Height.of(1), parent: digestOf("forged") };
  const none = { records: [], bodies: [] };
  expect(await withNode((node) => node.replay(none, none, () => target).committee.n)).toBe(3);
  shareForgedCertificate(it, Epoch.of(1), await withNode(({ height }) => height));
  expect((await it.quorum(0)).known.join()).toContain("Epoch 2 has 3 validators");
});

test("K-5 operators first certify an epoch's last block if its finality certificate is lost", async () => {
  const it = stopped.copy();
  await it.run(ALL, (network) => {
    for (const drops of [undefined, "final"] as const) {
      network.drops = ({ kind }) => kind === drops;
      network.submit([it.payment()]);
    }
  });
  await it.retire(ALL);
  await it.finish(CORRECT);
  expect(new Set(it.shared.ballots.map(({ body }) => body.epoch))).toEqual(new Set([0, 1]));
  await it.pay(CORRECT);
});

test("K-6 a fork needs --without-absent and the vote of each operator in it, and removes the others", async () => {
  const it = await retired([0, 1]);
  const flags = { ...WITHOUT_ABSENT, isFork: true };
  expect(await it.each([0], WITHOUT_ABSENT)).toEqual(["statements"]);
  expect(await it.each([0], { isFork: true })).toEqual(["statements"]);
  it.clearShared();
  expect(await it.each([0, 0], flags)).toEqual(["votes", "votes"]);
  await it.finish([1, 0], flags);
  expect(await it.each([2], flags)).toEqual(["retire"]);
  expect(await it.each([2], { ...flags, ...FOLLOWER })).toEqual(["complete"]);
  expect([0, 2].map((node) => readForks(homePaths(it.home(node))).length)).toEqual([1, 0]);
  await it.pay([0, 1]);
});
