import type { Machine } from "../../engine/module.ts";
import { claim, claimLapses } from "./claims.ts";
import { contest, contestLapses, resolve } from "./contests.ts";
import { offerExpires } from "./design.ts";
import { accept, offer, rescind } from "./handover.ts";
import { register, revise } from "./register.ts";
import { assign } from "./shares.ts";
import { approveRemix, represent, reprice, retire } from "./upkeep.ts";

/** Designs, their versions, and who earns by them (2b §4). */
export const designing = {
  name: "designs",
  operations: {
    "design.claim": claim,
    "design.register": register,
    "design.revise": revise,
    "design.reprice": reprice,
    "design.represent": represent,
    "design.approveRemix": approveRemix,
    "design.assign": assign,
    "design.offer": offer,
    "design.accept": accept,
    "design.rescind": rescind,
    "design.retire": retire,
    "design.contest": contest,
    "design.resolve": resolve,
  },
  timers: [claimLapses, offerExpires, contestLapses],
} as const satisfies Machine;
