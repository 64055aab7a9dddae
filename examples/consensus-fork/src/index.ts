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
};
