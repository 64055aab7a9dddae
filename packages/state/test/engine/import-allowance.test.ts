import { Quantity } from "@touchmark/core";
import { parameters } from "@touchmark/engine";
import { expect, test } from "vitest";
import type { Op } from "../../src/ledger/ledger.ts";
import { PARAMETERS } from "../../src/records/all.ts";
import { idIn } from "../modules/certification/world.ts";
import { sessionGrant } from "../modules/identity/world.ts";
import { change } from "../refusals/cases.ts";
import { codeOf, Ledger } from "../support/ledger.ts";

/** Each business gets 1 MiB and 3 objects, and each registrar can start 2 allowances a day. */
function smallLedger(): Ledger {
  const ledger = new Ledger();
  for (const [name, value] of [
    ["importMiB", 1],
    ["importObjects", 3],
    ["importsPerDay", 2],
  ] as const)
    ledger.plant(parameters, PARAMETERS[name].number, { kind: "number", value });
  return ledger;
}

function part(number: string): Op {
  return { kind: "part.register", parts: [{ number, revision: "", name: "", unit: "pcs" }], currency: "EUR" };
}

test("L-100 imported lots do not count as open objects, up to the allowance, and a refusal does not reveal them", () => {
  const ledger = smallLedger();
  const version = idIn(ledger.send("Mia", part("A")), "part.registered", "vers", "version");
  const max = PARAMETERS.openObjectsMax.defaultValue;
  change(ledger, "Mia", { openObjects: max - 1 });
  const absent = {
    supplier: undefined,
    producedAt: undefined,
    bestBefore: undefined,
    pieces: undefined,
    licence: undefined,
    maxPerUnit: undefined,
  };
  const row = { ...absent, version, number: "", quantity: Quantity.of(1), isQuarantined: false };
  const receipts = [..."abcde"].map((reference) =>
    ledger.send("Mia", { kind: "lot.import", rows: [{ ...row, reference }] }),
  );
  expect(receipts.map(codeOf)).toEqual(["ok", "ok", "ok", "ok", "TOO_MANY_OPEN"]);
  change(ledger, "Max", { openObjects: max });
  expect(receipts.at(-1)?.refusal).toEqual(
    ledger.send("Max", sessionGrant(ledger, ledger.id("Max"), "s")).refusal,
  );
});
