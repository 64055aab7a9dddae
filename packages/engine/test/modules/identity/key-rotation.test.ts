import { DAY, Duration, HOUR, Nanos, SECOND } from "@touchmark/core";
import { expect, test } from "vitest";
import { TestChain } from "../../support/chain.ts";
import { amount, fundedLedger } from "../../support/money.ts";
import { keyOf } from "../../support/parties.ts";
import { Company } from "./staff-world.ts";
import {
  code,
  codeAt,
  expectInvariants,
  lastEvents,
  later,
  newKey,
  participantOf,
  proofOf,
  recoveryKey,
  registrationWithRecovery,
  rotation,
  sendOk,
  sessionGrant,
} from "./world.ts";

const OBJECTION_PERIOD = 72n * HOUR;
const objectTo = (to: "recovery" | "recoveryKey") => ({ kind: "participant.object", to }) as const;

/** A ledger in which Mia has an active recovery key. */
function withRecoveryKey(): TestChain {
  const ledger = fundedLedger({ Mia: 1_000 });
  sendOk(ledger, "Mia", recoveryKey(ledger, ledger.id("Mia"), "recovery key"));
  ledger.wait(72n * HOUR);
  return ledger;
}

test("I-6 after a rotation the new key acts, and the previous key can only object until its deadline", () => {
  const ledger = fundedLedger({ Mia: 1_000 });
  const mia = ledger.id("Mia");
  const until = later(ledger, OBJECTION_PERIOD + SECOND);
  sendOk(ledger, "Mia", rotation(ledger, mia, "second"));
  const pay = { kind: "pay.transfer", to: ledger.id("Cy"), currency: "EUR", amount: amount(1) } as const;
  expect([code(ledger, "Mia", pay), code(ledger, "second", pay)]).toEqual(["NOT_PERMITTED", "ok"]);
  expect(code(ledger, "Mia", rotation(ledger, mia, "third"))).toBe("NOT_PERMITTED");
  expectInvariants(ledger);
  expect(codeAt(ledger, "Mia", until, objectTo("recoveryKey"))).toBe("WRONG_STATUS");
  expect(codeAt(ledger, "Mia", Nanos.of(until + 1n), objectTo("recoveryKey"))).toBe("UNKNOWN_SENDER");
  expect(participantOf(ledger, mia)).toMatchObject({ previousKey: undefined, previousKeyUntil: undefined });
  expectInvariants(ledger);
});

test("I-6 attack: a new business takes its account back from a thief that replaced its key", () => {
  const ledger = new TestChain();
  sendOk(ledger, "Reg", registrationWithRecovery(ledger, "Nia", "safe"));
  const nia = ledger.id("Nia");
  const close = { kind: "participant.close" } as const;
  sendOk(ledger, "Nia", rotation(ledger, nia, "thief"));
  sendOk(ledger, "thief", recoveryKey(ledger, nia, "thief's safe"));
  expect(code(ledger, "thief", close)).toBe("NOT_PERMITTED");
  sendOk(ledger, "Reg", { kind: "participant.suspend", participant: nia });
  expect(code(ledger, "safe", close)).toBe("NOT_PERMITTED");
  ledger.wait(6n * DAY);
  sendOk(ledger, "safe", rotation(ledger, nia, "new"));
  ledger.wait(60n * DAY);
  for (const key of ["Nia", "thief", "thief's safe"])
    expect(code(ledger, key, rotation(ledger, nia, "thief again"))).toBe("UNKNOWN_SENDER");
  expect(participantOf(ledger, nia)).toMatchObject({ key: keyOf("new"), recoveryKey: keyOf("safe") });
  sendOk(ledger, "safe", close);
  expectInvariants(ledger);
});

test("I-2 a registrar cannot remove or replace the recovery key, and an applicant must hold it", () => {
  const ledger = new TestChain();
  const request = registrationWithRecovery(ledger, "Nia", "safe");
  const { recovery: other } = registrationWithRecovery(ledger, "Nia", "registrar's safe");
  for (const recovery of [undefined, other, { ...request.recovery, proof: other.proof }])
    expect(code(ledger, "Reg", { ...request, recovery })).toBe("POSSESSION_UNPROVEN");
});

test("I-6 a key that was rotated out can never be registered again", () => {
  const ledger = new TestChain();
  const mia = ledger.id("Mia");
  sendOk(ledger, "Mia", rotation(ledger, mia, "second"));
  expect(code(ledger, "second", rotation(ledger, mia, "Mia"))).toBe("KEY_USED");
  ledger.wait(OBJECTION_PERIOD);
  expect(code(ledger, "second", rotation(ledger, mia, "Mia"))).toBe("KEY_USED");
  expect(code(ledger, "second", rotation(ledger, mia, "second"))).toBe("KEY_USED");
  expect(code(ledger, "second", recoveryKey(ledger, mia, "Mia"))).toBe("KEY_USED");
});

test("I-6 a second rotation neither replaces the previous key nor extends its objection period", () => {
  const ledger = new TestChain();
  const mia = ledger.id("Mia");
  const until = later(ledger, OBJECTION_PERIOD + SECOND);
  sendOk(ledger, "Mia", rotation(ledger, mia, "thief"));
  ledger.wait(HOUR);
  sendOk(ledger, "thief", rotation(ledger, mia, "thief's second"));
  expect(participantOf(ledger, mia)).toMatchObject({ previousKey: keyOf("Mia"), previousKeyUntil: until });
  sendOk(ledger, "thief's second", recoveryKey(ledger, mia, "thief's recovery key"));
  sendOk(ledger, "Mia", objectTo("recoveryKey"));
  expect(code(ledger, "thief", objectTo("recoveryKey"))).toBe("UNKNOWN_SENDER");
  expectInvariants(ledger);
  ledger.wait(OBJECTION_PERIOD);
  // Once the objection period is over, the next rotation sets a new previous key.
  sendOk(ledger, "thief's second", rotation(ledger, mia, "third"));
  expect(participantOf(ledger, mia).previousKey).toEqual(keyOf("thief's second"));
  expectInvariants(ledger);
});

test("I-6 a rotation revokes all sessions", () => {
  const ledger = fundedLedger({ Mia: 1_000 });
  const mia = ledger.id("Mia");
  sendOk(ledger, "Mia", sessionGrant(ledger, mia, "gate"));
  sendOk(ledger, "Mia", rotation(ledger, mia, "second"));
  const pay = { kind: "pay.transfer", to: ledger.id("Cy"), currency: "EUR", amount: amount(1) } as const;
  expect(code(ledger, "gate", pay)).toBe("SESSION_OVER");
  // A session granted afterwards belongs to the new generation.
  sendOk(ledger, "second", sessionGrant(ledger, mia, "gate 2"));
  expect(code(ledger, "gate 2", pay)).toBe("ok");
  expectInvariants(ledger);
});

test("I-6 a recovery key activates after 72 hours and can then rotate the key, but not pay", () => {
  const ledger = fundedLedger({ Mia: 1_000 });
  const mia = ledger.id("Mia");
  const due = later(ledger, 72n * HOUR + SECOND);
  sendOk(ledger, "Mia", recoveryKey(ledger, mia, "recovery key"));
  expect(code(ledger, "Mia", recoveryKey(ledger, mia, "recovery key 2"))).toBe("WRONG_STATUS");
  expect(code(ledger, "recovery key", rotation(ledger, mia, "second"))).toBe("UNKNOWN_SENDER");
  expectInvariants(ledger);
  expect(codeAt(ledger, "recovery key", due, rotation(ledger, mia, "second"))).toBe("UNKNOWN_SENDER");
  expect(codeAt(ledger, "recovery key", Nanos.of(due + 1n), objectTo("recoveryKey"))).toBe("WRONG_STATUS");
  const pay = { kind: "pay.transfer", to: ledger.id("Cy"), currency: "EUR", amount: amount(1) } as const;
  expect(code(ledger, "recovery key", pay)).toBe("NOT_PERMITTED");
  expect(code(ledger, "recovery key", recoveryKey(ledger, mia, "recovery key 2"))).toBe("NOT_PERMITTED");
  sendOk(ledger, "recovery key", rotation(ledger, mia, "second"));
  expect(code(ledger, "second", pay)).toBe("ok");
  expectInvariants(ledger);
});

test("I-6 the current, previous and recovery keys can each reject a pending recovery key until it activates", () => {
  for (const signer of ["second", "Mia", "recovery key"]) {
    const ledger = withRecoveryKey();
    const mia = ledger.id("Mia");
    sendOk(ledger, "Mia", rotation(ledger, mia, "second"));
    const [previousUntil, due] = [later(ledger, OBJECTION_PERIOD), later(ledger, 7n * DAY + SECOND)];
    sendOk(ledger, "second", recoveryKey(ledger, mia, "thief's recovery key"));
    const time = signer === "Mia" ? previousUntil : due;
    expect([signer, codeAt(ledger, signer, time, objectTo("recoveryKey"))]).toEqual([signer, "ok"]);
    expect(lastEvents(ledger)).toEqual(["participant.objected"]);
    ledger.wait(DAY);
    expect(participantOf(ledger, mia)).toMatchObject({
      recoveryKey: keyOf("recovery key"),
      pendingRecoveryKey: undefined,
    });
    expect(code(ledger, signer, objectTo("recoveryKey"))).toBe(
      signer === "Mia" ? "UNKNOWN_SENDER" : "WRONG_STATUS",
    );
    expectInvariants(ledger);
  }
});

test("I-6 a new recovery key replaces the old one, which can no longer act", () => {
  const ledger = withRecoveryKey();
  const mia = ledger.id("Mia");
  sendOk(ledger, "Mia", recoveryKey(ledger, mia, "recovery key 2"));
  ledger.wait(7n * DAY);
  expect(code(ledger, "recovery key", rotation(ledger, mia, "second"))).toBe("UNKNOWN_SENDER");
  sendOk(ledger, "recovery key 2", rotation(ledger, mia, "second"));
  expectInvariants(ledger);
});

test("I-6 sessions cannot manage keys, and a rotation needs a proof signed by the new key", () => {
  const ledger = new TestChain();
  const mia = ledger.id("Mia");
  sendOk(ledger, "Mia", { ...sessionGrant(ledger, mia, "gate"), ops: [108, 109, 111, 113] });
  expect(code(ledger, "gate", rotation(ledger, mia, "second"))).toBe("NOT_PERMITTED");
  expect(code(ledger, "gate", recoveryKey(ledger, mia, "recovery key"))).toBe("NOT_PERMITTED");
  expect(code(ledger, "gate", objectTo("recoveryKey"))).toBe("NOT_PERMITTED");
  expect(code(ledger, "gate", { kind: "participant.close" })).toBe("NOT_PERMITTED");
  const proof = proofOf(ledger, "participant", "thief", mia);
  const op = { kind: "participant.rotate", ...newKey(ledger, mia, "second"), proof } as const;
  expect(code(ledger, "Mia", op)).toBe("POSSESSION_UNPROVEN");
});

test("L-9 expired and revoked keys do not use up their former participant's quota", () => {
  const parameters = [
    { number: 4, value: { kind: "number", value: 100 } as const },
    { number: 20, value: { kind: "duration", value: Duration.of(HOUR) } as const },
  ];
  const ledger = fundedLedger({ Mia: 1_000 }, { genesis: { parameters } });
  const mia = ledger.id("Mia");
  sendOk(ledger, "Mia", sessionGrant(ledger, mia, "gate", 10n * DAY));
  sendOk(ledger, "Mia", rotation(ledger, mia, "second"));
  ledger.wait(2n * HOUR);
  const pay = { kind: "pay.transfer", to: ledger.id("Cy"), currency: "EUR", amount: amount(1) } as const;
  const flood = Array.from({ length: 60 }, () => pay);
  for (const key of ["Mia", "gate", "Mia", "gate"]) expect(code(ledger, key, ...flood)).not.toBe("ok");
  expect(code(ledger, "second", ...flood)).toBe("ok");
  expect(code(ledger, "second", ...flood)).toBe("QUOTA");
});

test("I-6 a rotation by the recovery key ends a thief's staff and their requests, and an ordinary one does not", () => {
  const ledger = fundedLedger({ Cy: 1_000 });
  sendOk(ledger, "Cy", recoveryKey(ledger, ledger.id("Cy"), "recovery key"));
  ledger.wait(72n * HOUR);
  const cy = new Company(ledger).hire("Ada", "finance", 100);
  const approve = cy.request("Ada", 500, cy.pay(500));
  sendOk(ledger, "Cy", rotation(ledger, cy.id, "second"));
  expect(cy.code("Ada", cy.pay(1))).toBe("ok");
  sendOk(ledger, "recovery key", rotation(ledger, cy.id, "third"));
  expect(cy.code("Ada", cy.pay(1))).toBe("NOT_DELEGATED");
  expect(code(ledger, "third", approve, cy.pay(500))).toBe("WRONG_STATUS");
  expectInvariants(ledger);
});

test.each(["Mia", "recovery key"])(
  "I-6 a rotation signed by %s discards the recovery key that a thief has pending",
  (signer) => {
    const ledger = withRecoveryKey();
    const mia = ledger.id("Mia");
    sendOk(ledger, "Mia", recoveryKey(ledger, mia, "thief's recovery key"));
    sendOk(ledger, signer, rotation(ledger, mia, "second"));
    ledger.wait(72n * HOUR);
    expect(code(ledger, "thief's recovery key", rotation(ledger, mia, "thief"))).toBe("UNKNOWN_SENDER");
    expect(participantOf(ledger, mia).recoveryKey).toEqual(keyOf("recovery key"));
    expectInvariants(ledger);
  },
);
