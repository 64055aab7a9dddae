import { test } from "vitest";
import { sampleSize } from "../../../../../test/support/sample-size.ts";
import { runWalks } from "./walk.ts";

test.each(sampleSize({ quick: [undefined, 0], full: [undefined, 0, 1] }))(
  "B-1, B-2, B-3, B-4, Q-3 the ledger matches the reference model (timers per block: %s)",
  (blockTimersMax) => {
    runWalks(1, sampleSize({ quick: 4, full: 8 }), {
      ops: sampleSize({ quick: 500, full: 2_000 }),
      blockTimersMax,
    });
  },
);
