export { showReward } from "./reads.ts";
export type { DescribedClaim } from "./reward-page.ts";
export { acceptRewardClaims, claimRewards, createReward, rejectRewardClaim } from "./rewards.ts";
