import { isRejection, Nanos, toId } from "@touchmark/core";
import { resolveReader } from "@touchmark/engine";
import { expect, test } from "vitest";
import { code, createdId, registration, sendOk, sessionGrant } from "../modules/identity/world.ts";
import { TestChain } from "../support/chain.ts";
import { amount } from "../support/money.ts";
import { keyOf } from "../support/parties.ts";

/** The participant that the named key reads for, or the refusal code. */
function readerOf(ledger: TestChain, key: string, now = ledger.now): Uint8Array | string {
  const reader = resolveReader(ledger.view, now, keyOf(key));
  return isRejection(reader) ? reader.code : reader;
}

test("N-167 a session reads only with the read scope, until it expires or is revoked", () => {
  const ledger = new TestChain();
  const mia = ledger.id("Mia");
  sendOk(ledger, "Mia", sessionGrant(ledger, mia, "till"));
  expect(readerOf(ledger, "till")).toBe("OUT_OF_SCOPE");
  const grant = { ...sessionGrant(ledger, mia, "erp"), ops: [], limits: [], read: true };
  const session = toId("sess", createdId(ledger.send("Mia", grant), "session"));
  expect(readerOf(ledger, "erp", grant.until)).toEqual(mia);
  expect(readerOf(ledger, "erp", Nanos.of(grant.until + 1n))).toBe("SESSION_OVER");
  const pay = { kind: "pay.transfer", to: ledger.id("Cy"), currency: "EUR", amount: amount(1) } as const;
  expect(code(ledger, "erp", pay)).toBe("OUT_OF_SCOPE");
  sendOk(ledger, "Mia", { kind: "session.revoke", session });
  expect(readerOf(ledger, "erp")).toBe("SESSION_OVER");
});

test("N-167 a closed participant cannot read", () => {
  const ledger = new TestChain();
  sendOk(ledger, "Reg", registration(ledger, "Nia", "Reg"));
  expect(readerOf(ledger, "Nia")).toBeInstanceOf(Uint8Array);
  sendOk(ledger, "Nia", { kind: "participant.close" });
  expect(readerOf(ledger, "Nia")).toBe("CLOSED");
});
