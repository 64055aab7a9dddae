import { DAY, type Id, must, Nanos, SECOND, toId } from "@touchmark/core";
import { Certified, quantity, REASON, YEAR } from "../modules/certification/certified.ts";
import type { LedgerOptions } from "../support/ledger.ts";
import { digestOf } from "../support/parties.ts";
import { type Case, casesOf, dropRoles, fill, unite, unverify } from "./cases.ts";

const EMPTY = new Uint8Array(20);
const NO_STANDARD = toId("stnd", EMPTY);
const NO_PROGRAMME = toId("prog", EMPTY);
const NO_ACCREDITATION = toId("accr", EMPTY);

const content = { version: 2026, digest: digestOf("text"), auditMaxAge: Nanos.of(DAY) };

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

/** Suspend, reinstate or revoke the accreditation of Cert. */
function decide(world: Certified, what: "suspend" | "reinstate" | "revoke", name = "Cert") {
  const accreditation = must(world.accreditations[name], name);
  if (what === "reinstate") return { kind: "accreditation.reinstate", accreditation } as const;
  return { kind: `accreditation.${what}`, accreditation, reason: REASON } as const;
}

function revokeCertificate(certificate: Id<"cert">) {
  return { kind: "certificate.revoke", certificate, reason: REASON } as const;
}

/** A programme of Sue that waits for its certifier, and what that one would decide. */
function asked(world: Certified) {
  const programme = world.apply();
  return certify(programme, world.audit(programme));
}

function audited(world: Certified) {
  const programme = world.programme();
  return { programme, audit: world.audit(programme) };
}

/** A suspended programme of Sue. */
function stopped(world: Certified, by = "Cert"): Id<"prog"> {
  const programme = world.programme();
  world.ledger.send(by, suspend(programme));
  return programme;
}

function fillLot(world: Certified): Id<"lot"> {
  const lot = world.register(10);
  for (let i = 0; i < 16; i++) world.issue(lot);
  return lot;
}

/** Under a standard whose body has lost its role. */
function unled(world: Certified): Certified["ledger"] {
  dropRoles(world.ledger, "Std");
  return world.ledger;
}

function unverifiedBody(world: Certified): Certified["ledger"] {
  unverify(world.ledger, "Std");
  return world.ledger;
}

const begin = (options: LedgerOptions) => new Certified(options);

const STANDARDS = casesOf(begin, {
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
    ROLE_MISSING: (it) => unled(it).send("Std", supersede(it.standard)),
    NOT_VERIFIED: (it) => unverifiedBody(it).send("Std", supersede(it.standard)),
    WRONG_STATUS: (it) =>
      it.ledger.send("Std", withdraw(it.standard)) && it.code("Std", supersede(it.standard)),
    VERSION_NOT_RISING: (it) => it.ledger.send("Std", supersede(it.standard, 2015)),
  },
  "standard.withdraw": {
    ok: (it) => it.code("Std", withdraw(it.standard)),
    NOT_FOUND: (it) => it.ledger.send("Std", withdraw(NO_STANDARD)),
    NOT_YOURS: (it) => it.ledger.send("Cy", withdraw(it.standard)),
    ROLE_MISSING: (it) => unled(it).send("Std", withdraw(it.standard)),
    NOT_VERIFIED: (it) => unverifiedBody(it).send("Std", withdraw(it.standard)),
    WRONG_STATUS: (it) => it.code("Std", withdraw(it.standard), withdraw(it.standard)),
  },
});

const ACCREDITATIONS = casesOf(begin, {
  "accreditation.grant": {
    ok: (it) => it.code("Std", it.grantOf("Moe", "lab")),
    NOT_FOUND: (it) => it.code("Std", { ...it.grantOf("Moe", "lab"), standard: NO_STANDARD }),
    NOT_YOURS: (it) => it.code("Cy", it.grantOf("Moe", "lab")),
    STANDARD_NOT_CURRENT: (it) => it.code("Std", withdraw(it.standard), it.grantOf("Moe", "lab")),
    NOT_VERIFIED: (it) => [unverify(it.ledger, "Moe"), it.code("Std", it.grantOf("Moe", "lab"))],
    ROLE_MISSING: (it) => it.code("Std", it.grantOf("Moe", "auditor")),
    NOT_INDEPENDENT: (it) => [unite(it.ledger, "Moe", "Std"), it.code("Std", it.grantOf("Moe", "lab"))],
    DUPLICATE: (it) => it.code("Std", it.grantOf("Otto", "lab")),
    DEADLINE_PASSED: (it) => it.code("Std", it.grantOf("Moe", "lab", it.ledger.now)),
    DEADLINE_OUT_OF_BOUNDS: (it) => it.code("Std", it.grantOf("Moe", "lab", it.after(6n * YEAR))),
    TOO_MANY_OPEN: (it) => [fill(it.ledger, "Std"), it.code("Std", it.grantOf("Moe", "lab"))],
  },
  "accreditation.suspend": {
    ok: (it) => it.code("Std", decide(it, "suspend")),
    NOT_FOUND: (it) => it.code("Std", { ...decide(it, "suspend"), accreditation: NO_ACCREDITATION }),
    NOT_YOURS: (it) => it.code("Cy", decide(it, "suspend")),
    ROLE_MISSING: (it) => unled(it).send("Std", decide(it, "suspend")),
    NOT_VERIFIED: (it) => unverifiedBody(it).send("Std", decide(it, "suspend")),
    WRONG_STATUS: (it) => it.code("Std", decide(it, "suspend"), decide(it, "suspend")),
  },
  "accreditation.reinstate": {
    ok: (it) => it.code("Std", decide(it, "suspend"), decide(it, "reinstate")),
    NOT_FOUND: (it) => it.code("Std", { ...decide(it, "reinstate"), accreditation: NO_ACCREDITATION }),
    NOT_YOURS: (it) => it.code("Cy", decide(it, "reinstate")),
    ROLE_MISSING: (it) => unled(it).send("Std", decide(it, "reinstate")),
    NOT_VERIFIED: (it) => unverifiedBody(it).send("Std", decide(it, "reinstate")),
    WRONG_STATUS: (it) => it.code("Std", decide(it, "reinstate")),
  },
  "accreditation.revoke": {
    ok: (it) => it.code("Std", decide(it, "revoke")),
    NOT_FOUND: (it) => it.code("Std", { ...decide(it, "revoke"), accreditation: NO_ACCREDITATION }),
    NOT_YOURS: (it) => it.code("Cy", decide(it, "revoke")),
    ROLE_MISSING: (it) => unled(it).send("Std", decide(it, "revoke")),
    NOT_VERIFIED: (it) => unverifiedBody(it).send("Std", decide(it, "revoke")),
    WRONG_STATUS: (it) => it.code("Std", decide(it, "revoke"), decide(it, "revoke")),
  },
});

const PROGRAMMES = casesOf(begin, {
  "programme.apply": {
    ok: (it) => it.code("Sue", it.applyOf()),
    NOT_FOUND: (it) => it.code("Sue", it.applyOf({ standard: NO_STANDARD })),
    NOT_VERIFIED: (it) => [unverify(it.ledger, "Sue"), it.code("Sue", it.applyOf())],
    STANDARD_NOT_CURRENT: (it) => [it.code("Std", withdraw(it.standard)), it.code("Sue", it.applyOf())],
    QUANTITY_ZERO: (it) => it.code("Sue", it.applyOf({ capacity: 0 })),
    DEADLINE_OUT_OF_BOUNDS: (it) => it.code("Sue", it.applyOf({ to: it.ledger.now })),
    DEADLINE_PASSED: (it) =>
      it.code("Sue", it.applyOf({ from: Nanos.of(it.ledger.now - 5n), to: it.ledger.now })),
    TOO_MANY_OPEN: (it) => [fill(it.ledger, "Sue"), it.code("Sue", it.applyOf())],
  },
  "audit.record": {
    ok: (it) => it.code("Aud", it.auditOf(it.apply())),
    NOT_FOUND: (it) => it.code("Aud", it.auditOf(NO_PROGRAMME)),
    WRONG_STATUS: (it) => {
      const programme = it.programme();
      it.code("Cert", revoke(programme));
      it.code("Aud", it.auditOf(programme));
    },
    NOT_ACCREDITED: (it) => it.code("Cert", it.auditOf(it.apply())),
    NOT_INDEPENDENT: (it) => [unite(it.ledger, "Aud", "Sue"), it.code("Aud", it.auditOf(it.apply()))],
  },
  "programme.certify": {
    ok: (it) => it.code("Cert", asked(it)),
    NOT_FOUND: (it) => it.code("Cert", { ...asked(it), programme: NO_PROGRAMME }),
    WRONG_STATUS: (it) => {
      const op = asked(it);
      it.code("Cert", op, op);
    },
    NOT_ACCREDITED: (it) => it.code("Otto", asked(it)),
    STANDARD_NOT_CURRENT: (it) => {
      const op = asked(it);
      it.code("Std", withdraw(it.standard));
      it.code("Cert", op);
    },
    NOT_VERIFIED: (it) => {
      const op = asked(it);
      unverify(it.ledger, "Sue");
      it.code("Cert", op);
    },
    AUDIT_OF_ANOTHER: (it) => it.code("Cert", { ...asked(it), audit: it.audit(it.apply()) }),
    AUDIT_FAILED: (it) => {
      const op = asked(it);
      it.code("Cert", { ...op, audit: it.audit(op.programme, "Ivo", "FAIL") });
    },
    AUDIT_TOO_OLD: (it) => {
      const standard = it.publish("daily", SECOND);
      for (const [who, office] of [
        ["Cert", "certifier"],
        ["Aud", "auditor"],
      ] as const)
        it.code("Std", { ...it.grantOf(who, office), standard });
      const programme = it.apply({ standard });
      const op = certify(programme, it.audit(programme));
      it.ledger.wait(DAY);
      it.code("Cert", op);
    },
    NOT_INDEPENDENT: (it) => {
      const op = asked(it);
      unite(it.ledger, "Cert", "Sue");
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
      it.code("Std", decide(it, "suspend"));
      it.code("Cert", amend(programme, 2_000, audit));
    },
    AUDIT_OF_ANOTHER: (it) => it.code("Cert", amend(it.programme(), 2_000, it.audit(it.apply()))),
    AUDIT_FAILED: (it) => {
      const programme = it.programme();
      it.code("Cert", amend(programme, 2_000, it.audit(programme, "Ivo", "FAIL")));
    },
    AUDIT_NOT_NEW: (it) => {
      const op = asked(it);
      it.code("Cert", op, amend(op.programme, 2_000, op.audit));
    },
    AUDIT_TOO_OLD: (it) => {
      const { programme, audit } = audited(it);
      it.ledger.wait(181n * DAY);
      it.code("Cert", amend(programme, 2_000, audit));
    },
    NOT_INDEPENDENT: (it) => {
      const { programme, audit } = audited(it);
      unite(it.ledger, "Cert", "Sue");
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
    ok: (it) => it.code("Cert", reinstate(stopped(it))),
    NOT_FOUND: (it) => it.code("Cert", reinstate(NO_PROGRAMME)),
    NOT_YOURS: (it) => it.code("Cert", reinstate(stopped(it, "Std"))),
    ROLE_MISSING: (it) => [dropRoles(it.ledger, "Std"), it.code("Std", reinstate(stopped(it)))],
    NOT_VERIFIED: (it) => [unverify(it.ledger, "Std"), it.code("Std", reinstate(stopped(it)))],
    WRONG_STATUS: (it) => it.code("Cert", reinstate(it.programme())),
    NOT_ACCREDITED: (it) => {
      const programme = stopped(it);
      it.code("Std", decide(it, "suspend"));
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
      it.code("Std", decide(it, "revoke"));
      it.code("Cert", revoke(programme));
    },
  },
});

const TIMERS = casesOf(begin, {
  "accreditation.expires": { ok: (it) => it.ledger.wait(4n * YEAR) },
  "programme.lapses": { ok: (it) => [it.apply(), it.ledger.wait(YEAR)] },
  "programme.ends": { ok: (it) => [it.programme(), it.ledger.wait(2n * YEAR)] },
});

const CERTIFICATES = casesOf(begin, {
  "certificate.issue": {
    ok: (it) => it.code("Otto", it.certificateOf(it.register(1))),
    NOT_FOUND: (it) => it.code("Otto", { ...it.certificateOf(it.register(1)), standard: NO_STANDARD }),
    STANDARD_NOT_CURRENT: (it) => [
      it.code("Std", withdraw(it.standard)),
      it.code("Otto", it.certificateOf(it.register(1))),
    ],
    NOT_ACCREDITED: (it) => it.code("Aud", it.certificateOf(it.register(1))),
    NOT_INDEPENDENT: (it) => [
      unite(it.ledger, "Otto", "Sue"),
      it.code("Otto", it.certificateOf(it.register(1))),
    ],
    DUPLICATE: (it) => {
      const op = it.certificateOf(it.register(1));
      it.code("Otto", { ...op, values: [...op.values, ...op.values] });
    },
    DEADLINE_PASSED: (it) => it.code("Otto", it.certificateOf(it.register(1), "PASS", it.ledger.now)),
    WRONG_STATUS: (it) => {
      const lot = it.register(1);
      it.code("Sue", { kind: "lot.withdraw", lot });
      it.code("Otto", it.certificateOf(lot));
    },
    LIST_FULL: (it) => it.code("Otto", it.certificateOf(fillLot(it))),
  },
  "certificate.revoke": {
    ok: (it) => it.code("Otto", revokeCertificate(it.issue(it.register(1)))),
    NOT_FOUND: (it) => it.code("Otto", revokeCertificate(toId("cert", EMPTY))),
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
