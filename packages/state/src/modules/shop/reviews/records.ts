/** Buyers' reviews of makers. The ledger holds the rating, and the text is a public file. */
import { boolean, digestSchema, integer, Nanos, optional, tuple, type ValueOf } from "@touchmark/core";
import { acct, countSchema, keyspace, type Manifest } from "@touchmark/engine";
import { fileId } from "../../../records/files.ts";
import { orderId, orderReaders } from "../../../records/orders.ts";

export const STARS_MAX = 5;
export const REVIEW_FILE_BYTES_MAX = 16 * 1_024;
export const starsSchema = integer(1, STARS_MAX);

/** The digest is repeated here, because a visitor cannot read the file's record. */
const reviewText = tuple({ file: fileId, digest: digestSchema });
export type ReviewText = ValueOf<typeof reviewText>;

const review = tuple({
  author: acct,
  stars: starsSchema,
  at: Nanos.schema,
  text: optional(reviewText),
  reply: optional(reviewText),
  /** RV-2: whether the maker's rating includes this review. */
  isCounted: boolean,
});
export type Review = ValueOf<typeof review>;

/** A maker's reviews are numbered from 0 without gaps, so a node cannot hide one. */
export const reviews = keyspace(
  "reviews",
  761,
  tuple({ maker: acct, number: countSchema }),
  review,
  "public",
);

const rating = tuple({
  /** The number of all reviews. */
  reviews: countSchema,
  /** The number of counted reviews, and the sum of their stars. */
  buyers: countSchema,
  stars: countSchema,
});
export type Rating = ValueOf<typeof rating>;
export const ratings = keyspace("ratings", 762, acct, rating, "public");
export const NO_RATING: Rating = { reviews: 0, buyers: 0, stars: 0 };

/** The number of the order's review. */
export const orderReviews = keyspace("orderReviews", 763, orderId, countSchema, orderReaders);

/** RV-2: the number of the newest counted review by an account, by a legal entity or from a bank account. */
export const reviewSources = keyspace(
  "reviewSources",
  764,
  tuple({ maker: acct, source: digestSchema }),
  countSchema,
  "operator",
  "blinded",
);

/** The files that a review or a reply has published. Nodes serve their bytes without sign-in. */
export const reviewFiles = keyspace("reviewFiles", 765, fileId, boolean, "public");

export const reviewsManifest = {
  name: "reviews",
  keyspaces: [reviews, ratings, orderReviews, reviewSources, reviewFiles],
  commands: { review: "Review makers, and reply to reviews" },
  refusals: {
    ALREADY_REVIEWED: [2901, "The order already has a review", "An order can be reviewed only once."],
    REVIEW_FILE_INVALID: [
      2902,
      "The file cannot be the text of a review",
      "Use an unencrypted file of your own, of at most 16 KiB.",
    ],
  },
  staffAreas: { orders: { reads: ["orderReviews"], events: ["review"] } },
} as const satisfies Manifest;
