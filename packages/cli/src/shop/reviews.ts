import { participantName } from "@touchmark/tasks";
import { REVIEWS_PER_PAGE, ratingText, readReviews } from "@touchmark/tasks/shop";
import { command } from "../session/command.ts";
import { parseInteger } from "../terminal/flags.ts";

const PAGE_MAX = 1_000_000;

export const addReviewCommands = command("shop review list <maker>", {
  summary: "Show a maker's rating and reviews, newest first",
  examples: ["shop review list mia"],
  argument: "The maker's name or id",
  flags: [["--page <number>", `Which page of ${REVIEWS_PER_PAGE} reviews to show (default: 1)`]],
  csv: true,
}).onRead(async (cli, name: string, flags: { readonly page?: string }) => {
  const { client, out } = cli;
  const page = parseInteger("--page", flags.page ?? "1", 1, PAGE_MAX);
  const maker = await cli.participant(name);
  const { rating, reviews } = await readReviews(client, maker, page - 1);
  const isWholeList = cli.session.isCsv && flags.page === undefined;
  for (let next = 1; isWholeList && next * REVIEWS_PER_PAGE < rating.reviews; next++)
    reviews.push(...(await readReviews(client, maker, next)).reviews);
  const rows = reviews.map(async (it) => ({
    time: out.time(it.at),
    by: await participantName(client, it.author),
    stars: it.stars,
    counted: it.isCounted,
    text: it.comment ?? "",
    reply: it.replyText ?? "",
  }));
  out.note(`${ratingText(rating)}.`, "");
  out.list(["time", "by", "stars", "counted", "text", "reply"], await Promise.all(rows), "No reviews.");
});
