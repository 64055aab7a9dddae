import type { ActionKind } from "@touchmark/engine";
import { expect, test } from "vitest";
import { sampleSize } from "../../../../test/support/sample-size.ts";
import { GOALS } from "./goals.ts";
import { GovernanceRun } from "./search.ts";

const FIRST_SEED = Number(process.env["SEED"] ?? 1);
const SEEDS = Number(process.env["SEEDS"] ?? sampleSize({ quick: 3, full: 300 }));

test.each(Object.keys(GOALS) as ActionKind[])(
  "G-1 %s happens in time if an honest quorum votes for it, and nothing else happens",
  (kind) => {
    for (let seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++)
      expect(() => new GovernanceRun(kind, seed).run()).not.toThrow();
  },
);
