import { DAY, isRejection } from "@touchmark/core";
import { resolveReader } from "@touchmark/engine";
import { expect, test } from "vitest";
import { later, machineRegistration, recoveryKey, rotation, sendOk } from "../modules/identity/world.ts";
import { Ledger } from "../support/ledger.ts";
import { keyOf } from "../support/parties.ts";

/** The participant that the named key reads for, or the refusal code. */
function readerOf(ledger: Ledger, key: string, now = ledger.now): Uint8Array | string {
  const reader = resolveReader(ledger.view, now, keyOf(key));
  return isRejection(reader) ? reader.code : reader;
}

test("N-167 machine, recovery, previous and unregistered keys cannot read", () => {
  const ledger = new Ledger();
  const mia = ledger.id("Mia");
  sendOk(ledger, "Mia", machineRegistration(ledger, "Mia", "gauge"), recoveryKey(ledger, mia, "vault"));
  ledger.sendAny({ by: "Mia", ops: [rotation(ledger, mia, "Mia 2")], time: later(ledger, 60n * DAY) });
  for (const key of ["gauge", "vault", "Mia"])
    expect([key, readerOf(ledger, key)]).toEqual([key, "NOT_PERMITTED"]);
  expect(readerOf(ledger, "nobody")).toBe("UNKNOWN_SENDER");
  expect(readerOf(ledger, "Mia 2")).toEqual(mia);
});
