/** Copies a chain database and its history logs, which a running node may append to and prune. */
import { copyFileSync, existsSync, mkdirSync, rmSync, truncateSync } from "node:fs";
import { join } from "node:path";
import {
  Extent,
  LOG_INDEXES,
  listSegments,
  SegmentReader,
  segmentPath,
} from "@touchmark/node/execution/segment-reader";
import {
  decodeRecord,
  decodeTableKey,
  LOG_NAMES,
  type RecordSource,
  readRecord,
  tables,
} from "@touchmark/node/execution/tables";
import { linkOrCopy } from "@touchmark/node/runtime/durable-file";
import { NodeError } from "@touchmark/node/runtime/errors";
import { reportProgress } from "@touchmark/node/runtime/progress";
import { localDisk } from "@touchmark/node/storage/disk";
import type { LevelStore } from "@touchmark/node/storage/level-store";
import { DatabaseSnapshot } from "./databases.ts";

/** Call before the database snapshot is taken, so that few segments are left to copy afterwards. */
export function linkClosedSegments(from: string, to: string): void {
  for (const log of LOG_NAMES) {
    mkdirSync(join(to, log), { recursive: true, mode: 0o700 });
    for (const segment of listSegments(localDisk, from, log).slice(0, -1)) {
      const path = segmentPath(from, log, segment);
      try {
        linkOrCopy(path, segmentPath(to, log, segment));
      } catch (error) {
        if (existsSync(path)) throw error;
      }
    }
  }
}

/**
 * Makes the segments in `to` exactly those that the snapshot refers to. Call it as soon as the snapshot is
 * taken, because the node keeps pruning. Lanes go first, since they can be pruned within minutes (N-393).
 */
export function copyRemainingSegments(snapshot: RecordSource, to: string): void {
  for (const log of LOG_NAMES.toReversed()) {
    const { oldest = 0, newest = 0, end = 0 } = readRecord(snapshot, tables.logBounds, log) ?? {};
    const last = end === 0 ? newest - 1 : newest;
    // The newest segment is truncated below, which through a link would destroy the node's own data.
    for (const segment of listSegments(localDisk, to, log)) {
      if (segment < oldest || segment >= newest) rmSync(segmentPath(to, log, segment));
    }
    for (let segment = oldest; segment <= last; segment++) {
      const source = segmentPath(snapshot.path, log, segment);
      const path = segmentPath(to, log, segment);
      if (!existsSync(path)) {
        if (!existsSync(source)) throw new NodeError("STORE_CORRUPT", { at: source, detail: "missing file" });
        copyFileSync(source, path);
      }
      if (segment === newest) truncateSync(path, end);
    }
  }
}

/** Copies the database and the history as of one moment. Call `linkClosedSegments` first. */
export async function copyChain(from: string, to: string): Promise<void> {
  const snapshot = await DatabaseSnapshot.open(from);
  try {
    copyRemainingSegments(snapshot, to);
    await snapshot.copyTo(to);
  } finally {
    await snapshot.close();
  }
}

/** Throws `STORE_CORRUPT` unless every record that the database refers to matches its checksum. */
export function verifySegments(store: LevelStore): void {
  for (const log of LOG_NAMES) {
    const index = LOG_INDEXES[log];
    const highest = readRecord(store, tables.logBounds, log)?.highest;
    const segments = new SegmentReader(log, store, localDisk);
    try {
      for (const { key, value } of store.entries(index.number)) {
        const height = decodeTableKey(index, key, store.path);
        segments.readAll(new Extent(height, decodeRecord(index, value, store.path)));
        reportProgress(`Checking ${log}`, height, highest);
      }
    } finally {
      segments.close();
    }
  }
}
