import { rewardsModule } from "../../../src/modules/rewards/module.ts";
import { claimedWork, rewardClaims, rewards } from "../../../src/modules/rewards/records.ts";
import { timerName, type WalkDomain } from "../../walk/domain.ts";
import { lifecycle } from "../../walk/lifecycle.ts";
import { withAlteredReads, withModule } from "../../walk/planted-faults/planting.ts";
import { rewardViolations } from "./invariants.ts";
import { rewardActions } from "./walk-actions.ts";

export const rewardsWalk: WalkDomain = {
  name: "rewards",
  violations: rewardViolations,
  *openEntities(store) {
    for (const [, { funder, status }] of store.all(rewards)) if (status === "OPEN") yield funder;
    for (const [, { claimant, status }] of store.all(rewardClaims)) if (status === "PENDING") yield claimant;
  },
  *timers(store) {
    for (const [id, { status, until }] of store.all(rewards))
      if (status === "OPEN") yield timerName("reward.ends", until, id);
    for (const [id, { status, until }] of store.all(rewardClaims))
      if (status === "PENDING") yield timerName("reward.claimLapses", until, id);
  },
  lifecycles: [
    lifecycle(rewards, {
      statusOf: (it) => it.status,
      transitions: { OPEN: ["ENDED"], ENDED: [] },
      fieldViolation: (previous, current) =>
        current.paid < previous.paid ? "the paid total fell" : undefined,
    }),
    lifecycle(rewardClaims, {
      statusOf: (it) => it.status,
      transitions: { PENDING: ["PAID", "REJECTED", "LAPSED"], PAID: [], REJECTED: [], LAPSED: [] },
    }),
  ],
  directTests: {
    "rewards-once": { story: "reward-claimed.story" },
  },
  plantedFaults: [
    // RW-4: the same work can be claimed twice.
    ["rewards-once", withModule(rewardsModule, (ctx) => withAlteredReads(ctx, claimedWork, () => undefined))],
  ],
  productActions: [rewardActions, rewardActions],
};
