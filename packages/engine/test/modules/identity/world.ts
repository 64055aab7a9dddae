import { addNanos, DAY, Duration, type Id, type IdKind, must, type Nanos, toId } from "@touchmark/core";
import {
  firstKeyBinding,
  type Named,
  participants,
  possessionDigest,
  type Receipt,
  type Role,
  recoveryKeyBinding,
} from "@touchmark/engine";
import { expect } from "vitest";
import { identityViolations } from "../../invariants/identity.ts";
import { type Account, accountOf, plantAccount } from "../../support/accounts.ts";
import { codeOf, eventsOf, type TestChain } from "../../support/chain.ts";
import { digestOf, keyOf, signerOf } from "../../support/parties.ts";

/** A proof of possession signed by the named test key. */
export function proofOf(
  ledger: TestChain,
  keyKind: "participant" | "machine" | "session" | "device",
  key: string,
  binding: Uint8Array,
): Uint8Array {
  return signerOf(key).sign(possessionDigest(ledger.chain, keyKind, keyOf(key), binding));
}

/** A registration by `registrar`, or a self-registration if it is undefined. */
export function registration(ledger: TestChain, name: string, registrar: string | undefined) {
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
export function registrationWithRecovery(ledger: TestChain, name: string, recoveryKeyName: string) {
  const plain = registration(ledger, name, "Reg");
  const recovery = {
    key: keyOf(recoveryKeyName),
    proof: proofOf(ledger, "participant", recoveryKeyName, recoveryKeyBinding(plain.key)),
  };
  const binding = firstKeyBinding({ ...plain, recovery }, ledger.id("Reg"));
  return { ...plain, recovery, proof: proofOf(ledger, "participant", name, binding) };
}

/** The admission of a customer by Reg. */
export function admission(ledger: TestChain, name: string, digest = digestOf(`salted data of ${name}`)) {
  const binding = firstKeyBinding({ legalDigest: digest, name: undefined, country: "DE" }, ledger.id("Reg"));
  const proof = proofOf(ledger, "participant", name, binding);
  return { kind: "participant.admit", key: keyOf(name), proof, digest, country: "DE" } as const;
}

/** The `key` and `proof` fields of a new key for an existing participant. */
export function newKey(ledger: TestChain, account: Id<"acct">, key: string) {
  return { key: keyOf(key), proof: proofOf(ledger, "participant", key, account) };
}

export function rotation(ledger: TestChain, account: Id<"acct">, key: string) {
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

export function recoveryKey(ledger: TestChain, account: Id<"acct">, key: string) {
  const proof = proofOf(ledger, "participant", key, recoveryKeyBinding(account));
  return { kind: "participant.setRecoveryKey", key: keyOf(key), proof } as const;
}

/** A session that may transfer up to 100 EUR, by default for a day. */
export function sessionGrant(
  ledger: TestChain,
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

export function later(ledger: TestChain, duration: bigint): Nanos {
  return addNanos(ledger.now, Duration.of(duration));
}

/** Sends the operations in one transaction and returns its result code. */
export function code<O extends Named>(
  ledger: TestChain<O>,
  by: string,
  ...ops: readonly NoInfer<O>[]
): string {
  return codeOf(ledger.send(by, ...ops));
}

/** Like `code`, at the given consensus time. */
export function codeAt<O extends Named>(
  ledger: TestChain<O>,
  by: string,
  time: Nanos,
  ...ops: readonly NoInfer<O>[]
): string {
  return codeOf(ledger.sendAny({ by, ops, time }));
}

export function sendOk<O extends Named>(
  ledger: TestChain<O>,
  by: string,
  ...ops: readonly NoInfer<O>[]
): void {
  expect(code(ledger, by, ...ops)).toBe("ok");
}

export function participantOf(ledger: TestChain, id: Id<"acct">): Account {
  return accountOf(ledger.view, id);
}

/** The event names of the last block's transactions. */
export function lastEvents(ledger: TestChain): readonly string[] {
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
export function expectInvariants(ledger: TestChain, violationsOf = identityViolations): void {
  expect(violationsOf(ledger.store, ledger.registry)).toEqual([]);
  const timers = ledger.blocks.flatMap((it) => it.receipts).filter((it) => it.kind === "timer");
  expect(timers.filter((it) => it.refusal !== undefined)).toEqual([]);
}

export function newCode(byBank = false) {
  return { kind: "participant.setRecoveryCode", recoveryCode: keyOf("new code"), byBank } as const;
}

/** The id in a field of the receipt's first event of this name. Fails unless the transaction succeeded. */
export function idIn<Kind extends IdKind>(
  receipt: Receipt,
  event: string,
  kind: Kind,
  field: string,
): Id<Kind> {
  expect(codeOf(receipt)).toBe("ok");
  const found = must(
    receipt.events.find((it) => it.kind === event),
    event,
  );
  const id = found[field];
  if (!(id instanceof Uint8Array)) throw new Error(`event ${event} has no field ${field}`);
  return toId(kind, id);
}

export function change(ledger: TestChain, name: string, changes: Partial<Account>): void {
  plantAccount(ledger, ledger.id(name), changes);
}

/** Grants a session to the key "gate", with a spending limit of 1 minor unit of EUR. */
export function session(
  ledger: TestChain,
  grantor: string,
  op: number,
  objects?: readonly Id<IdKind>[],
): "gate" {
  const proof = proofOf(ledger, "session", "gate", ledger.id(grantor));
  const limits = [{ currency: "EUR", left: 1 }];
  const scope = { ops: [op], objects, limits, until: later(ledger, DAY) };
  sendOk(ledger, grantor, { kind: "session.grant", key: keyOf("gate"), ...scope, read: false, proof });
  return "gate";
}

export function plantRole(ledger: TestChain, name: string, role: Role): void {
  const participant = must(ledger.view.get(participants, ledger.id(name)), name);
  ledger.plant(participants, ledger.id(name), {
    ...participant,
    roles: [...participant.roles, { role, by: undefined, until: undefined }],
  });
}
