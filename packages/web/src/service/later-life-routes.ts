import type { PageRoute } from "../ui/route.ts";

export const LATER_LIFE_ROUTES: readonly PageRoute[] = [
  { path: "/warranties", load: async () => (await import("./claims-page.tsx")).ClaimsPage },
  { path: "/warranties/cores", load: async () => (await import("./cores-page.tsx")).CoresPage },
  { path: "/warranties/licences", load: async () => (await import("./licences-page.tsx")).LicencesPage },
];
