import { bytesToKey } from "@touchmark/core";
import { bids, isOrderEnded, ORDER_STATUSES, orders, rfqs } from "@touchmark/state";
import { accountText } from "../../indexer/ids.ts";
import type { Collector, InboxStages } from "../../indexer/inbox-collector.ts";
import { isVerifiedAs } from "../../indexer/inbox-rule.ts";
import { examineMakers } from "./makers.ts";
import { orderEntries } from "./order-inbox.ts";
import { loadProcesses } from "./order-process.ts";
import { bidEntries, buyerEntries, makerEntries } from "./rfq-inbox.ts";
import { matchOf } from "./rfq-matches.ts";

const NOTICE_STATUSES: readonly string[] = ["OVERDUE", "DELIVERED"];
/** Each group has its own limits, so that many new orders cannot hide a notice. */
const OPEN_STATUS_GROUPS = [
  ...NOTICE_STATUSES.map((it) => [it]),
  ORDER_STATUSES.filter((status) => !isOrderEnded({ status }) && !NOTICE_STATUSES.includes(status)),
];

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
    const stepsOf = await loadProcesses(inbox);
    const seen = new Set<string>();
    for (const statuses of OPEN_STATUS_GROUPS) {
      inbox.budgets.delete("ordr");
      await inbox.apply("ordr", orders, { party, statuses }, (ctx, it, id) => {
        // The index can move an order to another group between two queries.
        if (seen.has(bytesToKey(id))) return [];
        seen.add(bytesToKey(id));
        return orderEntries(ctx, it, id, stepsOf(it));
      });
    }
    await inbox.apply("rfq", rfqs, { party, statuses: ["CHOOSING"] }, buyerEntries);
    await inbox.apply("bid", bids, { party, statuses: ["SEALED"] }, bidEntries);
  },
  async open(inbox, me) {
    if (isVerifiedAs(inbox.ctx, me, "maker")) await addOpenRfqs(inbox);
  },
};
