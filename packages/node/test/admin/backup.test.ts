import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { writeKeyFile } from "@touchmark/client/native";
import type { Checkpoint } from "@touchmark/consensus";
import { decode, Height, isRejection, must, Prng, secretKeyFromSeed } from "@touchmark/core";
import { ONLY_KEY } from "@touchmark/state";
import { expect, test } from "vitest";
import { makeBackup } from "../../src/admin/backup.ts";
import { recordsOf } from "../../src/admin/public-log.ts";
import { exportSnapshot } from "../../src/admin/snapshot-export.ts";
import { verifyChain } from "../../src/admin/verify-chain.ts";
import { homePaths } from "../../src/config/home.ts";
import { BlockExecutor } from "../../src/execution/block-executor.ts";
import { readChainGenesis } from "../../src/execution/chain-genesis.ts";
import { tables, writeIn } from "../../src/execution/tables.ts";
import { stateAnswer } from "../../src/sync/state-wire.ts";
import { run } from "../config/run.ts";
import { pay } from "../execution/seats.ts";
import { Driver, temporaryDirectory } from "../execution/threads.ts";
import { genesisOf, history } from "../execution/world.ts";
import { alter, emptyHome, homeOfSeat, homeWith, paidSeats, signedHome } from "./signed-home.ts";

/** Much is opened and read here, whatever else the machine has to do. */
const TIMEOUT_MS = 300_000;
const SNAPSHOT_EVERY = 4;
const PLAIN = "--insecure-plain-keys";

function silent(): void {}

test("N-112 a backup that is made while blocks are executed is a chain at some height, and goes on from there", {
  timeout: TIMEOUT_MS,
}, async () => {
  const genesis = genesisOf();
  const home = await homeWith(genesis, temporaryDirectory());
  const blocks = [...history(genesis, 400, 20)];
  const driver = await Driver.start({ path: homePaths(home).chain, genesis });
  await driver.run(blocks.slice(0, 100));
  const to = join(temporaryDirectory(), "backup");
  const [{ height }, reports] = await Promise.all([makeBackup(home, to), driver.run(blocks.slice(100))]);
  expect(height).toBeGreaterThanOrEqual(100);
  const { stateRoot } = must(reports.at(-1), "a report");
  const copy = await BlockExecutor.open({ path: homePaths(to).chain, genesis, sync: false });
  expect(copy.store.height).toBe(height);
  for (const { block, contents } of blocks.slice(height)) copy.execute(block, contents);
  expect(copy.store.state.head).toEqual({ height: 400, root: stateRoot });
  await copy.store.close();
});

test("N-112 a copy that the disk has no room for isn't begun, since the node itself needs it", async () => {
  const home = await homeWith(genesisOf(), temporaryDirectory());
  const driver = await Driver.start({ path: homePaths(home).chain, genesis: genesisOf() });
  await driver.run([...history(genesisOf(), 2, 1)]);
  const to = join(temporaryDirectory(), "backup");
  await expect(makeBackup(home, to, () => 200e6)).rejects.toThrow(/room enough/);
  expect([existsSync(to), existsSync(`${to}.new`)]).toEqual([false, false]);
});

test("N-112 whoever restores a backup has another key, and a log in which nothing is signed", {
  timeout: TIMEOUT_MS,
}, async () => {
  const { home, genesis, records } = await signedHome({ snapshotEvery: SNAPSHOT_EVERY });
  expect(records.some((it) => it.kind === "sent")).toBe(true);
  const [backup, restored] = [join(temporaryDirectory(), "backup"), join(temporaryDirectory(), "restored")];
  const made = await run("backup", "--home", home, "--to", backup);
  expect(made, made.err).toMatchObject({ code: 0 });
  const { height } = JSON.parse(made.out) as { height: number };
  expect(readdirSync(join(backup, "config")).sort()).toEqual(["config.toml", "genesis.json"]);
  const first = await run("restore", "--home", restored, "--backup", backup, PLAIN);
  expect(first, first.err).toMatchObject({ code: 0 });
  const { key } = JSON.parse(first.out) as { key: string };
  const second = await run("restore", "--home", `${restored}-2`, "--backup", backup, PLAIN);
  expect(JSON.parse(second.out)).not.toMatchObject({ key });
  const kept = await recordsOf(homePaths(restored).wal, readChainGenesis(genesis).chain);
  expect(kept).toEqual([expect.objectContaining({ kind: "checkpoint" })]);
  const { checkpoint } = kept[0] as { readonly checkpoint: Checkpoint };
  expect([checkpoint.kept, checkpoint.finality.height <= height]).toEqual([[], true]);
  expect(
    await verifyChain({ home: restored, snapshot: undefined, withSenders: false }, silent),
  ).toMatchObject({
    to: height,
    difference: undefined,
  });
  // Nothing that is there is overwritten; and a home is no backup: two nodes would sign by its key.
  const refusals = [
    await run("backup", "--home", home, "--to", backup),
    await run("restore", "--home", restored, "--backup", backup, PLAIN),
    await run("restore", "--home", `${restored}-3`, "--backup", restored, PLAIN),
  ];
  expect(refusals.map(({ code, err }) => `${code} ${err.split(":")[0]}`)).toEqual([
    "3 BACKUP_EXISTS",
    "3 HOME_EXISTS",
    "3 BACKUP_INVALID",
  ]);
  expect(existsSync(`${restored}-3`)).toBe(false);
});

test("N-66 who recovers a home goes on from its newest checkpoint, or anew where no log says how and the first blocks are gone", {
  timeout: TIMEOUT_MS,
}, async () => {
  const { home, genesis } = await signedHome({ snapshotEvery: SNAPSHOT_EVERY });
  const paths = homePaths(home);
  await writeKeyFile(paths.validatorKey, secretKeyFromSeed("ed25519", new Uint8Array(32).fill(9)), undefined);
  const recover = async () => expect(await run("recover", "--home", home, PLAIN)).toMatchObject({ code: 0 });
  await recover();
  const kept = await recordsOf(paths.wal, readChainGenesis(genesis).chain);
  expect(kept).toEqual([expect.objectContaining({ kind: "checkpoint" })]);
  expect(kept[0]).toMatchObject({ checkpoint: { kept: [] } });
  rmSync(paths.wal, { recursive: true });
  await recover();
  expect([existsSync(paths.wal), existsSync(paths.chain)]).toEqual([false, true]);
  await alter(home, (store) => store.write([writeIn(tables.first, ONLY_KEY, Height.of(3))]));
  await recover();
  expect(existsSync(paths.chain)).toBe(false);
});

test("N-113 a snapshot's file gives another home the certified state, and a base to verify from; no byte of it can be another", {
  timeout: TIMEOUT_MS,
}, async () => {
  const { seat, seats, maker, genesis } = await paidSeats({ snapshotEvery: SNAPSHOT_EVERY });
  const start = readChainGenesis(genesis);
  const { thread } = seat;
  const serve = async (ask: Parameters<typeof seat.serve>[0]) => {
    const answer = decode(stateAnswer, await seat.serve(ask));
    return must(isRejection(answer) ? undefined : answer, "an answer");
  };
  const home = await homeOfSeat(seat, genesis);
  const file = join(temporaryDirectory(), "state.snapshot");
  const { height } = await exportSnapshot(home, file, serve);
  expect(height % SNAPSHOT_EVERY).toBe(0);
  await pay(seats, maker, 4);
  const stateRoot = thread?.reader.outcome(height)?.stateRoot;
  const other = emptyHome(genesis);
  const imported = await run("snapshot", "import", "--home", other, "--snapshot", file);
  expect(imported, imported.err).toMatchObject({ code: 0 });
  const driver = await Driver.start({ path: homePaths(other).chain, genesis });
  expect([driver.thread.height, driver.thread.reader.first]).toEqual([height, height + 1]);
  expect(driver.thread.reader.look(({ head }) => head.root)).toEqual(stateRoot);
  const [record] = await recordsOf(homePaths(other).wal, start.chain);
  expect(record).toMatchObject({ kind: "checkpoint", checkpoint: { finality: { height }, kept: [] } });
  expect((await run("snapshot", "import", "--home", other, "--snapshot", file)).err).toMatch(
    /^BACKUP_EXISTS/,
  );
  for (const it of seats) await it.stop();
  expect(await verifyChain({ home, snapshot: file, withSenders: true }, silent)).toMatchObject({
    from: height,
    difference: undefined,
  });
  const whole = readFileSync(file);
  const prng = new Prng(3);
  for (let i = 0; i < 24; i++) {
    const spoiled = new Uint8Array(whole);
    const at = prng.below(whole.length);
    spoiled[at] = (spoiled[at] ?? 0) ^ (1 << prng.below(8));
    const path = join(temporaryDirectory(), "spoiled");
    writeFileSync(path, i % 4 === 0 ? spoiled.subarray(0, at) : spoiled);
    const third = emptyHome(genesis);
    const { code, err } = await run("snapshot", "import", "--home", third, "--snapshot", path);
    expect([at, code, err.split(":")[0]]).toEqual([at, 3, "SNAPSHOT_REFUSED"]);
    expect(existsSync(homePaths(third).chain)).toBe(false);
  }
});
