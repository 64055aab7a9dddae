import type { PageRoute } from "../ui/route.ts";

export const REWARD_ROUTES: readonly PageRoute[] = [
  { path: "/rewards", load: async () => (await import("./rewards-page.tsx")).RewardsPage },
  { path: "/rewards/new", load: async () => (await import("./new-reward-page.tsx")).NewRewardPage },
  { path: "/rewards/:reward", load: async () => (await import("./reward-page.tsx")).RewardPage },
];
