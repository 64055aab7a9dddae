export { createBid, type RevealedBid, revealBid } from "./bids.ts";
export { assembleOrder, type BillPart } from "./bills.ts";
export { cancelOffer, createOffer } from "./offers.ts";
export { confirmOrder, deliverOrder, receiveOrder, shipOrder } from "./order-delivery.ts";
export {
  approveOrderChange,
  disputeOrder,
  noteOrder,
  proposeOrderChange,
  ruleOnOrder,
} from "./order-disputes.ts";
export { acceptOrder, cancelOrder, createOrder, leaveOrder, rejectOrder } from "./orders.ts";
export { showBestPrice, showMakers, showOrder, showRfq, showRfqMatches } from "./reads.ts";
export { cancelRfq, chooseBid, createRfq } from "./rfqs.ts";
export type { Charge, OrderTerms } from "./term-fields.ts";
