import { Amount, DAY, Duration, HOUR, type Id, type Nanos } from "@touchmark/core";
import { balances } from "@touchmark/engine";
import type { rewardsModule } from "../../../src/modules/rewards/module.ts";
import {
  claimedWork,
  REWARD_ACTIVITIES,
  type RewardWork,
  rewardClaims,
  rewards,
} from "../../../src/modules/rewards/records.ts";
import { designs } from "../../../src/records/designs.ts";
import { kits } from "../../../src/records/kits.ts";
import { services } from "../../../src/records/meters.ts";
import { jobPeriods } from "../../../src/records/recalls.ts";
import { unitConditions } from "../../../src/records/remanufacture.ts";
import { units } from "../../../src/records/units.ts";
import type { ActionTable, WalkAction, World } from "../../walk/world.ts";
import { refurbish } from "../remanufacture/walk-actions.ts";

/** Budgets and caps are a few rates large, so that walks reach both. */
function open(world: World): WalkAction | undefined {
  const funded = world.pickLikely(balances, ({ free, frozen }) => free > 20 && frozen === undefined);
  if (funded === undefined) return undefined;
  const { account, currency } = funded[0];
  const rates = REWARD_ACTIVITIES.filter((it) => it === "repair" || world.chance(0.9)).map((activity) => ({
    activity,
    amount: world.amountUpTo(4),
  }));
  const cap = Amount.of(world.prng.between(world.chance(0.95) ? 4 : 1, 8));
  const isLocal = rates.some((it) => it.activity === "production");
  const design = world.chance(0.15) ? world.pickMatching(designs, () => true)?.[0] : undefined;
  return world.by(account, {
    kind: "reward.open",
    name: "Circular region",
    currency,
    budget: Amount.of(cap + world.pick([0, 0, 0, 2, 10])),
    rates,
    cap,
    attestors: Array.from({ length: world.pick([1, 1, 2]) }, () => world.anyParticipant()),
    designs: design === undefined ? [] : [design],
    regions: isLocal ? [world.pick(["DE", "DE", "DE", "DE-BY", "NL"])] : [],
    until: world.chance(0.7)
      ? world.after(world.pick([30n, 100n, 400n]) * DAY)
      : world.deadline(world.parameter("deadlineMax")),
    reviewTerm: Duration.of(world.pick([HOUR, 3n * DAY, 20n * DAY, 20n * DAY])),
  });
}

interface Candidate {
  readonly work: RewardWork;
  readonly by: Id<"acct">;
  readonly at: Nanos | undefined;
  readonly service?: Id<"srvc">;
}

/** All the work on the ledger that some programme could reward. */
function* recordedWork(world: World): Iterable<Candidate> {
  for (const [id, { maker, job, status }] of world.all(units))
    if (status === "LIVE")
      yield { work: { kind: "production", id }, by: maker, at: world.find(jobPeriods, job)?.from };
  for (const [id, it] of world.all(kits))
    yield { work: { kind: "kit", id }, by: it.author, at: it.publishedAt };
  for (const [service, it] of world.all(services))
    yield { work: { kind: "repair", id: it.unit }, by: it.organisation, at: it.at, service };
  for (const [id, { repaired, reconditioned, remanufactured, recycled }] of world.all(unitConditions)) {
    const repair = repaired ?? reconditioned;
    if (repair !== undefined) yield { work: { kind: "repair", id }, ...repair };
    if (remanufactured !== undefined) yield { work: { kind: "remanufacture", id }, ...remanufactured };
    if (recycled !== undefined) yield { work: { kind: "recycling", id }, ...recycled };
  }
}

function claim(world: World): WalkAction | undefined {
  const found = world.pickLikely(rewards, (it) => world.now <= it.until);
  if (found === undefined) return world.chance(0.3) ? open(world) : undefined;
  const [reward, { openedAt }] = found;
  const isNew = (it: Candidate) =>
    it.at !== undefined &&
    it.at >= openedAt &&
    (world.chance(0.2) || world.find(claimedWork, { reward, work: it.work }) === undefined);
  const candidates = [...recordedWork(world)].filter(world.chance(0.9) ? isNew : () => true);
  if (candidates.length === 0) return refurbish(world);
  const { work, by, service } = world.pick(candidates);
  return world.by(world.chance(0.93) ? by : world.anyParticipant(), {
    kind: "reward.claim",
    reward,
    work,
    service,
  });
}

function decide(world: World, isApproved: boolean): WalkAction | undefined {
  const found = world.pickLikely(rewardClaims, (it) => it.status === "PENDING" && world.now <= it.until);
  if (found === undefined) return undefined;
  const [id, { attestors }] = found;
  const by = world.pick(attestors);
  return world.by(
    by,
    isApproved ? { kind: "reward.approve", claim: id } : { kind: "reward.reject", claim: id, reason: "No" },
  );
}

export const rewardActions: ActionTable<keyof (typeof rewardsModule)["operations"]> = {
  "reward.open": [3, open],
  "reward.claim": [12, claim],
  "reward.approve": [3, (world) => decide(world, true)],
  "reward.reject": [1.5, (world) => decide(world, false)],
};
