import { registerDomains } from "../src/declarations/registry.ts";
import { DOMAINS } from "../src/domains.ts";
import { allRoutes } from "../src/shell/routes.ts";

/** The path pattern of every page of the app. */
export function routePatterns(): readonly string[] {
  registerDomains(DOMAINS);
  return allRoutes().map(([pattern]) => pattern);
}
