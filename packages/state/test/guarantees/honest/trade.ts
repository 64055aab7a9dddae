/** Honest moves in which goods travel, or a price changes. */
import { must } from "@touchmark/core";
import { currency, DOCUMENT, MATERIAL, TRADERS } from "../network.ts";
import * as ops from "../operations.ts";
import { digest } from "../values.ts";
import type { Episode, Work } from "./episode.ts";
import { type Bin, hasRevisitedSeller, type Sale } from "./reality.ts";

const PRICE_MAX = 9;
/** The many bins of raw material must not displace the products. */
const RAW_SALE_CHANCE = 0.2;
const FORGET_CHANCE = 0.1;
const MISTAKE_CHANCE = 0.15;
const reason = "Agreed";

interface Transit {
  readonly shipment: string;
  readonly goods: Bin;
  readonly at: bigint;
}

export function partnerOf(episode: Episode, { owner }: Bin): string {
  return episode.prng.pick(TRADERS.filter((it) => it !== owner));
}

function depart(episode: Episode, bin: Bin, quantity: number): Transit {
  const { shipment } = must(episode.world.last("shipment.despatched"), "a shipment");
  const goods = episode.separate(bin, quantity);
  goods.isBusy = true;
  return { shipment, goods, at: episode.world.now };
}

function arrive(episode: Episode, { goods, at }: Transit, owner: string, sale?: Sale, missing = 0): Bin {
  const lot = must(episode.world.last("shipment.itemReceived")?.lot, "a received lot");
  const quantity = goods.quantity - missing;
  goods.quantity = missing;
  const origins = [{ bin: goods, relation: "passedOn", at } as const];
  return episode.add({ ...goods, owner, sale, lot, quantity, origins });
}

function takeBack(episode: Episode, { shipment, goods }: Transit): void {
  episode.send(goods.owner, [goods], { kind: "shipment.takeBack", shipment, reason });
  episode.shelve(goods);
}

function placeOrder(episode: Episode, bin: Bin, buyer: string, quantity: number, price: number): string {
  const { world, prng } = episode;
  const line = { version: bin.material, quantity, dueAt: world.inDays(1), received: 0 };
  episode.send(buyer, [bin], {
    kind: "purchase.create",
    reference: episode.number,
    supplier: bin.owner,
    currency,
    payment: prng.pick([{ kind: "receipt" }, { kind: "invoice", terms: ops.CREDIT_TERMS }]),
    lines: [{ ...line, price: { amount: price, per: 1 } }],
  });
  const { purchase } = must(world.last("purchase.created"), "an order");
  episode.send(bin.owner, [bin], { kind: "purchase.confirm", purchase });
  return purchase;
}

/** Returns the received goods, unless the sender has taken them back. Raw material has no price. */
export function* deliver(episode: Episode, bin: Bin, buyer: string, price: number): Work<Bin | undefined> {
  const { world, prng, reality } = episode;
  const [seller, quantity] = [bin.owner, episode.some(bin)];
  const order = price > 0 ? placeOrder(episode, bin, buyer, quantity, price) : undefined;
  episode.send(seller, [bin], ops.despatch(world, [{ ...episode.goodsOf(bin), quantity }], buyer, order));
  const transit = depart(episode, bin, quantity);
  const { shipment, goods } = transit;
  const isForgotten = prng.chance(FORGET_CHANCE);
  yield isForgotten ? "forgotten" : "later";
  if (isForgotten || prng.chance(MISTAKE_CHANCE)) {
    takeBack(episode, transit);
    return undefined;
  }
  const missing = prng.chance(MISTAKE_CHANCE) ? Math.floor(quantity / 2) : 0;
  const acknowledged = world.view.acknowledgement(goods.lot) || undefined;
  const differences = [{ item: 0, missing, damaged: 0, rejected: 0, acknowledged }];
  episode.send(buyer, [goods], { kind: "shipment.receive", shipment, differences });
  const kept = quantity - missing;
  const sale = { shipment, seller, buyer, earlier: bin.sale, price, kept, isBusy: false };
  reality.owe(buyer, seller, kept * price);
  const received = arrive(episode, transit, buyer, sale, missing);
  episode.shelve(received);
  if (missing === 0) return received;
  yield "later";
  // The buyer had overlooked the goods that it reported as missing.
  const overlooked = adjust(episode, sale, "raise", goods, missing);
  yield "later";
  episode.send(buyer, [overlooked.goods], ops.receive(world, overlooked.shipment));
  reality.owe(buyer, seller, missing * price);
  const addition = { ...sale, isBusy: false, shipment: overlooked.shipment, price, kept: missing };
  episode.shelve(arrive(episode, { ...overlooked, at: transit.at }, buyer, addition));
  return undefined;
}

function adjust(episode: Episode, sale: Sale, purpose: string, bin: Bin, quantity: number): Transit {
  const credit = purpose === "raise" || sale.price === 0 ? undefined : quantity * sale.price;
  episode.send(bin.owner, [bin], {
    kind: "shipment.adjust",
    shipment: sale.shipment,
    purpose,
    reference: episode.number,
    reason,
    reopens: false,
    until: episode.world.inDays(10),
    items: [{ item: 0, lot: bin.lot, quantity, credit }],
  });
  return depart(episode, bin, quantity);
}

export function* sell(episode: Episode): Work {
  const bin = episode.pick((it) => it.material !== MATERIAL.class || episode.prng.chance(RAW_SALE_CHANCE));
  if (bin === undefined) return;
  const price = bin.material === MATERIAL.class ? 0 : episode.prng.between(1, PRICE_MAX);
  yield* deliver(episode, bin, partnerOf(episode, bin), price);
}

function isOpenToChange({ sale }: Bin, priceMin: number): boolean {
  return sale !== undefined && !sale.isBusy && sale.price >= priceMin;
}

export function* discount(episode: Episode): Work {
  const bin = episode.pickAny((it) => isOpenToChange(it, 2));
  if (bin?.sale === undefined) return;
  const { sale } = bin;
  const reduction = episode.prng.between(1, sale.price - 1);
  const amount = reduction * sale.kept;
  episode.send(sale.seller, [bin], {
    kind: "credit.issue",
    shipment: sale.shipment,
    reference: episode.number,
    reason,
    basis: { kind: "price", amount },
  });
  sale.price -= reduction;
  episode.reality.owe(sale.seller, sale.buyer, amount);
  yield "later";
}

/** The seller credits what the goods have cost, after its discounts. */
export function* giveBack(episode: Episode): Work {
  const { world, prng } = episode;
  const priceMin = prng.pick([0, 1, 1]);
  const bin = episode.pickAny((it) => isOpenToChange(it, priceMin) && !hasRevisitedSeller(it));
  if (bin?.sale === undefined) return;
  const [sale, quantity] = [bin.sale, episode.some(bin)];
  const transit = adjust(episode, sale, prng.pick(["return", "return", "lower"]), bin, quantity);
  sale.isBusy = true;
  if (prng.chance(FORGET_CHANCE)) {
    yield "forgotten";
    takeBack(episode, transit);
    return;
  }
  yield "later";
  episode.send(sale.seller, [transit.goods], ops.receive(world, transit.shipment));
  episode.reality.owe(sale.seller, sale.buyer, quantity * sale.price);
  Object.assign(sale, { kept: sale.kept - quantity, isBusy: false });
  episode.shelve(arrive(episode, transit, sale.seller, sale.earlier));
}

/** The goods go to an outside subcontractor, or a despatch to an outside customer is entered by mistake. */
export function* sendOutside(episode: Episode): Work {
  const { world, prng } = episode;
  const bin = episode.pick();
  if (bin === undefined) return;
  const [quantity, reference, isSubcontracted] = [episode.some(bin), episode.number, prng.chance(0.5)];
  const { claims } = episode.goodsOf(bin);
  episode.send(bin.owner, [bin], {
    kind: "delivery.send",
    reference,
    partner: DOCUMENT,
    token: isSubcontracted ? undefined : digest(reference),
    items: [{ lot: bin.lot, quantity }],
  });
  const away = episode.separate(bin, quantity, world.last("delivery.sent")?.lot);
  away.isBusy = true;
  episode.note(away, isSubcontracted ? "is at a subcontractor" : "was despatched by mistake");
  yield prng.chance(FORGET_CHANCE) ? "forgotten" : "later";
  episode.send(bin.owner, [away], {
    kind: "delivery.takeBack",
    items: [{ lot: away.lot, quantity }],
    reason,
  });
  const back = episode.separate(away, quantity);
  if (isSubcontracted && episode.goodsOf(back).claims.length < claims.length)
    episode.fail("goods lose a certificate at a subcontractor", back.name, [back]);
  episode.shelve(back);
}
