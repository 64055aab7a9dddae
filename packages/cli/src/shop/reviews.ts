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
}).onRead(async (cli, name: string, flags: { readonly page?: string }) => {
  const { client, out } = cli;
  const page = parseInteger("--page", flags.page ?? "1", 1, PAGE_MAX);
  const { rating, reviews } = await readReviews(client, await cli.participant(name), page - 1);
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
