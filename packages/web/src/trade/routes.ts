import type { PageRoute } from "../ui/route.ts";

export const TRADE_ROUTES: readonly PageRoute[] = [];
