import { DAY, Duration, type Id, must, Nanos, SECOND, toId } from "@touchmark/core";
import { CertificationWorld, quantity, REASON, YEAR } from "../modules/certification/world.ts";
import type { LedgerOptions } from "../support/ledger.ts";
import { digestOf } from "../support/parties.ts";
import { type Case, casesOf, dropRoles, exhaustOpenObjects, mergeLegalEntities, unverify } from "./cases.ts";

const ZERO_ID = new Uint8Array(20);
const NO_STANDARD = toId("stnd", ZERO_ID);
const NO_PROGRAMME = toId("prog", ZERO_ID);
const NO_ACCREDITATION = toId("accr", ZERO_ID);

const content = { version: 2026, digest: digestOf("text"), auditMaxAge: Duration.of(DAY) };

function publish(code: string) {
  return { kind: "standard.publish", code, ...content } as const;
}

function supersede(standard: Id<"stnd">, version = 2026) {
  return { kind: "standard.supersede", standard, ...content, version } as const;
}

function withdraw(standard: Id<"stnd">) {
  return { kind: "standard.withdraw", standard } as const;
}

function certify(programme: Id<"prog">, audit: Id<"audt">) {
  return { kind: "programme.certify", programme, audit } as const;
}

function amend(programme: Id<"prog">, capacity: number, audit?: Id<"audt">) {
  return { kind: "programme.amend", programme, capacity: quantity(capacity), audit } as const;
}

function suspend(programme: Id<"prog">) {
  return { kind: "programme.suspend", programme, reason: REASON } as const;
}

function reinstate(programme: Id<"prog">) {
  return { kind: "programme.reinstate", programme } as const;
}

function revoke(programme: Id<"prog">) {
  return { kind: "programme.revoke", programme, reason: REASON } as const;
}

/** An operation that suspends, reinstates or revokes an accreditation. */
function accreditationOp(
  world: CertificationWorld,
  action: "suspend" | "reinstate" | "revoke",
  name = "Cert",
) {
  const accreditation = must(world.accreditations[name], name);
  if (action === "reinstate") return { kind: "accreditation.reinstate", accreditation } as const;
  return { kind: `accreditation.${action}`, accreditation, reason: REASON } as const;
}

function revokeCertificate(certificate: Id<"cert">) {
  return { kind: "certificate.revoke", certificate, reason: REASON } as const;
}

/** Applies for a programme and has it audited. Returns the operation that certifies it. */
function pendingCertification(world: CertificationWorld) {
  const programme = world.apply();
  return certify(programme, world.audit(programme));
}

function audited(world: CertificationWorld) {
  const programme = world.programme();
  return { programme, audit: world.audit(programme) };
}

/** Creates a programme and suspends it. */
function suspendedProgramme(world: CertificationWorld, by = "Cert"): Id<"prog"> {
  const programme = world.programme();
  world.ledger.send(by, suspend(programme));
  return programme;
}

function fillLot(world: CertificationWorld): Id<"lot"> {
  const lot = world.register(10);
  for (let i = 0; i < 16; i++) world.issue(lot);
  return lot;
}

/** Removes the standards body's role. */
function bodyWithoutRole(world: CertificationWorld): CertificationWorld["ledger"] {
  dropRoles(world.ledger, "Std");
  return world.ledger;
}

function unverifiedBody(world: CertificationWorld): CertificationWorld["ledger"] {
  unverify(world.ledger, "Std");
  return world.ledger;
}

const setup = (options: LedgerOptions) => new CertificationWorld(options);

const STANDARDS = casesOf(setup, {
  "standard.publish": {
    ok: (it) => it.code("Std", publish("DIN 1")),
    ROLE_MISSING: (it) => it.ledger.send("Cy", publish("DIN 1")),
    NOT_VERIFIED: (it) => unverifiedBody(it).send("Std", publish("DIN 1")),
    DUPLICATE: (it) => it.ledger.send("Std", publish("ISO 9001")),
  },
  "standard.supersede": {
    ok: (it) => it.code("Std", supersede(it.standard)),
    NOT_FOUND: (it) => it.ledger.send("Std", supersede(NO_STANDARD)),
    NOT_YOURS: (it) => it.ledger.send("Cy", supersede(it.standard)),
    ROLE_MISSING: (it) => bodyWithoutRole(it).send("Std", supersede(it.standard)),
    NOT_VERIFIED: (it) => unverifiedBody(it).send("Std", supersede(it.standard)),
    WRONG_STATUS: (it) =>
      it.ledger.send("Std", withdraw(it.standard)) && it.code("Std", supersede(it.standard)),
    VERSION_NOT_HIGHER: (it) => it.ledger.send("Std", supersede(it.standard, 2015)),
  },
  "standard.withdraw": {
    ok: (it) => it.code("Std", withdraw(it.standard)),
    NOT_FOUND: (it) => it.ledger.send("Std", withdraw(NO_STANDARD)),
    NOT_YOURS: (it) => it.ledger.send("Cy", withdraw(it.standard)),
    ROLE_MISSING: (it) => bodyWithoutRole(it).send("Std", withdraw(it.standard)),
    NOT_VERIFIED: (it) => unverifiedBody(it).send("Std", withdraw(it.standard)),
    WRONG_STATUS: (it) => it.code("Std", withdraw(it.standard), withdraw(it.standard)),
  },
});

const ACCREDITATIONS = casesOf(setup, {
  "accreditation.grant": {
    ok: (it) => it.code("Std", it.grantOp("Moe", "lab")),
    NOT_FOUND: (it) => it.code("Std", { ...it.grantOp("Moe", "lab"), standard: NO_STANDARD }),
    NOT_YOURS: (it) => it.code("Cy", it.grantOp("Moe", "lab")),
    STANDARD_NOT_CURRENT: (it) => it.code("Std", withdraw(it.standard), it.grantOp("Moe", "lab")),
    NOT_VERIFIED: (it) => [unverify(it.ledger, "Moe"), it.code("Std", it.grantOp("Moe", "lab"))],
    ROLE_MISSING: (it) => it.code("Std", it.grantOp("Moe", "auditor")),
    NOT_INDEPENDENT: (it) => [
      mergeLegalEntities(it.ledger, "Moe", "Std"),
      it.code("Std", it.grantOp("Moe", "lab")),
    ],
    DUPLICATE: (it) => it.code("Std", it.grantOp("Otto", "lab")),
    DEADLINE_PASSED: (it) => it.code("Std", it.grantOp("Moe", "lab", it.ledger.now)),
    DEADLINE_OUT_OF_BOUNDS: (it) => it.code("Std", it.grantOp("Moe", "lab", it.after(6n * YEAR))),
    TOO_MANY_OPEN: (it) => [exhaustOpenObjects(it.ledger, "Std"), it.code("Std", it.grantOp("Moe", "lab"))],
  },
  "accreditation.suspend": {
    ok: (it) => it.code("Std", accreditationOp(it, "suspend")),
    NOT_FOUND: (it) => it.code("Std", { ...accreditationOp(it, "suspend"), accreditation: NO_ACCREDITATION }),
    NOT_YOURS: (it) => it.code("Cy", accreditationOp(it, "suspend")),
    ROLE_MISSING: (it) => bodyWithoutRole(it).send("Std", accreditationOp(it, "suspend")),
    NOT_VERIFIED: (it) => unverifiedBody(it).send("Std", accreditationOp(it, "suspend")),
    WRONG_STATUS: (it) => it.code("Std", accreditationOp(it, "suspend"), accreditationOp(it, "suspend")),
  },
  "accreditation.reinstate": {
    ok: (it) => it.code("Std", accreditationOp(it, "suspend"), accreditationOp(it, "reinstate")),
    NOT_FOUND: (it) =>
      it.code("Std", { ...accreditationOp(it, "reinstate"), accreditation: NO_ACCREDITATION }),
    NOT_YOURS: (it) => it.code("Cy", accreditationOp(it, "reinstate")),
    ROLE_MISSING: (it) => bodyWithoutRole(it).send("Std", accreditationOp(it, "reinstate")),
    NOT_VERIFIED: (it) => unverifiedBody(it).send("Std", accreditationOp(it, "reinstate")),
    WRONG_STATUS: (it) => it.code("Std", accreditationOp(it, "reinstate")),
  },
  "accreditation.revoke": {
    ok: (it) => it.code("Std", accreditationOp(it, "revoke")),
    NOT_FOUND: (it) => it.code("Std", { ...accreditationOp(it, "revoke"), accreditation: NO_ACCREDITATION }),
    NOT_YOURS: (it) => it.code("Cy", accreditationOp(it, "revoke")),
    ROLE_MISSING: (it) => bodyWithoutRole(it).send("Std", accreditationOp(it, "revoke")),
    NOT_VERIFIED: (it) => unverifiedBody(it).send("Std", accreditationOp(it, "revoke")),
    WRONG_STATUS: (it) => it.code("Std", accreditationOp(it, "revoke"), accreditationOp(it, "revoke")),
  },
});

const PROGRAMMES = casesOf(setup, {
  "programme.apply": {
    ok: (it) => it.code("Sue", it.applyOp()),
    NOT_FOUND: (it) => it.code("Sue", it.applyOp({ standard: NO_STANDARD })),
    NOT_VERIFIED: (it) => [unverify(it.ledger, "Sue"), it.code("Sue", it.applyOp())],
    STANDARD_NOT_CURRENT: (it) => [it.code("Std", withdraw(it.standard)), it.code("Sue", it.applyOp())],
    QUANTITY_ZERO: (it) => it.code("Sue", it.applyOp({ capacity: 0 })),
    DEADLINE_OUT_OF_BOUNDS: (it) => it.code("Sue", it.applyOp({ to: it.ledger.now })),
    DEADLINE_PASSED: (it) =>
      it.code("Sue", it.applyOp({ from: Nanos.of(it.ledger.now - 5n), to: it.ledger.now })),
    TOO_MANY_OPEN: (it) => [exhaustOpenObjects(it.ledger, "Sue"), it.code("Sue", it.applyOp())],
  },
  "assessor.appoint": {
    ok: (it) => it.code("Cy", it.assessorOp("appoint", "Otto")),
    SAME_PARTY: (it) => it.code("Otto", it.assessorOp("appoint", "Otto")),
    NOT_VERIFIED: (it) => [unverify(it.ledger, "Otto"), it.code("Cy", it.assessorOp("appoint", "Otto"))],
  },
  "assessor.dismiss": {
    ok: (it) => it.dismiss("Sue", "Otto"),
    WRONG_STATUS: (it) => it.code("Cy", it.assessorOp("dismiss", "Otto")),
  },
  "audit.record": {
    NOT_APPOINTED: (it) => it.code("Aud", it.auditOp(it.apply({}, "Moe"))),
    ok: (it) => it.code("Aud", it.auditOp(it.apply())),
    NOT_FOUND: (it) => it.code("Aud", it.auditOp(NO_PROGRAMME)),
    WRONG_STATUS: (it) => {
      const programme = it.programme();
      it.code("Cert", revoke(programme));
      it.code("Aud", it.auditOp(programme));
    },
    NOT_ACCREDITED: (it) => it.code("Cert", it.auditOp(it.apply())),
    NOT_INDEPENDENT: (it) => [
      mergeLegalEntities(it.ledger, "Aud", "Sue"),
      it.code("Aud", it.auditOp(it.apply())),
    ],
  },
  "programme.certify": {
    NOT_APPOINTED: (it) => [it.dismiss("Sue", "Cert"), it.code("Cert", pendingCertification(it))],
    ok: (it) => it.code("Cert", pendingCertification(it)),
    NOT_FOUND: (it) => it.code("Cert", { ...pendingCertification(it), programme: NO_PROGRAMME }),
    WRONG_STATUS: (it) => {
      const op = pendingCertification(it);
      it.code("Cert", op, op);
    },
    NOT_ACCREDITED: (it) => it.code("Otto", pendingCertification(it)),
    STANDARD_NOT_CURRENT: (it) => {
      const op = pendingCertification(it);
      it.code("Std", withdraw(it.standard));
      it.code("Cert", op);
    },
    NOT_VERIFIED: (it) => {
      const op = pendingCertification(it);
      unverify(it.ledger, "Sue");
      it.code("Cert", op);
    },
    AUDIT_PROGRAMME_MISMATCH: (it) =>
      it.code("Cert", { ...pendingCertification(it), audit: it.audit(it.apply()) }),
    AUDIT_FAILED: (it) => {
      const op = pendingCertification(it);
      it.code("Cert", { ...op, audit: it.audit(op.programme, "Ivo", "FAIL") });
    },
    AUDIT_TOO_OLD: (it) => {
      const standard = it.publish("daily", SECOND);
      for (const [holder, office] of [
        ["Cert", "certifier"],
        ["Aud", "auditor"],
      ] as const)
        it.code("Std", { ...it.grantOp(holder, office), standard });
      const programme = it.apply({ standard });
      const op = certify(programme, it.audit(programme));
      it.ledger.wait(DAY);
      it.code("Cert", op);
    },
    NOT_INDEPENDENT: (it) => {
      const op = pendingCertification(it);
      mergeLegalEntities(it.ledger, "Cert", "Sue");
      it.code("Cert", op);
    },
  },
  "programme.amend": {
    ok: (it) => it.code("Cert", amend(it.programme(), 500)),
    NOT_FOUND: (it) => it.code("Cert", amend(NO_PROGRAMME, 5)),
    NOT_YOURS: (it) => it.code("Cert2", amend(it.programme(), 5)),
    ROLE_MISSING: (it) => [dropRoles(it.ledger, "Std"), it.code("Std", amend(it.programme(), 5))],
    NOT_VERIFIED: (it) => [unverify(it.ledger, "Std"), it.code("Std", amend(it.programme(), 5))],
    WRONG_STATUS: (it) => it.code("Std", amend(it.apply(), 5)),
    CAPACITY_BELOW_USED: (it) => {
      const programme = it.programme();
      it.register(10, { programme });
      it.code("Cert", amend(programme, 9));
    },
    AUDIT_MISSING: (it) => it.code("Cert", amend(it.programme(), 2_000)),
    NOT_ACCREDITED: (it) => {
      const { programme, audit } = audited(it);
      it.code("Std", accreditationOp(it, "suspend"));
      it.code("Cert", amend(programme, 2_000, audit));
    },
    AUDIT_PROGRAMME_MISMATCH: (it) => it.code("Cert", amend(it.programme(), 2_000, it.audit(it.apply()))),
    AUDIT_FAILED: (it) => {
      const programme = it.programme();
      it.code("Cert", amend(programme, 2_000, it.audit(programme, "Ivo", "FAIL")));
    },
    AUDIT_NOT_NEW: (it) => {
      const op = pendingCertification(it);
      it.code("Cert", op, amend(op.programme, 2_000, op.audit));
    },
    AUDIT_TOO_OLD: (it) => {
      const { programme, audit } = audited(it);
      it.ledger.wait(181n * DAY);
      it.code("Cert", amend(programme, 2_000, audit));
    },
    NOT_INDEPENDENT: (it) => {
      const { programme, audit } = audited(it);
      mergeLegalEntities(it.ledger, "Cert", "Sue");
      it.code("Cert", amend(programme, 2_000, audit));
    },
  },
  "programme.suspend": {
    ok: (it) => it.code("Cert", suspend(it.programme())),
    NOT_FOUND: (it) => it.code("Cert", suspend(NO_PROGRAMME)),
    NOT_YOURS: (it) => it.code("Cert2", suspend(it.programme())),
    ROLE_MISSING: (it) => [dropRoles(it.ledger, "Std"), it.code("Std", suspend(it.programme()))],
    NOT_VERIFIED: (it) => [unverify(it.ledger, "Std"), it.code("Std", suspend(it.programme()))],
    WRONG_STATUS: (it) => it.code("Std", suspend(it.apply())),
  },
  "programme.reinstate": {
    ok: (it) => it.code("Cert", reinstate(suspendedProgramme(it))),
    NOT_FOUND: (it) => it.code("Cert", reinstate(NO_PROGRAMME)),
    NOT_YOURS: (it) => it.code("Cert", reinstate(suspendedProgramme(it, "Std"))),
    ROLE_MISSING: (it) => [dropRoles(it.ledger, "Std"), it.code("Std", reinstate(suspendedProgramme(it)))],
    NOT_VERIFIED: (it) => [unverify(it.ledger, "Std"), it.code("Std", reinstate(suspendedProgramme(it)))],
    WRONG_STATUS: (it) => it.code("Cert", reinstate(it.programme())),
    NOT_ACCREDITED: (it) => {
      const programme = suspendedProgramme(it);
      it.code("Std", accreditationOp(it, "suspend"));
      it.code("Cert", reinstate(programme));
    },
  },
  "programme.revoke": {
    ok: (it) => it.code("Cert", revoke(it.programme())),
    NOT_FOUND: (it) => it.code("Cert", revoke(NO_PROGRAMME)),
    NOT_YOURS: (it) => it.code("Cert2", revoke(it.programme())),
    ROLE_MISSING: (it) => [dropRoles(it.ledger, "Std"), it.code("Std", revoke(it.programme()))],
    NOT_VERIFIED: (it) => [unverify(it.ledger, "Std"), it.code("Std", revoke(it.programme()))],
    WRONG_STATUS: (it) => it.code("Std", revoke(it.apply())),
    NOT_ACCREDITED: (it) => {
      const programme = it.programme();
      it.code("Std", accreditationOp(it, "revoke"));
      it.code("Cert", revoke(programme));
    },
  },
});

const TIMERS = casesOf(setup, {
  "accreditation.expires": { ok: (it) => it.ledger.wait(4n * YEAR) },
  "programme.lapses": { ok: (it) => [it.apply(), it.ledger.wait(YEAR)] },
  "programme.ends": { ok: (it) => [it.programme(), it.ledger.wait(2n * YEAR)] },
});

const CERTIFICATES = casesOf(setup, {
  "certificate.issue": {
    NOT_APPOINTED: (it) => [it.dismiss("Sue", "Otto"), it.code("Otto", it.certificateOp(it.register(1)))],
    ok: (it) => it.code("Otto", it.certificateOp(it.register(1))),
    NOT_FOUND: (it) => it.code("Otto", { ...it.certificateOp(it.register(1)), standard: NO_STANDARD }),
    STANDARD_NOT_CURRENT: (it) => [
      it.code("Std", withdraw(it.standard)),
      it.code("Otto", it.certificateOp(it.register(1))),
    ],
    NOT_ACCREDITED: (it) => it.code("Aud", it.certificateOp(it.register(1))),
    NOT_INDEPENDENT: (it) => [
      mergeLegalEntities(it.ledger, "Otto", "Sue"),
      it.code("Otto", it.certificateOp(it.register(1))),
    ],
    DUPLICATE: (it) => {
      const op = it.certificateOp(it.register(1));
      it.code("Otto", { ...op, values: [...op.values, ...op.values] });
    },
    DEADLINE_PASSED: (it) => it.code("Otto", it.certificateOp(it.register(1), "PASS", it.ledger.now)),
    WRONG_STATUS: (it) => {
      const lot = it.register(1);
      it.code("Sue", { kind: "lot.withdraw", lot });
      it.code("Otto", it.certificateOp(lot));
    },
    LIST_FULL: (it) => it.code("Otto", it.certificateOp(fillLot(it))),
  },
  "certificate.revoke": {
    ok: (it) => it.code("Otto", revokeCertificate(it.issue(it.register(1)))),
    NOT_FOUND: (it) => it.code("Otto", revokeCertificate(toId("cert", ZERO_ID))),
    NOT_YOURS: (it) => it.code("Cert", revokeCertificate(it.issue(it.register(1)))),
    ROLE_MISSING: (it) => [
      dropRoles(it.ledger, "Std"),
      it.code("Std", revokeCertificate(it.issue(it.register(1)))),
    ],
    NOT_VERIFIED: (it) => [
      unverify(it.ledger, "Std"),
      it.code("Std", revokeCertificate(it.issue(it.register(1)))),
    ],
    WRONG_STATUS: (it) => {
      const op = revokeCertificate(it.issue(it.register(1)));
      it.code("Otto", op, op);
    },
  },
});

export const CERTIFICATION: readonly Case[] = [
  ...STANDARDS,
  ...ACCREDITATIONS,
  ...PROGRAMMES,
  ...CERTIFICATES,
  ...TIMERS,
];
