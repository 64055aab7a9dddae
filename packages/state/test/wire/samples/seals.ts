import { Height } from "@touchmark/core";
import { SAMPLE_AMOUNT, type Samples, sampleDigest, sampleId } from "./sample.ts";

const [issuer, by] = [sampleId("acct", 1), sampleId("acct", 2)];
const [seal, unit, order] = [sampleId("seal", 3), sampleId("unit", 4), sampleId("ordr", 5)];
const uid = new Uint8Array(7).fill(6);
const digest = sampleDigest(7);
const height = Height.of(1_234);
const challenge = { seal, height, salt: new Uint8Array(16).fill(8), purpose: { kind: "receive", order } };
const response = { kind: "counter", signature: new Uint8Array(64).fill(9), counter: 300, tampered: false };
const der = new Uint8Array(71).fill(10);
const signedResponse = { digest, response };
const bound = { seal, unit };

export const sealSamples: Samples = {
  operations: [
    {
      kind: "seal.provision",
      uid,
      chip: { kind: "counter", algorithm: "p256", key: new Uint8Array(33).fill(2) },
      response,
    },
    { kind: "seal.bind", seal, unit, slot: "lid", response: { kind: "challenge", signature: der } },
    { kind: "seal.prove", ...challenge, response },
    { kind: "seal.attest", ...challenge, by, counter: 300, tampered: true },
    { kind: "seal.reportClone", seal, first: signedResponse, second: signedResponse },
    { kind: "seal.report", seal, currency: "EUR", digest },
    { kind: "seal.clear", seal, isGenuine: true, digest },
    { kind: "seal.suspend", seal },
    { kind: "seal.resume", seal },
    { kind: "seal.retire", seal },
  ],
  timers: [
    { kind: "seal.attestationEnds", seal, statement: digest },
    { kind: "seal.caseEnds", seal },
  ],
  events: [
    { kind: "seal.provisioned", seal, issuer, uid },
    { kind: "seal.bound", ...bound, slot: "lid", by },
    { kind: "seal.activated", ...bound, by },
    { kind: "seal.proven", ...bound, by, height, order },
    { kind: "seal.tampered", ...bound, by },
    { kind: "seal.suspected", ...bound, by, isCloned: true },
    { kind: "seal.cleared", ...bound, by: undefined },
    { kind: "seal.suspended", ...bound, by },
    { kind: "seal.resumed", ...bound, by },
    { kind: "seal.retired", ...bound },
    { kind: "seal.discarded", seal, by },
    { kind: "seal.caseEnded", seal, by, payee: issuer, currency: "EUR", amount: SAMPLE_AMOUNT },
  ],
};
