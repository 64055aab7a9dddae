/**
 * N-395: finds the blocks that were appended to the block log after the last flush. They all survive a crash
 * of the process, so the executor can run them again at startup, without waiting for consensus.
 */
import { concatBytes, Height, unpackList } from "@touchmark/core";
import { headOf } from "@touchmark/engine";
import type { DurableStore } from "../storage/buffered-store.ts";
import type { Disk } from "../storage/disk.ts";
import { FRAME_HEADER_BYTES, readFrame } from "../storage/record-frame.ts";
import { type DeliveredBlock, deliveredBlockIn, EMPTY_RECORDS_MAX } from "./block-history.ts";
import { checksumSeed, listSegments, type SegmentRecord, segmentPath } from "./segment-reader.ts";
import { readRecord, tables } from "./tables.ts";

/** The blocks that follow the stored state, up to the first one that is incomplete. */
export function readUnflushedBlocks(database: DurableStore, disk: Disk): readonly DeliveredBlock[] {
  const tail = readTail(database, disk);
  const blocks: DeliveredBlock[] = [];
  let at = 0;
  for (let height = Height.of((headOf(database)?.height ?? 0) + 1); ; height = Height.of(height + 1)) {
    const records: SegmentRecord[] = [];
    for (let misses = 0; misses <= EMPTY_RECORDS_MAX;) {
      const payload = readFrame(tail, at, checksumSeed(height, records.length));
      records.push((payload && unpackList(payload)) ?? []);
      misses = payload === undefined ? misses + 1 : 0;
      at += payload === undefined ? 0 : FRAME_HEADER_BYTES + payload.length;
    }
    const block = deliveredBlockIn(records, database.path);
    if (block === undefined) return blocks;
    blocks.push(block);
  }
}

function readTail(database: DurableStore, disk: Disk): Uint8Array {
  const { newest = 0, end = 0 } = readRecord(database, tables.logBounds, "blocks") ?? {};
  const segments = listSegments(disk, database.path, "blocks").filter((it) => it >= newest);
  const parts = segments.map((segment) => {
    using file = disk.open(segmentPath(database.path, "blocks", segment), "read");
    const from = segment === newest ? end : 0;
    return file.read(from, Math.max(0, file.size() - from));
  });
  return concatBytes(...parts);
}
