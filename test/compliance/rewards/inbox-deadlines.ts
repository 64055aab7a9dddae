import type { InboxAction } from "@touchmark/api";
import { type Deadlines, OPPORTUNITY } from "../inbox-flood/cases.ts";

export const REWARDS_DEADLINES: Deadlines<InboxAction<"rewards">> = {
  "reward.decide": OPPORTUNITY,
};
