import { DAY, Duration, must, Nanos } from "@touchmark/core";
import { outage, plantAccount } from "@touchmark/engine/testing";
import { afterEach, beforeEach, expect, test } from "vitest";
import { servicePlans } from "../../../src/records/meters.ts";
import { orders } from "../../../src/records/orders.ts";
import { unhonouredWarranties, unitWarranties } from "../../../src/records/warranties.ts";
import { change, close, mergeLegalEntities } from "../../refusals/cases.ts";
import { freeze, pause } from "../../refusals/orders.ts";
import { channelGenesisOf } from "../../support/channel-genesis.ts";
import { arbiterName, endDraw } from "../../support/draws.ts";
import { codeOf } from "../../support/ledger.ts";
import { YEAR } from "../certification/world.ts";
import { OrderFixture } from "../orders/order-fixture.ts";
import { digest, euro, LaterLifeFixture } from "./later-life-fixture.ts";

let it: LaterLifeFixture;
beforeEach(() => {
  it = new LaterLifeFixture();
});
afterEach(() => it.expectInvariants());

const unhonouredOfMia = () => it.view.get(unhonouredWarranties, it.ledger.id("Mia"));

function plantPlan({ ledger, version }: OrderFixture, declaredAt: bigint, warranty: bigint = YEAR): void {
  const plan = { meters: [], unmeteredMax: Duration.of(DAY), conditions: [], standard: undefined };
  ledger.plant(servicePlans, version, {
    ...plan,
    warranty: Duration.of(warranty),
    declaredAt: Nanos.of(declaredAt),
  });
}

test("RM-10 the maker's first sale starts the original warranty, and no later sale restarts it", () => {
  it.plan();
  const unit = it.liveUnit();
  expect(it.warrantiesOf(unit)).toEqual([]);
  it.sell(unit, "Mia", "Cy");
  const original = { basis: "original", warrantor: it.ledger.id("Mia"), until: it.after(2n * YEAR) };
  it.sell(unit, "Cy", "Mia");
  it.sell(unit, "Mia", "Max");
  expect(it.warrantiesOf(unit)).toMatchObject([original]);
  expect(it.warrantiesOf(unit)[0]?.arbiter).toBeUndefined();
});

test("RM-14 AR-1 a dispute under a warranty without an arbiter draws one, and a backup if that one is silent", () => {
  it.plan();
  const unit = it.liveUnit();
  it.sell(unit, "Mia", "Cy");
  const claim = it.claim(unit);
  it.mustSend("Mia", it.answerOp(claim));
  it.mustSend("Cy", { kind: "warranty.dispute", claim });
  expect(it.warrantyClaim(claim)).toMatchObject({ status: "DISPUTED", arbiter: undefined });
  endDraw(it.ledger, { kind: "warranty", id: claim });
  const arbiters = [1, 2].map(() => {
    const name = arbiterName(it.ledger, it.warrantyClaim(claim).arbiter);
    it.ledger.wait(14n * DAY);
    return name;
  });
  expect([arbiters.sort(), it.warrantyClaim(claim).status]).toEqual([["Arb", "Backup"], "UNDECIDED"]);
});

test("RM-10 attack: a token repair before the first sale does not avoid the original warranty", () => {
  it.plan();
  expect(it.warrantiesOf(it.warranted()).map(({ basis }) => basis)).toEqual(["repaired", "original"]);
});

test("RM-10 settlement starts a warranty with the order's arbiter but not its private fee, whatever period the plan states", () => {
  const market = new OrderFixture();
  const order = market.delivered();
  plantPlan(market, market.order(order).placedAt, 2n ** 63n - 1n);
  market.mustSend("Cy", { kind: "order.confirm", order });
  const { terms, units } = market.order(order);
  const { maker: warrantor, arbiter } = terms;
  const warranty = {
    warrantor,
    arbiter,
    fee: euro(500),
    until: market.after(100n * YEAR),
  };
  expect(units.map((unit) => market.ledger.view.get(unitWarranties, unit)?.warranties)).toMatchObject(
    Array(terms.quantity).fill([warranty]),
  );
});

test("RM-10 attack: a plan declared after a job started puts no warranty on that job's units", () => {
  const [older, job] = [it.liveUnit(), it.running(it.stock())];
  it.plan();
  const units = [older, must(it.produce(job, 1)[0], "a unit")];
  for (const unit of units) it.sell(unit, "Mia", "Cy");
  expect(units.map((unit) => it.warrantiesOf(unit))).toEqual([[], []]);
});

test.each([
  ["the placement", 0n],
  ["a bid or firm offer that preceded the placement", DAY],
])("RM-10 attack: a plan declared just after %s puts no warranty on the order's units", (_, lead) => {
  const market = new OrderFixture();
  const order = market.delivered();
  const record = market.order(order);
  const committedAt = Nanos.of(record.placedAt - lead);
  if (lead > 0n) market.ledger.plant(orders, order, { ...record, committedAt });
  plantPlan(market, committedAt + 1n);
  market.mustSend("Cy", { kind: "order.confirm", order });
  expect(record.units.map((unit) => market.ledger.view.get(unitWarranties, unit))).toEqual(
    Array(record.terms.quantity).fill(undefined),
  );
});

test("RM-11 attack: any number of cheap repairs cannot displace the maker's warranty", () => {
  it.plan();
  const unit = it.liveUnit();
  it.sell(unit, "Mia", "Cy");
  it.ledger.wait(700n * DAY);
  for (let count = 0; count < 6; count++) it.mustSend("Cy", it.repairOp(unit));
  expect(it.warrantiesOf(unit).map(({ number }) => number)).toEqual([1, 5, 6, 7]);
});

test("RM-11 a remanufacture takes the place of the warranties that it outlasts, and gives at least the full term", () => {
  it.plan();
  const unit = it.warranted();
  it.sell(unit, "Cy", "Mia");
  expect(it.trySend("Mia", it.remanufactureOp({ unit, warranty: it.warranty(2n * YEAR - 1n) }))).toBe(
    "WARRANTY_TERM",
  );
  it.mustSend("Mia", it.remanufactureOp({ unit, warranty: it.warranty(5n * YEAR) }));
  it.mustSend("Mia", it.remanufactureOp({ unit }));
  expect(it.warrantiesOf(unit).map(({ number }) => number)).toEqual([3, 4]);
});

test("RM-12 a later owner can claim for an installed part until the last nanosecond, despite an earlier owner's claim", () => {
  const [unit, into, late] = [it.warranted(), it.liveUnit(), it.warranted()];
  it.claim(unit);
  it.sell(unit, "Cy", "Max");
  it.sell(into, "Mia", "Max");
  it.mustSend("Max", { kind: "unit.install", unit, into, slot: "left" });
  it.claim(unit, "Max");
  const until = it.warrantiesOf(late)[0]?.until ?? 0n;
  expect(it.sendAt(until, "Cy", it.claimOp(late))).toBe("ok");
  expect(it.sendAt(until + 1n, "Cy", it.claimOp(late))).toBe("NO_WARRANTY");
});

test("RM-15 attack: closing the account does not escape a claim, and repeated claims count a warranty once", () => {
  const unit = it.warranted();
  close(it.ledger, "Mia");
  for (const _ of [1, 2]) {
    const claim = it.claim(unit);
    it.ledger.wait(14n * DAY);
    expect(it.warrantyClaim(claim).status).toBe("UNHONOURED");
  }
  expect([unhonouredOfMia(), it.warrantiesOf(unit)[0]?.isUnhonoured]).toEqual([1, true]);
});

test("RM-15 attack: successive owners cannot count a warranty twice by having it dropped", () => {
  const unit = it.warranted();
  it.claim(unit);
  it.sell(unit, "Cy", "Max");
  it.claim(unit, "Max");
  for (let count = 0; count < 4; count++) it.mustSend("Max", it.repairOp(unit));
  expect(it.warrantiesOf(unit).map(({ number }) => number)).toEqual([2, 3, 4, 5]);
  it.ledger.wait(14n * DAY);
  expect(unhonouredOfMia()).toBe(1);
});

test("RM-13 a refund is paid at once, and the stake returns when the claimant accepts", () => {
  const claim = it.claim();
  it.mustSend("Mia", it.answerOp(claim, "refund", euro(200)));
  expect(it.free("Mia", "Cy")).toEqual([9_675, 10_200]);
  it.mustSend("Cy", { kind: "warranty.close", claim });
  expect([it.warrantyClaim(claim).status, ...it.free("Mia"), unhonouredOfMia()]).toEqual([
    "HONOURED",
    9_700,
    undefined,
  ]);
});

test("RM-14 attack: a warrantor that promises a repair and does nothing pays the arbiter and is recorded", () => {
  const claim = it.disputedClaim("repair");
  it.mustSend("Arb", { kind: "warranty.rule", claim, upheld: true, digest });
  expect([...it.free("Mia", "Cy", "Arb"), unhonouredOfMia()]).toEqual([9_875, 10_000, 25, 1]);
});

test("RM-14 attack: a groundless dispute costs the claimant the fee", () => {
  const claim = it.disputedClaim();
  it.mustSend("Arb", { kind: "warranty.rule", claim, upheld: false, digest });
  expect([it.warrantyClaim(claim).status, ...it.free("Mia", "Cy", "Arb")]).toEqual([
    "REJECTED",
    9_900,
    9_975,
    25,
  ]);
});

test("RM-14 attack: an arbiter that the warrantor has since acquired is passed over", () => {
  const claim = it.answered();
  mergeLegalEntities(it.ledger, "Arb", "Mia");
  it.mustSend("Cy", { kind: "warranty.dispute", claim });
  expect(it.trySend("Arb", { kind: "warranty.rule", claim, upheld: false, digest })).toBe("NOT_YOURS");
  endDraw(it.ledger, { kind: "warranty", id: claim });
  expect(it.trySend("Backup", { kind: "warranty.rule", claim, upheld: true, digest })).toBe("ok");
});

test("RM-14 silent arbiters cannot lock the stakes, even of frozen or suspended sides in a paused currency", () => {
  const claim = it.disputedClaim();
  freeze(it, "Cy");
  pause(it);
  change(it.ledger, "Mia", { status: "SUSPENDED" });
  it.ledger.wait(14n * DAY);
  expect(it.trySend("Arb", { kind: "warranty.rule", claim, upheld: true, digest })).toBe("NOT_YOURS");
  it.ledger.wait(14n * DAY);
  expect([it.warrantyClaim(claim).status, ...it.free("Mia", "Cy")]).toEqual(["UNDECIDED", 9_900, 10_000]);
});

test.each([
  [2n, 1n, "ok"],
  [2n, 3n, "NO_WARRANTY"],
  [-1n, 0n, "NO_WARRANTY"],
])(
  "RM-12 L-54 with %d days of warranty left before an outage, a claim %d days after it results in %s",
  (left, after, code) => {
    outage(it.ledger, 2n * DAY);
    const unit = it.warranted();
    it.ledger.wait(must(it.warrantiesOf(unit)[0], "a warranty").until - left * DAY - it.ledger.now);
    outage(it.ledger, 4n * DAY);
    it.ledger.wait(after * DAY);
    expect(codeOf(it.send("Cy", it.claimOp(unit)))).toBe(code);
  },
);

test("I-5 attack: a suspension does not keep an owner from claiming under its warranty", () => {
  const claim = it.claimOp();
  const participant = it.ledger.id("Cy");
  plantAccount(it.ledger, participant, { registrar: it.ledger.id("Reg") });
  it.mustSend("Reg", { kind: "participant.suspend", participant });
  expect(it.trySend("Cy", claim)).toBe("ok");
});

test("H-16 a single arbiter rules on a warranty claim", () => {
  it = new LaterLifeFixture({ genesis: channelGenesisOf() });
  const unit = it.liveUnit();
  it.mustSend("Mia", it.repairOp(unit, it.warranty(90n * DAY)));
  it.sell(unit, "Mia", "Cy");
  const claim = it.claim(unit);
  it.mustSend("Mia", it.answerOp(claim));
  it.mustSend("Cy", { kind: "warranty.dispute", claim });
  it.mustSend("Arb", { kind: "warranty.rule", claim, upheld: true, digest });
});
