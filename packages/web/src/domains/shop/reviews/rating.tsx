import { type Id, idToText } from "@touchmark/core";
import { NO_RATING, ratings, STARS_MAX } from "@touchmark/state";
import { averageStars, ratingText } from "@touchmark/tasks/internal/shop";
import { Star } from "lucide-preact";
import { useClient } from "../../../account/account.ts";
import { useLoad, valueOfLoad } from "../../../network/use-load.ts";
import "./reviews.css";

export const STAR_COUNTS = Array.from({ length: STARS_MAX }, (_, at) => at + 1);

export function Stars({ value }: { readonly value: number }) {
  return (
    <span class="stars" role="img" aria-label={`${value} of ${STARS_MAX} stars`}>
      {STAR_COUNTS.map((it) => (
        <Star key={it} size={16} class={it <= value ? "is-filled" : undefined} />
      ))}
    </span>
  );
}

/** A maker's average rating, and the number of buyers that it counts. */
export function Rating({ maker }: { readonly maker: Id<"acct"> }) {
  const client = useClient();
  const read = async () => (await client.get(ratings, maker)) ?? NO_RATING;
  const rating = valueOfLoad(useLoad(read, [client, idToText("acct", maker)]));
  if (rating === undefined) return null;
  const average = averageStars(rating);
  if (average === undefined) return <span class="muted">{ratingText(rating)}</span>;
  return (
    <span class="stars" role="img" aria-label={ratingText(rating)} title={ratingText(rating)}>
      <Star size={16} class="is-filled" />
      {average.toFixed(1)} <span class="muted">({rating.buyers})</span>
    </span>
  );
}
