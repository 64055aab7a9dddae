import { DAY, Duration, type Id, Nanos, toId } from "@touchmark/core";
import type { Op } from "../../../src/ledger/ledger.ts";
import {
  type Case,
  casesOf,
  exhaustOpenObjects,
  mergeLegalEntities,
  unverify,
} from "../../refusals/cases.ts";
import { freeze, pause } from "../../refusals/orders.ts";
import type { LedgerOptions } from "../../support/ledger.ts";
import { amount } from "../../support/money.ts";
import { approval, REVIEW_TERM, RewardFixture, type RewardTerms, rejection } from "./reward-fixture.ts";

const NOTHING = new Uint8Array(20);

function open(it: RewardFixture, change: Partial<RewardTerms> = {}) {
  return it.send("Cy", it.rewardOp(change));
}

/** Opens a programme, makes a unit, applies `prepare` and then claims. */
function claim(
  it: RewardFixture,
  prepare: (reward: Id<"rwrd">) => unknown = () => undefined,
  terms: Partial<RewardTerms> = {},
) {
  const reward = it.openReward(terms);
  const work = it.production();
  prepare(reward);
  return it.send("Mia", it.claimOp(reward, work));
}

function decisions(decide: (claim: Id<"rwcl">) => Op) {
  return {
    ok: (it: RewardFixture) => it.send("Ivo", decide(it.pendingClaim())),
    NOT_FOUND: (it: RewardFixture) => it.send("Ivo", decide(toId("rwcl", NOTHING))),
    NOT_YOURS: (it: RewardFixture) => it.send("Cy", decide(it.pendingClaim())),
    WRONG_STATUS: (it: RewardFixture) => {
      const id = it.pendingClaim();
      it.send("Ivo", decide(id), decide(id));
    },
  };
}

const ONE_UNIT = { rates: [{ activity: "production", amount: amount(100) }], cap: amount(100) } as const;

const PROGRAMMES = casesOf((options: LedgerOptions) => new RewardFixture(options), {
  "reward.open": {
    ok: (it) => open(it),
    REWARD_TERMS_INVALID: (it) => open(it, { regions: [] }),
    DUPLICATE: (it) => open(it, { attestors: [it.ledger.id("Ivo"), it.ledger.id("Ivo")] }),
    NOT_VERIFIED: (it) => [unverify(it.ledger, "Ivo"), open(it)],
    NOT_FOUND: (it) => open(it, { designs: [toId("dsgn", NOTHING)] }),
    DEADLINE_PASSED: (it) => open(it, { until: it.ledger.now }),
    DEADLINE_OUT_OF_BOUNDS: (it) => open(it, { reviewTerm: Duration.of(730n * DAY) }),
    TOO_MANY_OPEN: (it) => [exhaustOpenObjects(it.ledger, "Cy"), open(it)],
    INSUFFICIENT_FUNDS: (it) => open(it, { budget: amount(10_001) }),
    FROZEN: (it) => [freeze(it, "Cy"), open(it)],
    CURRENCY_PAUSED: (it) => [pause(it), open(it)],
  },
  "reward.claim": {
    ok: (it) => claim(it),
    NOT_FOUND: (it) => it.send("Mia", it.claimOp(toId("rwrd", NOTHING), it.production())),
    DEADLINE_PASSED: (it) => claim(it, () => it.ledger.wait(30n * DAY)),
    NOT_VERIFIED: (it) => claim(it, () => unverify(it.ledger, "Mia")),
    NOT_INDEPENDENT: (it) => claim(it, () => mergeLegalEntities(it.ledger, "Mia", "Ivo")),
    TOO_MANY_OPEN: (it) => claim(it, () => exhaustOpenObjects(it.ledger, "Mia")),
    WORK_NOT_RECORDED: (it) => it.send("Max", it.claimOp(it.openReward(), it.production())),
    WORK_NOT_ELIGIBLE: (it) => claim(it, undefined, { regions: ["NL"] }),
    REWARD_CLAIMED: (it) => {
      const op = it.claimOp(it.openReward(), it.production());
      it.send("Mia", op, op);
    },
    REWARD_CAP_REACHED: (it) => claim(it, (reward) => it.claim(reward, it.production()), ONE_UNIT),
    REWARD_EXHAUSTED: (it) => {
      const reward = it.openReward({ budget: amount(400) });
      it.claim(reward, it.kit("fast"));
      const id = it.liveUnit();
      it.sell(id, "Mia", "Max");
      it.send("Max", it.claimOp(reward, { kind: "repair", id }, it.serviceRecord("Max", id)));
    },
  },
  "reward.approve": {
    ...decisions(approval),
    NOT_VERIFIED: (it) => {
      const id = it.pendingClaim();
      unverify(it.ledger, "Mia");
      it.send("Ivo", approval(id));
    },
    NOT_INDEPENDENT: (it) => {
      const id = it.pendingClaim();
      mergeLegalEntities(it.ledger, "Ivo", "Mia");
      it.send("Ivo", approval(id));
    },
  },
  "reward.reject": decisions(rejection),
  "reward.ends": { ok: (it) => [it.openReward(), it.ledger.wait(30n * DAY)] },
  "reward.claimLapses": { ok: (it) => [it.pendingClaim(), it.ledger.wait(REVIEW_TERM)] },
});

/** The deadline has passed but the timer is still queued. */
function overdue(decide: (claim: Id<"rwcl">) => Op) {
  return {
    DEADLINE_PASSED: (it: RewardFixture) => {
      const id = it.pendingClaim();
      it.ledger.sendAny({ by: "Ivo", ops: [decide(id)], time: Nanos.of(it.claimRecord(id).until + 1n) });
    },
  };
}

const OVERDUE = casesOf((options: LedgerOptions) => new RewardFixture({ ...options, blockTimersMax: 0 }), {
  "reward.approve": overdue(approval),
  "reward.reject": overdue(rejection),
});

export const REWARDS: readonly Case[] = [...PROGRAMMES, ...OVERDUE];
