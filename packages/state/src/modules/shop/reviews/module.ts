/** Reviews of makers. See docs/spec/manufacturing/modules/reviews.md. */
import { type Digest, equalBytes, type Id, optional } from "@touchmark/core";
import {
  acct,
  type Context,
  chainDigest,
  check,
  countSchema,
  event,
  isSameId,
  type Module,
  operation,
  participants,
  payerAccounts,
  requireActing,
  requireIndependent,
} from "@touchmark/engine";
import { fileId, files } from "../../../records/files.ts";
import { orderId, orders, type Terms } from "../../../records/orders.ts";
import {
  NO_RATING,
  orderReviews,
  type Rating,
  REVIEW_FILE_BYTES_MAX,
  type ReviewText,
  ratings,
  reviewFiles,
  reviewSources,
  reviews,
  starsSchema,
} from "./records.ts";

const created = event(
  "review.created",
  2901,
  { maker: acct, number: countSchema, stars: starsSchema },
  "public",
);
const replied = event("review.replied", 2902, { maker: acct, number: countSchema }, "public");

/** RV-3: the author withdraws the text by removing the file. */
function publishText(ctx: Context, file: Id<"file">): ReviewText {
  const { registrant, status, plainDigest, attachedTo, size, digest } = ctx.require(files, file);
  const isOwn = equalBytes(registrant, ctx.acting) && attachedTo === undefined && status === "LIVE";
  check(isOwn && plainDigest === undefined && size <= REVIEW_FILE_BYTES_MAX, "REVIEW_FILE_INVALID");
  ctx.put(reviewFiles, file, true);
  return { file, digest };
}

/** RV-2: the digests that identify the buyer. Empty if the review does not count. */
function sourcesOf(ctx: Context, terms: Terms): readonly Digest[] {
  const { buyer, maker, currency, quantity, unitPrice, charges } = terms;
  if (quantity * unitPrice + (charges?.shipping ?? 0) < ctx.parameter("reputationMinValue")) return [];
  // The other digests change when the buyer is verified or changes banks.
  const author = chainDigest(ctx.chain, "review-author", buyer);
  const { status, affiliates } = ctx.require(participants, buyer);
  if (status === "VERIFIED") {
    const entities = [buyer, ...affiliates].map((it) => ctx.require(participants, it));
    // Anyone can register under another's legal digest, so only verified digests are used.
    return [author, ...entities.filter((it) => it.memberSince !== undefined).map((it) => it.legalDigest)];
  }
  const bankAccountOf = (account: Id<"acct">) => ctx.get(payerAccounts, { account, currency })?.payer;
  const bankAccount = bankAccountOf(buyer);
  return bankAccount === undefined || isSameId(bankAccount, bankAccountOf(maker))
    ? []
    : [author, bankAccount];
}

/** Takes the earlier reviews of the same buyer out of the rating, and records that review `number` replaces them. */
function replaceEarlier(ctx: Context, maker: Id<"acct">, sources: readonly Digest[], rating: Rating): Rating {
  let { buyers, stars } = rating;
  for (const source of sources) {
    const number = ctx.get(reviewSources, { maker, source });
    const earlier = number === undefined ? undefined : ctx.get(reviews, { maker, number });
    if (number !== undefined && earlier?.isCounted === true) {
      ctx.put(reviews, { maker, number }, { ...earlier, isCounted: false });
      buyers -= 1;
      stars -= earlier.stars;
    }
    ctx.put(reviewSources, { maker, source }, rating.reviews);
  }
  return { ...rating, buyers, stars };
}

const create = operation({
  name: "review.create",
  number: 2901,
  fields: { order: orderId, stars: starsSchema, text: optional(fileId) },
  who: "The buyer of a settled order",
  rights: { staff: ["buyer", "integration"], session: "daily", essential: false },
  staffCost: { none: "It publishes a rating, and changes no payment" },
  description:
    "Rate the order's maker with 1 to 5 stars, once. `text` is an unencrypted file that becomes public. You must be independent of the maker.",
  codes: ["ALREADY_REVIEWED", "REVIEW_FILE_INVALID"],
  events: [created],
  objects: (fields) => [fields.order],
  run(ctx, { order, stars, text: file }) {
    const { terms, status } = ctx.require(orders, order);
    const { buyer, maker } = terms;
    requireActing(ctx, buyer);
    check(status === "SETTLED", "WRONG_STATUS", { expected: "SETTLED" });
    check(ctx.get(orderReviews, order) === undefined, "ALREADY_REVIEWED");
    requireIndependent(ctx, buyer, maker);

    const text = file === undefined ? undefined : publishText(ctx, file);
    const sources = sourcesOf(ctx, terms);
    const rating = replaceEarlier(ctx, maker, sources, ctx.get(ratings, maker) ?? NO_RATING);
    const number = rating.reviews;
    const isCounted = sources.length > 0;
    const counted = isCounted && { buyers: rating.buyers + 1, stars: rating.stars + stars };

    ctx.put(ratings, maker, { ...rating, ...counted, reviews: number + 1 });
    ctx.put(
      reviews,
      { maker, number },
      { author: buyer, stars, at: ctx.now, text, reply: undefined, isCounted },
    );
    ctx.put(orderReviews, order, number);
    ctx.emit(created, { maker, number, stars });
  },
});

const reply = operation({
  name: "review.reply",
  number: 2902,
  fields: { order: orderId, text: fileId },
  who: "The maker of a reviewed order",
  rights: { staff: ["production", "integration"], session: "daily", essential: false },
  staffCost: { none: "It publishes a reply, and changes no payment" },
  description:
    "Reply to the order's review, or replace your reply. `text` is an unencrypted file that becomes public.",
  codes: ["REVIEW_FILE_INVALID"],
  events: [replied],
  objects: (fields) => [fields.order],
  run(ctx, { order, text }) {
    const { maker } = ctx.require(orders, order).terms;
    requireActing(ctx, maker);
    const key = { maker, number: ctx.require(orderReviews, order) };
    ctx.put(reviews, key, { ...ctx.require(reviews, key), reply: publishText(ctx, text) });
    ctx.emit(replied, key);
  },
});

export const reviewsModule = {
  name: "reviews",
  operations: { "review.create": create, "review.reply": reply },
  timers: [],
} as const satisfies Module;
