/** N-407: finds the heights in a history log without its index, from the checksums of the records. */

import { readFileSync } from "node:fs";
import { decode, type Height, isRejection, unpackList } from "@touchmark/core";
import { EMPTY_RECORDS_MAX } from "@touchmark/node/execution/block-history";
import { laneHeader } from "@touchmark/node/execution/lane-history";
import {
  checksumSeed,
  INDEX_WORD_BYTES,
  listSegments,
  segmentPath,
} from "@touchmark/node/execution/segment-reader";
import { type LogName, outcomeRecord } from "@touchmark/node/execution/tables";
import { withProgress } from "@touchmark/node/runtime/progress";
import { localDisk } from "@touchmark/node/storage/disk";
import { FRAME_HEADER_BYTES, readFrame, readUint32, writeUint32 } from "@touchmark/node/storage/record-frame";

export interface ScannedHeight {
  readonly height: Height;
  /** The height's entry in the log's index. It ends before the first damaged record. */
  readonly entry: Uint8Array;
}

export function* scanLog(chainPath: string, log: LogName): Iterable<ScannedHeight> {
  const segments = listSegments(localDisk, chainPath, log);
  for (const segment of withProgress(`Scanning the files of ${log}`, segments, segments.length)) {
    const bytes = readFileSync(segmentPath(chainPath, log, segment));
    for (let at = 0; at < bytes.length;) {
      const height = heightAt(bytes, at, log);
      if (height === undefined) {
        at++;
        continue;
      }
      const offsets = recordOffsets(bytes, at, height);
      const entry = new Uint8Array((1 + offsets.length) * INDEX_WORD_BYTES);
      for (const [i, word] of [segment, ...offsets].entries()) writeUint32(entry, i * INDEX_WORD_BYTES, word);
      yield { height, entry };
      at = offsets.at(-1) ?? bytes.length;
    }
  }
}

function frameEnd(bytes: Uint8Array, at: number): number {
  return at + FRAME_HEADER_BYTES + readUint32(bytes, at + FRAME_HEADER_BYTES / 2);
}

/** The height whose first record is at this offset. That record has one item, which names the height. */
function heightAt(bytes: Uint8Array, at: number, log: LogName): Height | undefined {
  const end = frameEnd(bytes, at);
  const [item] = (end <= bytes.length && unpackList(bytes.subarray(at + FRAME_HEADER_BYTES, end))) || [];
  if (item === undefined) return undefined;
  const first = log === "blocks" ? decode(outcomeRecord, item) : decode(laneHeader, item);
  if (isRejection(first)) return undefined;
  const { height } = "cut" in first ? first.cut : first;
  return readFrame(bytes, at, checksumSeed(height, 0)) === undefined ? undefined : height;
}

/** The start of each record of a height, and the end of the last one. */
function recordOffsets(bytes: Uint8Array, start: number, height: Height): readonly number[] {
  const offsets = [start];
  for (let [at, empty] = [start, 0]; empty <= EMPTY_RECORDS_MAX;) {
    const isPresent = readFrame(bytes, at, checksumSeed(height, offsets.length - 1)) !== undefined;
    [at, empty] = isPresent ? [frameEnd(bytes, at), 0] : [at, empty + 1];
    offsets.push(at);
  }
  return offsets.slice(0, -EMPTY_RECORDS_MAX - 1);
}
