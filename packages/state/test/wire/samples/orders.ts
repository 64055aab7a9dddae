import { Amount, Duration, Nanos } from "@touchmark/core";
import { SAMPLE_AMOUNT, SAMPLE_TIME, type Samples, sampleDigest, sampleId } from "./sample.ts";

const [cy, mia, ivo, moe] = [1, 2, 3, 4].map((it) => sampleId("acct", it));
const [arbiter, backupArbiter] = [sampleId("acct", 5), sampleId("acct", 6)];
const [order, offer, unit] = [sampleId("ordr", 7), sampleId("offr", 8), sampleId("unit", 9)];
const [version, kit, licence] = [sampleId("vers", 10), sampleId("kit", 11), sampleId("licn", 12)];
const digest = sampleDigest(9);
const [until, currency] = [SAMPLE_TIME, "EUR"];
const unitPrice = SAMPLE_AMOUNT;
const inspectionFee = Amount.of(1_200);
const lateMax = Nanos.of(864_000_000_000_000n);

export const sampleAgreement = {
  version,
  currency,
  inspectionFee,
  inspector: ivo,
  carrier: moe,
  lateMax,
  lateBpsPerDay: 100,
  lateCapBps: 1_000,
  window: Duration.of(172_800_000_000_000n),
  requiresSeal: true,
  requiresInspection: true,
  lotStandards: [sampleId("stnd", 13)],
  unitStandards: [],
  activation: "inspector",
  bond: Amount.of(1_000),
  arbiter,
  arbiterFee: Amount.of(600),
  termsDigest: digest,
  jurisdiction: "DE",
  market: "EU",
};
const ruling = {
  voidUnits: [unit],
  buyerBps: 3_333,
  feeOnBuyerBps: 0,
  bondBps: 10_000,
  waivedBps: 5_000,
  inspectionBps: 2_500,
};
const terms = { quantity: 3, unitPrice, dueAt: until, lateMax, inspectionFee, configDigest: digest };
const deal = { version, currency, unitPrice, quantity: 3 };
const parties = { order, buyer: cy, maker: mia };

export const orderSamples: Samples = {
  operations: [
    {
      kind: "offer.publish",
      agreement: sampleAgreement,
      kit,
      licence,
      machineModel: "printer",
      region: "EU",
      unitPrice,
      leadTime: lateMax,
      quantity: 300,
      firm: true,
      until,
    },
    { kind: "offer.withdraw", offer },
    { kind: "offer.take", offer, quantity: 3, configDigest: undefined },
    {
      kind: "order.place",
      maker: mia,
      agreement: { ...sampleAgreement, quantity: 3, configDigest: undefined },
      kit,
      unitPrice,
      acceptBy: until,
      dueAt: until,
    },
    { kind: "order.accept", order, licence },
    { kind: "order.decline", order },
    { kind: "order.withdraw", order },
    { kind: "order.ship", order },
    { kind: "order.deliver", order },
    { kind: "order.confirm", order },
    { kind: "order.dispute", order, digest },
    { kind: "order.rule", order, ruling, digest },
    { kind: "order.propose", order, proposal: { kind: "amend", terms } },
    { kind: "order.approve", order, proposal: { kind: "settle", ruling } },
    { kind: "order.note", order, digest },
    { kind: "order.useLicence", order, licence },
  ],
  timers: [
    { kind: "offer.ends", offer },
    { kind: "order.acceptanceEnds", order },
    { kind: "order.periodEnds", order },
  ],
  events: [
    { kind: "offer.published", offer, maker: mia, ...deal, firm: true, until },
    { kind: "offer.closed", offer, maker: mia, left: 0 },
    {
      kind: "order.placed",
      ...parties,
      ...deal,
      escrow: unitPrice,
      dueAt: until,
      offer,
      inspector: ivo,
      carrier: undefined,
      arbiter: cy,
    },
    { kind: "order.statusChanged", ...parties, status: "ACCEPTED", until },
    {
      kind: "order.paid",
      order,
      payee: ivo,
      currency,
      amount: inspectionFee,
      what: "arbiter",
      fromBond: inspectionFee,
    },
    { kind: "order.disputed", order, by: cy, digest },
    { kind: "order.reassigned", order, backupArbiter },
    { kind: "order.ruled", order, by: arbiter, voided: 1, buyerBps: 3_333, digest },
    { kind: "order.proposed", order, by: cy, digest },
    { kind: "order.amended", order, ...deal, escrow: unitPrice, dueAt: until },
    { kind: "order.noted", order, by: cy, digest },
    {
      kind: "order.settled",
      ...parties,
      currency,
      units: 2,
      voided: 1,
      gross: Amount.of(9_998),
      fund: Amount.of(150),
      royalties: Amount.of(698),
      kitFee: Amount.of(160),
      penalty: Amount.of(0),
      earned: Amount.of(5_994),
      forfeited: Amount.of(0),
    },
  ],
};
