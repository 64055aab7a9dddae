import type { Txid } from "@touchmark/core";
import { LaneRewriter } from "../../src/adversaries/lane-rewriter.ts";
import type { Adversary, AdversaryContext } from "../../src/world/adversary.ts";

export const FLOOD = "replayed-transactions";
const SIGHTINGS_PER_BATCH = 100;

/** Pads every batch with an ordered txid. Such sightings are not live, so `liveMax` does not limit them. */
function createFlood(world: AdversaryContext): Adversary {
  let ordered: Txid | undefined;
  const lane = new LaneRewriter(world, ({ head, sightings }) => {
    const txid = ordered;
    if (txid === undefined) return undefined;
    const junk = Array.from({ length: SIGHTINGS_PER_BATCH }, () => ({ txid, timestamp: head }));
    return { head, sightings: [...sightings, ...junk] };
  });
  return {
    intercept(_input, effects) {
      for (const it of effects)
        if (it.kind === "deliver") ordered = it.block.transactions[0]?.txid ?? ordered;
      return lane.intercept(effects);
    },
  };
}

/** Replaces the milder adversary of the same name, which random plans accept. */
export const adversaries = new Map([[FLOOD, createFlood]]);
