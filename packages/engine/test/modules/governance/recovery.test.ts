import { compareBytes } from "@touchmark/core";
import { expect, test } from "vitest";
import { TestChain } from "../../support/chain.ts";
import { keyOf } from "../../support/parties.ts";
import { code } from "../identity/world.ts";
import { currentSet, doubleVote, recordOf, recoveryKeyOp, rotate, validatorKey } from "./support.ts";

const REG = "validator of Reg";

test("K-1 only a validator key registers a recovery key, and only its successor can register the same key", () => {
  const ledger = new TestChain();
  const op = recoveryKeyOp(ledger, REG, keyOf("offline"));
  expect(code(ledger, "Reg", op)).not.toBe("ok");
  expect(code(ledger, REG, op)).toBe("ok");
  rotate(ledger, "Reg", "newer");
  expect(recordOf(ledger, keyOf("newer"))).toMatchObject({ formerRecoveryKey: keyOf("offline") });
  const copy = (by: string) => code(ledger, by, recoveryKeyOp(ledger, by, keyOf("offline")));
  expect([copy("validator of Cert"), copy("newer")]).toEqual(["KEY_USED", "ok"]);
});

test("K-2 a recovery block replaces keys at the epoch's end, and keeps suspensions and recovery keys", () => {
  const ledger = new TestChain();
  const before = currentSet(ledger);
  const [reg, cert] = [validatorKey("Reg"), validatorKey("Cert")];
  expect(code(ledger, REG, recoveryKeyOp(ledger, REG, keyOf("offline")))).toBe("ok");
  rotate(ledger, "Cert", "pending");
  expect(
    code(ledger, "Cy", { kind: "evidence.submit", proof: { kind: "votes", votes: doubleVote(ledger, REG) } }),
  ).toBe("ok");
  const { endorsement } = recoveryKeyOp(ledger, "new Reg", keyOf("offline"));
  const changes = [
    { previous: reg, next: { key: keyOf("new Reg"), endorsement } },
    { previous: cert, next: { key: keyOf("new Cert"), endorsement } },
  ];
  const applied = ledger.block([], ledger.now, changes);
  const kept = before.filter((key) => changes.every((it) => compareBytes(it.previous, key) !== 0));
  const next = [...kept, keyOf("new Reg"), keyOf("new Cert")].sort(compareBytes);
  expect(applied).toMatchObject({
    validators: before,
    nextValidators: next,
    joiners: [],
    suspended: [keyOf("new Reg")],
  });
  ledger.newEpoch();
  expect(ledger.block([])).toMatchObject({ validators: next, nextValidators: undefined });
  expect(recordOf(ledger, keyOf("new Reg"))).toMatchObject({
    status: "SUSPENDED",
    recovery: { key: keyOf("offline"), endorsement },
  });
  expect(
    code(ledger, "validator of Cert", recoveryKeyOp(ledger, "validator of Cert", keyOf("offline"))),
  ).toBe("UNKNOWN_SENDER");
});
