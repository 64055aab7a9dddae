import type { PageRoute } from "../ui/route.ts";

export const GOVERNANCE_ROUTES: readonly PageRoute[] = [
  { path: "/governance", load: async () => (await import("./governance-page.tsx")).GovernancePage },
  { path: "/governance/:proposal", load: async () => (await import("./proposal-page.tsx")).ProposalPage },
];
