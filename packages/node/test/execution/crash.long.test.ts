import { join } from "node:path";
import { Prng } from "@touchmark/core";
import { test } from "vitest";
import { killOverAndOver } from "./crash.ts";
import { temporaryDirectory } from "./threads.ts";

test.each([1, 2, 3, 4])(
  "N-40 an executor that is killed thirty times ends where one ends that never was (seed %i)",
  async (seed) => {
    await killOverAndOver(join(temporaryDirectory(), "chain"), new Prng(seed), 30);
  },
);
