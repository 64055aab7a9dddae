import type { Module } from "@touchmark/engine";
import { reportCondition } from "./conditions.ts";
import * as equipment from "./equipment.ts";

/** Factory machines, their owners and their calibration. */
export const machinesModule = {
  name: "machines",
  operations: {
    "machine.register": equipment.register,
    "machine.update": equipment.update,
    "machine.rotate": equipment.rotate,
    "machine.suspend": equipment.suspend,
    "machine.resume": equipment.resume,
    "machine.retire": equipment.retire,
    "machine.reportCondition": reportCondition,
    "machine.offer": equipment.offer,
    "machine.accept": equipment.accept,
    "machine.rescind": equipment.rescind,
    "machine.calibrate": equipment.calibrate,
  },
  timers: [],
} as const satisfies Module;
