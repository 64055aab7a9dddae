import { Nanos, Quantity } from "@touchmark/core";
import { SAMPLE_TIME, type Samples, sampleDigest, sampleId } from "./sample.ts";

const [sue, mia] = [sampleId("acct", 1), sampleId("acct", 2)];
const [lot, part] = [sampleId("lot", 3), sampleId("lot", 4)];
const programme = sampleId("prog", 5);
const digest = sampleDigest(9);
const reason = sampleDigest(8);
const quantity = Quantity.of(5_000_000);
const goods = {
  class: "PA12",
  unit: "mg",
  quantity,
  programme,
  producedAt: SAMPLE_TIME,
  bestBefore: Nanos.of(SAMPLE_TIME + 1n),
  digest,
};

export const materialsSamples: Samples = {
  operations: [
    { kind: "lot.register", ...goods },
    { kind: "lot.split", lot, quantities: [quantity, Quantity.of(1)] },
    { kind: "lot.merge", lots: [lot, part], digest },
    {
      kind: "piece.convert",
      lot,
      position: 300,
      serial: "A-1",
      siblings: Array.from({ length: 16 }, () => digest),
    },
    { kind: "lot.lose", lot, quantity },
    { kind: "lot.withdraw", lot },
    { kind: "lot.block", lot, reason },
    { kind: "lot.unblock", lot },
    { kind: "lot.quarantine", lot },
    { kind: "lot.release", lot },
  ],
  timers: [],
  events: [
    { kind: "lot.registered", lot, owner: sue, ...goods },
    { kind: "lot.split", lot, owner: sue, part, quantity },
    { kind: "lot.merged", lot, owner: sue, quantity, digest },
    { kind: "lot.movedInto", lot: part, into: lot, quantity },
    { kind: "piece.converted", lot, owner: mia, position: 300, into: sampleId("unit", 6) },
    { kind: "lot.lost", lot, owner: sue, quantity },
    { kind: "lot.withdrawn", lot, programme, quantity },
    { kind: "lot.blocked", lot, by: sue, reason },
    { kind: "lot.unblocked", lot, by: sue },
    { kind: "lot.reserved", lot, owner: sue, quantity },
    { kind: "lot.released", lot, owner: sue, quantity },
    { kind: "lot.consumed", lot, owner: sue, quantity, job: sampleId("job", 6) },
    { kind: "lot.quarantined", lot, owner: sue },
    { kind: "lot.quarantineEnded", lot, owner: sue },
  ],
};
