/** The text form of a rate card's lists, such as `PLA=0.08:black,white`. Commands and forms both use it. */

import { InputError } from "@touchmark/client";
import { formatShare, parseShare } from "@touchmark/client/files";
import { type CurrencyFormat, formatDecimal, parseMoney } from "@touchmark/client/text";
import { durationFromText, durationToText } from "@touchmark/core";
import type { CardMaterial, RateCard, ShippingZone } from "@touchmark/state";
import { REGION_NAMES } from "../messages/address-text.ts";
import { compensationOf } from "../trade/order-terms.ts";

const EU = "AT BE BG CY CZ DE DK EE ES FI FR GR HR HU IE IT LT LU LV MT NL PL PT RO SE SI SK".split(" ");
const WORLD = "world";

type Discount = RateCard["discounts"][number];

/** The parts of `NAME=VALUE` or `NAME=VALUE:DETAIL`. */
type CardRow = readonly [name: string, value: string, detail: string];

function splitCardRow(text: string): CardRow {
  const [, name = "", value = "", detail = ""] = /^([^=]*)=?([^:]*):?(.*)$/s.exec(text) ?? [];
  return [name.trim(), value.trim(), detail.trim()];
}

function joinCardRow([name, value, detail]: CardRow): string {
  return detail === "" ? `${name}=${value}` : `${name}=${value}:${detail}`;
}

function wordsOf(text: string): readonly string[] {
  return text.split(",").flatMap((it) => it.trim() || []);
}

export function parseCountry(text: string): string {
  const code = text.toUpperCase();
  const isCountry = /^[A-Z]{2}$/.test(code) && code !== "EU" && REGION_NAMES.of(code) !== undefined;
  // A former or informal code, such as UK, would match no buyer's country.
  if (isCountry) return new Intl.Locale(`und-${code}`).region ?? code;
  throw new InputError(`unknown country ${JSON.stringify(text)}`, "Use a two-letter code, such as DE or GB.");
}

export function parseCardMaterial(text: string, currency: CurrencyFormat): CardMaterial {
  const [name, price, colours] = splitCardRow(text);
  if (name === "" || price === "" || wordsOf(colours).length === 0) {
    throw new InputError(
      `the material ${JSON.stringify(text)} is incomplete`,
      "Give a name, a price per cm³ and at least one colour, as in PLA=0.08:black,white.",
    );
  }
  return { name, colours: wordsOf(colours), pricePerCm3: parseMoney(price, currency) };
}

export function parseDiscount(text: string): Discount {
  const [quantity, share] = splitCardRow(text);
  if (!/^\d{1,6}$/.test(quantity) || share === "") {
    throw new InputError(
      `the discount ${JSON.stringify(text)} is incomplete`,
      "Give a quantity and a percentage, as in 10=5%.",
    );
  }
  return { minQuantity: Number(quantity), bps: parseShare(share.endsWith("%") ? share : `${share}%`) };
}

export function parseZone(text: string, currency: CurrencyFormat): ShippingZone {
  const [places, price, time] = splitCardRow(text);
  const transitTime = durationFromText(/^\d+$/.test(time) ? `${time}d` : time);
  if (wordsOf(places).length === 0 || price === "" || transitTime === undefined) {
    throw new InputError(
      `the shipping zone ${JSON.stringify(text)} is incomplete`,
      "Give the countries, a price and the days in transit, as in GB,CH=14.90:6d. You can also write EU or world.",
    );
  }
  const named = places.toLowerCase() === WORLD ? [] : wordsOf(places);
  const countries = named.flatMap((it) => (it.toUpperCase() === "EU" ? EU : parseCountry(it)));
  return { countries: [...new Set(countries)], price: parseMoney(price, currency), transitTime };
}

/** A country stays in the first zone that lists it, so that "DE" can precede "EU". */
export function withoutOverlaps(zones: readonly ShippingZone[]): readonly ShippingZone[] {
  return zones.map((zone, at) => {
    const earlier = zones.slice(0, at).flatMap((it) => it.countries);
    const countries = zone.countries.filter((it) => !earlier.includes(it));
    if (countries.length > 0 || zone.countries.length === 0) return { ...zone, countries };
    throw new InputError(
      `an earlier shipping zone already covers ${zone.countries.join(", ")}`,
      "Put the smaller zone first.",
    );
  });
}

export function parseBuildVolume(text: string): RateCard["buildVolume"] {
  const [x, y, z] = (/^(\d+) ?[x×] ?(\d+) ?[x×] ?(\d+)(?: ?mm)?$/i.exec(text) ?? []).slice(1).map(Number);
  if (x && y && z) return { x, y, z };
  throw new InputError(
    `invalid size ${JSON.stringify(text)}`,
    "Give width, depth and height in millimetres, as in 250x210x220.",
  );
}

/** "EU" stands for the members that no earlier zone lists. */
function placesOf({ countries }: ShippingZone, earlier: readonly ShippingZone[]): string {
  const members = EU.filter((it) => !earlier.some((zone) => zone.countries.includes(it)));
  if (members.length < 2 || !members.every((it) => countries.includes(it))) {
    return countries.join(", ") || WORLD;
  }
  return ["EU", ...countries.filter((it) => !EU.includes(it))].join(", ");
}

/** The entries with which `trade.card.set` would publish this card again. */
export function rateCardEntries(card: RateCard, { decimals }: CurrencyFormat) {
  const { buildVolume: size, location, zones } = card;
  const amount = (it: number) => formatDecimal(it, decimals);
  return {
    process: card.process,
    town: location.town,
    country: location.country,
    buildVolume: `${size.x}x${size.y}x${size.z}`,
    materials: card.materials.map((it) =>
      joinCardRow([it.name, amount(it.pricePerCm3), it.colours.join(", ")]),
    ),
    setupFee: amount(card.setupFee),
    minPrice: amount(card.minPrice),
    pricePerBoxLitre: amount(card.pricePerBoxLitre),
    pricePer100Cm2: amount(card.pricePer100Cm2),
    discounts: card.discounts.map((it) => joinCardRow([`${it.minQuantity}`, formatShare(it.bps), ""])),
    leadTime: durationToText(card.leadTime),
    zones: zones.map((it, at) =>
      joinCardRow([placesOf(it, zones.slice(0, at)), amount(it.price), durationToText(it.transitTime)]),
    ),
    taxBps: formatShare(card.taxBps),
    deposit: amount(card.terms.arbiterFee),
    compensation: amount(compensationOf(card.terms)),
  };
}
