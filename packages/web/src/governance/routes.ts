import type { PageRoute } from "../ui/route.ts";

export const GOVERNANCE_ROUTES: readonly PageRoute[] = [];
