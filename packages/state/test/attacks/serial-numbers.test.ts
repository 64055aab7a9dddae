/** A maker uses a serial number twice, to deny a refund or to give recalled goods a clean passport. */
import { afterEach, beforeEach, expect, test } from "vitest";
import { BatchFixture } from "../modules/fabrication/batch-fixture.ts";
import { TestBatch } from "../modules/materials/piece-fixture.ts";
import { REFUND } from "../modules/recalls/recall-fixture.ts";
import { codeOf } from "../support/ledger.ts";
import { digestOf } from "../support/parties.ts";

let it: BatchFixture;
beforeEach(() => {
  it = new BatchFixture();
});
afterEach(() => it.expectInvariants());

const PATTERN = { kind: "pattern", prefix: "PIN-", start: 0, digits: 1, suffix: "" } as const;
const PIECES = { seed: digestOf("other seed"), root: digestOf("root"), serials: PATTERN };

function makeUnit(serial: string, version = it.version) {
  return it.send("Mia", it.produceOp(it.running({ ...it.stock(), version }), 1, 0, [serial]));
}

test.each<[string, () => unknown]>([
  ["no twin", () => undefined],
  ["a twin of the same part", () => makeUnit("PIN-1")],
  ["a twin of another part", () => expect(codeOf(makeUnit("PIN-1", it.part()))).toBe("ok")],
  ["a twin behind a false pattern", () => new TestBatch(it).convert(1)],
])("PC-4 a recalled piece with %s gets its refund", (_, makeTwin) => {
  const batch = new TestBatch(it);
  it.pass(batch.split([1]), "Mia", "Cy");
  const recall = it.recall("Mia", { kind: "lot", id: batch.id });
  makeTwin();
  const before = it.free("Cy");
  const key = { recall, unit: batch.convert(1, "Cy") };
  it.mustSend("Cy", it.requestRefundOp(key));
  it.mustSend("Mia", it.offerRemedyOp(key, REFUND));
  it.mustSend("Cy", it.acceptRemedyOp(key, REFUND));
  expect(it.free("Cy") - before).toBe(50);
});

test("PC-7 a unit cannot have the serial number of a piece", () => {
  it.make(it.importOp({ pieces: PIECES }));
  const codes = ["PIN-1", "PIN-001", "PIN-2", "PIN", `${"ü".repeat(17)}1`].map((serial) =>
    codeOf(makeUnit(serial)),
  );
  expect(codes).toEqual(["DUPLICATE", "DUPLICATE", "ok", "ok", "ok"]);
});

test("PC-7 a piece cannot have the serial number of a unit", () => {
  makeUnit("PIN-1");
  const codes = [2, 1].map((quantity) => it.trySend("Mia", it.importOp({ pieces: PIECES, quantity })));
  expect(codes).toEqual(["DUPLICATE", "ok"]);
});

test("CO-6 a unit cannot have the serial number of a reversed piece", () => {
  const version = it.part();
  const batch = it.imported({ version, pieces: PIECES, quantity: 2 });
  it.mustSend("Mia", it.reverseOp(batch, 2));
  it.recall("Mia", { kind: "lot", id: batch });
  expect(["PIN-1", "PIN-2"].map((serial) => codeOf(makeUnit(serial, version)))).toEqual(["DUPLICATE", "ok"]);
});
