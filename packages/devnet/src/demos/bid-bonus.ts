/** The second part of the rewards demo: an RFQ with a bonus for early bids. */
import { Amount, DAY, Duration, type Id, MILLISECOND } from "@touchmark/core";
import { bids, rfqs } from "@touchmark/state";
import type { PublishedDesign } from "@touchmark/tasks/designs";
import { finishJob, startJob } from "@touchmark/tasks/production";
import { awardedOrder, createBid, createRfq, receiveOrder, shipOrder } from "@touchmark/tasks/trade";
import type { Actors } from "../actors.ts";
import { COMMUNITY_CURRENCY, communityBalance, formatCommunityMoney as money } from "./community-currency.ts";
import { type Demo, mismatchError } from "./demo.ts";
import { equipMaker } from "./products.ts";

const BONUS = 300;
const PRICES = { max: 2_500, mia: 2_000 } as const;
/** Mia's price, less 1.5% for the community fund. */
const MAKERS_PAY = 1_970;
const PARTIES = ["carol", "mia", "max"] as const;
/** Bidding lasts this many times as long as one round of balance reads took, so that a slow host has time. */
const BIDDING_TIME_FACTOR = 100;
const BIDDING_MS_MIN = 5_000;
const POLL_MS = 200;

export async function runBonusTender({ actors, out }: Demo, { version }: PublishedDesign): Promise<void> {
  const start = performance.now();
  const readBalances = () => Promise.all(PARTIES.map((it) => communityBalance(actors, it)));
  const before = await readBalances();
  const biddingMs = Math.max(BIDDING_MS_MIN, Math.ceil(BIDDING_TIME_FACTOR * (performance.now() - start)));
  const carol = await actors.as("carol");
  const { rfq } = await createRfq(carol, {
    ...{ version, qty: 1, currency: COMMUNITY_CURRENCY.code },
    maxUnitPrice: Amount.of(PRICES.max),
    bonus: Amount.of(BONUS),
    dueIn: Duration.of(14n * DAY),
    closesIn: Duration.of(BigInt(biddingMs) * MILLISECOND),
    terms: { bond: Amount.of(100), arbiterFee: Amount.of(100) },
  });
  out.note(
    "",
    `Carol asks for quotes, with a bonus that falls from ${money(BONUS)} to zero while bidding is open.`,
  );
  const bid = async (name: keyof typeof PRICES) =>
    (await createBid(await actors.as(name), { rfq, unitPrice: Amount.of(PRICES[name]) })).bid;
  await bid("max");
  const winner = await bid("mia");
  out.note(
    `Max bids ${money(PRICES.max)} at once, only for the bonus. Mia bids ${money(PRICES.mia)} a little later, and wins.`,
  );
  while ((await carol.require(rfqs, rfq)).status === "OPEN") await carol.sleep(POLL_MS);
  const [{ bonus }, { priorityAt }, order] = await Promise.all([
    carol.require(rfqs, rfq),
    carol.require(bids, winner),
    awardedOrder(carol, rfq),
  ]);
  if (bonus === undefined || order === undefined) throw mismatchError("the RFQ has no bonus or no winner");
  await deliver(actors, order);
  const earned = Number((BigInt(BONUS) * (bonus.until - priorityAt)) / (bonus.until - bonus.from));
  out.note(
    `Mia delivers. Her bid left ${Math.floor((100 * earned) / BONUS)}% of the bidding time, which earns ${money(earned)}.`,
    "",
  );
  const [after, expected] = [await readBalances(), [-PRICES.mia - earned, MAKERS_PAY + earned, 0]];
  const rows = PARTIES.map((party, at) => {
    return { party, change: money((after[at] ?? 0) - (before[at] ?? 0)), expected: money(expected[at] ?? 0) };
  });
  out.list(["party", "change", "expected"], rows, "No parties.");
  if (rows.some((it) => it.change !== it.expected))
    throw mismatchError("the bonus differs from the expected amount");
}

async function deliver(actors: Actors, order: Id<"ordr">): Promise<void> {
  const [mia, { machine, lot }] = await Promise.all([actors.as("mia"), equipMaker(actors, "mia")]);
  const { job } = await startJob(mia, {
    target: { order },
    machine,
    lots: [lot],
  });
  await finishJob(mia, { job });
  await shipOrder(mia, { order });
  await receiveOrder(await actors.as("carol"), { order });
}
