/**
 * Reward records. A reward programme (a "reward") escrows a budget and pays fixed amounts for work that the
 * ledger has recorded and that one of the programme's attestors approves.
 */
import {
  Amount,
  Duration,
  digestSchema,
  equalBytes,
  type Id,
  idSchema,
  list,
  Nanos,
  optional,
  text,
  tuple,
  type ValueOf,
  variant,
} from "@touchmark/core";
import {
  acct,
  canRead,
  choice,
  currencyCode,
  entity,
  isAmong,
  keyspace,
  type Manifest,
  type Member,
  participants,
  recordParties,
} from "@touchmark/engine";
import { designId, designs, isListedId } from "../../records/designs.ts";
import { kitId } from "../../records/kits.ts";
import { serviceId } from "../../records/meters.ts";
import { unitId } from "../../records/units.ts";

export const rewardId = idSchema("rwrd");
export const rewardClaimId = idSchema("rwcl");

const REWARD_ATTESTORS_MAX = 8;
const REWARD_DESIGNS_MAX = 32;
const REWARD_REGIONS_MAX = 16;

export const REWARD_ACTIVITIES = ["production", "kit", "repair", "remanufacture", "recycling"] as const;
export type RewardActivity = (typeof REWARD_ACTIVITIES)[number];

/** An activity and its subject. RW-4: a programme pays at most once for each value. */
export const rewardWork = variant({
  production: [1, { id: unitId }],
  kit: [2, { id: kitId }],
  repair: [3, { id: unitId }],
  remanufacture: [4, { id: unitId }],
  recycling: [5, { id: unitId }],
});
export type RewardWork = ValueOf<typeof rewardWork>;

export const rewardAttestors = list(acct, 1, REWARD_ATTESTORS_MAX);

/** The terms that the funder chooses. They never change. */
export const rewardTermsFields = {
  name: text(1, 64),
  currency: currencyCode,
  budget: Amount.schema,
  /** The payment for one piece of work of each rewarded activity. */
  rates: list(
    tuple({ activity: choice(REWARD_ACTIVITIES), amount: Amount.schema }),
    1,
    REWARD_ACTIVITIES.length,
  ),
  /** The most that one legal entity can receive. */
  cap: Amount.schema,
  attestors: rewardAttestors,
  /** Every version of these designs is eligible. An empty list allows all designs. */
  designs: list(designId, 0, REWARD_DESIGNS_MAX),
  /** The regions in which production counts as local. A region includes its subdivisions: DE includes DE-BY. */
  regions: list(text(1, 32), 0, REWARD_REGIONS_MAX),
  /** The last moment at which a claim can be made. */
  until: Nanos.schema,
  /** How long the attestors have to decide a claim. */
  reviewTerm: Duration.schema,
} as const;

const reward = tuple({
  funder: acct,
  ...rewardTermsFields,
  /** Only work from this time on is eligible. */
  openedAt: Nanos.schema,
  /** Contains `available` plus `reserved`, and is deleted once both are zero. */
  hold: idSchema("hold"),
  available: Amount.schema,
  /** The total of the pending claims. */
  reserved: Amount.schema,
  paid: Amount.schema,
  status: choice(["OPEN", "ENDED"]),
});
export type Reward = ValueOf<typeof reward>;
const rewardSpace = keyspace("rewards", 320, rewardId, reward, {
  who: "The funder, the attestors, and the verified businesses that can read all of its designs",
  includes: (member, { value }) =>
    value !== undefined &&
    (isAmong(member, [value.funder, ...value.attestors]) ||
      (member.isBusiness === true && value.designs.every((it) => canRead(member, designs, it)))),
  shared: {
    when: { members: "unless it names a private design" },
    audience: (state, { value }) =>
      value?.designs.every((it) => isListedId(state, state.get(designs, it)?.head)) ? "members" : undefined,
  },
});
export const rewards = entity(rewardSpace, {
  noun: "reward",
  namedBy: "name",
  columns: ["name", "available", "until", "status"],
  linkIndex: 42,
});

const rewardClaim = tuple({
  reward: rewardId,
  claimant: acct,
  work: rewardWork,
  /** The service record that proves a repair, if the claimant named one. */
  service: optional(serviceId),
  amount: Amount.schema,
  claimedAt: Nanos.schema,
  /** A copy of the programme's attestors, so that each can list the claims that wait for it. */
  attestors: rewardAttestors,
  /** The deadline for a decision. */
  until: Nanos.schema,
  decidedBy: optional(acct),
  /** The attestor's reason for a rejection. */
  reason: optional(text(1, 256)),
  status: choice(["PENDING", "PAID", "REJECTED", "LAPSED"]),
});
export type RewardClaim = ValueOf<typeof rewardClaim>;
export const rewardClaims = entity(
  keyspace(
    "rewardClaims",
    321,
    rewardClaimId,
    rewardClaim,
    recordParties(
      "The claimant, and the programme's funder and attestors",
      (member, it) => isAmong(member, [it.claimant]) || runsReward(member, it.reward),
    ),
  ),
  {
    noun: "reward claim",
    namedBy: "work.id",
    path: "reward-claims",
    columns: ["claimant", "claimedAt", "status"],
    linkIndex: 43,
  },
);

function runsReward(member: Member, id: Id<"rwrd">): boolean {
  const record = member.state.get(rewards, id);
  return record !== undefined && isAmong(member, [record.funder, ...record.attestors]);
}

/** RW-4: the pending, paid or rejected claim for each piece of work. */
export const claimedWork = keyspace(
  "claimedWork",
  322,
  tuple({ reward: rewardId, work: rewardWork }),
  rewardClaimId,
  {
    who: "The programme's funder and attestors, and the claimant",
    includes: (member, { key, value }) =>
      runsReward(member, key.reward) || canRead(member, rewardClaims, value),
  },
  "blinded",
);

/** RW-5: the total of a legal entity's pending and paid claims. A total of zero is not stored. */
export const rewardTotals = keyspace(
  "rewardTotals",
  323,
  tuple({ reward: rewardId, legalDigest: digestSchema }),
  Amount.schema,
  {
    who: "The programme's funder and attestors, and the verified accounts of the legal entity",
    includes(member, { key }) {
      const self = member.state.get(participants, member.id);
      const isOwn = self?.memberSince !== undefined && equalBytes(self.legalDigest, key.legalDigest);
      return isOwn || runsReward(member, key.reward);
    },
  },
  "blinded",
);

export const rewardsManifest = {
  name: "rewards",
  keyspaces: [rewards, rewardClaims, claimedWork, rewardTotals],
  commands: { reward: "Fund and claim rewards for repair, recycling and local production" },
  refusals: {
    REWARD_TERMS_INVALID: [
      1700,
      "Reward terms are inconsistent",
      "Correct the terms, and open the programme again.",
    ],
    WORK_NOT_RECORDED: [
      1701,
      "The ledger has no record that you did this work",
      "Record the work first, and claim with the account that did it.",
    ],
    WORK_NOT_ELIGIBLE: [
      1702,
      "The programme does not reward this work",
      "Read the programme's terms. Claim only work of its activities, designs and regions that was done after it opened.",
    ],
    REWARD_CLAIMED: [
      1703,
      "This work has already been claimed",
      "A programme pays once for each unit or kit and activity. A rejection is final.",
    ],
    REWARD_CAP_REACHED: [
      1704,
      "The claim would exceed the cap for your legal entity",
      "Paid and pending claims from all accounts of the legal entity count towards the cap.",
    ],
    REWARD_EXHAUSTED: [
      1705,
      "The programme's remaining budget is too low",
      "Claim again if a pending claim is rejected or lapses.",
    ],
  },
  staffAreas: {
    company: {
      reads: ["rewards", "rewardClaims", "claimedWork", "rewardTotals"],
      events: ["reward"],
    },
  },
} as const satisfies Manifest;
