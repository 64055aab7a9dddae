import type { PageRoute } from "../ui/route.ts";

export const PRODUCTION_ROUTES: readonly PageRoute[] = [
  { path: "/workshop", load: async () => (await import("./machines-page.tsx")).MachinesPage },
  { path: "/workshop/materials", load: async () => (await import("./materials-page.tsx")).MaterialsPage },
  { path: "/workshop/seals", load: async () => (await import("./seals-page.tsx")).SealsPage },
  { path: "/workshop/offers", load: async () => (await import("./offers-page.tsx")).OffersPage },
  { path: "/workshop/offers/new", load: async () => (await import("./new-offer-page.tsx")).NewOfferPage },
  { path: "/workshop/jobs", load: async () => (await import("./jobs-page.tsx")).JobsPage },
];
