import { NodeClock } from "@touchmark/node";
import { againstBaseline, type Bench } from "../figure.ts";

const silent = { jumped: () => undefined, suspended: () => undefined };

/** The cost of reading the node's clock, which timestamps every transaction. */
export const clockBenches: readonly Bench[] = [
  againstBaseline(
    {
      bench: "micro.clock.now",
      unit: "ns",
      baselineLabel: "process.hrtime.bigint",
      target: { of: "value", max: 100 },
    },
    () => {
      const clock = NodeClock.start(silent);
      return { work: () => clock.now(), baseline: () => process.hrtime.bigint() };
    },
  ),
];
