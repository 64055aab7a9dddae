import { DAY, Duration, type Id, must } from "@touchmark/core";
import { expect } from "vitest";
import type { Op } from "../../../src/ledger/ledger.ts";
import {
  type Reward,
  type RewardClaim,
  type RewardWork,
  rewardClaims,
  rewards,
} from "../../../src/modules/rewards/records.ts";
import { amount } from "../../support/money.ts";
import { digestOf } from "../../support/parties.ts";
import { idIn } from "../certification/world.ts";
import { FabricationFixture } from "../fabrication/fabrication-fixture.ts";
import { rewardViolations } from "./invariants.ts";

export type RewardTerms = Omit<Extract<Op, { kind: "reward.open" }>, "kind">;

export const REVIEW_TERM = Duration.of(5n * DAY);

/** A test ledger on which Cy funds programmes, Ivo attests, and Mia makes units in DE-BY. */
export class RewardFixture extends FabricationFixture {
  rewardOp(change: Partial<RewardTerms> = {}): Op {
    return {
      kind: "reward.open",
      name: "Circular Bavaria",
      currency: "EUR",
      budget: amount(1_000),
      rates: [
        { activity: "production", amount: amount(100) },
        { activity: "kit", amount: amount(250) },
        { activity: "repair", amount: amount(200) },
        { activity: "remanufacture", amount: amount(300) },
        { activity: "recycling", amount: amount(50) },
      ],
      cap: amount(400),
      attestors: [this.ledger.id("Ivo")],
      designs: [],
      regions: ["DE"],
      until: this.after(30n * DAY),
      reviewTerm: REVIEW_TERM,
      ...change,
    };
  }

  openReward(change: Partial<RewardTerms> = {}): Id<"rwrd"> {
    return idIn(this.mustSend("Cy", this.rewardOp(change)), "reward.opened", "rwrd", "reward");
  }

  claimOp(reward: Id<"rwrd">, work: RewardWork, service?: Id<"srvc">): Op {
    return { kind: "reward.claim", reward, work, service };
  }

  claim(reward: Id<"rwrd">, work: RewardWork, by = "Mia"): Id<"rwcl"> {
    return idIn(this.mustSend(by, this.claimOp(reward, work)), "reward.claimed", "rwcl", "claim");
  }

  production(): RewardWork {
    return { kind: "production", id: this.liveUnit() };
  }

  /** Mia's claim for a new unit, on a new programme. */
  pendingClaim(): Id<"rwcl"> {
    return this.claim(this.openReward(), this.production());
  }

  /** Mia tests settings on her printer and publishes them. */
  kit(settings: string): RewardWork {
    const opening = { ...this.openOp(this.test(), { quantity: 1 }), settingsDigest: digestOf(settings) };
    const job = idIn(this.mustSend("Mia", opening), "job.opened", "job", "job");
    this.mustSend("printer", this.startOp(job), this.stepOp(job));
    const inspection = this.inspectOp(must(this.produce(job, 1)[0], "a test unit"));
    const publish = { kind: "kit.publish", job, reportDigest: digestOf("report"), fee: amount(0) };
    const receipt = this.mustSend("Mia", inspection, { kind: "job.close", job }, publish);
    return { kind: "kit", id: idIn(receipt, "kit.published", "kit", "kit") };
  }

  /** The unit's owner records that it repaired the unit itself. */
  serviceRecord(owner: string, unit: Id<"unit">, work = "repair"): Id<"srvc"> {
    const details = { summary: "", removed: [], installed: [], file: undefined, certificates: [] };
    const op = { kind: "service.record", unit, work, report: digestOf("report"), ...details };
    const receipt = this.mustSend(owner, op);
    const event = must(
      receipt.events.find((it) => it["service"] !== undefined),
      "the event of a service record",
    );
    return idIn(receipt, event.kind, "srvc", "service");
  }

  reward(id: Id<"rwrd">): Reward {
    return must(this.view.get(rewards, id), "a reward");
  }

  claimRecord(id: Id<"rwcl">): RewardClaim {
    return must(this.view.get(rewardClaims, id), "a claim");
  }

  override expectInvariants(): void {
    super.expectInvariants();
    expect(rewardViolations(this.ledger.store)).toEqual([]);
  }
}

export function approval(claim: Id<"rwcl">): Op {
  return { kind: "reward.approve", claim };
}

export function rejection(claim: Id<"rwcl">): Op {
  return { kind: "reward.reject", claim, reason: "No evidence" };
}
