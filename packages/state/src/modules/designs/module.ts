import type { Module } from "@touchmark/engine";
import { appeal, contest, contestLapses, resolve } from "./contests.ts";
import { accept, assign, confirmAuthorship, offer, rescind } from "./transfers.ts";
import {
  addRepresentation,
  approveRemix,
  claim,
  claimLapses,
  offerExpires,
  register,
  reprice,
  retire,
  revise,
} from "./versions.ts";

/** Designs, their versions, authorship and royalties. See docs/spec/manufacturing/modules/designs.md. */
export const designsModule = {
  name: "designs",
  operations: {
    "design.claim": claim,
    "design.register": register,
    "design.revise": revise,
    "design.reprice": reprice,
    "design.addRepresentation": addRepresentation,
    "design.approveRemix": approveRemix,
    "design.assign": assign,
    "design.offer": offer,
    "design.accept": accept,
    "design.rescind": rescind,
    "design.retire": retire,
    "design.contest": contest,
    "design.resolve": resolve,
    "design.appeal": appeal,
    "design.confirm": confirmAuthorship,
  },
  timers: [claimLapses, offerExpires, contestLapses],
} as const satisfies Module;
