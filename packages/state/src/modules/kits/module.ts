import type { Machine } from "../../engine/module.ts";
import { publish, reprice, retire } from "./kits.ts";

/** Kits: tested ways to make a version on a machine (2b §4). */
export const kitting = {
  name: "kits",
  operations: {
    "kit.publish": publish,
    "kit.reprice": reprice,
    "kit.retire": retire,
  },
  timers: [],
} as const satisfies Machine;
