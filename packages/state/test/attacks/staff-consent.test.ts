/** Staff and capped API keys try to give an accomplice a claim on their company's goods, or a key that can spoil them. */
import { HOUR } from "@touchmark/core";
import type { Named, StaffRole } from "@touchmark/engine";
import { describe, expect, test } from "vitest";
import { Company } from "../../../engine/test/modules/identity/staff-world.ts";
import { hours, MeterFixture } from "../modules/meters/meter-fixture.ts";
import { LOGGED, PurchasingFixture } from "../modules/purchasing/purchasing-fixture.ts";
import { RfqFixture } from "../modules/rfqs/rfq-fixture.ts";
import { TestChip } from "../modules/seals/chips.ts";
import { SealFixture } from "../modules/seals/seal-fixture.ts";
import type { Ledger } from "../support/ledger.ts";
import { digestOf } from "../support/parties.ts";

const LIMIT = 10_000;
const CAP = { kind: "pay.cap", cost: { currency: "EUR", amount: LIMIT } };
const QUOTE = { price: 5_000 };

function insider(ledger: Ledger, of: string, role: StaffRole) {
  const name = `${role} of ${of}`;
  const company = new Company(ledger, of).appoint(of, name, role, LIMIT);
  return {
    send: (op: Named) => company.code(name, op, ...(role === "integration" ? [CAP] : [])),
    sendApproved: (op: Named) => company.code(of, company.request(name, LIMIT, op), op),
    allow(effect: string, pieces?: number) {
      const grants = [{ effect, daily: pieces && { quantity: pieces, unit: "pcs" } }];
      const update = { ...company.updateOp(name, role, LIMIT), grants };
      expect(company.code(of, update)).toBe("ok");
    },
  };
}

const SALES: Readonly<Record<string, (it: RfqFixture) => Named>> = {
  "order.accept": (it) => ({ kind: "order.accept", order: it.place(), licence: undefined }),
  "rfq.bid": (it) => it.bidOp(it.auction(), QUOTE),
  "rfq.commit": (it) => it.commitOp("Mia", it.publish(), QUOTE),
  "rfq.reveal"(it) {
    const rfq = it.publish();
    const bid = it.commit("Mia", rfq, QUOTE);
    it.passDeadline(rfq);
    return it.revealOp("Mia", bid, QUOTE);
  },
};

describe.each(Object.entries(SALES))("I-32 staff agree to a price with %s", (_, opOf) => {
  test.each(["an approval", "a grant"])("only with %s", (way) => {
    const it = new RfqFixture();
    const [staff, op] = [insider(it.ledger, "Mia", "production"), opOf(it)];
    expect(staff.send(op)).toBe("APPROVAL_NEEDED");
    if (way === "a grant") staff.allow("transfer");
    expect(way === "a grant" ? staff.send(op) : staff.sendApproved(op)).toBe("ok");
  });
});

test.each([
  ["production", "APPROVAL_NEEDED"],
  ["integration", "COST_UNKNOWN"],
] as const)("I-32 %s binds seals only up to a granted number", (role, refused) => {
  const it = new SealFixture();
  const [staff, unit] = [insider(it.ledger, "Mia", role), it.sealedOrder().unit];
  const bindOp = (slot: string) => {
    const chip = new TestChip(slot);
    return it.bindOp(chip, it.provision(chip), unit, slot);
  };
  const first = bindOp("front");
  expect(staff.send(first)).toBe(refused);
  staff.allow("warning", 1);
  expect([staff.send(first), staff.send(bindOp("back"))]).toEqual(["ok", refused]);
});

test("I-33 a warehouse reports a breach before the receipt, and only quality staff after it", () => {
  const it = new PurchasingFixture();
  const [warehouse, quality] = [insider(it.ledger, "Cy", "warehouse"), insider(it.ledger, "Cy", "quality")];
  const [arriving, bought] = [it.despatched(5, LOGGED), it.despatched(5, LOGGED)];
  const readings = [arriving, bought].map((id) => it.breachOp(id));
  expect(warehouse.send(it.receiveOp(bought))).toBe("ok");
  expect(readings.map(warehouse.send)).toEqual(["ok", "APPROVAL_NEEDED"]);
  expect(readings.slice(1).map(quality.send)).toEqual(["ok"]);
});

test.each([
  ["Mia", "ok"],
  ["Cy", "COST_UNKNOWN"],
])("I-32 a capped key of %s submits a reading from a meter that Mia had bound: %s", (owner, code) => {
  const it = new MeterFixture();
  const unit = it.engine();
  if (owner !== "Mia") it.sell(unit, "Mia", owner);
  const key = insider(it.ledger, owner, "integration");
  it.ledger.wait(20n * HOUR);
  expect(key.send(it.readingOp(unit, hours(10)))).toBe(code);
  key.allow("downgrade");
  expect(key.send(it.readingOp(unit, hours(10)))).toBe("ok");
});

test("I-32 a capped key cannot report damage, although quality staff can", () => {
  const it = new MeterFixture();
  const report = { reason: "Dropped", evidence: digestOf("photo"), needsInspection: true };
  const op = { kind: "service.reportDamage", unit: it.engine(), ...report };
  const codes = (["integration", "quality"] as const).map((role) => insider(it.ledger, "Mia", role).send(op));
  expect(codes).toEqual(["COST_UNKNOWN", "ok"]);
});
