import { nextRfqStep, rfqRevealStep } from "@touchmark/api";
import { equalBytes, type Id, type Nanos } from "@touchmark/core";
import { currentArbiter, isInProduction, isOrderEnded, type Order, orders, rfqs } from "@touchmark/state";
import { accountText } from "../../indexer/ids.ts";
import { isVerifiedAs } from "../../indexer/inbox-rule.ts";
import { EVERYONE, type InboxSource, recordSource } from "../../indexer/inbox-source.ts";
import { examineMakers } from "./makers.ts";
import { orderEntries } from "./order-inbox.ts";
import { loadProcesses } from "./order-process.ts";
import { bidEntries, buyerEntries, makerEntries, sealedBidders } from "./rfq-inbox.ts";
import { matchOf } from "./rfq-matches.ts";

/** Only the buyer and a maker that has committed itself have signed an order. */
function waitingSides(order: Order): readonly Id<"acct">[] {
  const { buyer, maker, inspector } = order.terms;
  if (isOrderEnded(order) || order.status === "PLACED") return [];

  const isInspector = inspector !== undefined && equalBytes(inspector, buyer);
  const isBuyerIdle = isInProduction(order) && order.proposal === undefined && !isInspector;
  return isBuyerIdle ? [maker] : [maker, buyer];
}

/** The party that the order names without its consent, and that has the next step. */
function namedParty(order: Order): Id<"acct"> | undefined {
  const { status, terms, shippedAt, deliveredAt } = order;
  if (status === "PLACED") return terms.maker;
  if (isInProduction(order)) return terms.inspector;

  const isInTransit = !isOrderEnded(order) && shippedAt !== undefined && deliveredAt === undefined;
  return isInTransit ? terms.carrier : undefined;
}

/** The late penalty starts at the due date, which precedes the deadline of an order in production. */
function firstDeadline(order: Order): Nanos | undefined {
  return isInProduction(order) ? order.terms.dueAt : order.until;
}

export const TRADE_INBOX: readonly InboxSource[] = [
  recordSource("ordr", orders, {
    name: "order",
    parties: {
      ownSigned: waitingSides,
      disputes: (it) => (it.status === "DISPUTED" ? [currentArbiter(it)] : []),
      addressed: (it) => [namedParty(it)],
    },
    deadline: firstDeadline,
    about: ["unit"],
    async loadEntries(read, records) {
      const processOf = await loadProcesses(read, records);
      return (ctx, order, id) => orderEntries(ctx, order, id, processOf(order));
    },
  }),
  recordSource("rfq", rfqs, {
    name: "rfqChoice",
    parties: { ownSigned: (it) => (nextRfqStep(it)?.by === "buyer" ? [it.buyer] : []) },
    deadline: (it) => it.until,
    entries: buyerEntries,
  }),
  recordSource("rfq", rfqs, {
    name: "sealedBid",
    parties: { ownSigned: (rfq, { state }) => sealedBidders(state, rfq) },
    deadline: (it) => rfqRevealStep(it)?.until,
    entries: bidEntries,
  }),
  recordSource("rfq", rfqs, {
    name: "rfq",
    parties: {
      addressed: ({ status, eligibility }) => (status === "OPEN" ? eligibility.invited : []),
      public: ({ status, eligibility }) =>
        status === "OPEN" && eligibility.invited.length === 0 ? [EVERYONE] : [],
    },
    deadline: (it) => it.until,
    readsFor: ({ ctx, me }) => (isVerifiedAs(ctx, me, "maker") ? [ctx.acting, EVERYONE] : []),
    async loadEntries({ sql, ctx }) {
      const query = {
        maker: [["k.id = ?", accountText(ctx.acting)] as const],
        machine: [],
        after: 0,
        limit: 1,
      };
      const [me] = (await examineMakers(sql, { state: ctx, now: ctx.now }, query, (it) => it)).items;

      return (_, rfq) => (me !== undefined && matchOf(rfq, me).isEligible ? makerEntries(ctx, rfq) : []);
    },
  }),
];
