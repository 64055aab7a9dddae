export { buyPart } from "./buy.ts";
export { checkPurchaseFile, markPurchaseMade } from "./fulfilment.ts";
export { setRateCard, withdrawRateCard } from "./rate-cards.ts";
export * from "./reads.ts";
export { createReview, replyToReview, type ShownReview, withdrawReviewText } from "./reviews.ts";
