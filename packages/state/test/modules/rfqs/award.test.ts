import { DAY, HOUR, Nanos } from "@touchmark/core";
import { describe, expect, test } from "vitest";
import { orders } from "../../../src/modules/orders/records.ts";
import { readAll } from "../../../src/store/reader.ts";
import { eventsOf } from "../../support/ledger.ts";
import { amount } from "../../support/money.ts";
import { participantOf, plantParticipant, plantSameLegalPerson } from "../certification/certified.ts";
import { Market, type Offered } from "./market.ts";

const MIA: Offered = { price: 4_999 };
const MAX: Offered = { price: 5_150 };
const MOE: Offered = { price: 4_999 };

/** 2b §13: Mia and Moe ask the same, and Mia was there first. */
function threeBids(market: Market, change: Parameters<Market["publish"]>[0] = {}) {
  const rfq = market.publish(change);
  const bids = {
    mia: market.commit("Mia", rfq, MIA),
    max: market.commit("Max", rfq, MAX),
    moe: market.commit("Moe", rfq, MOE),
  };
  market.pass(rfq);
  return { rfq, ...bids };
}

function orderOf(market: Market) {
  const [found] = [...readAll(market.ledger.store, orders)];
  return found?.[1];
}

describe("the award", () => {
  test("R-3 the story: of two equal prices the earlier commitment wins, whoever reveals first", () => {
    const market = new Market();
    const { rfq, mia, max, moe } = threeBids(market);
    expect(market.held("Cy", "Mia")).toEqual([20_800, 1_000]);
    expect(market.free("Cy")).toEqual([9_200]);
    market.reveal("Moe", moe, MOE);
    market.reveal("Max", max, MAX);
    const last = market.reveal("Mia", mia, MIA);
    expect(eventsOf(last)).toEqual([
      "rfq.quoted",
      "order.placed",
      "rfq.bidEnded",
      "rfq.bidEnded",
      "rfq.bidEnded",
      "rfq.moved",
    ]);
    expect(market.rfq(rfq).status).toBe("AWARDED");
    const order = orderOf(market);
    expect(order).toMatchObject({
      status: "ACCEPTED",
      terms: { maker: market.ledger.id("Mia"), unitPrice: 4_999, fee: 80 },
    });
    // 4,003 of the budget come back; the bond is Mia's deposit.
    expect(market.free("Cy", "Mia", "Max", "Moe")).toEqual([13_203, 1_000, 2_000, 2_000]);
    expect(market.held("Cy", "Mia", "Max", "Moe")).toEqual([16_797, 1_000, 0, 0]);
    market.expectSound();
  });

  test("R-3 what isn't revealed in time goes to the fund, and the others are judged without it", () => {
    const market = new Market();
    const { rfq, mia, max } = threeBids(market);
    market.reveal("Max", max, MAX);
    market.reveal("Mia", mia, MIA);
    expect(market.rfq(rfq).status).toBe("REVEALING");
    market.pass(rfq);
    expect(market.rfq(rfq).status).toBe("AWARDED");
    expect(orderOf(market)?.terms.maker).toEqual(market.ledger.id("Mia"));
    expect(market.free("Fund", "Moe", "Cy")).toEqual([1_000, 1_000, 13_203]);
    market.expectSound();
  });

  test("R-3 nobody reveals: the buyer has its money back, and nothing of theirs", () => {
    const market = new Market();
    const { rfq } = threeBids(market);
    market.pass(rfq);
    expect(market.rfq(rfq).status).toBe("FAILED");
    expect(market.free("Cy", "Fund", "Mia", "Max", "Moe")).toEqual([30_000, 3_000, 1_000, 1_000, 1_000]);
    market.expectSound();
  });

  test("R-3 without bids all comes back at the close", () => {
    const market = new Market();
    const rfq = market.publish();
    market.pass(rfq);
    expect(market.rfq(rfq).status).toBe("FAILED");
    expect(market.free("Cy")).toEqual([30_000]);
    market.expectSound();
  });

  test("R-4 what the parties become to one another after the bids gets nobody out of its word", () => {
    for (const [name, as] of [
      ["Mia", "Ivo"],
      ["Ivo", "Backup"],
      ["Cy", "Arb"],
    ] as const) {
      const market = new Market();
      const { rfq, mia, max, moe } = threeBids(market);
      plantSameLegalPerson(market.ledger, name, as);
      market.reveal("Mia", mia, MIA);
      market.reveal("Moe", moe, MOE);
      market.reveal("Max", max, MAX);
      expect(market.rfq(rfq).status).toBe("AWARDED");
      expect(orderOf(market)?.terms.maker).toEqual(market.ledger.id("Mia"));
      market.expectSound();
    }
  });

  test("R-4 nobody undoes a bid: neither who ends its licence nor who retires the version", () => {
    for (const owner of ["Ben", "Cy", "Mia"]) {
      const market = new Market();
      market.plantDesign(owner);
      const licence = market.plantLicence(3);
      for (const name of [owner, "Ben"])
        plantParticipant(market.ledger, name, ({ openObjects }) => ({ openObjects: openObjects + 1 }));
      const rfq = market.publish();
      const { version } = market.rfq(rfq).agreement;
      const [mia, max] = [
        market.commit("Mia", rfq, { ...MIA, licence }),
        market.commit("Max", rfq, { ...MAX, price: 5_200 }),
      ];
      market.pass(rfq);
      market.must(owner, { kind: "licence.revoke", licence });
      market.must(owner, { kind: "design.retire", version });
      market.reveal("Max", max, { ...MAX, price: 5_200 });
      market.reveal("Mia", mia, MIA);
      expect(market.bidRecord(mia).status).toBe("AWARDED");
      expect(orderOf(market)).toMatchObject({ terms: { maker: market.ledger.id("Mia") }, licence, quota: 3 });
      market.expectSound();
    }
  });

  test("R-4 a licence that is over by then is nothing to bid with", () => {
    const market = new Market();
    const licence = market.plantLicence(3, { status: "REVOKED" });
    const rfq = market.publish();
    expect(market.code("Mia", market.commitOf("Mia", rfq, { ...MIA, licence }))).toBe("WRONG_STATUS");
  });

  test("R-4 nobody shuts the others out behind its own bid, by retiring the version or ending a rival's licence", () => {
    const market = new Market();
    market.plantDesign("Ben");
    plantParticipant(market.ledger, "Ben", () => ({ openObjects: 2 }));
    const licence = market.plantLicence(3);
    const rfq = market.auction();
    const { version } = market.rfq(rfq).agreement;
    market.bid("Mia", rfq, { price: 5_000, licence });
    market.must("Ben", { kind: "licence.revoke", licence });
    market.must("Ben", { kind: "design.retire", version });
    market.bid("Max", rfq, { price: 4_990 });
    const mia = market.bid("Mia", rfq, { price: 4_980, licence });
    market.pass(rfq);
    expect(market.bidRecord(mia).status).toBe("AWARDED");
    market.expectSound();
  });

  test("R-4 nobody bids where the inspector or an arbiter is the buyer's own by now", () => {
    for (const party of ["Ivo", "Backup"]) {
      const market = new Market();
      const rfq = market.publish();
      plantSameLegalPerson(market.ledger, party, "Cy");
      expect(market.code("Mia", market.commitOf("Mia", rfq, MIA))).toBe("NOT_INDEPENDENT");
    }
  });

  test("R-4 a licence that ends in the nanosecond of the award may be over before it", () => {
    const market = new Market();
    const rfq = market.publish();
    const { decidedBy } = market.rfq(rfq);
    const licence = market.plantLicence(3, { until: decidedBy });
    expect(market.code("Mia", market.commitOf("Mia", rfq, { ...MIA, licence }))).toBe(
      "DEADLINE_OUT_OF_BOUNDS",
    );
  });

  test("R-4 who was suspended meanwhile is passed over, and has its deposit back", () => {
    const market = new Market();
    const { mia, max, moe } = threeBids(market);
    market.reveal("Mia", mia, MIA);
    market.reveal("Max", max, MAX);
    plantParticipant(market.ledger, "Mia", () => ({ status: "SUSPENDED", suspendedFrom: "VERIFIED" }));
    market.reveal("Moe", moe, MOE);
    expect(market.bidRecord(mia).status).toBe("RETURNED");
    expect(orderOf(market)?.terms.maker).toEqual(market.ledger.id("Moe"));
    market.expectSound();
  });

  test("R-4 whom a request names doesn't leave before it is over, or the buyer's word would go with it", () => {
    const market = new Market({ cash: 60_000 });
    const lines = [{ payee: market.ledger.id("Sue"), amount: amount(1), when: "shipped" }] as const;
    const sue = () => participantOf(market.ledger, "Sue");
    const [rfq, idle] = [market.publish({ lines }), market.publish({ lines })];
    expect(sue()).toMatchObject({ openObjects: 0, balances: 0, ties: 2 });
    expect(market.code("Sue", { kind: "participant.close" })).toBe("STILL_OPEN");
    market.must("Cy", { kind: "rfq.cancel", rfq: idle });
    const mia = market.commit("Mia", rfq, MIA);
    market.pass(rfq);
    market.reveal("Mia", mia, MIA);
    expect(market.rfq(rfq).status).toBe("AWARDED");
    expect(sue()).toMatchObject({ ties: 1 });
  });

  test("R-4 nobody bids, and nobody is named, with a role that is over before the award", () => {
    const market = new Market();
    const shorten = (name: string, until: Nanos) =>
      plantParticipant(market.ledger, name, ({ roles }) => ({
        roles: roles.map((it) => ({ ...it, until })),
      }));
    const rfq = market.publish({ carrier: market.ledger.id("Moe") });
    const { decidedBy } = market.rfq(rfq);
    const early = Nanos.of(decidedBy - 1n);
    shorten("Mia", early);
    expect(market.code("Mia", market.commitOf("Mia", rfq, MIA))).toBe("ROLE_MISSING");
    shorten("Mia", decidedBy);
    expect(market.code("Mia", market.commitOf("Mia", rfq, MIA))).toBe("ok");
    shorten("Moe", early);
    expect(market.code("Cy", market.publishOf({ carrier: market.ledger.id("Moe") }))).toBe("ROLE_MISSING");
  });

  test("R-3 what wasn't opened in time goes to the fund, also where the buyer chooses before the timer has run", () => {
    const market = new Market({ blockTimersMax: 0 });
    const rfq = market.publish({ chooseBy: market.after(3n * DAY) });
    const [mia, max] = [market.commit("Mia", rfq, MIA), market.commit("Max", rfq, MAX)];
    const closesAt = market.rfq(rfq).until ?? 0n;
    expect(market.codeAt(closesAt + HOUR, "Mia", market.revealOf("Mia", mia, MIA))).toBe("ok");
    expect(market.code("Cy", { kind: "rfq.choose", bid: mia })).toBe("ok");
    expect(market.bidRecord(max).status).toBe("FORFEITED");
    expect(market.free("Fund")).toEqual([1_000]);
    market.expectSound();
  });

  test("R-4 a buyer with as much open as anybody may have still gets its order", () => {
    const market = new Market();
    const { rfq, mia } = threeBids(market);
    plantParticipant(market.ledger, "Cy", () => ({ openObjects: 10_000 }));
    market.reveal("Mia", mia, MIA);
    market.pass(rfq);
    expect(market.rfq(rfq).status).toBe("AWARDED");
  });
});

describe("the buyer's choice", () => {
  function choosing() {
    const market = new Market();
    const chooseBy = market.after(3n * DAY);
    const bids = threeBids(market, { chooseBy });
    market.reveal("Mia", bids.mia, MIA);
    market.reveal("Max", bids.max, MAX);
    market.reveal("Moe", bids.moe, MOE);
    return { market, chooseBy, ...bids };
  }

  test("R-5 the buyer chooses a dearer one, up to and with the last nanosecond", () => {
    const { market, rfq, chooseBy, max } = choosing();
    expect(market.rfq(rfq)).toMatchObject({ status: "CHOOSING", until: chooseBy });
    expect(market.code("Mia", { kind: "rfq.choose", bid: max })).toBe("NOT_YOURS");
    expect(market.codeAt(chooseBy, "Cy", { kind: "rfq.choose", bid: max })).toBe("ok");
    expect(orderOf(market)?.terms.maker).toEqual(market.ledger.id("Max"));
    market.expectSound();
  });

  test("R-5 who lets its bidders wait in vain pays them its deposit, in equal parts", () => {
    const { market, rfq, chooseBy, max } = choosing();
    expect(market.codeAt(chooseBy + 1n, "Cy", { kind: "rfq.choose", bid: max })).toBe("DEADLINE_PASSED");
    expect(market.rfq(rfq).status).toBe("CANCELLED");
    expect(market.free("Cy")).toEqual([29_000]);
    expect([...market.free("Mia", "Max", "Moe")].sort()).toEqual([2_333, 2_333, 2_334]);
    market.expectSound();
  });

  test("R-4 a chosen bid of which nothing can come is over, and the others stand", () => {
    const { market, rfq, max, mia } = choosing();
    plantParticipant(market.ledger, "Max", () => ({ roles: [] }));
    expect(market.code("Cy", { kind: "rfq.choose", bid: max })).toBe("ok");
    expect(market.rfq(rfq).status).toBe("CHOOSING");
    expect(market.bidRecord(max).status).toBe("RETURNED");
    expect(market.code("Cy", { kind: "rfq.choose", bid: mia })).toBe("ok");
    expect(orderOf(market)?.terms.maker).toEqual(market.ledger.id("Mia"));
    market.expectSound();
  });
});

describe("cancelling", () => {
  test("R-5 is free without bids, and costs the deposit where there are some", () => {
    const market = new Market({ cash: 60_000 });
    const [idle, wanted] = [market.publish(), market.publish()];
    const closesAt = market.rfq(wanted).until ?? 0n;
    market.commit("Mia", wanted, MIA);
    expect(market.code("Mia", { kind: "rfq.cancel", rfq: idle })).toBe("NOT_YOURS");
    expect(market.code("Cy", { kind: "rfq.cancel", rfq: idle })).toBe("ok");
    expect(market.free("Cy")).toEqual([39_200]);
    expect(market.codeAt(closesAt, "Cy", { kind: "rfq.cancel", rfq: wanted })).toBe("ok");
    expect(market.free("Cy", "Mia")).toEqual([59_000, 3_000]);
    expect(market.rfq(wanted).status).toBe("CANCELLED");
    market.expectSound();
  });

  test("R-5 isn't possible any more a nanosecond after the close", () => {
    const market = new Market();
    const rfq = market.publish();
    market.commit("Mia", rfq, MIA);
    const closesAt = market.rfq(rfq).until ?? 0n;
    expect(market.codeAt(closesAt + 1n, "Cy", { kind: "rfq.cancel", rfq })).toBe("WRONG_STATUS");
  });
});

test("R-3 a block that runs no timers changes nothing about who may do what", () => {
  const market = new Market({ blockTimersMax: 0 });
  const rfq = market.publish();
  const closesAt = market.rfq(rfq).until ?? 0n;
  const bid = market.commit("Mia", rfq, MIA);
  expect(market.codeAt(closesAt, "Mia", market.revealOf("Mia", bid, MIA))).toBe("TOO_EARLY");
  expect(market.codeAt(closesAt + 1n, "Max", market.commitOf("Max", rfq, MAX))).toBe("DEADLINE_PASSED");
  expect(market.codeAt(closesAt + HOUR, "Mia", market.revealOf("Mia", bid, MIA))).toBe("ok");
  expect(market.rfq(rfq).status).toBe("AWARDED");
  market.expectSound();
});
