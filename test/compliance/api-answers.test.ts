import {
  balancesAnswer,
  batchAnswer,
  blockAnswer,
  blocksAnswer,
  clocksAnswer,
  eventAnswer,
  LISTINGS,
  participantAnswer,
  participantsAnswer,
  peersAnswer,
  proofAnswer,
  reputationAnswer,
  setChangesAnswer,
  statusAnswer,
  submitAnswer,
  threadAnswer,
  transactionAnswer,
  validatorsAnswer,
} from "@touchmark/client";
import { apiSchemas as given } from "@touchmark/node";
import { orders, participants, units } from "@touchmark/state";
import { expect, test } from "vitest";

/** What a client takes, and what a node gives under its own name for it. */
const ANSWERS = [
  ["submitAnswer", submitAnswer, given.submitted],
  ["batchAnswer", batchAnswer, given.submittedBatch],
  ["transactionAnswer", transactionAnswer, given.transactionAnswer],
  ["statusAnswer", statusAnswer, given.statusAnswer],
  ["blockAnswer", blockAnswer, given.blockAnswer],
  ["blocksAnswer", blocksAnswer, given.blockList],
  ["participantAnswer", participantAnswer, given.participantAnswer],
  ["participantsAnswer", participantsAnswer, given.participantList],
  ["reputationAnswer", reputationAnswer, given.reputationAnswer],
  ["balancesAnswer", balancesAnswer, given.balanceList],
  ["validatorsAnswer", validatorsAnswer, given.validatorList],
  ["setChangesAnswer", setChangesAnswer, given.setChangeList],
  ["peersAnswer", peersAnswer, given.peerList],
  ["clocksAnswer", clocksAnswer, given.clockList],
  ["proofAnswer", proofAnswer, given.proofAnswer],
  ["eventAnswer", eventAnswer, given.feedEvent],
  ["threadAnswer", threadAnswer, given.threadAnswer],
  ["list of participants", LISTINGS.participant.page, given.pageOf(given.recordOf(participants))],
  ["list of orders", LISTINGS.order.page, given.pageOf(given.recordOf(orders))],
  ["list of units", LISTINGS.unit.page, given.pageOf(given.recordOf(units))],
] as const;

test.each(ANSWERS)(
  "N-81 the client's %s has the form that the node gives it, to the last bound",
  (_, mine, theirs) => {
    expect(mine.shape).toEqual(theirs.shape);
  },
);
