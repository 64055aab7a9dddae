/** BK-9: other participants' requests cannot use up the budget that the issuer needs for deposits. */
import { writeFileSync } from "node:fs";
import { HOUR, MILLISECOND } from "@touchmark/core";
import { PARAMETERS, parameters } from "@touchmark/state";
import { expect, test, vi } from "vitest";
import { admission, later, sendOk } from "../../../packages/state/test/modules/identity/world.ts";
import { codeOf } from "../../../packages/state/test/support/ledger.ts";
import { amount } from "../../../packages/state/test/support/money.ts";
import { digestOf } from "../../../packages/state/test/support/parties.ts";
import { PAYER_IBAN, PAYER_NAME, statementXml, statusReportXml } from "../../support/bank-files.ts";
import { TestIssuer } from "./issuer.ts";

const CUSTOMERS = Array.from({ length: 40 }, (_, index) => `Customer ${index}`);

/** Each customer has 20 EUR. The daily budget allows the server a burst of about 100 transactions. */
function setup() {
  const issuer = new TestIssuer();
  const { ledger } = issuer;
  ledger.plant(parameters, PARAMETERS.admissionsPerHour.number, { kind: "number", value: 100 });
  for (const name of CUSTOMERS) {
    sendOk(ledger, "Reg", admission(ledger, name));
    sendOk(ledger, "Iss", {
      kind: "currency.mint",
      currency: "EUR",
      to: ledger.id(name),
      amount: amount(2_000),
    });
  }
  ledger.plant(parameters, PARAMETERS.dailyBudgetMiB.number, { kind: "number", value: 32 });
  ledger.wait(HOUR);
  let requests = 0;
  const redeem = (by: string, cents: number, hasIban: boolean) => {
    const payout = digestOf(`payout ${requests++}`);
    if (hasIban)
      issuer.bank.withdrawals.addPayout(ledger.id(by), payout, { holder: PAYER_NAME, iban: PAYER_IBAN });
    const ops = [{ kind: "pay.redeem", currency: "EUR", amount: cents, payout }];
    return codeOf(ledger.sendAny({ by, ops, time: later(ledger, MILLISECOND) }));
  };
  const submit = vi.spyOn(issuer.bank.ledger, "submit");
  return {
    issuer,
    /** Each customer requests four withdrawals. Returns how many the ledger has accepted. */
    flood: (cents: number, hasIban = false) =>
      CUSTOMERS.flatMap((it) => [it, it, it, it]).filter((it) => redeem(it, cents, hasIban) === "ok").length,
    deposit: (ref: string) => statementXml([{ amount: "50.00", ref, text: issuer.reference("Cy") }]),
    sent: () => submit.mock.calls.map(([ops]) => ops[0]?.kind),
  };
}

test.each([
  [1, [0, 0, 0, 0]],
  [100, [160, 160, 80, 0]],
])(
  "BK-9 repeated withdrawals of %i cents without an IBAN cost the issuer no transaction",
  async (cents, expected) => {
    const { issuer, flood, deposit, sent } = setup();
    const accepted: number[] = [];
    while (accepted.length < expected.length) {
      accepted.push(flood(cents));
      await issuer.run();
    }
    const read = vi.spyOn(issuer.bank.ledger, "hold");
    await issuer.run();
    expect(read).not.toHaveBeenCalled();
    issuer.withdraw();
    await issuer.run(deposit("A"));
    expect([accepted, sent()]).toEqual([expected, ["currency.mint", "currency.lock"]]);
    expect([issuer.free("Cy"), issuer.collect().length]).toEqual([5_000, 1]);
  },
);

test("BK-9 withdrawals that the bank rejects leave a budget for deposits, and continue when it refills", async () => {
  const { issuer, flood, deposit, sent } = setup();
  flood(100, true);
  await issuer.run();
  const ids = issuer.collect().map((it) => /<EndToEndId>(\w+)/.exec(it)?.[1] ?? "");
  expect(ids.length).toBeGreaterThan(30);
  await issuer.run(...ids.map((it) => statusReportXml(it, "AC04")));
  await issuer.run(...Array.from({ length: 30 }, (_, index) => deposit(`R${index}`)));
  expect(issuer.free("Cy")).toBe(150_000);
  issuer.ledger.wait(HOUR);
  await issuer.run();
  expect(sent().filter((it) => it === "currency.refund")).toHaveLength(ids.length);
});

test("BK-9 transfers of one cent are minted after a deposit, and leave a budget for the next one", async () => {
  const { issuer, deposit } = setup();
  const text = issuer.reference("Max");
  const cents = Array.from({ length: 150 }, (_, index) => ({ amount: "0.01", ref: `C${index}`, text }));
  await issuer.run(statementXml(cents), deposit("A"));
  await issuer.run(deposit("B"));
  expect(issuer.free("Cy")).toBe(10_000);
  expect(issuer.free("Max")).toBeGreaterThan(30);
});

test("BK-9 a deposit that arrives during a run of withdrawals waits for only one of them", async () => {
  const { issuer, deposit, sent } = setup();
  for (const cents of [100, 200, 300]) issuer.withdraw("Mia", cents);
  vi.spyOn(issuer.bank.log, "info").mockImplementationOnce(() =>
    writeFileSync(issuer.path("inbox", "late.xml"), deposit("A")),
  );
  await issuer.run();
  await issuer.run();
  expect(sent()).toEqual(["currency.lock", "currency.mint", "currency.lock", "currency.lock"]);
});

test("BK-9 a withdrawal waits for only one of each other account's many requests", async () => {
  const { issuer, flood } = setup();
  flood(100, true);
  const hold = issuer.withdraw();
  await issuer.run();
  expect(issuer.bank.withdrawals.get(hold)?.status).toBe("sent");
});
