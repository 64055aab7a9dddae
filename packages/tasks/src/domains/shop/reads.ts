import { type FileInput, LENGTH_UNITS, type LengthUnit, MODEL_FORMATS } from "@touchmark/client/files";
import { idToText, must } from "@touchmark/core";
import { ORDER_UNITS_MAX, ratings } from "@touchmark/state";
import { read } from "../../declarations/read.ts";
import { limitField, PERIOD_FIELDS } from "../../declarations/read-fields.ts";
import { field } from "../../fields/field.ts";
import { resolveVersion } from "../../records/design-lookup.ts";
import type { TaskClient } from "../../runtime/client.ts";
import { Field } from "../../runtime/field.ts";
import { formatDay } from "../../runtime/summary.ts";
import { arrivalTime } from "../../shared/pricing/quote.ts";
import { findTown } from "../../shared/pricing/towns.ts";
import { describeOwnGoods, designGoods, ownGoods } from "./goods.ts";
import { Market, noQuoteError } from "./market.ts";
import { parseCountry } from "./rate-card-text.ts";
import { loadRatings, REVIEWS_PER_PAGE, ratingText, readReviews } from "./reviews.ts";

const PAGE_MAX = 1_000_000;
/** Each review takes a proof and up to two downloads. */
const LIMIT_MAX = 100;

export const listReviews = read({
  name: "order.review.list",
  summary: "Show a maker's rating and reviews, newest first",
  examples: ["mia"],
  input: {
    maker: field.participant("Maker", "The maker's name or id").positional(),
    page: field
      .integer("Page", `The page of ${REVIEWS_PER_PAGE} reviews at which to start`, 1, PAGE_MAX)
      .default("1"),
    limit: limitField("reviews", REVIEWS_PER_PAGE, LIMIT_MAX),
    ...PERIOD_FIELDS,
  },
  load: (client, { maker, page, ...range }) => readReviews(client, maker, page - 1, range),
  isProven: true,
  output: (out) => ({
    rating: out.text("Rating", (it) => ratingText(it.rating)),
    items: out.table(
      "Reviews",
      (it) => it.reviews,
      (row) => ({
        at: row.time("Time", (it) => it.at),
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

const DESIGN_OR_FILE = new Field<string | FileInput>(
  {
    control: {
      kind: "file",
      accept: undefined,
      isName: (word) => !MODEL_FORMATS.some((it) => word.toLowerCase().endsWith(`.${it}`)),
    },
    argument: "part",
    parse: ([it]) => must(it, "the part to quote"),
  },
  { label: "Part", hint: "The title or id of a design, or an STL, 3MF or STEP file", isRequired: true },
);

async function goodsOf(client: TaskClient, part: string | FileInput, unit: LengthUnit | undefined) {
  if (typeof part === "string") {
    const { id } = await resolveVersion(client, part);
    return { ...(await designGoods(client, id)), notes: [] };
  }
  const goods = await ownGoods(client, part, unit);
  return { ...goods, notes: describeOwnGoods(goods) };
}

export const showQuotes = read({
  name: "order.quote",
  summary: "Compare makers' delivered prices for a design or your own file",
  details: "The prices are computed on this computer, so your file does not leave it.",
  examples: [
    '"Wheel hub" --country DE --town Berlin --quantity 2',
    "hub.stl --unit mm --country FR --material PETG",
  ],
  isLocal: true,
  input: {
    part: DESIGN_OR_FILE.positional(),
    country: field.parsed<string>("Country", "The country to deliver to, such as DE", {
      argument: "code",
      parse: parseCountry,
    }),
    town: field.text("Town", "Your town, for the distance to each maker").optional(),
    quantity: field.integer("Quantity", "The number of units", 1, ORDER_UNITS_MAX).default("1"),
    material: field.text("Material", "The material (default: each maker's cheapest)").optional(),
    colour: field.text("Colour", "The colour (default: any)").optional(),
    unit: field
      .choice("Unit", "The unit of an STL file's coordinates (default: mm)", LENGTH_UNITS)
      .optional(),
    currency: field.currency("The currency (default: the one that most makers use)").optional(),
  },
  async load(client, { part: wanted, unit, town, ...options }) {
    const position = town === undefined ? undefined : await findTown(options.country, town);
    if (town !== undefined && position === undefined) {
      client.warn(
        `No distances are shown, because ${town} is not in the list of towns. Name the nearest large town.`,
      );
    }

    const choice = { ...options, position };
    const { part, notes } = await goodsOf(client, wanted, unit);
    const market = await Market.load(client);
    const quotes = await market.quotes(part, choice);
    if (quotes.length === 0) throw noQuoteError(market.obstacle(part, choice), choice);

    const byMaker = await loadRatings(
      client,
      quotes.map((it) => it.card.maker),
    );
    const items = quotes.map((it) => ({
      ...it,
      rating: byMaker.get(idToText("acct", it.card.maker)),
      arrives: arrivalTime(client.now(), it.deliveryTime),
    }));
    return { notes, items };
  },
  isProven: true,
  proofNote: "The node could leave out makers.",
  output: (out) => ({
    notes: out.notes("", (it) => it.notes),
    items: out.table(
      "Prices",
      (it) => it.items,
      (row) => ({
        maker: row.participant("Maker", (it) => it.card.maker),
        total: row.moneyIn((it) => it.currency)("Total", (it) => it.total),
        deposit: row.moneyIn((it) => it.currency)("Deposit", (it) => it.deposit),
        material: row.text("Material", (it) => it.material),
        day: row.text("Arrives", (it) => formatDay(it.arrives)).only("text"),
        arrivesAt: row.time("Arrives", (it) => it.arrives).only("csv", "json"),
        town: row.text("Town", (it) => it.card.location.town),
        km: row.integer("Km", (it) => it.distanceKm).optional(),
        ratingText: row.text("Rating", (it) => it.rating && ratingText(it.rating)).only("text", "csv"),
        rating: row.raw(ratings.value, (it) => it.rating),
        currency: row.currency((it) => it.currency),
        card: row.reference("Card", "card", (it) => it.cardId).only("csv", "json"),
      }),
    ),
  }),
});
