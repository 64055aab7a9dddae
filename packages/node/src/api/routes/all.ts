import type { Route } from "../route.ts";
import { aboutRoutes } from "./about.ts";
import { BLOCK_ROUTES } from "./blocks.ts";
import { EVENT_ROUTES } from "./events.ts";
import { LEDGER_ROUTES } from "./ledger.ts";
import { NODE_ROUTES } from "./node.ts";
import { SUBMIT_ROUTES } from "./submit.ts";
import { ENTITY_ROUTES } from "./things.ts";
import { TRANSACTION_ROUTES } from "./transactions.ts";
import { UNIT_ROUTES } from "./units.ts";

/** N-70: all that the API serves. */
export const ROUTES: readonly Route[] = [
  ...SUBMIT_ROUTES,
  ...TRANSACTION_ROUTES,
  ...BLOCK_ROUTES,
  ...LEDGER_ROUTES,
  ...ENTITY_ROUTES,
  ...NODE_ROUTES,
  ...EVENT_ROUTES,
  ...UNIT_ROUTES,
  ...aboutRoutes(() => ROUTES),
];
