import { test } from "vitest";
import { runWalks } from "./walk.ts";

test.each([undefined, 0, 1])(
  "B-1, B-2, B-3, B-4, Q-3 the ledger matches the reference model over long walks (timers per block: %s)",
  (blockTimersMax) => {
    runWalks(100, 40, { ops: 2_000, blockTimersMax });
  },
);
