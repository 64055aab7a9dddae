/** N-112: copies the history logs of a chain database that a running node may append to and prune. */
import { copyFileSync, existsSync, mkdirSync, rmSync, truncateSync } from "node:fs";
import { join } from "node:path";
import { listSegments, segmentPath } from "../execution/segment-reader.ts";
import { LOG_NAMES, type RecordSource, readRecord, tables } from "../execution/tables.ts";
import { localDisk } from "../storage/disk.ts";

/** Call before the database is copied, which can take so long that the node prunes segments that it needs. */
export function copyClosedSegments(from: string, to: string): void {
  for (const log of LOG_NAMES) {
    mkdirSync(join(to, log), { recursive: true, mode: 0o700 });
    for (const segment of listSegments(localDisk, from, log).slice(0, -1)) {
      const path = segmentPath(from, log, segment);
      try {
        copyFileSync(path, segmentPath(to, log, segment));
      } catch (error) {
        if (existsSync(path)) throw error;
      }
    }
  }
}

/** Makes the copy's segments exactly those that the copied database refers to. */
export function copyRemainingSegments(from: string, copy: RecordSource): void {
  for (const log of LOG_NAMES) {
    const { oldest = 0, newest = 0, end = 0 } = readRecord(copy, tables.logBounds, log) ?? {};
    const last = end === 0 ? newest - 1 : newest;
    for (const segment of listSegments(localDisk, copy.path, log))
      if (segment < oldest || segment > last) rmSync(segmentPath(copy.path, log, segment));
    for (let segment = oldest; segment <= last; segment++) {
      const path = segmentPath(copy.path, log, segment);
      if (!existsSync(path)) copyFileSync(segmentPath(from, log, segment), path);
      if (segment === newest) truncateSync(path, end);
    }
  }
}
