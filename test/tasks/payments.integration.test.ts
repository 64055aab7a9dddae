import { ApiError } from "@touchmark/client";
import { holds } from "@touchmark/state";
import { resolve, TaskInput } from "@touchmark/tasks";
import * as payments from "@touchmark/tasks/payments";
import { expect, vi } from "vitest";
import { taskStories } from "./support/story.ts";

taskStories("payments", {
  async "a payer sends money and sets some aside, and the payee returns what was not released"(story) {
    const changes = await story.watchBalances("cy", "ben", "mia");
    await story.example(payments.transferMoney);
    expect(await changes()).toEqual({ cy: -1_250, ben: 1_250, mia: 0 });

    const { hold = "" } = await story.example(payments.createHold);
    expect(await story.failure(`pay hold release ${hold} --as mia`)).toContain("not the hold's releaser");
    await story.example(payments.releaseHold, { "hold1…": hold });
    expect(await story.run(`pay hold show ${hold} --as mia`)).toContain("30.00 EUR");
    await story.example(payments.cancelHold, { "hold1…": hold });
    expect(await changes()).toEqual({ cy: -2_000, ben: 0, mia: 2_000 });

    const second = await story.json("pay hold create mia 5 --as cy");
    await story.interrupted(`pay hold release ${second["hold"]} 5 --as cy`);
    expect(await changes()).toEqual({ cy: -500, ben: 0, mia: 500 });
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

  async "an issuer mints against attested reserves, burns, pays out a redemption and freezes a balance"(
    story,
  ) {
    const changes = await story.watchBalances("cy", "mia", "bank");
    await story.example(payments.attestReserves);
    await story.example(payments.mintMoney);
    expect(await story.failure("pay currency mint cy 20000000 --as bank")).toContain("reserves cover only");
    await story.run("pay transfer bank 500 --as cy");
    await story.example(payments.burnMoney);
    expect(await story.failure("pay redeem 1 --as mia")).toContain("needs your account details");
    const { hold = "" } = await story.example(payments.redeemMoney);
    expect(await story.run(`pay hold show ${hold} --as bank`)).toContain("file1");
    await story.example(payments.honourRedemption, { "hold1…": hold });
    expect(await changes()).toEqual({ cy: 0, mia: -10_000, bank: 0 });

    await story.example(payments.freezeBalance);
    expect(await story.failure("pay transfer cy 1 --as ben")).toContain("FROZEN");
    await story.example(payments.unfreezeBalance);
    await story.run("pay transfer cy 1 --as ben");
  },
});
