/** State invariants of reviews. */
import { bytesToHex, equalBytes } from "@touchmark/core";
import { type Reader, readAll } from "@touchmark/engine/testing";
import { ratings, reviews } from "../../../src/modules/shop/reviews/records.ts";

/** Checks RV-1 and RV-2: each rating equals the totals of the maker's reviews. */
export function reviewViolations(reader: Reader): readonly string[] {
  const all = [...readAll(reader, reviews)];
  return [...readAll(reader, ratings)].flatMap(([maker, rating]) => {
    const own = all.filter(([key]) => equalBytes(key.maker, maker)).map(([, it]) => it);
    const counted = own.filter((it) => it.isCounted);
    const stars = counted.reduce((sum, it) => sum + it.stars, 0);
    const isRight =
      rating.reviews === own.length && rating.buyers === counted.length && rating.stars === stars;
    return isRight ? [] : [`the rating of ${bytesToHex(maker)} differs from its reviews`];
  });
}
