import { ApiError, op } from "@touchmark/client";
import { holds } from "@touchmark/state";
import {
  field,
  performTask,
  resolve,
  type Summary,
  TaskClient,
  TaskInput,
  task,
} from "@touchmark/tasks/internal";
import * as payments from "@touchmark/tasks/payments";
import { expect, vi } from "vitest";
import { ISSUER_IBAN, PAYER_IBAN } from "../../../../test/support/bank-files.ts";
import { fillInboxPage } from "../../../../test/support/small-holds.ts";
import { taskStories } from "../../../../test/support/stories/story.ts";
import { lockWithdrawal, startBankServer } from "../../../../test/support/stories/withdrawals.ts";

/** It shows no summary of its own. */
const payUnconfirmed = task({
  name: "pay.unconfirmed",
  operations: ["pay.transfer"],
  title: "Pay without a summary",
  summary: "Pay without a summary",
  examples: ["ben 5"],
  input: { to: field.participant("Payee"), amount: field.money("Amount"), currency: field.currency() },
  execute: (_, input, run) => run.submit("pay", () => op("pay.transfer", input)),
  report: "Paid.",
});

taskStories("payments", {
  async "a payer sends money and sets some aside, and the payee returns what was not released"(story) {
    const changes = await story.watchBalances("cy", "ben", "mia");
    await story.example(payments.transferMoney);
    expect(await changes()).toEqual({ cy: -1_250, ben: 1_250, mia: 0 });

    const { hold = "" } = await story.example(payments.createHold);
    expect(await story.failure(`pay hold release ${hold} --as mia`)).toContain("not the hold's releaser");
    await story.example(payments.releaseHold, { "hold1…": hold });
    expect(await story.run(`pay hold show ${hold} --as mia`)).toContain("30.00 EUR");
    expect(await story.read(payments.showHold, { "hold1…": hold })).toMatch(/payee +mia/);
    await story.example(payments.cancelHold, { "hold1…": hold });
    expect(await changes()).toEqual({ cy: -2_000, ben: 0, mia: 2_000 });

    const second = await story.json("pay hold create mia 5 --as cy");
    await story.interrupted(`pay hold release ${second["hold"]} 5 --as cy`);
    expect(await changes()).toEqual({ cy: -500, ben: 0, mia: 500 });
  },

  async "the inbox says that a group has another page, and shows the hold on that page"(story) {
    await fillInboxPage(await story.as("cy"), await (await story.as("ben")).me());
    await story.run("pay hold create ben 5 --releaser ben --expires 2d --as cy");

    const firstPage = await story.run("inbox --as ben");
    const [, cursor] = /Continue with the group own, after (\w+)/.exec(firstPage) ?? [];
    const secondPage = await story.run(`inbox --group own --after ${cursor} --as ben`);

    expect(firstPage).toContain("YOUR MONEY AND GOODS");
    expect(secondPage.match(/pay hold release/g)).toHaveLength(1);
    expect(secondPage).not.toContain("another page");
    expect(await story.failure(`inbox --after ${cursor} --as ben`)).toContain("Name the group too");
  },

  async "an input error names the flag of its field"(story) {
    const create = "design create hub.stl --as ada --price";
    expect(await story.failure(`${create} 1.005`)).toMatch(/^USAGE: .* \(--price\)$/m);
    expect(await story.failure(`${create} ""`)).toContain("--price is empty");
  },

  async "a task asks for confirmation if only the node's list supplies the currency of an amount"(story) {
    const confirm = vi.fn((_: Summary) => Promise.resolve(false));
    const client = new TaskClient({ ...(await story.as("cy")).options, confirm });
    const changes = await story.watchBalances("ben");
    const entries = (amount: string) => ({ to: "ben", amount });
    await expect(performTask(client, payUnconfirmed, entries("5"))).rejects.toMatchObject({
      code: "CANCELLED",
    });
    const lines = [{ label: "Amount", value: "5.00 EUR" }];
    expect(confirm.mock.calls).toEqual([[{ title: payUnconfirmed.title, lines }]]);
    expect(await changes()).toEqual({ ben: 0 });

    await performTask(client, payUnconfirmed, entries("5 EUR"));
    expect(confirm).toHaveBeenCalledOnce();
    expect(await changes()).toEqual({ ben: 500 });
  },

  async "a node cannot choose the currency of an amount by hiding the record"(story) {
    const { hold = "" } = await story.json("pay hold create mia 5 --as cy");
    const client = await story.as("cy");
    const given = { hold: (await resolve(client, holds, hold)).id };
    const denial = new ApiError({ code: "ACCESS_DENIED", status: 403, title: "Access denied", detail: "" });
    vi.spyOn(client, "get").mockRejectedValueOnce(denial);
    const input = new TaskInput(client, payments.releaseHold.input, { given, entries: { amount: "5" } });
    await expect(input.all()).rejects.toBe(denial);
  },

  async "an issuer mints against attested reserves, burns and freezes a balance"(story) {
    const changes = await story.watchBalances("cy", "bank");
    await story.example(payments.attestReserves);
    await story.run("pay currency attest 20000000 EUR --report reserves.pdf --daily-limit 777 --as attestor");
    expect(await story.run("pay currency show EUR --as bank")).toContain("777.00 EUR");
    await story.example(payments.approveCredit, { "3f9a…": "3f9a".repeat(16) });
    await story.example(payments.mintMoney);
    expect(await story.failure("pay currency mint cy 20000000 --as bank")).toContain("reserves cover only");
    await story.run("pay transfer bank 500 --as cy");
    await story.example(payments.burnMoney);
    expect(await changes()).toEqual({ cy: 0, bank: 0 });

    await story.example(payments.freezeBalance);
    expect(await story.failure("pay transfer cy 1 --as ben")).toContain("FROZEN");
    await story.example(payments.unfreezeBalance);
    await story.run("pay transfer cy 1 --as ben");
  },

  async "a maker withdraws twice, and the issuer marks one withdrawal as paid and refunds the other"(story) {
    const changes = await story.watchBalances("mia");
    const withdraw = (iban: string) => `pay withdraw 5 EUR --iban ${iban} --holder Mia --as mia`;
    expect(await story.failure(withdraw(PAYER_IBAN))).toContain("cannot be paid in or out by bank transfer");
    await startBankServer(story);
    expect(await story.read(payments.showPayInDetails)).toMatch(/amount +50\.00 EUR/);
    expect(await story.read(payments.listWithdrawals)).toContain("No withdrawals.");
    expect(await story.failure(withdraw(PAYER_IBAN.replace(/.$/, "2")))).toContain("not a valid IBAN");
    expect(await story.failure(withdraw(ISSUER_IBAN))).toContain("Enter your own IBAN");
    expect(await story.failure(withdraw(PAYER_IBAN).replace("5 EUR", "0.99 EUR"))).toContain("1.00 EUR");
    await story.example(payments.setMinimumWithdrawal);
    expect(await story.failure(withdraw(PAYER_IBAN).replace("5 EUR", "4.99 EUR"))).toContain("5.00 EUR");
    expect(await changes()).toEqual({ mia: 0 });

    const { hold: paid = "" } = await story.example(payments.withdrawMoney);
    const { hold: refunded = "" } = await story.json(withdraw(PAYER_IBAN));
    expect(await story.failure(`pay currency honour ${paid} --as bank`)).toContain("REDEMPTION_NOT_LOCKED");
    for (const hold of [paid, refunded]) await lockWithdrawal(story, hold);
    expect(await story.run(`pay hold show ${paid} --as bank`)).toContain("locked");
    await story.example(payments.honourRedemption, { "hold1…": paid });
    await story.example(payments.refundRedemption, { "hold1…": refunded });
    expect(await changes()).toEqual({ mia: -10_000 });
  },
});
