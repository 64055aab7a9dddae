import type { Id } from "@touchmark/core";
import type { Named } from "@touchmark/engine";
import { afterEach, beforeEach, expect, test } from "vitest";
import { Company } from "../../../../engine/test/modules/identity/staff-world.ts";
import { JOB_LOTS_MAX } from "../../../src/records/fabrication.ts";
import { licences } from "../../../src/records/licences.ts";
import { lots } from "../../../src/records/materials.ts";
import { toPositions } from "../../../src/shared/stock/positions.ts";
import { idIn, REASON } from "../certification/world.ts";
import { TestBatch } from "../materials/piece-fixture.ts";
import { BatchFixture } from "./batch-fixture.ts";

const CAP = { kind: "pay.cap" };
const PATTERN = { kind: "pattern", prefix: "S-", start: 1, digits: 1, suffix: "" };
const PIECES = { seed: REASON, root: REASON, serials: PATTERN };

let it: BatchFixture;
let stock: Id<"lot">;
beforeEach(() => {
  it = new BatchFixture();
  stock = it.imported({ quantity: 100 });
});
afterEach(() => it.expectInvariants());

const subject = (id: Id<"lot">) => ({ kind: "lot", id }) as const;
const back = (quantity: number, lot = stock) => [{ lot, quantity }];
const tryReverse = (...args: Parameters<BatchFixture["reverseOp"]>) =>
  it.trySend("Mia", it.reverseOp(...args));

/** Two pieces of a new part, from all that is left of the lot. */
function consumeOp(lot = stock, changes: Partial<Named> = {}): Named {
  return it.declareBatchOp({ version: it.part(), consumed: back(it.lot(lot).left, lot), ...changes }, lot);
}

function restore(...args: Parameters<BatchFixture["reverseOp"]>): Id<"lot"> {
  return idIn(it.mustSend("Mia", it.reverseOp(...args)), "lot.restored", "lot", "into");
}

test("CO-3 attack: stock that went through scrap, splits and a chain of batches all returns", () => {
  const first = it.make(consumeOp(stock, { scrap: 1_000 }));
  const part = it.split(first, 1);
  const returned = restore(it.make(consumeOp(part)), 2, back(1, part));
  const lot = restore(it.merge(first, returned), 2, back(100));
  expect(it.lot(lot)).toMatchObject({ left: 100, batch: stock, parents: [stock], status: "OPEN" });
  expect(it.batch(first).isReversed).toBe(true);
});

test.each([
  ["production", [], "APPROVAL_NEEDED"],
  ["integration", [CAP], "COST_UNKNOWN"],
] as const)("CO-1 CO-5 attack: %s staff reverse nothing without a grant", (role, cap, refusal) => {
  const mia = new Company(it.ledger, "Mia").hire("Max", role);
  const [batch, powder] = [it.make(consumeOp()), it.giveLot("Mia", 10)];
  const writeOffs = [
    it.reverseOp(batch, 2),
    it.reverseOp(batch, 2, back(99)),
    it.reverseOp(batch, 1, back(49)),
    it.reverseOp(batch, 1, back(50)),
    it.reverseOp(batch, 0, back(1)),
    it.reverseOp(it.imported(), 1),
    it.reverseOp(it.make(it.declareBatchOp({}, powder)), 2, back(10, powder)),
  ];
  for (const op of writeOffs) expect(mia.code("Max", ...cap, op)).toBe(refusal);
  mia.allow("Max", role, ["writeOff", "consumption"]);
  expect(mia.send("Max", [...cap, it.reverseOp(batch, 1, back(50))]).events).toContainEqual(
    expect.objectContaining({ kind: "batch.reversed", by: it.ledger.id("Max"), reason: "Mistake" }),
  );
});

test("CO-4 attack: nothing is reversed twice, and only what was consumed returns", () => {
  const batch = it.make(consumeOp());
  expect(tryReverse(batch, 1, back(1, it.imported()))).toBe("QUANTITY_EXCEEDED");
  restore(batch, 1, back(60));
  expect(tryReverse(batch, 1, back(41))).toBe("QUANTITY_EXCEEDED");
  restore(batch, 1, back(40));
  expect(tryReverse(batch, 1)).toBe("WRONG_STATUS");
  expect(tryReverse(batch, 0, back(1))).toBe("QUANTITY_EXCEEDED");
});

test("CO-4 attack: output that is out of reach does not keep the inputs of an own part", () => {
  const version = it.part();
  const item = { kind: "version", version: it.lot(stock).version, substitutes: [] };
  const lines = [{ item, min: 50, max: 50, per: 1, isOptional: false, isInstalled: false }];
  it.mustSend("Mia", { kind: "part.setBill", version, lines });
  const batch = it.make(consumeOp(stock, { version }));
  it.pass(it.split(batch, 2), "Mia", "Max");
  expect(it.lot(restore(batch, 0, back(100))).left).toBe(100);
});

test("CO-4 attack: certified material cannot return while it is in a product", () => {
  const { lot } = it.certifiedLot();
  const batch = it.make(consumeOp(lot, { consumed: back(10, lot) }));
  expect(tryReverse(batch, 0, back(1, lot))).toBe("QUANTITY_EXCEEDED");
  expect(tryReverse(batch, 1, back(6, lot))).toBe("QUANTITY_EXCEEDED");
  expect(it.lot(restore(batch, 1, back(5, lot))).programme).toEqual(it.lot(lot).programme);
});

test("CO-3 royalties and licence quota do not return", () => {
  it.plantVersion({ policy: "licensed" });
  const licence = it.plantLicence();
  const batch = it.make(it.declareBatchOp({ licence }));
  const before = it.free("Mia");
  expect(tryReverse(batch, 2)).toBe("ok");
  expect([it.free("Mia"), it.view.get(licences, licence)?.used]).toEqual([before, 2]);
});

test("CO-3 attack: sold goods cannot be reversed, even after a return, a split or a merge", () => {
  const sold = it.pass(it.split(stock, 10), "Mia", "Max");
  expect(it.trySend("Max", it.reverseOp(sold, 1))).toBe("NOT_YOURS");
  const returned = it.pass(sold, "Max", "Mia");
  for (const lot of [returned, it.split(returned, 1), it.merge(it.split(returned, 1), stock)])
    expect(tryReverse(lot, 1)).toBe("WRONG_STATUS");
});

test("CO-3 a job's batch can be reversed unless its machine signed it", () => {
  expect(tryReverse(it.make(it.produceBatchOp(), "printer"), 2)).toBe("WRONG_STATUS");
  const batch = new TestBatch(it);
  restore(batch.id, 1, back(5, batch.material));
  expect([0, 1].map((at) => batch.proof(at).label?.isVoid)).toEqual([true, false]);
});

test("CO-2 the same pieces return to the maker, even if the rest of their lot was sold", () => {
  const [lot, positions] = [new TestBatch(it).split([1, 2, 3, 4]), toPositions([2, 4])];
  const batch = it.make(consumeOp(lot, { consumed: [{ lot, quantity: 2, positions }] }));
  it.pass(lot, "Mia", "Max");
  expect(it.lot(restore(batch, 2, back(2, lot)))).toMatchObject({ positions, owner: it.ledger.id("Mia") });
});

test("CO-2 attack: returned inputs keep the batch's present marks, and get their source's later ones", () => {
  const batch = it.make(consumeOp());
  const earlier = it.recall("Mia", subject(batch));
  const lot = subject(restore(batch, 1, back(50)));
  const notices = [earlier, it.recall("Mia", subject(batch)), it.recall("Mia", subject(stock))];
  it.spread();
  expect(notices.map((recall) => it.isMarked(recall, lot))).toEqual([true, false, true]);
  it.mustSend("Mia", { kind: "recall.withdraw", recall: earlier });
  it.spread();
  expect(it.isMarked(earlier, lot)).toBe(false);
});

test.each([{ number: "B-1" }, { pieces: PIECES }])(
  "CO-6 attack: a failed and recalled batch is not clean when it is declared again (%#)",
  (reused) => {
    const changes = { version: it.part(), consumed: [], ...reused };
    const batch = it.make(consumeOp(stock, changes));
    const lot = it.split(batch, 2);
    it.recall("Mia", subject(lot));
    it.mustSend("Mia", it.sampleOp(batch, 5));
    expect(it.trySend("Mia", consumeOp(stock, changes))).toBe("DUPLICATE");
    expect(tryReverse(lot, 2)).toBe("ok");
    const again = it.make(consumeOp(stock, changes));
    it.spread();
    expect(it.marksAdded(again)).toBe(2);
    expect(tryReverse(again, 1)).toBe("ok");
    expect(it.trySend("Mia", consumeOp(stock, changes))).toBe("DUPLICATE");
  },
);

test("CO-4 attack: a batch with the most inputs can be reversed in steps", () => {
  const step = 128;
  const rows = Array(step).fill({ version: it.part(), quantity: 1, number: "", isQuarantined: false });
  const groups = Array.from({ length: JOB_LOTS_MAX / step }, () =>
    it
      .mustSend("Mia", { kind: "lot.import", rows })
      .events.map((event) => ({ lot: event["lot"], quantity: 1 })),
  );
  const batch = it.make(consumeOp(stock, { consumed: groups.flat() }));
  for (const [at, returned] of groups.entries())
    expect(tryReverse(batch, at === 0 ? 2 : 0, returned)).toBe("ok");
});

test("CO-4 attack: recycled material cannot return while it is in a product", () => {
  const batch = it.make(consumeOp());
  const plain = it.lot(stock);
  it.ledger.plant(lots, stock, { ...plain, recycledBps: 5_000 });
  expect(tryReverse(batch, 0, back(1))).toBe("QUANTITY_EXCEEDED");
  it.ledger.plant(lots, stock, plain);
  expect(tryReverse(batch, 0, back(1))).toBe("ok");
});
