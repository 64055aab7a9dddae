import { DAY, HOUR, type Id, Nanos, SECOND } from "@touchmark/core";
import { type Context, confirmSuspension, delegations, KEY_FINGERPRINT_BYTES } from "@touchmark/engine";
import { expect, test } from "vitest";
import { recoveryStopped, stopRecovery } from "../../../src/modules/identity/participant-keys.ts";
import {
  executeRoleWithdraw,
  participantSuspended,
  roleWithdrawn,
} from "../../../src/modules/identity/participants.ts";
import { plantAccount } from "../../support/accounts.ts";
import { TestChain } from "../../support/chain.ts";
import { amount, fundedLedger } from "../../support/money.ts";
import { digestOf, keyOf } from "../../support/parties.ts";
import { probe, probeRegistry } from "../../support/probe.ts";
import {
  code,
  codeAt,
  expectInvariants,
  lastEvents,
  later,
  newCode,
  newKey,
  participantOf,
  recoveryKey,
  registration,
  rotation,
  sendOk,
  sessionGrant,
} from "./world.ts";

const registry = probeRegistry([], [recoveryStopped]);
const [DELAY, COOLDOWN] = [7n * DAY, 30n * DAY];
const object = { kind: "participant.object", to: "recovery" } as const;

function recover(ledger: TestChain, key = "new", name = "Mia") {
  const participant = ledger.id(name);
  return { kind: "participant.recover", participant, ...newKey(ledger, participant, key) } as const;
}

function second(ledger: TestChain, key = "new") {
  return { kind: "participant.recoverSecond", participant: ledger.id("Mia"), key: keyOf(key) } as const;
}

function currentKey(ledger: TestChain): Uint8Array {
  return participantOf(ledger, ledger.id("Mia")).key;
}

/** A ledger in which Mia has a recovery key, and Reg has started a recovery. */
function startedLedger(): TestChain {
  const ledger = new TestChain({ registry });
  sendOk(ledger, "Mia", recoveryKey(ledger, ledger.id("Mia"), "recovery key"));
  ledger.wait(72n * HOUR);
  sendOk(ledger, "Reg", recover(ledger));
  return ledger;
}

function recoverWithBoth(ledger: TestChain): void {
  sendOk(ledger, "Reg", recover(ledger));
  sendOk(ledger, "Reg2", second(ledger));
}

test.each(["VERIFIED", "ADMITTED"] as const)(
  "I-7 an account that is %s gets the new key 7 days after the confirmation",
  (status) => {
    const ledger = fundedLedger({ Cy: 1_000 }, { registry });
    const customer = { roles: [], name: undefined, memberSince: undefined };
    plantAccount(ledger, ledger.id("Mia"), { status, ...(status === "ADMITTED" && customer) });
    // I-28: a customer first confirms the new key from the bank account that has paid in its money.
    for (const recovers of [undefined, keyOf("new").slice(0, KEY_FINGERPRINT_BYTES)]) {
      const credit = { id: digestOf(`${ledger.blocks.length}`), payer: digestOf("Mia"), recovers };
      const money = { to: ledger.id("Mia"), currency: "EUR", amount: amount(500) };
      sendOk(ledger, "Iss", { kind: "currency.mint", ...money, credit });
      if (status === "ADMITTED" && recovers === undefined) sendOk(ledger, "Mia", newCode(true));
    }
    sendOk(ledger, "Reg", recover(ledger));
    ledger.wait(2n * DELAY);
    const due = later(ledger, DELAY + SECOND);
    sendOk(ledger, "Reg2", second(ledger));
    expectInvariants(ledger);
    const pay = { kind: "pay.transfer", to: ledger.id("Cy"), currency: "EUR", amount: amount(1) } as const;
    expect(code(ledger, "new", pay)).toBe("UNKNOWN_SENDER");
    expect(codeAt(ledger, "Mia", due, pay)).toBe("ok");
    expect(codeAt(ledger, "Mia", Nanos.of(due + 1n), pay)).toBe("UNKNOWN_SENDER");
    expect(code(ledger, "new", pay)).toBe("ok");
    expectInvariants(ledger);
  },
);

test("I-7 only a registrar can start a recovery, for another participant, and only one at a time", () => {
  const ledger = new TestChain({ registry });
  expect(code(ledger, "Cy", recover(ledger))).toBe("ROLE_MISSING");
  expect(code(ledger, "Reg", recover(ledger, "new", "Reg"))).toBe("SAME_PARTY");
  expect(code(ledger, "Mia", object)).toBe("WRONG_STATUS");
  expect(code(ledger, "Reg2", second(ledger))).toBe("WRONG_STATUS");
  sendOk(ledger, "Reg", recover(ledger));
  expect(code(ledger, "Reg2", recover(ledger, "other"))).toBe("WRONG_STATUS");
});

test("I-7 the key of a pending recovery cannot be registered for anything else", () => {
  const ledger = new TestChain({ registry });
  sendOk(ledger, "Reg", recover(ledger));
  expect(code(ledger, "Mia", rotation(ledger, ledger.id("Mia"), "new"))).toBe("KEY_USED");
  expect(code(ledger, "Reg2", registration(ledger, "new", "Reg2"))).toBe("KEY_USED");
  expect(code(ledger, "Reg", recover(ledger, "Cy"))).toBe("WRONG_STATUS");
  expect(code(ledger, "Reg2", recover(ledger, "Cy", "Max"))).toBe("KEY_USED");
});

test("I-7 an objection is accepted through the due time and refused after it", () => {
  for (const [after, expected] of [
    [0n, "ok"],
    [1n, "UNKNOWN_SENDER"],
  ] as const) {
    const ledger = new TestChain({ registry });
    const due = later(ledger, DELAY + 2n * SECOND);
    recoverWithBoth(ledger);
    expect(codeAt(ledger, "Mia", Nanos.of(due + after), object)).toBe(expected);
    expect(currentKey(ledger)).toEqual(keyOf(after === 0n ? "Mia" : "new"));
    expectInvariants(ledger);
  }
});

test("I-7 the current, previous or recovery key can veto a confirmed recovery", () => {
  for (const signer of ["Mia", "second", "recovery key"]) {
    const ledger = new TestChain({ registry });
    const mia = ledger.id("Mia");
    sendOk(ledger, "Mia", recoveryKey(ledger, mia, "recovery key"));
    ledger.wait(72n * HOUR);
    sendOk(ledger, "Mia", rotation(ledger, mia, "second"));
    recoverWithBoth(ledger);
    sendOk(ledger, signer, object);
    expect(lastEvents(ledger)).toEqual(["participant.objected", "participant.recoveryStopped"]);
    expect(code(ledger, "second", object)).toBe("WRONG_STATUS");
    expect(code(ledger, "Reg2", { ...second(ledger), participant: mia })).toBe("WRONG_STATUS");
    ledger.wait(COOLDOWN);
    expect(participantOf(ledger, mia).key).toEqual(keyOf("second"));
    expectInvariants(ledger);
  }
});

test("I-7 a recovery lapses after 30 days without a second registrar, and a 30-day cooldown follows", () => {
  const ledger = startedLedger();
  const due = later(ledger, COOLDOWN);
  expect(code(ledger, "Reg", recover(ledger, "other"))).toBe("WRONG_STATUS");
  const at = (after: bigint) => Nanos.of(due + after);
  expect(codeAt(ledger, "Reg", at(0n), recover(ledger, "other"))).toBe("WRONG_STATUS");
  expect(codeAt(ledger, "Reg2", at(1n), second(ledger))).toBe("WRONG_STATUS");
  expect(currentKey(ledger)).toEqual(keyOf("Mia"));
  // Without the cooldown, each new recovery would discard the owner's pending recovery key.
  sendOk(ledger, "Mia", recoveryKey(ledger, ledger.id("Mia"), "safe"));
  const cooldownEnd = Nanos.of(due + COOLDOWN);
  expect(codeAt(ledger, "Reg2", cooldownEnd, recover(ledger, "other"))).toBe("COOLDOWN");
  expect(participantOf(ledger, ledger.id("Mia")).recoveryKey).toEqual(keyOf("safe"));
  expect(codeAt(ledger, "Reg2", Nanos.of(cooldownEnd + 1n), recover(ledger, "other"))).toBe("ok");
  expectInvariants(ledger);
});

test("I-7 the second registrar must be independent of the first and confirm the same key", () => {
  const ledger = startedLedger();
  expect(code(ledger, "Reg", second(ledger))).toBe("NOT_INDEPENDENT");
  expect(code(ledger, "Cy", second(ledger))).toBe("ROLE_MISSING");
  expect(code(ledger, "Reg2", second(ledger, "other"))).toBe("KEY_MISMATCH");
  sendOk(ledger, "Reg2", second(ledger));
  expect(code(ledger, "Reg2", second(ledger))).toBe("WRONG_STATUS");
  expectInvariants(ledger);
});

test("I-7 a registrar cannot confirm its own recovery", () => {
  const ledger = new TestChain({ registry });
  const reg2 = ledger.id("Reg2");
  sendOk(ledger, "Reg", recover(ledger, "new", "Reg2"));
  expect(code(ledger, "Reg2", { ...second(ledger), participant: reg2 })).toBe("SAME_PARTY");
});

test("I-7 a registrar that shares a confirmed affiliate with the first cannot confirm a recovery", () => {
  const ledger = startedLedger();
  sendOk(ledger, "Reg", registration(ledger, "Holding", "Reg"));
  const affiliateWith = (other: string) =>
    ({
      kind: "participant.affiliate",
      participant: ledger.id("Holding"),
      other: ledger.id(other),
      consent: undefined,
    }) as const;
  sendOk(ledger, "Reg2", affiliateWith("Reg"));
  sendOk(ledger, "Reg", affiliateWith("Reg2"));
  plantAccount(ledger, ledger.id("Cert"), {
    roles: [{ role: "registrar", by: undefined, until: undefined }],
  });
  sendOk(ledger, "Cert", affiliateWith("Reg"), affiliateWith("Reg2"));
  expect(code(ledger, "Reg2", second(ledger))).toBe("NOT_INDEPENDENT");
});

test("I-7 the new key takes effect despite rotations, and the recovery key is kept", () => {
  const ledger = startedLedger();
  const mia = ledger.id("Mia");
  sendOk(ledger, "Reg2", second(ledger));
  sendOk(ledger, "Mia", rotation(ledger, mia, "thief"));
  ledger.wait(DELAY);
  expect(participantOf(ledger, mia)).toMatchObject({
    key: keyOf("new"),
    recoveryKey: keyOf("recovery key"),
    previousKey: undefined,
    recovery: undefined,
  });
  for (const old of ["thief", "Mia"]) expect(code(ledger, old, object)).toBe("UNKNOWN_SENDER");
  expectInvariants(ledger);
});

test("I-7 a recovery removes sessions, delegations, auditors and the pending recovery key that a thief set up", () => {
  const ledger = fundedLedger({ Mia: 1_000 }, { registry });
  const mia = ledger.id("Mia");
  const scope = { ...sessionGrant(ledger, mia, "gate", 60n * DAY) };
  const { ops, objects, limits, until } = scope;
  sendOk(ledger, "Mia", scope);
  for (const to of ["Moe", "Max"]) {
    sendOk(ledger, "Mia", { kind: "delegation.offer", to: ledger.id(to), ops, objects, limits, until });
  }
  const idOf = (to: string) => ledger.view.get(delegations, { from: mia, to: ledger.id(to) })?.id;
  const acceptance = (to: string) =>
    ({ kind: "delegation.accept", from: mia, delegation: idOf(to) ?? expect.fail() }) as const;
  const late = acceptance("Max");
  const pair = { company: mia, auditor: ledger.id("Max") };
  sendOk(ledger, "Mia", { kind: "auditor.grant", ...pair, areas: ["accounts"], until });
  sendOk(ledger, "Moe", acceptance("Moe"));
  sendOk(ledger, "Mia", recoveryKey(ledger, mia, "thief's recovery key"));
  recoverWithBoth(ledger);
  expect(code(ledger, "Mia", recoveryKey(ledger, mia, "thief's second recovery key"))).toBe("WRONG_STATUS");
  ledger.wait(DELAY);
  expect(currentKey(ledger)).toEqual(keyOf("new"));
  const pay = { kind: "pay.transfer", to: ledger.id("Cy"), currency: "EUR", amount: amount(1) } as const;
  expect(code(ledger, "gate", pay)).toBe("SESSION_OVER");
  expect(ledger.sendAny({ by: "Moe", for: mia, ops: [pay] }).refusal?.code).toBe("NOT_DELEGATED");
  expect(code(ledger, "Max", late)).toBe("NOT_FOUND");
  expect(code(ledger, "Max", { kind: "auditor.accept", ...pair })).toBe("NOT_FOUND");
  ledger.wait(60n * DAY);
  expect(participantOf(ledger, mia).recoveryKey).toBeUndefined();
  expectInvariants(ledger);
});

test("I-7 a completed recovery clears the previous key and its timer", () => {
  const ledger = new TestChain({ registry });
  const mia = ledger.id("Mia");
  recoverWithBoth(ledger);
  ledger.wait(DELAY - DAY);
  sendOk(ledger, "Mia", rotation(ledger, mia, "thief"));
  ledger.wait(DAY);
  for (const key of ["Mia", "thief"]) expect(code(ledger, key, object)).toBe("UNKNOWN_SENDER");
  expect(participantOf(ledger, mia)).toMatchObject({ previousKey: undefined, previousKeyUntil: undefined });
  expect(ledger.wait(10n * DAY).receipts).toEqual([]);
  expectInvariants(ledger);
});

test("I-7 no recovery can start within 30 days of a stopped or completed one", () => {
  const stopped = startedLedger();
  sendOk(stopped, "Reg2", second(stopped));
  sendOk(stopped, "recovery key", object);
  const succeeded = new TestChain({ registry });
  recoverWithBoth(succeeded);
  succeeded.wait(DELAY);
  for (const ledger of [stopped, succeeded]) {
    const until = participantOf(ledger, ledger.id("Mia")).recoveryBarredUntil ?? expect.fail();
    expect(until).toBeGreaterThan(ledger.now);
    expect(code(ledger, "Reg2", recover(ledger, "other"))).toBe("COOLDOWN");
    expect(codeAt(ledger, "Reg2", until, recover(ledger, "other"))).toBe("COOLDOWN");
    expect(codeAt(ledger, "Reg2", Nanos.of(until + 1n), recover(ledger, "other"))).toBe("ok");
  }
});

test("I-7 governance can stop a recovery at every stage", () => {
  const stages = [
    (ledger: TestChain) => sendOk(ledger, "Reg", recover(ledger)),
    (ledger: TestChain) => sendOk(ledger, "Reg2", second(ledger)),
  ];
  for (const stage of [1, 2]) {
    const ledger = new TestChain({ registry });
    const mia = ledger.id("Mia");
    for (const advance of stages.slice(0, stage)) advance(ledger);
    expect(probe(ledger, "Cert", (ctx) => stopRecovery(ctx, mia))).toBe("ok");
    expect(probe(ledger, "Cert", (ctx) => stopRecovery(ctx, mia))).toBe("WRONG_STATUS");
    expect(ledger.wait(40n * DAY).receipts).toEqual([]);
    expect(currentKey(ledger)).toEqual(keyOf("Mia"));
    expectInvariants(ledger);
  }
});

test("I-7 a recovery fails if one of its registrars is suspended or loses the role", () => {
  const events = [recoveryStopped, participantSuspended, roleWithdrawn];
  const endRole = (ctx: Context, id: Id<"acct">) => executeRoleWithdraw(ctx, id, "registrar");
  for (const name of ["Reg", "Reg2"]) {
    for (const disqualify of [confirmSuspension, endRole]) {
      const ledger = new TestChain({ registry: probeRegistry([], events) });
      recoverWithBoth(ledger);
      const registrar = ledger.id(name);
      expect(probe(ledger, "Cert", (ctx) => disqualify(ctx, registrar))).toBe("ok");
      ledger.wait(DELAY);
      expect(currentKey(ledger)).toEqual(keyOf("Mia"));
      expect(participantOf(ledger, ledger.id("Mia")).recovery).toBeUndefined();
      expectInvariants(ledger);
    }
  }
});

test("I-7 a suspended participant can object and can be recovered", () => {
  const ledger = new TestChain({ registry });
  sendOk(ledger, "Reg", registration(ledger, "Nia", "Reg"));
  sendOk(ledger, "Reg", recover(ledger, "new", "Nia"));
  sendOk(ledger, "Reg", { kind: "participant.suspend", participant: ledger.id("Nia") });
  sendOk(ledger, "Nia", object);
  plantAccount(ledger, ledger.id("Nia"), { recoveryBarredUntil: undefined });
  sendOk(ledger, "Reg", recover(ledger, "newer", "Nia"));
  const join = { ...second(ledger, "newer"), participant: ledger.id("Nia") };
  sendOk(ledger, "Reg2", join);
  ledger.wait(DELAY);
  expect(participantOf(ledger, ledger.id("Nia"))).toMatchObject({ key: keyOf("newer"), status: "SUSPENDED" });
  expectInvariants(ledger);
});

test("I-7 a closed account cannot be recovered, and an account in recovery cannot close", () => {
  const ledger = new TestChain({ registry });
  sendOk(ledger, "Reg", registration(ledger, "Nia", "Reg"));
  sendOk(ledger, "Reg", recover(ledger, "new", "Nia"));
  expect(code(ledger, "Nia", { kind: "participant.close" })).toBe("STILL_OPEN");
  const nia = ledger.id("Nia");
  expect(probe(ledger, "Cert", (ctx) => stopRecovery(ctx, nia))).toBe("ok");
  sendOk(ledger, "Nia", { kind: "participant.close" });
  ledger.wait(COOLDOWN + DAY);
  expect(code(ledger, "Reg", recover(ledger, "newer", "Nia"))).toBe("CLOSED");
});
