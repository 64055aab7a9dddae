import { DAY, HOUR, MINUTE } from "@touchmark/core";
import { SAMPLE_TIME, type Samples, sampleDigest, sampleId } from "./sample.ts";

const [unit, part, spare] = [sampleId("unit", 1), sampleId("unit", 2), sampleId("unit", 3)];
const [owner, organisation, certifier] = [sampleId("acct", 4), sampleId("acct", 5), sampleId("acct", 6)];
const version = sampleId("vers", 7);
const evidence = sampleDigest(8);
const key = new Uint8Array(32).fill(9);
const totals = [
  { meter: "hours", value: 4_600 },
  { meter: "kilometres", value: 250_000 },
];
const reason = "hard landing";
const work = {
  unit,
  work: "repair",
  summary: "Replaced the fan",
  removed: [part],
  installed: [{ unit: spare, slot: "fan" }],
  report: evidence,
  file: sampleId("file", 10),
  certificates: [sampleId("cert", 11)],
};

export const meterSamples: Samples = {
  operations: [
    {
      kind: "service.plan",
      version,
      meters: [{ meter: "hours", maxRate: { amount: 1, per: HOUR }, serviceInterval: 500, lifeLimit: 9_000 }],
      unmeteredMax: MINUTE,
      conditions: [{ measured: "temperature", in: "mC", min: -18_500, max: 8_000 }],
      standard: sampleId("stnd", 12),
      warranty: DAY,
    },
    { kind: "meter.bind", unit, key, values: totals },
    { kind: "meter.submit", unit, at: SAMPLE_TIME, values: totals, signature: new Uint8Array(64).fill(13) },
    { kind: "meter.certify", unit, totals, evidence },
    { kind: "service.authorise", unit, organisation, until: SAMPLE_TIME },
    { kind: "service.revoke", unit, organisation },
    { kind: "service.record", ...work },
    { kind: "service.reportDamage", unit, reason, evidence, needsInspection: true },
  ],
  timers: [],
  events: [
    { kind: "service.planned", version, by: owner },
    { kind: "meter.bound", unit, certifier, key, totals },
    { kind: "meter.read", unit, at: SAMPLE_TIME, totals },
    { kind: "meter.certified", unit, certifier, before: [], totals, evidence },
    { kind: "service.authorised", unit, owner, organisation, until: SAMPLE_TIME },
    { kind: "service.recorded", service: sampleId("srvc", 14), ...work, organisation, totals },
    { kind: "service.damageReported", unit, by: owner, reason, evidence },
    { kind: "service.inspectionRequired", unit, reason },
  ],
};
