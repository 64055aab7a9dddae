import { DAY, type Id, must, Quantity } from "@touchmark/core";
import { afterEach, beforeEach, expect, test } from "vitest";
import { Company } from "../../../../engine/test/modules/identity/staff-world.ts";
import { materialLine } from "../../../src/records/bills.ts";
import { deviations } from "../../../src/records/deviations.ts";
import { JOB_UNITS_MAX } from "../../../src/records/fabrication.ts";
import { publicUnits } from "../../../src/records/units.ts";
import { shipLot } from "../../support/shipments.ts";
import { BatchFixture } from "./batch-fixture.ts";

let it: BatchFixture;
let lot: Id<"lot">;
let version: Id<"vers">;
beforeEach(() => {
  it = new BatchFixture();
  [lot, version] = [it.giveLot("Mia", 1_000), partOf("Mia")];
});
afterEach(() => it.expectInvariants());

/** Two pieces take exactly 10 mg. */
function partOf(owner: string, unit = "pcs"): Id<"vers"> {
  const [part, exact] = [it.part(owner, unit), Quantity.of(5)];
  const lines = [materialLine({ class: "PA12", unit: "mg", min: exact, max: exact })];
  it.mustSend(owner, { kind: "part.setBill", version: part, lines });
  return part;
}

const of = (quantity: number) => [{ lot, quantity }];
const exact = () => it.make(it.declareBatchOp({ version }, lot));
const deviate = (changes = {}) =>
  it.declareBatchOp({ version, consumed: of(11), deviation: "Spill", ...changes }, lot);
const reasonOf = (id: Id<"lot">) => it.view.get(deviations, { kind: "batch", id })?.reason;
const running = () => it.running({ ...it.stock(), version }, { lot });

test("DV-1 more, less and other material need a reason, which the batch records", () => {
  for (const consumed of [of(11), of(9), [{ lot: it.imported(), quantity: 1 }]]) {
    expect(it.trySend("Mia", deviate({ consumed, deviation: undefined }))).toMatch(/^MASS_OUT|^MATERIAL/);
    const batch = it.make(deviate({ consumed }));
    expect([reasonOf(batch), it.batch(batch).hasDeviation]).toEqual(["Spill", true]);
  }
});

test("DV-1 a job takes its excess from unreserved stock, unless its machine signs", () => {
  const op = it.produceBatchOp(running(), { consumed: of(50), deviation: "Spill" });
  expect(it.trySend("printer", op)).toBe("DEVIATION_REFUSED");
  it.make(op);
  expect(it.lot(lot)).toMatchObject({ consumed: 50, reserved: 0 });
});

test("DV-1 the passports of a job's earlier and later units show its deviation", () => {
  const job = it.running({ ...it.stock(), version }, { lot, quantity: 3 });
  const flagOf = (id: Id<"unit">) => it.view.get(publicUnits, id)?.hasDeviation;
  const earlier = it.produce(job, 1);
  expect(earlier.map(flagOf)).toEqual([undefined]);
  it.mustSend("Mia", { ...it.produceOp(job, 1), deviation: "Spill" });
  expect([...earlier, ...it.produce(job, 1)].map(flagOf)).toEqual([true, true]);
});

test("DV-1 a job with too many units to update cannot start to deviate", () => {
  const job = it.running(
    { ...it.stock(), version },
    { lot: it.giveLot("Mia", 10_000), quantity: JOB_UNITS_MAX + 2 },
  );
  for (const count of [JOB_UNITS_MAX, 1]) it.produce(job, count);
  expect(it.trySend("Mia", { ...it.produceOp(job, 1), deviation: "Spill" })).toBe("DEVIATION_REFUSED");
});

test("DV-2 attack: a contractor cannot exceed, reuse or outlast an approval", () => {
  version = partOf("Max");
  const approval = it.approveDeviationOp(version);
  const expectRefusal = (changes = {}) =>
    expect(it.trySend("Mia", deviate(changes))).toBe("DEVIATION_REFUSED");
  expectRefusal();
  it.mustSend("Max", approval);
  expectRefusal({ scrap: 1 });
  it.make(deviate());
  expectRefusal();
  it.mustSend("Max", approval, { ...approval, quantity: 0 });
  expectRefusal();
  it.mustSend("Max", approval);
  it.ledger.wait(2n * DAY);
  expectRefusal();
});

test("DV-3 attack: output cannot both deviate and be certified, in either order", () => {
  const programme = it.programme({}, "Mia");
  expect(it.trySend("Mia", deviate({ version: partOf("Mia", "mg"), programme }))).toBe("DEVIATION_REFUSED");
  it.accredit("Moe", "lab");
  it.mustSend("Mia", { kind: "assessor.appoint", assessor: it.ledger.id("Moe") });
  const job = running();
  const unit = must(it.produce(job, 1)[0], "a unit");
  it.mustSend("Mia", { ...it.produceOp(job, 1), deviation: "Spill" });
  for (const subject of [
    { kind: "lot", id: it.split(it.make(deviate()), 1) },
    { kind: "unit", id: unit },
  ])
    expect(it.trySend("Moe", { ...it.certificateOp(lot), subject })).toBe("WRONG_STATUS");
  const batch = exact();
  it.certify("Moe", { kind: "lot", id: it.split(batch, 1) });
  for (const op of [it.reverseOp(batch, 0, of(1)), it.amendOp(batch, [], of(1))])
    expect(it.trySend("Mia", op)).toBe("MASS_OUT_OF_BOUNDS");
});

test("DV-3 attack: a deviation that is recorded after a sale does not prevent the buyer's certificate", () => {
  it.accredit("Moe", "lab");
  const batch = exact();
  const bought = shipLot(it.ledger, it.split(batch, 1), "Mia", "Max");
  it.mustSend("Mia", it.amendOp(batch, [], of(1)));
  it.mustSend("Max", { kind: "assessor.appoint", assessor: it.ledger.id("Moe") });
  expect([it.batch(batch).hasDeviation, it.trySend("Moe", it.certificateOp(bought))]).toEqual([true, "ok"]);
});

test("DV-3 attack: counting or importing the goods again keeps their deviation", () => {
  const batch = it.make(deviate({ number: "B-1" }));
  const found = it.make({ kind: "lot.count", lot: batch, reason: "Count", recorded: 2, quantity: 4 });
  it.mustSend("Mia", it.reverseOp(batch, 2));
  for (const id of [found, it.imported({ version, number: "B-1" })])
    expect(it.batch(id).hasDeviation).toBe(true);
});

test("DV-4 a correction records a deviation only if it leaves the bill", () => {
  const [reversed, amended, halved] = [exact(), exact(), exact()];
  it.mustSend(
    "Mia",
    it.reverseOp(reversed, 0, of(1)),
    it.amendOp(amended, of(1)),
    it.reverseOp(halved, 1, of(5)),
  );
  expect([reversed, amended, halved].map(reasonOf)).toEqual(["Mistake", "Mistake", undefined]);
});

test("DV-4 a contractor's correction needs the approval too", () => {
  version = partOf("Max");
  const [approval, batch] = [it.approveDeviationOp(version), exact()];
  expect(it.trySend("Mia", it.amendOp(batch, of(1)))).toBe("MASS_OUT_OF_BOUNDS");
  it.mustSend("Max", approval);
  it.mustSend("Mia", it.amendOp(batch, of(1)));
  expect(reasonOf(batch)).toBe("Mistake");
});

test("DV-5 attack: staff need an approval for a deviation", () => {
  const shared = partOf("Max");
  it.mustSend("Max", it.approveDeviationOp(shared));
  const ops = [
    deviate(),
    deviate({ version: shared }),
    deviate({ consumed: [{ lot: it.certifiedLot().lot, quantity: 100 }] }),
    { ...it.produceOp(running(), 1), deviation: "Spill" },
  ];
  const company = new Company(it.ledger, "Mia").hire("Max", "production", 1_000);
  for (const op of ops) expect(company.code("Max", op)).toBe("APPROVAL_NEEDED");
});

test("DV-4 attack: an amendment cannot hide other material in a batch by naming only its job", () => {
  const other = [{ lot: it.imported(), quantity: 1 }];
  const op = it.amendOp(exact(), other);
  expect(it.trySend("Mia", { ...op, batch: undefined })).toBe("MATERIAL_MISMATCH");
  expect(it.trySend("Mia", op)).toBe("ok");
});

test("DV-4 attack: a contractor's approval must cover the units that its machine signed", () => {
  version = partOf("Max");
  const [approval, job] = [it.approveDeviationOp(version), running()];
  const added = [{ lot: it.imported(), quantity: 1 }];
  it.mustSend("printer", it.produceOp(job, 2));
  it.mustSend("Mia", { kind: "job.close", job });
  const codes = [1, 2].map((quantity) => {
    it.mustSend("Max", { ...approval, quantity });
    return it.trySend("Mia", { kind: "job.amend", job, reason: "Mistake", added, returned: [] });
  });
  expect(codes).toEqual(["MATERIAL_MISMATCH", "ok"]);
});

test.each(["first", "last"])(
  "DV-4 attack: units that a job makes %s hide no deviation of its batch",
  (order) => {
    const job = it.running({ ...it.stock(), version }, { lot, quantity: 4 });
    const added = [{ lot: it.imported(), quantity: 1 }];
    const ops = [it.produceOp(job, 2), it.produceBatchOp(job)];
    it.mustSend("Mia", ...(order === "first" ? ops : ops.toReversed()), { kind: "job.close", job });
    expect(it.trySend("Mia", { kind: "job.amend", job, reason: "Mistake", added, returned: [] })).toBe(
      "MATERIAL_MISMATCH",
    );
  },
);
