import type { PageRoute } from "../ui/route.ts";

export const FILES_ROUTES: readonly PageRoute[] = [];
