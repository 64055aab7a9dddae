import type { PageRoute } from "../ui/route.ts";

export const FINANCE_ROUTES: readonly PageRoute[] = [];
