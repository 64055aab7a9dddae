import { execFileSync } from "node:child_process";
import { hash } from "node:crypto";
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { newEncryptionKeyPair, recipientToText } from "@touchmark/client/files";
import { addEncryptionKey, readEncryptionKeys, writeKeyFile } from "@touchmark/client/native";
import {
  type Checkpoint,
  type FinalBody,
  finalDigest,
  isValidatorIndex,
  manifestDigest,
  SET_CHANGES_PER_MESSAGE,
  validatorsHash,
} from "@touchmark/consensus";
import { byteAt, Epoch, equalBytes, Height, must, secretKeyFromSeed } from "@touchmark/core";
import { homePaths } from "@touchmark/node/config/home";
import { BlockExecutor } from "@touchmark/node/execution/block-executor";
import { readChainGenesis } from "@touchmark/node/execution/chain-genesis";
import { recordWrite, tables } from "@touchmark/node/execution/tables";
import { readWalRecords } from "@touchmark/node/storage/wal/offline-wal";
import { nodeLedger } from "@touchmark/services/ledger/node-ledger";
import { SINGLETON_KEY } from "@touchmark/state";
import { expect, test } from "vitest";
import { Driver, onFileFinished, temporaryDirectory } from "../../../node/test/execution/threads.ts";
import { contentOf, randomFile, storedPath } from "../../../services/test/files/fixtures.ts";
import { genesisOf, history, signerOf, validatorName } from "../../../services/test/test-chain.ts";
import { requireSpace, stageBackup } from "../../src/admin/backup.ts";
import { readStoppedChain } from "../../src/admin/databases.ts";
import { readLastBackup } from "../../src/admin/last-backup.ts";
import { exportSnapshot, importSnapshot, SnapshotFile, writeSnapshotFile } from "../../src/admin/snapshot.ts";
import { verifyChain } from "../../src/admin/verify.ts";
import { repairChain } from "../../src/repair/repair.ts";
import { run } from "../program/run.ts";
import { alter, emptyHome, homeWith, type SignedHome, SNAPSHOT_EVERY, signedHome } from "./signed-home.ts";

const PLAIN = "--insecure-plain-keys";

const onFinished = onFileFinished();
let original: Promise<SignedHome> | undefined;

/** The validators run once, and each test gets a copy of the home. */
async function copyOfSignedHome(): Promise<SignedHome> {
  original ??= signedHome(temporaryDirectory(onFinished));
  const { home: source, ...rest } = await original;
  const home = join(temporaryDirectory(), "home");
  cpSync(source, home, { recursive: true });
  return { home, ...rest };
}

/** The flags that write a backup for a new recipient, and that read it. */
async function newRecipient() {
  const identity = join(temporaryDirectory(), "identity.txt");
  const { publicKey } = await addEncryptionKey(identity);
  return {
    identity,
    write: ["--recipient", recipientToText(publicKey)],
    read: (backup: string) => [
      "--identity",
      identity,
      "--sha256",
      hash("sha256", readFileSync(backup)),
      PLAIN,
    ],
  };
}

function namesIn(backup: string, identity: string): readonly string[] {
  const input = execFileSync("age", ["--decrypt", "--identity", identity, backup], { maxBuffer: 1e9 });
  return execFileSync("tar", ["-t"], { input, encoding: "utf8" }).trim().split("\n");
}

test("a backup taken during execution is consistent, and execution can continue from it", async () => {
  const genesis = genesisOf();
  const home = await homeWith(genesis, temporaryDirectory());
  const blocks = [...history(genesis, 120, 10)];
  const driver = await Driver.start({ ledger: nodeLedger, path: homePaths(home).chain, genesis });
  await driver.run(blocks.slice(0, 20));
  // The admin server does the same before it starts a backup.
  await driver.thread.flush();
  const to = join(temporaryDirectory(), "backup");
  const [{ height }, reports] = await Promise.all([stageBackup(home, to), driver.run(blocks.slice(20))]);
  expect(height).toBeGreaterThanOrEqual(20);
  const { stateRoot } = must(reports.at(-1), "a report");
  const copy = await BlockExecutor.open(nodeLedger, { path: homePaths(to).chain, genesis, sync: false });
  expect(copy.store.height).toBe(height);
  for (const { block, bodies } of blocks.slice(height)) copy.execute(block, bodies);
  expect(copy.store.state.head).toEqual({ height: 120, root: stateRoot });
  await copy.store.close();
});

test("a backup does not start without enough free disk space", () => {
  const home = temporaryDirectory();
  expect(() => requireSpace(home, 2 ** 60)).toThrow(/Not enough disk space/);
});

test("a backup or export to a directory that cannot be created fails instead of hanging", async () => {
  const { home } = await copyOfSignedHome();
  // In /proc, mkdir reports a missing parent although the parent exists.
  for (const to of ["/proc/x/y", join(homePaths(home).config, "below-a-file")]) {
    const { code, err } = await run("backup", "--home", home, "--to", to, ...(await newRecipient()).write);
    expect([code, err]).toEqual([3, expect.stringContaining("DESTINATION_UNWRITABLE: Cannot create")]);
    const exported = exportSnapshot(home, to, () => Promise.resolve({ kind: "unknown" }));
    await expect(exported).rejects.toMatchObject({ code: "DESTINATION_UNWRITABLE" });
  }
});

test("N-113 a snapshot file proves more validator set changes than a peer can, and its import stores them all", async () => {
  const { genesis, snapshot } = await copyOfSignedHome();
  const start = readChainGenesis(nodeLedger, genesis);
  const {
    chain,
    genesis: { validators },
  } = start;
  const keys = validators.map((_, i) => signerOf(validatorName(i)));
  const certify = (signed: FinalBody) => {
    const signers = [0, 1, 2].filter(isValidatorIndex).map((validator) => {
      const key = keys.find((it) => equalBytes(it.publicKey, must(validators[validator], "a key")));
      return { validator, signature: must(key, "a signer").sign(finalDigest(chain, signed)) };
    });
    return { ...signed, signers };
  };
  const state = SnapshotFile.open(start, snapshot.file);
  const { height, digest, blockHash, stateRoot } = state.finality;
  const body = { height, digest, blockHash, stateRoot, liveHash: undefined, nextValidatorsHash: undefined };
  // The last validator leaves and returns in turn.
  const changes = Array.from({ length: 2 * SET_CHANGES_PER_MESSAGE }, (_, i) => {
    const [epoch, next] = [Epoch.of(i), validators.slice(0, 3 + (i % 2))];
    const end = {
      epoch,
      height: Height.of(height + 1 + i),
      validatorsSince: epoch,
      nextValidatorsHash: validatorsHash(chain, epoch, next),
    };
    return { finality: certify({ ...body, ...end }), validators: next };
  });
  const manifest = { ...state.checkpoint.manifest, epoch: Epoch.of(changes.length) };
  const finality = certify({
    ...body,
    epoch: manifest.epoch,
    validatorsSince: manifest.epoch,
    liveHash: manifestDigest(chain, manifest),
  });
  const [home, file] = [emptyHome(genesis), join(temporaryDirectory(), "snapshot")];
  const checkpoint = { ...state.checkpoint, manifest, finality };
  await expect(
    writeSnapshotFile(start, file, { checkpoint, changes: changes.slice(2), state }),
  ).rejects.toThrow("SET_CHANGE_MISSING");
  await writeSnapshotFile(start, file, { checkpoint, changes, state });
  state.close();
  await importSnapshot(home, file);
  expect(await readWalRecords(homePaths(home).wal, chain)).toHaveLength(1);
  const reader = await readStoppedChain(homePaths(home).chain);
  expect(await reader.setChanges(Epoch.min, changes.length).finally(() => reader.close())).toHaveLength(
    changes.length,
  );
});

test("N-189 a backup restores the stored files and the block list, but no partial files", async () => {
  const { home } = await copyOfSignedHome();
  const { files, blockedFiles } = homePaths(home);
  const bytes = randomFile(10);
  const pathIn = (it: string) => storedPath({ directory: homePaths(it).files }, contentOf(bytes));
  for (const path of [pathIn(home), join(files, "partial", "upload")]) {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, bytes);
  }
  writeFileSync(blockedFiles, "ab".repeat(32));
  const [backup, restored] = [join(temporaryDirectory(), "backup"), join(temporaryDirectory(), "restored")];
  const { identity, write, read } = await newRecipient();
  await run("backup", "--home", home, "--to", backup, ...write);
  const restore = ["restore", "--home", restored, "--backup", backup];
  // N-596: the file could come from anyone who knows the public key.
  expect((await run(...restore, "--identity", identity, PLAIN)).err).toContain("--identity needs --sha256");
  expect(await run(...restore, ...read(backup))).toMatchObject({ code: 0 });
  expect(readdirSync(homePaths(restored).files)).toEqual(["store"]);
  expect([...readFileSync(pathIn(restored))]).toEqual([...bytes]);
  expect(readFileSync(homePaths(restored).blockedFiles, "utf8")).toBe("ab".repeat(32));
});

test("N-591 N-592 age and tar open a backup, which has no validator key, and an export has only the chain", async () => {
  const { home } = await copyOfSignedHome();
  const [paths, directory, { identity, write, read }] = [
    homePaths(home),
    temporaryDirectory(),
    await newRecipient(),
  ];
  await writeKeyFile(paths.validatorKey, secretKeyFromSeed("ed25519", new Uint8Array(32).fill(9)), undefined);
  await addEncryptionKey(paths.encryptionKeys);
  writeFileSync(paths.signed, "{}");
  const outside = (file: string) => namesIn(file, identity).filter((it) => !/^data\/(chain|wal)\//.test(it));
  const exported = join(temporaryDirectory(), "export");
  await run("recover", "export", "--home", home, "--to", exported, ...write);
  expect([outside(exported), readLastBackup(home)]).toEqual([["backup.json"], undefined]);
  const refused = await run("restore", "--home", `${home}-2`, "--backup", exported, ...read(exported));
  expect(refused.err).toContain("it is an export");

  expect(await run("backup", "--home", home, "--to", directory)).toMatchObject({ code: 2 });
  const { backup, height } = JSON.parse(
    (await run("backup", "--home", home, "--to", directory, "--json", ...write)).out,
  );
  expect(readdirSync(directory).map((it) => join(directory, it))).toEqual([backup]);
  expect(outside(backup)).toEqual([
    "backup.json",
    "config/validator_key.encryption.txt",
    "config/config.toml",
    "config/genesis.json",
  ]);
  // N-595
  expect(readLastBackup(home)).toMatchObject({ height, path: backup });
  expect(readdirSync(paths.data).filter((it) => it.startsWith("backup-"))).toEqual([]);
});

test("N-593 a mistyped passphrase fails before the node is asked for its data", async () => {
  const [home, to] = [await homeWith(genesisOf(), temporaryDirectory()), temporaryDirectory()];
  await addEncryptionKey(homePaths(home).encryptionKeys, newEncryptionKeyPair(), "insecure test passphrase");
  const file = join(home, "passphrase");
  writeFileSync(file, "secert\n");
  const { err } = await run("backup", "--home", home, "--to", to, "--passphrase-file", file);
  expect([err, readdirSync(to)]).toEqual([expect.stringContaining("KEY_PASSPHRASE"), []]);
});

test("N-596 a restored home has a new key, the encryption keys, and a WAL without signed messages", async () => {
  const { home, genesis, records } = await copyOfSignedHome();
  expect(records.some((it) => it.kind === "sent")).toBe(true);
  const [backup, restored] = [join(temporaryDirectory(), "backup"), temporaryDirectory()];
  const passphrase = ["--passphrase-file", join(home, "passphrase")];
  writeFileSync(join(home, "passphrase"), "insecure test passphrase\n");
  writeFileSync(homePaths(home).signed, "{}");
  const custodianKey = await addEncryptionKey(
    homePaths(home).encryptionKeys,
    newEncryptionKeyPair(),
    "insecure test passphrase",
  );
  const created = await run("backup", "--home", home, "--to", backup, "--json", ...passphrase);
  expect(created, created.err).toMatchObject({ code: 0 });
  const { height, sha256 } = JSON.parse(created.out);
  const restore = (to: string, ...flags: readonly string[]) =>
    run("restore", "--home", to, "--backup", backup, ...passphrase, ...flags);
  const first = await restore(restored, "--sha256", sha256);
  const { validatorKey, encryptionKeys } = homePaths(restored);
  expect(first.out, first.err).toContain(`touchmark node validator replace ${validatorKey} --as`);
  expect(readdirSync(restored).sort()).toEqual(["config", "data"]);
  expect(readFileSync(encryptionKeys, "utf8")).not.toContain("AGE-SECRET-KEY");
  expect(await readEncryptionKeys(encryptionKeys, () => Promise.resolve("insecure test passphrase"))).toEqual(
    [custodianKey],
  );
  const second = await restore(join(temporaryDirectory(), "second"), PLAIN, "--json");
  expect(first.out).not.toContain(JSON.parse(second.out).key);
  const walRecords = await readWalRecords(
    homePaths(restored).wal,
    readChainGenesis(nodeLedger, genesis).chain,
  );
  expect(walRecords).toEqual([expect.objectContaining({ kind: "checkpoint" })]);
  const { checkpoint } = walRecords[0] as { readonly checkpoint: Checkpoint };
  expect(checkpoint.retained).toEqual([]);
  expect(checkpoint.finality.height).toBeLessThanOrEqual(height);
  expect(await verifyChain({ home: restored, snapshot: undefined, checkSignatures: false })).toMatchObject({
    to: height,
    difference: undefined,
  });
  const third = join(temporaryDirectory(), "parent", "third");
  const failures = [
    await run("backup", "--home", home, "--to", backup, ...passphrase),
    await restore(restored),
    await restore(third, "--sha256", "0".repeat(64)),
    await run("restore", "--home", third, "--backup", restored, PLAIN),
  ];
  expect(failures.map(({ code, err }) => `${code} ${err.split(":")[0]}`)).toEqual([
    "3 DESTINATION_EXISTS",
    "3 RESTORE_HOME_USED",
    "3 BACKUP_INVALID",
    "3 BACKUP_INVALID",
  ]);
  expect(existsSync(dirname(third))).toBe(false);
});

test("N-66 recover keeps the latest checkpoint, and sets aside a pruned chain that has none", async () => {
  const { home, genesis } = await copyOfSignedHome();
  const paths = homePaths(home);
  await writeKeyFile(paths.validatorKey, secretKeyFromSeed("ed25519", new Uint8Array(32).fill(9)), undefined);
  const recover = async () =>
    expect(await run("recover", "key", "--home", home, PLAIN)).toMatchObject({ code: 0 });
  await recover();
  const walRecords = await readWalRecords(paths.wal, readChainGenesis(nodeLedger, genesis).chain);
  expect(walRecords).toEqual([expect.objectContaining({ kind: "checkpoint" })]);
  expect(walRecords[0]).toMatchObject({ checkpoint: { retained: [] } });
  rmSync(paths.wal, { recursive: true });
  await recover();
  expect(paths.wal).not.toSatisfy(existsSync);
  expect(paths.chain).toSatisfy(existsSync);
  await alter(home, (store) => store.write([recordWrite(tables.first, SINGLETON_KEY, Height.of(3))]));
  await recover();
  expect(existsSync(paths.chain)).toBe(false);
});

test("N-113 an exported snapshot initialises another home and serves as a base for verify and repair", async () => {
  const { home, genesis, snapshot } = await copyOfSignedHome();
  const { file, height, stateRoot } = snapshot;
  const start = readChainGenesis(nodeLedger, genesis);
  expect(height % SNAPSHOT_EVERY).toBe(0);
  const other = emptyHome(genesis);
  const imported = await run("snapshot", "import", "--home", other, "--snapshot", file);
  expect(imported, imported.err).toMatchObject({ code: 0 });
  const driver = await Driver.start({ ledger: nodeLedger, path: homePaths(other).chain, genesis });
  expect([driver.thread.height, driver.thread.reader.first]).toEqual([height, height + 1]);
  expect(driver.thread.reader.withSnapshot(({ head }) => head.root)).toEqual(stateRoot);
  const [record] = await readWalRecords(homePaths(other).wal, start.chain);
  expect(record).toMatchObject({ kind: "checkpoint", checkpoint: { finality: { height }, retained: [] } });
  expect((await run("snapshot", "import", "--home", other, "--snapshot", file)).err).toMatch(
    /^DESTINATION_EXISTS/,
  );
  await expect(
    verifyChain({ home, snapshot: `${file}.missing`, checkSignatures: false }),
  ).rejects.toMatchObject({ code: "SNAPSHOT_INVALID" });
  expect(await verifyChain({ home, snapshot: file, checkSignatures: true })).toMatchObject({
    from: height,
    difference: undefined,
  });
  const peers = { keys: [], request: () => Promise.resolve(undefined), close: () => Promise.resolve() };
  await repairChain({
    home,
    snapshot: file,
    connect: () => Promise.resolve(peers),
  });
  expect(await verifyChain({ home, snapshot: file, checkSignatures: false })).toMatchObject({
    difference: undefined,
  });
});

test("N-113 a snapshot file that is truncated or has a flipped bit is rejected", async () => {
  const { genesis, snapshot } = await copyOfSignedHome();
  const intact = readFileSync(snapshot.file);
  const flipped = (at: number) => intact.with(at, byteAt(intact, at) ^ 1);
  const middle = Math.floor(intact.length / 2);
  const damaged = [intact.subarray(0, middle), ...[0, 100, middle, intact.length - 1].map(flipped)];
  for (const [i, bytes] of damaged.entries()) {
    const [path, home] = [join(temporaryDirectory(), "damaged"), emptyHome(genesis)];
    writeFileSync(path, bytes);
    const { code, err } = await run("snapshot", "import", "--home", home, "--snapshot", path);
    expect([i, code, err.split(":")[0]]).toEqual([i, 3, "SNAPSHOT_INVALID"]);
    expect(existsSync(homePaths(home).chain)).toBe(false);
  }
});

test("rollback reaches the oldest WAL checkpoint, but no lower and never above the current height", async () => {
  const { home, records } = await copyOfSignedHome();
  const heights = records.flatMap((it) => (it.kind === "checkpoint" ? [it.checkpoint.finality.height] : []));
  const oldest = Math.min(...heights);
  expect(oldest).toBeGreaterThan(1);
  for (const to of [oldest - 1, 1_000_000]) {
    const { code, err } = await run("rollback", "--home", home, "--to", `${to}`);
    expect([code, err.split(":")[0]]).toEqual([3, "ROLLBACK_TOO_FAR"]);
  }
  expect(await run("rollback", "--home", home, "--to", `${oldest}`)).toMatchObject({ code: 0 });
  expect(JSON.parse((await run("verify", "--home", home, "--json")).out)).toMatchObject({ to: oldest });
});
