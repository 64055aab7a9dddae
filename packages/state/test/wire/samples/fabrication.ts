import { Nanos, Quantity } from "@touchmark/core";
import { SAMPLE_TIME, type Samples, sampleDigest, sampleId } from "./sample.ts";

const [job, version, kit, licence] = [
  sampleId("job", 1),
  sampleId("vers", 2),
  sampleId("kit", 3),
  sampleId("licn", 4),
];
const [machine, maker, order] = [sampleId("mach", 5), sampleId("acct", 6), sampleId("ordr", 7)];
const [unit, lot] = [sampleId("unit", 8), sampleId("lot", 9)];
const failure = sampleId("rcll", 10);
const [settingsDigest, content, digest] = [sampleDigest(1), sampleDigest(2), sampleDigest(3)];
const dueBy = SAMPLE_TIME;
const lots = [{ lot, quantity: Quantity.of(1_500_000) }];
const step = {
  step: "print",
  paramsDigest: sampleDigest(4),
  telemetryRoot: sampleDigest(5),
  from: SAMPLE_TIME,
  to: Nanos.of(SAMPLE_TIME + 1n),
};
const purpose = { kind: "stock", version, kit, licence, maxPerUnit: 350 };
const made = { serial: "BR-0001", fingerprints: [digest], bestBefore: SAMPLE_TIME };
const terms = { version, licence, maxPerUnit: 350 };
const batch = { quantity: 500, number: "B-1", bestBefore: SAMPLE_TIME, pieces: undefined };
const output = { ...batch, programme: sampleId("prog", 11) };
const sample = { size: 50, defective: 1, acceptanceNumber: 2 };
const end = { job, made: 3, scrapped: 1 };
const opened = { order, version, kit, machine, quantity: 3, settingsDigest, dueBy };

export const fabricationSamples: Samples = {
  operations: [
    { kind: "job.open", purpose, machine, lots, quantity: 3, settingsDigest, dueBy },
    { kind: "job.start", job, content },
    { kind: "job.step", job, ...step },
    { kind: "job.produce", job, units: [made], scrap: 1, consumed: lots, batch: output },
    {
      kind: "job.inspect",
      unit,
      instrument: machine,
      values: [{ code: "D1", value: -10_000 }],
      digest,
      standard: sampleId("stnd", 10),
    },
    {
      kind: "job.declare",
      output: { kind: "batch", ...terms, ...output, scrap: 3 },
      consumed: lots,
      passport: "open",
    },
    {
      kind: "lot.import",
      rows: [
        {
          ...terms,
          ...batch,
          reference: "7",
          supplier: sampleDigest(34),
          producedAt: SAMPLE_TIME,
          isQuarantined: true,
        },
      ],
    },
    {
      kind: "batch.inspect",
      batch: lot,
      result: { kind: "counted", sample },
      instrument: machine,
      standard: undefined,
      digest,
    },
    { kind: "batch.reverse", lot, reason: "Mistake", returned: lots, quantity: 500 },
    { kind: "lot.restore", lot, reason: "Mistake", quantity: 5 },
    {
      kind: "lot.count",
      lot,
      reason: "Count",
      recorded: 5,
      quantity: 7,
      number: "B-FOUND",
      licence: sampleId("licn", 13),
      maxPerUnit: 100,
    },
    { kind: "part.approveDeviation", version, maker, quantity: 5, until: dueBy, reason: "Shortage" },
    { kind: "job.amend", job, batch: lot, reason: "Mistake", added: lots, returned: lots },
    { kind: "job.close", job },
    { kind: "lot.inspect", lot, verdict: "PASS", reworked: [failure], digest },
    { kind: "lot.decide", lot, failures: [failure], decision: "rework", reason: "Burrs" },
    { kind: "lot.resolve", lot, failure, decision: "rework", digest },
    { kind: "job.abort", job },
  ],
  timers: [{ kind: "job.overdue", job }],
  events: [
    { kind: "job.opened", job, maker, type: "order", ...opened },
    {
      kind: "batch.reversed",
      lot,
      batch: lot,
      maker,
      by: maker,
      reason: "Mistake",
      isWhole: true,
      quantity: 500,
    },
    { kind: "lot.writeOffReversed", lot, owner: maker, quantity: 5, by: maker, reason: "Mistake" },
    { kind: "lot.counted", lot, owner: maker, quantity: 7, recorded: 5, by: maker, reason: "Count" },
    { kind: "lot.found", lot, owner: maker, quantity: 2, into: sampleId("lot", 12) },
    {
      kind: "part.deviationApproved",
      version,
      owner: maker,
      maker,
      quantity: 5,
      until: dueBy,
      reason: "Shortage",
    },
    { kind: "part.deviated", version, owner: maker, maker, job, lot, by: maker, reason: "Shortage" },
    { kind: "job.amended", job, batch: lot, maker, by: maker, reason: "Mistake" },
    { kind: "lot.restored", lot, job, owner: maker, into: sampleId("lot", 12), quantity: 500 },
    { kind: "job.started", job, machine, content },
    { kind: "job.stepRecorded", job, machine, ...step },
    { kind: "job.produced", job, units: 3, scrap: 1 },
    {
      kind: "batch.made",
      lot,
      maker,
      version,
      job,
      number: "B-1",
      quantity: 500,
      origin: "imported",
      supplier: sampleDigest(34),
    },
    { kind: "lot.inspected", lot, owner: maker, by: maker, verdict: "FAIL", quantity: 500, failure, digest },
    { kind: "lot.decided", lot, owner: maker, decision: "rework", by: maker, reason: "Burrs" },
    { kind: "lot.resolved", lot, by: maker, decision: "rework", digest },
    {
      kind: "batch.inspected",
      lot,
      maker,
      inspector: maker,
      instrument: machine,
      verdict: "PASS",
      sample,
      digest,
    },
    {
      kind: "job.inspected",
      job,
      unit,
      inspector: maker,
      instrument: machine,
      verdict: "PASS",
      digest,
      values: [10_020, -5],
    },
    { kind: "job.aborted", ...end },
    { kind: "job.completed", ...end },
    { kind: "job.declared", job, maker, order, version, units: 2 },
  ],
};
