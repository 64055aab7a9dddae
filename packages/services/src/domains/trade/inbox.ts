import { bids, fileRequests, ORDER_STATUSES, orders, rfqs } from "@touchmark/state";
import { accountText } from "../../indexer/ids.ts";
import type { Collector, InboxStages } from "../../indexer/inbox-collector.ts";
import { isVerifiedAs } from "../../indexer/inbox-rule.ts";
import { examineMakers } from "./makers.ts";
import { orderEntries, sourcingEntries } from "./order-inbox.ts";
import { loadProcesses } from "./order-process.ts";
import { bidEntries, buyerEntries, makerEntries } from "./rfq-inbox.ts";
import { matchOf } from "./rfq-matches.ts";

const OPEN_ORDER_STATUSES = ORDER_STATUSES.filter((it) => it !== "SETTLED" && it !== "CANCELLED");

async function addOpenRfqs(inbox: Collector): Promise<void> {
  const { sql, ctx } = inbox;
  const query = { maker: [["k.id = ?", accountText(ctx.acting)] as const], machine: [], after: 0, limit: 1 };
  const [me] = (await examineMakers(sql, { state: ctx, now: ctx.now }, query, (it) => it)).items;
  if (me === undefined) return;
  await inbox.apply("rfq", rfqs, { statuses: ["OPEN"] }, (_, rfq) =>
    matchOf(rfq, me).isEligible ? makerEntries(ctx, rfq) : [],
  );
}

export const TRADE_INBOX: InboxStages = {
  async own(inbox) {
    const party = inbox.ctx.acting;
    const refunded = await inbox.find("freq", fileRequests, {
      party,
      roles: ["requester"],
      statuses: ["REFUNDED"],
    });
    const refunds = refunded.map((it) => it.record);
    const stepsOf = await loadProcesses(inbox);
    await inbox.apply("ordr", orders, { party, statuses: OPEN_ORDER_STATUSES }, (ctx, it, id) => [
      ...sourcingEntries(ctx, it, id),
      ...orderEntries(ctx, it, refunds, stepsOf(it)),
    ]);
    await inbox.apply("rfq", rfqs, { party, statuses: ["CHOOSING"] }, buyerEntries);
    await inbox.apply("bid", bids, { party, statuses: ["SEALED"] }, bidEntries);
  },
  async open(inbox, me) {
    if (isVerifiedAs(inbox.ctx, me, "maker")) await addOpenRfqs(inbox);
  },
};
