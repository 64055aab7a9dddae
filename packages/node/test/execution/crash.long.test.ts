import { join } from "node:path";
import { Prng } from "@touchmark/core";
import { test } from "vitest";
import { killRepeatedly } from "./crash.ts";
import { temporaryDirectory } from "./threads.ts";

test.each(Array.from({ length: 14 }, (_, i) => i + 1))(
  "N-40 an executor that is killed fifteen times reaches the same state as an uninterrupted one (seed %i)",
  async (seed) => {
    await killRepeatedly(join(temporaryDirectory(), "chain"), new Prng(seed), 15);
  },
);
