import { isCurrencyCode } from "@touchmark/state";

/** The media type of a saved checkout's ticket. It states the balance at which the inbox lists `shop.checkout`. */
export function ticketMediaType(currency: string, amount: number): string {
  return `application/vnd.touchmark.checkout;currency=${currency};amount=${amount}`;
}

/** Reads the price from a ticket's media type. Returns undefined for a file that is not a ticket. */
export function ticketPrice(mediaType: string) {
  const [, currency = "", digits] = /;currency=(.+);amount=(\d+)$/.exec(mediaType) ?? [];
  const amount = Number(digits);
  return isCurrencyCode(currency) && mediaType === ticketMediaType(currency, amount)
    ? { currency, amount }
    : undefined;
}
