import type { PageRoute } from "../ui/route.ts";

export const RECALL_ROUTES: readonly PageRoute[] = [
  { path: "/recalls", load: async () => (await import("./recalls-page.tsx")).RecallsPage },
  { path: "/recalls/:recall", load: async () => (await import("./recall-page.tsx")).RecallPage },
];
