import { compareBytes } from "@touchmark/core";
import { expect, test } from "vitest";
import { Ledger } from "../../support/ledger.ts";
import { keyOf } from "../../support/parties.ts";
import { code } from "../identity/world.ts";
import { currentSet, doubleVote, recordOf, recoveryKeyOp, rotate, validatorKey } from "./support.ts";

const REG = "validator of Reg";

test("K-1 only a validator key registers a recovery key, and its successor inherits that key", () => {
  const ledger = new Ledger();
  const op = recoveryKeyOp(ledger, REG, keyOf("offline"));
  expect(code(ledger, "Reg", op)).not.toBe("ok");
  expect(code(ledger, REG, op)).toBe("ok");
  rotate(ledger, "Reg", "newer");
  expect(recordOf(ledger, keyOf("newer"))).toMatchObject({ formerRecoveryKey: keyOf("offline") });
});

test("K-2 a recovery block replaces keys at the epoch's end, and keeps suspensions", () => {
  const ledger = new Ledger();
  const before = currentSet(ledger);
  const [reg, cert] = [validatorKey("Reg"), validatorKey("Cert")];
  rotate(ledger, "Cert", "pending");
  expect(
    code(ledger, "Cy", { kind: "evidence.submit", proof: { kind: "votes", votes: doubleVote(ledger, REG) } }),
  ).toBe("ok");
  const changes = [
    { previous: reg, next: keyOf("new Reg") },
    { previous: cert, next: keyOf("new Cert") },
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
  expect(recordOf(ledger, keyOf("new Reg"))?.status).toBe("SUSPENDED");
  expect(
    code(ledger, "validator of Cert", recoveryKeyOp(ledger, "validator of Cert", keyOf("offline"))),
  ).toBe("UNKNOWN_SENDER");
});
