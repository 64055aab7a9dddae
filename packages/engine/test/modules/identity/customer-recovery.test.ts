import { KEY_FINGERPRINT_BYTES, recoveryCodeDigest } from "@touchmark/engine";
import { expect, test } from "vitest";
import { amount, fundedLedger } from "../../support/money.ts";
import { digestOf, keyOf, signerOf } from "../../support/parties.ts";
import { admission, code, newCode, newKey, sendOk } from "./world.ts";

const UNPROVEN = "RECOVERY_UNPROVEN";

/** Nova is a customer. The registrar believes every request, as it would if only a mailbox were checked. */
function setUp() {
  const ledger = fundedLedger({ Mia: 100 });
  sendOk(ledger, "Reg", { ...admission(ledger, "Nova"), recoveryCode: keyOf("code") });
  const participant = ledger.id("Nova");
  const money = (value: number) => ({ to: participant, currency: "EUR", amount: amount(value) });
  const recover = (key: string, codeProof?: Uint8Array) =>
    code(ledger, "Reg", {
      kind: "participant.recover",
      participant,
      ...newKey(ledger, participant, key),
      codeProof,
    });
  const payIn = (payer: string, value: number, key?: string) => {
    const recovers = key === undefined ? undefined : keyOf(key).slice(0, KEY_FINGERPRINT_BYTES);
    const credit = { id: digestOf(`${ledger.blocks.length}`), payer: digestOf(payer), recovers };
    sendOk(ledger, "Iss", { kind: "currency.mint", ...money(value), credit });
  };
  const allowBank = (byBank = true) => code(ledger, "Nova", newCode(byBank));
  return { ledger, participant, money, recover, payIn, allowBank };
}

test("I-28 a request alone recovers no customer, until a registrar has verified the person", () => {
  const { ledger, participant, recover } = setUp();
  expect(recover("new")).toBe(UNPROVEN);
  sendOk(ledger, "Reg", { kind: "participant.verify", participant });
  expect(recover("new")).toBe("ok");
});

test("I-28 only the customer's latest recovery code authorises a key, and only the key that it has signed", () => {
  const { ledger, participant, recover } = setUp();
  const signed = (by: string) =>
    signerOf(by).sign(recoveryCodeDigest(ledger.chain, participant, keyOf("new")));
  expect(recover("new", signed("guess"))).toBe(UNPROVEN);
  expect(recover("thief", signed("code"))).toBe(UNPROVEN);
  sendOk(ledger, "Nova", newCode());
  expect([recover("new", signed("code")), recover("new", signed("new code"))]).toEqual([UNPROVEN, "ok"]);
});

test("I-28 a payment from the known bank account authorises only the key that it names", () => {
  const { recover, payIn, allowBank } = setUp();
  expect(allowBank()).toBe("WRONG_STATUS");
  payIn("Nova", 50);
  allowBank();
  allowBank(false);
  payIn("Nova", 1, "new");
  expect(recover("new")).toBe(UNPROVEN);
  allowBank();
  expect(recover("new")).toBe(UNPROVEN);
  payIn("Nova", 1, "new");
  expect([recover("thief"), recover("new")]).toEqual([UNPROVEN, "ok"]);
});

test.each([
  ["more than the customer", { Nova: 50, thief: 60 }],
  ["before the customer", { thief: 1, Nova: 50 }],
  ["the same amount first", { thief: 50, Nova: 50 }],
])("I-28 a thief that pays %s cannot recover even an emptied account", (_, payments) => {
  const { ledger, money, recover, payIn, allowBank } = setUp();
  for (const [payer, value] of Object.entries(payments)) {
    payIn(payer, value);
    allowBank();
  }
  sendOk(ledger, "Nova", { kind: "pay.transfer", ...money(50), to: ledger.id("Mia") });
  payIn("thief", 100, "thief");
  expect(recover("thief")).toBe(UNPROVEN);
});

test("I-28 a bank account cannot recover more money than it has paid in", () => {
  const { ledger, money, recover, payIn, allowBank } = setUp();
  payIn("thief", 100);
  allowBank();
  payIn("thief", 100, "thief");
  sendOk(ledger, "Mia", { kind: "pay.transfer", ...money(1) });
  expect(recover("thief")).toBe(UNPROVEN);
});

test("I-28 a thief that is the only payer cannot recover the account", () => {
  const { recover, payIn } = setUp();
  payIn("thief", 1);
  payIn("thief", 1, "thief");
  expect(recover("thief")).toBe(UNPROVEN);
});

test("L-94 attack: a registrar cannot test a customer's balance by paying it before a recovery", () => {
  const { ledger, participant, money, payIn, allowBank } = setUp();
  payIn("Nova", 50);
  allowBank();
  payIn("Nova", 1, "new");
  sendOk(ledger, "Nova", { kind: "pay.transfer", ...money(10), to: ledger.id("Reg") });
  const recovery = {
    kind: "participant.recover",
    participant,
    ...newKey(ledger, participant, "new"),
  } as const;
  expect(code(ledger, "Reg", { kind: "pay.transfer", ...money(1) }, recovery)).toBe(UNPROVEN);
  expect(code(ledger, "Reg", recovery)).toBe("ok");
});

test("I-17 attack: another registrar cannot verify a customer, and so suspend or recover it", () => {
  const { ledger, participant, recover } = setUp();
  expect(code(ledger, "Reg2", { kind: "participant.verify", participant })).toBe("NOT_YOURS");
  expect(recover("new")).toBe(UNPROVEN);
});
