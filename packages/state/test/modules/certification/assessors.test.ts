/** Attempts to assess a company without its consent, and to escape an assessment. */
import { DAY, type Id, must } from "@touchmark/core";
import { enact } from "@touchmark/engine/testing";
import { afterEach, beforeEach, expect, test } from "vitest";
import type { CertificateSubject } from "../../../src/records/certification.ts";
import { marksOf } from "../../../src/shared/warnings/marks.ts";
import { despatchLot, lotReceiptOp } from "../../support/shipments.ts";
import { RecallFixture } from "../recalls/recall-fixture.ts";
import { idIn, REASON } from "./world.ts";

let it: RecallFixture;
beforeEach(() => {
  it = new RecallFixture();
  it.accredit("Moe", "lab");
});
afterEach(() => it.expectInvariants());

const ofLot = (id: Id<"lot">) => ({ kind: "lot", id }) as const;
const issue = (by: string, subject: CertificateSubject, verdict: "PASS" | "FAIL") =>
  it.trySend(by, { ...it.certificateOp(it.register(1), verdict), subject });
const revoke = (certificate: Id<"cert">) =>
  it.trySend("Otto", { kind: "certificate.revoke", certificate, reason: REASON });

test.each(["PASS", "FAIL"] as const)(
  "Q-5 a laboratory that nobody appointed cannot issue a %s",
  (verdict) => {
    const subjects: readonly CertificateSubject[] = [
      ofLot(it.register(10)),
      { kind: "unit", id: it.liveUnit() },
      { kind: "machine", id: it.printer },
      { kind: "version", id: it.version },
    ];
    for (const subject of subjects)
      expect(issue("Moe", subject, verdict), subject.kind).toBe("NOT_APPOINTED");
  },
);

test("Q-4 neither an order's buyer nor its laboratory can fill the certificates of an ordered unit", () => {
  const unit = { kind: "unit", id: must(it.orderUnits()[0], "a unit") } as const;
  it.accredit("Cy", "lab");
  it.mustSend("Mia", it.assessorOp("appoint", "Cy"));
  it.mustSend("Cy", it.assessorOp("appoint", "Moe"));
  expect(["Cy", "Moe", "Otto"].map((by) => issue(by, unit, "PASS"))).toEqual([
    "NOT_INDEPENDENT",
    "NOT_APPOINTED",
    "ok",
  ]);
});

test("Q-5 a dismissed laboratory can fail earlier goods for 90 days, even after their sale", () => {
  const earlier = ofLot(it.giveLot("Cy", 10));
  it.dismiss("Sue", "Otto");
  expect(issue("Otto", ofLot(it.register(10)), "FAIL")).toBe("NOT_APPOINTED");
  it.ledger.wait(89n * DAY);
  expect([issue("Otto", earlier, "PASS"), issue("Otto", earlier, "FAIL")]).toEqual(["NOT_APPOINTED", "ok"]);
  it.ledger.wait(DAY);
  expect(issue("Otto", earlier, "FAIL")).toBe("NOT_APPOINTED");
});

test("Q-5 a dismissed certifier still blocks the lots of its programme, and can send its own auditor", () => {
  const programme = it.programme();
  const lot = it.register(10, { programme });
  for (const name of ["Cert", "Aud"]) it.dismiss("Sue", name);
  it.ledger.wait(91n * DAY);
  expect(it.code("Aud", it.auditOp(programme, "FAIL"))).toBe("NOT_APPOINTED");
  it.mustSend("Cert", it.assessorOp("appoint", "Aud"), { kind: "lot.block", lot, reason: REASON });
  expect(it.code("Aud", it.auditOp(programme, "FAIL"))).toBe("ok");
});

test("Q-5 the buyer of a lot's remainder can have only its own goods failed", () => {
  const lot = it.register(10);
  const [part] = [it.split(lot, 4, "Sue"), it.split(lot, 4, "Sue")];
  it.mustSend("Cy", it.assessorOp("appoint", "Moe"));
  const bought = it.pass(lot, "Sue", "Cy");
  expect([part, bought].map(ofLot).map((subject) => issue("Moe", subject, "FAIL"))).toEqual([
    "NOT_APPOINTED",
    "ok",
  ]);
});

test("RC-19 a failed certificate marks a lot that was split off earlier, until it is revoked", () => {
  const parent = it.register(10);
  const lot = it.split(parent, 4, "Sue");
  const certificate = it.issue(parent, "FAIL");
  it.spread();
  const { shipment } = despatchLot(it.ledger, lot, "Sue", "Max");
  const accept = () => it.trySend("Max", lotReceiptOp(shipment));
  expect([accept(), revoke(certificate)]).toEqual(["WARNING_UNACKNOWLEDGED", "ok"]);
  it.spread();
  expect(accept()).toBe("ok");
});

test("RC-19 a unit with a failed certificate cannot be accepted without an acknowledgement", () => {
  const id = it.liveUnit();
  it.mustSend("Mia", it.offerOp(id, { to: it.ledger.id("Cy") }));
  expect(issue("Otto", { kind: "unit", id }, "FAIL")).toBe("ok");
  expect(it.trySend("Cy", it.acceptOp(id))).toBe("WARNING_UNACKNOWLEDGED");
});

test("RC-19 revoking a certificate does not withdraw its notice again after a vote", () => {
  const lot = it.register(10);
  const certificate = it.issue(lot, "FAIL");
  const { recall } = must(marksOf(it.view, ofLot(lot))[0], "a mark");
  enact(it.ledger, { kind: "recall.withdraw", recall });
  const { events } = it.mustSend("Otto", { kind: "certificate.revoke", certificate, reason: REASON });
  expect(events.map(({ kind }) => kind)).toEqual(["certificate.revoked"]);
});

test("Q-5 a customer that has merged and resold goods cannot have them failed", () => {
  const lots = [it.giveLot("Cy", 5), it.giveLot("Cy", 5)];
  const receipt = it.mustSend("Cy", { kind: "lot.merge", lots, digest: REASON });
  const resold = it.pass(idIn(receipt, "lot.merged", "lot", "lot"), "Cy", "Max");
  it.mustSend("Cy", it.assessorOp("appoint", "Moe"));
  expect(issue("Moe", ofLot(resold), "FAIL")).toBe("NOT_APPOINTED");
});
