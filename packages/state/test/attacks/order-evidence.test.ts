import { DAY, HOUR, type Id, must, SECOND } from "@touchmark/core";
import { expect, test } from "vitest";
import { certificates } from "../../src/records/certificates.ts";
import { designs, designVersions } from "../../src/records/designs.ts";
import type { Terms } from "../../src/records/orders.ts";
import { reputationOf } from "../../src/shared/reputation/counters.ts";
import { plantParticipant } from "../modules/certification/world.ts";
import { HOUR_METER, hours, MeterFixture } from "../modules/meters/meter-fixture.ts";
import {
  disputeAndRule,
  expectNotice,
  moneyOf,
  type OrderCase,
  passDeadline,
  recordOf,
  waitForEnd,
} from "../modules/orders/notices.ts";
import { RecallFixture } from "../modules/recalls/recall-fixture.ts";
import { reportOp, SealFixture } from "../modules/seals/seal-fixture.ts";
import { amount } from "../support/money.ts";
import { digestOf } from "../support/parties.ts";
import { COMPENSATION, Deal, MAKER_NOT_AT_FAULT, NOTICE, PRICE, REVIEW_WINDOW, SHARE } from "./deal.ts";

type RecallDeal = Deal<RecallFixture>;

interface Attack {
  readonly name: string;
  readonly victim: "Mia" | "Cy";
  /** The victim's gain if it ignores the notice. It is the same as without the evidence. */
  readonly ifSilent: number;
  /** The victim's gain if it disputes. Mia is paid for all that she made, and Cy pays for no defective unit. */
  readonly ifDisputed: number;
  /** Returns an order whose notice has just started. */
  run(): OrderCase;
}

const reason = digestOf("a favour");
const NO_INSPECTION_FEE = { inspectionFee: amount(0) };

/** Something prevents Mia from shipping the `made` units. */
function obstruction(
  name: string,
  made: number,
  obstruct: (deal: RecallDeal, it: RecallFixture) => unknown,
  terms: (it: RecallFixture) => Partial<Terms> = () => ({}),
): Attack {
  const run = () => {
    const it = new RecallFixture();
    const deal = new Deal(it, terms(it));
    obstruct(deal, it);
    passDeadline(deal);
    return deal;
  };
  return { name, victim: "Mia", ifSilent: -COMPENSATION, ifDisputed: made * SHARE, run };
}

/** Cy accepts two units. `deliver` spoils the first one, and ships both. */
function defect(name: string, deliver: (deal: RecallDeal, it: RecallFixture) => unknown): Attack {
  const run = () => {
    const it = new RecallFixture();
    const deal = new Deal(it).make();
    deliver(deal, it);
    return deal.accept("Cy");
  };
  return { name, victim: "Cy", ifSilent: -2 * PRICE, ifDisputed: -PRICE, run };
}

const inspected = () => ({ requiresInspection: true });
const certifiedUnits = (it: RecallFixture) => ({ unitStandards: [it.standard] });
const certifiedLots = (it: RecallFixture) => ({ lotStandards: [it.standard] });

function expectCannotShip({ it, order }: RecallDeal): void {
  expect(it.trySend("Mia", { kind: "order.ship", order })).not.toBe("ok");
}

function reportDamage(it: RecallFixture, by: string, unit: Id<"unit">): void {
  it.mustSend(by, {
    kind: "service.reportDamage",
    unit,
    reason: "Dropped",
    evidence: reason,
    needsInspection: true,
  });
}

function suspend(it: RecallFixture, name: string): void {
  plantParticipant(it.ledger, name, () => ({ registrar: it.ledger.id("Reg") }));
  it.mustSend("Reg", { kind: "participant.suspend", participant: it.ledger.id(name) });
}

/** Otto certifies the units, and `by` then ends the first certificate, its accreditation or its standard. */
function lostCertificate(kind: string, by: string): Attack {
  const obstruct = (deal: RecallDeal, it: RecallFixture) => {
    const [certificate] = deal.make().units.map((id) => it.certify("Otto", { kind: "unit", id }));
    const { accreditation } = must(certificate && it.view.get(certificates, certificate), "a certificate");
    it.mustSend(by, { kind, certificate, accreditation, reason });
    expectCannotShip(deal);
  };
  return obstruction(`${kind} ends a required certificate`, 2, obstruct, certifiedUnits);
}

const ATTACKS: readonly Attack[] = [
  obstruction("the inspector stays silent", 2, (deal) => expectCannotShip(deal.make()), inspected),
  obstruction(
    "the inspector passes the units in the last second",
    2,
    (deal) =>
      deal
        .make()
        .waitUntilLeft(2n * SECOND)
        .inspect("PASS", "PASS"),
    inspected,
  ),
  obstruction(
    "the inspector fails a good unit in the last second",
    2,
    (deal) =>
      deal
        .make()
        .waitUntilLeft(2n * SECOND)
        .inspect("PASS", "FAIL"),
    inspected,
  ),
  obstruction("the inspector keeps the units", 2, (deal) => expectCannotShip(deal.make().hand("Mia", "Ivo"))),
  obstruction("the inspector passes the units to a friend", 2, (deal) =>
    expectCannotShip(deal.make().hand("Mia", "Ivo").hand("Ivo", "Max")),
  ),
  obstruction(
    "the carrier takes the units early and returns them in the last hour",
    2,
    (deal) => deal.make().hand("Mia", "Moe").waitUntilLeft(HOUR).hand("Moe", "Mia"),
    (it) => ({ carrier: it.ledger.id("Moe") }),
  ),
  obstruction(
    "the buyer prevents a certificate with a damage report",
    2,
    (deal, it) => {
      reportDamage(it, "Cy", deal.make().hand("Mia", "Cy").first);
      expectCannotShip(deal.hand("Cy", "Mia"));
    },
    certifiedUnits,
  ),
  lostCertificate("certificate.revoke", "Otto"),
  lostCertificate("accreditation.suspend", "Std"),
  lostCertificate("accreditation.revoke", "Std"),
  obstruction(
    "a required standard is withdrawn",
    2,
    (deal, it) => {
      it.mustSend("Std", { kind: "standard.withdraw", standard: it.standard });
      expectCannotShip(deal.make());
    },
    certifiedUnits,
  ),
  obstruction(
    "the certificate of a running job's lot is revoked",
    1,
    ({ order }, it) => {
      const lot = it.giveLot("Mia", 13);
      const certificate = it.certify("Otto", { kind: "lot", id: lot });
      const job = it.running({ kind: "order", order }, { lot });
      it.produce(job, 1);
      it.mustSend("Otto", { kind: "certificate.revoke", certificate, reason });
      expect(it.trySend("printer", it.produceOp(job, 1))).toBe("WRONG_STATUS");
    },
    certifiedLots,
  ),
  ...["Mia", "Ivo"].map((name) =>
    obstruction(
      `a registrar suspends ${name}`,
      2,
      (deal, it) => {
        deal.make();
        suspend(it, name);
        expectCannotShip(deal);
      },
      inspected,
    ),
  ),
  obstruction(
    "the design's owner withholds the licence",
    0,
    ({ order }, it) => expect(it.trySend("Mia", it.openOp({ kind: "order", order }))).toMatch(/^LICENCE/),
    (it) => {
      const version = must(it.view.get(designVersions, it.version), "the version");
      it.ledger.plant(designVersions, it.version, { ...version, policy: "private" });
      const design = must(it.view.get(designs, version.design), "the design");
      it.ledger.plant(designs, version.design, { ...design, owner: it.ledger.id("Cy") });
      return {};
    },
  ),
  {
    name: "the inspector reports a good seal",
    victim: "Mia",
    ifSilent: -400,
    ifDisputed: 4_495,
    run() {
      const it = new SealFixture();
      const { order, unit, seal } = it.sealedOrder(undefined, NO_INSPECTION_FEE);
      it.ledger.wait(10n * DAY);
      it.mustSend("Iss", { kind: "currency.mint", currency: "EUR", to: it.ledger.id("Ivo"), amount: 10_000 });
      it.mustSend("Ivo", { kind: "stub.take", order, unit }, reportOp(seal));
      it.mustSend("Mia", { kind: "stub.take", order, unit });
      expect(it.code("Mia", { kind: "order.ship", order })).toBe("NOT_READY_TO_SHIP");
      passDeadline({ ledger: it.ledger, order });
      return { ledger: it.ledger, order };
    },
  },
  defect("the maker ships a failed unit", (deal) => deal.inspect("FAIL", "PASS").ship()),
  defect("the maker hides a failure with a rework", (deal, it) => {
    it.mustSend("Mia", { kind: "unit.rework", unit: deal.inspect("FAIL", "PASS").first, digest: reason });
    deal.ship();
  }),
  defect("the maker damages a shipped unit", (deal, it) => reportDamage(it, "Mia", deal.ship().first)),
  defect("the maker recalls a shipped unit", (deal, it) => it.recalled(deal.ship().first)),
  defect("the maker installs a recalled part", (deal, it) => {
    it.mustSend("Mia", it.installOp(it.recalled().unit, deal.first, 1));
    deal.ship();
  }),
  {
    name: "the maker uses up the life of a shipped unit",
    victim: "Cy",
    ifSilent: -2 * PRICE,
    ifDisputed: -PRICE,
    run() {
      const it = new MeterFixture();
      it.mustSend("Ada", it.planOp(it.version, { meters: [{ ...HOUR_METER, lifeLimit: 100 }] }));
      const deal = new Deal(it).make();
      it.bind(deal.first);
      it.ledger.wait(5n * DAY);
      it.mustSend("Mia", it.readingOp(deal.ship().first, hours(110)));
      return deal.accept("Cy");
    },
  },
  {
    name: "a shipped unit's seal is reported",
    victim: "Cy",
    ifSilent: -4_999,
    ifDisputed: 0,
    run() {
      const it = new SealFixture();
      const { order, seal } = it.shippedSealedOrder(undefined, NO_INSPECTION_FEE);
      it.mustSend("SealIss", reportOp(seal));
      it.take(order, 1);
      return { ledger: it.ledger, order };
    },
  },
];

function gainOf(name: string, it: OrderCase, finish: (it: OrderCase) => void): number {
  const before = moneyOf(it.ledger, name);
  finish(it);
  return moneyOf(it.ledger, name) - before;
}

test.each(ATTACKS)(
  "A-11 if $name, no payment changes, but $victim is notified in time and loses nothing by disputing",
  ({ victim, ifSilent, ifDisputed, run }) => {
    expect(gainOf(victim, run(), waitForEnd)).toBe(ifSilent);

    const it = run();
    const isMaker = victim === "Mia";
    const { forfeited, total } = expectNotice(it, victim, isMaker ? NOTICE : REVIEW_WINDOW);
    expect(isMaker ? forfeited : total).toBe(-ifSilent);
    const ruling = isMaker ? MAKER_NOT_AT_FAULT : { voidUnits: recordOf(it).units.slice(0, 1) };
    expect(gainOf(victim, it, () => disputeAndRule(it, victim, ruling))).toBe(ifDisputed);
    const reputation = reputationOf(it.ledger.view, it.ledger.id(victim), isMaker ? "maker" : "buyer");
    expect(reputation).toMatchObject({ late: 0, ruledAgainst: 0 });
  },
);
