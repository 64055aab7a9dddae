import type { ReplicaConfig } from "@touchmark/consensus";
import { Tendermint } from "./tendermint.ts";

export function createReplica(config: ReplicaConfig): Tendermint {
  return new Tendermint(config);
}

/** Only the simulator reads this. */
export const simulation = {
  properties: ["agreement", "no-double-sign", "at-most-once", "validity", "progress"],
  hasEpochs: false,
  hasSnapshots: false,
  messageRoles: { proposal: "preprepare", prevote: "prepare", precommit: "commit", value: "block" },
  assumptions: [
    "Safe while at most f of 3f + 1 validators are Byzantine. Progress also needs bounded message delays.",
    "The proposer decides the order. Proposers take turns, so a Byzantine one orders only some of the blocks.",
    "No pipelining or speculative execution: a height starts when its parent is final. Its figures therefore differ from Touchmark's for more reasons than the order.",
  ],
};
