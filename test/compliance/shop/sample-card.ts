import { Amount, DAY, Duration, type Id, ZERO_DIGEST } from "@touchmark/core";
import type { RateCard } from "@touchmark/state";
import type { Part } from "@touchmark/tasks/internal/shop";

const days = (count: bigint) => Duration.of(count * DAY);

/** The fields of `rateCard.set` for a workshop in Berlin. */
export function sampleCardFields(arbiter: Id<"acct">) {
  return {
    process: "FDM printing",
    currency: "EUR",
    materials: [
      { name: "PETG", colours: ["Black", "Clear"], pricePerCm3: Amount.of(15) },
      { name: "PLA", colours: ["White", "Black"], pricePerCm3: Amount.of(10) },
    ],
    buildVolume: { x: 250, y: 210, z: 100 },
    setupFee: Amount.of(300),
    pricePerBoxLitre: Amount.of(500),
    pricePer100Cm2: Amount.of(20),
    minPrice: Amount.of(500),
    discounts: [
      { minQuantity: 5, bps: 1_000 },
      { minQuantity: 20, bps: 2_500 },
    ],
    leadTime: days(4n),
    zones: [
      { countries: ["DE"], price: Amount.of(490), transitTime: days(2n) },
      { countries: ["AT", "FR"], price: Amount.of(990), transitTime: days(5n) },
    ],
    taxBps: 1_900,
    location: { town: "Berlin", country: "DE", latitude: 5_252, longitude: 1_340 },
    terms: {
      acceptWithin: days(1n),
      lateMax: days(7n),
      lateBpsPerDay: 100,
      lateCapBps: 1_000,
      window: days(2n),
      bond: Amount.of(200),
      arbiter,
      arbiterFee: Amount.of(200),
      termsDigest: ZERO_DIGEST,
    },
  } satisfies Omit<RateCard, "maker" | "revision" | "status">;
}

/** In PLA, one unit costs 4.00 for its material, 0.50 for its box and 0.40 for its surface. */
export const BRACKET: Part = {
  size: { dimensions: { width: 100, depth: 50, height: 20 }, volume: 40_000, surface: 20_000 },
  fundBps: 150,
};
