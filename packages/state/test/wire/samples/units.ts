import { Nanos } from "@touchmark/core";
import { SAMPLE_AMOUNT, SAMPLE_TIME, type Samples, sampleDigest, sampleId } from "./sample.ts";

const [unit, part] = [sampleId("unit", 1), sampleId("unit", 2)];
const [mia, cy] = [sampleId("acct", 3), sampleId("acct", 4)];
const machine = sampleId("mach", 5);
const digest = sampleDigest(6);
const price = { currency: "EUR", amount: SAMPLE_AMOUNT };
const until = SAMPLE_TIME;
const slot = "left hinge";
const how = "recycled";
const range = {
  measured: "temperature",
  in: "mC",
  min: -18_500,
  max: -17_900,
  from: SAMPLE_TIME,
  to: Nanos.of(SAMPLE_TIME + 1n),
  digest,
};
const origin = { job: sampleId("job", 7), order: sampleId("ordr", 8), version: sampleId("vers", 9) };

export const unitSamples: Samples = {
  operations: [
    { kind: "unit.offer", unit, what: "both", to: cy, price, until },
    { kind: "unit.accept", unit, what: "custody", price: undefined },
    { kind: "unit.rescind", unit },
    { kind: "unit.install", unit: part, into: unit, slot },
    { kind: "unit.remove", unit: part },
    { kind: "unit.rework", unit, digest },
    { kind: "unit.concede", unit, digest },
    { kind: "unit.regularise", unit },
    { kind: "unit.scrap", unit, how },
    { kind: "unit.retire", unit, how },
    { kind: "unit.flag", unit, flag: "stolen" },
    { kind: "unit.unflag", unit },
    { kind: "unit.pledge", unit, to: cy },
    { kind: "unit.release", unit },
    { kind: "unit.condition", unit, ...range },
    { kind: "unit.fingerprint", unit, fingerprint: digest },
    { kind: "passport.consent", isGiven: true },
    { kind: "unit.note", unit, digest, corrects: 3 },
  ],
  timers: [{ kind: "unit.offerExpires", unit }],
  events: [
    { kind: "unit.made", unit, ...origin, maker: mia, serial: "BR-0001" },
    { kind: "unit.offered", unit, what: "both", by: mia, to: cy, price, until },
    { kind: "unit.accepted", unit, what: "both", from: mia, to: cy, price },
    { kind: "unit.rescinded", unit, by: cy },
    { kind: "unit.offerLapsed", unit },
    { kind: "unit.paid", unit, owner: cy },
    { kind: "unit.installed", unit: part, into: unit, slot, owner: mia },
    { kind: "unit.partInstalled", unit, part, slot, owner: mia },
    { kind: "unit.removed", unit: part, from: unit, slot, owner: mia, custodian: cy },
    { kind: "unit.partRemoved", unit, part, slot, owner: mia },
    { kind: "unit.scrapped", unit, how },
    { kind: "unit.retired", unit, how },
    { kind: "unit.reworked", unit, by: mia, digest },
    { kind: "unit.conceded", unit, by: cy, as: "buyer", digest },
    { kind: "unit.flagged", unit, flag: "stolen" },
    { kind: "unit.pledged", unit, to: cy },
    { kind: "unit.released", unit, by: cy },
    { kind: "unit.conditionReported", unit, machine, ...range },
    { kind: "unit.fingerprinted", unit, by: mia, fingerprint: digest },
    { kind: "unit.certified", unit, certificate: sampleId("cert", 11), verdict: "PASS" },
    { kind: "passport.consentChanged", by: mia, isGiven: true },
    { kind: "unit.noted", unit, by: mia, digest, corrects: 3 },
  ],
};
