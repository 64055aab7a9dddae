import { DAY, Duration, HOUR, MINUTE, Nanos } from "@touchmark/core";
import { describe, expect, test } from "vitest";
import { reputations } from "../../../src/shared/reputation/records.ts";
import { amount } from "../../support/money.ts";
import { digestOf } from "../../support/parties.ts";
import { idIn, plantSameLegalEntity, quantity } from "../certification/world.ts";
import { machineRegistration } from "../identity/world.ts";
import { RfqFixture } from "./rfq-fixture.ts";

describe("publishing", () => {
  test("R-1 the bidding, reveal, selection and delivery deadlines must be in order", () => {
    const fixture = new RfqFixture({ buyerCash: 200_000 });
    const closesAt = fixture.after(HOUR);
    const sealed = (after: bigint) => ({ kind: "sealed", revealsBy: Nanos.of(closesAt + after) }) as const;
    const codeOf = (change: Parameters<RfqFixture["publishOp"]>[0]) =>
      fixture.code("Cy", fixture.publishOp({ closesAt, ...change }));
    expect(codeOf({ bidding: sealed(10n * MINUTE - 1n) })).toBe("DEADLINE_OUT_OF_BOUNDS");
    expect(codeOf({ bidding: sealed(10n * MINUTE) })).toBe("ok");
    const bidding = sealed(HOUR);
    expect(codeOf({ bidding, chooseBy: bidding.revealsBy })).toBe("DEADLINE_OUT_OF_BOUNDS");
    expect(codeOf({ bidding, dueAt: bidding.revealsBy })).toBe("DEADLINE_OUT_OF_BOUNDS");
    const late = Nanos.of(bidding.revealsBy + 2n);
    expect(codeOf({ bidding, chooseBy: Nanos.of(late - 1n), dueAt: Nanos.of(late - 1n) })).toBe(
      "DEADLINE_OUT_OF_BOUNDS",
    );
    expect(codeOf({ bidding, chooseBy: Nanos.of(late - 1n), dueAt: late })).toBe("ok");
    fixture.expectInvariants();
  });

  test("R-1 every bid uses the design price pinned at publication", () => {
    const fixture = new RfqFixture();
    const rfq = fixture.auction();
    fixture.plantVersion(fixture.version, "Ben", [{ version: fixture.version, amount: 5_000 }], {
      priceSeq: 2,
    });
    fixture.bid("Mia", rfq, { price: 500 });
    expect(fixture.rfq(rfq)).toMatchObject({ priceSeq: 1 });
  });
});

describe("open bids", () => {
  test("R-3 a bid one nanosecond after the close is refused", () => {
    const fixture = new RfqFixture();
    const rfq = fixture.auction();
    const closesAt = fixture.rfq(rfq).until ?? 0n;
    expect(fixture.codeAt(closesAt, "Mia", fixture.bidOp(rfq, { price: 5_000 }))).toBe("ok");
    expect(fixture.codeAt(closesAt + 1n, "Max", fixture.bidOp(rfq, { price: 4_000 }))).toBe("WRONG_STATUS");
    expect(fixture.rfq(rfq).status).toBe("AWARDED");
    fixture.expectInvariants();
  });

  test("R-3 an improvement must be at least the tick and resets the bid's priority time", () => {
    const fixture = new RfqFixture();
    const rfq = fixture.auction();
    const mia = fixture.bid("Mia", rfq, { price: 5_000 });
    const first = fixture.bidRecord(mia).priorityAt;
    expect(fixture.code("Mia", fixture.bidOp(rfq, { price: 4_991 }))).toBe("BID_NOT_IMPROVED");
    const max = fixture.bid("Max", rfq, { price: 4_990 });
    expect(fixture.bid("Mia", rfq, { price: 4_990 })).toEqual(mia);
    expect(fixture.bidRecord(mia).priorityAt).toBeGreaterThan(first);
    expect(fixture.held("Mia")).toEqual([1_000]);
    fixture.passDeadline(rfq);
    // Max had this price first.
    expect(fixture.bidRecord(max).status).toBe("AWARDED");
    fixture.expectInvariants();
  });

  test("R-3 with a tick of zero, repeating the same price is refused", () => {
    const fixture = new RfqFixture();
    const rfq = fixture.auction({ bidding: { kind: "open", tick: amount(0), softClose: undefined } });
    fixture.bid("Mia", rfq, { price: 5_000 });
    expect(fixture.code("Mia", fixture.bidOp(rfq, { price: 5_000 }))).toBe("BID_NOT_IMPROVED");
    expect(fixture.code("Mia", fixture.bidOp(rfq, { price: 4_999 }))).toBe("ok");
  });

  test("R-3 a late bid extends the deadline, up to closesBy", () => {
    const fixture = new RfqFixture();
    const closesAt = fixture.after(HOUR);
    const closesBy = Nanos.of(closesAt + 8n * MINUTE);
    const softClose = { window: Duration.of(5n * MINUTE), closesBy };
    const rfq = fixture.auction({ closesAt, bidding: { kind: "open", tick: amount(10), softClose } });
    fixture.codeAt(closesAt - 5n * MINUTE, "Mia", fixture.bidOp(rfq, { price: 5_000 }));
    expect(fixture.rfq(rfq).until).toBe(closesAt);
    fixture.codeAt(closesAt, "Max", fixture.bidOp(rfq, { price: 4_900 }));
    expect(fixture.rfq(rfq).until).toBe(closesAt + 5n * MINUTE);
    fixture.codeAt(closesAt + 5n * MINUTE, "Mia", fixture.bidOp(rfq, { price: 4_800 }));
    expect(fixture.rfq(rfq).until).toBe(closesBy);
    expect(fixture.codeAt(closesBy, "Max", fixture.bidOp(rfq, { price: 4_700 }))).toBe("ok");
    expect(fixture.rfq(rfq).status).toBe("AWARDED");
    fixture.expectInvariants();
  });

  test("R-3 the price and delivery date must be within the RFQ's bounds", () => {
    const fixture = new RfqFixture();
    const rfq = fixture.auction();
    const { dueAt, decidedBy } = fixture.rfq(rfq);
    const codeOf = (price: number, at = dueAt) =>
      fixture.code("Mia", fixture.bidOp(rfq, { price, dueAt: at }));
    expect(codeOf(6_001)).toBe("QUOTE_OUT_OF_BOUNDS");
    expect(codeOf(6_000, Nanos.of(dueAt + 1n))).toBe("QUOTE_OUT_OF_BOUNDS");
    expect(codeOf(6_000, decidedBy)).toBe("QUOTE_OUT_OF_BOUNDS");
    expect(codeOf(435)).toBe("PRICE_TOO_LOW");
    expect(codeOf(6_000)).toBe("ok");
  });

  test("R-3 affiliates of a bidder or of the buyer cannot bid", () => {
    const fixture = new RfqFixture();
    const rfq = fixture.auction();
    fixture.bid("Mia", rfq, { price: 5_000 });
    plantSameLegalEntity(fixture.ledger, "Max", "Mia");
    plantSameLegalEntity(fixture.ledger, "Moe", "Cy");
    expect(fixture.code("Max", fixture.bidOp(rfq, { price: 4_000 }))).toBe("NOT_INDEPENDENT");
    expect(fixture.code("Moe", fixture.bidOp(rfq, { price: 4_000 }))).toBe("NOT_INDEPENDENT");
  });
});

describe("eligibility", () => {
  test("R-2 a bidder must meet the invitation, role and reputation criteria", () => {
    const fixture = new RfqFixture({ buyerCash: 200_000 });
    const id = (name: string) => fixture.ledger.id(name);
    const codeOf = (criteria: Parameters<RfqFixture["criteria"]>[0]) =>
      fixture.code(
        "Mia",
        fixture.bidOp(fixture.auction({ eligibility: fixture.criteria(criteria) }), { price: 5_000 }),
      );
    expect(codeOf({ invited: [id("Max")] })).toBe("NOT_ELIGIBLE");
    expect(codeOf({ role: "supplier" })).toBe("ROLE_MISSING");
    expect(codeOf({ minCompleted: 2 })).toBe("NOT_ELIGIBLE");
    const none = { late: 0, passed: 0, failed: 0 };
    const known = { ...none, completed: 4, disputed: 1, ruledAgainst: 0 };
    fixture.ledger.plant(reputations, { who: id("Mia"), side: "maker" as const }, known);
    expect(codeOf({ minCompleted: 5 })).toBe("NOT_ELIGIBLE");
    expect(codeOf({ minCompleted: 4, maxDisputedBps: 2_499 })).toBe("NOT_ELIGIBLE");
    const all = {
      role: "maker",
      invited: [id("Max"), id("Mia")],
      minCompleted: 4,
      maxDisputedBps: 2_500,
    } as const;
    expect(codeOf(all)).toBe("ok");
  });

  test("R-2 a bidder's machine must match the tags, model and region", () => {
    const fixture = new RfqFixture({ buyerCash: 200_000 });
    const printer = {
      ...machineRegistration(fixture.ledger, "Mia", "printer"),
      type: "fabricator",
      tags: ["SLS", "PA12"],
    };
    const machine = idIn(fixture.mustSend("Mia", printer), "machine.registered", "mach", "machine");
    const codeOf = (
      criteria: Parameters<RfqFixture["criteria"]>[0],
      by = "Mia",
      submitted: typeof machine | undefined = machine,
    ) => {
      const rfq = fixture.auction({ eligibility: fixture.criteria(criteria) });
      return fixture.code(by, fixture.bidOp(rfq, { price: 5_000, machine: submitted }));
    };
    expect(codeOf({ tags: ["FDM"] })).toBe("NOT_ELIGIBLE");
    expect(codeOf({ model: "CMM 8" })).toBe("NOT_ELIGIBLE");
    expect(codeOf({ regions: ["FR"] })).toBe("NOT_ELIGIBLE");
    const fitting = { tags: ["PA12", "SLS"], model: "CMM 7", regions: ["FR", "DE-BY"] };
    const rfq = fixture.auction({ eligibility: fixture.criteria(fitting) });
    expect(fixture.code("Mia", fixture.bidOp(rfq, { price: 5_000 }))).toBe("NOT_ELIGIBLE");
    expect(codeOf(fitting, "Max")).toBe("NOT_ELIGIBLE");
    expect(codeOf(fitting)).toBe("ok");
  });
});

test("R-2 each standard needs an active programme or a valid machine certificate", () => {
  const fixture = new RfqFixture({ buyerCash: 200_000 });
  const { ledger } = fixture;
  const digest = digestOf("paper");
  const body = { code: "ISO 9001", version: 2015, digest, auditMaxAge: Duration.of(180n * DAY) };
  const standard = idIn(
    fixture.mustSend("Std", { kind: "standard.publish", ...body }),
    "standard.published",
    "stnd",
    "standard",
  );
  const until = fixture.after(900n * DAY);
  for (const [who, office] of [
    ["Cert", "certifier"],
    ["Aud", "auditor"],
  ] as const)
    fixture.mustSend("Std", { kind: "accreditation.grant", standard, holder: ledger.id(who), office, until });
  for (const who of ["Cert", "Aud"])
    fixture.mustSend("Mia", { kind: "assessor.appoint", assessor: ledger.id(who) });
  const goods = { class: "brackets", unit: "pcs", capacity: quantity(9) };
  const period = { from: ledger.now, to: fixture.after(30n * DAY) };
  const applied = fixture.mustSend("Mia", { kind: "programme.apply", standard, ...goods, ...period });
  const programme = idIn(applied, "programme.applied", "prog", "programme");
  const machine = idIn(
    fixture.mustSend("Mia", machineRegistration(ledger, "Mia", "printer")),
    "machine.registered",
    "mach",
    "machine",
  );

  const rfq = fixture.auction({ eligibility: fixture.criteria({ standards: [standard] }) });
  const codeOf = (submitted: Parameters<RfqFixture["bidOp"]>[1]["qualifications"], by = "Mia") =>
    fixture.code(by, fixture.bidOp(rfq, { price: fixture.nextPrice(), machine, qualifications: submitted }));
  expect(codeOf([])).toBe("NOT_ELIGIBLE");
  expect(codeOf([{ kind: "programme", id: programme }])).toBe("NOT_ELIGIBLE");
  const audited = fixture.mustSend("Aud", { kind: "audit.record", programme, verdict: "PASS", digest });
  fixture.mustSend("Cert", {
    kind: "programme.certify",
    programme,
    audit: idIn(audited, "audit.recorded", "audt", "audit"),
  });
  expect(codeOf([{ kind: "programme", id: programme }], "Max")).toBe("NOT_ELIGIBLE");
  expect(codeOf([{ kind: "programme", id: programme }])).toBe("ok");

  const about = {
    subject: { kind: "machine", id: machine },
    standard,
    values: [],
    digest,
    until: undefined,
  } as const;
  const issue = (verdict: "PASS" | "FAIL") =>
    idIn(
      fixture.mustSend("Cert", { kind: "certificate.issue", ...about, verdict }),
      "certificate.issued",
      "cert",
      "certificate",
    );
  const passed = issue("PASS");
  expect(codeOf([{ kind: "certificate", id: issue("FAIL") }])).toBe("NOT_ELIGIBLE");
  expect(codeOf([{ kind: "certificate", id: passed }])).toBe("ok");
  fixture.mustSend("Cert", { kind: "certificate.revoke", certificate: passed, reason: digest });
  expect(codeOf([{ kind: "certificate", id: passed }])).toBe("NOT_ELIGIBLE");
  fixture.expectInvariants();
});
