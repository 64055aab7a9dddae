import { DAY, type Id, must, toId } from "@touchmark/core";
import { machines } from "@touchmark/engine";
import { expect, test } from "vitest";
import { Company } from "../../../../engine/test/modules/identity/staff-world.ts";
import { certificateStatus } from "../../../src/modules/certification/standing.ts";
import { certificates } from "../../../src/records/certificates.ts";
import { lots } from "../../../src/records/materials.ts";
import { keyOf } from "../../support/parties.ts";
import { shipLot } from "../../support/shipments.ts";
import { BatchFixture } from "../fabrication/batch-fixture.ts";
import { CertificationWorld, idIn, nanos, plantParticipant, plantSameLegalEntity, REASON } from "./world.ts";

function statusOf(world: CertificationWorld, id: Id<"cert">): string | undefined {
  return certificateStatus(world.view, id, world.ledger.now);
}

test("Q-4 a certificate from a certifier or laboratory is stored with its lot", () => {
  const world = new CertificationWorld();
  const lot = world.register(100);
  const [byLab, byCertifier] = [world.issue(lot), world.issue(lot, "PASS", "Cert")];
  const failed = world.issue(lot, "FAIL", "Cert2");
  const record = must(world.view.get(lots, lot), "a lot");
  expect(record.certificates).toEqual([byLab, byCertifier]);
  expect([byLab, byCertifier, failed].map((id) => statusOf(world, id))).toEqual(["VALID", "VALID", "VALID"]);
  world.expectInvariants();
});

test("I-20 a certifier's employee issues a certificate without the company's key", () => {
  const world = new CertificationWorld();
  const issue = world.certificateOp(world.register(100), "FAIL");
  const certifier = new Company(world.ledger, "Cert")
    .appoint("Cert", "tester", "quality")
    .appoint("Cert", "dock", "warehouse")
    .appoint("Cert", "server", "integration");
  for (const by of ["dock", "server"]) expect(certifier.code(by, issue)).toBe("OUT_OF_SCOPE");
  const certificate = idIn(certifier.send("tester", [issue]), "certificate.issued", "cert", "certificate");
  expect(world.view.get(certificates, certificate)?.issuer).toEqual(certifier.id);
  const revoke = { kind: "certificate.revoke", certificate, reason: REASON };
  expect(certifier.code("tester", revoke)).toBe("APPROVAL_NEEDED");
});

test("Q-4 issuing requires a certifier or laboratory accreditation and a standard that is not withdrawn", () => {
  const world = new CertificationWorld();
  const lot = world.register(100);
  expect(world.code("Aud", world.certificateOp(lot))).toBe("NOT_ACCREDITED");
  expect(world.code("Mia", world.certificateOp(lot))).toBe("NOT_ACCREDITED");
  expect(world.code("Std", { kind: "standard.withdraw", standard: world.standard })).toBe("ok");
  expect(world.code("Otto", world.certificateOp(lot))).toBe("STANDARD_NOT_CURRENT");
});

test("Q-4 the issuer must be independent of the lot's owner and, even after a sale, its producers", () => {
  const world = new CertificationWorld();
  const lot = shipLot(world.ledger, world.register(100), "Sue", "Mia");
  const otto = world.ledger.id("Otto");
  plantParticipant(world.ledger, "Mia", () => ({ affiliates: [otto] }));
  expect(world.code("Otto", world.certificateOp(lot))).toBe("NOT_INDEPENDENT");
  plantParticipant(world.ledger, "Mia", () => ({ affiliates: [] }));
  expect(world.code("Otto", world.certificateOp(lot))).toBe("ok");
  plantSameLegalEntity(world.ledger, "Otto", "Sue");
  expect(world.code("Otto", world.certificateOp(lot))).toBe("NOT_INDEPENDENT");
});

test("Q-4 the issuer must be independent of a machine's owner, and the subject must exist", () => {
  const world = new CertificationWorld();
  const id = toId("mach", new Uint8Array(20).fill(7));
  const machine = {
    owner: world.ledger.id("Mia"),
    kind: "fabricator",
    model: "P 396",
    serial: "1",
    site: "",
    region: "",
    tags: [],
    key: keyOf("Cy"),
    parent: undefined,
    calibratedUntil: undefined,
    offer: undefined,
    status: "ACTIVE",
  } as const;
  world.ledger.plant(machines, id, machine);
  const certificateFor = (subject: ReturnType<typeof world.certificateOp>["subject"] | object) =>
    ({ ...world.certificateOp(world.register(1)), subject }) as ReturnType<typeof world.certificateOp>;
  expect(world.code("Otto", certificateFor({ kind: "machine", id }))).toBe("ok");
  const laboratory = new Company(world.ledger, "Otto").appoint("Otto", "tester", "quality");
  expect(laboratory.code("tester", certificateFor({ kind: "machine", id }))).toBe("APPROVAL_NEEDED");
  plantSameLegalEntity(world.ledger, "Otto", "Mia");
  expect(world.code("Otto", certificateFor({ kind: "machine", id }))).toBe("NOT_INDEPENDENT");
  for (const kind of ["version", "kit", "unit", "machine", "lot"])
    expect(world.code("Otto", certificateFor({ kind, id: new Uint8Array(20).fill(8) }))).toBe("NOT_FOUND");
  world.expectInvariants();
});

test("Q-4 a certificate must expire in the future and is valid through its expiry time", () => {
  const world = new CertificationWorld();
  const lot = world.register(100);
  const time = world.after(1_000_000_000n);
  expect(world.codeAt(time, "Otto", world.certificateOp(lot, "PASS", time))).toBe("DEADLINE_PASSED");
  const until = world.after(DAY);
  const id = world.issue(lot, "PASS", "Otto", until);
  expect(certificateStatus(world.view, id, until)).toBe("VALID");
  expect(certificateStatus(world.view, id, nanos(until + 1n))).toBe("EXPIRED");
  expect(certificateStatus(world.view, toId("cert", new Uint8Array(20)), until)).toBeUndefined();
});

test("Q-4 a certificate is FLAGGED while its issuer or accreditation is suspended or revoked", () => {
  const world = new CertificationWorld();
  const id = world.issue(world.register(100));
  plantParticipant(world.ledger, "Otto", () => ({ status: "SUSPENDED" }));
  expect(statusOf(world, id)).toBe("FLAGGED");
  plantParticipant(world.ledger, "Otto", () => ({ status: "VERIFIED" }));
  expect(statusOf(world, id)).toBe("VALID");
  const accreditation = must(world.accreditations["Otto"], "Otto");
  expect(world.code("Std", { kind: "accreditation.suspend", accreditation, reason: REASON })).toBe("ok");
  expect(statusOf(world, id)).toBe("FLAGGED");
  expect(world.code("Std", { kind: "accreditation.reinstate", accreditation })).toBe("ok");
  expect(statusOf(world, id)).toBe("VALID");
  expect(world.code("Std", { kind: "accreditation.revoke", accreditation, reason: REASON })).toBe("ok");
  expect(statusOf(world, id)).toBe("FLAGGED");
  // A new accreditation does not restore certificates issued under the old one.
  world.accredit("Otto", "lab");
  expect(statusOf(world, id)).toBe("FLAGGED");
});

test("Q-4 the issuer or the standard's body can revoke a certificate once, even after the accreditation ends", () => {
  const world = new CertificationWorld();
  const lot = world.register(100);
  const [first, second] = [world.issue(lot), world.issue(lot)];
  const revoke = (certificate: Id<"cert">) =>
    ({ kind: "certificate.revoke", certificate, reason: REASON }) as const;
  expect(world.code("Sue", revoke(first))).toBe("NOT_YOURS");
  expect(world.code("Cert", revoke(first))).toBe("NOT_YOURS");
  const accreditation = must(world.accreditations["Otto"], "Otto");
  expect(world.code("Std", { kind: "accreditation.revoke", accreditation, reason: REASON })).toBe("ok");
  expect(world.code("Otto", revoke(first))).toBe("ok");
  expect(world.code("Std", revoke(second))).toBe("ok");
  expect(world.code("Std", revoke(first))).toBe("WRONG_STATUS");
  expect([first, second].map((id) => statusOf(world, id))).toEqual(["REVOKED", "REVOKED"]);
});

test("Q-4 duplicate values are refused, and a lot holds at most 16 passes", () => {
  const world = new CertificationWorld();
  const lot = world.register(100);
  const op = world.certificateOp(lot);
  expect(world.code("Otto", { ...op, values: [...op.values, ...op.values] })).toBe("DUPLICATE");
  for (let i = 0; i < 16; i++) world.issue(lot, i % 2 === 0 ? "PASS" : "FAIL");
  for (let i = 0; i < 8; i++) world.issue(lot, "PASS");
  expect(world.code("Otto", op)).toBe("LIST_FULL");
  expect(world.code("Otto", world.certificateOp(lot, "FAIL"))).toBe("ok");
});

test("Q-4 a withdrawn lot cannot be certified, but an exhausted one can", () => {
  const world = new CertificationWorld();
  const lot = world.register(100);
  expect(world.code("Sue", { kind: "lot.withdraw", lot })).toBe("ok");
  expect(world.code("Otto", world.certificateOp(lot))).toBe("WRONG_STATUS");
  const spent = world.register(100);
  expect(world.code("Sue", { kind: "lot.lose", lot: spent, quantity: world.registerOp(100).quantity })).toBe(
    "ok",
  );
  // A retained sample can still fail a test.
  expect(
    idIn(
      world.ledger.send("Otto", world.certificateOp(spent, "FAIL")),
      "certificate.issued",
      "cert",
      "certificate",
    ),
  ).toHaveLength(20);
  world.expectInvariants();
});

test("Q-4 attack: a revocation by the standards body frees a list that a laboratory has filled", () => {
  const world = new CertificationWorld();
  const lot = world.register(100);
  const certificate = world.issue(lot);
  for (let i = 1; i < 16; i++) world.issue(lot);
  expect(world.code("Cert", world.certificateOp(lot))).toBe("LIST_FULL");
  expect(world.code("Std", { kind: "certificate.revoke", certificate, reason: REASON })).toBe("ok");
  expect(world.code("Cert", world.certificateOp(lot))).toBe("ok");
  world.dismiss("Sue", "Otto");
  expect(world.code("Otto", world.certificateOp(lot))).toBe("NOT_APPOINTED");
});

test("Q-4 attack: a seller's laboratory cannot stop the buyer's certifier with 16 passes, or displace its pass", () => {
  const world = new BatchFixture();
  world.dismiss("Mia", "Otto");
  const lot = world.giveLot("Mia", 500);
  const original = world.issue(lot);
  const stuff = () => world.trySend("Otto", world.certificateOp(lot));
  for (let i = 1; i < 16; i++) expect(stuff()).toBe("ok");
  for (const subject of [world.split(lot, 100), lot]) {
    const own = world.issue(subject, "PASS", "Cert");
    expect(stuff()).toBe("LIST_FULL");
    expect(world.lot(subject).certificates).toEqual(expect.arrayContaining([original, own]));
  }
});
