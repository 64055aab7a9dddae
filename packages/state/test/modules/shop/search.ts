/** Orders from a rate card in the search for broken guarantees. */
import { DAY } from "@touchmark/core";
import type { Named } from "@touchmark/engine";
import type { SearchDomain } from "../../guarantees/domain.ts";
import { currency, DOCUMENT, NETWORK, PRICE } from "../../guarantees/network.ts";
import * as ops from "../../guarantees/operations.ts";

export const RATE_CARD: Named = {
  kind: "rateCard.set",
  process: "FDM",
  currency,
  materials: [{ name: "PLA", colours: ["red"], pricePerCm3: 1 }],
  buildVolume: { x: 1, y: 1, z: 1 },
  setupFee: 0,
  pricePerBoxLitre: 0,
  pricePer100Cm2: 0,
  minPrice: 1,
  discounts: [],
  leadTime: 5n * DAY,
  zones: [{ countries: [], price: 0, transitTime: DAY }],
  taxBps: 0,
  location: { town: "Leipzig", country: "DE", latitude: 0, longitude: 0 },
  terms: { ...ops.ORDER_TERMS, acceptWithin: 2n * DAY },
};

export function buyOnRateCard(card: string, version: string, quantity: number, unitPrice: number): Named {
  return {
    kind: "order.buy",
    card,
    revision: 1,
    version,
    quantity,
    material: "PLA",
    colour: "red",
    country: "DE",
    unitPrice,
    shipping: 0,
    tax: 0,
    addressDigest: DOCUMENT,
    maxDuesPerUnit: unitPrice,
  };
}

export const shopSearch: SearchDomain = {
  plausible: {
    "rateCard.set": () => RATE_CARD,
    "order.buy": (draw) => buyOnRateCard(draw.id("card"), NETWORK.sketch, 1, PRICE),
  },
};
