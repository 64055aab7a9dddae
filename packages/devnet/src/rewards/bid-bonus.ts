/** The second part of the rewards demo: an RFQ with a bonus for early bids. */
import { Amount, DAY, Duration } from "@touchmark/core";
import { bids, rfqs } from "@touchmark/state";
import type { PublishedDesign } from "@touchmark/tasks/designs";
import { awardedOrder, createBid, createRfq } from "@touchmark/tasks/internal/trade";
import { watchBalances } from "../demos/balances.ts";
import { biddingPeriod, type Demo, mismatchError, POLL_MS } from "../demos/demo.ts";
import { fulfilOrder } from "../demos/steps.ts";
import { COMMUNITY_CURRENCY, formatCommunityMoney as money } from "./community-currency.ts";

const BONUS = 300;
const PRICES = { max: 2_500, mia: 2_000 } as const;
/** Mia's price, less 1.5% for the community fund. */
const MAKERS_PAY = 1_970;
const BIDDING_TIME_FACTOR = 100;
const BIDDING_MS_MIN = 5_000;

export async function runBonusTender({ actors, out }: Demo, { version }: PublishedDesign): Promise<void> {
  const start = performance.now();
  const balances = await watchBalances(actors, ["carol", "mia", "max"], {
    currency: COMMUNITY_CURRENCY.code,
  });

  const closesIn = biddingPeriod(start, BIDDING_TIME_FACTOR, BIDDING_MS_MIN);
  const carol = await actors.as("carol");
  const { rfq } = await createRfq(carol, {
    version,
    quantity: 1,
    currency: COMMUNITY_CURRENCY.code,
    maxUnitPrice: Amount.of(PRICES.max),
    bonus: Amount.of(BONUS),
    dueIn: Duration.of(14n * DAY),
    closesIn,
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

  await fulfilOrder(actors, order, "mia", "carol");
  const earned = Number((BigInt(BONUS) * (bonus.until - priorityAt)) / (bonus.until - bonus.from));
  out.note(
    `Mia delivers. Her bid left ${Math.floor((100 * earned) / BONUS)}% of the bidding time, which earns ${money(earned)}.`,
  );
  await balances.check(out, {
    carol: [-PRICES.mia - earned, "the price and the bonus"],
    mia: [MAKERS_PAY + earned, "the price less the fund's 1.5%, and the bonus"],
    max: [0, "a losing bid earns no bonus"],
  });
}
