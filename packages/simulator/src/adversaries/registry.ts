import type { CreateAdversary } from "../world/adversary.ts";
import { createBogusTips } from "./bogus-tips.ts";
import { createCorruptedMessages } from "./corrupted-messages.ts";
import { createEquivocatingLane } from "./equivocating-lane.ts";
import { createEquivocatingLeader } from "./equivocating-leader.ts";
import { createFalseFinals } from "./false-finals.ts";
import { createJunkTxids, createReplayedTransactions } from "./false-sightings.ts";
import { createFutureTimestamps, createLyingClocks, createPastTimestamps } from "./false-time.ts";
import { createForgedSnapshots } from "./forged-snapshots.ts";
import { createForgedViewChanges } from "./forged-view-changes.ts";
import { createHiddenOffers } from "./hidden-offers.ts";
import { createLanePoison } from "./lane-poison.ts";
import { createStaleTips } from "./stale-tips.ts";
import { createTwins } from "./twins.ts";
import {
  createSelectiveLane,
  createSilent,
  createSlow,
  createWithheldBatches,
  createWithheldBodies,
} from "./withholding.ts";

/** Two hosts that run the same validator key. */
export const TWINS = "twins";

/** Random runs usually lower the lane capacity for this adversary, so that one run can fill a lane. */
export const LANE_POISON = "lane-poison";

export const REPLAYED_TRANSACTIONS = "replayed-transactions";

export const CORRUPTED_MESSAGES = "corrupted-messages";

export const FORGED_SNAPSHOTS = "forged-snapshots";

/** All adversaries by name. The order of this list affects which adversaries a seed produces. */
export const ADVERSARIES: ReadonlyMap<string, CreateAdversary> = new Map<string, CreateAdversary>([
  ["silent", createSilent],
  ["slow", createSlow],
  ["equivocating-leader", createEquivocatingLeader],
  ["equivocating-lane", createEquivocatingLane],
  ["selective-lane", createSelectiveLane],
  ["past-timestamps", createPastTimestamps],
  ["future-timestamps", createFutureTimestamps],
  ["withheld-bodies", createWithheldBodies],
  ["withheld-batches", createWithheldBatches],
  ["hidden-offers", createHiddenOffers],
  ["junk-txids", createJunkTxids],
  ["stale-tips", createStaleTips],
  ["forged-view-changes", createForgedViewChanges],
  [REPLAYED_TRANSACTIONS, createReplayedTransactions],
  [TWINS, createTwins],
  ["lying-clocks", createLyingClocks],
  [LANE_POISON, createLanePoison],
  ["bogus-tips", createBogusTips],
  ["false-finals", createFalseFinals],
  [CORRUPTED_MESSAGES, createCorruptedMessages],
  [FORGED_SNAPSHOTS, createForgedSnapshots],
]);
