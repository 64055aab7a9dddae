import { SAMPLE_AMOUNT, SAMPLE_TIME, type Samples, sampleDigest, sampleId } from "./sample.ts";

const [ada, mia] = [sampleId("acct", 1), sampleId("acct", 2)];
const [file, request] = [sampleId("file", 3), sampleId("freq", 4)];
const [digest, plainDigest] = [sampleDigest(5), sampleDigest(6)];
const key = new Uint8Array(32).fill(7);
const custody = {
  threshold: 1,
  shares: [{ custodian: ada, key, encrypted: Uint8Array.of(1, 2, 3), digest }],
  ownerCopies: [{ key, encrypted: Uint8Array.of(4, 5) }],
};
const subject = { kind: "version", id: sampleId("vers", 8) };
const attachment = { file, subject, role: "content" };
const restriction = { kind: "machine", standard: sampleId("stnd", 9) };
const reason = { kind: "licence", licence: sampleId("licn", 10), certificate: sampleId("cert", 11) };
const fee = { currency: "EUR", amount: SAMPLE_AMOUNT };
const about = { request, file, requester: mia };
const draw = { case: { kind: "challenge", id: request }, filer: mia, respondent: ada };
const arbiter = sampleId("acct", 14);
const [size, until] = [70_000, SAMPLE_TIME];

export const fileSamples: Samples = {
  operations: [
    { kind: "file.register", size, mediaType: "model/stl", digest, encryption: { plainDigest, ...custody } },
    {
      kind: "file.registerEvidence",
      order: sampleId("ordr", 9),
      size,
      mediaType: "text/csv",
      digest,
      encryption: undefined,
    },
    { kind: "file.registerTelemetry", size, mediaType: "text/csv", digest, encryption: undefined },
    { kind: "file.remove", file },
    { kind: "file.reportMissing", files: [file] },
    { kind: "file.attach", ...attachment },
    { kind: "file.rekey", file, ...custody },
    { kind: "file.replace", file, replacement: sampleId("file", 13) },
    { kind: "arbiter.reject", case: draw.case },
    { kind: "file.grant", file, grantee: mia },
    { kind: "file.revoke", file, grantee: mia },
    { kind: "file.restrict", subject, restriction },
    { kind: "file.setFee", subject, fee },
    { kind: "file.request", file, reason, recipient: key, fee },
    { kind: "file.accept", request },
    { kind: "file.release", request, encrypted: new Uint8Array(64).fill(8) },
    { kind: "file.challenge", request, digest },
    { kind: "file.rule", request, upheld: true, digest },
    { kind: "custodian.setKey", key },
  ],
  timers: [{ kind: "file.requestEnds", request }],
  events: [
    { kind: "file.registered", file, size, digest, registrant: ada, plainDigest },
    { kind: "file.removed", file, size, digest },
    { kind: "file.attached", ...attachment, digest },
    { kind: "file.rekeyed", file, by: ada },
    { kind: "file.replaced", file, size, digest, by: ada },
    { kind: "arbiter.drawStarted", ...draw, until },
    { kind: "arbiter.drawn", ...draw, candidate: arbiter, until },
    { kind: "arbiter.rejected", ...draw, candidate: arbiter },
    { kind: "arbiter.appointed", ...draw, arbiter },
    { kind: "arbiter.deadlineExtended", case: draw.case, party: mia, successor: arbiter, until },
    { kind: "file.granted", file, grantee: mia },
    { kind: "file.revoked", file, grantee: mia },
    { kind: "file.restricted", subject, restriction },
    { kind: "file.feeSet", subject, fee },
    { kind: "file.requested", ...about, owner: ada, reason, fee, until },
    { kind: "file.challenged", ...about, digest, until },
    { kind: "file.accessConfirmed", ...about, fee, digest, payee: ada },
    { kind: "file.accessRefunded", ...about, fee, digest },
    { kind: "file.requestAccepted", ...about },
    { kind: "file.keyReleased", ...about },
    { kind: "file.requestExpired", ...about },
    { kind: "custodian.keySet", custodian: ada, key },
  ],
};
