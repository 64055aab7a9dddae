import { must, Prng } from "@touchmark/core";
import { beforeAll, expect, test, vi } from "vitest";
import { sampleSize } from "../../../../../test/support/sample-size.ts";
import { SECTOR_BYTES } from "../../../src/storage/disk.ts";
import { FRAME_HEADER_BYTES, sealFrame } from "../../../src/storage/record-frame.ts";
import { readWholeFile } from "../../../src/storage/wal/wal-files.ts";
import { seedOf } from "../../../src/storage/wal/wal-format.ts";
import { SimulatedDisk } from "../simulated-disk.ts";
import { filesOf, openWal, readWal, SEGMENT_BYTES } from "./open-wal.ts";
import { checkpointOf, recordOf, voteOf } from "./records.ts";
import { durable } from "./wal-suite.ts";

/** Each commit takes three sectors, so five fill a segment. */
const [COMMITS, COMMIT_BYTES] = [12, 3 * SECTOR_BYTES];
const LAST_COMMIT_AT = SECTOR_BYTES + COMMIT_BYTES;

/** Two full segments, one with two commits, a blank one, and a chunk file. The last record is a vote. */
const intact = new SimulatedDisk();
const segment = (number: number) => `/wal/000000000${number}.segment`;

beforeAll(async () => {
  const wal = await openWal(intact);
  for (let number = 1; number <= COMMITS; number++) {
    wal.append(number === 2 ? checkpointOf(number) : voteOf(number));
    wal.storeBody(new Uint8Array(number === 2 ? 700 : 1_200));
    await durable(wal);
    await vi.waitUntil(() => filesOf(intact, "segment").includes(segment(2 + Math.floor(number / 5))), {
      interval: 1,
      timeout: 60_000,
    });
  }
  await wal.close();
  expect(filesOf(intact, "segment")).toEqual([1, 2, 3, 4].map(segment));
});

function overwritten(path: string, offset: number, bytes: Uint8Array): SimulatedDisk {
  const disk = intact.afterKill();
  disk.open(path, "write").write(bytes, offset);
  return disk;
}

function flipped(path: string, bit: number): SimulatedDisk {
  const byte = must(readWholeFile(intact, path)[bit >> 3], "a byte");
  return overwritten(path, bit >> 3, Uint8Array.of(byte ^ (1 << (bit & 7))));
}

async function without(...paths: readonly string[]): Promise<SimulatedDisk> {
  const disk = intact.afterKill();
  for (const path of paths) await disk.remove(path);
  return disk;
}

test("N-380, N-382 a flipped bit in the last commit is corruption, not a torn tail", () => {
  const step = sampleSize({ quick: 13, full: 1 });
  for (let bit = 8 * LAST_COMMIT_AT; bit < 8 * (LAST_COMMIT_AT + COMMIT_BYTES); bit += step) {
    const offset = Math.floor(bit / 8 / SECTOR_BYTES) * SECTOR_BYTES;
    expect(() => readWal(flipped(segment(3), bit))).toThrow(`${segment(3)}, offset ${offset}: checksum`);
  }
});

test("N-31, N-385 a flipped bit in any file is reported with the file and the fix", () => {
  const prng = new Prng(1);
  const paths = filesOf(intact, "");
  expect(paths.length).toBe(5);
  for (let i = 0; i < sampleSize({ quick: 250, full: 20_000 }); i++) {
    const path = must(paths[i % paths.length], "a file");
    const disk = flipped(path, prng.below(8 * readWholeFile(intact, path).length));
    expect(() => readWal(disk)).toThrow(new RegExp(`${path}, offset \\d+: .*touchmark-node recover`));
  }
});

test("N-382 a last commit with any blank sector is logged and erased, and the WAL continues", async () => {
  for (let at = LAST_COMMIT_AT; at < LAST_COMMIT_AT + COMMIT_BYTES; at += SECTOR_BYTES) {
    const [disk, warn] = [overwritten(segment(3), at, new Uint8Array(SECTOR_BYTES)), vi.fn()];
    const wal = await openWal(disk, { log: { warn } });
    expect(warn.mock.calls).toMatchObject([
      [expect.any(String), { file: segment(3), offset: LAST_COMMIT_AT }],
    ]);
    wal.append(recordOf(99));
    await wal.close();
    expect(readWal(disk).records.slice(-2)).toEqual([voteOf(COMMITS - 1), recordOf(99)]);
  }
});

test("N-382 blank sectors before the last commit are corruption, and opening changes nothing", async () => {
  for (const [number, offset, bytes] of [
    [3, SECTOR_BYTES, SECTOR_BYTES],
    [3, SECTOR_BYTES, COMMIT_BYTES],
    [2, SEGMENT_BYTES - COMMIT_BYTES, COMMIT_BYTES],
    [1, SECTOR_BYTES, SEGMENT_BYTES - SECTOR_BYTES],
  ] as const) {
    const disk = overwritten(segment(number), offset, new Uint8Array(bytes));
    disk.onBoundary = vi.fn();
    await expect(openWal(disk)).rejects.toThrow(`The WAL is corrupt: ${segment(number)}, offset ${offset}`);
    expect(disk.onBoundary).not.toHaveBeenCalled();
  }
});

test("N-383 a missing first, middle or last segment is named in the error", async () => {
  for (const numbers of [[1], [2], [3], [3, 4], [2, 3, 4], [3, 2, 1]]) {
    const disk = await without(...numbers.map(segment));
    expect(() => readWal(disk)).toThrow(`${segment(numbers[0] ?? 0)}: the segment is missing`);
  }
  expect(readWal(await without(segment(4))).records.length).toBe(COMMITS);
  await expect(openWal(await without(...filesOf(intact, "segment")))).rejects.toThrow("all segments");
  await expect(openWal(await without(...filesOf(intact, "chunks")))).rejects.toThrow("WAL_CHUNK_MISSING");
});

test("N-383 swapped segments, a misplaced sector and a shortened file are corruption", () => {
  const swapped = overwritten(segment(1), 0, readWholeFile(intact, segment(2)));
  swapped.open(segment(2), "write").write(readWholeFile(intact, segment(1)), 0);
  expect(() => readWal(swapped)).toThrow("belongs to another segment");
  const sector = intact.open(segment(2), "read").read(LAST_COMMIT_AT, SECTOR_BYTES);
  expect(() => readWal(overwritten(segment(3), LAST_COMMIT_AT, sector))).toThrow("checksum mismatch");
  const shortened = intact.afterKill();
  shortened.open(segment(3), "write").truncate(LAST_COMMIT_AT);
  expect(() => readWal(shortened)).toThrow(`expected ${SEGMENT_BYTES} bytes`);
});

test.each([1, 4])(
  "N-1045 segment %i in another format is refused, but not as corrupt, and is kept",
  async (number) => {
    const at = segment(number);
    const header = Buffer.from(readWholeFile(intact, at).subarray(0, SECTOR_BYTES));
    header.write("wal 0", header.indexOf("wal "));
    sealFrame(header, 0, SECTOR_BYTES - FRAME_HEADER_BYTES, seedOf(number, 0));
    const disk = overwritten(at, 0, header);
    await expect(openWal(disk)).rejects.toMatchObject({ code: "STORE_FORMAT_UNKNOWN", at });
    expect(filesOf(disk, "")).toEqual(filesOf(intact, ""));
  },
);
