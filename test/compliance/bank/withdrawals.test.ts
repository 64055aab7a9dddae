import { DAY, HOUR, must, toId } from "@touchmark/core";
import { resumePayments } from "@touchmark/integrations";
import { holds, recoveryCount, SINGLETON_KEY, supplies } from "@touchmark/state";
import { holdOfPayment, paymentIdOf } from "@touchmark/tasks/internal/payments";
import { expect, test } from "vitest";
import { PAYER_IBAN, PAYER_NAME, statementXml, statusReportXml } from "../../support/bank-files.ts";
import { TestIssuer } from "./issuer.ts";

function requested(sender?: string) {
  const issuer = new TestIssuer();
  const hold = issuer.withdraw(sender);
  const paymentId = paymentIdOf(hold);
  const entry = (ref: string, more: object) =>
    statementXml([{ amount: "40.00", ref, paymentId, family: "ICDT", ...more }], { id: ref });
  return {
    issuer,
    hold,
    paymentId,
    entry,
    debit: entry("D", { isDebit: true }),
    returned: entry("R", { isReversal: true }),
    /** Mia's free money, the supply and the withdrawal's status. */
    outcome: () => [
      issuer.free("Mia"),
      issuer.ledger.view.get(supplies, "EUR")?.supply,
      issuer.bank.withdrawals.get(hold)?.status,
    ],
  };
}

async function sent() {
  const world = requested();
  await world.issuer.run();
  expect(world.issuer.collect()).toHaveLength(1);
  return world;
}

test("a payment id has 32 characters and gives back the hold's id", () => {
  for (const byte of [0, 1, 0xa7, 0xff]) {
    const hold = toId("hold", new Uint8Array(20).fill(byte));
    expect(paymentIdOf(hold)).toMatch(/^[0-9A-Z]{32}$/);
    expect(holdOfPayment(paymentIdOf(hold))).toEqual(hold);
  }
  expect(holdOfPayment("MUELL/FINP/RA12345")).toBeUndefined();
});

test("BK-4 a withdrawal is locked, written to one file, forgotten, and burned by its statement", async () => {
  const { issuer, paymentId, debit, outcome } = requested();
  await issuer.run();
  const [file, ...others] = issuer.collect();
  for (const text of [`<EndToEndId>${paymentId}<`, 'Ccy="EUR">40.00<', PAYER_IBAN, PAYER_NAME])
    expect(file).toContain(text);
  expect([others, outcome()]).toEqual([[], [6_000, 10_000, "sent"]]);
  expect(issuer.stored + issuer.logged.join()).not.toContain(PAYER_IBAN);
  await issuer.run(debit, debit);
  expect([issuer.collect(), outcome(), issuer.review]).toEqual([[], [6_000, 6_000, "paid"], []]);
});

test.each(["before", "after"] as const)(
  "BK-4 a crash %s the lock executes leads to exactly one file",
  async (crash) => {
    const { issuer } = requested();
    issuer.crash = crash;
    await expect(issuer.run()).rejects.toThrow("crashed");
    expect(issuer.collect()).toEqual([]);
    await issuer.run();
    await issuer.run();
    expect(issuer.collect()).toHaveLength(1);
  },
);

test.each([undefined, "before", "after"] as const)(
  "BK-4 a restored database writes no second file (crash at the lock before the backup: %s)",
  async (crash) => {
    const { issuer, outcome } = requested();
    issuer.crash = crash;
    if (crash !== undefined) await expect(issuer.run()).rejects.toThrow("crashed");
    issuer.backUp();
    await issuer.run();
    expect(issuer.collect()).toHaveLength(1);
    issuer.restore();
    await issuer.run();
    expect([issuer.collect(), outcome()]).toEqual([[], [6_000, 10_000, "sent"]]);
  },
);

test.each(["restore", "loseDatabase"] as const)(
  "BK-5 after %s, a node that shows the withdrawal as unlocked causes no second file and no refund",
  async (accident) => {
    const { issuer, hold, outcome } = requested();
    const unlocked = issuer.ledger.view.get(holds, hold);
    issuer.backUp();
    await issuer.run();
    issuer.collect();
    issuer[accident]();
    issuer.staleHold = unlocked;
    if (accident === "restore")
      await expect(issuer.run()).rejects.toMatchObject({ code: "REDEMPTION_LOCKED" });
    await issuer.run();
    expect([issuer.collect(), outcome()]).toEqual([[], [6_000, 10_000, "sent"]]);
  },
);

test("a withdrawal expires if only another participant has sent its bank account", async () => {
  const { issuer, outcome } = requested("Cy");
  await issuer.run();
  issuer.ledger.wait(5n * DAY);
  await issuer.run();
  expect([issuer.collect(), outcome()]).toEqual([[], [10_000, 10_000, "refunded"]]);
});

test("BK-8 a freeze returns a pending withdrawal to the frozen balance", async () => {
  const { issuer, outcome } = requested();
  issuer.freezeMia();
  await issuer.run();
  expect([issuer.collect(), outcome()]).toEqual([[], [10_000, 10_000, "refunded"]]);
});

test("BK-8 a freeze between the lock and the file keeps the file back until the freeze ends", async () => {
  const { issuer, outcome } = requested();
  issuer.crash = "after";
  await expect(issuer.run()).rejects.toThrow("crashed");
  issuer.freezeMia();
  await issuer.run();
  expect([issuer.collect(), outcome()]).toEqual([[], [6_000, 10_000, "requested"]]);
  issuer.ledger.send("Iss", { kind: "pay.unfreeze", currency: "EUR", account: issuer.ledger.id("Mia") });
  issuer.ledger.wait(HOUR);
  await issuer.run();
  expect([issuer.collect().length, outcome()]).toEqual([1, [6_000, 10_000, "sent"]]);
});

test.each([false, true])(
  "BK-8 a payment at the bank is burned despite a freeze (lock lost: %s)",
  async (isLost) => {
    const { issuer, hold, debit, outcome } = requested();
    const unlocked = must(issuer.ledger.view.get(holds, hold), "the hold");
    await issuer.run();
    if (isLost) issuer.ledger.plant(holds, hold, unlocked);
    issuer.freezeMia();
    issuer.bank.withdrawals.recheckLocks();
    await issuer.run(debit);
    expect([issuer.collect().length, outcome()]).toEqual([1, [6_000, 6_000, "paid"]]);
  },
);

test("BK-10 forged rejections refund no more than the daily limit, and a forged return mints no more", async () => {
  const { issuer, returned } = await sent();
  issuer.setDailyLimit(3_000);
  for (const cents of [2_000, 2_000]) {
    const hold = issuer.withdraw("Mia", cents);
    await issuer.run();
    await issuer.run(statusReportXml(paymentIdOf(hold), "AC04"));
  }
  await issuer.run(returned);
  expect([issuer.free("Mia"), issuer.review]).toEqual([4_000, ["rejection-limit", "daily-limit"]]);
});

test("a withdrawal is refunded if the database is lost between its lock and its file", async () => {
  const { issuer, outcome } = requested();
  issuer.crash = "after";
  await expect(issuer.run()).rejects.toThrow("crashed");
  issuer.loseDatabase();
  await issuer.run();
  expect([issuer.collect(), outcome()]).toEqual([[], [10_000, 10_000, "refunded"]]);
});

test("BK-5 a confirmed rejection refunds a withdrawal, but the rejection of a second copy does not", async () => {
  const { issuer, paymentId, outcome } = await sent();
  await issuer.run(statusReportXml(paymentId, "AM05"));
  expect([outcome(), issuer.review]).toEqual([[6_000, 10_000, "sent"], ["rejection-unclear"]]);
  await issuer.run(statusReportXml(paymentId, "AC04"));
  expect(outcome()).toEqual([10_000, 10_000, "refunded"]);
});

const ORDERS = ["DR", "RD", "DRJ", "RJD", "DJR", "JDR", "JRD"];

test.each(ORDERS)(
  "a debit, its return and a rejection give the money back once, in the order %s",
  async (order) => {
    const { issuer, paymentId, debit, returned, outcome } = await sent();
    const files = [...order].map(
      (it) => ({ D: debit, R: returned })[it] ?? statusReportXml(paymentId, "AC04"),
    );
    for (const file of files) await issuer.run(file);
    expect(outcome()).toEqual([10_000, 10_000, order.startsWith("J") ? "refunded" : "returned"]);
    issuer.loseDatabase();
    await issuer.run(...files.toReversed());
    expect(outcome().slice(0, 2)).toEqual([10_000, 10_000]);
  },
);

test("a second return, a second debit and a wrong amount change nothing", async () => {
  const { issuer, entry, debit, returned, outcome } = await sent();
  await issuer.run(entry("W", { isDebit: true, amount: "39.00" }));
  expect(outcome()).toEqual([6_000, 10_000, "sent"]);
  await issuer.run(debit, returned, entry("D2", { isDebit: true }), entry("R2", { isReversal: true }));
  await issuer.run();
  expect(outcome()).toEqual([10_000, 10_000, "returned"]);
  expect(issuer.review).toEqual(["withdrawal-mismatch", "withdrawal-mismatch", "reference-reused"]);
});

test("a payer who puts a payment id on its own transfer does not end the withdrawal", async () => {
  const { issuer, entry, outcome } = await sent();
  await issuer.run(entry("C", {}));
  expect([outcome(), issuer.review]).toEqual([[6_000, 10_000, "sent"], ["unmatched"]]);
});

const DIRECT_DEBITS: readonly (readonly [string, string, string])[] = [
  ["its mandate", "</Refs>", "<MndtId>M1</MndtId></Refs>"],
  ["its code", "ICDT", "RDDT"],
];

test.each(DIRECT_DEBITS)(
  "a direct debit that carries a payment id and is then refunded mints nothing, if the bank shows %s",
  async (_, from, to) => {
    const { issuer, entry, debit, returned, outcome } = await sent();
    await issuer.run(entry("DD", { isDebit: true }).replace(from, to));
    expect(outcome()).toEqual([6_000, 10_000, "sent"]);
    await issuer.run(debit, returned.replace(from, to));
    expect([outcome(), issuer.review]).toEqual([
      [6_000, 6_000, "paid"],
      ["unexpected-debit", "reversed"],
    ]);
  },
);

test.each([undefined, "OTHR"])(
  "BK-5 a direct debit by the withdrawal's own creditor burns and mints nothing, if its code is %s",
  async (family) => {
    const { issuer, entry, debit, outcome } = await sent();
    await issuer.run(entry("DD", { isDebit: true, family }), entry("DR", { isReversal: true, family }));
    expect(outcome()).toEqual([6_000, 10_000, "sent"]);
    await issuer.run(debit);
    expect([outcome(), issuer.review]).toEqual([
      [6_000, 6_000, "paid"],
      ["transfer-unconfirmed", "transfer-unconfirmed"],
    ]);
  },
);

test("BK-7 a lock that a recovery has lost is repeated without a second file, and no new file leaves before", async () => {
  const { issuer, hold } = requested();
  const unlocked = issuer.ledger.view.get(holds, hold);
  await issuer.run();
  issuer.collect();
  if (unlocked !== undefined) issuer.ledger.plant(holds, hold, unlocked);
  issuer.ledger.plant(recoveryCount, SINGLETON_KEY, 1);
  const second = issuer.withdraw();
  await expect(issuer.run()).rejects.toThrow("paused");
  expect(issuer.collect()).toEqual([]);
  await resumePayments(issuer.bank.ledger, issuer.bank.store);
  await issuer.run();
  expect(issuer.collect()).toEqual([expect.stringContaining(paymentIdOf(second))]);
  expect(issuer.ledger.view.get(holds, hold)).toMatchObject({ until: undefined });
});
