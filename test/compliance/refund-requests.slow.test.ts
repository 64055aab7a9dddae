/** RC-8: an issuer that confirms every preselected request pays only for goods that it made and recalled. */
import { type Id, must, Nanos } from "@touchmark/core";
import { type Keyspace, PieceTree, patternSerial } from "@touchmark/state";
import { reviewRefunds } from "@touchmark/tasks/internal/recalls";
import { beforeEach, expect, test } from "vitest";
import { idIn } from "../../packages/state/test/modules/certification/world.ts";
import { BatchFixture } from "../../packages/state/test/modules/fabrication/batch-fixture.ts";
import { ADD_PARTNER } from "../../packages/state/test/modules/purchasing/outside-fixture.ts";
import { REFUND } from "../../packages/state/test/modules/recalls/recall-fixture.ts";
import { digestOf } from "../../packages/state/test/support/parties.ts";

let it: BatchFixture;
beforeEach(() => {
  it = new BatchFixture();
});

function serialised(prefix: string, quantity: number) {
  const [seed, serials] = [
    digestOf(prefix),
    { kind: "pattern", prefix, start: 1, digits: 5, suffix: "" } as const,
  ];
  const all = Array.from({ length: quantity }, (_, at) => patternSerial(serials, at));
  const tree = new PieceTree(it.ledger.chain.hasher, seed, all);
  const convert = (by: string, lot: Id<"lot">, position: number) => {
    const proof = { serial: all[position], siblings: tree.slice(position, position).siblings };
    return idIn(
      it.send(by, { kind: "piece.convert", lot, position, ...proof }),
      "piece.converted",
      "unit",
      "into",
    );
  };
  return { fields: { quantity, pieces: { seed, root: tree.root, serials } }, convert };
}

/** The owners ask, Mia offers what is preselected, and the owners accept. Returns each amount paid, or the reason. */
async function outcomes(
  recall: Id<"rcll">,
  ...requests: readonly (readonly [owner: string, unit: Id<"unit">])[]
) {
  it.spread();
  const get = async <K, V>(space: Keyspace<K, V>, key: K) => it.view.get(space, key);
  const issuer = { get, me: async () => it.ledger.id("Mia") };
  const results: (string | number)[] = [];
  for (const [owner, unit] of requests) {
    const [key, before] = [{ recall, unit }, it.free(owner)];
    it.mustSend(owner, it.requestRefundOp(key));
    const { doubt } = must((await reviewRefunds(issuer, recall, [unit]))[0], "a review");
    if (doubt === undefined) it.mustSend("Mia", it.offerRemedyOp(key, REFUND));
    it.trySend(owner, it.acceptRemedyOp(key, REFUND));
    results.push(it.free(owner) - before || `${doubt}`);
  }
  it.expectInvariants();
  return results;
}

const NOT_NAMED = expect.stringContaining("does not name");

/** Cy has bought the first two pieces of Mia's batch, and Max the other two. */
function soldBatch() {
  const [version, real] = [it.part(), serialised("SN-", 4)];
  const batch = it.make(it.declareBatchOp({ version, consumed: [], ...real.fields }));
  const [owned, resold] = [
    it.pass(it.split(batch, 2), "Mia", "Cy"),
    it.pass(it.split(batch, 2), "Mia", "Max"),
  ];
  return { version, real, batch, owned, resold };
}

test("a contractor that imports pieces from nothing just before the recall gets no refund", async () => {
  const [{ version, real, owned }, fake] = [soldBatch(), serialised("X-", 2)];
  it.mustSend("Mia", { kind: "part.share", versions: [version], with: it.ledger.id("Max"), mayMake: true });
  const invented = it.make(it.importOp({ version, ...fake.fields }), "Max");
  const recall = it.recall("Mia", { kind: "version", id: version });
  expect(
    await outcomes(recall, ["Max", fake.convert("Max", invented, 0)], ["Cy", real.convert("Cy", owned, 0)]),
  ).toEqual(["another company made it", 50]);
});

test("a distributor that takes back pieces from outside on paper gets no refund, even after a split", async () => {
  const { version, real, owned, resold } = soldBatch();
  const send = { kind: "delivery.send", reference: "D1", partner: digestOf("Nord"), token: digestOf("D1") };
  const sent = it.mustSend("Max", ADD_PARTNER, { ...send, items: [{ lot: resold, quantity: 2 }] });
  const recall = it.recall("Mia", { kind: "version", id: version });
  const items = [{ lot: idIn(sent, "delivery.sent", "lot", "lot"), quantity: 2 }];
  const taken = it.mustSend("Max", { kind: "delivery.takeBack", items, reason: "Recalled" });
  const back = idIn(taken, "delivery.reduced", "lot", "into");
  it.mustSend("Max", { kind: "lot.release", lot: back });
  const returned = expect.stringContaining("came back from outside");
  expect(
    await outcomes(
      recall,
      ["Max", real.convert("Max", it.split(back, 1, "Max"), 2)],
      ["Max", real.convert("Max", back, 3)],
      ["Cy", real.convert("Cy", owned, 0)],
    ),
  ).toEqual([returned, returned, 50]);
});

test("good pieces that are merged with a recalled lot get no refund", async () => {
  const real = serialised("SN-", 3);
  const batch = it.make(it.declareBatchOp({ version: it.part(), consumed: [], ...real.fields }));
  const [bad, good] = [it.pass(it.split(batch, 1), "Mia", "Cy"), it.pass(it.split(batch, 2), "Mia", "Cy")];
  const recall = it.recall("Mia", { kind: "lot", id: bad });
  const merged = idIn(it.send("Cy", it.mergeOp(bad, good)), "lot.merged", "lot", "lot");
  expect(await outcomes(recall, ["Cy", real.convert("Cy", merged, 1)])).toEqual([NOT_NAMED]);
});

test.each(["machine", "lot"] as const)(
  "good pieces that a reversal marks get no refund in a %s's recall",
  async (kind) => {
    const [faulty, good] = [serialised("SN-", 5), serialised("W-", 5)];
    const washers = it.pass(it.split(it.imported({ version: it.part(), ...good.fields }), 5), "Mia", "Max");
    const job = it.running({ ...it.stock(), version: it.part() }, { quantity: 5 });
    const batch = it.make(it.produceBatchOp(job, faulty.fields), "printer");
    const [bad, honest] = [
      it.pass(it.split(batch, 1), "Mia", "Max"),
      it.pass(it.split(batch, 4), "Mia", "Cy"),
    ];
    const period = { from: Nanos.of(0n), to: it.ledger.now };
    const recall = it.recall(
      "Mia",
      kind === "lot" ? { kind, id: batch } : { kind, id: it.printer, ...period },
    );
    it.spread();
    const consumed = [
      { lot: washers, quantity: 5 },
      { lot: bad, quantity: 1 },
    ];
    const dummy = it.make(
      it.declareBatchOp({ version: it.part("Max"), quantity: 1, consumed, acknowledged: 1 }),
      "Max",
    );
    it.spread();
    const back = idIn(it.send("Max", it.reverseOp(dummy, 1, consumed)), "lot.restored", "lot", "into");
    it.spread();
    expect(
      await outcomes(recall, ["Max", good.convert("Max", back, 0)], ["Cy", faulty.convert("Cy", honest, 1)]),
    ).toEqual([NOT_NAMED, 50]);
  },
);

test("RC-30 a unit that was made from a recycled unit of a listed job gets no refund", async () => {
  const [listed, recycled] = [it.madeFrom(it.giveLot("Mia", 100)), it.madeFrom(it.giveLot("Mia", 100))];
  const blended = it.madeFrom(it.recycle(recycled.unit));
  for (const { unit } of [blended, listed]) it.sell(unit, "Mia", "Cy");
  const recall = it.recall("Mia", { kind: "jobs", ids: [listed.job, recycled.job] });
  expect(await outcomes(recall, ["Cy", blended.unit], ["Cy", listed.unit])).toEqual([NOT_NAMED, 50]);
});
