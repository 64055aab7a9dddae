import type { PageRoute } from "../ui/route.ts";

export const EXPLORER_ROUTES: readonly PageRoute[] = [];
