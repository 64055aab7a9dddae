import type { Machine } from "../../engine/module.ts";
import { install, remove } from "./assembly.ts";
import { regularise, retire, scrap } from "./endings.ts";
import { accept, offer, rescind } from "./offers.ts";
import { concede, rework } from "./quality.ts";
import { condition, fingerprint, flag, note, pledge, release, unflag } from "./remarks.ts";
import { offerExpires } from "./unit.ts";

/** Things with a serial: whose they are, who has them, what they are part of, and all that happened to them (2b §9). */
export const tracing = {
  name: "units",
  operations: {
    "unit.offer": offer,
    "unit.accept": accept,
    "unit.rescind": rescind,
    "unit.install": install,
    "unit.remove": remove,
    "unit.rework": rework,
    "unit.concede": concede,
    "unit.regularise": regularise,
    "unit.scrap": scrap,
    "unit.retire": retire,
    "unit.flag": flag,
    "unit.unflag": unflag,
    "unit.pledge": pledge,
    "unit.release": release,
    "unit.condition": condition,
    "unit.fingerprint": fingerprint,
    "unit.note": note,
  },
  timers: [offerExpires],
} as const satisfies Machine;
