import { DAY, must } from "@touchmark/core";
import { enabledDomains, SINGLETON_KEY } from "@touchmark/engine";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { Company } from "../../../../engine/test/modules/identity/staff-world.ts";
import { designVersions } from "../../../src/records/designs.ts";
import { licences } from "../../../src/records/licences.ts";
import { unitConditions } from "../../../src/records/remanufacture.ts";
import { arbiterDraws } from "../../../src/shared/arbitration/records.ts";
import { change } from "../../refusals/cases.ts";
import { freeze, pause } from "../../refusals/orders.ts";
import { YEAR } from "../certification/world.ts";
import { FileFixture } from "../files/file-fixture.ts";
import { CHARGE, digest, euro, LaterLifeFixture } from "./later-life-fixture.ts";

let it: LaterLifeFixture;
beforeEach(() => {
  it = new LaterLifeFixture();
});
afterEach(() => it.expectInvariants());

describe("remanufacture", () => {
  test("RM-1 the quota renews at the start of each period, and unused quota does not carry over", () => {
    const licence = it.grantLicence();
    const { periodStart } = must(it.view.get(licences, licence)?.remanufacture, "terms");
    const op = it.remanufactureOp({ licence });
    expect([1, 2, 3].map(() => it.trySend("Mia", op))).toEqual(["ok", "ok", "REMANUFACTURE_QUOTA"]);
    expect(it.sendAt(periodStart + 30n * DAY - 1n, "Mia", op)).toBe("REMANUFACTURE_QUOTA");
    expect(it.sendAt(periodStart + 30n * DAY, "Mia", op)).toBe("ok");
    it.ledger.wait(100n * DAY);
    expect([1, 2, 3].map(() => it.trySend("Mia", op))).toEqual(["ok", "ok", "REMANUFACTURE_QUOTA"]);
    // One new unit at 100, and five remanufactures at 40.
    expect(it.free("Ada", "Mia")).toEqual([300, 9_700]);
  });

  test("RM-1 attack: a remanufacturing licence makes no new units, and an ordinary licence remanufactures none", () => {
    const op = it.remanufactureOp({ licence: it.plantLicence() });
    it.plantVersion({ policy: "private" });
    expect(it.trySend("Mia", it.openOp(it.stock(it.grantLicence())))).toBe("LICENCE_EXHAUSTED");
    expect(it.trySend("Mia", op)).toBe("LICENCE_MISMATCH");
  });

  test("RM-1 a retired version can be remanufactured, until the licence is revoked", () => {
    const unit = it.liveUnit();
    it.plantVersion({ status: "RETIRED" });
    const licence = it.grantLicence();
    expect(it.trySend("Mia", it.remanufactureOp({ unit, licence }))).toBe("ok");
    it.mustSend("Ada", { kind: "licence.revoke", licence });
    expect(it.trySend("Mia", it.remanufactureOp({ unit, licence }))).toBe("WRONG_STATUS");
  });

  test("RM-1 the licence entitles its grantee to the version's file", () => {
    const files = new FileFixture();
    const grant = { ...it.grantLicenceOp(), version: files.subject.id, grantee: files.ledger.id("Mia") };
    const [granted] = files.ledger.sendAny({ by: "Ada", ops: [grant] }).events;
    const request = {
      ...files.requestOp(),
      reason: { kind: "licence", licence: granted?.["licence"], certificate: undefined },
    };
    expect(files.ledger.sendAny({ by: "Max", ops: [request] }).refusal?.code).toBe("NOT_ENTITLED");
    expect(files.ledger.sendAny({ by: "Mia", ops: [request] }).refusal).toBeUndefined();
  });

  test("RM-2 a failed unit passes only within the original tolerances, and keeps its identity and history", () => {
    const unit = it.liveUnit();
    it.mustSend("Mia", it.inspectOp(unit, 0));
    const { seq, serial, maker } = it.unit(unit);
    const measure = (value: number) =>
      it.trySend("Mia", it.remanufactureOp({ unit, values: [{ code: "D1", value }] }));
    expect([106, 94, 105].map(measure)).toEqual(["OUT_OF_SPECIFICATION", "OUT_OF_SPECIFICATION", "ok"]);
    expect(it.unit(unit)).toMatchObject({ quality: "PASS", seq: seq + 2, serial, maker });
  });

  test("RM-3 attack: a repair cannot pass as a remanufacture, by its warranty or by its inspection result", () => {
    const unit = it.liveUnit();
    it.mustSend("Mia", it.inspectOp(unit, 0));
    expect(it.trySend("Mia", it.repairOp(unit, it.warranty(YEAR / 2n + 1n)))).toBe("WARRANTY_TERM");
    expect(it.trySend("Mia", it.repairOp(unit, it.warranty(YEAR / 2n)))).toBe("ok");
    expect([it.unit(unit).quality, it.view.get(unitConditions, unit)?.label]).toEqual(["FAIL", "repaired"]);
  });

  test("RM-3 an authorised organisation repairs a customer's unit and owes the warranty", () => {
    const unit = it.liveUnit();
    it.mustSend("Mia", {
      kind: "service.authorise",
      unit,
      organisation: it.ledger.id("Max"),
      until: it.after(DAY),
    });
    it.mustSend("Max", it.repairOp(unit));
    expect(it.warrantiesOf(unit)).toMatchObject([{ basis: "repaired", warrantor: it.ledger.id("Max") }]);
  });

  test("RM-4 the label follows the latest work, and a remanufacture does not hide an earlier repair", () => {
    const unit = it.liveUnit();
    it.mustSend("Mia", it.repairOp(unit));
    const at = it.ledger.now;
    it.mustSend("Mia", it.remanufactureOp({ unit }));
    expect(it.view.get(unitConditions, unit)).toMatchObject({ label: "remanufactured", repaired: { at } });
  });
});

describe("core deposits", () => {
  test("RM-5 attack: a buyer cannot skip or lower the deposit, and a seller cannot add one unnoticed", () => {
    const unit = it.liveUnit();
    it.mustSend("Mia", it.offerOp(unit, { coreCharge: CHARGE }));
    for (const coreCharge of [undefined, { ...CHARGE, amount: 1 }, { ...CHARGE, term: YEAR }])
      expect(it.trySend("Cy", it.acceptOp(unit, { coreCharge }))).toBe("TERMS_CHANGED");
  });

  test("RM-5 only a sale can require a deposit, with a positive amount and a bounded term", () => {
    const unit = it.liveUnit();
    const offer = (changes: object, what = "both") =>
      it.trySend("Mia", it.offerOp(unit, { what, coreCharge: { ...CHARGE, ...changes } }));
    expect([offer({}, "custody"), offer({ amount: 0 }), offer({ currency: "USD" })]).toEqual([
      "WRONG_STATUS",
      "AMOUNT_ZERO",
      "NOT_FOUND",
    ]);
    expect([offer({ term: 0n }), offer({ term: 731n * DAY })]).toEqual(
      Array(2).fill("DEADLINE_OUT_OF_BOUNDS"),
    );
  });

  test("RM-5 an unclaimed deposit reaches the seller, even if both are frozen or suspended and the currency is paused", () => {
    const deposit = it.deposit();
    freeze(it, "Cy");
    freeze(it, "Mia");
    pause(it);
    change(it.ledger, "Mia", { status: "SUSPENDED" });
    it.ledger.wait(CHARGE.term);
    expect([it.coreDeposit(deposit).status, ...it.free("Cy", "Mia")]).toEqual(["FORFEITED", 9_700, 10_200]);
  });

  test("RM-6 attack: a seller that ignores or declines the core cannot keep the deposit", () => {
    const deposit = it.deposit();
    const { until, sold: unit } = it.coreDeposit(deposit);
    expect(it.sendAt(until, "Cy", it.returnOp(deposit))).toBe("ok");
    it.mustSend("Mia", { kind: "unit.rescind", unit });
    it.ledger.wait(30n * DAY);
    expect([it.coreDeposit(deposit).status, ...it.free("Cy")]).toEqual(["REFUNDED", 10_000]);
  });

  test("RM-6 a suspended buyer can return a core, and gets its deposit back", () => {
    const deposit = it.deposit();
    change(it.ledger, "Cy", { status: "SUSPENDED" });
    it.mustSend("Cy", it.returnOp(deposit));
    it.ledger.wait(30n * DAY);
    expect(it.coreDeposit(deposit).status).toBe("REFUNDED");
  });

  test("RM-6 attack: one core cannot redeem two deposits, or be sold after its return", () => {
    const [first, second] = [it.deposit(), it.deposit()];
    const core = it.coreDeposit(second).sold;
    it.mustSend("Cy", it.returnOp(first, core));
    expect(it.trySend("Cy", it.returnOp(second, core))).toBe("NOT_YOURS");
    expect(it.trySend("Cy", it.offerOp(core, { to: it.ledger.id("Max") }))).toBe("NOT_YOURS");
  });

  test("RM-6 attack: a buyer that returns the core only on the ledger loses the deposit by a ruling", () => {
    const [deposit, arbiter] = it.disputedCore();
    it.mustSend(arbiter, { kind: "core.rule", deposit, upheld: true, digest });
    expect(it.free("Cy", "Mia")).toEqual([9_700, 10_200]);
  });

  test("RM-6 AR-1 a refund during the draw ends the draw", () => {
    const deposit = it.returned();
    it.mustSend("Mia", { kind: "core.dispute", deposit, digest });
    it.mustSend("Mia", { kind: "core.refund", deposit });
    expect(it.ledger.view.get(arbiterDraws, { kind: "core", id: deposit })).toBeUndefined();
  });

  test("RM-6 attack: a dispute that nobody decides cannot lock the deposit", () => {
    const [deposit] = it.disputedCore();
    it.ledger.wait(14n * DAY);
    expect([it.coreDeposit(deposit).status, ...it.free("Cy")]).toEqual(["REFUNDED", 10_000]);
  });

  test("RM-6 a unit of another version of the same design counts as the core", () => {
    const deposit = it.deposit();
    const version = it.version.map((byte) => byte ^ 1) as typeof it.version;
    it.ledger.plant(designVersions, version, must(it.view.get(designVersions, it.version), "a version"));
    const job = it.running({ ...it.stock(), version });
    const core = must(it.produce(job, 1)[0], "a unit");
    it.sell(core, "Mia", "Cy");
    expect(it.trySend("Cy", it.returnOp(deposit, core))).toBe("ok");
  });
});

test("L-60 without the domain, a unit can be offered only without a core charge", () => {
  const unit = it.liveUnit();
  it.ledger.plant(enabledDomains, SINGLETON_KEY, []);
  expect(it.trySend("Mia", it.offerOp(unit, { coreCharge: CHARGE }))).toBe("DOMAIN_DISABLED");
  expect(it.trySend("Mia", it.offerOp(unit))).toBe("ok");
});

test("I-32 a capped key cannot label a new unit as repaired, although its server can", () => {
  const mia = new Company(it.ledger, "Mia").appoint("Mia", "server", "integration");
  const cap = { kind: "pay.cap", cost: euro(100) };
  const op = it.repairOp();
  expect([mia.code("server", op, cap), mia.code("server", op)]).toEqual(["COST_UNKNOWN", "ok"]);
});

test("D-7 attack: a design on offer gets no new licence to remanufacture", () => {
  const { design } = must(it.view.get(designVersions, it.version), "the version");
  it.mustSend("Ada", { kind: "design.offer", design, to: it.ledger.id("Cy"), until: it.after(DAY) });
  expect(it.trySend("Ada", it.grantLicenceOp())).toBe("WRONG_STATUS");
  it.mustSend("Ada", { kind: "design.rescind", design });
  expect(it.trySend("Ada", it.grantLicenceOp())).toBe("ok");
});
