import type { PageRoute } from "../ui/route.ts";

export const MARKET_ROUTES: readonly PageRoute[] = [
  { path: "/", load: async () => (await import("./catalogue-page.tsx")).CataloguePage },
  { path: "/designs/:version", load: async () => (await import("./design-page.tsx")).DesignPage },
  { path: "/publish", load: async () => (await import("./publish-page.tsx")).PublishPage },
  { path: "/my/designs", load: async () => (await import("./my-designs-page.tsx")).MyDesignsPage },
  { path: "/makers", load: async () => (await import("./makers-page.tsx")).MakersPage },
  {
    path: "/participants/:account",
    load: async () => (await import("./participant-page.tsx")).ParticipantPage,
  },
];
