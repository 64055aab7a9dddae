import { parameters } from "@touchmark/engine";
import { expect, test } from "vitest";
import { PARAMETERS } from "../../../src/records/all.ts";
import type { Ledger } from "../../support/ledger.ts";
import { amount } from "../../support/money.ts";
import { digestOf } from "../../support/parties.ts";
import { idIn } from "../certification/world.ts";
import { FileFixture } from "../files/file-fixture.ts";
import { admission, code, sendOk } from "./world.ts";

const KIB = 1_024;
const MIB = KIB * KIB;

function pay(ledger: Ledger, to: string, value: number) {
  return { kind: "pay.transfer", to: ledger.id(to), currency: "EUR", amount: amount(value) } as const;
}

function mint(ledger: Ledger, to: string): void {
  sendOk(ledger, "Iss", { ...pay(ledger, to, 100), kind: "currency.mint", credit: undefined });
}

test("I-27 a customer can store only 1 MiB until it is paying", () => {
  const fixture = new FileFixture();
  const { ledger } = fixture;
  sendOk(ledger, "Reg", admission(ledger, "Nova"));
  const store = (size: number) => code(ledger, "Nova", { ...fixture.storeOp(digestOf("model")), size });
  expect([store(MIB), store(1)]).toEqual(["ok", "CUSTOMER_STORAGE_FULL"]);
  mint(ledger, "Nova");
  expect(store(100 * MIB)).toBe("ok");
});

test("I-27 unpaid accounts can fill half of the shared storage, and removal and verification free it", () => {
  const fixture = new FileFixture();
  const { ledger } = fixture;
  ledger.plant(parameters, PARAMETERS.customerStorageMiB.number, { kind: "number", value: 2 });
  for (const name of ["A", "B", "Nova"]) sendOk(ledger, "Reg", admission(ledger, name));
  const file = (name: string) => ({ ...fixture.storeOp(digestOf(name)), size: MIB });
  const first = idIn(ledger.send("A", file("a")), "file.registered", "file", "file");
  expect(code(ledger, "B", file("b"))).toBe("CUSTOMER_STORAGE_FULL");
  mint(ledger, "Nova");
  expect(["c", "d"].map((it) => code(ledger, "Nova", file(it)))).toEqual(["ok", "CUSTOMER_STORAGE_FULL"]);
  sendOk(ledger, "A", { kind: "file.remove", file: first });
  sendOk(ledger, "Reg", { kind: "participant.verify", participant: ledger.id("Nova") });
  expect(code(ledger, "B", file("b"))).toBe("ok");
});
