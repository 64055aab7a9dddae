import { DAY, HOUR, Nanos } from "@touchmark/core";
import { readAll } from "@touchmark/engine";
import { describe, expect, test } from "vitest";
import { orders } from "../../../src/records/orders.ts";
import { exhaustOpenObjects, unverify } from "../../refusals/cases.ts";
import { freeze, pause } from "../../refusals/orders.ts";
import { eventsOf } from "../../support/ledger.ts";
import { participantOf, plantParticipant, plantSameLegalEntity } from "../certification/world.ts";
import { type BidOptions, RfqFixture } from "./rfq-fixture.ts";

const MIA: BidOptions = { price: 4_999 };
const MAX: BidOptions = { price: 5_150 };
const MOE: BidOptions = { price: 4_999 };

/** Mia and Moe bid the same price, and Mia commits first. */
function threeBids(fixture: RfqFixture, change: Parameters<RfqFixture["publish"]>[0] = {}) {
  const rfq = fixture.publish(change);
  const bids = {
    mia: fixture.commit("Mia", rfq, MIA),
    max: fixture.commit("Max", rfq, MAX),
    moe: fixture.commit("Moe", rfq, MOE),
  };
  fixture.passDeadline(rfq);
  return { rfq, ...bids };
}

function awardedOrder(fixture: RfqFixture) {
  const [found] = [...readAll(fixture.ledger.store, orders)];
  return found?.[1];
}

describe("awarding", () => {
  test("R-3 between equal prices the earlier commitment wins, regardless of reveal order", () => {
    const fixture = new RfqFixture();
    const { rfq, mia, max, moe } = threeBids(fixture);
    expect(fixture.held("Cy", "Mia")).toEqual([20_800, 1_000]);
    expect(fixture.free("Cy")).toEqual([9_200]);
    fixture.reveal("Moe", moe, MOE);
    fixture.reveal("Max", max, MAX);
    const last = fixture.reveal("Mia", mia, MIA);
    expect(eventsOf(last)).toEqual([
      "rfq.quoted",
      "order.placed",
      "rfq.bidEnded",
      "rfq.bidEnded",
      "rfq.bidEnded",
      "rfq.statusChanged",
    ]);
    expect(fixture.rfq(rfq).status).toBe("AWARDED");
    const order = awardedOrder(fixture);
    expect(order).toMatchObject({
      status: "ACCEPTED",
      terms: { maker: fixture.ledger.id("Mia"), unitPrice: 4_999, fee: 80 },
    });
    // 4,003 of the budget is refunded, and Mia's deposit becomes the bond.
    expect(fixture.free("Cy", "Mia", "Max", "Moe")).toEqual([13_203, 1_000, 2_000, 2_000]);
    expect(fixture.held("Cy", "Mia", "Max", "Moe")).toEqual([16_797, 1_000, 0, 0]);
    fixture.expectInvariants();
  });

  test("R-3 an unrevealed bid forfeits its deposit to the fund, and the best other bid wins", () => {
    const fixture = new RfqFixture();
    const { rfq, mia, max } = threeBids(fixture);
    fixture.reveal("Max", max, MAX);
    fixture.reveal("Mia", mia, MIA);
    expect(fixture.rfq(rfq).status).toBe("REVEALING");
    fixture.passDeadline(rfq);
    expect(fixture.rfq(rfq).status).toBe("AWARDED");
    expect(awardedOrder(fixture)?.terms.maker).toEqual(fixture.ledger.id("Mia"));
    expect(fixture.free("Fund", "Moe", "Cy")).toEqual([1_000, 1_000, 13_203]);
    fixture.expectInvariants();
  });

  test("R-3 if no bid is revealed, the buyer is refunded and the deposits go to the fund", () => {
    const fixture = new RfqFixture();
    const { rfq } = threeBids(fixture);
    fixture.passDeadline(rfq);
    expect(fixture.rfq(rfq).status).toBe("FAILED");
    expect(fixture.free("Cy", "Fund", "Mia", "Max", "Moe")).toEqual([30_000, 3_000, 1_000, 1_000, 1_000]);
    fixture.expectInvariants();
  });

  test("R-3 without bids the buyer is refunded when bidding closes", () => {
    const fixture = new RfqFixture();
    const rfq = fixture.publish();
    fixture.passDeadline(rfq);
    expect(fixture.rfq(rfq).status).toBe("FAILED");
    expect(fixture.free("Cy")).toEqual([30_000]);
    fixture.expectInvariants();
  });

  test("R-4 affiliations formed after bidding do not release any party", () => {
    for (const [name, as] of [
      ["Mia", "Ivo"],
      ["Ivo", "Arb"],
      ["Cy", "Arb"],
    ] as const) {
      const fixture = new RfqFixture();
      const { rfq, mia, max, moe } = threeBids(fixture);
      plantSameLegalEntity(fixture.ledger, name, as);
      fixture.reveal("Mia", mia, MIA);
      fixture.reveal("Moe", moe, MOE);
      fixture.reveal("Max", max, MAX);
      expect(fixture.rfq(rfq).status).toBe("AWARDED");
      expect(awardedOrder(fixture)?.terms.maker).toEqual(fixture.ledger.id("Mia"));
      fixture.expectInvariants();
    }
  });

  test.each([
    ["its grantor", "AWARDED", "Ben"],
    ["an independent new owner", "RETURNED", "Max"],
    ["the bidder as the new owner", "FORFEITED", "Mia"],
    ["an affiliated new owner", "FORFEITED", "Moe"],
  ])("R-4 a bid whose licence is revoked by %s is %s", (_, status, owner) => {
    const fixture = new RfqFixture();
    fixture.plantDesign(owner);
    const licence = fixture.plantLicence(3);
    for (const name of [owner, "Ben"])
      plantParticipant(fixture.ledger, name, ({ openObjects }) => ({ openObjects: openObjects + 1 }));
    const rfq = fixture.publish();
    const { version } = fixture.rfq(rfq).agreement;
    const [mia, max] = [
      fixture.commit("Mia", rfq, { ...MIA, licence }),
      fixture.commit("Max", rfq, { ...MAX, price: 5_200 }),
    ];
    fixture.passDeadline(rfq);
    plantSameLegalEntity(fixture.ledger, "Moe", "Mia");
    fixture.mustSend(owner, { kind: "licence.revoke", licence });
    fixture.mustSend(owner, { kind: "design.retire", version });
    fixture.reveal("Max", max, { ...MAX, price: 5_200 });
    fixture.reveal("Mia", mia, MIA);
    expect(fixture.bidRecord(mia).status).toBe(status);
    expect(awardedOrder(fixture)).toMatchObject(
      status === "AWARDED"
        ? { terms: { maker: fixture.ledger.id("Mia") }, licence, quota: 3 }
        : { terms: { maker: fixture.ledger.id("Max") } },
    );
    expect(fixture.free("Fund")).toEqual([status === "FORFEITED" ? 1_000 : 0]);
    fixture.expectInvariants();
  });

  test.each(["Cy", "Moe"])(
    "R-5 attack: the buyer pays its deposit if its side (%s) stops the winning licence",
    (owner) => {
      const fixture = new RfqFixture();
      fixture.plantDesign(owner);
      const licence = fixture.plantLicence(3);
      plantParticipant(fixture.ledger, "Ben", ({ openObjects }) => ({ openObjects: openObjects + 1 }));
      const rfq = fixture.publish();
      const bid = fixture.commit("Mia", rfq, { ...MIA, licence });
      fixture.passDeadline(rfq);
      plantSameLegalEntity(fixture.ledger, "Moe", "Cy");
      fixture.mustSend(owner, { kind: "licence.revoke", licence });
      // Passing the design on does not hide who stopped the licence.
      fixture.plantDesign("Ivo");
      fixture.reveal("Mia", bid, MIA);
      expect(fixture.free("Cy", "Mia")).toEqual([29_000, 3_000]);
      expect(fixture.rfq(rfq).status).toBe("CANCELLED");
      fixture.expectInvariants();
    },
  );

  test("R-4 a bid with a revoked licence is refused", () => {
    const fixture = new RfqFixture();
    const licence = fixture.plantLicence(3, { status: "REVOKED" });
    const rfq = fixture.publish();
    expect(fixture.code("Mia", fixture.commitOp("Mia", rfq, { ...MIA, licence }))).toBe("WRONG_STATUS");
  });

  test("R-4 retiring the version or revoking a rival's licence does not block later bids", () => {
    const fixture = new RfqFixture();
    fixture.plantDesign("Ben");
    plantParticipant(fixture.ledger, "Ben", () => ({ openObjects: 2 }));
    const licence = fixture.plantLicence(3);
    const rfq = fixture.auction();
    const { version } = fixture.rfq(rfq).agreement;
    fixture.bid("Mia", rfq, { price: 5_000, licence });
    fixture.mustSend("Ben", { kind: "licence.revoke", licence });
    fixture.mustSend("Ben", { kind: "design.retire", version });
    fixture.bid("Max", rfq, { price: 4_990 });
    const mia = fixture.bid("Mia", rfq, { price: 4_980, licence });
    fixture.passDeadline(rfq);
    expect(fixture.bidRecord(mia).status).toBe("AWARDED");
    fixture.expectInvariants();
  });

  test("R-4 bids are refused if the inspector or the arbiter has become affiliated with the buyer", () => {
    for (const party of ["Ivo", "Arb"]) {
      const fixture = new RfqFixture();
      const rfq = fixture.publish();
      plantSameLegalEntity(fixture.ledger, party, "Cy");
      expect(fixture.code("Mia", fixture.commitOp("Mia", rfq, MIA))).toBe("NOT_INDEPENDENT");
    }
  });

  test("R-4 a bid is refused if its licence expires at the exact time of the award", () => {
    const fixture = new RfqFixture();
    const rfq = fixture.publish();
    const { decidedBy } = fixture.rfq(rfq);
    const licence = fixture.plantLicence(3, { until: decidedBy });
    expect(fixture.code("Mia", fixture.commitOp("Mia", rfq, { ...MIA, licence }))).toBe(
      "DEADLINE_OUT_OF_BOUNDS",
    );
  });

  test("R-4 a bidder suspended before the award is skipped and refunded", () => {
    const fixture = new RfqFixture();
    const { mia, max, moe } = threeBids(fixture);
    fixture.reveal("Mia", mia, MIA);
    fixture.reveal("Max", max, MAX);
    plantParticipant(fixture.ledger, "Mia", () => ({ status: "SUSPENDED", suspendedFrom: "VERIFIED" }));
    fixture.reveal("Moe", moe, MOE);
    expect(fixture.bidRecord(mia).status).toBe("RETURNED");
    expect(awardedOrder(fixture)?.terms.maker).toEqual(fixture.ledger.id("Moe"));
    fixture.expectInvariants();
  });

  test("R-4 a party named in an RFQ cannot close its account while the RFQ is active", () => {
    const fixture = new RfqFixture({ buyerCash: 60_000 });
    const inspector = fixture.ledger.id("Sue");
    const sue = () => participantOf(fixture.ledger, "Sue");
    const [rfq, idle] = [fixture.publish({ inspector }), fixture.publish({ inspector })];
    expect(sue()).toMatchObject({ openObjects: 0, balances: 0, dependents: 2 });
    expect(fixture.code("Sue", { kind: "participant.close" })).toBe("STILL_OPEN");
    fixture.mustSend("Cy", { kind: "rfq.cancel", rfq: idle });
    const mia = fixture.commit("Mia", rfq, MIA);
    fixture.passDeadline(rfq);
    fixture.reveal("Mia", mia, MIA);
    expect(fixture.rfq(rfq).status).toBe("AWARDED");
    expect(sue()).toMatchObject({ dependents: 1 });
  });

  test("R-4 bidders and named parties need roles that last until the award", () => {
    const fixture = new RfqFixture();
    const shorten = (name: string, until: Nanos) =>
      plantParticipant(fixture.ledger, name, ({ roles }) => ({
        roles: roles.map((it) => ({ ...it, until })),
      }));
    const rfq = fixture.publish({ carrier: fixture.ledger.id("Moe") });
    const { decidedBy } = fixture.rfq(rfq);
    const early = Nanos.of(decidedBy - 1n);
    shorten("Mia", early);
    expect(fixture.code("Mia", fixture.commitOp("Mia", rfq, MIA))).toBe("ROLE_MISSING");
    shorten("Mia", decidedBy);
    expect(fixture.code("Mia", fixture.commitOp("Mia", rfq, MIA))).toBe("ok");
    shorten("Moe", early);
    expect(fixture.code("Cy", fixture.publishOp({ carrier: fixture.ledger.id("Moe") }))).toBe("ROLE_MISSING");
  });

  test("R-3 an unrevealed bid is forfeited even if the buyer chooses before the timer has run", () => {
    const fixture = new RfqFixture({ blockTimersMax: 0 });
    const rfq = fixture.publish({ chooseBy: fixture.after(3n * DAY) });
    const [mia, max] = [fixture.commit("Mia", rfq, MIA), fixture.commit("Max", rfq, MAX)];
    const closesAt = fixture.rfq(rfq).until ?? 0n;
    expect(fixture.codeAt(closesAt + HOUR, "Mia", fixture.revealOp("Mia", mia, MIA))).toBe("ok");
    expect(fixture.code("Cy", { kind: "rfq.choose", bid: mia })).toBe("ok");
    expect(fixture.bidRecord(max).status).toBe("FORFEITED");
    expect(fixture.free("Fund")).toEqual([1_000]);
    fixture.expectInvariants();
  });

  test.each<[string, (fixture: RfqFixture) => void]>([
    ["exceeds its limit of open objects", ({ ledger }) => exhaustOpenObjects(ledger, "Cy")],
    ["has a frozen balance", (fixture) => freeze(fixture, "Cy")],
    ["has its currency paused", pause],
    ["is no longer verified", ({ ledger }) => unverify(ledger, "Cy")],
  ])("R-4 attack: a buyer that %s after the bids still gets the order", (_, obstruct) => {
    const fixture = new RfqFixture();
    const { rfq, mia } = threeBids(fixture);
    fixture.reveal("Mia", mia, MIA);
    obstruct(fixture);
    fixture.passDeadline(rfq);
    expect(fixture.rfq(rfq).status).toBe("AWARDED");
  });

  test("R-4 attack: a buyer cannot keep out further bids by exceeding its limit of open objects", () => {
    const fixture = new RfqFixture();
    const rfq = fixture.auction();
    exhaustOpenObjects(fixture.ledger, "Cy");
    expect(fixture.code("Mia", fixture.bidOp(rfq, MIA))).toBe("ok");
  });
});

describe("selection by the buyer", () => {
  function choosing() {
    const fixture = new RfqFixture();
    const chooseBy = fixture.after(3n * DAY);
    const bids = threeBids(fixture, { chooseBy });
    fixture.reveal("Mia", bids.mia, MIA);
    fixture.reveal("Max", bids.max, MAX);
    fixture.reveal("Moe", bids.moe, MOE);
    return { fixture, chooseBy, ...bids };
  }

  test("R-5 the buyer can choose a more expensive bid at exactly chooseBy", () => {
    const { fixture, rfq, chooseBy, max } = choosing();
    expect(fixture.rfq(rfq)).toMatchObject({ status: "CHOOSING", until: chooseBy });
    expect(fixture.code("Mia", { kind: "rfq.choose", bid: max })).toBe("NOT_YOURS");
    expect(fixture.codeAt(chooseBy, "Cy", { kind: "rfq.choose", bid: max })).toBe("ok");
    expect(awardedOrder(fixture)?.terms.maker).toEqual(fixture.ledger.id("Max"));
    fixture.expectInvariants();
  });

  test("R-5 a buyer that does not choose in time pays its deposit to the bidders in equal parts", () => {
    const { fixture, rfq, chooseBy, max } = choosing();
    expect(fixture.codeAt(chooseBy + 1n, "Cy", { kind: "rfq.choose", bid: max })).toBe("DEADLINE_PASSED");
    expect(fixture.rfq(rfq).status).toBe("CANCELLED");
    expect(fixture.free("Cy")).toEqual([29_000]);
    expect([...fixture.free("Mia", "Max", "Moe")].sort()).toEqual([2_333, 2_333, 2_334]);
    fixture.expectInvariants();
  });

  test("R-4 a chosen bid that cannot become an order ends, and the other bids remain", () => {
    const { fixture, rfq, max, mia } = choosing();
    plantParticipant(fixture.ledger, "Max", () => ({ roles: [] }));
    expect(fixture.code("Cy", { kind: "rfq.choose", bid: max })).toBe("ok");
    expect(fixture.rfq(rfq).status).toBe("CHOOSING");
    expect(fixture.bidRecord(max).status).toBe("RETURNED");
    expect(fixture.code("Cy", { kind: "rfq.choose", bid: mia })).toBe("ok");
    expect(awardedOrder(fixture)?.terms.maker).toEqual(fixture.ledger.id("Mia"));
    fixture.expectInvariants();
  });
});

describe("cancelling", () => {
  test("R-5 cancelling is free without bids and costs the deposit with bids", () => {
    const fixture = new RfqFixture({ buyerCash: 60_000 });
    const [idle, withBid] = [fixture.publish(), fixture.publish()];
    const closesAt = fixture.rfq(withBid).until ?? 0n;
    fixture.commit("Mia", withBid, MIA);
    expect(fixture.code("Mia", { kind: "rfq.cancel", rfq: idle })).toBe("NOT_YOURS");
    expect(fixture.code("Cy", { kind: "rfq.cancel", rfq: idle })).toBe("ok");
    expect(fixture.free("Cy")).toEqual([39_200]);
    expect(fixture.codeAt(closesAt, "Cy", { kind: "rfq.cancel", rfq: withBid })).toBe("ok");
    expect(fixture.free("Cy", "Mia")).toEqual([59_000, 3_000]);
    expect(fixture.rfq(withBid).status).toBe("CANCELLED");
    fixture.expectInvariants();
  });

  test("R-5 attack: a bid just before a free cancellation does not take the deposit", () => {
    const fixture = new RfqFixture({ buyerCash: 60_000 });
    const [idle, withBid] = [fixture.publish(), fixture.publish()];
    fixture.commit("Mia", withBid, MIA);
    const results = [idle, withBid].map((rfq) =>
      fixture.code("Cy", { kind: "rfq.cancel", rfq, isFree: true }),
    );
    expect(results).toEqual(["ok", "TERMS_CHANGED"]);
  });

  test("R-5 cancelling one nanosecond after bidding closes is refused", () => {
    const fixture = new RfqFixture();
    const rfq = fixture.publish();
    fixture.commit("Mia", rfq, MIA);
    const closesAt = fixture.rfq(rfq).until ?? 0n;
    expect(fixture.codeAt(closesAt + 1n, "Cy", { kind: "rfq.cancel", rfq })).toBe("WRONG_STATUS");
  });
});

test("R-3 deadlines apply even if no timers run", () => {
  const fixture = new RfqFixture({ blockTimersMax: 0 });
  const rfq = fixture.publish();
  const closesAt = fixture.rfq(rfq).until ?? 0n;
  const bid = fixture.commit("Mia", rfq, MIA);
  expect(fixture.codeAt(closesAt, "Mia", fixture.revealOp("Mia", bid, MIA))).toBe("TOO_EARLY");
  expect(fixture.codeAt(closesAt + 1n, "Max", fixture.commitOp("Max", rfq, MAX))).toBe("DEADLINE_PASSED");
  expect(fixture.codeAt(closesAt + HOUR, "Mia", fixture.revealOp("Mia", bid, MIA))).toBe("ok");
  expect(fixture.rfq(rfq).status).toBe("AWARDED");
  fixture.expectInvariants();
});
