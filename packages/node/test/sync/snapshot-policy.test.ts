import { join } from "node:path";
import { defaultParams } from "@touchmark/consensus";
import { Nanos } from "@touchmark/core";
import { expect, test } from "vitest";
import { SnapshotPolicy } from "../../src/sync/snapshot-policy.ts";
import { temporaryDirectory } from "../execution/threads.ts";
import { keyOf } from "../p2p/nodes.ts";

const HEAD = 1_000_000;
const [RETIRED, CURRENT] = [[keyOf(1)], [1, 2, 3, 4].map(keyOf)];

function start(height = 0, directory = temporaryDirectory()): SnapshotPolicy {
  return new SnapshotPolicy({
    path: join(directory, "chain"),
    config: { "storage.archive": true, "storage.history": false },
    params: defaultParams(4),
    isFounder: false,
    configuredPeers: () => CURRENT,
    finalHeight: () => height,
    startedAt: Nanos.of(100n),
  });
}

test("N-47 a new node refuses a snapshot that a sole founder signs with the first validator set", () => {
  const policy = start();
  for (const from of [1, 1, 8, 9]) expect(policy.accepts(keyOf(from), 2 * HEAD, RETIRED)).toBe(false);
  expect(policy.accepts(keyOf(2), HEAD, CURRENT)).toBe(false);
  expect(policy.accepts(keyOf(3), HEAD + 1_000, CURRENT)).toBe(true);
  expect(policy.accepts(keyOf(1), 2 * HEAD, RETIRED)).toBe(false);
});

test("N-47 a new archive node executes every block of a young chain", () => {
  const policy = start();
  for (const from of CURRENT) expect(policy.accepts(from, 1_000, CURRENT)).toBe(false);
});

test("N-47 an archive node may skip blocks until it has first caught up, also after a restart", () => {
  const directory = temporaryDirectory();
  start(0, directory).delivered(Nanos.of(99n));
  const restarted = start(5_000, directory);
  expect(restarted.needsEveryBlock).toBe(false);
  restarted.delivered(Nanos.of(101n));
  expect(restarted.needsEveryBlock).toBe(true);
  expect(start(HEAD, directory).needsEveryBlock).toBe(true);
});
