/** publishing, changing and withdrawing a maker's rate card. */

import { InputError, op } from "@touchmark/client";
import { formatShare } from "@touchmark/client/files";
import { type CurrencyFormat, durationInWords } from "@touchmark/client/text";
import { Amount, DAY, Duration, equalBytes, type Id, idToText, ZERO_DIGEST } from "@touchmark/core";
import { COORDINATE_SCALE, type RateCard, rateCards, TAX_BPS_MAX } from "@touchmark/state";
import { task } from "../../declarations/task.ts";
import { field } from "../../fields/field.ts";
import { ROWS } from "../../fields/rows.ts";
import { CARD_MATERIAL, SHIPPING_ZONE } from "../../fields/structures.ts";
import { requireOwnRole } from "../../records/checks.ts";
import { type Found, resolve } from "../../records/names.ts";
import { findMine } from "../../records/related.ts";
import type { TaskClient } from "../../runtime/client.ts";
import type { Values } from "../../runtime/field.ts";
import { moneyLine } from "../../runtime/summary.ts";
import { suggest } from "../../runtime/task-runner.ts";
import { ensureMessageKey } from "../../shared/messages/keys.ts";
import { findTown, townsOf } from "../../shared/pricing/towns.ts";
import { arbiterFor } from "../trade/arbiters.ts";
import { checkArbiterFee, compensationOf } from "../trade/order-terms.ts";
import {
  parseBuildVolume,
  parseCardMaterial,
  parseCountry,
  parseDiscount,
  parseZone,
  rateCardEntries,
  withoutOverlaps,
} from "./rate-card-text.ts";

const MORE = "More prices and terms";
export const NO_DISCOUNTS = "none";
const SUGGESTED_TOWNS_MAX = 5;
const ACCEPT_WITHIN = Duration.of(3n * DAY);

function days(count: number): Duration {
  return Duration.of(BigInt(count) * DAY);
}

export function ownRateCards(client: TaskClient): Promise<readonly Found<"card", RateCard>[]> {
  return findMine(client, rateCards, (it, me) => equalBytes(it.maker, me));
}

function cardField(fits: (card: RateCard) => boolean) {
  return field.record(rateCards, {
    label: "Rate card",
    hint: "The process of one of your cards, or its id",
    where: (it, { isMe }) => isMe(it.maker) && fits(it),
    display: async (id, { client }) => (await client.require(rateCards, id)).process,
    async find(text, { client }, where) {
      for (const card of await ownRateCards(client)) {
        if (card.record.process.toLowerCase() === text.toLowerCase() && (await where(card.record, card.id))) {
          return card;
        }
      }
      return await resolve(client, rateCards, text, { where });
    },
  });
}

function price(label: string, hint: string) {
  return field.money(label, hint, { mayBeZero: true }).optional();
}

const CARD_FIELDS = {
  card: cardField(() => true)
    .optional()
    .positional(),
  process: field.text("Process", "Such as FDM printing or CNC milling", { bytesMax: 32 }).optional(),
  country: field
    .parsed("Country", "Where you ship from", { argument: "code", parse: parseCountry })
    .optional(),
  town: field
    .text("Town", "Your town, or the nearest larger one. Buyers see it, and their distance to it", {
      bytesMax: 64,
    })
    .optional(),
  buildVolume: field
    .parsed("Largest part", "Width, depth and height in millimetres, such as 250x210x220", {
      argument: "size",
      parse: parseBuildVolume,
    })
    .optional()
    .flag("size"),
  materials: field
    .parsed(
      "Materials",
      "A name, the price per cm³ before VAT and the colours, such as PLA=0.08:black,white",
      {
        parse: async (it, context) => parseCardMaterial(it, await context.currency()),
      },
    )
    .structured(CARD_MATERIAL)
    .list()
    .optional()
    .flag("material"),
  setupFee: price("Set-up fee", "Charged once for each order, before VAT"),
  minPrice: price("Minimum price", "The least that you charge for making an order, before VAT"),
  leadTime: field.duration("Lead time", "The time from an order to its shipping").optional(),
  zones: field
    .parsed(
      "Shipping",
      "Countries, the price before VAT and the time in transit, such as DE=4.90:2d, EU=9.90:4d or world=24.90:12d",
      {
        parse: async (it, context) => parseZone(it, await context.currency()),
      },
    )
    .structured(SHIPPING_ZONE)
    .list()
    .optional()
    .flag("shipping"),
  taxBps: field
    .percent("Tax rate", "Added to every price and paid out to you, such as 19%")
    .optional()
    .flag("tax"),
  discounts: field
    .parsed("Quantity discounts", `A quantity and its discount, such as 10=5%, or ${NO_DISCOUNTS}`, {
      parse: (it) => (it === NO_DISCOUNTS ? [] : [parseDiscount(it)]),
    })
    .list()
    .optional()
    .inForm(ROWS.discount)
    .flag("discount")
    .under(MORE),
  pricePerBoxLitre: price("Price per litre of space", "For the box that encloses each part, before VAT")
    .flag("per-litre")
    .under(MORE),
  pricePer100Cm2: price("Price per 100 cm² of surface", "For each part's walls and finishing, before VAT")
    .flag("per-surface")
    .under(MORE),
  deposit: price(
    "Dispute deposit",
    "Held from you and from the buyer until an order ends. It pays the arbiter if there is a dispute",
  ).under(MORE),
  compensation: price(
    "Compensation",
    "Held from you until an order ends. The buyer receives it if you do not ship",
  ).under(MORE),
  currency: field.currency().under(MORE),
};

/** The card from which a new one starts: a desktop printer that ships within its own country. */
export async function defaultRateCard(
  client: TaskClient,
  { code, decimals }: CurrencyFormat,
  location: RateCard["location"],
): Promise<RateCard> {
  const amount = (units: number) => Amount.of(Math.ceil(units * 10 ** decimals));
  const maker = await client.me();
  const arbiterFee = Amount.of(Math.max(amount(2), await client.parameter("arbiterFeeMin")));
  const deposit = { bond: Amount.of(amount(2) + arbiterFee), arbiterFee };
  const lateness = { lateMax: days(7), lateBpsPerDay: 100, lateCapBps: 1_000 };
  const periods = { acceptWithin: ACCEPT_WITHIN, window: days(7) };
  const arbiter = await arbiterFor(client, { maker });

  return {
    maker,
    location,
    revision: 0,
    status: "ACTIVE",
    process: "FDM printing",
    currency: code,
    materials: [{ name: "PLA", colours: ["black", "white"], pricePerCm3: amount(0.1) }],
    buildVolume: { x: 220, y: 220, z: 250 },
    setupFee: amount(3),
    minPrice: amount(5),
    pricePerBoxLitre: amount(0),
    pricePer100Cm2: amount(0),
    discounts: [{ minQuantity: 10, bps: 1_000 }],
    leadTime: days(5),
    zones: [{ countries: [location.country], price: amount(5), transitTime: days(3) }],
    taxBps: 0,
    terms: { ...deposit, ...lateness, ...periods, arbiter, termsDigest: ZERO_DIGEST },
  };
}

async function locate(country: string | undefined, name: string | undefined): Promise<RateCard["location"]> {
  if (country === undefined || name === undefined) {
    throw new InputError("a rate card needs a town and a country", "Give both, such as Munich and DE.");
  }
  const town = await findTown(country, name);
  if (town === undefined) {
    const known = (await townsOf(country)).slice(0, SUGGESTED_TOWNS_MAX).map((it) => it.name);
    throw new InputError(
      `no town named ${name} is known in ${country}`,
      `Give the English name of the nearest larger town, such as ${known.join(", ")}.`,
    );
  }
  // Adding zero turns -0 into 0, which the ledger requires.
  const scaled = (degrees: number) => Math.round(degrees * COORDINATE_SCALE) + 0;
  return { town: town.name, country, latitude: scaled(town.latitude), longitude: scaled(town.longitude) };
}

/** The card that `trade.card.set` publishes. A value that is left out keeps its current value, or its default. */
export async function draftRateCard(
  client: TaskClient,
  input: Values<typeof CARD_FIELDS>,
): Promise<RateCard> {
  const current = input.card && (await client.require(rateCards, input.card));
  if (current !== undefined && current.currency !== input.currency) {
    throw new InputError(
      `this card's prices are in ${current.currency}`,
      "Publish a new card for another currency.",
    );
  }

  const { country = current?.location.country, town = current?.location.town } = input;
  const isUnmoved = current?.location.country === country && current?.location.town === town;
  const location = current !== undefined && isUnmoved ? current.location : await locate(country, town);
  const base = current ?? (await defaultRateCard(client, await client.currency(input.currency), location));

  const { leadTime = base.leadTime, taxBps = base.taxBps, compensation = compensationOf(base.terms) } = input;
  const min = await client.parameter("arbiterFeeMin");
  const arbiterFee = input.deposit ?? Amount.of(Math.max(base.terms.arbiterFee, min));
  await checkArbiterFee(client, arbiterFee, base.currency);
  if (taxBps > TAX_BPS_MAX) {
    throw new InputError(
      `a tax rate of ${formatShare(taxBps)} is too high`,
      `Use at most ${formatShare(TAX_BPS_MAX)}.`,
    );
  }

  return {
    ...base,
    location,
    leadTime,
    taxBps,
    process: input.process ?? base.process,
    materials: input.materials ?? base.materials,
    buildVolume: input.buildVolume ?? base.buildVolume,
    setupFee: input.setupFee ?? base.setupFee,
    minPrice: input.minPrice ?? base.minPrice,
    pricePerBoxLitre: input.pricePerBoxLitre ?? base.pricePerBoxLitre,
    pricePer100Cm2: input.pricePer100Cm2 ?? base.pricePer100Cm2,
    discounts: input.discounts?.flat().toSorted((a, b) => a.minQuantity - b.minQuantity) ?? base.discounts,
    zones: withoutOverlaps(input.zones ?? base.zones),
    terms: {
      ...base.terms,
      // Choosing again replaces an arbiter that has left since the card was published.
      ...(current && { arbiter: await arbiterFor(client, { maker: current.maker }) }),
      arbiterFee,
      bond: Amount.of(compensation + arbiterFee),
      // Both periods start with the order, so a maker that accepts late still has half of the lead time.
      acceptWithin: leadTime / 2n < ACCEPT_WITHIN ? Duration.of(leadTime / 2n) : ACCEPT_WITHIN,
    },
  };
}

/** A command names a card by its process, and a maker that forgets to name one means to change it. */
async function requireNewProcess(client: TaskClient, process: string): Promise<void> {
  const same = (await ownRateCards(client)).find(({ record }) => record.process === process);
  if (same === undefined) return;
  throw new InputError(
    `you already have a rate card for ${process}`,
    "Change that card, or give the new one another process.",
    "DUPLICATE",
    { fix: suggest("trade.card.set", idToText("card", same.id)) },
  );
}

async function confirmCard(client: TaskClient, card: RateCard): Promise<void> {
  const { currency, location, terms } = card;
  const text = rateCardEntries(card, await client.currency(currency));
  await client.confirm({
    title: `Offer ${card.process} from ${location.town}`,
    lines: [
      { label: "Largest part", value: `${text.buildVolume} mm` },
      ...(await Promise.all(
        card.materials.map((it) => moneyLine(client, `${it.name}, per cm³`, it.pricePerCm3, currency)),
      )),
      await moneyLine(client, "Set-up fee", card.setupFee, currency),
      await moneyLine(client, "Minimum price excl. VAT", card.minPrice, currency),
      { label: "Tax rate", value: text.taxBps },
    ],
    notes: [
      `Anyone can see these prices. You have ${durationInWords(terms.acceptWithin)} to accept or reject each order, and ${durationInWords(card.leadTime)} to ship it.`,
      `Late shipping costs you ${formatShare(terms.lateBpsPerDay)} per day, up to ${formatShare(terms.lateCapBps)}. Each order holds a deposit of ${await client.money(terms.bond, currency)} from your balance. If you do not ship, the buyer receives ${await client.money(compensationOf(terms), currency)} of it.`,
    ],
  });
}

export const setRateCard = task({
  name: "trade.card.set",
  operations: ["rateCard.set"],
  audience: ["maker"],
  title: "Publish your prices",
  summary: "Publish a rate card, or change one of yours",
  details:
    "Buyers then see your price for every part that you can make. A new card needs a town and a country, and has defaults for the rest. When you change a card, what you leave out stays as it is. Existing orders are not affected.",
  examples: [
    "--town Munich --country DE --size 250x210x220 --material PLA=0.08:black,white --shipping DE=4.90:2d --shipping EU=9.90:4d --tax 19% --as mia",
    '"FDM printing" --lead-time 3d --as mia',
  ],
  input: CARD_FIELDS,
  initial: {
    from: "card",
    async read(client, id) {
      const card = await client.require(rateCards, id);
      return rateCardEntries(card, await client.currency(card.currency));
    },
  },
  async execute(client, input, run): Promise<{ readonly card: Id<"card"> }> {
    const receipt = await run.submit("publish", async () => {
      await requireOwnRole(client, "maker");
      const card = await draftRateCard(client, input);
      if (input.card === undefined) await requireNewProcess(client, card.process);
      await confirmCard(client, card);
      // Buyers encrypt their addresses to this key.
      await ensureMessageKey(client, run);
      const { maker: _maker, revision: _revision, status: _status, ...fields } = card;
      return op("rateCard.set", { card: input.card, ...fields });
    });
    return { card: receipt.event("rateCard.published").card };
  },
  report: "Published your prices. Buyers can now order from you.",
  output: (out) => ({ card: out.id("Card", "card", (it) => it.result.card) }),
});

export const withdrawRateCard = task({
  name: "trade.card.withdraw",
  operations: ["rateCard.withdraw"],
  audience: ["maker"],
  title: "Stop taking orders",
  summary: "Withdraw a rate card",
  details: "Existing orders are not affected. To take orders again, publish the card again.",
  examples: ['"FDM printing" --as mia'],
  input: { card: cardField((it) => it.status === "ACTIVE").positional() },
  execute: (_, input, run) => run.submitOnly(() => op("rateCard.withdraw", input)),
  report: ({ shown }) => `Buyers no longer see your prices for ${shown.card}.`,
});
