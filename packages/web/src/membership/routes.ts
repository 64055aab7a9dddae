import type { PageRoute } from "../ui/route.ts";

export const MEMBERSHIP_ROUTES: readonly PageRoute[] = [];
