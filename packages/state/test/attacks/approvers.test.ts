/** A clerk and an approver together try to take their company's goods, with Cy as their accomplice. */

import type { GoodsEffectName, Named } from "@touchmark/engine";
import { expect, test } from "vitest";
import { Company } from "../../../engine/test/modules/identity/staff-world.ts";
import { partLine } from "../../src/records/bills.ts";
import { BatchFixture } from "../modules/fabrication/batch-fixture.ts";
import { OrderFixture } from "../modules/orders/order-fixture.ts";
import { PurchasingFixture } from "../modules/purchasing/purchasing-fixture.ts";
import type { Ledger } from "../support/ledger.ts";

const REFUSED = "APPROVER_GRANT";

function staffOfMia(ledger: Ledger, role: "production" | "quality" = "production") {
  const mia = new Company(ledger, "Mia").appoint("Mia", "clerk", role, 1_000).hire("Ben", "approver", 1_000);
  return {
    alone: (op: Named) => mia.code("clerk", op),
    approved: (op: Named, by = "Ben") => mia.code(by, mia.request("clerk", 1_000, op), op),
    allow(effect: GoodsEffectName, pieces?: number, name = "Ben") {
      const daily = pieces === undefined ? undefined : { quantity: pieces, unit: "pcs" };
      const terms = mia.updateOp(name, name === "Ben" ? "approver" : role, 1_000);
      expect(mia.code("Mia", { ...terms, grants: [{ effect, daily }] })).toBe("ok");
    },
  };
}

test("I-22 an approver gives away only what its own grants cover, and the company's key anything", () => {
  const it = new PurchasingFixture();
  const { alone, approved, allow } = staffOfMia(it.ledger);
  expect([alone(it.despatchOp(1_000)), approved(it.despatchOp(1_000))]).toEqual(["APPROVAL_NEEDED", REFUSED]);
  allow("transfer", 5, "clerk");
  allow("writeOff");
  expect(approved(it.despatchOp(1))).toBe(REFUSED);
  allow("transfer", 10);
  expect([6, 5, 4].map((count) => approved(it.despatchOp(count)))).toEqual(["ok", REFUSED, "ok"]);
  expect(alone(it.despatchOp(5)), "the clerk's own grant is unused").toBe("ok");
  expect(approved(it.despatchOp(900), "Mia")).toBe("ok");
});

test("I-22 an approver without a grant promises no goods that the clerk could then ship alone", () => {
  const it = new PurchasingFixture();
  const { approved, allow } = staffOfMia(it.ledger);
  const free = { lines: [it.line(1_000, 0)] };
  const ops = [{ kind: "purchase.confirm", purchase: it.placed(free) }, it.proposeOp(it.confirmed())];
  allow("transfer", 1);
  expect(ops.map((op) => approved(op))).toEqual([REFUSED, REFUSED]);
  allow("transfer");
  expect(ops.map((op) => approved(op))).toEqual(["ok", "ok"]);
});

test("I-22 an approver without a grant cannot offer a unit as a recall's replacement", () => {
  const it = new BatchFixture();
  const offer = it.offerRemedyOp(it.recalledFromCy(), { kind: "replacement", unit: it.liveUnit() });
  const { approved, allow } = staffOfMia(it.ledger, "quality");
  expect(approved(offer)).toBe(REFUSED);
  allow("transfer");
  expect(approved(offer)).toBe("ok");
});

test("I-33 only an approver with an outright grant of consumption approves the clerk's bill", () => {
  const it = new BatchFixture();
  const { alone, approved, allow } = staffOfMia(it.ledger);
  const [blank, washer] = [it.part(), it.part()];
  const consumed = [{ lot: it.imported({ version: blank }), quantity: 100 }];
  const use = () => it.declareBatchOp({ version: washer, quantity: 1, consumed });
  const bill = { kind: "part.setBill", version: washer, lines: [partLine(blank, 100)] };
  allow("consumption", 1);
  expect([approved(bill), approved(bill), alone(use())]).toEqual(["ok", REFUSED, "APPROVAL_NEEDED"]);
  allow("consumption");
  expect([approved(bill), alone(use())]).toEqual(["ok", "ok"]);
});

test("I-33 an approved use approves another owner's bill only under an outright grant", () => {
  const it = new BatchFixture();
  const { alone, approved, allow } = staffOfMia(it.ledger);
  allow("consumption", 1);
  expect(approved(it.declareBatchOp())).toBe(REFUSED);
  allow("consumption");
  expect([approved(it.declareBatchOp()), alone(it.declareBatchOp())]).toEqual(["ok", "ok"]);
});

test("I-22 an approver without a grant cannot publish a firm offer, which any buyer could make binding", () => {
  const it = new OrderFixture();
  const mia = new Company(it.ledger, "Mia").hire("Moe", "production").hire("Ben", "approver", 100_000);
  const approved = (firm: boolean) => {
    const publish = it.offerOp({ firm });
    return mia.code("Ben", mia.request("Moe", 100_000, publish), publish);
  };

  expect([approved(false), approved(true)]).toEqual(["ok", REFUSED]);

  mia.allow("Ben", "approver", ["transfer"], 100_000);
  expect(approved(true)).toBe("ok");
});
