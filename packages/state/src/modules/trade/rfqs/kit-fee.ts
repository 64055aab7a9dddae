import { Amount } from "@touchmark/core";

const PRICE_TO_KIT_FEE_RATIO = 10;

/**
 * the highest kit fee per unit in a bid. The buyer does not sign the bidder's kit, and no penalty, ruling
 * or payment term reduces or defers its fee. The limit cannot depend on the bid's price, which may be sealed.
 */
export function maxKitFee(maxUnitPrice: Amount): Amount {
  return Amount.of(Math.floor(maxUnitPrice / PRICE_TO_KIT_FEE_RATIO));
}
