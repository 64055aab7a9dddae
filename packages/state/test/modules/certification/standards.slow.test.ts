import { DAY, Duration, HOUR, must } from "@touchmark/core";
import { expect, test } from "vitest";
import { accreditationOf } from "../../../src/modules/certification/offices.ts";
import { certificateStatus } from "../../../src/modules/certification/standing.ts";
import { accreditations, standardCodes, standards } from "../../../src/records/certification.ts";
import { eventsOf } from "../../support/ledger.ts";
import { digestOf } from "../../support/parties.ts";
import {
  CertificationWorld,
  idIn,
  nanos,
  plantParticipant,
  plantRole,
  plantSameLegalEntity,
  REASON,
  YEAR,
} from "./world.ts";

const content = { digest: digestOf("text"), auditMaxAge: DAY };

test("Q-1 only a standards body can publish, and a code belongs to its first publisher", () => {
  const world = new CertificationWorld();
  const publish = { kind: "standard.publish", code: "ISO 9001", version: 3_000, ...content } as const;
  expect(world.code("Mia", publish)).toBe("ROLE_MISSING");
  plantRole(world.ledger, "Arb", "standards");
  expect(world.code("Arb", publish)).toBe("DUPLICATE");
  expect(world.code("Arb", { ...publish, code: "ISO 9002" })).toBe("ok");
  world.expectInvariants();
});

test("Q-1 a standard whose audits expire at once is refused", () => {
  const world = new CertificationWorld();
  const fields = { ...content, version: 3_000, auditMaxAge: Duration.of(0n) };
  const { standard } = world;
  expect(world.code("Std", { kind: "standard.publish", code: "X", ...fields })).toBe(
    "DEADLINE_OUT_OF_BOUNDS",
  );
  expect(world.code("Std", { kind: "standard.supersede", standard, ...fields })).toBe(
    "DEADLINE_OUT_OF_BOUNDS",
  );
});

test("Q-1 superseding needs a higher version, which becomes the code's only current one", () => {
  const world = new CertificationWorld();
  const { standard } = world;
  const supersede = { kind: "standard.supersede", standard, version: 2015, ...content } as const;
  expect(world.code("Arb", supersede)).toBe("NOT_YOURS");
  expect(world.code("Std", supersede)).toBe("VERSION_NOT_HIGHER");
  const receipt = world.ledger.send("Std", { ...supersede, version: 2026 });
  const newer = idIn(receipt, "standard.superseded", "stnd", "by");
  expect(world.view.get(standards, standard)?.status).toBe("SUPERSEDED");
  expect(world.view.get(standards, newer)).toMatchObject({
    status: "CURRENT",
    code: "ISO 9001",
    version: 2026,
  });
  expect(world.view.get(standardCodes, "ISO 9001")).toEqual(newer);
  expect(world.code("Std", { ...supersede, version: 2027 })).toBe("WRONG_STATUS");
  world.expectInvariants();
});

test("Q-1 withdrawal is final, and the code cannot be published again", () => {
  const world = new CertificationWorld();
  const { standard } = world;
  const withdraw = { kind: "standard.withdraw", standard } as const;
  expect(world.code("Cert", withdraw)).toBe("NOT_YOURS");
  expect(world.code("Std", withdraw)).toBe("ok");
  expect(world.code("Std", withdraw)).toBe("WRONG_STATUS");
  const supersede = { kind: "standard.supersede", standard, version: 2026, ...content } as const;
  expect(world.code("Std", supersede)).toBe("WRONG_STATUS");
  const publish = { kind: "standard.publish", code: "ISO 9001", version: 2026, ...content } as const;
  expect(world.code("Std", publish)).toBe("DUPLICATE");
  world.expectInvariants();
});

test("Q-1 a body that lost its role cannot manage its standards", () => {
  const world = new CertificationWorld();
  plantParticipant(world.ledger, "Std", () => ({ roles: [] }));
  expect(world.code("Std", { kind: "standard.withdraw", standard: world.standard })).toBe("ROLE_MISSING");
});

test("Q-2 an accreditation's holder must be verified, have the role and be independent of the body", () => {
  const world = new CertificationWorld();
  expect(world.code("Mia", world.grantOp("Max", "lab"))).toBe("NOT_YOURS");
  expect(world.code("Std", world.grantOp("Mia", "certifier"))).toBe("ROLE_MISSING");
  expect(world.code("Std", world.grantOp("Mia", "auditor"))).toBe("ROLE_MISSING");
  expect(world.code("Std", world.grantOp("Std", "lab"))).toBe("NOT_INDEPENDENT");
  plantSameLegalEntity(world.ledger, "Max", "Std");
  expect(world.code("Std", world.grantOp("Max", "lab"))).toBe("NOT_INDEPENDENT");
  plantParticipant(world.ledger, "Moe", () => ({ status: "UNVERIFIED" }));
  expect(world.code("Std", world.grantOp("Moe", "lab"))).toBe("NOT_VERIFIED");
  expect(world.code("Std", { kind: "standard.withdraw", standard: world.standard })).toBe("ok");
  expect(world.code("Std", world.grantOp("Mia", "lab"))).toBe("STANDARD_NOT_CURRENT");
});

test("Q-2 an accreditation must expire in the future and within accreditationMax", () => {
  const world = new CertificationWorld();
  const next = world.after(1_000_000_000n);
  expect(world.code("Std", world.grantOp("Mia", "lab", next))).toBe("DEADLINE_PASSED");
  const time = world.after(1_000_000_000n);
  const max = nanos(time + 5n * YEAR);
  expect(world.codeAt(time, "Std", world.grantOp("Mia", "lab", nanos(max + 1n)))).toBe(
    "DEADLINE_OUT_OF_BOUNDS",
  );
  expect(world.codeAt(nanos(time + 1n), "Std", world.grantOp("Mia", "lab", nanos(max + 1n)))).toBe("ok");
});

test("Q-2 an accreditation cannot be granted again while active or suspended, but can after revocation", () => {
  const world = new CertificationWorld();
  expect(world.code("Std", world.grantOp("Otto", "lab"))).toBe("DUPLICATE");
  const accreditation = must(world.accreditations["Otto"], "Otto");
  expect(world.code("Std", { kind: "accreditation.suspend", accreditation, reason: REASON })).toBe("ok");
  expect(world.code("Std", world.grantOp("Otto", "lab"))).toBe("DUPLICATE");
  expect(world.code("Std", { kind: "accreditation.revoke", accreditation, reason: REASON })).toBe("ok");
  const again = world.accredit("Otto", "lab");
  const key = { standard: world.standard, holder: world.ledger.id("Otto"), office: "lab" } as const;
  expect(accreditationOf(world.view, key, world.ledger.now)).toEqual(again);
  world.expectInvariants();
});

test("Q-2 only the body can suspend, reinstate and revoke, each from the right status", () => {
  const world = new CertificationWorld();
  const accreditation = must(world.accreditations["Otto"], "Otto");
  const suspend = { kind: "accreditation.suspend", accreditation, reason: REASON } as const;
  const reinstate = { kind: "accreditation.reinstate", accreditation } as const;
  const revoke = { kind: "accreditation.revoke", accreditation, reason: REASON } as const;
  for (const op of [suspend, reinstate, revoke]) expect(world.code("Otto", op)).toBe("NOT_YOURS");
  expect(world.code("Std", reinstate)).toBe("WRONG_STATUS");
  expect(world.code("Std", suspend)).toBe("ok");
  expect(world.code("Std", suspend)).toBe("WRONG_STATUS");
  expect(world.code("Std", reinstate)).toBe("ok");
  expect(world.code("Std", revoke)).toBe("ok");
  for (const op of [suspend, reinstate, revoke]) expect(world.code("Std", op)).toBe("WRONG_STATUS");
  // Revocation cancelled this accreditation's timer. The others expire.
  world.ledger.wait(4n * YEAR);
  const statuses = Object.values(world.accreditations).map(
    (id) => world.view.get(accreditations, id)?.status,
  );
  expect(statuses).toEqual(["EXPIRED", "EXPIRED", "EXPIRED", "EXPIRED", "REVOKED"]);
  world.expectInvariants();
});

/**
 * Accredits Mia as a laboratory for a day and moves past the expiry. With `blockTimersMax` 0 the timer does
 * not run.
 */
function withExpiredAccreditation(blockTimersMax: number | undefined, suspended: boolean) {
  const world = new CertificationWorld(blockTimersMax === undefined ? {} : { blockTimersMax });
  const until = world.after(DAY);
  const accreditation = world.accredit("Mia", "lab", until);
  expect(world.code("Sue", world.assessorOp("appoint", "Mia"))).toBe("ok");
  const lot = world.register(10);
  const certificate = world.issue(lot, "PASS", "Mia");
  if (suspended)
    expect(world.code("Std", { kind: "accreditation.suspend", accreditation, reason: REASON })).toBe("ok");
  const ops = world.certificateOp(lot);
  const atEnd = world.codeAt(until, "Mia", ops);
  const after = world.codeAt(nanos(until + 1n), "Mia", ops);
  return { world, accreditation, certificate, atEnd, after };
}

test.each([undefined, 0])(
  "Q-2 an accreditation is valid through its expiry time (timers per block: %s)",
  (max) => {
    const { world, accreditation, certificate, atEnd, after } = withExpiredAccreditation(max, false);
    expect([atEnd, after]).toEqual(["ok", "NOT_ACCREDITED"]);
    // Certificates issued before the expiry stay valid.
    expect(certificateStatus(world.view, certificate, world.ledger.now)).toBe("VALID");
    expect(world.code("Std", { kind: "accreditation.suspend", accreditation, reason: REASON })).toBe(
      "WRONG_STATUS",
    );
    expect(world.view.get(accreditations, accreditation)?.status).toBe(max === 0 ? "ACTIVE" : "EXPIRED");
    expect(world.code("Std", world.grantOp("Mia", "lab"))).toBe("ok");
    world.expectInvariants();
  },
);

test.each([undefined, 0])("Q-2 expiry does not clear a suspension (timers per block: %s)", (max) => {
  const { world, accreditation, certificate, atEnd } = withExpiredAccreditation(max, true);
  expect(atEnd).toBe("NOT_ACCREDITED");
  expect(certificateStatus(world.view, certificate, world.ledger.now)).toBe("FLAGGED");
  // The body can still lift the suspension, but the accreditation stays expired.
  const reinstate = { kind: "accreditation.reinstate", accreditation } as const;
  expect(world.code("Std", reinstate)).toBe("ok");
  expect(world.code("Std", reinstate)).toBe("WRONG_STATUS");
  expect(certificateStatus(world.view, certificate, world.ledger.now)).toBe("VALID");
  expect(world.code("Mia", world.certificateOp(world.register(1)))).toBe("NOT_ACCREDITED");
});

test.each([undefined, 0])(
  "Q-2 an expired accreditation can still be revoked (timers per block: %s)",
  (max) => {
    const { world, accreditation, certificate } = withExpiredAccreditation(max, false);
    expect(world.code("Std", { kind: "accreditation.revoke", accreditation, reason: REASON })).toBe("ok");
    expect(certificateStatus(world.view, certificate, world.ledger.now)).toBe("FLAGGED");
    world.expectInvariants();
  },
);

test("L-11, Q-2 a new grant expires the old accreditation if its timer was deferred", () => {
  const world = new CertificationWorld({ blockTimersMax: 1 });
  const until = world.after(DAY);
  const both = ["Mia", "Max"].map((name) => world.accredit(name, "lab", until));
  const ops = ["Mia", "Max"].map((name) => world.grantOp(name, "lab", nanos(until + DAY)));
  const receipt = world.ledger.sendAny({ by: "Std", ops, time: nanos(until + 1n) });
  expect(eventsOf(receipt).filter((it) => it === "accreditation.expired")).toHaveLength(1);
  world.ledger.wait(HOUR);
  world.ledger.wait(HOUR);
  expect(both.map((id) => world.view.get(accreditations, id)?.status)).toEqual(["EXPIRED", "EXPIRED"]);
  world.expectInvariants();
});

test("Q-2 an auditor that lost its role can no longer audit", () => {
  const world = new CertificationWorld();
  const programme = world.apply();
  plantParticipant(world.ledger, "Aud", () => ({ roles: [] }));
  expect(world.code("Aud", world.auditOp(programme))).toBe("NOT_ACCREDITED");
});

test("Q-2 accreditations, programmes and lots count towards openObjectsMax", () => {
  const world = new CertificationWorld();
  plantParticipant(world.ledger, "Std", () => ({ openObjects: 10_000 }));
  expect(world.code("Std", world.grantOp("Mia", "lab"))).toBe("TOO_MANY_OPEN");
  plantParticipant(world.ledger, "Sue", () => ({ openObjects: 10_000 }));
  expect(world.code("Sue", world.applyOp())).toBe("TOO_MANY_OPEN");
  expect(world.code("Sue", world.registerOp(1))).toBe("TOO_MANY_OPEN");
});
