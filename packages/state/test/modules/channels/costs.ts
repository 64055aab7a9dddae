import { must, toId } from "@touchmark/core";
import { CHANNEL_ACCOUNTS_MAX, CHANNEL_CURRENCIES_MAX, participants } from "@touchmark/engine";
import { channelPools, channels } from "../../../src/modules/channels/records.ts";
import type { CostDomain, Recorder } from "../../costs/recorder.ts";
import { amount } from "../../support/money.ts";
import { digestOf } from "../../support/parties.ts";
import { MainFixture } from "./channel-fixture.ts";

function recordPayout(recorder: Recorder): void {
  const it = new MainFixture().closeFunded();
  const { ledger, id: channel } = it;
  const member = must(ledger.view.get(participants, ledger.id("Mia")), "a member");
  const pool = must(ledger.view.get(channelPools, { channel, currency: "EUR" }), "the pool");
  const accounts = Array.from({ length: CHANNEL_ACCOUNTS_MAX }, (_, i) =>
    toId("acct", digestOf(`member ${i}`).slice(0, 20)),
  );
  const currencies = Array.from({ length: CHANNEL_CURRENCIES_MAX }, (_, i) => ({
    code: `EU${i}`,
    decimals: 2,
  }));
  for (const account of accounts) ledger.plant(participants, account, member);
  for (const { code } of currencies)
    ledger.plant(channelPools, { channel, currency: code }, { ...pool, amount: amount(accounts.length) });
  ledger.plant(channels, channel, { ...it.channel, accounts, currencies });
  const payouts = currencies.flatMap(({ code }) =>
    accounts.map((account) => ({ account, currency: code, amount: amount(1) })),
  );
  recorder.watch(ledger);
  it.mustSend("Mia", { kind: "channel.settle", channel, payouts });
  ledger.wait(it.closure.agreeBy - ledger.now);
  it.mustSend("Arb", { kind: "channel.rule", channel, payouts });
}

export const channelsCosts: CostDomain = { operation: "channel.rule", record: recordPayout };
