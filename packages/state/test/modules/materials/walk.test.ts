import { test } from "vitest";
import { runWalks } from "./walk.ts";

test.each([undefined, 0])(
  "B-1, B-2, B-3, B-4, Q-3 the ledger matches the reference model (timers per block: %s)",
  (blockTimersMax) => {
    runWalks(1, 8, { ops: 500, blockTimersMax });
  },
);
