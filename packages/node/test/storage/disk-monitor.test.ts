import { writeFileSync } from "node:fs";
import { constants } from "node:os";
import { join } from "node:path";
import { expect, test, vi } from "vitest";
import { NodeError } from "../../src/runtime/errors.ts";
import { deserializeError, serializeError } from "../../src/runtime/worker-rpc.ts";
import { DiskMonitor } from "../../src/storage/disk-monitor.ts";
import { DAYS_MAX, fileReserveOf, isOutOfSpace, MIB, thresholdsOf } from "../../src/storage/disk-space.ts";
import { temporaryDirectory } from "../execution/threads.ts";

const TEN_MINUTES = 600_000;
const SIZE_MIB = 10_000;
const INODES = 100_000;

/** A host whose `data` and `wal` share a file system. `files` has its own, which is full. */
function hostOf() {
  const disk = { time: Date.UTC(2027, 0), freeMib: 5_000, freeInodes: 50_000, inodes: INODES };
  const log = { info: vi.fn(), warn: vi.fn() };
  const historyPath = join(temporaryDirectory(), "disk-usage.json");
  const measure = (path: string) => {
    const [device, free] = path === "/files" ? [2, 0] : [1, disk.freeMib];
    const blocks = { type: 0, bsize: MIB, frsize: MIB, blocks: SIZE_MIB, bfree: free, bavail: free };
    return Promise.resolve({ ...blocks, device, files: disk.inodes, ffree: disk.freeInodes });
  };
  const volumes = ["data", "wal", "files"].map((name) => ({
    name,
    path: `/${name}`,
    isEssential: name !== "files",
  }));
  const thresholds = thresholdsOf({ "storage.min-free-mib": 64 });
  const start = async () => {
    const monitor = new DiskMonitor({ volumes, thresholds, historyPath, log, now: () => disk.time, measure });
    await monitor.update();
    return monitor;
  };
  const grow = async (monitor: DiskMonitor, samples: number, mib: number, inodes = 0) => {
    for (let i = 0; i < samples; i++) {
      disk.time += TEN_MINUTES;
      disk.freeMib -= mib;
      disk.freeInodes -= inodes;
      await monitor.update();
    }
  };
  return { disk, log, historyPath, start, grow };
}

test("N-550 the estimate is unknown for an hour, then follows the growth, and survives a restart", async () => {
  const { start, grow, log } = hostOf();
  const monitor = await start();
  await grow(monitor, 5, 10);
  expect(monitor.disks.map((it) => [it.name, it.daysUntilFull])).toEqual([
    ["data", undefined],
    ["files", undefined],
  ]);
  await grow(monitor, 1, 10);
  // (4,940 MiB free - 64 MiB) / 1,440 MiB a day
  const expected = { growthBytesPerDay: 1_440 * MIB, daysUntilFull: 3.39 };
  expect(monitor.disks[0]).toMatchObject(expected);
  expect(log.warn).toHaveBeenCalledWith(expect.any(String), expect.objectContaining({ daysUntilFull: 3.39 }));
  expect((await start()).disks[0]).toMatchObject(expected);
});

test("N-550 a short-lived large file does not move the estimate, but a steady use of inodes does", async () => {
  const { start, grow } = hostOf();
  const monitor = await start();
  await grow(monitor, 10, 0);
  await grow(monitor, 1, 3_000);
  expect(monitor.disks[0]?.daysUntilFull).toBe(DAYS_MAX);
  await grow(monitor, 1, -3_000);
  await grow(monitor, 40, 0, 100);
  expect(monitor.disks[0]?.daysUntilFull).toBe(3.19);
});

test("N-550 a damaged history, or one from the future, makes the estimate unknown", async () => {
  const { disk, start, grow, historyPath } = hostOf();
  await grow(await start(), 10, 10);
  disk.time -= 20 * TEN_MINUTES;
  expect((await start()).disks[0]?.daysUntilFull).toBeUndefined();
  for (const text of [
    "",
    "null",
    '{"version":1,"volumes":{"data":7}}',
    '{"version":1,"volumes":{"data":[null]}}',
  ]) {
    writeFileSync(historyPath, text);
    expect((await start()).disks[0]?.daysUntilFull).toBeUndefined();
  }
});

test.each([
  [{ freeMib: 63 }, true, true],
  [{ freeMib: 64 }, false, true],
  [{ freeMib: 95 }, false, true],
  [{ freeMib: 96 }, false, false],
  [{ freeInodes: 63 }, true, true],
  [{ freeInodes: 127 }, false, true],
  [{ freeInodes: 0, inodes: 0 }, false, false],
])(
  "N-552 N-554 with %o, a running node pauses: %s, and a paused node waits: %s",
  async (state, pauses, waits) => {
    const { disk, start } = hostOf();
    Object.assign(disk, state);
    const monitor = await start();
    expect([monitor.shortage("pause"), monitor.shortage("resume")].map(Boolean)).toEqual([pauses, waits]);
  },
);

test("N-551 files and messages stop before the node pauses, whatever their own setting", () => {
  expect(fileReserveOf({ "storage.min-free-mib": 1_024, "files.min-free-mib": 512 })).toBe(1_088 * MIB);
  expect(fileReserveOf({ "storage.min-free-mib": 64, "files.min-free-mib": 512 })).toBe(512 * MIB);
});

test.each([
  ["ENOSPC: no space left on device, write", true],
  ["IO error: /chain/000003.log: No space left on device", true],
  ["IO error: /chain/000003.log: Disk quota exceeded", true],
  ["database or disk is full", true],
  ["EIO: i/o error, write", false],
])("N-553 the error %j from another thread means a full disk: %s", (message, expected) => {
  const error = new NodeError("STORE_IO", {
    at: "/chain",
    cause: new Error("failed", { cause: new Error(message) }),
  });
  const received = deserializeError(serializeError(error, { code: "EXECUTOR_FAILED", at: "executor" }));
  expect(isOutOfSpace(received)).toBe(expected);
});

test("N-553 an exhausted quota, for which Node.js has no error code, counts as a full disk", () => {
  const cause = Object.assign(new Error("UNKNOWN: unknown error, write"), { errno: -constants.errno.EDQUOT });
  const error = new NodeError("STORE_IO", { at: "/wal", cause });
  const received = deserializeError(serializeError(error, { code: "EXECUTOR_FAILED", at: "executor" }));
  expect([error, received].filter(isOutOfSpace)).toEqual([error, received]);
});

test("N-553 a full disk is reported when a file fails to close after another error", () => {
  const closing = new NodeError("STORE_IO", {
    at: "/chain",
    cause: new Error("ENOSPC: no space left on device"),
  });
  const error = new SuppressedError(closing, new Error("an earlier error"));
  const received = deserializeError(serializeError(error, { code: "EXECUTOR_FAILED", at: "executor" }));
  expect(received.code).toBe("STORE_IO");
  expect(isOutOfSpace(received)).toBe(true);
});
