import { blockBenches } from "./block/block.ts";
import { executorBench } from "./block/executor.ts";
import { manufacturingBlockBenches } from "./block/manufacturing.ts";
import { scaleBenches } from "./block/scale.ts";
import { cliStartBench } from "./cli-start.ts";
import { costsBench } from "./costs.ts";
import type { Bench } from "./figure.ts";
import { floodBench } from "./flood.ts";
import { clockBenches } from "./micro/clock.ts";
import { codecBenches } from "./micro/codec.ts";
import { commitBenches } from "./micro/commit.ts";
import { executeBenches } from "./micro/execute.ts";
import { hashBenches } from "./micro/hash.ts";
import { lightBenches } from "./micro/light.ts";
import { networkBenches } from "./micro/network.ts";
import { operationBenches } from "./micro/operations.ts";
import { orderBenches } from "./micro/order.ts";
import { replicaBenches } from "./micro/replica.ts";
import { sealBenches } from "./micro/seal.ts";
import { sealBlockBench } from "./micro/seal-block.ts";
import { signBenches } from "./micro/sign.ts";
import { treeBenches } from "./micro/tree.ts";
import { verifyBenches } from "./micro/verify.ts";
import { walBenches } from "./micro/wal.ts";
import { fairnessBenches } from "./net/fairness.ts";
import { manufacturingBench } from "./net/manufacturing.ts";
import { netBenches } from "./net/network.ts";
import { overloadBench } from "./net/overload.ts";
import { soakBenches } from "./net/soak.ts";
import { searchBench } from "./search.ts";
import { stateBench } from "./state/state.ts";
import { syncBench } from "./state/sync.ts";

/** The suites, by their command line names. */
export const SUITES: ReadonlyMap<string, readonly Bench[]> = new Map([
  [
    "micro",
    [
      ...codecBenches,
      ...hashBenches,
      ...verifyBenches,
      ...sealBenches,
      sealBlockBench,
      ...signBenches,
      ...orderBenches,
      ...replicaBenches,
      ...treeBenches,
      ...executeBenches,
      ...operationBenches,
      ...commitBenches,
      ...walBenches,
      ...clockBenches,
      ...networkBenches,
      ...lightBenches,
    ],
  ],
  ["block", [...blockBenches, ...manufacturingBlockBenches, executorBench]],
  ["costs", [costsBench]],
  ["scale", scaleBenches],
  ["state", [stateBench]],
  ["sync", [syncBench]],
  ["net", netBenches],
  ["manufacturing", [manufacturingBench]],
  ["overload", [overloadBench]],
  ["fairness", fairnessBenches],
  ["flood", [floodBench]],
  ["soak", soakBenches],
  ["cli", [cliStartBench]],
  ["search", [searchBench]],
]);
