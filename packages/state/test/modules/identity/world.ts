import { addNanos, Duration, type Id, type Nanos } from "@touchmark/core";
import { firstKeyBinding, possessionDigest, type Receipt, recoveryKeyBinding } from "@touchmark/engine";
import { type Account, accountOf } from "@touchmark/engine/testing";
import { expect } from "vitest";
import type { Op } from "../../../src/ledger/ledger.ts";
import { identityViolations } from "../../invariants/identity.ts";
import { codeOf, eventsOf, type Ledger } from "../../support/ledger.ts";
import { digestOf, keyOf, signerOf } from "../../support/parties.ts";

/** A proof of possession signed by the named test key. */
export function proofOf(
  ledger: Ledger,
  keyKind: "participant" | "machine" | "session" | "device",
  key: string,
  binding: Uint8Array,
): Uint8Array {
  return signerOf(key).sign(possessionDigest(ledger.chain, keyKind, keyOf(key), binding));
}

/** A registration by `registrar`, or a self-registration if it is undefined. */
export function registration(ledger: Ledger, name: string, registrar: string | undefined) {
  const legalDigest = digestOf(`register entry of ${name}`);
  const by = registrar === undefined ? undefined : ledger.id(registrar);
  const proof = proofOf(
    ledger,
    "participant",
    name,
    firstKeyBinding({ legalDigest, name, country: "DE" }, by),
  );
  const key = keyOf(name);
  return { kind: "participant.register", key, proof, legalDigest, name, country: "DE" } as const;
}

/** A registration by Reg with a recovery key. */
export function registrationWithRecovery(ledger: Ledger, name: string, recoveryKeyName: string) {
  const plain = registration(ledger, name, "Reg");
  const recovery = {
    key: keyOf(recoveryKeyName),
    proof: proofOf(ledger, "participant", recoveryKeyName, recoveryKeyBinding(plain.key)),
  };
  const binding = firstKeyBinding({ ...plain, recovery }, ledger.id("Reg"));
  return { ...plain, recovery, proof: proofOf(ledger, "participant", name, binding) };
}

/** The admission of a customer by Reg. */
export function admission(ledger: Ledger, name: string, digest = digestOf(`salted data of ${name}`)) {
  const binding = firstKeyBinding({ legalDigest: digest, name: undefined, country: "DE" }, ledger.id("Reg"));
  const proof = proofOf(ledger, "participant", name, binding);
  return { kind: "participant.admit", key: keyOf(name), proof, digest, country: "DE" } as const;
}

/** The `key` and `proof` fields of a new key for an existing participant. */
export function newKey(ledger: Ledger, account: Id<"acct">, key: string) {
  return { key: keyOf(key), proof: proofOf(ledger, "participant", key, account) };
}

export function rotation(ledger: Ledger, account: Id<"acct">, key: string) {
  return { kind: "participant.rotate", ...newKey(ledger, account, key) } as const;
}

export function messageKey(signer: string) {
  const encryptionKey = new Uint8Array(32).fill(9);
  const keys = {
    signingKey: keyOf(signer),
    encryptionKey,
    orderKey: encryptionKey,
    addressKey: encryptionKey,
  };
  return { kind: "participant.setMessageKey", ...keys, previousSecret: undefined } as const;
}

export function recoveryKey(ledger: Ledger, account: Id<"acct">, key: string) {
  const proof = proofOf(ledger, "participant", key, recoveryKeyBinding(account));
  return { kind: "participant.setRecoveryKey", key: keyOf(key), proof } as const;
}

/** A session that may transfer up to 100 EUR, by default for a day. */
export function sessionGrant(
  ledger: Ledger,
  account: Id<"acct">,
  key: string,
  duration = 86_400_000_000_000n,
) {
  return {
    kind: "session.grant",
    read: undefined,
    key: keyOf(key),
    proof: proofOf(ledger, "session", key, account),
    ops: [520],
    objects: undefined,
    limits: [{ currency: "EUR", left: 100 }],
    until: later(ledger, duration),
  } as const;
}

export function machineRegistration(ledger: Ledger, owner: string, key: string, serial = key) {
  return {
    kind: "machine.register",
    type: "instrument",
    model: "CMM 7",
    serial,
    site: "Hall 2",
    region: "DE-BY",
    tags: [],
    key: keyOf(key),
    proof: proofOf(ledger, "machine", key, ledger.id(owner)),
    parent: undefined,
  } as const;
}

export function later(ledger: Ledger, duration: bigint): Nanos {
  return addNanos(ledger.now, Duration.of(duration));
}

/** Sends the operations in one transaction and returns its result code. */
export function code(ledger: Ledger, by: string, ...ops: readonly Op[]): string {
  return codeOf(ledger.send(by, ...ops));
}

/** Like `code`, at the given consensus time. */
export function codeAt(ledger: Ledger, by: string, time: Nanos, ...ops: readonly Op[]): string {
  return codeOf(ledger.sendAny({ by, ops, time }));
}

export function sendOk(ledger: Ledger, by: string, ...ops: readonly Op[]): void {
  expect(code(ledger, by, ...ops)).toBe("ok");
}

export function participantOf(ledger: Ledger, id: Id<"acct">): Account {
  return accountOf(ledger.view, id);
}

/** The event names of the last block's transactions. */
export function lastEvents(ledger: Ledger): readonly string[] {
  const receipts = ledger.blocks.at(-1)?.receipts.filter((it) => it.kind === "transaction") ?? [];
  return receipts.flatMap(eventsOf);
}

/** The id in this field of the receipt's first event. Fails unless the transaction succeeded. */
export function createdId(receipt: Receipt, field: string): Uint8Array {
  expect(codeOf(receipt)).toBe("ok");
  const value = receipt.events[0]?.[field];
  return value instanceof Uint8Array ? value : expect.fail(`the first event has no field ${field}`);
}

/** Asserts that the identity invariants hold and that no timer was refused. */
export function expectInvariants(ledger: Ledger): void {
  expect(identityViolations(ledger.store, ledger.registry)).toEqual([]);
  const timers = ledger.blocks.flatMap((it) => it.receipts).filter((it) => it.kind === "timer");
  expect(timers.filter((it) => it.refusal !== undefined)).toEqual([]);
}

export function newCode(byBank = false) {
  return { kind: "participant.setRecoveryCode", recoveryCode: keyOf("new code"), byBank } as const;
}
