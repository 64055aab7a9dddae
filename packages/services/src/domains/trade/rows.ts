import { bids, chargesOf, offers, orderBonuses, orders, rfqs } from "@touchmark/state";
import { accountText, idText, versionText } from "../../indexer/ids.ts";
import { type RowRule, rowRule, toMilliseconds } from "../../indexer/row-rule.ts";

export const TRADE_ROWS: readonly RowRule[] = [
  rowRule("offr", offers, ({ agreement, bonds }) => ({
    version: agreement.version,
    listing: {
      readers: { inspector: undefined, carrier: undefined, arbiter: undefined },
    },
    held: { offerBonds: bonds },
  })),
  rowRule("rfq", rfqs, ({ agreement, budget, deposit, bonus, eligibility, bids: placed }, { state }) => ({
    version: agreement.version,
    listing: {
      audience: eligibility.invited.length === 0 ? (eligibility.role ?? "maker") : undefined,
      readers: { bidder: placed.flatMap((it) => state.get(bids, it)?.bidder ?? []) },
    },
    held: { rfqBudget: budget, rfqDeposit: deposit, bidBonus: bonus?.hold },
  })),
  rowRule("bid", bids, ({ rfq, deposit }, { state }) => ({
    version: state.get(rfqs, rfq)?.agreement.version,
    listing: { readers: { buyer: state.get(rfqs, rfq)?.buyer } },
    held: { bidDeposit: deposit },
  })),
  rowRule("ordr", orders, (order, { state, id, text }) => {
    const { terms, placedAt, status, escrow, reserve, bond, parent, purchase } = order;
    const { version, quantity, currency, unitPrice } = terms;
    const parties = { buyer: accountText(terms.buyer), maker: accountText(terms.maker) };
    const times = { placed_at: toMilliseconds(placedAt), due_at: toMilliseconds(terms.dueAt) };
    const goods = { version: versionText(version), quantity, currency, unit_price: unitPrice };
    const held = {
      escrow,
      arbiterReserve: reserve,
      makerBond: bond,
      amendment: order.proposal?.hold,
      bidBonus: state.get(orderBonuses, id)?.hold,
    };
    // the destination stays out of the index, which may be shared.
    const charges = { rate_card: purchase && idText("card", purchase.card), ...chargesOf(terms) };
    const row = { id: text, ...parties, ...goods, ...times, ...charges, status };
    return {
      version,
      held,
      listing: { partners: [terms.buyer, terms.maker] },
      details: { orders: [{ ...row, parent: parent && idText("ordr", parent) }] },
    };
  }),
];
