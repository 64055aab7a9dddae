import { must } from "@touchmark/core";
import { participants } from "@touchmark/engine";
import { expect, test } from "vitest";
import { registry } from "../../../src/ledger/ledger.ts";
import { isMessageKeyActive, messageKeyAt, messageKeys } from "../../../src/modules/messages/records.ts";
import { Ledger } from "../../support/ledger.ts";
import { keyOf } from "../../support/parties.ts";
import { code, messageKey, rotation, sendOk, sessionGrant } from "./world.ts";

function isActive({ view }: Ledger, id: ReturnType<Ledger["id"]>): boolean {
  return isMessageKeyActive(
    must(view.get(messageKeys, id), "a key"),
    must(view.get(participants, id), "a participant"),
  );
}

test("MS-1 a session cannot replace the message keys, even if its scope lists the operation", () => {
  const ledger = new Ledger();
  const ops = [registry.operation("participant.setMessageKey").number];
  sendOk(ledger, "Mia", messageKey("own"), { ...sessionGrant(ledger, ledger.id("Mia"), "browser"), ops });
  expect(code(ledger, "browser", messageKey("thief"))).toBe("NOT_PERMITTED");
  expect(ledger.view.get(messageKeys, ledger.id("Mia"))?.signingKey).toEqual(keyOf("own"));
});

test("MS-1 replaced keys stay on record with the time of their replacement", () => {
  const ledger = new Ledger();
  sendOk(ledger, "Mia", messageKey("first"));
  sendOk(ledger, "Mia", messageKey("second"));
  expect([0, 1, 2].map((it) => messageKeyAt(ledger.view, ledger.id("Mia"), it))).toMatchObject([
    { signingKey: keyOf("first"), replacedAt: ledger.now },
    { signingKey: keyOf("second"), replacedAt: undefined },
    undefined,
  ]);
});

test("MS-2 a rotation ends the use of the message keys, unless its transaction registers new ones", () => {
  const ledger = new Ledger();
  const mia = ledger.id("Mia");
  sendOk(ledger, "Mia", messageKey("first"));
  sendOk(ledger, "Mia", rotation(ledger, mia, "newer"), messageKey("second"));
  expect(isActive(ledger, mia)).toBe(true);
  sendOk(ledger, "newer", rotation(ledger, mia, "newest"));
  expect(isActive(ledger, mia)).toBe(false);
});
