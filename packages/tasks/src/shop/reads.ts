import { field } from "../fields/field.ts";
import { read } from "../reads/read.ts";
import { limitField } from "../reads/read-fields.ts";
import { REVIEWS_PER_PAGE, ratingText, readReviews } from "./reviews.ts";

const PAGE_MAX = 1_000_000;
/** Each review takes a proof and up to two downloads. */
const LIMIT_MAX = 100;

export const listReviews = read({
  name: "shop.review.list",
  summary: "Show a maker's rating and reviews, newest first",
  examples: ["mia"],
  input: {
    maker: field.participant("Maker", "The maker's name or id").positional(),
    page: field
      .integer("Page", `The page of ${REVIEWS_PER_PAGE} reviews at which to start`, 1, PAGE_MAX)
      .default("1"),
    limit: limitField("reviews", REVIEWS_PER_PAGE, LIMIT_MAX),
  },
  async load(client, { maker, page, limit }) {
    const { rating, reviews } = await readReviews(client, maker, page - 1);
    const end = Math.min(rating.reviews, (page - 1) * REVIEWS_PER_PAGE + limit);
    for (let next = page; next * REVIEWS_PER_PAGE < end; next++)
      reviews.push(...(await readReviews(client, maker, next)).reviews);
    return { rating, reviews: reviews.slice(0, limit) };
  },
  isProven: true,
  output: (out) => ({
    rating: out.text("Rating", (it) => ratingText(it.rating)),
    items: out.table(
      "Reviews",
      (it) => it.reviews,
      (row) => ({
        time: row.time("Time", (it) => it.at),
        by: row.participant("By", (it) => it.author),
        stars: row.integer("Stars", (it) => it.stars),
        counted: row.flag("Counted", (it) => it.isCounted),
        text: row.text("Text", (it) => it.comment),
        reply: row.text("Reply", (it) => it.replyText),
      }),
      "No reviews.",
    ),
  }),
});
