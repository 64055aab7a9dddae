import { bytesToHex, HOUR } from "@touchmark/core";
import { describe, expect, test } from "vitest";
import { KEYSPACE_NUMBERS } from "../../../src/store/keyspace.ts";
import { amount } from "../../support/money.ts";
import { plantSameLegalPerson } from "../certification/certified.ts";
import { Market, type Offered } from "./market.ts";

describe("sealed bids", () => {
  test("R-3 a commitment counts up to and with the last nanosecond, a price only behind it", () => {
    const market = new Market();
    const rfq = market.publish();
    const closesAt = market.rfq(rfq).until ?? 0n;
    const mia = market.commit("Mia", rfq, { price: 5_000 });
    expect(market.codeAt(closesAt - 1n, "Mia", market.revealOf("Mia", mia, { price: 5_000 }))).toBe(
      "TOO_EARLY",
    );
    expect(market.codeAt(closesAt, "Max", market.commitOf("Max", rfq, { price: 4_000 }))).toBe("ok");
    expect(market.codeAt(closesAt + 1n, "Moe", market.commitOf("Moe", rfq, { price: 500 }))).toBe(
      "WRONG_STATUS",
    );
    expect(market.codeAt(closesAt + 1n, "Mia", market.revealOf("Mia", mia, { price: 5_000 }))).toBe("ok");
    market.expectSound();
  });

  test("R-3 a price counts up to and with the last nanosecond of the reveal", () => {
    const market = new Market();
    const [first, second] = [market.publish({ qty: 1 }), market.publish({ qty: 1 })];
    const bids = [first, second].map((rfq) => market.commit("Mia", rfq, { price: 5_000 }));
    const [inTime, late] = bids.map((bid) => market.revealOf("Mia", bid, { price: 5_000 }));
    const ends = [first, second].map((rfq) => (market.rfq(rfq).until ?? 0n) + HOUR);
    expect(market.codeAt(ends[0] ?? 0n, "Mia", ...(inTime ? [inTime] : []))).toBe("ok");
    expect(market.codeAt((ends[1] ?? 0n) + 1n, "Mia", ...(late ? [late] : []))).toBe("WRONG_STATUS");
    expect(market.rfq(first).status).toBe("AWARDED");
    expect(market.rfq(second).status).toBe("FAILED");
    market.expectSound();
  });

  test("R-3 only what was committed opens it, and a copied digest opens for nobody", () => {
    const market = new Market();
    const rfq = market.publish();
    const mia = market.commit("Mia", rfq, { price: 5_000 });
    const copied = {
      ...market.commitOf("Max", rfq, { price: 1 }),
      commitment: market.commitmentOf("Mia", rfq, { price: 5_000 }),
    };
    expect(market.code("Max", copied)).toBe("ok");
    market.pass(rfq);
    expect(market.code("Mia", market.revealOf("Mia", mia, { price: 4_000 }))).toBe("REVEAL_DIFFERS");
    expect(market.code("Mia", market.revealOf("Mia", mia, { price: 5_000, salt: "other" }))).toBe(
      "REVEAL_DIFFERS",
    );
    expect(market.code("Max", market.revealOf("Mia", mia, { price: 5_000 }))).toBe("NOT_YOURS");
    const max = market.rfq(rfq).bids[1] ?? mia;
    expect(market.code("Max", market.revealOf("Mia", max, { price: 5_000 }))).toBe("REVEAL_DIFFERS");
    expect(market.code("Mia", market.revealOf("Mia", mia, { price: 5_000 }))).toBe("ok");
    market.pass(rfq);
    expect(market.bidRecord(max).status).toBe("FORFEITED");
    market.expectSound();
  });

  test.each([
    { price: 6_001, why: "a price above what the buyer pays" },
    { price: 435, why: "a price that doesn't cover what a unit owes" },
    { price: 5_000, days: 90n, why: "a date after the one asked for" },
  ])("R-3 $why is forfeited with its reveal", ({ price, days }) => {
    const market = new Market();
    const rfq = market.publish();
    const dueAt = days === undefined ? market.delivery : market.after(days * 24n * HOUR);
    const hidden = { price, dueAt };
    const [mia, max] = [market.commit("Mia", rfq, hidden), market.commit("Max", rfq, { price: 6_000 })];
    market.pass(rfq);
    market.reveal("Mia", mia, hidden);
    expect(market.free("Fund", "Mia")).toEqual([1_000, 1_000]);
    market.reveal("Max", max, { price: 6_000 });
    expect(market.bidRecord(max).status).toBe("AWARDED");
    market.expectSound();
  });

  test("R-3 a kit's author can't spoil a sealed bid by asking more for the kit", () => {
    const market = new Market();
    const rfq = market.publish();
    const mia = market.commit("Mia", rfq, { price: 450 });
    market.plantKit({ fee: amount(5_000), feeSeq: 2 });
    market.pass(rfq);
    market.reveal("Mia", mia, { price: 450 });
    expect(market.bidRecord(mia).status).toBe("AWARDED");
  });

  test("R-3 one for each group, and no second one", () => {
    const market = new Market();
    const rfq = market.publish();
    market.commit("Mia", rfq, { price: 5_000 });
    expect(market.code("Mia", market.commitOf("Mia", rfq, { price: 4_000 }))).toBe("DUPLICATE");
    plantSameLegalPerson(market.ledger, "Max", "Mia");
    expect(market.code("Max", market.commitOf("Max", rfq, { price: 4_000 }))).toBe("NOT_INDEPENDENT");
    expect(market.code("Moe", market.bidOf(rfq, { price: 4_000 }))).toBe("BIDDING_DIFFERS");
    expect(market.code("Moe", market.commitOf("Moe", market.auction({ qty: 1 }), { price: 1 }))).toBe(
      "BIDDING_DIFFERS",
    );
  });
});

/** All that anybody can read before the first reveal, with the digest itself taken out. */
function publicOf(offered: Offered): readonly string[] {
  const market = new Market();
  const rfq = market.publish();
  market.commit("Max", rfq, { price: 5_150 });
  market.commit("Mia", rfq, offered);
  market.pass(rfq);
  const { store, blocks } = market.ledger;
  // A block's leaf has the root over its receipts, and so over the digest.
  const spaces = Object.entries(KEYSPACE_NUMBERS).filter(([name]) => name !== "blocks");
  const leaves = spaces.flatMap(([, number]) =>
    [...store.entries(number)].flatMap(({ key, value }) => [key, value]),
  );
  const receipts = blocks.flatMap((it) => it.encodedReceipts);
  const digest = bytesToHex(market.commitmentOf("Mia", rfq, offered));
  const texts = [...leaves, ...receipts].map(bytesToHex);
  expect(texts.filter((it) => it.includes(digest))).toHaveLength(2);
  return texts.map((it) => it.replaceAll(digest, "(commitment)"));
}

test("R-3 two stories that differ in a hidden price and salt differ in nothing that anybody can read", () => {
  expect(publicOf({ price: 4_999, salt: "one" })).toEqual(publicOf({ price: 4_321, salt: "another" }));
});
