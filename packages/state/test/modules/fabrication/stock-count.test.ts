import type { Id } from "@touchmark/core";
import { afterEach, beforeEach, expect, test } from "vitest";
import { Company } from "../../../../engine/test/modules/identity/staff-world.ts";
import { designVersions } from "../../../src/records/designs.ts";
import { pieceLabels } from "../../../src/records/materials.ts";
import { digestOf } from "../../support/parties.ts";
import { idIn, REASON } from "../certification/world.ts";
import { QualityFixture } from "./quality-fixture.ts";

let it: QualityFixture;
beforeEach(() => {
  it = new QualityFixture();
});
afterEach(() => it.expectInvariants());

const subject = (id: Id<"lot">) => ({ kind: "lot", id }) as const;
const restore = (lot: Id<"lot">, quantity: number) =>
  idIn(it.mustSend("Mia", it.restoreOp(lot, quantity)), "lot.restored", "lot", "into");
const find = (lot: Id<"lot">, quantity: number) =>
  idIn(it.mustSend("Mia", it.countOp(lot, quantity)), "lot.found", "lot", "into");
const correct = (version: Id<"vers">, name: string, unit = "pcs", by = "Mia") =>
  it.trySend(by, { kind: "part.correct", version, reason: "Typo", name, unit });

test("CO-14 attack: the same pieces return only once, and reversed pieces never", () => {
  const serials = { kind: "pattern", prefix: "S-", start: 1, digits: 1, suffix: "" };
  const lot = it.imported({ quantity: 9, pieces: { seed: REASON, root: REASON, serials } });
  const positions = [{ first: 4, last: 5 }];
  it.mustSend("Mia", it.reverseOp(lot, 1), { kind: "lot.lose", lot, quantity: 2, positions });
  expect(it.lot(lot)).toMatchObject({ lost: 2, reversed: 1 });
  expect(it.lot(restore(lot, 2)).positions).toEqual(positions);
  expect(it.view.get(pieceLabels, { batch: lot, first: 0 })?.map((run) => run.isVoid)).toEqual([true, false]);
  expect(it.trySend("Mia", it.restoreOp(lot, 1))).toBe("QUANTITY_EXCEEDED");
});

test("CO-14 attack: a buyer cannot restore its seller's write-off", () => {
  const lot = it.pass(it.lose(it.register(100), 40, "Sue"), "Sue", "Mia");
  expect(it.trySend("Mia", it.restoreOp(lot, 1))).toBe("QUANTITY_EXCEEDED");
});

test("CO-14 attack: restored goods gain no certificate, and keep their quarantine and recalls", () => {
  const lot = it.lose(it.giveLot("Mia", 100), 90);
  it.certify("Cert", subject(lot));
  it.mustSend("Mia", { kind: "lot.quarantine", lot });
  const recall = it.recall("Sue", subject(it.lose(lot, 10)));
  const restored = restore(lot, 100);
  expect(it.lot(restored)).toMatchObject({ certificates: [], status: "QUARANTINED" });
  expect(it.isMarked(recall, subject(restored))).toBe(true);
});

test("CO-14 QU-2 attack: goods that are counted down before a failure return marked and in quarantine", () => {
  const lot = it.giveLot("Mia", 100);
  it.mustSend("Mia", it.countOp(lot, 1));
  it.failed(lot);
  for (const id of [restore(lot, 9), find(lot, 95)])
    expect([it.lot(id).status, it.decisionsOn(id)]).toEqual(["QUARANTINED", "undecided"]);
});

test("CO-14 QU-6 attack: scrapped goods return undecided, although the rest was accepted", () => {
  const lot = it.failed();
  it.mustSend("Mia", it.decideOp(lot, "scrap"));
  it.mustSend("Mia", it.decideOp(it.lose(lot, 90)));
  for (const id of [restore(lot, 90), find(lot, 11)])
    expect([it.lot(id).status, it.decisionsOn(id)]).toEqual(["QUARANTINED", "undecided"]);
});

test("CO-15 less is a write-off, more first reverses it, and a stale count is refused", () => {
  const lot = it.imported({ quantity: 100 });
  const count = it.countOp(lot, 70);
  it.mustSend("Mia", count);
  expect(it.trySend("Mia", count)).toBe("TERMS_CHANGED");
  expect(it.lot(find(lot, 105)).left).toBe(5);
  expect(it.lot(lot)).toMatchObject({ left: 70, lost: 0, moved: 30 });
});

test("CO-15 a surplus is added once, even if the other entry names another lot of the batch or is a restoration", () => {
  const lot = it.imported({ quantity: 100 });
  const other = it.split(lot, 50);
  const pending = [lot, lot, other].map((id) => it.countOp(id, 55));
  expect(pending.map((op) => it.trySend("Mia", op))).toEqual(["ok", "TERMS_CHANGED", "TERMS_CHANGED"]);
  const count = it.countOp(it.lose(lot, 10), 50);
  restore(lot, 10);
  expect(it.trySend("Mia", count)).toBe("TERMS_CHANGED");
});

test("CO-16 attack: counting the lot that a failure emptied does not avoid the quarantine", () => {
  const lot = it.imported();
  it.failed(lot);
  expect(it.lot(find(lot, 1_000)).status).toBe("QUARANTINED");
});

test("CO-15 attack: warehouse staff need an approval to count or to restore", () => {
  const [mia, lot] = [new Company(it.ledger, "Mia").hire("Max", "warehouse"), it.lose(it.imported(), 1)];
  for (const op of [it.countOp(lot, 0), it.restoreOp(lot, 1)])
    expect(mia.code("Max", op)).toBe("APPROVAL_NEEDED");
});

test("CO-16 attack: found stock is not certified, and later recalls reach it", () => {
  const { root, lot } = it.certifiedLot();
  it.certify("Cert", subject(lot));
  const found = find(lot, 150);
  expect(it.lot(found)).toMatchObject({ left: 50, programme: undefined, certificates: [], suppliers: [] });
  const recall = it.recall("Sue", subject(root));
  it.spread();
  expect(it.isMarked(recall, subject(found))).toBe(true);
});

test("CO-16 attack: counting up another company's part yields only the counter's own part", () => {
  const [theirs, own] = [it.part("Max"), it.part()];
  const lot = it.pass(it.split(it.make(it.importOp({ version: theirs }), "Max"), 1, "Max"), "Max", "Mia");
  expect(it.trySend("Mia", it.countOp(lot, 9))).toBe("LICENCE_MISMATCH");
  it.mustSend("Mia", {
    kind: "part.map",
    mappings: [{ version: own, source: { kind: "version", version: theirs } }],
  });
  expect(it.batch(find(lot, 9))).toMatchObject({ version: own, origin: "imported" });
  expect(correct(theirs, "Fake")).toBe("NOT_YOURS");
});

test("CO-16 attack: found pieces of a design pay its royalties", () => {
  const [lot, before] = [it.make(), it.free("Mia")];
  find(lot, 5);
  expect(before - it.free("Mia")).toBe(300);
});

test("CO-18 each batch keeps the name that its part had at production", () => {
  const version = it.part();
  const made = ["Bolt", "Screw", "Pin"].map((name) => {
    expect(correct(version, name)).toBe("ok");
    return it.imported({ version });
  });
  const original = it.view.get(designVersions, version)?.originalName;
  expect(made.map((id) => it.batch(id).partName ?? original)).toEqual(["Bolt", "Screw", "Pin"]);
});

test("CO-19 a part's unit can change until it has stock, is shared or is mapped", () => {
  const source = { kind: "outside", supplier: digestOf("Acme"), number: "1" };
  for (const use of [
    (version: Id<"vers">) => it.importOp({ version }),
    (version: Id<"vers">) => ({
      kind: "part.share",
      versions: [version],
      with: it.ledger.id("Max"),
      mayMake: false,
    }),
    (version: Id<"vers">) => ({ kind: "part.map", mappings: [{ version, source }] }),
  ]) {
    const version = it.part();
    expect(correct(version, "", "mg")).toBe("ok");
    it.mustSend("Mia", use(version));
    expect(correct(version, "", "pcs")).toBe("WRONG_STATUS");
  }
});
