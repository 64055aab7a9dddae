import { idToText } from "@touchmark/core";
import { kits, units } from "@touchmark/state";
import { accountText } from "../ids.ts";
import type { RowRule } from "../row-rule.ts";
import { rowRule, toMilliseconds } from "../row-rule.ts";
import { rewardClaims, rewards } from "@touchmark/state/rewards";

export const REWARD_ROWS: readonly RowRule[] = [
  rowRule("rwrd", rewards, ({ name, hold }) => ({ name, held: { rewardBudget: hold } })),
  rowRule("rwcl", rewardClaims, ({ reward, claimant, work, amount, claimedAt, status }, { state, text }) => {
    const isKit = work.kind === "kit";
    const subject = {
      activity: work.kind,
      subject: isKit ? idToText("kit", work.id) : idToText("unit", work.id),
    };
    const money = { currency: state.get(rewards, reward)?.currency, amount };
    const row = { id: text, reward: idToText("rwrd", reward), claimant: accountText(claimant), ...subject };
    return {
      name: isKit ? undefined : state.get(units, work.id)?.serial,
      version: isKit ? state.get(kits, work.id)?.version : undefined,
      details: { reward_claims: [{ ...row, ...money, claimed_at: toMilliseconds(claimedAt), status }] },
    };
  }),
];
