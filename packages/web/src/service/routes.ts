import type { PageRoute } from "../ui/route.ts";

export const MAINTENANCE_ROUTES: readonly PageRoute[] = [
  { path: "/maintenance", load: async () => (await import("./fleet-page.tsx")).FleetPage },
  { path: "/maintenance/:unit", load: async () => (await import("./unit-page.tsx")).UnitMaintenancePage },
];
