import type { Machine } from "../../engine/module.ts";
import { deliver, grant, licenceExpires, revoke, take } from "./licences.ts";

/** Licences to make versions (2b §4). */
export const licensing = {
  name: "licences",
  operations: {
    "licence.grant": grant,
    "licence.take": take,
    "licence.deliver": deliver,
    "licence.revoke": revoke,
  },
  timers: [licenceExpires],
} as const satisfies Machine;
