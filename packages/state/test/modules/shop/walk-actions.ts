import { Amount, DAY, Duration, must } from "@touchmark/core";
import type { rateCardsModule } from "../../../src/modules/shop/module.ts";
import { rateCards } from "../../../src/modules/shop/records.ts";
import { designVersions } from "../../../src/records/designs.ts";
import { files } from "../../../src/records/files.ts";
import { orders } from "../../../src/records/orders.ts";
import { ownerAction } from "../../walk/actions/files.ts";
import {
  affordableVersion,
  drawDeal,
  drawMaxDues,
  maybe,
  pickBuyer,
  unitPrice,
} from "../../walk/actions/orders.ts";
import { type ActionTable, isSame, type WalkAction, type World } from "../../walk/world.ts";

function setRateCard(world: World): WalkAction | undefined {
  const revised = maybe(world, () => world.pickMatching(rateCards, () => true));
  const maker = revised?.[1].maker ?? world.withRole("maker");
  const deal = drawDeal(world, [maker], 400);
  if (deal === undefined) return undefined;
  const { currency, lateMax, lateBpsPerDay, lateCapBps, window, termsDigest } = deal.agreement;
  const { bond, arbiter, arbiterFee } = deal.agreement;
  const leadTime = Duration.of(BigInt(world.prng.between(20, 200)) * DAY);
  const [setupFee, minPrice, price] = [world.amountUpTo(5), world.amountUpTo(9), world.amountUpTo(20)];
  return world.by(maker, {
    kind: "rateCard.set",
    ...{
      card: revised?.[0],
      process: "FDM",
      currency,
      buildVolume: { x: 1, y: 1, z: 1 },
      leadTime,
      discounts: [],
    },
    ...{ setupFee, minPrice, pricePerBoxLitre: setupFee, pricePer100Cm2: setupFee },
    materials: [{ name: "PLA", colours: ["red"], pricePerCm3: setupFee }],
    zones: [{ countries: ["DE"], price, transitTime: Duration.of(DAY) }],
    taxBps: world.pick([0, 770, 1_900]),
    location: { town: "Ulm", country: "DE", latitude: 4_840, longitude: 999 },
    terms: {
      ...{ acceptWithin: leadTime, lateMax, lateBpsPerDay, lateCapBps, window },
      ...{ bond, arbiter, arbiterFee, termsDigest },
    },
  });
}

/** Buys a design or, as its owner, an unlisted part. */
function buy(world: World): WalkAction | undefined {
  const found = world.pickLikely(rateCards, (it) => it.status === "ACTIVE");
  if (found === undefined) return undefined;
  const [card, { revision, currency, setupFee, minPrice, zones, taxBps }] = found;
  const [buyer, cash] = pickBuyer(world, currency);
  const part = maybe(world, () => world.pickMatching(designVersions, (it) => it.status === "UNLISTED"));
  const ordered = part ?? affordableVersion(world, cash);
  if (ordered === undefined) return undefined;
  const [version, record] = ordered;
  const owner = part && world.pickMatching(files, (it) => isSame(it.attachedTo?.id, version))?.[1].registrant;
  const [quantity, shipping] = [world.prng.between(1, 3), must(zones[0], "a zone").price];
  const price = unitPrice(world, record, Math.max(setupFee, minPrice));
  const tax = Math.min(Amount.max, Math.round(((price * quantity + shipping) * taxBps) / 10_000));
  return world.by(owner ?? buyer, {
    kind: "order.buy",
    ...{
      card,
      revision: world.chance(0.95) ? revision : revision - 1,
      version,
      quantity,
      unitPrice: price,
      shipping,
    },
    ...{
      material: "PLA",
      colour: "red",
      country: world.chance(0.95) ? "DE" : "FR",
      addressDigest: world.digest(),
    },
    tax: Amount.of(world.chance(0.95) ? tax : 0),
    maxDuesPerUnit: drawMaxDues(world, record.price) ?? record.price,
  });
}

type Kind = keyof (typeof rateCardsModule)["operations"];

export const rateCardActions: ActionTable<Exclude<Kind, "design.registerPart">> = {
  "rateCard.set": [1, setRateCard],
  "rateCard.withdraw": [
    0.1,
    (world) => {
      const found = world.pickLikely(rateCards, (it) => it.status === "ACTIVE");
      return found && world.by(found[1].maker, { kind: "rateCard.withdraw", card: found[0] });
    },
  ],
  "order.buy": [4, buy],
  "order.leaveAfterCheck": [
    2,
    (world) => {
      const found = world.pickLikely(
        orders,
        (it) => it.status === "ACCEPTED" && world.now <= (it.purchase?.checkUntil ?? 0n),
      );
      return found && world.by(found[1].terms.maker, { kind: "order.leaveAfterCheck", order: found[0] });
    },
  ],
};

export const unlistedPartActions: ActionTable<"design.registerPart"> = {
  "design.registerPart": [
    0.7,
    ownerAction(
      (file) => ({ kind: "design.registerPart", file, currency: "EUR" }),
      (it) => it.attachedTo === undefined && it.plainDigest !== undefined,
    ),
  ],
};
