import { Amount, Duration } from "@touchmark/core";
import { sampleAgreement } from "./orders.ts";
import { SAMPLE_AMOUNT, SAMPLE_TIME, type Samples, sampleDigest, sampleId } from "./sample.ts";

const [cy, mia] = [sampleId("acct", 1), sampleId("acct", 2)];
const [rfq, bid, order] = [sampleId("rfq", 3), sampleId("bid", 4), sampleId("ordr", 5)];
const [dueAt, unitPrice] = [SAMPLE_TIME, SAMPLE_AMOUNT];
const digest = sampleDigest(6);
const quote = { unitPrice, dueAt };
const means = {
  kit: sampleId("kit", 7),
  licence: sampleId("licn", 8),
  machine: sampleId("mach", 9),
  qualifications: [
    { kind: "programme", id: sampleId("prog", 10) },
    { kind: "certificate", id: sampleId("cert", 11) },
  ],
};
const about = { rfq, bid, bidder: mia };

export const rfqSamples: Samples = {
  operations: [
    {
      kind: "rfq.publish",
      agreement: { ...sampleAgreement, quantity: 3, configDigest: undefined },
      maxUnitPrice: unitPrice,
      dueAt,
      eligibility: {
        role: "maker",
        standards: [sampleId("stnd", 12)],
        tags: ["PA12"],
        model: "SLS 400",
        regions: ["DE-BY"],
        minCompleted: 3,
        maxDisputedBps: 500,
        invited: [mia],
      },
      bidding: {
        kind: "open",
        tick: Amount.of(10),
        softClose: { window: Duration.of(300_000_000_000n), closesBy: SAMPLE_TIME },
      },
      closesAt: SAMPLE_TIME,
      chooseBy: undefined,
    },
    { kind: "rfq.bid", rfq, ...quote, ...means },
    { kind: "rfq.commit", rfq, commitment: digest, ...means },
    { kind: "rfq.reveal", bid, ...quote, salt: digest },
    { kind: "rfq.choose", bid },
    { kind: "rfq.cancel", rfq },
  ],
  timers: [
    { kind: "rfq.biddingEnds", rfq },
    { kind: "rfq.revealingEnds", rfq },
    { kind: "rfq.choosingEnds", rfq },
  ],
  events: [
    {
      kind: "rfq.published",
      rfq,
      buyer: cy,
      version: sampleId("vers", 13),
      currency: "EUR",
      quantity: 3,
      maxUnitPrice: unitPrice,
      dueAt,
      closesAt: SAMPLE_TIME,
    },
    { kind: "rfq.statusChanged", rfq, status: "REVEALING", until: SAMPLE_TIME },
    { kind: "rfq.quoted", ...about, ...quote },
    { kind: "rfq.committed", ...about, commitment: digest },
    { kind: "rfq.bidEnded", ...about, status: "AWARDED", order },
    { kind: "rfq.compensated", ...about, currency: "EUR", amount: Amount.of(333) },
  ],
};
