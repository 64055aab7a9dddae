import { DAY } from "@touchmark/core";
import { describe, expect, test } from "vitest";
import type { Named } from "../../../src/engine/registry.ts";
import { PAY_IN_FULL } from "../../../src/modules/trade/orders/settlement.ts";
import { versionReaders } from "../../../src/records/designs.ts";
import { arbiterRoster } from "../../../src/records/governance.ts";
import { SINGLETON_KEY } from "../../../src/store/keyspace.ts";
import { plantAccount } from "../../support/accounts.ts";
import { codeOf, type Ledger } from "../../support/ledger.ts";
import { digestOf } from "../../support/parties.ts";
import { participantOf, plantRole, plantSameLegalEntity } from "../certification/world.ts";
import { MainFixture } from "../channels/channel-fixture.ts";
import { ContractFixture, ruleOp } from "../contracts/contract-fixture.ts";
import { FileFixture } from "../files/file-fixture.ts";
import { sendOk } from "../identity/world.ts";
import { OrderFixture } from "../orders/order-fixture.ts";
import { LaterLifeFixture } from "../remanufacture/later-life-fixture.ts";
import { clearOp, SealFixture } from "../seals/seal-fixture.ts";

const digest = digestOf("reasons");
const ARBITERS = ["Arb", "Backup"];
const RULING_TERM = 14n * DAY;

/** Each dispute waits for the ruling of the last arbiter that it would get. */
const DISPUTES: Readonly<Record<string, () => readonly [ledger: Ledger, arbiter: string, ruling: Named]>> = {
  order() {
    const it = new OrderFixture();
    const order = it.disputed();
    it.ledger.wait(RULING_TERM);
    return [it.ledger, "Backup", { kind: "order.rule", order, ruling: PAY_IN_FULL, digest }];
  },
  contract() {
    const it = new ContractFixture();
    return [it.ledger, "Arb", ruleOp(it.disputed(), 500)];
  },
  core() {
    const it = new LaterLifeFixture();
    const [deposit, arbiter] = it.disputedCore();
    return [it.ledger, arbiter, { kind: "core.rule", deposit, upheld: true, digest }];
  },
  warranty() {
    const it = new LaterLifeFixture();
    const claim = it.disputedClaim();
    it.ledger.wait(RULING_TERM);
    return [it.ledger, "Backup", { kind: "warranty.rule", claim, upheld: true, digest }];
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
  channel() {
    const it = new MainFixture();
    it.closeFunded().ledger.wait(14n * DAY);
    return [it.ledger, "Arb", it.divideOp("channel.rule", { Mia: 90 })];
  },
};

function send(ledger: Ledger, by: string, op: Named): string {
  return codeOf(ledger.sendAny({ by, ops: [op] }));
}

function extensionsWithin(ledger: Ledger, duration: bigint): readonly Named[] {
  const events = ledger.wait(duration).receipts.flatMap((it) => it.events);
  return events.filter((it) => it.kind === "arbiter.deadlineExtended");
}

function affiliateFalsely(ledger: Ledger, a: string, b: string): void {
  const pair = { participant: ledger.id(a), other: ledger.id(b) };
  sendOk(ledger, "Reg", { kind: "participant.affiliate", ...pair, consent: undefined });
}

function suspend(ledger: Ledger, name: string): string {
  plantAccount(ledger, ledger.id(name), { registrar: ledger.id("Reg") });
  return send(ledger, "Reg", { kind: "participant.suspend", participant: ledger.id(name) });
}

describe.each(Object.entries(DISPUTES))("%s disputes", (_, open) => {
  test("AR-5 the sides get an event when their dispute is extended", () => {
    const [ledger] = open();
    for (const name of ARBITERS) plantAccount(ledger, ledger.id(name), { roles: [] });
    expect(extensionsWithin(ledger, 50n * DAY).length).toBeGreaterThan(1);
  });

  test("AR-5 a dispute whose arbiters are dismissed waits, until another arbiter can take it over", () => {
    const [ledger, arbiter, ruling] = open();
    const other = arbiter === "Arb" ? "Backup" : "Arb";
    const { roles } = participantOf(ledger, other);
    for (const name of ARBITERS) plantAccount(ledger, ledger.id(name), { roles: [] });
    expect(send(ledger, arbiter, ruling)).toBe("ROLE_MISSING");
    ledger.wait(50n * DAY);
    plantAccount(ledger, ledger.id(other), { roles });
    // Any arbiter can rule on a seal at once.
    if (ruling.kind !== "seal.clear") ledger.wait(RULING_TERM);
    expect(send(ledger, other, ruling)).toBe("ok");
  });

  test("AR-5 a dispute that never gets an arbiter ends by default", () => {
    const [ledger, arbiter, ruling] = open();
    const { roles } = participantOf(ledger, arbiter);
    for (const name of ARBITERS) plantAccount(ledger, ledger.id(name), { roles: [] });
    for (let period = 0; period < 18; period++) ledger.wait(RULING_TERM + DAY);
    plantAccount(ledger, ledger.id(arbiter), { roles });
    expect(send(ledger, arbiter, ruling)).toMatch(/^(WRONG_STATUS|NOT_FOUND|NOT_YOURS)$/);
  });
});

test("AR-4 attack: a registrar cannot suspend an arbiter", () => {
  expect(suspend(new OrderFixture().ledger, "Arb")).toBe("WRONG_STATUS");
});

test("AR-5 each side and the successor get the event of a replacement", () => {
  const it = new ContractFixture();
  const [{ ledger }, id] = [it, it.disputed()];
  const { provider, customer } = it.contract(id).terms;
  const successor = ledger.id("Backup");
  plantAccount(ledger, ledger.id("Arb"), { roles: [] });
  expect(extensionsWithin(ledger, RULING_TERM + DAY)).toMatchObject(
    [provider, customer, successor].map((party) => ({ case: { kind: "contract", id }, party, successor })),
  );
});

test("AR-5 a seal's case is not extended on a chain without an outside arbiter", () => {
  const it = new SealFixture();
  const seal = it.suspect();
  it.ledger.plant(arbiterRoster, SINGLETON_KEY, [it.ledger.id("Mia")]);
  it.ledger.wait(50n * DAY);
  expect(it.seal(seal).status).toBe("ACTIVE");
});

test.each([
  ["an order", () => new OrderFixture()],
  ["a contract", () => new ContractFixture()],
])("AR-1 attack: one registrar's affiliations do not keep an arbiter out of %s", (_, create) => {
  const it = create();
  affiliateFalsely(it.ledger, "Arb", "Cy");
  affiliateFalsely(it.ledger, "Arb", "Backup");
  expect(() => it.disputed()).not.toThrow();
});

test("A-10 attack: a registrar's suspension, even if it is lifted in time, does not cost the maker its bond", () => {
  const it = new OrderFixture();
  const [{ ledger }, order] = [it, it.accepted()];
  expect(suspend(ledger, "Mia")).toBe("ok");
  sendOk(ledger, "Reg", { kind: "participant.reinstate", participant: ledger.id("Mia") });
  ledger.wait(21n * DAY);
  expect(it.order(order).status).toBe("DISPUTED");
  it.expectInvariants();
});

test("A-10 attack: a registrar that withdraws the maker's role for a time does not cost it its bond", () => {
  const it = new OrderFixture();
  const [{ ledger }, order] = [it, it.accepted()];
  const role = { participant: ledger.id("Mia"), role: "maker" } as const;
  plantAccount(ledger, role.participant, { registrar: ledger.id("Reg") });
  sendOk(ledger, "Reg", { kind: "participant.withdraw", ...role });
  sendOk(ledger, "Reg", { kind: "participant.grant", ...role, until: undefined });
  ledger.wait(21n * DAY);
  expect(it.order(order).status).toBe("DISPUTED");
});

test("AR-5 an extension does not move the due date of a late order", () => {
  const it = new OrderFixture();
  const order = it.shipped({ carrier: it.ledger.id("Moe") });
  const { dueAt } = it.terms(order);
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

test.each([
  [["Reg", "Reg"], "DUPLICATE", true],
  [["Reg", "Reg2"], "ok", false],
])(
  "AR-1 attack: only a second registrar's affiliation excludes an arbiter (%j)",
  (registrars, second, isDrawn) => {
    const it = new LaterLifeFixture();
    const [{ ledger }, deposit] = [it, it.returned()];
    for (const name of ARBITERS) {
      const op = {
        kind: "participant.affiliate",
        participant: ledger.id(name),
        other: ledger.id("Cy"),
        consent: undefined,
      };
      expect(registrars.map((by) => send(ledger, by, op))).toEqual(["ok", second]);
    }
    expect(send(ledger, "Mia", { kind: "core.dispute", deposit, digest })).toBe("ok");
    for (let period = 0; period < 2; period++) ledger.wait(8n * DAY);
    const { status, dispute } = it.coreDeposit(deposit);
    expect([status, dispute?.arbiter !== undefined]).toEqual(["DISPUTED", isDrawn]);
  },
);

test("AR-1 attack: a side's affiliate with a copy of an arbiter's legal digest does not exclude that arbiter", () => {
  const it = new SealFixture();
  const [{ ledger }, seal] = [it, it.suspect()];
  plantSameLegalEntity(ledger, "Max", "Arb");
  for (const side of ["Cy", "Mia"]) plantAccount(ledger, ledger.id(side), { affiliates: [ledger.id("Max")] });
  expect(send(ledger, "Arb", clearOp(seal, false))).toBe("ok");
});

test("AR-1 attack: a side with a copy of the only arbiter's legal digest cannot prevent a dispute", () => {
  const it = new LaterLifeFixture();
  const [{ ledger }, deposit] = [it, it.returned()];
  ledger.plant(arbiterRoster, SINGLETON_KEY, [ledger.id("Arb")]);
  plantSameLegalEntity(ledger, "Cy", "Arb");
  expect(send(ledger, "Mia", { kind: "core.dispute", deposit, digest })).toBe("ok");
  for (let period = 0; period < 3; period++) ledger.wait(RULING_TERM);
  expect(it.coreDeposit(deposit)).toMatchObject({ status: "DISPUTED", dispute: { arbiter: undefined } });
  ledger.plant(arbiterRoster, SINGLETON_KEY, [ledger.id("Arb"), ledger.id("Backup")]);
  ledger.wait(RULING_TERM + DAY);
  expect(send(ledger, "Backup", { kind: "core.rule", deposit, upheld: true, digest })).toBe("ok");
});
