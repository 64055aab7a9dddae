import { DAY, HOUR, MINUTE, Nanos } from "@touchmark/core";
import { describe, expect, test } from "vitest";
import { reputations } from "../../../src/modules/reputation/records.ts";
import { amount } from "../../support/money.ts";
import { digestOf } from "../../support/parties.ts";
import { idIn, plantSameLegalPerson, quantity } from "../certification/certified.ts";
import { machineRegistration } from "../identity/world.ts";
import { Market } from "./market.ts";

describe("publishing", () => {
  test("R-1 everything comes in its order: bids, what is behind them, the choice, the delivery", () => {
    const market = new Market({ cash: 200_000 });
    const closesAt = market.after(HOUR);
    const sealed = (after: bigint) => ({ kind: "sealed", revealsBy: Nanos.of(closesAt + after) }) as const;
    const codeOf = (change: Parameters<Market["publishOf"]>[0]) =>
      market.code("Cy", market.publishOf({ closesAt, ...change }));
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
    market.expectSound();
  });

  test("R-1 the price of the design is the one of the publication, for every bid", () => {
    const market = new Market();
    const rfq = market.auction();
    market.plantVersion(market.version, "Ben", [{ version: market.version, amount: 5_000 }], { priceSeq: 2 });
    market.bid("Mia", rfq, { price: 500 });
    expect(market.rfq(rfq)).toMatchObject({ priceSeq: 1 });
  });
});

describe("open bids", () => {
  test("R-3 a nanosecond late is late", () => {
    const market = new Market();
    const rfq = market.auction();
    const closesAt = market.rfq(rfq).until ?? 0n;
    expect(market.codeAt(closesAt, "Mia", market.bidOf(rfq, { price: 5_000 }))).toBe("ok");
    expect(market.codeAt(closesAt + 1n, "Max", market.bidOf(rfq, { price: 4_000 }))).toBe("WRONG_STATUS");
    expect(market.rfq(rfq).status).toBe("AWARDED");
    market.expectSound();
  });

  test("R-3 a better price is better by the tick, and has the time at which it came", () => {
    const market = new Market();
    const rfq = market.auction();
    const mia = market.bid("Mia", rfq, { price: 5_000 });
    const first = market.bidRecord(mia).priorityAt;
    expect(market.code("Mia", market.bidOf(rfq, { price: 4_991 }))).toBe("NOT_BETTER");
    const max = market.bid("Max", rfq, { price: 4_990 });
    expect(market.bid("Mia", rfq, { price: 4_990 })).toEqual(mia);
    expect(market.bidRecord(mia).priorityAt).toBeGreaterThan(first);
    expect(market.held("Mia")).toEqual([1_000]);
    market.pass(rfq);
    // Max had this price first.
    expect(market.bidRecord(max).status).toBe("AWARDED");
    market.expectSound();
  });

  test("R-3 with a tick of nothing the same price again takes nobody's place", () => {
    const market = new Market();
    const rfq = market.auction({ bidding: { kind: "open", tick: amount(0), softClose: undefined } });
    market.bid("Mia", rfq, { price: 5_000 });
    expect(market.code("Mia", market.bidOf(rfq, { price: 5_000 }))).toBe("NOT_BETTER");
    expect(market.code("Mia", market.bidOf(rfq, { price: 4_999 }))).toBe("ok");
  });

  test("R-3 who is outbid at the end has another moment, but not for ever", () => {
    const market = new Market();
    const closesAt = market.after(HOUR);
    const closesBy = Nanos.of(closesAt + 8n * MINUTE);
    const softClose = { window: Nanos.of(5n * MINUTE), closesBy };
    const rfq = market.auction({ closesAt, bidding: { kind: "open", tick: amount(10), softClose } });
    market.codeAt(closesAt - 5n * MINUTE, "Mia", market.bidOf(rfq, { price: 5_000 }));
    expect(market.rfq(rfq).until).toBe(closesAt);
    market.codeAt(closesAt, "Max", market.bidOf(rfq, { price: 4_900 }));
    expect(market.rfq(rfq).until).toBe(closesAt + 5n * MINUTE);
    market.codeAt(closesAt + 5n * MINUTE, "Mia", market.bidOf(rfq, { price: 4_800 }));
    expect(market.rfq(rfq).until).toBe(closesBy);
    expect(market.codeAt(closesBy, "Max", market.bidOf(rfq, { price: 4_700 }))).toBe("ok");
    expect(market.rfq(rfq).status).toBe("AWARDED");
    market.expectSound();
  });

  test("R-3 a price within its bounds, a date no later than asked for", () => {
    const market = new Market();
    const rfq = market.auction();
    const { dueAt, decidedBy } = market.rfq(rfq);
    const codeOf = (price: number, at = dueAt) => market.code("Mia", market.bidOf(rfq, { price, dueAt: at }));
    expect(codeOf(6_001)).toBe("QUOTE_OUT_OF_BOUNDS");
    expect(codeOf(6_000, Nanos.of(dueAt + 1n))).toBe("QUOTE_OUT_OF_BOUNDS");
    expect(codeOf(6_000, decidedBy)).toBe("QUOTE_OUT_OF_BOUNDS");
    expect(codeOf(435)).toBe("PRICE_TOO_LOW");
    expect(codeOf(6_000)).toBe("ok");
  });

  test("R-3 a group bids once, and the buyer's not at all", () => {
    const market = new Market();
    const rfq = market.auction();
    market.bid("Mia", rfq, { price: 5_000 });
    plantSameLegalPerson(market.ledger, "Max", "Mia");
    plantSameLegalPerson(market.ledger, "Moe", "Cy");
    expect(market.code("Max", market.bidOf(rfq, { price: 4_000 }))).toBe("NOT_INDEPENDENT");
    expect(market.code("Moe", market.bidOf(rfq, { price: 4_000 }))).toBe("NOT_INDEPENDENT");
  });
});

describe("who may bid", () => {
  test("R-2 who is invited, of repute, and has the role", () => {
    const market = new Market({ cash: 200_000 });
    const id = (name: string) => market.ledger.id(name);
    const codeOf = (asked: Parameters<Market["asked"]>[0]) =>
      market.code(
        "Mia",
        market.bidOf(market.auction({ eligibility: market.asked(asked) }), { price: 5_000 }),
      );
    expect(codeOf({ invited: [id("Max")] })).toBe("NOT_ELIGIBLE");
    expect(codeOf({ role: "supplier" })).toBe("ROLE_MISSING");
    expect(codeOf({ minCompleted: 2 })).toBe("NOT_ELIGIBLE");
    const none = { late: 0, passed: 0, failed: 0 };
    const known = { ...none, completed: 4, disputed: 1, ruledAgainst: 0 };
    market.ledger.plant(reputations, { who: id("Mia"), side: "maker" as const }, known);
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

  test("R-2 whose machine is what was asked for", () => {
    const market = new Market({ cash: 200_000 });
    const printer = {
      ...machineRegistration(market.ledger, "Mia", "printer"),
      type: "fabricator",
      tags: ["SLS", "PA12"],
    };
    const machine = idIn(market.must("Mia", printer), "machine.registered", "mach", "machine");
    const codeOf = (
      asked: Parameters<Market["asked"]>[0],
      by = "Mia",
      shown: typeof machine | undefined = machine,
    ) => {
      const rfq = market.auction({ eligibility: market.asked(asked) });
      return market.code(by, market.bidOf(rfq, { price: 5_000, machine: shown }));
    };
    expect(codeOf({ tags: ["FDM"] })).toBe("NOT_ELIGIBLE");
    expect(codeOf({ model: "CMM 8" })).toBe("NOT_ELIGIBLE");
    expect(codeOf({ regions: ["FR"] })).toBe("NOT_ELIGIBLE");
    const fitting = { tags: ["PA12", "SLS"], model: "CMM 7", regions: ["FR", "DE-BY"] };
    const rfq = market.auction({ eligibility: market.asked(fitting) });
    expect(market.code("Mia", market.bidOf(rfq, { price: 5_000 }))).toBe("NOT_ELIGIBLE");
    expect(codeOf(fitting, "Max")).toBe("NOT_ELIGIBLE");
    expect(codeOf(fitting)).toBe("ok");
  });
});

test("R-2 whoever shows a programme that runs, or a certificate of its machine, under each standard", () => {
  const market = new Market({ cash: 200_000 });
  const { ledger } = market;
  const digest = digestOf("paper");
  const body = { code: "ISO 9001", version: 2015, digest, auditMaxAge: Nanos.of(180n * DAY) };
  const standard = idIn(
    market.must("Std", { kind: "standard.publish", ...body }),
    "standard.published",
    "stnd",
    "standard",
  );
  const until = market.after(900n * DAY);
  for (const [who, office] of [
    ["Cert", "certifier"],
    ["Aud", "auditor"],
  ] as const)
    market.must("Std", { kind: "accreditation.grant", standard, who: ledger.id(who), office, until });
  const goods = { class: "brackets", unit: "pcs", capacity: quantity(9) };
  const period = { from: ledger.now, to: market.after(30n * DAY) };
  const applied = market.must("Mia", { kind: "programme.apply", standard, ...goods, ...period });
  const programme = idIn(applied, "programme.applied", "prog", "programme");
  const machine = idIn(
    market.must("Mia", machineRegistration(ledger, "Mia", "printer")),
    "machine.registered",
    "mach",
    "machine",
  );

  const rfq = market.auction({ eligibility: market.asked({ standards: [standard] }) });
  const codeOf = (shown: Parameters<Market["bidOf"]>[1]["papers"], by = "Mia") =>
    market.code(by, market.bidOf(rfq, { price: market.nextPrice(), machine, papers: shown }));
  expect(codeOf([])).toBe("NOT_ELIGIBLE");
  expect(codeOf([{ kind: "programme", id: programme }])).toBe("NOT_ELIGIBLE");
  const audited = market.must("Aud", { kind: "audit.record", programme, verdict: "PASS", digest });
  market.must("Cert", {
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
      market.must("Cert", { kind: "certificate.issue", ...about, verdict }),
      "certificate.issued",
      "cert",
      "certificate",
    );
  const passed = issue("PASS");
  expect(codeOf([{ kind: "certificate", id: issue("FAIL") }])).toBe("NOT_ELIGIBLE");
  expect(codeOf([{ kind: "certificate", id: passed }])).toBe("ok");
  market.must("Cert", { kind: "certificate.revoke", certificate: passed, reason: digest });
  expect(codeOf([{ kind: "certificate", id: passed }])).toBe("NOT_ELIGIBLE");
  market.expectSound();
});
