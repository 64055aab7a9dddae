import { LENGTH_UNITS, MODEL_FORMATS } from "@touchmark/client/files";
import { idToText } from "@touchmark/core";
import { ORDER_UNITS_MAX } from "@touchmark/state";
import { formatDay, participantName, resolveVersion } from "@touchmark/tasks";
import {
  arrivalTime,
  describeOwnGoods,
  designGoods,
  findTown,
  type Goods,
  loadRatings,
  Market,
  noQuoteError,
  ownGoods,
  parseCountry,
  ratingText,
} from "@touchmark/tasks/shop";
import { command } from "../session/command.ts";
import type { Invocation } from "../session/invocation.ts";
import { usageError } from "../terminal/errors.ts";
import { fileInput } from "../terminal/files.ts";
import { parseInteger } from "../terminal/flags.ts";

type QuoteFlags = Readonly<
  Partial<Record<"country" | "town" | "qty" | "material" | "colour" | "unit" | "currency", string>>
>;

async function goodsOf(cli: Invocation, name: string, flags: QuoteFlags): Promise<Goods> {
  const { client } = cli;
  const isFile = MODEL_FORMATS.some((it) => name.toLowerCase().endsWith(`.${it}`));
  if (!isFile) return await designGoods(client, (await resolveVersion(client, name)).id);
  const unit = LENGTH_UNITS.find((it) => it === flags.unit);
  if (unit !== flags.unit)
    throw usageError(
      `unknown unit ${JSON.stringify(flags.unit)}`,
      `Choose one of: ${LENGTH_UNITS.join(", ")}.`,
    );
  const goods = await ownGoods(client, await fileInput(name), unit);
  for (const line of describeOwnGoods(goods)) cli.out.note(line);
  return goods;
}

export const addQuoteCommand = command("shop quote <part>", {
  summary: "Compare makers' delivered prices for a design or your own file",
  details: "The prices are computed on this computer, so your file does not leave it.",
  examples: [
    'shop quote "Wheel hub" --country DE --town Berlin --qty 2',
    "shop quote hub.stl --unit mm --country FR --material PETG",
  ],
  argument: "The title or id of a design, or an STL, 3MF or STEP file",
  flags: [
    ["--country <code>", "The country to deliver to, such as DE (required)"],
    ["--town <name>", "Your town, for the distance to each maker"],
    ["--qty <number>", "The number of units (default: 1)"],
    ["--material <name>", "The material (default: each maker's cheapest)"],
    ["--colour <name>", "The colour (default: any)"],
    ["--unit <unit>", `The unit of an STL file's coordinates: ${LENGTH_UNITS.join(", ")} (default: mm)`],
    ["--currency <code>", "The currency (default: the one that most makers use)"],
  ],
  csv: true,
}).onRead(async (cli, name: string, flags: QuoteFlags) => {
  const [{ client }, { town, material, colour }] = [cli, flags];
  if (flags.country === undefined)
    throw usageError("--country is required", "For example, add --country DE.");
  const [country, qty] = [
    parseCountry(flags.country),
    parseInteger("--qty", flags.qty ?? "1", 1, ORDER_UNITS_MAX),
  ];
  const position = town === undefined ? undefined : await findTown(country, town);
  if (town !== undefined && position === undefined)
    cli.warn(
      `No distances are shown, because ${town} is not in the list of towns. Name the nearest large town.`,
    );
  const currency = flags.currency && (await client.currency(flags.currency)).code;
  const choice = { qty, country, material, colour, position, currency };
  const [{ part }, market] = [await goodsOf(cli, name, flags), await Market.load(client)];
  const quotes = await market.quotes(part, choice);
  if (quotes.length === 0) throw noQuoteError(market.obstacle(part, choice), choice);
  const ratings = await loadRatings(
    client,
    quotes.map((it) => it.card.maker),
  );
  const rows = quotes.map(async (it) => {
    const rating = ratings.get(idToText("acct", it.card.maker));
    return {
      maker: await participantName(client, it.card.maker),
      total: await cli.amount(it.total, it.currency),
      deposit: await cli.amount(it.deposit, it.currency),
      material: it.material,
      arrives: cli.out.time(arrivalTime(client.now(), it.deliveryTime), formatDay),
      town: it.card.location.town,
      km: it.distanceKm,
      rating: cli.session.isJson ? rating : rating && ratingText(rating),
      currency: it.currency,
      card: idToText("card", it.cardId),
    };
  });
  const columns = [
    "maker",
    "total",
    "deposit",
    "material",
    "arrives",
    "town",
    ...(position ? ["km"] : []),
    "rating",
  ];
  cli.out.list(columns, await Promise.all(rows), "", { csvColumns: ["currency", "card"] });
});
