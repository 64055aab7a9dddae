import { setImmediate as nextTurn } from "node:timers/promises";
import { Prng } from "@touchmark/core";
import { expect, test } from "vitest";
import { sampleSize } from "../../../../../test/support/sample-size.ts";
import { SimulatedDisk } from "../simulated-disk.ts";
import { openWal, readWal } from "./open-wal.ts";
import { lastEntryOf, writeEntry } from "./workload.ts";

const ENTRIES = 26;
const ENTRIES_AFTER_RESTART = 3;

/** The disk as a crash at one write boundary leaves it. */
interface Crash {
  readonly disk: SimulatedDisk;
  readonly operation: string;
  /** The last entry that the node may have sent to a peer or reported to a client. */
  readonly acknowledged: number;
}

/** Starts a WAL and writes entries. Returns a power loss and a `kill -9` for every write boundary. */
async function crashesOf(start: Crash, entries: number, prng: Prng, onTornTail: () => void) {
  const { disk } = start;
  const crashes: Crash[] = [];
  let { acknowledged } = start;
  disk.onBoundary = (operation) => {
    for (const left of [disk.afterPowerLoss(prng), disk.afterKill()])
      crashes.push({ disk: left, operation, acknowledged });
  };
  const wal = await openWal(disk, { log: { warn: onTornTail } });
  // A restarted node resends the votes that it recovers, so they must not be lost by a second crash.
  const recovered = lastEntryOf(wal.takeRecovered());
  acknowledged = recovered;
  disk.onBoundary("open");
  for (let number = recovered + 1; number <= recovered + entries; number++) {
    writeEntry(wal, number);
    wal.whenDurable(() => {
      acknowledged = number;
      disk.onBoundary("acknowledge");
    });
    while (prng.chance(0.8)) await nextTurn();
  }
  await wal.close();
  return crashes;
}

function check({ disk, operation, acknowledged }: Crash): void {
  const last = lastEntryOf(readWal(disk));
  if (last < acknowledged) throw new Error(`a crash after "${operation}" lost entry ${acknowledged}`);
}

type RestartShare = Readonly<Record<"inCommit" | "elsewhere", number>>;

/** Checks a crash at every boundary. After a share of them, restarts and does the same again. */
async function explore(seed: number, restartShare: RestartShare, skipsSync?: SimulatedDisk["skipsSync"]) {
  const prng = new Prng(seed);
  const seen = new Set<string>();
  const run = async (start: Crash, entries: number): Promise<readonly Crash[]> => {
    if (skipsSync !== undefined) start.disk.skipsSync = skipsSync;
    const crashes = await crashesOf(start, entries, prng, () => seen.add("torn tail"));
    for (const crash of crashes) check(crash);
    for (const { operation } of crashes) seen.add(operation.replace(/\/wal\/\d+/, "N"));
    return crashes;
  };
  for (const crash of await run({ disk: new SimulatedDisk(), operation: "", acknowledged: 0 }, ENTRIES)) {
    const isInCommit = /^write .*\d\.segment$/.test(crash.operation);
    if (prng.chance(isInCommit ? restartShare.inCommit : restartShare.elsewhere))
      await run(crash, ENTRIES_AFTER_RESTART);
  }
  return seen;
}

test.each(Array.from({ length: sampleSize({ quick: 1, full: 30 }) }, (_, seed) => seed))(
  "N-381, N-382, N-384, N-385 a crash at any write boundary, even in recovery, loses no acknowledged vote or body (seed %i)",
  async (seed) => {
    const seen = await explore(
      seed,
      sampleSize({ quick: { inCommit: 0.1, elsewhere: 0.01 }, full: { inCommit: 1, elsewhere: 1 } }),
    );
    const files = ["rename", "remove"].flatMap((it) => [`${it} N.segment`, `${it} N.chunks`]);
    expect([...seen]).toEqual(expect.arrayContaining([...files, "write N.segment", "torn tail"]));
  },
);

const PLANTED: Readonly<Record<string, SimulatedDisk["skipsSync"]>> = {
  "a commit": (kind) => kind === "write-through",
  "a new segment": (kind, path) => kind === "file" && path.endsWith("new.segment"),
  "a chunk file": (kind, path) => kind === "file" && path.endsWith(".chunks"),
  "the segments read by recovery": (kind, path) => kind === "file" && /\d\.segment$/.test(path),
  "the WAL's directory": (kind, path) => kind === "directory" && path === "/wal",
  "the parent directory": (kind, path) => kind === "directory" && path === "/",
};

test.each(Object.entries(PLANTED))(
  "N-381 the crash test catches a missing sync of %s",
  async (_, skipsSync) => {
    await expect(explore(0, { inCommit: 1, elsewhere: 0 }, skipsSync)).rejects.toThrow(
      /lost entry|The WAL is corrupt/,
    );
  },
);
