import { addNanos, Duration, SECOND, toId } from "@touchmark/core";
import { keys, machines, type Scope, sessions } from "@touchmark/engine";
import { expect, test } from "vitest";
import { isDelegable } from "../../../engine/test/support/delegable.ts";
import { registry } from "../../src/ledger/ledger.ts";
import { codeOf, type Ledger } from "../support/ledger.ts";
import { amount, fundedLedger } from "../support/money.ts";
import { keyOf } from "../support/parties.ts";

const TRANSFER = 520;

function transferOp(ledger: Ledger, to: string, value: number) {
  return { kind: "pay.transfer", to: ledger.id(to), currency: "EUR", amount: amount(value) } as const;
}

function scopeOf(ledger: Ledger, changes: Partial<Scope> = {}): Scope {
  const until = addNanos(ledger.now, Duration.of(100n * SECOND));
  return { ops: [TRANSFER], objects: undefined, limits: [{ currency: "EUR", left: 100 }], until, ...changes };
}

const SESSION = toId("sess", new Uint8Array(20).fill(5));

function plantSession(ledger: Ledger, grantor: string, scope: Scope, changes: object = {}): void {
  const session = {
    grantor: ledger.id(grantor),
    key: keyOf("session"),
    generation: 0,
    revoked: false,
    read: false,
    ...scope,
    ...changes,
  };
  ledger.plant(sessions, SESSION, session);
  ledger.plant(keys, keyOf("session"), { kind: "session", id: SESSION });
}

test("L-7 an active machine's key can sign only the machine operations", () => {
  const ledger = fundedLedger({ Mia: 10 });
  const id = toId("mach", new Uint8Array(20).fill(4));
  const machine = {
    owner: ledger.id("Mia"),
    kind: "fabricator" as const,
    model: "P1",
    serial: "1",
    site: "",
    region: "",
    tags: [],
    key: keyOf("machine"),
    parent: undefined,
    calibratedUntil: undefined,
    offer: undefined,
    status: "ACTIVE" as const,
  };
  ledger.plant(keys, keyOf("machine"), { kind: "machine", id });
  ledger.plant(machines, id, machine);
  const op = transferOp(ledger, "Cy", 1);
  expect(codeOf(ledger.sendAny({ by: "machine", ops: [op] }))).toBe("NOT_PERMITTED");
  expect(codeOf(ledger.sendAny({ by: "machine", ops: [op], for: ledger.id("Cy") }))).toBe("NOT_DELEGATED");
  ledger.plant(machines, id, { ...machine, status: "SUSPENDED" });
  expect(codeOf(ledger.sendAny({ by: "machine", ops: [op] }))).toBe("UNKNOWN_SENDER");
  expect(registry.operations.filter((it) => it.by?.includes("machine")).map((it) => it.name)).toEqual([
    "job.start",
    "job.step",
    "job.produce",
    "unit.condition",
    "seal.prove",
    "file.request",
    "meter.submit",
    "machine.reportCondition",
    "file.registerTelemetry",
  ]);
});

test("L-8 key, permission, governance and currency operations cannot be delegated", () => {
  const delegated = registry.operations
    .filter(({ by }) => by?.some((it) => it === "session" || it === "delegation") ?? true)
    .map((it) => it.name);
  // I-22: only a company's server registers a machine for its owner, and it needs an approval.
  expect(delegated.filter((it) => !isDelegable(it))).toEqual(["machine.register", "session.revoke"]);
  const ledger = fundedLedger({ Iss: 10 });
  plantSession(ledger, "Iss", scopeOf(ledger, { ops: [502] }));
  const burn = { kind: "currency.burn", currency: "EUR", amount: amount(1) };
  expect(codeOf(ledger.sendAny({ by: "session", ops: [burn] }))).toBe("NOT_PERMITTED");
});
