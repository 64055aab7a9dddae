import { Amount, Quantity } from "@touchmark/core";
import { materialLine, partLine } from "../../../src/records/bills.ts";
import { SAMPLE_AMOUNT, SAMPLE_TIME, type Samples, sampleDigest, sampleId } from "./sample.ts";

const [ada, ben, cy] = [sampleId("acct", 1), sampleId("acct", 2), sampleId("acct", 3)];
const [design, version, parent] = [sampleId("dsgn", 4), sampleId("vers", 5), sampleId("vers", 6)];
const [licence, machine, order] = [sampleId("licn", 9), sampleId("mach", 10), sampleId("ordr", 11)];
const [hold, kit] = [sampleId("hold", 7), sampleId("kit", 8)];
const [digest, salt, reason, claim] = [12, 13, 14, 15].map(sampleDigest);
const until = SAMPLE_TIME;
const currency = "EUR";
const price = { currency, amount: SAMPLE_AMOUNT };
const authors = [
  { payee: ada, bps: 3_333 },
  { payee: ben, bps: 6_667 },
];
const part = { number: "BRK-100", revision: "A", name: "Bracket", unit: "pcs" };
const versionFields = {
  contentDigest: digest,
  salt,
  mediaType: "model/3mf",
  metaDigest: digest,
  processDigest: digest,
  requiredSteps: ["anneal"],
  policy: "licensed",
  termsCode: "TM-1",
  termsDigest: digest,
  authors,
  parents: [{ version: parent, bps: 3_333 }],
  remix: "approval",
  remixBps: 2_500,
  remixFloor: Amount.of(50),
  currency,
  price: SAMPLE_AMOUNT,
  bill: [materialLine({ class: "PA12", unit: "mg", min: Quantity.of(400_000), max: Quantity.of(600_000) })],
  characteristics: [{ code: "D1", nominal: 10_000, lower: 9_950, upper: 10_050, unit: "um" }],
};
const subject = { kind: "version", id: version };

export const designSamples: Samples = {
  operations: [
    { kind: "design.claim", claim },
    { kind: "design.register", ...versionFields },
    { kind: "design.revise", design, ...versionFields, parents: [], processDigest: undefined },
    { kind: "design.reprice", version, price: SAMPLE_AMOUNT },
    { kind: "design.addRepresentation", version, digest, salt },
    { kind: "part.setBill", version, lines: [partLine(version, 2)] },
    { kind: "part.register", parts: [part, { ...part, name: "", hiddenName: digest }], currency },
    { kind: "part.share", versions: [version], with: ben, mayMake: true },
    { kind: "part.map", mappings: [{ version, source: { kind: "version", version: parent } }] },
    { kind: "part.correct", version, reason: "Mistake", name: "Screw", unit: "pcs" },
    {
      kind: "part.unmap",
      version,
      source: { kind: "outside", supplier: sampleDigest(34), number: "77-104" },
    },
    { kind: "design.approveRemix", version, designer: ben },
    { kind: "design.assign", version, to: cy },
    { kind: "design.offer", design, to: cy, price, until },
    { kind: "design.accept", design, head: version, current: 1, price },
    { kind: "design.rescind", design },
    { kind: "design.retire", version },
    { kind: "design.contest", version, bond: SAMPLE_AMOUNT, reason },
    { kind: "design.resolve", version, upheld: true, reason },
    { kind: "design.appeal", version, reason },
    { kind: "design.confirm", version },
    {
      ...{ kind: "licence.grant", subject, grantee: cy, machine, order, quota: 10, scrap: 2, tests: 1 },
      until,
    },
    { kind: "licence.take", version, order: undefined, quota: 10, until },
    { kind: "licence.revoke", licence },
    { kind: "kit.publish", job: sampleId("job", 19), reportDigest: digest, fee: SAMPLE_AMOUNT },
    { kind: "kit.reprice", kit: sampleId("kit", 18), fee: SAMPLE_AMOUNT },
    { kind: "kit.retire", kit: sampleId("kit", 18) },
  ],
  timers: [
    { kind: "design.claimLapses", by: ada, claim },
    { kind: "design.offerExpires", design },
    { kind: "design.contestLapses", version },
    { kind: "licence.expires", licence },
  ],
  events: [
    {
      ...{ kind: "kit.published", kit: sampleId("kit", 18), author: ada, version, machineModel: "printer" },
      ...{ settingsDigest: digest, currency, fee: SAMPLE_AMOUNT },
    },
    { kind: "kit.repriced", kit: sampleId("kit", 18), currency, fee: SAMPLE_AMOUNT, feeSeq: 2 },
    { kind: "kit.retired", kit: sampleId("kit", 18) },
    { kind: "design.claimed", by: ada, claim, until },
    { kind: "design.claimLapsed", by: ada, claim },
    {
      ...{ kind: "design.registered", design, version, seq: 1, owner: ada, contentDigest: digest },
      ...{ policy: "open", authors, parents: [parent], currency, price: SAMPLE_AMOUNT },
    },
    { kind: "design.repriced", version, currency, price: SAMPLE_AMOUNT, priceSeq: 2 },
    { kind: "design.representationAdded", version, digest },
    { kind: "part.billSet", version, owner: ben },
    { kind: "part.registered", version, owner: ada },
    { kind: "part.made", version, owner: ada, maker: ben, quantity: 40 },
    { kind: "part.shared", version, owner: ada, with: ben, mayMake: true },
    { kind: "part.mapped", version, owner: ada },
    { kind: "part.corrected", version, owner: ada, by: ada, reason: "Mistake", name: "Screw", unit: "pcs" },
    { kind: "part.unmapped", version, owner: ada },
    { kind: "design.remixApproved", version, designer: ben },
    { kind: "design.shareAssigned", version, from: ada, to: cy, bps: 3_333 },
    { kind: "design.retired", version },
    {
      ...{ kind: "design.royaltiesPaid", version, hold, currency },
      payees: [{ payee: ada, amount: SAMPLE_AMOUNT }],
    },
    { kind: "design.royaltiesWithheld", version, hold, currency, amount: SAMPLE_AMOUNT, into: hold },
    { kind: "kit.feePaid", kit, hold, payee: ben, currency, amount: SAMPLE_AMOUNT, units: 3 },
    {
      ...{ kind: "design.contested", version, contester: cy, currency, bond: SAMPLE_AMOUNT },
      ...{ reason, until },
    },
    { kind: "design.contestUpheld", version, contester: cy, currency, amount: SAMPLE_AMOUNT, reason },
    {
      kind: "design.contestDismissed",
      version,
      by: ben,
      contester: cy,
      currency,
      bond: SAMPLE_AMOUNT,
      reason,
    },
    { kind: "design.contestRuled", version, by: ben, upheld: true, reason, until },
    { kind: "design.contestAppealed", version, by: ada, reason },
    { kind: "design.authorConfirmed", version, author: ben },
    { kind: "design.contestLapsed", version, contester: cy, currency, bond: SAMPLE_AMOUNT },
    { kind: "design.offered", design, owner: ada, to: cy, price, until },
    { kind: "design.accepted", design, from: ada, to: cy, price: undefined },
    { kind: "design.rescinded", design, by: cy },
    { kind: "design.offerLapsed", design },
    { kind: "licence.granted", licence, subject, grantor: ada, grantee: cy, taken: true, quota: 10, until },
    { kind: "licence.ended", licence, by: undefined },
  ],
};
