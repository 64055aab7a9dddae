/** Attacks on recalls and batches by members that hold a valid role. */
import { DAY, type Id, MINUTE, must, Nanos } from "@touchmark/core";
import { budgetUsage, companyBudgetOf } from "@touchmark/engine";
import { enact } from "@touchmark/engine/testing";
import { afterEach, beforeEach, expect, test } from "vitest";
import { recalls, spreadQueues } from "../../../src/records/recalls.ts";
import { countsOf } from "../../../src/shared/warnings/marks.ts";
import { digestOf } from "../../support/parties.ts";
import { idIn, REASON } from "../certification/world.ts";
import { BatchFixture } from "../fabrication/batch-fixture.ts";
import { LARGE_BUDGETS, REFUND, REPAIR } from "./recall-fixture.ts";

let it: BatchFixture;
beforeEach(() => {
  it = new BatchFixture(LARGE_BUDGETS);
});
afterEach(() => it.expectInvariants());

const ofLot = (id: Id<"lot">) => ({ kind: "lot", id }) as const;
const openMarks = (id: Id<"lot">) => countsOf(it.view, ofLot(id)).open;
const withdrawOp = (recall: Id<"rcll">) => ({ kind: "recall.withdraw", recall });

/** RC-18: the issuer can still open notices, but cannot pay a surcharge. */
function useUpNoticeBudget(name: string): void {
  const { id, bytesPerDay: rate } = companyBudgetOf(it.view, it.ledger.id(name), "notices");
  it.ledger.plant(budgetUsage, id, { level: DAY - 30n * MINUTE, at: it.ledger.now, rate });
}

function mergeAs(by: string, ...lots: readonly Id<"lot">[]): Id<"lot"> {
  return idIn(it.mustSend(by, it.mergeOp(...lots)), "lot.merged", "lot", "lot");
}

test("RC-1 a customer that splits and merges its goods cannot recall them", () => {
  for (const [origin, producer] of [
    [it.make(), "Mia"],
    [it.giveLot("Mia", 10), "Sue"],
  ] as const) {
    const bought = it.pass(it.split(origin, 2), "Mia", "Cy");
    const recall = it.recallOp(ofLot(mergeAs("Cy", it.split(bought, 1, "Cy"), bought)));
    expect([it.trySend("Cy", recall), it.trySend(producer, recall)]).toEqual(["NOT_YOURS", "ok"]);
  }
});

test("RC-17 a certifier recalls only the output of an owner that accepted its certificate", () => {
  const { unit } = it.madeFrom(it.giveLot("Mia", 100));
  const certificate = it.certify("Cert", { kind: "machine", id: it.printer });
  const source = { kind: "machine", id: it.printer, from: Nanos.of(0n), to: it.ledger.now } as const;
  const recall = () => it.trySend("Cert", it.recallOp(source, [certificate]));
  const accept = (by: string) => it.trySend(by, { kind: "certificate.accept", certificate });
  const sell = (from: string, to: string) => {
    it.mustSend(from, { kind: "machine.offer", machine: it.printer, to: it.ledger.id(to) });
    it.mustSend(to, { kind: "machine.accept", machine: it.printer });
  };
  expect(recall()).toBe("NOT_YOURS");
  expect(["Cert", "Max"].map(accept)).toEqual(["NOT_YOURS", "NOT_YOURS"]);
  sell("Mia", "Max");
  expect([accept("Max"), recall()]).toEqual(["ok", "ok"]);
  it.spread();
  expect(it.isAffected(unit)).toBe(false);
  sell("Max", "Mia");
  it.ledger.wait(91n * DAY);
  expect([recall(), accept("Mia"), recall()]).toEqual(["NOT_YOURS", "ok", "ok"]);
  it.spread();
  expect(it.isAffected(unit)).toBe(true);
});

test("PT-3 an open job makes nothing after the consent ends, and the owner learns what was made before", () => {
  const version = it.part("Max");
  const share = (mayMake: boolean) =>
    it.mustSend("Max", { kind: "part.share", versions: [version], with: it.ledger.id("Mia"), mayMake });
  share(true);
  const job = it.running({ ...it.stock(), version }, { quantity: 10 });
  const made = [it.produceBatchOp(job), it.importOp({ version })].flatMap(
    (op) => it.mustSend("Mia", op).events,
  );
  share(false);
  for (const op of [it.produceBatchOp(job), it.produceOp(job, 1)])
    expect(it.trySend("printer", op)).toBe("NOT_YOURS");
  const report = { version, owner: it.ledger.id("Max"), maker: it.ledger.id("Mia"), quantity: 2 };
  expect(made.filter(({ kind }) => kind === "part.made")).toMatchObject([report, report]);
  expect(it.trySend("Mia", { kind: "job.abort", job })).toBe("ok");
});

test("BA-6 emptying a batch's first lot does not prevent a failure", () => {
  const batch = it.imported();
  it.split(batch, 1_000);
  expect([0, 2].map((defective) => it.trySend("Mia", it.sampleOp(batch, defective)))).toEqual([
    "WRONG_STATUS",
    "ok",
  ]);
  expect([it.batch(batch).verdict, it.lot(batch).status]).toEqual(["FAIL", "EXHAUSTED"]);
});

test("PC-7 no pattern repeats a serial number of the same maker and part", () => {
  const part = it.part();
  const importSerials = (pattern: object, quantity = 1, version = part) => {
    const serials = { kind: "pattern", prefix: "S", digits: 4, suffix: "", ...pattern };
    const pieces = { seed: digestOf(it.serial()), root: digestOf("root"), serials };
    return it.trySend("Mia", it.importOp({ version, quantity, pieces }));
  };
  expect(importSerials({ start: 4_000 }, 1_000)).toBe("ok");
  expect(importSerials({ start: 3_999 }, 2)).toBe("DUPLICATE");
  expect(importSerials({ start: 4_999, digits: 6 })).toBe("DUPLICATE");
  // Both of these patterns spell S4500.
  expect(importSerials({ prefix: "S4", start: 500, digits: 3 })).toBe("PIECES_MISMATCH");
  expect(importSerials({ start: 450, digits: 3, suffix: "0" })).toBe("PIECES_MISMATCH");
  for (const start of [3_999, 5_000]) expect(importSerials({ start })).toBe("ok");
  expect(importSerials({ start: 4_000 }, 1, it.part())).toBe("ok");
});

test("BA-4 an import that reuses a batch number has that batch's earlier and later recalls", () => {
  const version = it.part();
  const batch = it.imported({ version, number: "B1" });
  it.recall("Mia", ofLot(batch));
  const imports = ["B1", "B1", "B2"].map((number) => it.imported({ version, number }));
  expect(imports.map(openMarks)).toEqual([1, 1, 0]);
  it.recall("Mia", ofLot(batch));
  it.spread();
  expect(imports.map(openMarks)).toEqual([2, 2, 0]);
  expect(openMarks(it.make(it.declareBatchOp({ version, number: "B1", consumed: [] })))).toBe(2);
});

test("RC-18 an issuer cannot open a seventeenth recall of one source", () => {
  const machine = { kind: "machine", id: it.printer, from: Nanos.of(0n), to: it.ledger.now } as const;
  for (const source of [ofLot(it.imported()), machine]) {
    const first = it.recall("Mia", source);
    it.flood("Mia", source, 15);
    expect(it.trySend("Mia", it.recallOp(source))).toBe("RECALL_LIMIT");
    expect(it.trySend("Mia", withdrawOp(first), it.recallOp(source))).toBe("ok");
  }
});

test("RC-18 harmless recalls do not keep their issuer's next recall from the goods", () => {
  const { root, lot } = it.certifiedLot();
  const child = it.split(lot, 10);
  it.flood("Sue", ofLot(lot));
  const real = it.recall("Sue", ofLot(root));
  it.spread();
  expect([lot, child].map((id) => it.isMarked(real, ofLot(id)))).toEqual([true, true]);
});

test("RC-18 a merge with harmless recalls of the same issuer does not remove a recall", () => {
  const [harmless, bad] = [it.giveLot("Mia", 1), it.giveLot("Mia", 100)];
  it.flood("Sue", ofLot(harmless));
  const real = it.recall("Sue", ofLot(bad));
  const merged = it.merge(harmless, bad);
  it.spread();
  expect(it.isMarked(real, ofLot(merged))).toBe(true);
});

test("RC-18 an issuer's budget limits its marks above 16, and no recall is lost", () => {
  const { root, lot } = it.certifiedLot();
  const [middle, leaf] = [it.split(lot, 10), it.split(lot, 10)];
  const child = it.split(it.merge(middle, leaf), 5);
  const recalled = [middle, leaf, lot, root].flatMap((id) =>
    Array.from({ length: 16 }, () => it.recall("Sue", ofLot(id))),
  );
  it.recall("Cert", ofLot(root));
  it.spread();
  expect(openMarks(child)).toBeLessThanOrEqual(16 + 24 + 1);
  it.expectInvariants();
  const waiting = must(
    recalled.find((id) => !it.isMarked(id, ofLot(child))),
    "a waiting recall",
  );
  it.mustSend("Sue", ...recalled.filter((id) => id !== waiting).map(withdrawOp));
  it.spread();
  expect([it.isMarked(waiting, ofLot(child)), openMarks(child)]).toEqual([true, 2]);
});

test("RC-18 a certifier's own recalls do not keep its block out", () => {
  const { root, lot } = it.certifiedLot();
  it.flood("Cert", ofLot(lot), 16);
  it.mustSend("Cert", { kind: "lot.block", lot: root, reason: REASON });
  it.spread();
  expect(countsOf(it.view, ofLot(lot)).blocks).toBe(1);
});

test("RC-18 a repair gives its mark to a waiting recall, also in the assembly", () => {
  const [{ job, unit }, assembly] = [it.madeFrom(it.giveLot("Mia", 100)), it.liveUnit()];
  it.mustSend("Mia", it.installOp(unit, assembly));
  const first = it.recalled(unit);
  it.flood("Mia", { kind: "units", ids: [unit] }, 15);
  useUpNoticeBudget("Mia");
  const waiting = it.recall("Mia", { kind: "job", id: job });
  it.spread();
  const marked = () => [unit, assembly].map((id) => it.isMarked(waiting, { kind: "unit", id }));
  expect(marked()).toEqual([false, false]);
  it.mustSend("Mia", it.offerRemedyOp(first, REPAIR), it.acceptRemedyOp(first, REPAIR));
  expect(marked()).toEqual([true, true]);
});

test("RC-7 one vote withdraws all recalls of an issuer", () => {
  const lot = it.make();
  const child = it.split(lot, 1);
  it.mustSend("Mia", withdrawOp(it.recall("Mia", ofLot(lot))));
  it.recall("Mia", ofLot(lot));
  it.flood("Mia", ofLot(lot), 15);
  const real = it.recall("Ada", ofLot(lot));
  expect(enact(it.ledger, { kind: "recall.withdrawAll", participant: it.ledger.id("Mia") })).toBe("EXECUTED");
  it.spread();
  const open = it.ledger.store.all(recalls).filter(([, { status }]) => status === "OPEN");
  expect(open.map(([id]) => id)).toEqual([real]);
  expect(openMarks(child)).toBe(1);
});

test("RC-18 repairs do not clear a unit while a recall waits at its job", () => {
  const { job, unit } = it.madeFrom(it.giveLot("Mia", 100));
  const keys = Array.from({ length: 16 }, () => ({
    unit,
    recall: it.recall("Mia", { kind: "job", id: job }),
  }));
  useUpNoticeBudget("Mia");
  it.recall("Mia", { kind: "machine", id: it.printer, from: Nanos.of(0n), to: it.ledger.now });
  const codes = keys.map((key) =>
    it.trySend("Mia", it.offerRemedyOp(key, REPAIR), it.acceptRemedyOp(key, REPAIR)),
  );
  expect(codes.slice(-2)).toEqual(["ok", "WRONG_STATUS"]);
  expect(it.isAffected(unit)).toBe(true);
});

test("RC-16 the recall of a job without output is not on the product's page", () => {
  const recall = it.recall("Mia", { kind: "job", id: it.running() });
  expect(it.isMarked(recall, { kind: "product", id: it.version })).toBe(false);
});

test("RC-17 a certifier cannot recall a job that started after the machine's certificate expired", () => {
  const lot = it.giveLot("Mia", 100);
  const issue = {
    ...it.certificateOp(lot),
    subject: { kind: "machine", id: it.printer },
    until: it.after(DAY),
  };
  const certificate = idIn(it.mustSend("Cert", issue), "certificate.issued", "cert", "certificate");
  it.mustSend("Mia", { kind: "certificate.accept", certificate });
  const early = it.madeFrom(lot);
  it.ledger.wait(DAY);
  const late = it.madeFrom(lot);
  it.mustSend(
    "Cert",
    it.recallOp({ kind: "machine", id: it.printer, from: Nanos.of(0n), to: it.ledger.now }, [certificate]),
  );
  it.spread();
  expect([early, late].filter(({ unit }) => it.isAffected(unit))).toEqual([early]);
});

test("RC-9 a product made from a recalled lot gets no refund until the issuer offers one", () => {
  const lot = it.giveLot("Mia", 100);
  const key = { unit: it.madeFrom(lot).unit, recall: it.recall("Sue", ofLot(lot)) };
  it.mustSend("Mia", {
    kind: "pay.transfer",
    to: it.ledger.id("Sue"),
    currency: "EUR",
    amount: 100,
  });
  const codes = [it.requestRefundOp(key), it.offerRemedyOp(key, REFUND)].map((op, at) => {
    it.mustSend(at === 0 ? "Mia" : "Sue", op);
    return it.trySend("Mia", it.acceptRemedyOp(key, REFUND));
  });
  expect(codes).toEqual(["REMEDY_NOT_OFFERED", "ok"]);
});

test("B-1 a recalled lot cannot be withdrawn and registered again", () => {
  const lot = it.register(10);
  it.recall("Sue", ofLot(lot));
  expect(it.trySend("Sue", { kind: "lot.withdraw", lot })).toBe("LOT_ALREADY_USED");
});

test("RC-13 a chain of pending lots takes a fixed number of turns for each lot", () => {
  const length = 20;
  let { lot } = it.certifiedLot();
  it.flood("Sue", ofLot(lot), 16);
  it.recall("Cert", ofLot(lot));
  for (let quantity = length; quantity > 0; quantity--) {
    const ops = [{ kind: "lot.split", lot, quantities: [quantity] }];
    lot = idIn(it.ledger.sendAny({ by: "Mia", ops, time: it.after(1n) }), "lot.split", "lot", "part");
  }
  it.spread();
  expect(openMarks(lot)).toBe(17);
  expect(it.view.get(spreadQueues, it.ledger.id("Mia"))?.end).toBeLessThanOrEqual(3 * length);
});
