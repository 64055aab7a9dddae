import { Amount, DAY, Duration } from "@touchmark/core";
import { SAMPLE_AMOUNT, type Samples, sampleDigest, sampleId } from "../../wire/samples/sample.ts";

const [maker, owner, arbiter] = [1, 2, 3].map((it) => sampleId("acct", it));
const [card, version, file] = [sampleId("card", 5), sampleId("vers", 6), sampleId("file", 7)];
const days = (count: bigint) => Duration.of(count * DAY);

export const purchaseSamples: Samples = {
  operations: [
    {
      kind: "rateCard.set",
      ...{ card, process: "FDM", currency: "EUR", buildVolume: { x: 250, y: 210, z: 220 } },
      materials: [{ name: "PLA", colours: ["red"], pricePerCm3: 12 }],
      ...{ setupFee: 300, pricePerBoxLitre: 40, pricePer100Cm2: 5, minPrice: 1_000, taxBps: 1_900 },
      ...{ discounts: [{ minQuantity: 10, bps: 500 }], leadTime: days(5n) },
      zones: [{ countries: ["GB", "IE"], price: 500, transitTime: days(3n) }],
      location: { town: "Leeds", country: "GB", latitude: 5_380, longitude: -155 },
      terms: {
        ...{
          acceptWithin: days(2n),
          lateMax: days(10n),
          lateBpsPerDay: 100,
          lateCapBps: 1_000,
          window: days(14n),
        },
        ...{ bond: 1_000, arbiter, arbiterFee: 600, termsDigest: sampleDigest(8) },
      },
    },
    { kind: "rateCard.withdraw", card },
    {
      kind: "order.buy",
      ...{ card, revision: 3, version, quantity: 2, material: "PLA", colour: "red", country: "IE" },
      ...{ unitPrice: SAMPLE_AMOUNT, shipping: Amount.of(500), tax: Amount.of(4_786) },
      ...{ addressDigest: sampleDigest(9), maxDuesPerUnit: Amount.of(349) },
    },
    { kind: "order.leaveAfterCheck", order: sampleId("ordr", 10) },
    { kind: "design.registerPart", file, currency: "EUR" },
  ],
  timers: [],
  events: [
    { kind: "rateCard.published", card, maker, revision: 3 },
    { kind: "rateCard.withdrawn", card, maker, revision: 3 },
    { kind: "design.partRegistered", version, file, owner },
  ],
};
