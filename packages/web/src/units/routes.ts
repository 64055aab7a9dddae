import type { PageRoute } from "../ui/route.ts";

export const UNIT_ROUTES: readonly PageRoute[] = [
  { path: "/units/check/:seal", load: async () => (await import("./check-chip-page.tsx")).CheckChipPage },
  { path: "/labels", load: async () => (await import("./codes-page.tsx")).CodesPage },
];
