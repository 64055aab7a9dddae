import type { Op } from "@touchmark/state";

export const REWARD_TITLES = {
  "reward.approve": "Approve and pay a reward",
  "reward.claim": "Claim a reward",
  "reward.open": "Open a reward programme, and set its budget aside",
  "reward.reject": "Reject a claim for a reward",
} satisfies Partial<Record<Op["kind"], string>>;
