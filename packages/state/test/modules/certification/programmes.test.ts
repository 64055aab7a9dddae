import { DAY, must } from "@touchmark/core";
import { describe, expect, test } from "vitest";
import { codeOf } from "../../support/ledger.ts";
import { digestOf } from "../../support/parties.ts";
import {
  CertificationWorld,
  nanos,
  participantOf,
  plantParticipant,
  plantRole,
  plantSameLegalEntity,
  quantity,
  REASON,
  YEAR,
} from "./world.ts";

const SECOND = 1_000_000_000n;

function certifyOp(
  programme: ReturnType<CertificationWorld["apply"]>,
  audit: ReturnType<CertificationWorld["audit"]>,
) {
  return { kind: "programme.certify", programme, audit } as const;
}

function amendOp(
  programme: ReturnType<CertificationWorld["apply"]>,
  capacity: number,
  audit?: ReturnType<CertificationWorld["audit"]>,
) {
  return { kind: "programme.amend", programme, capacity: quantity(capacity), audit } as const;
}

describe("applying", () => {
  test("Q-3 the period must last at most programmeMax, start within programmeMax and end in the future", () => {
    const world = new CertificationWorld();
    const now = world.after(SECOND);
    const applied = (from: bigint, to: bigint) => {
      const code = world.code("Sue", world.applyOp({ from: nanos(from), to: nanos(to) }));
      return code;
    };
    expect(applied(now, now)).toBe("DEADLINE_OUT_OF_BOUNDS");
    expect(applied(now + 5n, now)).toBe("DEADLINE_OUT_OF_BOUNDS");
    expect(applied(now, now + 2n * YEAR + 1n)).toBe("DEADLINE_OUT_OF_BOUNDS");
    expect(applied(now + 3n * YEAR, now + 4n * YEAR)).toBe("DEADLINE_OUT_OF_BOUNDS");
    expect(applied(now - YEAR, now)).toBe("DEADLINE_PASSED");
    expect(applied(0xffff_ffff_ffff_fff0n, 0xffff_ffff_ffff_ffffn)).toBe("DEADLINE_OUT_OF_BOUNDS");
    expect(applied(now, now + 2n * YEAR)).toBe("ok");
  });

  test("Q-3 an application needs a verified producer, a positive capacity and a current standard", () => {
    const world = new CertificationWorld();
    expect(world.code("Sue", world.applyOp({ capacity: 0 }))).toBe("QUANTITY_ZERO");
    plantParticipant(world.ledger, "Moe", () => ({ status: "UNVERIFIED" }));
    expect(world.code("Moe", world.applyOp())).toBe("NOT_VERIFIED");
    const old = world.publish("old");
    const content = { version: 2026, digest: digestOf("text"), auditMaxAge: DAY };
    expect(world.code("Std", { kind: "standard.supersede", standard: old, ...content })).toBe("ok");
    expect(world.code("Sue", world.applyOp({ standard: old }))).toBe("STANDARD_NOT_CURRENT");
  });

  test.each([undefined, 0])("Q-3 an application lapses after lapsesAt (timers per block: %s)", (max) => {
    const world = new CertificationWorld(max === undefined ? {} : { blockTimersMax: max });
    const early = world.apply();
    const late = world.apply();
    const [first, second] = [world.audit(early), world.audit(late)];
    const { lapsesAt } = world.programmeRecord(early);
    expect(lapsesAt).toBeGreaterThan(world.ledger.now);
    world.ledger.wait(lapsesAt - world.ledger.now - DAY);
    const again = world.audit(early);
    expect(first).not.toEqual(again);
    expect(world.codeAt(lapsesAt, "Cert", certifyOp(early, again))).toBe("ok");
    const lateLapsesAt = world.programmeRecord(late).lapsesAt;
    expect(world.codeAt(nanos(lateLapsesAt + 1n), "Cert", certifyOp(late, second))).toBe("WRONG_STATUS");
    expect(world.code("Aud", world.auditOp(late))).toBe("WRONG_STATUS");
    expect(world.programmeRecord(late).status).toBe(max === 0 ? "APPLIED" : "LAPSED");
    if (max === undefined) expect(participantOf(world.ledger, "Sue")?.openObjects).toBe(1);
    world.expectInvariants();
  });
});

describe("certifying", () => {
  test("Q-3 certification needs a passed audit of this programme by an accredited auditor", () => {
    const world = new CertificationWorld();
    const [programme, other] = [world.apply(), world.apply()];
    expect(world.code("Mia", world.auditOp(programme))).toBe("NOT_ACCREDITED");
    const elsewhere = world.audit(other);
    const failed = world.audit(programme, "Ivo", "FAIL");
    expect(world.code("Cert", certifyOp(programme, elsewhere))).toBe("AUDIT_PROGRAMME_MISMATCH");
    expect(world.code("Cert", certifyOp(programme, failed))).toBe("AUDIT_FAILED");
    const audit = world.audit(programme);
    expect(world.code("Mia", certifyOp(programme, audit))).toBe("NOT_ACCREDITED");
    expect(world.code("Otto", certifyOp(programme, audit))).toBe("NOT_ACCREDITED");
    expect(world.code("Cert", certifyOp(programme, audit))).toBe("ok");
    expect(world.code("Cert2", certifyOp(programme, audit))).toBe("WRONG_STATUS");
    expect(world.programmeRecord(programme)).toMatchObject({ status: "ACTIVE", audit, used: 0 });
    world.expectInvariants();
  });

  test("Q-3 a failed audit invalidates earlier passes by any auditor", () => {
    const world = new CertificationWorld();
    const programme = world.apply();
    const passed = world.audit(programme, "Aud");
    world.audit(programme, "Ivo", "FAIL");
    expect(world.code("Cert", certifyOp(programme, passed))).toBe("AUDIT_FAILED");
    expect(world.code("Cert", certifyOp(programme, world.audit(programme, "Aud")))).toBe("ok");
  });

  test("Q-3 a pass with the same timestamp as a failure does not count", () => {
    const world = new CertificationWorld();
    const programme = world.apply();
    const time = world.after(SECOND);
    const { receipts } = world.ledger.block([
      { by: "Ivo", ops: [world.auditOp(programme, "FAIL")], time },
      { by: "Aud", ops: [world.auditOp(programme)], time },
    ]);
    const event = must(receipts[1]?.events[0], "the passed audit's event");
    const op = { ...certifyOp(programme, world.audit(world.apply())), audit: event["audit"] };
    expect(world.ledger.sendAny({ by: "Cert", ops: [op] }).refusal?.code).toBe("AUDIT_FAILED");
  });

  test("Q-3 an audit can be used until it is exactly auditMaxAge old", () => {
    const world = new CertificationWorld();
    const { ledger } = world;
    const standard = world.publish("daily", DAY);
    const grant = { kind: "accreditation.grant", standard, until: world.after(YEAR) } as const;
    const offices = [
      { ...grant, holder: ledger.id("Aud"), office: "auditor" },
      { ...grant, holder: ledger.id("Cert"), office: "certifier" },
    ] as const;
    expect(world.code("Std", ...offices)).toBe("ok");
    const [first, second] = [world.apply({ standard }), world.apply({ standard })];
    const early = world.audit(first);
    const due = nanos(ledger.now + DAY);
    expect(world.codeAt(nanos(due + 1n), "Cert", certifyOp(first, early))).toBe("AUDIT_TOO_OLD");
    const late = world.audit(second);
    expect(world.codeAt(nanos(ledger.now + DAY), "Cert", certifyOp(second, late))).toBe("ok");
  });

  test("Q-3 certifier, auditor and producer must be pairwise independent at certification time", () => {
    const pairs = [
      ["Cert", "Sue"],
      ["Cert", "Aud"],
      ["Aud", "Sue"],
    ] as const;
    for (const [name, other] of pairs) {
      const world = new CertificationWorld();
      const programme = world.apply();
      const audit = world.audit(programme);
      plantSameLegalEntity(world.ledger, name, other);
      expect(world.code("Cert", certifyOp(programme, audit))).toBe("NOT_INDEPENDENT");
    }
  });

  test("Q-3 an auditor cannot audit an affiliate", () => {
    const world = new CertificationWorld();
    const programme = world.apply();
    const auditor = world.ledger.id("Aud");
    plantParticipant(world.ledger, "Sue", () => ({ affiliates: [auditor] }));
    expect(world.code("Aud", world.auditOp(programme))).toBe("NOT_INDEPENDENT");
  });

  test("Q-3 an auditor that is a delegate of the certifier or producer is not independent", () => {
    for (const party of ["Cert", "Sue"]) {
      const world = new CertificationWorld();
      const programme = world.apply();
      const audit = world.audit(programme);
      world.delegate(party, "Aud", [222]);
      expect(world.code("Cert", certifyOp(programme, audit))).toBe("NOT_INDEPENDENT");
      // The same applies if the delegate sends the operation.
      const sent = { by: "Aud", for: world.ledger.id(party), ops: [certifyOp(programme, audit)] };
      expect(codeOf(world.ledger.sendAny(sent))).toBe(
        party === "Cert" ? "NOT_INDEPENDENT" : "NOT_ACCREDITED",
      );
    }
  });

  test("Q-3 certification is refused if the auditor or producer was suspended after the audit", () => {
    const world = new CertificationWorld();
    const programme = world.apply();
    const audit = world.audit(programme);
    const accreditation = must(world.accreditations["Aud"], "Aud");
    expect(world.code("Std", { kind: "accreditation.suspend", accreditation, reason: REASON })).toBe("ok");
    expect(world.code("Cert", certifyOp(programme, audit))).toBe("NOT_ACCREDITED");
    expect(world.code("Std", { kind: "accreditation.reinstate", accreditation })).toBe("ok");
    plantParticipant(world.ledger, "Sue", () => ({ status: "SUSPENDED" }));
    expect(world.code("Cert", certifyOp(programme, audit))).toBe("NOT_VERIFIED");
  });

  test("Q-1 withdrawing a standard blocks new certifications but not existing programmes", () => {
    const world = new CertificationWorld();
    const running = world.programme();
    const programme = world.apply();
    const audit = world.audit(programme);
    expect(world.code("Std", { kind: "standard.withdraw", standard: world.standard })).toBe("ok");
    expect(world.code("Cert", certifyOp(programme, audit))).toBe("STANDARD_NOT_CURRENT");
    expect(world.code("Sue", world.registerOp(100, { programme: running }))).toBe("ok");
    const more = world.audit(running);
    expect(world.code("Cert", amendOp(running, 2_000, more))).toBe("ok");
  });
});

describe("amending", () => {
  test("Q-3 a capacity increase needs an audit recorded after the last decision", () => {
    const world = new CertificationWorld();
    const programme = world.apply();
    const [spare, used] = [world.audit(programme, "Ivo"), world.audit(programme)];
    expect(world.code("Cert", certifyOp(programme, used))).toBe("ok");
    expect(world.code("Cert", amendOp(programme, 1_001))).toBe("AUDIT_MISSING");
    expect(world.code("Cert", amendOp(programme, 1_001, used))).toBe("AUDIT_NOT_NEW");
    expect(world.code("Cert", amendOp(programme, 1_001, spare))).toBe("AUDIT_NOT_NEW");
    const next = world.audit(programme);
    expect(world.code("Cert", amendOp(programme, 1_001, next))).toBe("ok");
    expect(world.code("Cert", amendOp(programme, 1_002, next))).toBe("AUDIT_NOT_NEW");
    world.expectInvariants();
  });

  test("Q-3 a capacity increase has the same audit requirements as certification", () => {
    const world = new CertificationWorld();
    const [programme, other] = [world.programme(), world.programme()];
    const raise = (audit: ReturnType<CertificationWorld["audit"]>) =>
      world.code("Cert", amendOp(programme, 2_000, audit));
    expect(raise(world.audit(other))).toBe("AUDIT_PROGRAMME_MISMATCH");
    const passed = world.audit(programme);
    expect(raise(world.audit(programme, "Ivo", "FAIL"))).toBe("AUDIT_FAILED");
    expect(raise(passed)).toBe("AUDIT_FAILED");
    const old = world.audit(programme);
    world.ledger.wait(180n * DAY);
    expect(raise(old)).toBe("AUDIT_TOO_OLD");
    expect(raise(world.audit(programme))).toBe("ok");
    world.expectInvariants();
  });

  test("Q-3 capacity cannot go below the amount used, and is enforced up to the largest safe integer", () => {
    const world = new CertificationWorld();
    const programme = world.programme();
    world.register(400, { programme });
    expect(world.code("Cert", amendOp(programme, 399))).toBe("CAPACITY_BELOW_USED");
    expect(world.code("Cert", amendOp(programme, 400))).toBe("ok");
    expect(world.code("Sue", world.registerOp(1, { programme }))).toBe("CAPACITY_EXCEEDED");
    const max = Number.MAX_SAFE_INTEGER;
    expect(world.code("Cert", amendOp(programme, max, world.audit(programme)))).toBe("ok");
    expect(world.code("Sue", world.registerOp(max, { programme }))).toBe("CAPACITY_EXCEEDED");
    expect(world.code("Sue", world.registerOp(max - 400, { programme }))).toBe("ok");
    expect(world.programmeRecord(programme).used).toBe(max);
    world.expectInvariants();
  });

  test("Q-3 only the accredited certifier or an independent standards body can raise capacity", () => {
    const world = new CertificationWorld();
    const programme = world.programme();
    const audit = world.audit(programme);
    expect(world.code("Cert2", amendOp(programme, 5, audit))).toBe("NOT_YOURS");
    expect(world.code("Sue", amendOp(programme, 5))).toBe("NOT_YOURS");
    const accreditation = must(world.accreditations["Cert"], "Cert");
    expect(world.code("Std", { kind: "accreditation.revoke", accreditation, reason: REASON })).toBe("ok");
    expect(world.code("Cert", amendOp(programme, 2_000, audit))).toBe("NOT_ACCREDITED");
    expect(world.code("Cert", amendOp(programme, 900))).toBe("NOT_ACCREDITED");
    expect(world.code("Std", amendOp(programme, 2_000, audit))).toBe("ok");
    plantSameLegalEntity(world.ledger, "Std", "Sue");
    expect(world.code("Std", amendOp(programme, 3_000, world.audit(programme)))).toBe("NOT_INDEPENDENT");
  });
});

describe("suspending and revoking", () => {
  const sanctionOps = (programme: ReturnType<CertificationWorld["apply"]>) => ({
    suspend: { kind: "programme.suspend", programme, reason: REASON } as const,
    reinstate: { kind: "programme.reinstate", programme } as const,
    revoke: { kind: "programme.revoke", programme, reason: REASON } as const,
  });

  test("Q-3 no lots can be registered against a suspended programme until it is reinstated", () => {
    const world = new CertificationWorld();
    const programme = world.programme();
    const { suspend, reinstate } = sanctionOps(programme);
    expect(world.code("Cert2", suspend)).toBe("NOT_YOURS");
    expect(world.code("Cert", reinstate)).toBe("WRONG_STATUS");
    expect(world.code("Cert", suspend)).toBe("ok");
    expect(world.code("Cert", suspend)).toBe("WRONG_STATUS");
    expect(world.code("Sue", world.registerOp(1, { programme }))).toBe("WRONG_STATUS");
    expect(world.code("Cert", reinstate)).toBe("ok");
    expect(world.code("Sue", world.registerOp(1, { programme }))).toBe("ok");
    world.expectInvariants();
  });

  test("Q-3 a certifier cannot lift a suspension that the body imposed or took over", () => {
    const world = new CertificationWorld();
    const programme = world.programme();
    const { suspend, reinstate } = sanctionOps(programme);
    expect(world.code("Cert", suspend)).toBe("ok");
    expect(world.code("Std", suspend)).toBe("ok");
    expect(world.code("Std", suspend)).toBe("WRONG_STATUS");
    expect(world.code("Cert", reinstate)).toBe("NOT_YOURS");
    expect(world.code("Std", reinstate)).toBe("ok");
    expect(world.code("Cert", suspend)).toBe("ok");
    expect(world.code("Std", reinstate)).toBe("ok");
    world.expectInvariants();
  });

  test("Q-3 a certifier with a suspended accreditation can suspend a programme but not reinstate it", () => {
    const world = new CertificationWorld();
    const programme = world.programme();
    const accreditation = must(world.accreditations["Cert"], "Cert");
    expect(world.code("Std", { kind: "accreditation.suspend", accreditation, reason: REASON })).toBe("ok");
    const { suspend, reinstate } = sanctionOps(programme);
    expect(world.code("Cert", suspend)).toBe("ok");
    expect(world.code("Cert", reinstate)).toBe("NOT_ACCREDITED");
  });

  test("Q-3 a certifier with a revoked accreditation cannot revoke or amend its programmes", () => {
    const world = new CertificationWorld();
    const programme = world.programme();
    const accreditation = must(world.accreditations["Cert"], "Cert");
    expect(world.code("Std", { kind: "accreditation.revoke", accreditation, reason: REASON })).toBe("ok");
    const { suspend, reinstate, revoke } = sanctionOps(programme);
    expect(world.code("Cert", revoke)).toBe("NOT_ACCREDITED");
    expect(world.code("Cert", amendOp(programme, 5))).toBe("NOT_ACCREDITED");
    // It can still suspend, which the body can undo.
    expect(world.code("Cert", suspend)).toBe("ok");
    expect(world.code("Std", reinstate)).toBe("ok");
  });

  test("Q-3 a certifier can revoke a programme near the end of its period", () => {
    const world = new CertificationWorld();
    const programme = world.programme({ to: world.after(2n * YEAR) });
    world.ledger.wait(2n * YEAR - DAY);
    expect(world.code("Cert", sanctionOps(programme).revoke)).toBe("ok");
  });

  test("Q-3 revocation is final, cancels the timer and frees the producer's open object", () => {
    const world = new CertificationWorld();
    const programme = world.programme();
    const { suspend, reinstate, revoke } = sanctionOps(programme);
    expect(world.code("Sue", revoke)).toBe("NOT_YOURS");
    expect(world.code("Std", suspend)).toBe("ok");
    expect(world.code("Cert", revoke)).toBe("ok");
    for (const op of [suspend, reinstate, revoke]) expect(world.code("Std", op)).toBe("WRONG_STATUS");
    expect(world.code("Cert", amendOp(programme, 5))).toBe("WRONG_STATUS");
    expect(world.code("Sue", world.registerOp(1, { programme }))).toBe("WRONG_STATUS");
    world.ledger.wait(2n * YEAR);
    expect(world.programmeRecord(programme).status).toBe("REVOKED");
    expect(participantOf(world.ledger, "Sue")?.openObjects).toBe(0);
    world.expectInvariants();
  });

  test.each([undefined, 0])(
    "Q-3 a programme is usable through the end of its period (timers per block: %s)",
    (max) => {
      const world = new CertificationWorld(max === undefined ? {} : { blockTimersMax: max });
      const to = world.after(DAY);
      const programme = world.programme({ to });
      expect(world.codeAt(to, "Sue", world.registerOp(1, { programme }))).toBe("ok");
      expect(world.codeAt(nanos(to + 1n), "Sue", world.registerOp(1, { programme }))).toBe("NOT_IN_PERIOD");
      const { suspend, reinstate, revoke } = sanctionOps(programme);
      for (const op of [suspend, reinstate, revoke]) expect(world.code("Cert", op)).toBe("WRONG_STATUS");
      expect(world.programmeRecord(programme).status).toBe(max === 0 ? "ACTIVE" : "ENDED");
      world.expectInvariants();
    },
  );

  test("Q-3 an application cannot be suspended or revoked", () => {
    const world = new CertificationWorld();
    const { suspend, revoke } = sanctionOps(world.apply());
    expect(world.code("Std", suspend)).toBe("WRONG_STATUS");
    expect(world.code("Std", revoke)).toBe("WRONG_STATUS");
    plantRole(world.ledger, "Arb", "standards");
    expect(world.code("Arb", revoke)).toBe("NOT_YOURS");
  });
});
