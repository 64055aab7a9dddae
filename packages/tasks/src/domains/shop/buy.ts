/** buying a part at the price of a maker's rate card. */

import { InputError, op } from "@touchmark/client";
import { LENGTH_UNITS } from "@touchmark/client/files";
import { durationInWords } from "@touchmark/client/text";
import { Amount, type Digest, equalBytes, type Id } from "@touchmark/core";
import { type Op, ORDER_UNITS_MAX, type RateCard, rateCards } from "@touchmark/state";
import { task } from "../../declarations/task.ts";
import { field } from "../../fields/field.ts";
import { versionField } from "../../fields/version.ts";
import { participantName } from "../../records/names.ts";
import type { TaskClient } from "../../runtime/client.ts";
import type { Values } from "../../runtime/field.ts";
import type { Run } from "../../runtime/run.ts";
import { formatDay, moneyLine } from "../../runtime/summary.ts";
import { termsDigest } from "../../runtime/terms.ts";
import { checkStorable } from "../../shared/files/store-file.ts";
import {
  ensureMessageKey,
  managedAccountOf,
  refuseManagedAccount,
  requireKeyring,
  requireMessageKey,
} from "../../shared/messages/keys.ts";
import {
  addressDigest,
  newAddressSalt,
  sendAddress,
  sendAddressAsManaged,
  sendPartDetails,
} from "../../shared/messages/order-details.ts";
import { arrivalTime, priceLines } from "../../shared/pricing/quote.ts";
import { requireFunds } from "../payments/payments.ts";
import { orderOutput, orderReport } from "../trade/order-checks.ts";
import { describeOwnGoods, designGoods, type Goods, type OwnGoods, ownGoods } from "./goods.ts";
import { type MakerQuote, Market, noQuoteError } from "./market.ts";
import { parseCountry } from "./rate-card-text.ts";
import { forgetCheckout, ticketRemoval } from "./shared-checkout.ts";
import { registerPart } from "./unlisted-part.ts";

const PAYMENT_STEP = "buy";
const OTHER_OPTIONS = "Other options";

const buyFields = {
  version: versionField({ hint: "The design's title or id. Leave it out for your own file" })
    .optional()
    .positional(),
  file: field.file("Your own file", "An STL, 3MF or STEP file, instead of a design").optional(),
  unit: field
    .choice("Unit of the file", "The unit of an STL file's coordinates. Default: mm", LENGTH_UNITS)
    .optional(),
  material: field.text("Material", "Default: the cheapest").optional(),
  colour: field.text("Colour", "Default: the maker's first").optional(),
  quantity: field.integer("Quantity", "The number of units", 1, ORDER_UNITS_MAX).default("1"),
  maker: field.participant("Maker", "Default: the one with the lowest total", "maker").optional(),
  name: field.text("Full name", "Who receives the parcel"),
  street: field.text("Street address", "The street and the house number"),
  postcode: field.text("Postcode", "Leave it out if the country has none").optional(),
  town: field.text("Town", "The town or city"),
  country: field.parsed<string>("Country", "A two-letter code, such as DE", {
    argument: "code",
    parse: parseCountry,
  }),
  card: field.record(rateCards, { label: "Rate card" }).optional().under(OTHER_OPTIONS),
  maxDueNow: field
    .money("Pay at most", "Stop if the total and the deposit exceed this amount")
    .flag("max")
    .optional()
    .under(OTHER_OPTIONS),
  currency: field.currency().under(OTHER_OPTIONS),
  /** For a caller that has shown the card's terms itself. */
  revision: field.provided<number>("Revision of the rate card", (it) => it).optional(),
  ticket: field.provided<Id<"file">>("Ticket of a saved checkout", (it) => it).optional(),
};

type BuyInput = Values<typeof buyFields>;
type Source = { readonly own: OwnGoods } | { readonly own?: undefined; readonly version: Id<"vers"> };

export const buyPart = task({
  name: "order.buy",
  operations: ["order.buy", "file.remove", "design.registerPart"],
  audience: ["participant"],
  title: "Buy a part",
  summary: "Have a design or your own file made and delivered, at a rate card's price",
  details:
    "Your payment is held until you receive the parts. Your address and your file are encrypted for the maker, and the ledger holds only a salted digest of the address.",
  examples: [
    '"Wheel hub" --quantity 2 --name "Cy Young" --street "Torstr. 1" --postcode 10119 --town Berlin --country DE --as cy',
    '--file hub.stl --material PETG --name "Cy Young" --street "Torstr. 1" --town Berlin --country DE --as cy',
  ],
  input: buyFields,
  async execute(client, input, run) {
    const { name, street, postcode = "", town, country, ticket } = input;
    const address = { name, street, postcode, town, country };
    const salt = await run.remember("address salt", newAddressSalt);
    const digest = addressDigest(address, salt);

    if (input.file !== undefined) await refuseManagedAccount(client, "order a part from its own file");
    const source = await resolveSource(client, input);
    const receipt = await run.submit(PAYMENT_STEP, async () => [
      ...(ticket === undefined ? [] : [await ticketRemoval(client, ticket)]),
      await prepareOrder(client, run, input, source, digest),
    ]);
    const { order } = receipt.event("order.placed");

    client.progress({ message: "Sending your address to the maker" });
    if ((await managedAccountOf(client)) === undefined) await sendAddress(client, order, address, salt);
    else await sendAddressAsManaged(client, run, order, address, salt);
    if (source.own !== undefined) await sendPartDetails(client, order, partDetails(source.own));
    if (ticket !== undefined) await forgetCheckout(client, ticket);
    return { order };
  },
  report: ({ client, result }) =>
    orderReport(client, result.order, "Placed the order, and sent your address to the maker."),
  output: (out) => orderOutput(out),
});

/** Whether the purchase with the client's idempotency key has signed its payment. A retry then never pays again. */
export async function mayHavePaid(client: TaskClient): Promise<boolean> {
  return await client.isSigned(await client.runId(buyPart.name, undefined), PAYMENT_STEP);
}

async function resolveSource(client: TaskClient, { version, file, unit }: BuyInput): Promise<Source> {
  if (version === undefined && file !== undefined) return { own: await ownGoods(client, file, unit) };
  if (version !== undefined && (file ?? unit) === undefined) return { version };
  throw new InputError(
    "it is not clear what to buy",
    "Name either a design or your own file. A unit applies only to a file.",
  );
}

function partDetails({ file, unit, geometry }: OwnGoods) {
  const { dimensions, volume, surface, isWatertight } = geometry;
  const size = [dimensions.width, dimensions.depth, dimensions.height] as const;
  return { fileName: file.name, unit, size, volume, surface, isWatertight };
}

/** Every check and the confirmation come before the upload, so a purchase that stops here reveals nothing. */
async function prepareOrder(
  client: TaskClient,
  run: Run,
  input: BuyInput,
  source: Source,
  digest: Digest,
): Promise<Op> {
  const { quantity, country } = input;
  const goods = source.own === undefined ? await designGoods(client, source.version) : source.own;
  const price = await chooseQuote(client, input, goods);
  const { currency, material, colour, unitPrice, lines } = price;

  await requireFunds(client, price.dueNow, currency);
  // The address is also encrypted to the company, whose key a member of its staff cannot register.
  if (client.options.for !== undefined) await requireMessageKey(client, client.options.for);
  if (source.own !== undefined) await checkStorable(client, source.own.file);
  await confirmPurchase(client, input, goods, price, source.own ? describeOwnGoods(source.own) : []);

  await ensureMessageKey(client, run);
  // Without it, the order would be paid for and have no address.
  if ((await managedAccountOf(client)) === undefined) await requireKeyring(client);

  const { version } =
    source.own === undefined ? source : await registerPart(client, run, { file: source.own.file, currency });
  return op("order.buy", {
    card: price.cardId,
    revision: price.card.revision,
    version,
    quantity,
    material,
    colour,
    country,
    unitPrice,
    shipping: lines.shipping,
    tax: lines.tax,
    addressDigest: digest,
    maxDuesPerUnit: goods.part.royalty?.amount ?? Amount.of(0),
  });
}

async function chooseQuote(client: TaskClient, input: BuyInput, { part }: Goods): Promise<MakerQuote> {
  const { card, maker, maxDueNow, revision } = input;
  const me = await client.me();
  const where = (it: RateCard) => equalBytes(it.maker, maker ?? it.maker) && !equalBytes(it.maker, me);
  if (card !== undefined && maker !== undefined) {
    throw new InputError("both a maker and a rate card are given", "Leave out one of them.");
  }

  const market = await (card === undefined ? Market.load(client, where) : Market.ofCard(client, card));
  const [best] = await market.quotes(part, input, 1);
  if (best === undefined) {
    const name = maker === undefined ? card && "this maker" : await participantName(client, maker);
    throw noQuoteError(market.obstacle(part, input), input, name);
  }

  if (best.dueNow <= (maxDueNow ?? best.dueNow) && best.card.revision === (revision ?? best.card.revision)) {
    return best;
  }
  throw new InputError(
    `the price or the terms have changed: the order now needs ${await client.money(best.dueNow, best.currency)}`,
    "Nothing was paid. Check the new price, and order again.",
    "TERMS_CHANGED",
  );
}

async function confirmPurchase(
  client: TaskClient,
  { version, quantity, name, street, postcode, town, country }: BuyInput,
  { title }: Goods,
  price: MakerQuote,
  notes: readonly string[],
): Promise<void> {
  const { card, currency, material, colour } = price;
  const maker = await participantName(client, card.maker);
  const amounts = [
    ...priceLines(price),
    { label: "Total", amount: price.total },
    { label: "Refundable deposit", amount: price.deposit },
    { label: "You pay now", amount: price.dueNow },
  ];
  await client.confirm({
    terms: termsDigest(version, price.cardId, card.revision, price.dueNow),
    title: `Order ${quantity} × ${title} in ${colour} ${material} from ${maker}`,
    lines: await Promise.all(amounts.map((it) => moneyLine(client, it.label, it.amount, currency))),
    notes: [
      ...notes,
      `Delivery to ${[name, street, postcode, town, country].filter(Boolean).join(", ")}.`,
      `It should arrive by ${formatDay(arrivalTime(client.now(), price.deliveryTime))}.`,
      ...purchaseTerms(card),
    ],
  });
}

/** A card's standard terms, for a buyer who is about to order. */
export function purchaseTerms({ terms }: RateCard): readonly string[] {
  return [
    `You get everything back if the maker does not accept within ${durationInWords(terms.acceptWithin)}.`,
    "The maker is paid when you confirm delivery, or when your time to report a problem has passed.",
    ...(terms.arbiterFee > 0
      ? ["The deposit comes back to you, unless an arbiter decides a dispute against you."]
      : []),
  ];
}
