import { bytesToHex, HOUR } from "@touchmark/core";
import { describe, expect, test } from "vitest";
import { catalog } from "../../../src/records/all.ts";
import { amount } from "../../support/money.ts";
import { plantSameLegalEntity } from "../certification/world.ts";
import { type BidOptions, RfqFixture } from "./rfq-fixture.ts";

describe("sealed bids", () => {
  test("R-3 commitments are accepted until the exact close, and reveals only after it", () => {
    const fixture = new RfqFixture();
    const rfq = fixture.publish();
    const closesAt = fixture.rfq(rfq).until ?? 0n;
    const mia = fixture.commit("Mia", rfq, { price: 5_000 });
    expect(fixture.codeAt(closesAt - 1n, "Mia", fixture.revealOp("Mia", mia, { price: 5_000 }))).toBe(
      "TOO_EARLY",
    );
    expect(fixture.codeAt(closesAt, "Max", fixture.commitOp("Max", rfq, { price: 4_000 }))).toBe("ok");
    expect(fixture.codeAt(closesAt + 1n, "Moe", fixture.commitOp("Moe", rfq, { price: 500 }))).toBe(
      "WRONG_STATUS",
    );
    expect(fixture.codeAt(closesAt + 1n, "Mia", fixture.revealOp("Mia", mia, { price: 5_000 }))).toBe("ok");
    fixture.expectInvariants();
  });

  test("R-3 a reveal is accepted at exactly revealsBy and no later", () => {
    const fixture = new RfqFixture();
    const [first, second] = [fixture.publish({ quantity: 1 }), fixture.publish({ quantity: 1 })];
    const bids = [first, second].map((rfq) => fixture.commit("Mia", rfq, { price: 5_000 }));
    const [inTime, late] = bids.map((bid) => fixture.revealOp("Mia", bid, { price: 5_000 }));
    const ends = [first, second].map((rfq) => (fixture.rfq(rfq).until ?? 0n) + HOUR);
    expect(fixture.codeAt(ends[0] ?? 0n, "Mia", ...(inTime ? [inTime] : []))).toBe("ok");
    expect(fixture.codeAt((ends[1] ?? 0n) + 1n, "Mia", ...(late ? [late] : []))).toBe("WRONG_STATUS");
    expect(fixture.rfq(first).status).toBe("AWARDED");
    expect(fixture.rfq(second).status).toBe("FAILED");
    fixture.expectInvariants();
  });

  test("R-3 a reveal must match the commitment, and a copied commitment cannot be revealed", () => {
    const fixture = new RfqFixture();
    const rfq = fixture.publish();
    const mia = fixture.commit("Mia", rfq, { price: 5_000 });
    const copied = {
      ...fixture.commitOp("Max", rfq, { price: 1 }),
      commitment: fixture.commitmentOf("Mia", rfq, { price: 5_000 }),
    };
    expect(fixture.code("Max", copied)).toBe("ok");
    fixture.passDeadline(rfq);
    expect(fixture.code("Mia", fixture.revealOp("Mia", mia, { price: 4_000 }))).toBe("REVEAL_MISMATCH");
    expect(fixture.code("Mia", fixture.revealOp("Mia", mia, { price: 5_000, salt: "other" }))).toBe(
      "REVEAL_MISMATCH",
    );
    expect(fixture.code("Max", fixture.revealOp("Mia", mia, { price: 5_000 }))).toBe("NOT_YOURS");
    const max = fixture.rfq(rfq).bids[1] ?? mia;
    expect(fixture.code("Max", fixture.revealOp("Mia", max, { price: 5_000 }))).toBe("REVEAL_MISMATCH");
    expect(fixture.code("Mia", fixture.revealOp("Mia", mia, { price: 5_000 }))).toBe("ok");
    fixture.passDeadline(rfq);
    expect(fixture.bidRecord(max).status).toBe("FORFEITED");
    fixture.expectInvariants();
  });

  test.each([
    { price: 6_001, reason: "a price above the maximum" },
    { price: 435, reason: "a price below royalties and fees" },
    { price: 5_000, days: 90n, reason: "a delivery date after dueAt" },
  ])("R-3 revealing $reason forfeits the deposit", ({ price, days }) => {
    const fixture = new RfqFixture();
    const rfq = fixture.publish();
    const dueAt = days === undefined ? fixture.delivery : fixture.after(days * 24n * HOUR);
    const hidden = { price, dueAt };
    const [mia, max] = [fixture.commit("Mia", rfq, hidden), fixture.commit("Max", rfq, { price: 6_000 })];
    fixture.passDeadline(rfq);
    fixture.reveal("Mia", mia, hidden);
    expect(fixture.free("Fund", "Mia")).toEqual([1_000, 1_000]);
    fixture.reveal("Max", max, { price: 6_000 });
    expect(fixture.bidRecord(max).status).toBe("AWARDED");
    fixture.expectInvariants();
  });

  test("R-3 raising the kit fee does not invalidate a sealed bid", () => {
    const fixture = new RfqFixture();
    const rfq = fixture.publish();
    const mia = fixture.commit("Mia", rfq, { price: 450 });
    fixture.plantKit({ fee: amount(5_000), feeSeq: 2 });
    fixture.passDeadline(rfq);
    fixture.reveal("Mia", mia, { price: 450 });
    expect(fixture.bidRecord(mia).status).toBe("AWARDED");
  });

  test("R-3 a bidder and its affiliates can commit only once, and only to a sealed RFQ", () => {
    const fixture = new RfqFixture();
    const rfq = fixture.publish();
    fixture.commit("Mia", rfq, { price: 5_000 });
    expect(fixture.code("Mia", fixture.commitOp("Mia", rfq, { price: 4_000 }))).toBe("DUPLICATE");
    plantSameLegalEntity(fixture.ledger, "Max", "Mia");
    expect(fixture.code("Max", fixture.commitOp("Max", rfq, { price: 4_000 }))).toBe("NOT_INDEPENDENT");
    expect(fixture.code("Moe", fixture.bidOp(rfq, { price: 4_000 }))).toBe("BIDDING_MISMATCH");
    expect(fixture.code("Moe", fixture.commitOp("Moe", fixture.auction({ quantity: 1 }), { price: 1 }))).toBe(
      "BIDDING_MISMATCH",
    );
  });
});

/** All state and receipts before the first reveal, with the commitment masked. */
function publicData(offered: BidOptions): readonly string[] {
  const fixture = new RfqFixture();
  const rfq = fixture.publish();
  fixture.commit("Max", rfq, { price: 5_150 });
  fixture.commit("Mia", rfq, offered);
  fixture.passDeadline(rfq);
  const { store, blocks } = fixture.ledger;
  // Block records and the ledger head contain the receipts root, which depends on the commitment.
  const spaces = catalog.keyspaces.filter(({ name }) => name !== "blocks" && name !== "ledgerHead");
  const entries = spaces.flatMap(({ number }) =>
    [...store.entries(number)].flatMap(({ key, value }) => [key, value]),
  );
  const receipts = blocks.flatMap((it) => [...it.encodedReceipts, ...it.encodedEvents]);
  const digest = bytesToHex(fixture.commitmentOf("Mia", rfq, offered));
  const texts = [...entries, ...receipts].map(bytesToHex);
  expect(texts.filter((it) => it.includes(digest))).toHaveLength(2);
  return texts.map((it) => it.replaceAll(digest, "(commitment)"));
}

test("R-3 runs that differ only in the hidden price and salt have identical public data", () => {
  expect(publicData({ price: 4_999, salt: "one" })).toEqual(publicData({ price: 4_321, salt: "another" }));
});
