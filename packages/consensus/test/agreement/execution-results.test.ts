import * as core from "@touchmark/core";
import { expect, test } from "vitest";
import { checkExecutionResult, type ExecutionResult } from "../../src/protocol/block.ts";
import { JOINERS_MAX } from "../../src/protocol/messages.ts";
import { VALIDATORS_MAX } from "../../src/protocol/params.ts";
import { DEFAULT_SETTINGS } from "../../src/protocol/settings.ts";
import { Replica } from "../../src/replica/replica.ts";
import { keyOf, signerOf } from "../lanes/lane-world.ts";
import { MS, submitMany } from "../support/cluster-checks.ts";
import { SmallCluster, T0 } from "../support/small-cluster.ts";

const KEYS = Array.from({ length: VALIDATORS_MAX + 1 }, (_, i) => keyOf(signerOf(i + 1))).sort(
  core.compareBytes,
);

function checking(change: Partial<ExecutionResult>): () => void {
  const defaults = {
    nextTimerDue: undefined,
    nextValidators: undefined,
    nextSettings: DEFAULT_SETTINGS,
    suspends: false,
  };
  const executed = { height: core.Height.of(1), stateRoot: core.ZERO_DIGEST, ...defaults };
  const admission = { accepts: () => true };
  return () => checkExecutionResult({ ...executed, joiners: [], suspended: [], admission, ...change });
}

test("E-1 an execution result that exceeds the format limits fails with a specific assertion", () => {
  expect(checking({})).not.toThrow();
  expect(checking({ joiners: KEYS.slice(0, JOINERS_MAX), nextValidators: KEYS.slice(1) })).not.toThrow();
  expect(checking({ joiners: KEYS.slice(0, JOINERS_MAX + 1) })).toThrow("at most 10 joiners");
  expect(checking({ joiners: [...KEYS.slice(0, 2), ...KEYS.slice(0, 1)] })).toThrow(
    "joiners must be distinct",
  );
  expect(checking({ nextValidators: KEYS })).toThrow("1 to 31 keys");
  expect(checking({ nextValidators: [] })).toThrow("1 to 31 keys");
  expect(checking({ nextValidators: KEYS.slice(0, 3).reverse() })).toThrow("ascend");
  expect(checking({ suspended: KEYS })).toThrow("at most 31 validators can be suspended");
});

test("S-2 a duplicate or stale execution result does not replace the sender check", () => {
  const cluster = new SmallCluster(1);
  const node = cluster.at(0);
  submitMany(cluster, 5, T0 + 10n * MS, 10n * MS);
  cluster.run(T0 + 300n * MS);
  const [first] = [...node.executed.values()];
  const height = node.executed.size;
  expect(height).toBeGreaterThan(1);
  const rejectAll = { accepts: () => false };
  const stale = { ...core.must(first, "first execution result"), admission: rejectAll };
  node.replica.step({ now: core.Nanos.of(cluster.now), kind: "executed", executed: stale });
  cluster.submit(cluster.now + MS, "later");
  cluster.run(cluster.now + 300n * MS);
  expect(node.executed.size).toBeGreaterThan(height);
});

test("S-2 recovery sights a body from the WAL only if the state accepts its sender", () => {
  const { config } = new SmallCluster(1).at(0);
  const txid = core.toTxid(new Uint8Array(32).fill(7));
  const validUntil = core.Nanos.of(T0 + core.MINUTE);
  const transaction = { txid, sender: new Uint8Array(32), validUntil, bytes: 200 };
  const sightings = (accepts: boolean): number => {
    const replica = new Replica(config);
    const recovered = {
      records: [{ kind: "body", transaction, arrived: core.Nanos.of(T0 + MS) } as const],
      stateHeight: core.Height.of(0),
      admission: { accepts: () => accepts },
      observeOnly: false,
    };
    const started = replica.step({ now: core.Nanos.of(T0 + 10n * MS), kind: "start", recovered });
    const later = replica.step({ now: core.Nanos.of(T0 + 100n * MS), kind: "tick" });
    const records = [...started, ...later].flatMap((it) => (it.kind === "persist" ? [it.record] : []));
    return records.flatMap((it) => (it.kind === "batch" ? it.batch.sightings : [])).length;
  };
  expect([sightings(true), sightings(false)]).toEqual([1, 0]);
});
