import { expect, test } from "vitest";
import { BOB, EVE, Rig } from "./rig.ts";

function rigWithBudget(): Rig {
  const rig = new Rig();
  rig.budget = { client: 2, peer: 4 };
  return rig;
}

test("N-650 transactions above the budget are not stored, passed to the replica or gossiped", () => {
  const rig = rigWithBudget();
  const results = rig.submit([...rig.createMany(4, () => 1), rig.create(2)]);
  rig.run(50);
  expect(results).toEqual(["received", "received", "rejected", "rejected", "received"]);
  const gossiped = rig.bundles.reduce((sum, it) => sum + it.size, 0);
  expect([rig.stored.length, rig.unordered.length, gossiped]).toEqual([3, 3, 3]);
});

test("N-650 once the budget is used up, new transactions are rejected unverified, and accepted ones stay received", () => {
  const rig = rigWithBudget();
  const accepted = rig.createMany(2, () => 1);
  rig.submit(accepted);
  rig.run(50);
  const results = rig.submit([...accepted, rig.create(1)]);
  rig.run(50);
  expect([results, rig.timestamped.length]).toEqual([["received", "received", "rejected"], 2]);
});

test("N-650 forged transactions do not use the budget of the sender that they name", () => {
  const rig = rigWithBudget();
  const results = rig.submit([...rig.createMany(5, () => 1, { isForged: true }), rig.create(1)]);
  rig.run(50);
  expect([results.at(-1), rig.charged.get(1)]).toEqual(["received", 1]);
});

test("N-650 gossip from all peers uses one budget, and a peer is not blamed for exceeding it", () => {
  const rig = rigWithBudget();
  for (const peer of [EVE, BOB])
    rig.mempool.receiveBundle(
      peer,
      rig.createMany(3, () => 1),
    );
  rig.run(50);
  expect([rig.stored.length, rig.blamed]).toEqual([4, []]);
});

test("N-650 requested bodies are stored above the budget, but only those within it may be sighted", () => {
  const rig = rigWithBudget();
  const transactions = rig.createMany(5, () => 1);
  rig.mempool.receiveRequested(EVE, transactions);
  rig.run(50);
  const answers = () => transactions.map(({ txid }) => rig.mempool.isWithinBudget(txid));
  expect([rig.stored.length, answers()]).toEqual([5, [true, true, true, true, false]]);
  expect([answers(), rig.charged.get(1)]).toEqual([[true, true, true, true, false], 4]);
});

test("N-650 replaying an ordered transaction uses neither disk space nor its sender's budget", () => {
  const rig = rigWithBudget();
  const transaction = rig.create(1);
  rig.onStep = ({ kind }) => kind === "checked" && rig.mempool.declined(transaction.txid, "ORDERED");
  for (let i = 0; i < 5; i++) {
    const results = rig.submit([transaction]);
    rig.run(10);
    rig.mempool.release([transaction.txid]);
    rig.run(10);
    expect(results).toEqual(["received"]);
  }
  expect([rig.stored, rig.charged.get(1)]).toEqual([[], 0]);
});
