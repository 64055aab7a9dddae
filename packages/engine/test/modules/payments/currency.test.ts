import { addNanos, DAY, Duration, must, SECOND } from "@touchmark/core";
import { CHAIN_PARAMETERS, currencies, participants, payerAccounts, supplies } from "@touchmark/engine";
import { expect, test } from "vitest";
import { codeOf, TestChain } from "../../support/chain.ts";
import { amount, expectMoneyConserved, free, fundedLedger } from "../../support/money.ts";
import { digestOf } from "../../support/parties.ts";
import { later } from "../identity/world.ts";

const EUR = { currency: "EUR" } as const;

function attest(ledger: TestChain, value: number, until = addNanos(ledger.now, Duration.of(30n * DAY))) {
  return {
    kind: "currency.attest",
    ...EUR,
    amount: amount(value),
    until,
    digest: digestOf("report"),
  } as const;
}

function mint(ledger: TestChain, value: number, to = "Cy", currency = "EUR") {
  return { kind: "currency.mint", currency, to: ledger.id(to), amount: amount(value) } as const;
}

function supplyOf(ledger: TestChain): number {
  return must(ledger.view.get(supplies, "EUR"), "EUR").supply;
}

test("L-22 minting needs an unexpired attestation and cannot exceed the attested reserves", () => {
  const ledger = new TestChain();
  expect(codeOf(ledger.send("Iss", mint(ledger, 1)))).toBe("ATTESTATION_EXPIRED");
  const until = addNanos(ledger.now, Duration.of(100n * SECOND));
  expect(codeOf(ledger.send("Att", attest(ledger, 1_000, until)))).toBe("ok");
  expect(codeOf(ledger.send("Iss", mint(ledger, 1_001)))).toBe("RESERVES_EXCEEDED");
  expect(codeOf(ledger.send("Iss", mint(ledger, 400), mint(ledger, 601)))).toBe("RESERVES_EXCEEDED");
  expect(supplyOf(ledger)).toBe(0);
  expect(codeOf(ledger.sendAny({ by: "Iss", ops: [mint(ledger, 1_000)], time: until }))).toBe("ok");
  const afterExpiry = addNanos(until, Duration.of(1n));
  expect(codeOf(ledger.sendAny({ by: "Iss", ops: [mint(ledger, 1)], time: afterExpiry }))).toBe(
    "ATTESTATION_EXPIRED",
  );
  expect([supplyOf(ledger), free(ledger, "Cy")]).toEqual([1_000, 1_000]);
  expectMoneyConserved(ledger);
});

test("L-22 only the currency's attestor can attest, with an expiry in the future and within attestationMax", () => {
  const ledger = new TestChain();
  expect(codeOf(ledger.send("Iss", attest(ledger, 1)))).toBe("NOT_YOURS");
  expect(codeOf(ledger.send("Att", attest(ledger, 1, ledger.now)))).toBe("DEADLINE_PASSED");
  const next = addNanos(ledger.now, Duration.of(SECOND));
  const latest = addNanos(next, CHAIN_PARAMETERS.attestationMax.defaultValue);
  const tooLong = attest(ledger, 1, addNanos(latest, Duration.of(1n)));
  expect(codeOf(ledger.sendAny({ by: "Att", ops: [tooLong], time: next }))).toBe("DEADLINE_OUT_OF_BOUNDS");
  const time = addNanos(next, Duration.of(0n));
  expect(
    codeOf(
      ledger.sendAny({
        by: "Att",
        ops: [attest(ledger, 1, latest)],
        time,
        at: addNanos(time, Duration.of(1n)),
      }),
    ),
  ).toBe("ok");
  expect(codeOf(ledger.send("Att", { ...attest(ledger, 1), currency: "USD" }))).toBe("NOT_FOUND");
});

test("L-22 an attestor must be verified, hold the role and be independent of the issuer", () => {
  const ledger = new TestChain();
  const id = ledger.id("Att");
  const attestor = must(ledger.view.get(participants, id), "Att");
  ledger.plant(participants, id, { ...attestor, affiliates: [ledger.id("Iss")] });
  expect(codeOf(ledger.send("Att", attest(ledger, 1)))).toBe("NOT_INDEPENDENT");
  ledger.plant(participants, id, { ...attestor, roles: [] });
  expect(codeOf(ledger.send("Att", attest(ledger, 1)))).toBe("ROLE_MISSING");
  ledger.plant(participants, id, {
    ...attestor,
    roles: [{ role: "attestor", by: undefined, until: ledger.now }],
  });
  expect(codeOf(ledger.send("Att", attest(ledger, 1)))).toBe("ROLE_MISSING");
  ledger.plant(participants, id, { ...attestor, status: "UNVERIFIED" });
  expect(codeOf(ledger.send("Att", attest(ledger, 1)))).toBe("NOT_VERIFIED");
});

test("L-22 only the issuer can mint and burn, and it can burn only its own money", () => {
  const ledger = fundedLedger({ Iss: 50 });
  expect(codeOf(ledger.send("Cy", mint(ledger, 1)))).toBe("NOT_YOURS");
  expect(codeOf(ledger.send("Iss", mint(ledger, 0)))).toBe("AMOUNT_ZERO");
  expect(codeOf(ledger.send("Cy", { kind: "currency.burn", ...EUR, amount: amount(1) }))).toBe("NOT_YOURS");
  expect(codeOf(ledger.send("Iss", { kind: "currency.burn", ...EUR, amount: amount(51) }))).toBe(
    "INSUFFICIENT_FUNDS",
  );
  expect(codeOf(ledger.send("Iss", { kind: "currency.burn", ...EUR, amount: amount(20) }))).toBe("ok");
  expect([supplyOf(ledger), free(ledger, "Iss")]).toEqual([30, 30]);
  expectMoneyConserved(ledger);
});

test("L-22 a paused currency blocks minting and debits", () => {
  const ledger = fundedLedger({ Cy: 100 });
  ledger.plant(currencies, "EUR", { ...must(ledger.view.get(currencies, "EUR"), "EUR"), paused: true });
  const transfer = { kind: "pay.transfer", to: ledger.id("Mia"), ...EUR, amount: amount(1) } as const;
  expect(codeOf(ledger.send("Cy", transfer))).toBe("CURRENCY_PAUSED");
  expect(codeOf(ledger.send("Iss", mint(ledger, 1)))).toBe("CURRENCY_PAUSED");
});

function mintCredit(ledger: TestChain, id: string, payer: string | undefined, to = "Cy", value = 10) {
  const credit = { id: digestOf(id), payer: payer === undefined ? undefined : digestOf(payer) };
  return codeOf(ledger.send("Iss", { ...mint(ledger, value, to), credit }));
}

test("BK-1 a bank credit is minted once, also for another recipient, and an equal payment is another credit", () => {
  const ledger = fundedLedger({ Cy: 1 });
  expect(mintCredit(ledger, "first", undefined)).toBe("ok");
  expect(mintCredit(ledger, "first", undefined)).toBe("CREDIT_MINTED");
  expect(mintCredit(ledger, "first", undefined, "Mia")).toBe("CREDIT_MINTED");
  expect(mintCredit(ledger, "second", undefined)).toBe("ok");
  expect([free(ledger, "Cy"), free(ledger, "Mia")]).toEqual([21, 0]);
});

test("BK-1 a credit that exceeded the reserves can be minted after a new attestation", () => {
  const ledger = new TestChain();
  ledger.send("Att", attest(ledger, 9));
  expect(mintCredit(ledger, "first", "iban")).toBe("RESERVES_EXCEEDED");
  ledger.send("Att", attest(ledger, 10));
  expect(mintCredit(ledger, "first", "iban")).toBe("ok");
});

test("BK-2 a participant keeps the bank account of its largest payment in", () => {
  const ledger = fundedLedger({ Cy: 1 });
  const payer = () => ledger.view.get(payerAccounts, { account: ledger.id("Cy"), ...EUR })?.payer;
  mintCredit(ledger, "first", undefined);
  expect(payer()).toBeUndefined();
  mintCredit(ledger, "second", "one account");
  mintCredit(ledger, "third", "another account");
  expect(payer()).toEqual(digestOf("one account"));
  mintCredit(ledger, "fourth", "another account", "Cy", 11);
  expect(payer()).toEqual(digestOf("another account"));
});

test("BK-10 bank credits share a daily limit, and an approval covers exactly one credit, recipient and amount", () => {
  const ledger = new TestChain();
  const reserves = {
    ...EUR,
    amount: amount(10_000),
    until: later(ledger, 9n * DAY),
    digest: digestOf("report"),
  };
  ledger.send("Att", { kind: "currency.attest", ...reserves, dailyLimit: amount(100) });
  ledger.send("Att", { kind: "currency.attest", ...reserves });
  const payment = (value: number, to = "Cy") => ({ ...EUR, to: ledger.id(to), amount: amount(value) });
  const credit = (id: string, value: number, to?: string) =>
    codeOf(
      ledger.send("Iss", {
        kind: "currency.mint",
        ...payment(value, to),
        credit: { id: digestOf(id), payer: undefined },
      }),
    );
  ledger.send("Att", { kind: "currency.approve", ...payment(500), credit: digestOf("A") });
  for (const code of [credit("B", 500), credit("A", 501), credit("A", 500, "Mia")])
    expect(code).toBe("CREDIT_NOT_APPROVED");
  expect([credit("A", 500), credit("A", 500)]).toEqual(["ok", "CREDIT_MINTED"]);
  expect([credit("B", 60), credit("C", 40), credit("D", 1)]).toEqual(["ok", "ok", "CREDIT_NOT_APPROVED"]);
  ledger.wait(3n * DAY);
  expect([credit("D", 100), credit("E", 1)]).toEqual(["ok", "CREDIT_NOT_APPROVED"]);
});

test("I-4 attack: an affiliation stops attestations only once it is confirmed", () => {
  const ledger = new TestChain();
  const pair = { participant: ledger.id("Att"), other: ledger.id("Iss"), consent: undefined };
  const results = ["Reg", "Reg2"].map((registrar) => {
    ledger.send(registrar, { kind: "participant.affiliate", ...pair });
    return codeOf(ledger.send("Att", attest(ledger, 1)));
  });
  expect(results).toEqual(["ok", "NOT_INDEPENDENT"]);
});
