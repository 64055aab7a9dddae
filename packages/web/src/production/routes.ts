import type { PageRoute } from "../ui/route.ts";

export const PRODUCTION_ROUTES: readonly PageRoute[] = [];
