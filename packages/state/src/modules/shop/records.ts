/**
 * a rate card is a maker's public price list for one process. Clients compute a part's price from it.
 * Amounts are in minor units of the card's currency and exclude tax.
 */
import { Amount, Duration, digestSchema, integer, list, text, tuple, type ValueOf } from "@touchmark/core";
import {
  acct,
  choice,
  countryCode,
  countSchema,
  currencyCode,
  entity,
  keyParties,
  keyspace,
  type Manifest,
  membersAnd,
} from "@touchmark/engine";
import { bps } from "../../records/designs.ts";
import { colourName, materialName, rateCardId, taxRate } from "../../records/orders.ts";

const CARD_MATERIALS_MAX = 16;
const CARD_COLOURS_MAX = 16;
const CARD_DISCOUNTS_MAX = 8;
const CARD_ZONES_MAX = 8;
const ZONE_COUNTRIES_MAX = 64;
/** Coordinates are in hundredths of a degree, which is about one kilometre. */
export const COORDINATE_SCALE = 100;
const BUILD_SIZE_MM_MAX = 100_000;

const millimetres = integer(1, BUILD_SIZE_MM_MAX);

const cardMaterial = tuple({
  name: materialName,
  colours: list(colourName, 1, CARD_COLOURS_MAX),
  pricePerCm3: Amount.schema,
});
export type CardMaterial = ValueOf<typeof cardMaterial>;

const shippingZone = tuple({
  /** Empty for the zone of all countries that no other zone lists. */
  countries: list(countryCode, 0, ZONE_COUNTRIES_MAX),
  /** For one order, whatever its size. */
  price: Amount.schema,
  transitTime: Duration.schema,
});
export type ShippingZone = ValueOf<typeof shippingZone>;

/** The terms that every order on the card gets. The fields of an order with the same names explain them. */
const standardTerms = tuple({
  /** How long the maker has to accept an order. At most the lead time. */
  acceptWithin: Duration.schema,
  lateMax: Duration.schema,
  lateBpsPerDay: bps,
  lateCapBps: bps,
  window: Duration.schema,
  bond: Amount.schema,
  arbiter: acct,
  arbiterFee: Amount.schema,
  termsDigest: digestSchema,
});

/** The fields that the maker sets. */
export const rateCardFields = {
  /** For example "FDM printing". */
  process: text(1, 32),
  currency: currencyCode,
  materials: list(cardMaterial, 1, CARD_MATERIALS_MAX),
  /** The largest part that the maker can make, in millimetres. */
  buildVolume: tuple({ x: millimetres, y: millimetres, z: millimetres }),
  /** Charged once for each order, and never discounted. */
  setupFee: Amount.schema,
  /** For each unit, per litre (1,000 cm³) of its bounding box. */
  pricePerBoxLitre: Amount.schema,
  /** For each unit, per 100 cm² of its surface. */
  pricePer100Cm2: Amount.schema,
  /** The least that making one order costs, with the set-up fee and without royalties, shipping and tax. */
  minPrice: Amount.schema,
  /** In ascending order of `minQuantity`. The last one that the quantity reaches applies. */
  discounts: list(tuple({ minQuantity: countSchema, bps }), 0, CARD_DISCOUNTS_MAX),
  /** The time from placing an order to shipping it. */
  leadTime: Duration.schema,
  /** A country is in at most one zone. */
  zones: list(shippingZone, 1, CARD_ZONES_MAX),
  /** Applies to the price of the units and to shipping. */
  taxBps: taxRate,
  location: tuple({
    town: text(1, 64),
    country: countryCode,
    latitude: integer(-90 * COORDINATE_SCALE, 90 * COORDINATE_SCALE),
    longitude: integer(-180 * COORDINATE_SCALE, 180 * COORDINATE_SCALE),
  }),
  terms: standardTerms,
} as const;

const rateCard = tuple({
  maker: acct,
  /** Starts at 1 and rises with every change. An order names the revision that its buyer saw. */
  revision: countSchema,
  ...rateCardFields,
  status: choice(["ACTIVE", "WITHDRAWN"]),
});
export type RateCard = ValueOf<typeof rateCard>;
export const rateCards = entity(keyspace("rateCards", 700, rateCardId, rateCard, "public"), {
  noun: "rate-card",
  path: "rate-cards",
  columns: ["process", "maker", "revision", "status"],
  linkIndex: 60,
});

export function shippingZoneOf(
  { zones }: Pick<RateCard, "zones">,
  country: string,
): ShippingZone | undefined {
  return zones.find((it) => it.countries.includes(country)) ?? zones.find((it) => it.countries.length === 0);
}

/** the least that making an order on this card can cost, whatever the part. */
export function minMakingPrice({ setupFee, minPrice }: Pick<RateCard, "setupFee" | "minPrice">): Amount {
  return setupFee > minPrice ? setupFee : minPrice;
}

/** how many orders each maker has left after accepting them. Absent if zero. */
export const ordersLeft = keyspace(
  "ordersLeft",
  701,
  acct,
  integer(1, Number.MAX_SAFE_INTEGER),
  membersAnd(keyParties("The participant", (id) => [id])),
);

export const rateCardsManifest = {
  name: "rateCards",
  keyspaces: [rateCards, ordersLeft],
  commands: { rateCard: "Publish prices for parts made to order" },
  refusals: {
    NOT_ON_CARD: [
      2300,
      "Rate card does not offer this choice",
      "Choose a material, colour and country that the card lists. See `field` in the error details.",
    ],
    PRICE_NOT_AS_CARD: [
      2301,
      "Price differs from the rate card",
      "Compute the price from the card again. See `field` and `expected` in the error details.",
    ],
  },
  staffAreas: { company: { reads: ["ordersLeft"], events: ["rateCard"] } },
} as const satisfies Manifest;
