import { laterSecretDigest, SINGLETON_KEY, secretRotations, ZERO_SECRET } from "@touchmark/engine";
import { expect, test } from "vitest";
import { TestChain } from "../../support/chain.ts";
import { keyOf } from "../../support/parties.ts";
import { code } from "../identity/world.ts";
import {
  doubleVote,
  enact,
  nextSecretOp,
  recordOf,
  recoveryKeyOp,
  rotate,
  validatedBy,
  validatorKey,
} from "./support.ts";

const [REG, REG2, CERT] = ["validator of Reg", "validator of Reg2", "validator of Cert"];

function announce(ledger: TestChain, index: number, ...validators: readonly string[]): void {
  for (const it of validators) expect(code(ledger, it, nextSecretOp(ledger, index))).toBe("ok");
}

function rotationsOf(ledger: TestChain) {
  return ledger.view.get(secretRotations, SINGLETON_KEY);
}

test("L-59 the secret changes only when every validator has announced the same one, and never changes back", () => {
  const ledger = new TestChain(validatedBy("Reg", "Reg2", "Cert"));
  announce(ledger, 0, REG, REG2);
  announce(ledger, 1, CERT);
  expect(rotationsOf(ledger)).toBeUndefined();
  announce(ledger, 0, CERT);
  expect(rotationsOf(ledger)).toEqual([
    { digest: nextSecretOp(ledger, 0).digest, from: ledger.engine.height + 1 },
  ]);
  expect(recordOf(ledger, validatorKey("Reg"))?.nextSecret).toBeUndefined();
  announce(ledger, 1, REG, REG2, CERT);
  expect(code(ledger, REG, nextSecretOp(ledger, 0))).toBe("DUPLICATE");
  expect(rotationsOf(ledger)).toHaveLength(2);
});

test("L-59 a rotation waits for a joining validator", () => {
  const ledger = new TestChain(validatedBy("Reg", "Reg2", "Cert"));
  rotate(ledger, "Reg", "newer");
  announce(ledger, 0, REG, REG2, CERT);
  expect(rotationsOf(ledger)).toBeUndefined();
  announce(ledger, 0, "newer");
  expect(rotationsOf(ledger)).toHaveLength(1);
});

test("L-59 a validator that withholds its announcement delays the rotation until it has left", () => {
  const ledger = new TestChain(validatedBy("Reg", "Reg2", "Cert"));
  announce(ledger, 0, REG, REG2);
  enact(ledger, { kind: "validator.remove", participant: ledger.id("Cert") }, ["Reg", "Reg2", "Cert"]);
  expect(rotationsOf(ledger)).toBeUndefined();
  ledger.newEpoch();
  ledger.block([]);
  expect(rotationsOf(ledger)).toHaveLength(1);
});

test("L-59 a suspended validator cannot delay a rotation", () => {
  const ledger = new TestChain(validatedBy("Reg", "Reg2", "Cert"));
  announce(ledger, 0, REG2, CERT);
  code(ledger, "Cy", { kind: "evidence.submit", proof: { kind: "votes", votes: doubleVote(ledger, REG) } });
  expect(rotationsOf(ledger)).toHaveLength(1);
});

test("L-59 a key that a recovery installs must announce the secret again", () => {
  const ledger = new TestChain(validatedBy("Reg", "Reg2", "Cert"));
  announce(ledger, 0, REG, REG2);
  const { endorsement } = recoveryKeyOp(ledger, "new Reg", keyOf("offline"));
  ledger.block([], ledger.now, [
    { previous: validatorKey("Reg"), next: { key: keyOf("new Reg"), endorsement } },
  ]);
  ledger.newEpoch();
  announce(ledger, 0, CERT);
  expect(rotationsOf(ledger)).toBeUndefined();
});

test("L-59 a chain cannot rotate to its first secret or to the zero secret, and a public chain cannot rotate", () => {
  const [ledger, publicLedger] = [new TestChain(), new TestChain({ secret: ZERO_SECRET })];
  const codes = [ledger.chain.secret, ZERO_SECRET].map((it) =>
    code(ledger, REG, { kind: "validator.setNextSecret", digest: laterSecretDigest(ledger.chain, it) }),
  );
  expect(codes).toEqual(["DUPLICATE", "DUPLICATE"]);
  expect(code(publicLedger, REG, nextSecretOp(publicLedger, 0))).toBe("WRONG_STATUS");
});
