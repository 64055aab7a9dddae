import { SECOND } from "@touchmark/core";
import { expect, test } from "vitest";
import { eventsOf, MS, orderOf, submitMany } from "../support/cluster-checks.ts";
import { SmallCluster, T0 } from "../support/small-cluster.ts";

const PROGRESS = new Set(["commit", "committed", "final", "finality", "block"]);

/** The `starved` validators see no progress and time out. Only `audience` receives the complaints of `faulty`. */
function run(n: number, starved: readonly number[], faulty: readonly number[], audience: readonly number[]) {
  const cluster = new SmallCluster(n);
  cluster.drops = (from, to, { kind }) => {
    if (faulty.includes(from.index) && kind === "viewChange") return true;
    if (faulty.includes(from.index) && kind === "complaint") return !audience.includes(to.index);
    // Every validator keeps voting, so that only the starved ones time out.
    return starved.includes(to.index) && PROGRESS.has(kind);
  };
  cluster.submit(T0 + 10n * MS, "first");
  cluster.run(T0 + 1_500n * MS);
  for (const index of faulty) cluster.crash(cluster.at(index));
  cluster.drops = () => false;
  submitMany(cluster, 10, cluster.now, 10n * MS);
  cluster.run(cluster.now + 900n * MS);
  const correct = cluster.nodes.filter((node) => !node.isDown);
  for (const node of correct) expect(orderOf(node)).toHaveLength(11);
  return correct.map((node) => eventsOf(node, "viewChange").map(({ event }) => event.view));
}

test("P-12 a validator that times out does not leave on f complaints that only it receives", () => {
  expect(run(4, [2, 3], [3], [2])).toEqual([[], [], []]);
  expect(run(7, [4, 5, 6], [5, 6], [4])).toEqual([[], [], [], [], []]);
});

test("P-12 if one validator leaves on selective complaints, the validators without a timeout follow", () => {
  expect(run(7, [2, 3, 4, 5, 6], [5, 6], [4])).toEqual([[1], [1], [1], [1], [1]]);
});

test.each([2, 3])("P-12 with %i validators, one timeout changes the view for all", (n) => {
  expect(run(n, [1], [], [])).toEqual(Array(n).fill([1]));
});

test("P-12, P-6 lost complaints are repeated, also after a restart", () => {
  const cluster = new SmallCluster(4);
  cluster.crash(cluster.at(0));
  cluster.drops = (_from, _to, { kind }) => kind === "complaint";
  cluster.submit(T0 + 10n * MS, "one", 1);
  cluster.run(T0 + 5n * SECOND);
  cluster.restart(cluster.at(2));
  cluster.drops = () => false;
  cluster.run(cluster.now + 1_100n * MS);
  for (const node of cluster.nodes.slice(1)) expect(orderOf(node)).toHaveLength(1);
});

test("P-12 complaints that another peer relays do not count", () => {
  const cluster = new SmallCluster(4);
  cluster.drops = (_from, to, { kind }) => kind === "complaint" || (to.index > 1 && PROGRESS.has(kind));
  cluster.submit(T0 + 10n * MS, "one");
  cluster.run(T0 + 1_500n * MS);
  const complaints = cluster.nodes
    .flatMap(({ sent }) => sent)
    .filter((it) => it.message.kind === "complaint");
  expect(complaints.length).toBeGreaterThan(1);
  for (const { message } of complaints) cluster.inject(cluster.at(1), cluster.at(0), message);
  cluster.run(cluster.now + 100n * MS);
  expect(eventsOf(cluster.at(0), "complained")).toEqual([]);
});
