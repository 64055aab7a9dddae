import { equalBytes, MINUTE, SECOND, toDigest } from "@touchmark/core";
import { expect, test } from "vitest";
import type { Message, ValidatorKey } from "../../src/index.ts";
import { MS, orderOf, submitMany } from "../support/cluster-checks.ts";
import { SmallCluster, T0 } from "../support/small-cluster.ts";

/** Validator 0 leads view 0, and validator 1 leads view 1. */
function startCluster(): SmallCluster {
  const cluster = new SmallCluster(4);
  cluster.run(T0 + SECOND);
  return cluster;
}

function drop(cluster: SmallCluster, senders: readonly number[], ...kinds: readonly Message["kind"][]): void {
  cluster.drops = (from, _, message) => senders.includes(from.index) && kinds.includes(message.kind);
}

function submitAndWait(cluster: SmallCluster): void {
  cluster.submit(cluster.now, "payment", 1);
  cluster.run(cluster.now + 5n * SECOND);
}

/** A validator's diagnosis, with indexes in place of keys. */
function diagnosisAt(cluster: SmallCluster, index: number) {
  const indexOf = (key: ValidatorKey) => cluster.nodes.findIndex((it) => equalBytes(it.key, key));
  const diagnosis = cluster.at(index).replica.diagnose();
  return {
    ...diagnosis,
    leader: indexOf(diagnosis.leader),
    missing: diagnosis.missing.map(indexOf),
    missingComplaints: diagnosis.missingComplaints.map(indexOf),
  };
}

test("an idle chain waits for nothing, even if a validator is down", () => {
  const cluster = startCluster();
  submitAndWait(cluster);
  cluster.crash(cluster.at(3));

  cluster.run(T0 + 2n * MINUTE + 30n * SECOND);

  expect(diagnosisAt(cluster, 1)).toMatchObject({ phase: "idle", missing: [], viewTimeout: SECOND });
});

test("a transaction waits for the lanes of two stopped validators", () => {
  const cluster = startCluster();
  for (const index of [2, 3]) cluster.crash(cluster.at(index));

  submitAndWait(cluster);

  expect(diagnosisAt(cluster, 1)).toMatchObject({ height: 1, leader: 0, phase: "lanes", missing: [2, 3] });
});

test.each([200n, 207n, 213n, 219n])("two validators that stop after %s ms of load are named", (ms) => {
  const cluster = startCluster();
  submitMany(cluster, 60, cluster.now, 7n * MS);
  cluster.run(cluster.now + ms * MS);
  for (const index of [2, 3]) cluster.crash(cluster.at(index));

  cluster.run(cluster.now + 5n * SECOND);

  expect(diagnosisAt(cluster, 1).missing).toEqual([2, 3]);
});

test("an idle chain without a quorum names the silent validators once its next block is due", () => {
  const cluster = startCluster();
  for (const index of [2, 3]) cluster.crash(cluster.at(index));

  cluster.run(T0 + MINUTE + 10n * SECOND);

  expect(diagnosisAt(cluster, 1)).toMatchObject({ phase: "pings", missing: [2, 3] });
});

test("a validator that is cut off with a transaction names the validators that it cannot reach", () => {
  const cluster = startCluster();
  cluster.drops = (from, to) => from !== to && [from.index, to.index].includes(1);

  submitAndWait(cluster);
  cluster.run(cluster.now + 10n * SECOND);

  expect(diagnosisAt(cluster, 1)).toMatchObject({ phase: "pings", missing: [0, 2, 3] });
});

test("a leader that does not propose is named, with the validators that a view change still needs", () => {
  const cluster = startCluster();
  drop(cluster, [0, 3], "preprepare", "complaint", "viewChange");

  submitAndWait(cluster);

  expect(diagnosisAt(cluster, 1)).toMatchObject({
    phase: "proposal",
    missing: [0],
    missingComplaints: [0, 3],
  });
});

test.each<{ phase: string; kinds: readonly Message["kind"][] }>([
  { phase: "prepare", kinds: ["prepare"] },
  { phase: "commit", kinds: ["commit", "committed", "final", "finality"] },
  { phase: "final", kinds: ["final", "finality"] },
])("the validators whose $phase votes do not arrive are named", ({ phase, kinds }) => {
  const cluster = startCluster();
  drop(cluster, [2, 3], ...kinds, "complaint", "viewChange");
  cluster.speculates = () => false;

  submitAndWait(cluster);

  expect(diagnosisAt(cluster, 1)).toMatchObject({ height: 1, view: 0, phase, missing: [2, 3] });
});

test("a signature of another result does not count as a vote", () => {
  const cluster = startCluster();
  drop(cluster, [3], "final", "finality");
  cluster.speculates = () => false;
  // The cluster asks for a node's execution time just before it asks for that node's result.
  cluster.execution = ({ index }) => {
    cluster.resultAt = () => (index === 2 ? { stateRoot: toDigest(new Uint8Array(32).fill(7)) } : {});
    return 0n;
  };

  submitAndWait(cluster);

  expect(diagnosisAt(cluster, 1)).toMatchObject({ phase: "final", missing: [2, 3] });
});

test("a view change without a quorum names the validators that have not joined it, and the doubled timeout", () => {
  const cluster = startCluster();
  drop(cluster, [0, 3], "preprepare", "viewChange", "newView");

  submitAndWait(cluster);

  expect(diagnosisAt(cluster, 2)).toMatchObject({
    view: 1,
    leader: 1,
    phase: "viewChange",
    missing: [0, 3],
  });
  expect(diagnosisAt(cluster, 2).viewTimeout).toBe(2n * SECOND);
});

test("a view change with a quorum waits for the new leader", () => {
  const cluster = startCluster();
  drop(cluster, [0, 1], "preprepare", "newView");

  cluster.submit(cluster.now, "payment", 1);
  cluster.run(cluster.now + 1_500n * MS);

  expect(diagnosisAt(cluster, 2)).toMatchObject({ view: 1, phase: "newView", missing: [1] });
});

test("a validator that lacks a lane's batches names that lane", () => {
  const cluster = startCluster();
  cluster.drops = (_, to, message) => {
    const isOfLane = message.kind === "batch" && equalBytes(message.batch.lane, cluster.at(3).key);
    return to.index === 1 && (isOfLane || message.kind === "block");
  };

  submitAndWait(cluster);

  expect(diagnosisAt(cluster, 1)).toMatchObject({ height: 1, phase: "batches", missing: [3] });
});

test("a validator that lacks a transaction's body says so", () => {
  const cluster = startCluster();
  const { replica } = cluster.at(2);
  const step = replica.step.bind(replica);
  replica.step = (input) => (input.kind === "arrived" || input.kind === "checked" ? [] : step(input));

  submitAndWait(cluster);

  expect(diagnosisAt(cluster, 2)).toMatchObject({ height: 1, phase: "bodies", missing: [] });
});

test("a validator that knows only a certificate waits for the block", () => {
  const cluster = startCluster();
  cluster.drops = (_, to, { kind }) => to.index === 2 && ["preprepare", "cut", "block"].includes(kind);

  submitAndWait(cluster);

  expect(diagnosisAt(cluster, 2)).toMatchObject({ height: 1, phase: "block", missing: [] });
});

test("slow execution blames no other validator", () => {
  const cluster = startCluster();
  cluster.execution = (node) => (node.index === 1 ? undefined : 0n);

  submitAndWait(cluster);

  expect(diagnosisAt(cluster, 1)).toMatchObject({ height: 1, phase: "execution", missing: [] });
});

test("a diagnosis does not change what the replicas send", () => {
  const runWith = (isDiagnosed: boolean) => {
    const cluster = startCluster();
    submitMany(cluster, 20, cluster.now, 7n * MS);
    cluster.crash(cluster.at(0));
    while (cluster.now < T0 + 4n * SECOND) {
      cluster.run(cluster.now + 5n * MS);
      if (isDiagnosed) for (const node of cluster.nodes) node.replica.diagnose();
    }

    expect(orderOf(cluster.at(1))).toHaveLength(20);
    return cluster.nodes.map((node) => node.sent.map(({ at, message }) => `${at} ${message.kind}`));
  };

  expect(runWith(true)).toEqual(runWith(false));
});
