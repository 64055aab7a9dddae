/** A town pays for local production, a tested kit, a repair and recycling in its own currency, and rewards an early bid. */

import { Amount, DAY, Duration, type Id } from "@touchmark/core";
import { type RewardActivity, type RewardWork, rewards } from "@touchmark/state/rewards";
import type { PublishedDesign } from "@touchmark/tasks/designs";
import { recycleUnit } from "@touchmark/tasks/remanufacture";
import { acceptRewardClaims, claimRewards, createReward, rejectRewardClaim } from "@touchmark/tasks/rewards";
import { authoriseService, recordService } from "@touchmark/tasks/service";
import { type Actors, sampleFile } from "../actors.ts";
import { watchBalances } from "../demos/balances.ts";
import { type Demo, expectEqual, expectRefusal, itemOf, mismatchError } from "../demos/demo.ts";
import {
  equipMaker,
  makeStock,
  PRODUCT_MEASUREMENTS,
  publishKit,
  publishProduct,
} from "../demos/products.ts";
import { sellUnit } from "../demos/steps.ts";
import { runBonusTender } from "./bid-bonus.ts";
import {
  COMMUNITY_CURRENCY,
  issueCommunityCurrency,
  formatCommunityMoney as money,
} from "./community-currency.ts";

const { code: ISAR } = COMMUNITY_CURRENCY;
const BUDGET = 5_000;
const CAP = 600;
const RATES = { production: 200, kit: 500, repair: 300, recycling: 50 } as const;
/** The change of each balance, calculated by hand. */
const PAYOUTS = {
  mia: [400, "two of three local units (2 × 2.00)"],
  otto: [500, "first tested kit"],
  moe: [300, "repair"],
  sue: [50, "recycling"],
  max: [0, "made in the Netherlands"],
  carol: [-BUDGET, "the budget"],
} as const;
const PAID = 1_250;

export async function runRewardsDemo(demo: Demo): Promise<void> {
  const { actors, out } = demo;
  out.note(
    "",
    "== Rewards ==",
    `Carol runs a town's workshop scheme, which pays in the community currency ${ISAR}.`,
    "",
  );
  const [design] = await Promise.all([
    publishProduct(actors, { title: "Bicycle lamp bracket" }),
    issueCommunityCurrency(actors, { carol: 10_000, mia: 1_000, max: 1_000 }),
    ...(["mia", "max", "otto"] as const).map((it) => equipMaker(actors, it)),
  ]);
  out.note(
    `The validators have licensed ${ISAR}. Commands on this devnet now need --currency EUR or --currency ${ISAR}.`,
  );
  const balances = await watchBalances(actors, Object.keys(PAYOUTS), { currency: ISAR });
  const { reward } = await createReward(await actors.as("carol"), {
    name: "Circular Bavaria",
    currency: ISAR,
    budget: Amount.of(BUDGET),
    cap: Amount.of(CAP),
    production: Amount.of(RATES.production),
    kit: Amount.of(RATES.kit),
    repair: Amount.of(RATES.repair),
    recycling: Amount.of(RATES.recycling),
    attestors: [actors.account("ivo")],
    designs: [design.design],
    regions: ["DE-BY"],
    ends: Duration.of(30n * DAY),
  });
  out.note(
    `Carol escrows ${money(BUDGET)}, with a cap of ${money(CAP)} for each company. Ivo checks the claims.`,
  );
  await claimAndDecide(demo, reward, design);
  const { paid, reserved, available } = await (await actors.as("ivo")).require(rewards, reward);
  await balances.check(out, PAYOUTS);
  expectEqual(
    "the paid, reserved and available budget",
    [paid, reserved, available],
    [PAID, 0, BUDGET - PAID],
  );
  out.note(
    "",
    `${money(available)} of the budget is left. It returns to Carol in 30 days, unless it is claimed.`,
  );
  await runBonusTender(demo, design);
}

async function claimAndDecide(demo: Demo, reward: Id<"rwrd">, design: PublishedDesign): Promise<void> {
  const { actors, out } = demo;
  const claim = async (name: string, activity: RewardActivity, subjects: readonly RewardWork["id"][]) =>
    (await claimRewards(await actors.as(name), { reward, activity, subjects })).claims;
  const [bavarian, dutch, kit] = await Promise.all([
    makeStock(actors, design, { quantity: 4 }),
    makeStock(actors, design, { maker: "max" }),
    publishKit(actors, design.version, {
      settings: sampleFile("bracket.ini", `; ${Date.now()}\nlayer_height = 0.2\n`),
      measurements: PRODUCT_MEASUREMENTS,
      fee: Amount.of(0),
    }),
  ]);
  out.note(
    "Mia makes four brackets in Bavaria, and Max one in the Netherlands. Otto publishes the first tested settings.",
  );
  const local = bavarian.units;
  const foreign = itemOf(dutch.units);
  const [[doubted, ...accepted], ofKit] = await Promise.all([
    claim("mia", "production", local.slice(0, 3)),
    claim("otto", "kit", [kit]),
  ]);
  if (doubted === undefined) throw mismatchError("Mia made no claim");
  const attempts = [
    ["Mia claims a fourth unit", "REWARD_CAP_REACHED", "mia", local.slice(3)],
    ["Mia claims a unit again", "REWARD_CLAIMED", "mia", local.slice(0, 1)],
    ["Max claims his unit as local", "WORK_NOT_ELIGIBLE", "max", [foreign]],
    ["Max claims one of Mia's units", "WORK_NOT_RECORDED", "max", local.slice(3)],
  ] as const;
  for (const [text, code, name, work] of attempts) {
    await expectRefusal(demo, code, text, claim(name, "production", work));
  }
  await repairAndRecycle(actors, foreign);
  out.note("Moe repairs Max's bracket. Sue later takes it back and recycles it.");
  const later = await Promise.all([claim("moe", "repair", [foreign]), claim("sue", "recycling", [foreign])]);
  const ivo = await actors.as("ivo");
  await Promise.all([
    rejectRewardClaim(ivo, { claim: doubted, reason: "Not found at the workshop" }),
    acceptRewardClaims(ivo, { claims: [...accepted, ...ofKit, ...later.flat()] }),
  ]);
  out.note("Ivo rejects one of Mia's three claims, and approves all the others.");
}

async function repairAndRecycle(actors: Actors, unit: Id<"unit">): Promise<void> {
  const [max, moe, sue] = await Promise.all([actors.as("max"), actors.as("moe"), actors.as("sue")]);
  await authoriseService(max, { units: [unit], organisation: actors.account("moe"), validFor: DAY });
  await recordService(moe, { unit, work: "repair", summary: "Bonded a cracked clamp" });
  await sellUnit(actors, unit, "max", "sue");
  await recycleUnit(sue, { unit, yields: [] });
}
