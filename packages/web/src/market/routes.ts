import type { PageRoute } from "../ui/route.ts";

export const MARKET_ROUTES: readonly PageRoute[] = [];
