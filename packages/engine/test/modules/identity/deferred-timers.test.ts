/** Deadlines must hold even when their timer is deferred to a later block (L-11). */
import { addNanos, DAY, Duration, HOUR, must, type Nanos, SECOND, toId } from "@touchmark/core";
import { delegations } from "@touchmark/engine";
import { expect, test } from "vitest";
import { codeOf, TestChain } from "../../support/chain.ts";
import { keyOf } from "../../support/parties.ts";
import {
  code,
  codeAt,
  createdId,
  expectInvariants,
  later,
  newKey,
  participantOf,
  recoveryKey,
  rotation,
  sendOk,
  sessionGrant,
} from "./world.ts";

/** A ledger that runs one timer per block, so a second due timer is deferred. */
function oneTimerLedger(): TestChain {
  return new TestChain({ blockTimersMax: 1 });
}

/** Uses up the block's timer budget with a session that expires one nanosecond before `due`. */
function exhaustTimerBudget(ledger: TestChain, due: Nanos): void {
  const duration = due - 1n - ledger.now;
  sendOk(ledger, "Cy", sessionGrant(ledger, ledger.id("Cy"), `Cy's ${due}`, duration));
}

function after(due: Nanos): Nanos {
  return addNanos(due, Duration.of(1n));
}

test("L-11 I-7 a late objection or confirmation is refused even if the recovery timer has not run", () => {
  const object = { kind: "participant.object", to: "recovery" } as const;
  const first = oneTimerLedger();
  const mia = first.id("Mia");
  const recover = (ledger: TestChain) =>
    ({ kind: "participant.recover", participant: mia, ...newKey(ledger, mia, "new") }) as const;
  const join = { kind: "participant.recoverSecond", participant: mia, key: keyOf("new") } as const;
  sendOk(first, "Reg", recover(first));
  sendOk(first, "Reg2", join);
  const due = must(participantOf(first, mia).recovery, "a recovery").due;
  exhaustTimerBudget(first, due);
  expect(codeAt(first, "Mia", after(due), object)).toBe("DEADLINE_PASSED");
  first.wait(SECOND);
  expect(participantOf(first, mia).key).toEqual(keyOf("new"));
  expectInvariants(first);

  const second = oneTimerLedger();
  sendOk(second, "Reg", recover(second));
  const end = must(participantOf(second, mia).recovery, "a recovery").due;
  exhaustTimerBudget(second, end);
  expect(codeAt(second, "Reg2", after(end), join)).toBe("DEADLINE_PASSED");
  second.wait(SECOND);
  expect(participantOf(second, mia)).toMatchObject({ key: keyOf("Mia"), recovery: undefined });
  expectInvariants(second);
});

test("L-11 I-6 a late objection to a recovery key is refused even if its timer has not run", () => {
  const ledger = oneTimerLedger();
  const mia = ledger.id("Mia");
  sendOk(ledger, "Mia", recoveryKey(ledger, mia, "recovery key"));
  const due = must(participantOf(ledger, mia).pendingRecoveryKey, "a pending recovery key").due;
  exhaustTimerBudget(ledger, due);
  const object = { kind: "participant.object", to: "recoveryKey" } as const;
  expect(codeAt(ledger, "Mia", after(due), object)).toBe("DEADLINE_PASSED");
  ledger.wait(SECOND);
  expect(participantOf(ledger, mia).recoveryKey).toEqual(keyOf("recovery key"));
  expectInvariants(ledger);
});

test("L-11 I-6 a rotation replaces an expired previous key, and the deferred timer does not clear the new one", () => {
  const ledger = oneTimerLedger();
  const mia = ledger.id("Mia");
  sendOk(ledger, "Mia", rotation(ledger, mia, "second"));
  const until = must(participantOf(ledger, mia).previousKeyUntil, "a previous key");
  exhaustTimerBudget(ledger, until);
  expect(codeAt(ledger, "second", after(until), rotation(ledger, mia, "third"))).toBe("ok");
  ledger.wait(SECOND);
  expect(participantOf(ledger, mia)).toMatchObject({
    previousKey: keyOf("second"),
    previousKeyUntil: addNanos(after(until), Duration.of(72n * HOUR)),
  });
  expectInvariants(ledger);
});

test("L-11 I-9 an expired delegation cannot be accepted or used even if its timer has not run", () => {
  const ledger = oneTimerLedger();
  const mia = ledger.id("Mia");
  const until = later(ledger, DAY);
  const { ops, objects, limits } = sessionGrant(ledger, mia, "unused");
  for (const to of ["Moe", "Max"]) {
    const scope = { ops, objects, limits, until };
    sendOk(ledger, "Mia", { kind: "delegation.offer", to: ledger.id(to), ...scope });
  }
  const idOf = (to: string) =>
    must(ledger.view.get(delegations, { from: mia, to: ledger.id(to) }), "a delegation").id;
  const accept = (to: string) => ({ kind: "delegation.accept", from: mia, delegation: idOf(to) }) as const;
  sendOk(ledger, "Moe", accept("Moe"));
  const late = accept("Max");
  exhaustTimerBudget(ledger, until);
  const pay = { kind: "pay.transfer", to: ledger.id("Cy"), currency: "EUR", amount: 1 };
  const { receipts } = ledger.block([
    { by: "Max", ops: [late], time: after(until) },
    { by: "Moe", for: mia, ops: [pay], time: after(until) },
  ]);
  const codes = receipts.filter((it) => it.kind === "transaction").map(codeOf);
  expect(codes).toEqual(["DEADLINE_PASSED", "NOT_DELEGATED"]);
  ledger.wait(SECOND);
  ledger.wait(SECOND);
  expect(participantOf(ledger, mia).delegates).toEqual([]);
  expectInvariants(ledger);
});

test("L-11 I-8 an expired session cannot act even if its timer has not run", () => {
  const ledger = oneTimerLedger();
  const mia = ledger.id("Mia");
  const grant = sessionGrant(ledger, mia, "gate");
  const session = toId("sess", createdId(ledger.send("Mia", grant), "session"));
  const { until } = grant;
  exhaustTimerBudget(ledger, until);
  const revoke = { kind: "session.revoke", session } as const;
  expect(codeAt(ledger, "gate", after(until), revoke)).toBe("SESSION_OVER");
  expect(code(ledger, "Mia", revoke)).toBe("WRONG_STATUS");
  expect(participantOf(ledger, mia).openObjects).toBe(0);
  expectInvariants(ledger);
});
