import { DAY, Duration } from "@touchmark/core";
import { SAMPLE_AMOUNT, SAMPLE_TIME, type Samples, sampleDigest, sampleId } from "./sample.ts";

const [unit, licence, instrument] = [sampleId("unit", 1), sampleId("licn", 2), sampleId("mach", 3)];
const [mia, cy, arbiter, backupArbiter] = [4, 5, 6, 7].map((it) => sampleId("acct", it));
const [deposit, claim, version] = [sampleId("core", 8), sampleId("wclm", 9), sampleId("vers", 10)];
const digest = sampleDigest(11);
const until = SAMPLE_TIME;
const term = Duration.of(365n * DAY);
const fee = { currency: "EUR", amount: SAMPLE_AMOUNT };
const warranty = { term, arbiter, fee };
const held = { deposit, buyer: cy, seller: mia, ...fee };
const about = { unit, claim, claimant: cy, warrantor: mia };

export const remanufactureSamples: Samples = {
  operations: [
    {
      kind: "licence.grantRemanufacture",
      version,
      grantee: mia,
      quota: 50,
      period: term,
      royalty: SAMPLE_AMOUNT,
      until,
    },
    {
      kind: "unit.remanufacture",
      unit,
      licence,
      instrument,
      values: [{ code: "D1", value: -3 }],
      digest,
      warranty,
    },
    { kind: "unit.refurbish", unit, work: "repaired", digest, warranty },
    { kind: "unit.recycle", unit, yields: [{ class: "PA12", in: "mg", quantity: 500 }], digest },
    { kind: "core.return", deposit, unit },
    { kind: "core.refund", deposit },
    { kind: "core.dispute", deposit, digest },
    { kind: "core.rule", deposit, upheld: true, digest },
    { kind: "warranty.claim", unit, warranty: 2, digest },
    { kind: "warranty.answer", claim, remedy: "refund", refund: fee, digest },
    { kind: "warranty.close", claim },
    { kind: "warranty.dispute", claim },
    { kind: "warranty.rule", claim, upheld: false, digest },
  ],
  timers: [
    { kind: "core.depositEnds", deposit },
    { kind: "warranty.claimEnds", claim },
  ],
  events: [
    { kind: "unit.remanufactured", unit, by: mia, instrument, values: [-3], digest },
    { kind: "unit.refurbished", unit, by: mia, work: "reconditioned", digest },
    { kind: "unit.recycled", unit, by: mia, lots: [sampleId("lot", 12)], digest },
    { kind: "licence.remanufactured", licence, grantee: mia, currency: "EUR", royalty: SAMPLE_AMOUNT },
    { kind: "core.depositHeld", unit, ...held, until },
    { kind: "core.returned", unit, deposit, until },
    { kind: "core.disputed", deposit, digest, until },
    { kind: "core.depositEnded", ...held, outcome: "FORFEITED", digest },
    {
      kind: "warranty.started",
      unit,
      number: 2,
      basis: "remanufactured",
      warrantor: mia,
      arbiter,
      fee,
      until,
    },
    { kind: "warranty.claimed", ...about, warranty: 2, digest, until },
    { kind: "warranty.answered", ...about, remedy: "repair", refund: undefined, fee, digest },
    { kind: "warranty.disputed", ...about, arbiter, fee },
    { kind: "warranty.reassigned", ...about, arbiter: backupArbiter },
    {
      kind: "warranty.claimEnded",
      ...about,
      outcome: "UNHONOURED",
      fee,
      refunded: [cy],
      ruling: { arbiter, digest },
    },
  ],
};
