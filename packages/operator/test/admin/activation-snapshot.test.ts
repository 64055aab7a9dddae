import { mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Height } from "@touchmark/core";
import { homePaths } from "@touchmark/node/config/home";
import { LEDGER_VERSION } from "@touchmark/state";
import { expect, test } from "vitest";
import { temporaryDirectory } from "../../../node/test/execution/threads.ts";
import { keepActivationSnapshot } from "../../src/admin/activation-snapshot.ts";

const ACTIVATION = Height.of(10);
const EARLIER = `version-${LEDGER_VERSION - 1}-height-3.snapshot`;
const nameAt = (height: number) => `version-${LEDGER_VERSION}-height-${height}.snapshot`;

/** Each wait brings the next of the checkpoints. Exports fail below the height `spaceFrom`. */
async function keep(files: readonly string[], checkpoints: readonly number[], spaceFrom = 0) {
  const paths = homePaths(temporaryDirectory());
  mkdirSync(paths.snapshots, { recursive: true });
  for (const name of files) writeFileSync(join(paths.snapshots, name), "");
  const stopping = new AbortController();
  const [waits, attempts]: [number[], number[]] = [[], []];
  const wait = (ms: number) => {
    if (waits.push(ms) === checkpoints.length) stopping.abort();
    return Promise.resolve();
  };
  const checkpointHeight = () => checkpoints[waits.length] ?? 0;
  const exportTo = (path: string) => {
    const height = Height.of(checkpointHeight());
    attempts.push(height);
    writeFileSync(path, "", { flag: "wx" });
    return height < spaceFrom ? Promise.reject(new Error("no space")) : Promise.resolve({ height });
  };
  const versions = () => ({ active: LEDGER_VERSION, from: ACTIVATION });
  const log = { info: () => undefined, warn: () => undefined };
  await keepActivationSnapshot({ paths, log, versions, checkpointHeight, exportTo, wait }, stopping.signal);
  return { attempts, waits, files: readdirSync(paths.snapshots) };
}

test("N-1060 a node exports the first checkpoint of its version, and removes what a crash has left", async () => {
  const result = await keep([EARLIER, "export", "export.new"], [9, 9, 12, 15]);
  expect(result).toMatchObject({ attempts: [12], files: [nameAt(12)] });
  expect(await keep([EARLIER, nameAt(12)], [15])).toMatchObject({ attempts: [], files: [nameAt(12)] });
});

test("N-1060 after a failure, a node keeps the earlier snapshot, and tries later checkpoints less and less often", async () => {
  expect((await keep([EARLIER], [12], 20)).files).toContain(EARLIER);
  expect(await keep([EARLIER], [12, 12, 15, 20], 20)).toEqual({
    attempts: [12, 15, 20],
    waits: [2_000, 2_000, 4_000],
    files: [nameAt(20)],
  });
});
