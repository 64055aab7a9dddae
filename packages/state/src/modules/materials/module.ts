import type { Module } from "../../engine/module.ts";
import {
  accept,
  block,
  lose,
  merge,
  offer,
  offerExpires,
  register,
  rescind,
  split,
  unblock,
  withdraw,
} from "./lots.ts";

/** Lots of material and their mass balance. */
export const materialsModule = {
  name: "materials",
  operations: {
    "lot.register": register,
    "lot.split": split,
    "lot.merge": merge,
    "lot.offer": offer,
    "lot.accept": accept,
    "lot.rescind": rescind,
    "lot.lose": lose,
    "lot.withdraw": withdraw,
    "lot.block": block,
    "lot.unblock": unblock,
  },
  timers: [offerExpires],
} as const satisfies Module;
