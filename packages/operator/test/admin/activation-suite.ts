/** The maintenance commands on a chain that has activated ledger version 2. One process plays both programs. */
import { cpSync, mkdirSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { defaultParams } from "@touchmark/consensus";
import {
  addNanos,
  Duration,
  decode,
  encode,
  Height,
  HOUR,
  isRejection,
  MINUTE,
  must,
  packList,
} from "@touchmark/core";
import { homePaths } from "@touchmark/node/config/home";
import { readHomeVersion, writeHomeVersion } from "@touchmark/node/config/home-version";
import { BlockExecutor } from "@touchmark/node/execution/block-executor";
import { historyRequest } from "@touchmark/node/execution/history-protocol";
import { segmentPath } from "@touchmark/node/execution/segment-reader";
import { LOCATIONS_TABLE, outcomeRecord, tables } from "@touchmark/node/execution/tables";
import { nodeLedger } from "@touchmark/services/ledger/node-ledger";
import {
  catalog,
  ledgerHead,
  proposals,
  readAll,
  receiptSchema,
  receiptsRoot,
  SINGLETON_KEY,
  versionsOf,
  viewOf,
} from "@touchmark/state";
import { afterAll, beforeAll, beforeEach, expect, onTestFinished, test, vi } from "vitest";
import { temporaryDirectory } from "../../../node/test/execution/threads.ts";
import { flipBit } from "../../../node/test/storage/bit-flips.ts";
import { validatorName } from "../../../services/test/test-chain.ts";
import { findActivationSnapshot, keepActivationSnapshot } from "../../src/admin/activation-snapshot.ts";
import { HeaderChain, storedResults } from "../../src/admin/block-checks.ts";
import {
  createCheckpointWal,
  latestCheckpoint,
  openStoppedChain,
  type StoppedChain,
} from "../../src/admin/databases.ts";
import { exportSnapshot } from "../../src/admin/snapshot.ts";
import { repairChain } from "../../src/repair/repair.ts";
import { honest, type PeerBehaviour, peersOf } from "../damage/open-node.ts";
import { run, runWith } from "../program/run.ts";
import { ALL, builder, Consortium, chain, GENESIS } from "../recovery/consortium.ts";
import { PARAMS } from "../recovery/home-network.ts";
import { alterBlock, storedBlockAt } from "./altered-history.ts";
import { alter, emptyHome } from "./signed-home.ts";

/** Defined by variable-version.ts. */
const setVersion: (version: number) => void = Reflect.get(globalThis, "setLedgerVersion");

/** The records of a height in the block log. */
const [OUTCOME, BLOCK, RECEIPTS] = [0, 2, 5];
/** A block of version 1 with one payment. */
const PAYMENT = Height.of(4);
const NOTICE = Duration.of(11n * MINUTE);

/** Stopped before the activation is due, at the activation, before the snapshot's checkpoint, and after the export. */
let [scheduled, atActivation, unexported, upgraded]: Consortium[] = [];
let [activation, base, last] = [0, 0, 0];
const directories = [0, 1, 2, 3].map(() => temporaryDirectory(afterAll));

async function read<T>(home: string, use: (chain: StoppedChain) => T): Promise<T> {
  const stopped = await openStoppedChain(home);
  try {
    return use(stopped);
  } finally {
    await stopped.close();
  }
}

const headOf = (home: string) =>
  read(home, ({ source }) => must(viewOf(source).get(ledgerHead, SINGLETON_KEY), "a head").header.height);

/** Pays until the latest height is a checkpoint, whose state a stopped node can still export. */
async function exportActivationSnapshot(it: Consortium): Promise<void> {
  const paths = homePaths(it.home(0));
  let height: Height;
  do {
    await it.pay(ALL);
    height = await headOf(paths.home);
  } while ((await latestCheckpoint(paths.wal, chain, height))?.finality.height !== height);
  const executor = await BlockExecutor.open(nodeLedger, { path: paths.chain, genesis: GENESIS, sync: false });
  executor.snapshots.pin(height);
  await keepActivationSnapshot(
    {
      paths,
      log: { info: () => undefined, warn: (_, fields) => expect.fail(JSON.stringify(fields)) },
      versions: () => versionsOf(viewOf(executor.store.state.store)),
      checkpointHeight: () => height,
      wait: () => expect.fail("the checkpoint must be exported at once"),
      exportTo: (to) => exportSnapshot(paths.home, to, async (request) => executor.snapshots.serve(request)),
    },
    new AbortController().signal,
  );
  await executor.store.close();
}

async function schedule(it: Consortium): Promise<void> {
  const action = {
    kind: "version.activate",
    version: 2,
    time: addNanos(it.now, NOTICE),
    waivesDelay: true,
  } as const;
  const open = { kind: "proposal.open", action, closesAt: addNanos(it.now, HOUR) } as const;
  await it.pay(ALL, builder.transaction("Ada", [open], it.now));
  const [proposal] = must(
    await read(it.home(0), ({ source }) => [...readAll(source, proposals)][0]),
    "a proposal",
  );
  const ready = {
    kind: "validator.setUpgradeReady",
    upgrade: { kind: "ledger", version: 2 },
    isReady: true,
  } as const;
  await it.run(ALL, (network) => {
    const vote = { kind: "proposal.vote", proposal, approves: true } as const;
    network.submit(["Ben", "Cy", "Reg"].map((by) => builder.transaction(by, [vote], network.now)));
    network.submit(ALL.map((node) => builder.transaction(validatorName(node), [ready], network.now)));
  });
}

beforeAll(async () => {
  // The order audit knows only the default.
  PARAMS.epochHeights = defaultParams(ALL.length).epochHeights;
  const it = await Consortium.create(must(directories[0], "a directory"));
  await schedule(it);
  await exportActivationSnapshot(it);
  scheduled = it.copy(directories[1]);
  it.wait(NOTICE);
  await expect(it.pay(ALL)).rejects.toMatchObject({ code: "UPGRADE_REQUIRED" });
  for (const node of ALL) writeHomeVersion(it.home(node), 2);
  activation = (await headOf(it.home(0))) + 1;
  atActivation = it.copy(directories[2]);
  setVersion(2);
  unexported = it.copy(directories[3]);
  await executeActivation(unexported);
  await exportActivationSnapshot(it);
  base = must(findActivationSnapshot(homePaths(it.home(0))), "a snapshot").height;
  await it.pay(ALL);
  last = await headOf(it.home(0));
  upgraded = it;
});

/** The nodes stop after that block, so their WALs have no later checkpoint. */
function executeActivation(it: Consortium): Promise<unknown> {
  return it.run(ALL, (network) => {
    network.drops = (message) => message.kind === "preprepare" && message.cut.height > activation;
    network.submit([it.payment()]);
  });
}

beforeEach(() => {
  setVersion(2);
});

function homeOf(it: Consortium | undefined): string {
  const home = join(temporaryDirectory(), "home");
  cpSync(must(it, "a consortium").home(0), home, { recursive: true });
  return home;
}

async function json(...args: readonly string[]) {
  const { code, out, err } = await run(...args, "--json");
  expect(code, out + err).toBe(0);
  return JSON.parse(out);
}

const codeOf = async (...args: readonly string[]) => (await run(...args)).err.split(":")[0];

/** The state, the blocks with their results, and the indexes. */
function contentsOf(home: string, first = 1) {
  return read(home, ({ source }) => {
    const indexes = [LOCATIONS_TABLE, tables.finalities.number, tables.batchHeights.number];
    const numbers = [...catalog.keyspaceNumbers, tables.links.number, ...(first === 1 ? indexes : [])];
    const blocks = Array.from({ length: last - first + 1 }, (_, i) =>
      storedBlockAt(source, Height.of(first + i)),
    );
    return JSON.stringify([numbers.map((it) => [...source.entries(it)]), blocks], (_, it) =>
      it instanceof Uint8Array ? Buffer.from(it).toString("hex") : typeof it === "bigint" ? `${it}` : it,
    );
  });
}

async function damage(home: string, height: number, ...records: readonly number[]): Promise<void> {
  const extent = must(await read(home, ({ blocks }) => blocks.segments.locate(Height.of(height))), "a block");
  const path = segmentPath(homePaths(home).chain, "blocks", extent.segment);
  for (const it of records) flipBit(path, 4 * (extent.offsetOf(it) + extent.offsetOf(it + 1)));
}

function repair(home: string, peers: readonly PeerBehaviour[], keepFrom?: number) {
  const connect = peersOf({ home: homeOf(upgraded), builder }, peers);
  return repairChain({ home, snapshot: undefined, keepFrom: Height.of(keepFrom ?? 1), connect });
}

/** The payment's block without its events, with a matching outcome and ledger header. */
function forgedResults(home: string) {
  return read(home, ({ blocks, source }) => {
    const real = must(storedResults(blocks, PAYMENT), "results");
    const receipts = real.receipts.map((it) => ({ ...it, events: [] }));
    const encoded = new HeaderChain(chain, viewOf(source)).encode({ ...real, receipts });
    const root = receiptsRoot(chain, encoded.receiptDigests);
    const head = encode(ledgerHead.value, {
      ...real.head,
      header: { ...real.head.header, receiptsRoot: root },
    });
    return { ...encoded, receipts, head, outcome: { ...real.outcome, receiptsRoot: root, events: 0 } };
  });
}

test("N-1060 the snapshot of the new version replaces that of the previous one", () => {
  const namesIn = (it: Consortium | undefined) => readdirSync(homePaths(homeOf(it)).snapshots);
  expect(namesIn(unexported)).toEqual([expect.stringMatching(/^version-1-/)]);
  expect(namesIn(upgraded)).toEqual([`version-2-height-${base}.snapshot`]);
});

test("N-1061 verify and rollback execute from the snapshot, and check the earlier blocks", async () => {
  const home = homeOf(upgraded);
  expect((await run("verify", "--home", home, "--signatures")).out).toContain(
    `heights 1 to ${base} were checked without execution, and heights ${base + 1} to ${last} were executed`,
  );
  expect(await json("audit", "order", "--home", home)).toMatchObject({ computed: last, mismatches: 0 });
  expect((await run("rollback", "--home", home, "--to", `${base - 1}`)).err).toContain(
    `the lowest target is ${base}, the height of the activation snapshot`,
  );
  const earlier = must(findActivationSnapshot(homePaths(homeOf(scheduled)), 1), "a snapshot").path;
  expect((await run("verify", "--home", home, "--snapshot", earlier)).err).toContain("has ledger version 1");
  const checked = { from: 1, to: base };
  expect(await json("rollback", "--home", home, "--to", `${base}`)).toEqual({
    from: last,
    to: base,
    checked,
  });
  expect(await json("verify", "--home", home)).toMatchObject({ to: base, checked });
});

test("N-1061 attack: forged results of an earlier block are found, even with a matching header", async () => {
  for (const it of [upgraded, unexported]) {
    const home = homeOf(it);
    const { encodedReceipts: receipts, encodedEvents: events, ...rest } = await forgedResults(home);
    const differenceAfter = async (change: Parameters<typeof alterBlock>[2]) => {
      await alter(home, (store) => alterBlock(store, PAYMENT, change));
      return JSON.parse((await run("verify", "--home", home, "--json")).out).difference;
    };
    expect(await differenceAfter(() => ({ receipts, events }))).toMatchObject({ height: PAYMENT });
    const { outcome, head, receiptDigests } = rest;
    expect(await differenceAfter(() => ({ outcome, head, receiptDigests }))).toEqual({
      height: PAYMENT + 1,
      detail: "the ledger header differs",
    });
    if (it === upgraded)
      expect(await codeOf("rollback", "--home", home, "--to", `${last}`)).toBe("STORE_CORRUPT");
  }
});

test("N-407 repair keeps the earlier blocks, and replaces damaged results with those of an honest peer", async () => {
  const home = homeOf(upgraded);
  const [before, forged] = [await contentsOf(home), await forgedResults(home)];
  const forger: PeerBehaviour = (body, correct) => {
    const request = decode(historyRequest, body);
    if (isRejection(request) || request.part !== "results" || request.height !== PAYMENT) return correct;
    const receipts = forged.receipts.map((it) => encode(receiptSchema(nodeLedger), it));
    return packList([encode(outcomeRecord, forged.outcome), forged.head, ...receipts]);
  };
  await damage(home, PAYMENT, RECEIPTS);
  await damage(home, base, OUTCOME, BLOCK);
  await expect(repair(home, [forger])).rejects.toMatchObject({ code: "REPAIR_INCOMPLETE" });
  expect(await repair(home, [forger, honest])).toMatchObject({
    checked: { from: 1, to: base },
    executed: { from: base + 1, to: last },
    fetched: { block: 1, results: 2 },
    rejectedPeers: [expect.any(String)],
  });
  expect(await contentsOf(home)).toBe(before);
  await json("verify", "--home", home);
  expect(await json("audit", "order", "--home", home)).toMatchObject({ computed: last, mismatches: 0 });
});

test("N-407 repair gives up a lost block only with --keep-from, keeps its links, and reports lost past states", async () => {
  const home = homeOf(upgraded);
  writeFileSync(homePaths(home).config, "[storage]\nhistory = true\n");
  const before = await contentsOf(home, base);
  await damage(home, base - 1, BLOCK);
  await expect(repair(home, [])).rejects.toThrow(/--keep-from/);
  expect(await repair(home, [], base)).toMatchObject({
    checked: { from: base, to: base },
    notRestored: [`Past states before height ${base}.`],
  });
  expect(await contentsOf(home, base)).toBe(before);
  await json("verify", "--home", home);
});

test("N-1062 before the first new block, the commands need the previous program, which corrects the record", async () => {
  const home = homeOf(atActivation);
  const commands = [["verify"], ["repair"], ["rollback", "--to", `${activation - 1}`]];
  for (const it of commands) expect(await codeOf(...it, "--home", home)).toBe("EARLIER_STATE");
  const release = temporaryDirectory();
  const previous = join(release, "previous/bin/touchmark-node");
  mkdirSync(join(previous, ".."), { recursive: true });
  writeFileSync(previous, "");
  const execve = vi.spyOn(process, "execve").mockImplementation(() => expect.fail("replaced"));
  onTestFinished(() => execve.mockRestore());
  await expect(runWith({ env: { TOUCHMARK_RELEASE: release } }, "verify", "--home", home)).rejects.toThrow(
    "replaced",
  );
  expect(execve.mock.calls[0]?.[1]).toEqual([previous, "verify", "--home", home]);
  setVersion(1);
  expect(await json("rollback", "--home", home, "--to", `${activation - 1}`)).toMatchObject({
    to: activation - 1,
  });
  expect(readHomeVersion(home)).toBe(1);
});

test("N-1062 without a snapshot, verify executes nothing, and the previous program repairs up to the activation", async () => {
  const it = must(unexported, "a consortium").copy();
  const home = it.home(0);
  expect((await run("verify", "--home", home)).out).toContain(
    "because the node has no activation snapshot yet",
  );
  expect((await run("doctor", "--home", home)).out).toContain("It has no activation snapshot yet");
  await expect(it.rebuild(3, await it.backup(0))).rejects.toThrow("has no activation snapshot");
  for (const command of [["repair"], ["rollback", "--to", `${activation}`]])
    expect(await codeOf(...command, "--home", home)).toBe("ACTIVATION_SNAPSHOT_MISSING");
  setVersion(1);
  expect(await codeOf("rollback", "--home", home, "--to", `${activation - 1}`)).toBe("UPGRADE_REQUIRED");
  const truncated = homePaths(homeOf(upgraded));
  const checkpoint = await latestCheckpoint(truncated.wal, chain, Height.max);
  rmSync(truncated.wal, { recursive: true });
  await createCheckpointWal(truncated.wal, chain, checkpoint);
  await expect(repair(truncated.home, [])).rejects.toThrow("the WAL starts at height");
  expect(await repair(home, [])).toMatchObject({ height: activation - 1, notRestored: [expect.any(String)] });
  expect(readHomeVersion(home)).toBe(1);
  setVersion(2);
  await it.pay([0, 1, 2]);
});

test("N-1063 a restored backup and an imported snapshot record the version of their state", async () => {
  for (const [it, version] of [
    [scheduled, 1],
    [upgraded, 2],
  ] as const) {
    const [home, directory] = [homeOf(it), temporaryDirectory()];
    const [backup, restored, passphrase] = [
      join(directory, "backup"),
      join(directory, "home"),
      join(directory, "p"),
    ];
    writeFileSync(passphrase, "insecure test passphrase");
    setVersion(version);
    await json("backup", "--home", home, "--to", backup, "--passphrase-file", passphrase);
    setVersion(2);
    await json(
      "restore",
      "--home",
      restored,
      "--backup",
      backup,
      "--passphrase-file",
      passphrase,
      "--insecure-plain-keys",
    );
    const imported = emptyHome(GENESIS);
    const snapshot = must(findActivationSnapshot(homePaths(restored), version), "a snapshot").path;
    await json("snapshot", "import", "--home", imported, "--snapshot", snapshot);
    expect([restored, imported].map(readHomeVersion)).toEqual([version, version]);
    setVersion(version);
    await json("verify", "--home", restored);
    await json("verify", "--home", imported, "--snapshot", snapshot);
  }
});

test("K-5 after an activation, a node is rebuilt from an export, and a quorum recovers without any WAL", async () => {
  const it = must(upgraded, "a consortium").copy();
  expect(await it.rebuild(3, await it.backup(0))).toBe(last);
  expect(readHomeVersion(it.home(3))).toBe(2);
  for (const node of ALL) rmSync(homePaths(it.home(node)).wal, { recursive: true });
  const flags = { params: { ...PARAMS, retainedHeights: 1, idleInterval: HOUR }, fromGenesis: true };
  await it.each(ALL, { ...flags, retire: () => undefined });
  it.wait(PARAMS.ttl);
  await it.finish(ALL, flags);
  await it.pay(ALL);
  // Without the snapshot, the certificates alone must lead through the recovery's new keys.
  rmSync(homePaths(it.home(0)).snapshots, { recursive: true });
  await json("verify", "--home", it.home(0));
});

test("N-1063 a recovery that meets the activation records the next version, whose program completes it", async () => {
  const it = must(atActivation, "a consortium").copy();
  writeHomeVersion(it.home(0), 1);
  setVersion(1);
  await expect(it.quorum(0)).rejects.toThrow(
    "Run this command again, from a release archive that has version 2",
  );
  expect(readHomeVersion(it.home(0))).toBe(2);
  setVersion(2);
  await it.retire(ALL);
  await it.finish(ALL);
  await it.pay(ALL);
});
