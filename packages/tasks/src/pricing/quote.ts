/**
 * Computes a part's price from a rate card. The same inputs give the same price for the buyer and for the maker. It
 * runs in the client, because a quoting service would see the buyer's file and location, and could favour a maker.
 */
import type { Dimensions } from "@touchmark/client/files";
import { Amount, addNanos, Duration, MILLISECOND, Nanos } from "@touchmark/core";
import {
  BPS,
  bpsOf,
  type CardMaterial,
  COORDINATE_SCALE,
  chargesOf,
  type RateCard,
  shippingZoneOf,
} from "@touchmark/state";
import { distanceKm, type Position } from "./towns.ts";

/** In millimetres. */
export interface PartSize {
  readonly dimensions: Dimensions;
  readonly surface: number;
  readonly volume: number;
}

export interface Part {
  readonly size: PartSize;
  /** The community fund's share of the price: the parameter `fundBps`. */
  readonly fundBps: number;
  /** Per unit. Absent for a free design and for the buyer's own file. */
  readonly royalty?: { readonly amount: Amount; readonly currency: string } | undefined;
  /** The materials that the designer has specified. Absent or empty if any will do. */
  readonly materials?: readonly string[] | undefined;
}

/** Materials and colours match in any case. */
export interface Choice {
  readonly quantity: number;
  /** The country of the delivery address. */
  readonly country: string;
  /** The default is the card's cheapest material that has the colour. */
  readonly material?: string | undefined;
  /** The default is the material's first colour. */
  readonly colour?: string | undefined;
  /** Where the buyer is, for the distance. */
  readonly position?: Position | undefined;
}

type PriceLineKind = "making" | "royalty" | "fund" | "shipping" | "tax";

const PRICE_LINE_LABELS: Readonly<Record<PriceLineKind, string>> = {
  making: "Making",
  royalty: "Designer's royalty",
  fund: "Community fund",
  shipping: "Shipping",
  tax: "Tax",
};

export interface Quote {
  readonly kind: "quote";
  readonly currency: string;
  /** As the card spells them. */
  readonly material: string;
  readonly colour: string;
  /** They add up to `total`. */
  readonly lines: Readonly<Record<PriceLineKind, Amount>>;
  /** What the order costs, delivered. */
  readonly total: Amount;
  /** Covers the arbiter's fee, and returns to the buyer unless a ruling charges it. */
  readonly deposit: Amount;
  /** The total and the deposit, which the ledger holds when the order is placed. */
  readonly dueNow: Amount;
  /** The order's unit price, which includes the royalty and the fund's share. */
  readonly unitPrice: Amount;
  /** The time from placing the order to its expected delivery. */
  readonly deliveryTime: Duration;
  readonly distanceKm: number | undefined;
}

/** In the order in which `quote` checks them. */
export const OBSTACLES = ["withdrawn", "currency", "size", "country", "material", "colour", "price"] as const;
export type Obstacle = (typeof OBSTACLES)[number];

export interface NoQuote {
  readonly kind: "none";
  readonly reason: Obstacle;
}

const MM3_PER_CM3 = 1_000n;
const MM3_PER_LITRE = 1_000_000n;
const MM2_PER_100_CM2 = 10_000n;
/** Leaves room for shipping, tax and the deposit, so that no sum can overflow an `Amount`. */
const PRICE_MAX = BigInt(Number.MAX_SAFE_INTEGER) / 8n;
/** Models store 32-bit floats, so a part drawn as 200 mm can measure slightly more. */
const FIT_TOLERANCE_MM = 0.01;

export function isSameName(a: string, b: string): boolean {
  return a.toLowerCase() === b.toLowerCase();
}

/** Whether the part fits when it is turned by right angles. */
function fitsIn({ width, depth, height }: Dimensions, { x, y, z }: RateCard["buildVolume"]): boolean {
  const ascending = (lengths: readonly number[]) => lengths.toSorted((a, b) => a - b);
  const limits = ascending([x, y, z]);
  return ascending([width, depth, height]).every((it, at) => it <= (limits[at] ?? 0) + FIT_TOLERANCE_MM);
}

/** The card's materials that the part's designer allows. */
function materialsFor(card: RateCard, { materials = [] }: Part): readonly CardMaterial[] {
  return card.materials.filter(
    ({ name }) => materials.length === 0 || materials.some((it) => isSameName(it, name)),
  );
}

function divideUp(dividend: bigint, divisor: bigint): bigint {
  return (dividend + divisor - 1n) / divisor;
}

/** What the maker asks for the whole order, without shipping and tax. Only the result is rounded. */
function makingPrice(card: RateCard, material: CardMaterial, size: PartSize, quantity: number): bigint {
  const { width, depth, height } = size.dimensions;
  const whole = (measure: number) => BigInt(Math.round(measure));
  // In millionths of a minor unit.
  const perUnit =
    whole(size.volume) * BigInt(material.pricePerCm3) * (MM3_PER_LITRE / MM3_PER_CM3) +
    whole(width * depth * height) * BigInt(card.pricePerBoxLitre) +
    whole(size.surface) * BigInt(card.pricePer100Cm2) * (MM3_PER_LITRE / MM2_PER_100_CM2);
  const discount = card.discounts.findLast((it) => it.minQuantity <= quantity)?.bps ?? 0;
  const units = divideUp(perUnit * BigInt(quantity * (BPS - discount)), MM3_PER_LITRE * BigInt(BPS));
  const price = BigInt(card.setupFee) + units;
  return price > card.minPrice ? price : BigInt(card.minPrice);
}

function chooseMaterial(card: RateCard, part: Part, { material, colour }: Choice) {
  const matches = (name: string, wanted: string | undefined) => isSameName(name, wanted ?? name);
  const named = materialsFor(card, part).filter((it) => matches(it.name, material));
  const [cheapest] = named
    .flatMap((it) => it.colours.map((name) => ({ material: it, colour: name })))
    .filter((it) => matches(it.colour, colour))
    .toSorted((a, b) => a.material.pricePerCm3 - b.material.pricePerCm3);
  return cheapest ?? (named.length === 0 ? "material" : "colour");
}

export function distanceToMaker({ location: { latitude, longitude } }: RateCard, from: Position): number {
  return distanceKm(from, { latitude: latitude / COORDINATE_SCALE, longitude: longitude / COORDINATE_SCALE });
}

/** The maker receives at least its rates, because the royalty and the fund's share are added on top. */
export function quote(card: RateCard, part: Part, choice: Choice): Quote | NoQuote {
  const none = (reason: Obstacle): NoQuote => ({ kind: "none", reason });
  const { currency, taxBps } = card;
  const { quantity, position } = choice;
  if (card.status !== "ACTIVE") return none("withdrawn");
  if (part.royalty !== undefined && part.royalty.currency !== currency) return none("currency");
  if (!fitsIn(part.size.dimensions, card.buildVolume)) return none("size");
  const zone = shippingZoneOf(card, choice.country);
  if (zone === undefined) return none("country");
  const chosen = chooseMaterial(card, part, choice);
  if (typeof chosen === "string") return none(chosen);

  const royalties = BigInt(part.royalty?.amount ?? 0) * BigInt(quantity);
  const net = makingPrice(card, chosen.material, part.size, quantity) + royalties;
  const perUnit = divideUp(net * BigInt(BPS), BigInt(quantity * (BPS - part.fundBps)));
  const deposit = card.terms.arbiterFee;
  if ([perUnit * BigInt(quantity), zone.price, deposit].some((it) => it > PRICE_MAX)) return none("price");

  const unitPrice = Amount.of(Number(perUnit));
  const gross = Amount.of(unitPrice * quantity);
  const royalty = Amount.of(Number(royalties));
  const fund = bpsOf(gross, part.fundBps);
  const { shipping, tax } = chargesOf({ quantity, unitPrice, charges: { shipping: zone.price, taxBps } });
  const total = Amount.of(gross + shipping + tax);
  return {
    kind: "quote",
    currency,
    material: chosen.material.name,
    colour: chosen.colour,
    lines: { making: Amount.of(gross - royalty - fund), royalty, fund, shipping, tax },
    total,
    deposit,
    dueNow: Amount.of(total + deposit),
    unitPrice,
    deliveryTime: Duration.of(card.leadTime + zone.transitTime),
    distanceKm: position && distanceToMaker(card, position),
  };
}

/** The lines to show to a buyer. Shipping is listed even if it is free. */
export function priceLines({
  lines,
}: Pick<Quote, "lines">): readonly { readonly label: string; readonly amount: Amount }[] {
  return (["making", "royalty", "fund", "shipping", "tax"] as const)
    .filter((it) => lines[it] > 0 || it === "shipping")
    .map((it) => ({ label: PRICE_LINE_LABELS[it], amount: lines[it] }));
}

/** As `Date.getDay` numbers Saturday and Sunday. */
const WEEKEND = [6, 0];

/** When a parcel should arrive. An estimate on a weekend, in the user's time zone, moves to Monday. */
export function arrivalTime(from: Nanos, duration: Duration): Nanos {
  const date = new Date(Number(addNanos(from, duration) / MILLISECOND));
  while (WEEKEND.includes(date.getDay())) date.setDate(date.getDate() + 1);
  return Nanos.of(BigInt(date.getTime()) * MILLISECOND);
}
