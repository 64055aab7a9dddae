import type { Module } from "../../engine/module.ts";
import { offerExpires } from "../unit-lifecycle/guards.ts";
import { condition, fingerprint, flag, note, pledge, release, unflag } from "./annotations.ts";
import { install, remove } from "./assembly.ts";
import { concede, regularise, retire, rework, scrap } from "./disposition.ts";
import { accept, offer, rescind } from "./transfers.ts";

/** Ownership, custody, assemblies and history of units. See docs/spec/modules/units.md. */
export const unitsModule = {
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
} as const satisfies Module;
