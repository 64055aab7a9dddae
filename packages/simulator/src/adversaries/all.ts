import type { CreateAdversary } from "../adversary.ts";
import { createBogusTips } from "./bogus-tips.ts";
import { createEquivocatingLane } from "./equivocating-lane.ts";
import { createEquivocatingLeader } from "./equivocating-leader.ts";
import { createForgedViewChanges } from "./forged-view-changes.ts";
import { createFutureTimestamps } from "./future-stamps.ts";
import { createHiddenOffers } from "./hidden-offers.ts";
import { createJunkTxids } from "./junk-txids.ts";
import { createLanePoison } from "./lane-poison.ts";
import { createLyingClocks } from "./lying-clocks.ts";
import { createPastTimestamps } from "./past-stamps.ts";
import { createResurrect } from "./resurrect.ts";
import { createSelectiveLane } from "./selective-lane.ts";
import { createSilent } from "./silent.ts";
import { createSlow } from "./slow.ts";
import { createStaleTips } from "./stale-tips.ts";
import { createTwins } from "./twins.ts";
import { createWithheldBatches } from "./withheld-batches.ts";
import { createWithheldContent } from "./withheld-content.ts";

/** The adversary that needs two machines. */
export const TWINS = "twins";

/** The adversary that wants lanes which a run can fill. */
export const LANE_POISON = "lane-poison";

/** Every adversary by its name. */
export const ADVERSARIES: ReadonlyMap<string, CreateAdversary> = new Map<string, CreateAdversary>([
  ["silent", createSilent],
  ["slow", createSlow],
  ["equivocating-leader", createEquivocatingLeader],
  ["equivocating-lane", createEquivocatingLane],
  ["selective-lane", createSelectiveLane],
  ["past-stamps", createPastTimestamps],
  ["future-stamps", createFutureTimestamps],
  ["withheld-content", createWithheldContent],
  ["withheld-batches", createWithheldBatches],
  ["hidden-offers", createHiddenOffers],
  ["junk-txids", createJunkTxids],
  ["stale-tips", createStaleTips],
  ["forged-view-changes", createForgedViewChanges],
  ["resurrect", createResurrect],
  [TWINS, createTwins],
  ["lying-clocks", createLyingClocks],
  [LANE_POISON, createLanePoison],
  ["bogus-tips", createBogusTips],
]);
