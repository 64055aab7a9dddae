import type { Machine } from "../../engine/module.ts";
import { abort, close, overdue } from "./closing.ts";
import { inspect } from "./inspection.ts";
import { open } from "./opening.ts";
import { produce } from "./production.ts";
import { start, step } from "./steps.ts";

/** Jobs: what is made of which lots, on which machine, under which licence (2b §8). */
export const fabrication = {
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
} as const satisfies Machine;
