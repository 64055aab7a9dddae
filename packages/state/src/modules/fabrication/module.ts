import type { Module } from "../../engine/module.ts";
import { inspect } from "./inspection.ts";
import { abort, close, open, overdue } from "./jobs.ts";
import { produce, start, step } from "./production.ts";

/** Jobs, which turn material lots and licence quota into units. See docs/spec/modules/fabrication.md. */
export const fabricationModule = {
  name: "fabrication",
  operations: {
    "job.open": open,
    "job.start": start,
    "job.step": step,
    "job.produce": produce,
    "job.inspect": inspect,
    "job.close": close,
    "job.abort": abort,
  },
  timers: [overdue],
} as const satisfies Module;
