import { DAY, ZERO_DIGEST } from "@touchmark/core";
import { arbiterRoster, SINGLETON_KEY } from "@touchmark/engine";
import { plantAccount } from "@touchmark/engine/testing";
import { expect, test } from "vitest";
import { PAY_IN_FULL, seenUnits } from "../../../src/modules/trade/orders/outcome.ts";
import { versionReaders } from "../../../src/records/designs.ts";
import type { Ledger } from "../../support/ledger.ts";
import { plantRole, plantSameLegalEntity } from "../certification/world.ts";
import { FileFixture } from "../files/file-fixture.ts";
import { OrderFixture } from "../orders/order-fixture.ts";
import { clearOp, SealFixture } from "../seals/seal-fixture.ts";
import {
  ARBITERS,
  affiliateFalsely,
  type Dispute,
  describeDisputes,
  digest,
  RULING_TERM,
  send,
} from "./dispute-cases.ts";

const DISPUTES: Readonly<Record<string, () => Dispute>> = {
  order() {
    const it = new OrderFixture();
    const order = it.disputed();
    it.ledger.wait(RULING_TERM);
    return [
      it.ledger,
      "Backup",
      { kind: "order.rule", order, ruling: PAY_IN_FULL, digest, ...seenUnits(it.order(order)) },
    ];
  },
  file() {
    const it = new FileFixture();
    const { request, arbiter } = it.challenge();
    return [it.ledger, arbiter, { kind: "file.rule", request, upheld: false, digest }];
  },
  design() {
    const it = new FileFixture();
    const version = it.subject.id;
    it.contest(version);
    it.ledger.wait(30n * DAY);
    return [it.ledger, it.awaitArbiter(version), it.resolveOp(version, true)];
  },
  seal() {
    const it = new SealFixture();
    return [it.ledger, "Arb", clearOp(it.suspect(), false)];
  },
};

function suspend(ledger: Ledger, name: string): string {
  plantAccount(ledger, ledger.id(name), { registrar: ledger.id("Reg") });
  return send(ledger, "Reg", { kind: "participant.suspend", participant: ledger.id(name) });
}

for (const [kind, open] of Object.entries(DISPUTES)) describeDisputes(kind, open);

test("AR-4 attack: a registrar cannot suspend an arbiter", () => {
  expect(suspend(new OrderFixture().ledger, "Arb")).toBe("WRONG_STATUS");
});

test("AR-5 a seal's case is not extended on a chain without an outside arbiter", () => {
  const it = new SealFixture();
  const seal = it.suspect();
  it.ledger.plant(arbiterRoster, SINGLETON_KEY, [it.ledger.id("Mia")]);
  it.ledger.wait(50n * DAY);
  expect(it.seal(seal).status).toBe("ACTIVE");
});

test("AR-1 attack: one registrar's affiliations do not keep an arbiter out of an order", () => {
  const it = new OrderFixture();
  for (const other of ["Cy", "Backup"]) affiliateFalsely(it.ledger, "Arb", other);
  expect(() => it.disputed()).not.toThrow();
});

test("A-7 attack: a registrar's suspension does not keep a maker from disputing its overdue order", () => {
  const it = new OrderFixture();
  const [{ ledger }, order] = [it, it.accepted()];
  ledger.wait(21n * DAY);
  expect(suspend(ledger, "Mia")).toBe("ok");
  expect(it.code("Mia", { kind: "order.dispute", order, digest: ZERO_DIGEST })).toBe("ok");
  it.expectInvariants();
});

test("AR-5 an extension does not move the due date of a late order", () => {
  const it = new OrderFixture();
  const order = it.shipped({ carrier: it.ledger.id("Moe") });
  const { dueAt } = it.terms(order);
  it.mustSend("Cy", { kind: "order.dispute", order, digest: ZERO_DIGEST });
  for (const name of ARBITERS) plantAccount(it.ledger, it.ledger.id(name), { roles: [] });
  for (let period = 0; period < 8; period++) it.ledger.wait(RULING_TERM);
  expect(it.order(order)).toMatchObject({ status: "DISPUTED", tendered: [], terms: { dueAt } });
});

test("AR-5 a successor can read the private version of a disputed order", () => {
  const it = new OrderFixture();
  const { ledger, version } = it;
  it.disputed();
  it.plantVersion(version, "Cy", [{ version, amount: 1 }], { policy: "private" });
  plantRole(ledger, "Max", "arbiter");
  ledger.plant(arbiterRoster, SINGLETON_KEY, [ledger.id("Max")]);
  plantAccount(ledger, ledger.id("Backup"), { roles: [] });
  for (let period = 0; period < 2; period++) ledger.wait(RULING_TERM + DAY);
  expect(ledger.view.get(versionReaders, { version, reader: ledger.id("Max") })).toBe(true);
});

test("AR-1 attack: a side's affiliate with a copy of an arbiter's legal digest does not exclude that arbiter", () => {
  const it = new SealFixture();
  const [{ ledger }, seal] = [it, it.suspect()];
  plantSameLegalEntity(ledger, "Max", "Arb");
  for (const side of ["Cy", "Mia"]) plantAccount(ledger, ledger.id(side), { affiliates: [ledger.id("Max")] });
  expect(send(ledger, "Arb", clearOp(seal, false))).toBe("ok");
});
