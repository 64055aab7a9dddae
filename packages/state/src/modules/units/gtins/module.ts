import type { Module } from "@touchmark/engine";
import { assignLot, assignUnits, unassignLot, unassignUnit } from "./assignments.ts";
import { authorize, confirmPrefix, deauthorize, revokePrefix } from "./prefixes.ts";

/** GS1 company prefixes and GTINs. See docs/spec/manufacturing/modules/gtins.md. */
export const gtinsModule = {
  name: "gtins",
  operations: {
    "gtin.confirmPrefix": confirmPrefix,
    "gtin.revokePrefix": revokePrefix,
    "gtin.authorize": authorize,
    "gtin.deauthorize": deauthorize,
    "gtin.assignUnits": assignUnits,
    "gtin.unassignUnit": unassignUnit,
    "gtin.assignLot": assignLot,
    "gtin.unassignLot": unassignLot,
  },
  timers: [],
} as const satisfies Module;
