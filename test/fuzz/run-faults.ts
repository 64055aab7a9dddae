/** Planted faults, which test the fuzzer itself. */
import { setTimeout } from "node:timers/promises";
import { assert } from "@touchmark/core";
import type { Target } from "../support/fuzz/target.ts";
import { runPlan } from "./cases.ts";

const FAULTS: Readonly<Record<string, Target["accepts"]>> = {
  throws(bytes) {
    assert(bytes[3] !== 0xff, "planted fault");
    return true;
  },
  async quadratic(bytes) {
    // On a fast host, the case could otherwise end too soon to be counted.
    if (bytes.length > 1_000) await setTimeout(100);
    return bytes.every(() => bytes.every((it) => it >= 0));
  },
  buffers: (bytes) => new Uint8Array(bytes.length * 2 ** 16).length > 0,
  exits: () => process.exit(1),
};

const sample = () => new Uint8Array(8);
await runPlan(() =>
  Promise.resolve(Object.entries(FAULTS).map(([name, accepts]) => ({ name, sample, accepts }))),
);
