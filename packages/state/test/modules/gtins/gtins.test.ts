import { expect, test } from "vitest";
import { gtinLots, gtinProducts, isGs1Text, normalizeGtin, unitGtins } from "../../../src/records/gtins.ts";
import { gtinViolations } from "../../invariants/gtins.ts";
import { dropRoles } from "../../refusals/cases.ts";
import { eventsOf } from "../../support/ledger.ts";
import { GTIN, GtinFixture, OTHER_GTIN, PREFIX } from "./gtin-fixture.ts";

test.each([
  ["96385074", "00000096385074"],
  ["036000291452", "00036000291452"],
  ["4006381333931", "04006381333931"],
  ["10614141000415", "10614141000415"],
  ["4006381333932", undefined],
  ["0000000000", undefined],
  ["004006381333931", undefined],
  ["4006381333931\n", undefined],
])("GT-1 the GTIN-14 of %j is %s", (digits, expected) => {
  expect(normalizeGtin(digits)).toBe(expected);
});

test("GT-1 a serial number has 1 to 20 characters of GS1's set of 82", () => {
  const characters = Array.from({ length: 0x200 }, (_, code) => String.fromCharCode(code)).filter(isGs1Text);
  expect(characters).toHaveLength(82);
  expect(characters.filter((it) => !/[a-z0-9]/i.test(it)).join("")).toBe("!\"%&'()*+,-./:;<=>?_");
  expect(["", "x".repeat(20), "x".repeat(21)].filter(isGs1Text)).toEqual(["x".repeat(20)]);
});

test("GT-4 a counterfeiter cannot give its unit a brand's GTIN at any packaging level", () => {
  const it = new GtinFixture();
  const unit = it.liveUnit();
  expect(it.trySend("Mia", it.assignOp(unit))).toBe("GTIN_NOT_AUTHORIZED");
  expect(it.trySend("Mia", it.assignOp(unit, "1", "19521234000010"))).toBe("GTIN_NOT_AUTHORIZED");
  expect(it.trySend("Mia", it.authorizeOp("Mia"))).toBe("NOT_YOURS");
  expect(it.trySend("Mia", it.confirmOp("Mia"))).toBe("ROLE_MISSING");
});

test("GT-2 a longer or shorter prefix cannot capture a brand's GTINs until its prefix is revoked", () => {
  const it = new GtinFixture();
  const [longer, shorter] = [`${PREFIX}00`, PREFIX.slice(0, 4)];
  for (const prefix of [longer, shorter])
    expect(it.trySend("Reg2", it.confirmOp("Mia", prefix))).toBe("PREFIX_OVERLAP");
  it.mustSend("Reg2", it.confirmOp("Mia", "9521235"));
  it.mustSend("Reg", it.revokeOp());
  expect(it.trySend("Reg2", it.confirmOp("Mia", shorter))).toBe("PREFIX_OVERLAP");
  it.mustSend("Reg2", it.revokeOp("9521235"), it.confirmOp("Mia", shorter));
  expect(gtinViolations(it.ledger.store)).toEqual([]);
});

test("GT-3 another registrar can change a prefix only after the confirming one has lost its role", () => {
  const it = new GtinFixture();
  const attempts = () => [it.confirmOp("Mia"), it.revokeOp()].map((op) => it.trySend("Reg2", op));
  expect(attempts()).toEqual(["NOT_YOURS", "NOT_YOURS"]);
  dropRoles(it.ledger, "Reg");
  expect(attempts()).toEqual(["ok", "ok"]);
});

test("GT-4 an authorisation covers one GTIN, and ends with its withdrawal or the brand's prefix", () => {
  const it = new GtinFixture();
  const [labelled, unit] = [it.labelledUnit(), it.liveUnit()];
  expect(it.trySend("Mia", it.assignOp(unit, "2", "09521234000020"))).toBe("GTIN_NOT_AUTHORIZED");
  it.mustSend("Cy", it.deauthorizeOp("Mia"));
  expect(it.trySend("Mia", it.assignOp(unit, "2"))).toBe("GTIN_NOT_AUTHORIZED");
  expect(it.scan()).toEqual(labelled);
  it.mustSend("Cy", it.authorizeOp("Mia"));
  it.mustSend("Reg", it.confirmOp("Max", PREFIX, ["Cy"]));
  expect(it.trySend("Mia", it.assignOp(unit, "2"))).toBe("GTIN_NOT_AUTHORIZED");
});

test("GT-5 a brand can give its GTIN to another maker's unit only once it owns the unit", () => {
  const it = new GtinFixture();
  const unit = it.liveUnit();
  expect(it.trySend("Cy", it.assignOp(unit))).toBe("NOT_YOURS");
  it.sell(unit, "Mia", "Cy");
  const { seq } = it.unit(unit);
  it.mustSend("Cy", it.assignOp(unit));
  expect([it.scan(), it.unit(unit).seq]).toEqual([unit, seq + 1]);
});

test("GT-5 one operation cannot use a serial number or a unit twice", () => {
  const it = new GtinFixture();
  const [a, b] = it.made(2);
  it.mustSend("Cy", it.authorizeOp("Mia"));
  const assign = (unit: unknown, serial: string) =>
    it.trySend("Mia", {
      kind: "gtin.assignUnits",
      gtin: GTIN,
      units: [
        { unit: a, serial: "1" },
        { unit, serial },
      ],
    });
  expect([assign(b, "1"), assign(a, "2"), assign(b, "2")]).toEqual([
    "GTIN_TAKEN",
    "GTIN_ALREADY_ASSIGNED",
    "ok",
  ]);
});

test("GT-6 after a wrong holder is replaced, its labels show nothing and the brand can use their numbers", () => {
  const it = new GtinFixture();
  const [fake, fakeLot] = [it.labelledUnit(), it.labelledLot()];
  it.mustSend("Reg", it.confirmOp("Mia"));
  expect(it.scan()).toBeUndefined();
  const [unit, lot] = [it.liveUnit(), it.giveLot("Mia", 10)];
  expect(eventsOf(it.mustSend("Mia", it.assignOp(unit), it.assignLotOp(lot)))).toEqual([
    ...["unit.gtinRemoved", "unit.gtinAssigned"],
    ...["lot.gtinRemoved", "lot.gtinAssigned"],
  ]);
  expect([it.scan(), it.view.get(unitGtins, fake)]).toEqual([unit, undefined]);
  expect(it.view.get(gtinLots, { gtin: GTIN, batch: "1" })).not.toEqual(fakeLot);
  expect(gtinViolations(it.ledger.store)).toEqual([]);
});

test("GT-6 labels work again after a mistaken revocation, and survive the sale of the brand", () => {
  const it = new GtinFixture();
  const unit = it.labelledUnit();
  it.mustSend("Reg", it.revokeOp());
  expect(it.scan()).toBeUndefined();
  it.mustSend("Reg", it.confirmOp("Cy"));
  expect(it.scan()).toEqual(unit);
  it.mustSend("Reg", it.confirmOp("Mia", PREFIX, ["Cy"]));
  expect(it.scan()).toEqual(unit);
  expect(it.trySend("Mia", it.assignOp(it.liveUnit()))).toBe("GTIN_TAKEN");
});

test("GT-6 a unit with an invalid GTIN can get another one", () => {
  const it = new GtinFixture();
  const unit = it.labelledUnit();
  it.mustSend("Reg", it.revokeOp(), it.confirmOp("Mia", "9525678"));
  it.mustSend("Mia", it.assignOp(unit, "1", OTHER_GTIN));
  expect(gtinViolations(it.ledger.store)).toEqual([]);
});

test("GT-7 only the brand can remove a GTIN, which frees the serial number", () => {
  const it = new GtinFixture();
  const op = { kind: "gtin.unassignUnit", unit: it.labelledUnit() };
  expect(it.trySend("Mia", op)).toBe("NOT_YOURS");
  it.mustSend("Cy", op);
  expect(it.scan()).toBeUndefined();
  expect(it.labelledUnit()).toEqual(it.scan());
});

test.each(["open", "private"] as const)(
  "GT-8 a GTIN's product names a version once, unless it is private: %s",
  (policy) => {
    const it = new GtinFixture();
    const made = it.made(2);
    it.plantVersion({ policy });
    it.mustSend("Cy", it.authorizeOp("Mia"));
    it.mustSend("Mia", ...made.map((unit, at) => it.assignOp(unit, `${at}`)));
    const product = it.view.get(gtinProducts, { brand: it.ledger.id("Cy"), gtin: GTIN });
    expect(product).toEqual(policy === "open" ? [it.version] : undefined);
  },
);
