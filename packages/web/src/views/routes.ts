import type { PageRoute } from "../ui/route.ts";

export const VIEW_ROUTES: readonly PageRoute[] = [
  { path: "/inbox", load: async () => (await import("./inbox-page.tsx")).InboxPage },
  { path: "/orders/:order", load: async () => (await import("./order-page.tsx")).OrderPage },
  { path: "/tasks", load: async () => (await import("./tasks-page.tsx")).TasksPage },
  { path: "/tasks/:task", load: async () => (await import("./tasks-page.tsx")).TaskPage },
];
