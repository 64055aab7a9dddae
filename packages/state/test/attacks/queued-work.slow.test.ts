/** Attacks that queue unpaid work, or that use up something which another company needs. */
import { DAY, HOUR, type Id } from "@touchmark/core";
import { budgetLevel, budgetUsage, companyBudgetOf, type Named, parameters } from "@touchmark/engine";
import { beforeEach, describe, expect, test } from "vitest";
import { Company } from "../../../engine/test/modules/identity/staff-world.ts";
import { PARAMETERS } from "../../src/records/all.ts";
import { idIn } from "../modules/certification/world.ts";
import { QualityFixture } from "../modules/fabrication/quality-fixture.ts";
import { LOGGED, PurchasingFixture } from "../modules/purchasing/purchasing-fixture.ts";
import { codeOf } from "../support/ledger.ts";
import { plantNoticeDebt } from "../support/notice-debt.ts";
import { digestOf } from "../support/parties.ts";

let it: QualityFixture;
beforeEach(() => {
  it = new QualityFixture();
});

const ofLot = (id: Id<"lot">) => ({ kind: "lot", id }) as const;

/** Two hours of the smallest daily budget pay for about 1,400 steps. */
function shrinkBudgets(): void {
  it.ledger.wait(DAY);
  it.ledger.plant(parameters, PARAMETERS.dailyBudgetMiB.number, { kind: "number", value: 16 });
}

function despatchOp(lot: Id<"lot">, quantity = 1): Named {
  const terms = { reference: it.serial(), receiver: it.ledger.id("Cy"), ssccs: [], until: it.after(DAY) };
  return { kind: "shipment.despatch", ...terms, items: [{ kind: "lot", lot, quantity }] };
}

const PIECES = 32_768;
const SERIALISED = {
  seed: digestOf("seed"),
  root: digestOf("root"),
  serials: { kind: "pattern", prefix: "Q", start: 0, digits: 1, suffix: "" },
};

/** A lot of Mia's whose labels take 2,048 steps to update. */
function largeLot(): Id<"lot"> {
  return it.split(it.imported({ quantity: PIECES, pieces: SERIALISED }), PIECES);
}

describe("a rival's records", () => {
  test.each([0, 6])(
    "RC-12 after %i imports by a rival, a recall does not stop its issuer's despatch",
    (count) => {
      const [batch, other, version] = [it.imported(), it.imported(), it.part("Max")];
      const piece = it.pass(it.split(batch, 1), "Mia", "Max");
      const mappings = [{ version, source: { kind: "version", version: it.lot(batch).version } }];
      it.mustSend("Max", { kind: "part.map", mappings }, { ...it.countOp(piece, 2), number: "X" });
      const rows = Array.from({ length: 256 }, () => ({
        version,
        quantity: 1,
        number: "X",
        isQuarantined: false,
      }));
      for (let i = 0; i < count; i++) it.mustSend("Max", { kind: "lot.import", rows });
      shrinkBudgets();
      it.recall("Mia", ofLot(batch));
      it.spread();
      expect(it.trySend("Mia", despatchOp(other))).toBe("ok");
    },
  );

  test("RC-12 amendments that restart 64 of an issuer's recalls do not refuse its next recall", () => {
    const [other, inputs] = [it.register(10), [1, 2, 3, 4].map(() => it.giveLot("Mia", 100))];
    const amendments = inputs.map((lot) =>
      it.amendOp(it.make(it.declareBatchOp({ version: it.part() })), [{ lot, quantity: 1 }]),
    );
    it.floodQueue("Sue", inputs);
    it.spread();
    for (const op of amendments) expect(codeOf(it.sendAtOnce("Mia", op))).toBe("ok");
    expect(codeOf(it.sendAtOnce("Sue", it.recallOp(ofLot(other))))).toBe("ok");
  });
});

test("RC-12 an issuer in debt cannot withdraw and open a recall every hour without end", () => {
  const lot = ofLot(it.imported());
  plantNoticeDebt(it.ledger, "Mia");
  for (let count = 0; count < 16; count++) {
    it.mustSend("Mia", { kind: "recall.withdraw", recall: it.recall("Mia", lot) });
    it.ledger.wait(HOUR);
  }
  expect(it.trySend("Mia", it.recallOp(lot))).toBe("RECALL_LIMIT");
  it.ledger.wait(2n * DAY);
  it.recall("Mia", lot);
  plantNoticeDebt(it.ledger, "Mia");
  it.ledger.wait(HOUR);
  expect(it.trySend("Mia", it.recallOp(lot))).toBe("ok");
});

test("RC-12 RC-18 a laboratory in debt cannot fail one lot every hour without end", () => {
  const lot = it.giveLot("Mia", 100);
  it.split(lot, 1);
  const codes = Array.from({ length: 33 }, () => {
    plantNoticeDebt(it.ledger, "Otto");
    it.ledger.wait(HOUR);
    return it.trySend("Otto", it.certificateOp(lot, "FAIL"));
  });
  // The first 16 mark the lot, and the next 16 wait there.
  expect([codes.lastIndexOf("ok"), codes.at(-1)]).toEqual([31, "RECALL_LIMIT"]);
});

test("RC-12 RC-15 a certifier pays for the warnings that its blocks start, however often it lifts them", () => {
  const { lot } = it.certifiedLot();
  const found = idIn(it.mustSend("Mia", it.countOp(lot, 600)), "lot.found", "lot", "into");
  const sold = it.pass(it.split(found, 400), "Mia", "Max");
  it.fanOut("Max", sold, 200);
  shrinkBudgets();
  for (const kind of ["lot.block", "lot.unblock", "lot.block", "lot.unblock"]) {
    it.mustSend("Cert", { kind, lot, reason: digestOf("report") });
    it.spread();
  }
  expect(it.marksAdded(sold)).toBe(2);
  const debtOf = (name: string, by: "queue" | "notices") =>
    budgetLevel(it.view, companyBudgetOf(it.view, it.ledger.id(name), by), it.ledger.now);
  expect([debtOf("Mia", "queue"), debtOf("Mia", "notices")]).toEqual([0n, 0n]);
  // An hour of this budget pays for about 700 steps.
  expect(debtOf("Cert", "notices")).toBeGreaterThan(HOUR);
});

describe("a full queue", () => {
  test("L-102 CN-3 a company's keys share one limit, which stops neither a despatch, a recall nor queued warnings", () => {
    const [flooded, clean, failed] = [
      it.floodedLot(),
      it.imported(),
      it.split(it.failed(largeLot()), PIECES),
    ];
    const company = new Company(it.ledger, "Mia").hire("Max", "warehouse", 1_000);
    shrinkBudgets();
    expect(company.code("Max", it.splitOp(flooded, 1))).toBe("ok");
    it.mustSend("Mia", it.decideOp(failed));
    expect(company.code("Max", it.splitOp(flooded, 1))).toBe("QUEUE_FULL");
    expect(it.trySend("Mia", it.splitOp(flooded, 1))).toBe("QUEUE_FULL");

    const child = it.split(clean, 1);
    const shipped = idIn(it.mustSend("Mia", despatchOp(flooded)), "lot.split", "lot", "part");
    const recall = it.recall("Mia", ofLot(clean));
    it.spread();
    expect(it.isMarked(recall, ofLot(child))).toBe(true);
    expect(it.marksAdded(shipped)).toBe(it.marksAdded(flooded));
    it.ledger.wait(DAY);
    expect(company.code("Max", it.splitOp(flooded, 1))).toBe("ok");
  });

  test("L-102 breaches that an accomplice reports are never refused, but stop the sender's further loggers", () => {
    const world = new PurchasingFixture();
    const rows = [
      { version: world.part, quantity: 5_000, number: "", isQuarantined: false, pieces: SERIALISED },
    ];
    const lot = idIn(world.mustSend("Mia", { kind: "lot.import", rows }), "batch.made", "lot", "lot");
    const shipment = world.despatched(world.portion(5_000, lot), LOGGED);
    for (const isReserve of [false, true]) {
      const { id, bytesPerDay: rate } = companyBudgetOf(
        world.view,
        world.ledger.id("Mia"),
        "queue",
        isReserve,
      );
      world.ledger.plant(budgetUsage, id, { level: DAY, at: world.ledger.now, rate });
    }
    world.despatched(1, LOGGED);
    world.mustSend("Cy", world.breachOp(shipment));
    expect([LOGGED, {}].map((terms) => world.trySend("Mia", world.despatchOp(1, terms)))).toEqual([
      "QUEUE_FULL",
      "ok",
    ]);
  });

  test("L-102 a sender cannot collect loggers cheaply, and then queue all their labels by reversals", () => {
    const lots = Array.from({ length: 16 }, () => it.imported({ quantity: PIECES, pieces: SERIALISED }));
    shrinkBudgets();
    const despatches = lots.map((lot) => it.send("Mia", { ...despatchOp(lot, PIECES), ...LOGGED }));
    for (const receipt of despatches.filter((sent) => codeOf(sent) === "ok")) {
      const shipment = idIn(receipt, "shipment.despatched", "ship", "shipment");
      it.mustSend("Mia", { kind: "shipment.takeBack", shipment, reason: "Typo" });
    }
    expect(new Set(despatches.map(codeOf))).toEqual(new Set(["ok", "QUEUE_FULL"]));
  });

  test("L-102 an amendment counts every record that it marks", () => {
    const [first, second] = [it.giveLot("Mia", 100), it.giveLot("Mia", 100)];
    const batch = it.make(it.declareBatchOp({ version: it.part(), quantity: 100 }));
    it.fanOut("Mia", batch, 96);
    it.flood("Sue", ofLot(first), 15);
    it.recall("Sue", ofLot(second));
    shrinkBudgets();
    const amend = (lot: Id<"lot">) => it.trySend("Mia", it.amendOp(batch, [{ lot, quantity: 1 }]));
    expect(amend(first)).toBe("ok");
    it.spread();
    expect(amend(second)).toBe("QUEUE_FULL");
  });
});
