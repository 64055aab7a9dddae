import { SAMPLE_AMOUNT, SAMPLE_TIME, type Samples, sampleDigest, sampleId } from "./sample.ts";

const recall = sampleId("rcll", 1);
const [unit, part] = [sampleId("unit", 2), sampleId("unit", 3)];
const [issuer, by] = [sampleId("acct", 4), sampleId("acct", 5)];
const until = SAMPLE_TIME;
const money = { currency: "EUR", amount: SAMPLE_AMOUNT };
const source = { kind: "machine", id: sampleId("mach", 6), from: SAMPLE_TIME, to: SAMPLE_TIME };
const acknowledgement = { job: sampleId("job", 8), marks: 3 };
const mark = { recall, subject: { kind: "unit", id: unit }, owner: by, custodian: issuer };
const reason = "May crack";
const evidence = { notice: sampleDigest(9), certificates: [sampleId("cert", 10)] };
const use = { nonce: new Uint8Array(16).fill(11), country: "DE", signature: new Uint8Array(64).fill(12) };

export const recallSamples: Samples = {
  operations: [
    { kind: "recall.open", source, reason, ...evidence },
    { kind: "job.acknowledgeRecalls", ...acknowledgement },
    { kind: "recall.withdraw", recall },
    { kind: "recall.requestRefund", recall, unit },
    { kind: "recall.offerRemedy", recall, unit, remedy: { kind: "replacement", unit: part }, until },
    { kind: "recall.acceptRemedy", recall, unit, remedy: { kind: "refund", ...money } },
    { kind: "certificate.accept", certificate: sampleId("cert", 10) },
    { kind: "code.register", unit, key: new Uint8Array(32).fill(13) },
    { kind: "code.use", unit, ...use },
    { kind: "unit.assignMarket", unit, market: "US,CA" },
  ],
  timers: [{ kind: "recall.refundEnds", recall, unit }, { kind: "recall.spread" }],
  events: [
    { kind: "recall.opened", recall, issuer, version: sampleId("vers", 7), reason },
    { kind: "recall.marked", ...mark, isInPart: true, cause: "breach" },
    { kind: "recall.cleared", ...mark },
    { kind: "job.recallsAcknowledged", ...acknowledgement },
    { kind: "recall.withdrawn", recall, by },
    { kind: "unit.refundRequested", unit, recall, issuer, owner: by },
    { kind: "unit.refundLapsed", unit, recall, issuer },
    { kind: "certificate.accepted", certificate: sampleId("cert", 10), producer: by, certifier: issuer },
    { kind: "unit.recalled", unit, recall },
    { kind: "unit.recallAcknowledged", unit, by },
    { kind: "unit.remedyOffered", unit, recall, issuer, remedy: "repair", until },
    { kind: "unit.recallRefunded", unit, recall, issuer, owner: by, ...money },
    { kind: "unit.remedied", unit, recall, remedy: "refund" },
    { kind: "unit.codeRegistered", unit },
    { kind: "unit.codeUsed", unit, by, country: "DE" },
    { kind: "unit.marketAssigned", unit, by, market: "US,CA" },
  ],
};
