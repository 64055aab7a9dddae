import { idToText } from "@touchmark/core";
import { money, type PaymentsOf } from "../../indexer/statements/payment-rule.ts";
import type { Domain } from "../domain.ts";
import { REWARD_INBOX } from "./inbox.ts";
import { REWARD_ROWS } from "./rows.ts";

const reward: PaymentsOf<"reward.paid"> = (it) => {
  const parties = { from: it.funder, to: it.claimant };
  return [{ ...money(it), ...parties, reason: "reward", record: idToText("rwrd", it.reward) }];
};

export const rewardsDomain: Domain = {
  name: "rewards",
  tables: [
    {
      name: "reward_claims",
      columns: `id TEXT PRIMARY KEY, reward TEXT NOT NULL, claimant TEXT NOT NULL, activity TEXT NOT NULL,
      subject TEXT NOT NULL, currency TEXT NOT NULL, amount INTEGER NOT NULL, claimed_at INTEGER NOT NULL,
      status TEXT NOT NULL`,
      recordColumn: "id",
    },
  ],
  rows: REWARD_ROWS,
  inbox: REWARD_INBOX,
  payments: { "reward.paid": reward },
};
