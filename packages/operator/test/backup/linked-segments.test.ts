import { mkdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { equalBytes, Height } from "@touchmark/core";
import { segmentPath } from "@touchmark/node/execution/segment-reader";
import { LOG_NAMES, recordWrite, tables } from "@touchmark/node/execution/tables";
import { expect, test } from "vitest";
import { temporaryDirectory } from "../../../node/test/execution/threads.ts";
import { copyRemainingSegments, linkClosedSegments } from "../../src/admin/copy-history.ts";

test("N-593 a backup links closed segments, and never truncates one of the node's own", () => {
  const [from, to] = [temporaryDirectory(), temporaryDirectory()];
  for (const log of LOG_NAMES) mkdirSync(join(from, log));
  const pathIn = (directory: string, segment: number) => segmentPath(directory, "blocks", segment);
  for (const segment of [0, 1, 2]) writeFileSync(pathIn(from, segment), "flushed, unflushed");
  // The node has moved on to segment 2, but its latest flush ended inside segment 1.
  const bounds = { oldest: 0, newest: 1, end: 7, highest: Height.of(1) };
  const { key, value } = recordWrite(tables.logBounds, "blocks", bounds);
  linkClosedSegments(from, to);
  copyRemainingSegments({ path: from, get: (it) => (equalBytes(it, key) ? value : undefined) }, to);
  expect([from, to].map((it) => readFileSync(pathIn(it, 1), "utf8"))).toEqual([
    "flushed, unflushed",
    "flushed",
  ]);
  expect(statSync(pathIn(to, 0)).ino).toBe(statSync(pathIn(from, 0)).ino);
});
