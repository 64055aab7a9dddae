/** Writing and reading the reviews of makers (RV-1 to RV-3). */

import type { Period } from "@touchmark/api";
import { ApiError, InputError, op } from "@touchmark/client";
import { bytesSource } from "@touchmark/client/files";
import { readAttachment } from "@touchmark/client/light";
import {
  binary,
  equalBytes,
  fromJson,
  type Id,
  idToText,
  isRejection,
  must,
  text as textSchema,
  toJson,
  tuple,
  utf8ToBytes,
} from "@touchmark/core";
import {
  distinctIds,
  files,
  NO_RATING,
  orderReviews,
  orders,
  type Rating,
  REVIEW_FILE_BYTES_MAX,
  type Review,
  type ReviewText,
  ratings,
  reviews,
  STARS_MAX,
} from "@touchmark/state";
import { task } from "../../declarations/task.ts";
import { field } from "../../fields/field.ts";
import { indexesInPeriod } from "../../records/pages.ts";
import { batchesOf } from "../../runtime/batches.ts";
import type { TaskClient } from "../../runtime/client.ts";
import { getIfReadable } from "../../runtime/ledger-reads.ts";
import type { Run } from "../../runtime/run.ts";
import { counted } from "../../runtime/summary.ts";
import { storeFile } from "../../shared/files/store-file.ts";

/** JSON needs up to six characters for one byte, so the file always fits `REVIEW_FILE_BYTES_MAX`. */
const TEXT_BYTES_MAX = 2_000;
const SALT_BYTES = 16;
export const REVIEWS_PER_PAGE = 10;

const textFile = tuple({ text: textSchema(1, TEXT_BYTES_MAX), salt: binary(SALT_BYTES) });

export interface ShownReview extends Review {
  readonly number: number;
  /** Undefined if there is no text, or if its author has withdrawn it. */
  readonly comment: string | undefined;
  readonly replyText: string | undefined;
}

/** The proven rating of each maker, by the text of its id. */
export async function loadRatings(
  client: TaskClient,
  makers: readonly Id<"acct">[],
): Promise<ReadonlyMap<string, Rating>> {
  const read = async (id: Id<"acct">) =>
    [idToText("acct", id), (await client.get(ratings, id)) ?? NO_RATING] as const;
  return new Map(await Promise.all(makers.map(read)));
}

/** From 1 to 5, or undefined if no review counts. */
export function averageStars({ buyers, stars }: Rating): number | undefined {
  return buyers === 0 ? undefined : stars / buyers;
}

/** For example "4.5 of 5 from 2 buyers". */
export function ratingText(rating: Rating): string {
  const average = averageStars(rating);
  if (average === undefined) return "No rating yet";
  return `${average.toFixed(1)} of ${STARS_MAX} from ${counted(rating.buyers, "buyer")}`;
}

/** The author controls the file, so a missing or invalid one must not hide the other reviews. */
async function readText(client: TaskClient, text: ReviewText | undefined): Promise<string | undefined> {
  try {
    const bytes = text && (await readAttachment(client, text, REVIEW_FILE_BYTES_MAX));
    const parsed = bytes && fromJson(textFile, JSON.parse(new TextDecoder().decode(bytes)));
    return isRejection(parsed) ? undefined : parsed?.text;
  } catch (error) {
    if (error instanceof ApiError || error instanceof SyntaxError) return undefined;
    throw error;
  }
}

async function readReview(
  client: TaskClient,
  maker: Id<"acct">,
  number: number,
): Promise<readonly ShownReview[]> {
  const review = await client.get(reviews, { maker, number });
  if (review === undefined) return [];
  const [comment, replyText] = await Promise.all([
    readText(client, review.text),
    readText(client, review.reply),
  ]);
  return [{ ...review, number, comment, replyText }];
}

/** A maker's rating and one page of its reviews, newest first. The first page is 0. */
export async function readReviews(
  client: TaskClient,
  maker: Id<"acct">,
  page = 0,
  { limit = REVIEWS_PER_PAGE, ...period }: Period & { readonly limit?: number } = {},
) {
  const rating = (await client.get(ratings, maker)) ?? NO_RATING;
  const timeOf = async (number: number) =>
    must(await client.get(reviews, { maker, number }), "a counted review").at;
  const { start, end } = await indexesInPeriod(rating.reviews, timeOf, period);
  const newest = end - 1 - page * REVIEWS_PER_PAGE;
  const numbers = Array.from({ length: Math.min(limit, newest + 1 - start) }, (_, at) => newest - at);

  const found: ShownReview[] = [];
  for (const batch of batchesOf(numbers, REVIEWS_PER_PAGE)) {
    found.push(...(await Promise.all(batch.map((it) => readReview(client, maker, it)))).flat());
  }
  return { rating, reviews: found };
}

const LATEST_REVIEWS_MAX = 6;

/**
 * The newest reviews of the first few of these makers that have any. Each gets an equal share, so that one maker
 * cannot displace the others. The ledger does not say which design a review is about.
 */
export async function readLatestReviews(client: TaskClient, makers: readonly Id<"acct">[]) {
  const distinct = distinctIds(makers);
  const rated = await loadRatings(client, distinct);
  const reviewed = distinct
    .map((maker) => ({ maker, count: rated.get(idToText("acct", maker))?.reviews ?? 0 }))
    .filter((it) => it.count > 0)
    .slice(0, LATEST_REVIEWS_MAX);
  const reads = reviewed.flatMap(({ maker, count }) =>
    Array.from({ length: Math.min(count, Math.floor(LATEST_REVIEWS_MAX / reviewed.length)) }, async (_, at) =>
      (await readReview(client, maker, count - 1 - at)).map((it) => ({ ...it, maker })),
    ),
  );
  return (await Promise.all(reads)).flat().sort((a, b) => Number(b.at - a.at));
}

export async function readOrderReview(
  client: TaskClient,
  order: Id<"ordr">,
): Promise<ShownReview | undefined> {
  const number = await client.get(orderReviews, order);
  if (number === undefined) return undefined;
  return (await readReview(client, (await client.require(orders, order)).terms.maker, number))[0];
}

async function storeText(client: TaskClient, run: Run, text: string): Promise<Id<"file">> {
  const salt = await run.remember("text salt", () => crypto.getRandomValues(new Uint8Array(SALT_BYTES)));
  const source = bytesSource(utf8ToBytes(JSON.stringify(toJson(textFile, { text, salt }))));
  return (await storeFile(client, { name: "review.json", source, isPublic: true }, run)).id;
}

function textField(label: string) {
  const hint = "Anyone can read it, so leave out personal details";
  return field.text(label, hint, { isLong: true, bytesMax: TEXT_BYTES_MAX });
}

async function hasReview(client: TaskClient, order: Id<"ordr">): Promise<boolean> {
  return (await getIfReadable(client, orderReviews, order)) !== undefined;
}

export const createReview = task({
  name: "order.review.create",
  operations: ["review.create"],
  audience: ["participant"],
  title: "Publish review",
  summary: "Rate the maker of an order that has settled",
  examples: ['ordr1… --stars 5 --text "Fits perfectly" --as cy'],
  input: {
    order: field
      .record(orders, {
        where: async (it, { client, isMe }, id) =>
          isMe(it.terms.buyer) && it.status === "SETTLED" && !(await hasReview(client, id)),
      })
      .positional(),
    stars: field.integer("Stars", `From 1 to ${STARS_MAX}`, 1, STARS_MAX),
    text: textField("Your review").optional(),
  },
  execute: (client, { order, stars, text }, run) =>
    run.submit("review", async () => {
      const review = (file?: Id<"file">) => op("review.create", { order, stars, text: file });
      await client.confirm({
        title: "Review the maker",
        lines: [{ label: "Rating", value: `${stars} of ${STARS_MAX} stars` }],
        notes: [
          `Your review is public, and the rating is permanent.${text === undefined ? "" : " You can withdraw the text later."}`,
        ],
      });
      if (text === undefined) return review();
      await client.checkBeforeUpload([review()], () => run.isSigned("review"));
      return review(await storeText(client, run, text));
    }),
  report: "Published your review.",
});

/** The viewer's own text on an order's review: the buyer's review or the maker's reply. */
async function ownText(client: TaskClient, order: Id<"ordr">): Promise<Id<"file"> | undefined> {
  const number = await getIfReadable(client, orderReviews, order);
  if (number === undefined) return undefined;

  const { buyer, maker } = (await client.require(orders, order)).terms;
  const me = await client.me();
  const review = await client.get(reviews, { maker, number });

  let file: Id<"file"> | undefined;
  if (equalBytes(me, buyer)) file = review?.text?.file;
  else if (equalBytes(me, maker)) file = review?.reply?.file;
  if (file === undefined) return undefined;

  const { status } = await client.require(files, file);
  return status === "LIVE" ? file : undefined;
}

export const replyToReview = task({
  name: "order.review.reply",
  operations: ["review.reply", "file.remove"],
  audience: ["maker"],
  title: "Reply",
  summary: "Reply in public to the review of an order",
  examples: ['ordr1… --text "Thank you" --as mia'],
  input: {
    order: field
      .record(orders, { where: (it, { client, isMe }, id) => isMe(it.terms.maker) && hasReview(client, id) })
      .positional(),
    text: textField("Your reply"),
  },
  async execute(client, { order, text }, run) {
    const { maker } = (await client.require(orders, order)).terms;
    if (!equalBytes(maker, await client.me()) || !(await hasReview(client, order))) {
      throw new InputError(
        "you have no review to reply to on this order",
        "Only its maker can reply to a review.",
      );
    }
    const file = await storeText(client, run, text);
    return await run.submit("reply", async () => {
      const earlier = await ownText(client, order);
      return [
        op("review.reply", { order, text: file }),
        ...(earlier ? [op("file.remove", { file: earlier })] : []),
      ];
    });
  },
  report: "Published your reply.",
});

export const withdrawReviewText = task({
  name: "order.review.withdraw",
  operations: ["file.remove"],
  audience: ["participant"],
  title: "Withdraw your text",
  summary: "Delete the text of your review or reply. The rating stays",
  examples: ["ordr1… --as cy"],
  input: {
    order: field
      .record(orders, { where: async (_, { client }, id) => (await ownText(client, id)) !== undefined })
      .positional(),
  },
  execute: (client, { order }, run) =>
    run.submitOnly(async () => {
      const file = await ownText(client, order);
      if (file !== undefined) return op("file.remove", { file });
      throw new InputError(
        "you have no published text on this order's review",
        "Check the order.",
        "NOT_FOUND",
      );
    }),
  report: "Withdrew your text. The nodes delete it.",
});
