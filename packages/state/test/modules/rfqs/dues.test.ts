import { expect, test } from "vitest";
import type { Op } from "../../../src/ledger/ledger.ts";
import { amount } from "../../support/money.ts";
import { idIn } from "../certification/world.ts";
import { RfqFixture } from "./rfq-fixture.ts";

const [ROYALTIES, KIT_FEE] = [349, 80];
const DUES = ROYALTIES + KIT_FEE;

function limited(op: Op, max: number) {
  return { ...op, maxDuesPerUnit: amount(max) };
}

function setRoyalties(it: RfqFixture, royalties: number): void {
  it.plantVersion(it.version, "Ben", [{ version: it.version, amount: royalties }], { priceSeq: 2 });
}

function setKitFee(it: RfqFixture, fee: number): void {
  it.plantKit({ fee: amount(fee), feeSeq: 2 });
}

const order = (it: RfqFixture) => limited(it.placeOp(), DUES);
const offer = (it: RfqFixture) => limited(it.offerOp({ firm: true }), DUES);
const request = (it: RfqFixture) => limited(it.publishOp(), ROYALTIES);
const openBid = (it: RfqFixture) => limited(it.bidOp(it.auction(), { price: 5_000 }), DUES);
const sealedBid = (it: RfqFixture) => limited(it.commitOp("Mia", it.publish(), { price: 5_000 }), DUES);

function improvedBid(it: RfqFixture) {
  const rfq = it.auction();
  it.bid("Mia", rfq, { price: 5_000 });
  return limited(it.bidOp(rfq, { price: 4_000 }), DUES);
}

test.each([
  ["an order", "royalty", "Cy", order, setRoyalties, ROYALTIES],
  ["an order", "kit fee", "Cy", order, setKitFee, KIT_FEE],
  ["an offer", "royalty", "Mia", offer, setRoyalties, ROYALTIES],
  ["an offer", "kit fee", "Mia", offer, setKitFee, KIT_FEE],
  ["an RFQ", "royalty", "Cy", request, setRoyalties, ROYALTIES],
  ["an open bid", "kit fee", "Mia", openBid, setKitFee, KIT_FEE],
  ["an improved bid", "kit fee", "Mia", improvedBid, setKitFee, KIT_FEE],
  ["a sealed bid", "kit fee", "Mia", sealedBid, setKitFee, KIT_FEE],
])("A-2 %s is refused if the %s rises after it was signed", (_, __, by, build, reprice, seen) => {
  for (const [change, code] of [
    [1, "TERMS_CHANGED"],
    [0, "ok"],
    [-1, "ok"],
  ] as const) {
    const fixture = new RfqFixture();
    const signed = build(fixture);
    reprice(fixture, seen + change);
    expect(fixture.code(by, signed), `a change of ${change}`).toBe(code);
  }
});

test("R-3 a kit's author cannot make a sealed bid lose its deposit", () => {
  const fixture = new RfqFixture();
  const quote = { price: 450 };
  const unlimited = fixture.commitOp("Mia", fixture.publish(), quote);
  setKitFee(fixture, 600);
  expect(fixture.code("Mia", limited(unlimited, DUES))).toBe("TERMS_CHANGED");
  expect(fixture.held("Mia")).toEqual([0]);
  // Without the limit, the bid fixes a fee that its price does not cover.
  const bid = idIn(fixture.mustSend("Mia", unlimited), "rfq.committed", "bid", "bid");
  fixture.passDeadline(unlimited.rfq);
  fixture.reveal("Mia", bid, quote);
  expect(fixture.bidRecord(bid).status).toBe("FORFEITED");
});

test("R-3 a bid's limit applies to the royalties that the RFQ fixed", () => {
  const fixture = new RfqFixture();
  const signed = openBid(fixture);
  setRoyalties(fixture, 4_000);
  expect(fixture.code("Mia", signed)).toBe("ok");
});
