/** Plausible fields for the operations that random arguments would rarely get accepted. None of them is an attack. */

import { DAY } from "@touchmark/core";
import { jobs, orderProposals, stockSurpluses } from "../../src/index.ts";
import { keyOf } from "../support/parties.ts";
import type { Arguments } from "./arguments.ts";
import { MISSING, REFUND } from "./deal.ts";
import type { Draw } from "./domain.ts";
import { SEARCH_DOMAINS } from "./domains.ts";
import { currency, DOCUMENT, MATERIAL, MATERIAL_PER_PIECE, NETWORK, PRICE, workshopOf } from "./network.ts";
import type { Goods } from "./observe.ts";
import * as ops from "./operations.ts";
import { unitsOf } from "./orders.ts";
import { SEALS } from "./seals.ts";
import { LIFE_LIMIT, TERMS } from "./side-deals.ts";
import { digest, hex } from "./values.ts";
import { eventsOf, type World } from "./world.ts";

function portions(draw: Arguments, lot = draw.own("lot")) {
  if (lot === undefined) return [];
  const first = lot.pieces.length > 0 && draw.prng.chance(0.4) ? draw.prng.pick(lot.pieces) : undefined;
  return [
    first === undefined
      ? { lot: lot.id, quantity: draw.quantity(lot.quantity) }
      : { lot: lot.id, quantity: 1, positions: [{ first, last: first }] },
  ];
}

function output(draw: Arguments, version = draw.version()): ops.Output {
  const hasPieces = draw.prng.chance(0.5);
  const quantity = hasPieces ? ops.BATCH_SIZE : draw.prng.pick([1, 2, 4]);
  const material =
    version === draw.deal.product ? draw.own("lot", (it) => it.material === MATERIAL.class) : undefined;
  const isOtherMaterial = (it: Goods) =>
    it.material !== draw.deal.product && draw.deal.world.view.warningsOn(it.id).length === 0;
  const consumed =
    material === undefined
      ? [
          ...portions(draw),
          ...(draw.prng.chance(0.7) ? portions(draw, draw.own("lot", isOtherMaterial)) : []),
        ]
      : [{ lot: material.id, quantity: quantity * MATERIAL_PER_PIECE }];
  return { version, quantity, number: draw.text(), consumed, hasPieces };
}

function produce(build: typeof ops.produceUnits): Draw {
  return (draw, { view }) => {
    const id = draw.id("job", (it) => view.state.find(jobs, it)?.status === "RUNNING");
    const job = view.state.find(jobs, id);
    if (job === undefined) return undefined;
    const open = Math.max(1, job.quantity - job.made);
    const quantity = Math.min(ops.BATCH_SIZE, draw.quantity(open));
    const consumed = job.lots
      .filter(() => draw.prng.chance(0.5))
      .map(({ lot, reserved }) => ({
        lot,
        quantity: Math.ceil((reserved * quantity) / open),
      }));
    return build(id, {
      version: job.version,
      quantity,
      number: draw.text(),
      consumed,
      hasPieces: quantity === ops.BATCH_SIZE,
    });
  };
}

function inputsOf({ steps }: World, job: string | undefined, share: number): ops.Portion[] {
  const inputs = eventsOf(steps, "lot.consumed").filter((it) => it.job === job);
  return [...new Map(inputs.map((it) => [it.lot, Math.floor(it.quantity * share)]))]
    .filter(([, quantity]) => quantity > 0)
    .map(([lot, quantity]) => ({ lot, quantity }));
}

function earlierPortion(draw: Arguments, world: World, kind: "lot.lost" | "delivery.sent") {
  const event = draw.prng.shuffle(eventsOf(world.steps, kind))[0];
  return event && { lot: event.lot, quantity: draw.quantity(event.quantity), positions: undefined };
}

function shipment(draw: Arguments, { view: { shipments } }: World, isOpen: boolean) {
  const id = draw.id("ship", (it) => shipments.some((other) => other.id === it && other.isOpen === isOpen));
  return shipments.find((it) => it.id === id);
}

function failures(draw: Arguments, { view }: World) {
  const lot = draw.id("lot");
  return {
    lot,
    failures: view
      .warningsOn(lot)
      .filter((it) => it.cause === "failure")
      .map((it) => it.id),
  };
}

function lines(draw: Arguments, world: World) {
  const price = { amount: draw.prng.pick([0, 1, PRICE, 10 * PRICE]), per: draw.prng.pick([1, 1, 3]) };
  return [{ version: draw.version(), quantity: draw.prng.pick([1, 4, 100]), dueAt: world.inDays(30), price }];
}

const PRODUCTION: Readonly<Record<string, Draw>> = {
  "job.open": (draw, world) =>
    ops.openJob(world, draw.company, output(draw), draw.prng.chance(0.3) ? draw.id("ordr") : undefined),
  "job.produce": (draw, world) => produce(draw.prng.pick([ops.produceUnits, ops.produceBatch]))(draw, world),
  "job.declare": (draw, world) => {
    const order = draw.prng.chance(0.5) ? draw.id("ordr") : MISSING;
    return order === MISSING
      ? ops.declareBatch(world, output(draw))
      : ops.declareUnits(order, output(draw, draw.deal.product));
  },
  "job.inspect": (draw) => ({
    instrument: workshopOf(draw.company).instrument,
    values: [],
    defect: draw.prng.pick([undefined, ops.reason]),
  }),
  "lot.import": (draw) => ops.importBatch(output(draw), draw.prng.pick([undefined, DOCUMENT])),
  "piece.convert": (draw) => {
    const lot = draw.own("lot", (it) => it.pieces.length > 0);
    return lot && ops.convertPiece(lot, draw.prng.pick([lot.pieces[0], draw.prng.pick(lot.pieces)]));
  },
  "part.map": (draw) => ({
    mappings: [
      { version: workshopOf(draw.company).part, source: { kind: "version", version: draw.deal.product } },
    ],
  }),
};

const STOCK: Readonly<Record<string, Draw>> = {
  "lot.merge": (draw, { view }) => {
    const isAlike = (a: Goods, b: Goods) => a.id !== b.id && a.material === b.material;
    const stock = view.stock(draw.company);
    const first = draw.own("lot", (it) => stock.some((other) => isAlike(it, other)));
    const second = first && draw.own("lot", (it) => isAlike(it, first));
    return first && second && { lots: [first.id, second.id] };
  },
  "lot.lose": (draw) => portions(draw)[0],
  "lot.restore": (draw, world) => earlierPortion(draw, world, "lot.lost"),
  "lot.count": (draw, { view }) => {
    const lot = view.goods.get(draw.id("lot"));
    const surpluses = view.state
      .all(stockSurpluses)
      .find(([key]) => key.owner === draw.company && key.lot === (lot?.batch ?? lot?.id))?.[1].count;
    return (
      lot && {
        lot: lot.id,
        recorded: lot.quantity,
        quantity: draw.prng.pick([0, 1, lot.quantity + 1, lot.quantity + 100]),
        surpluses,
        number: draw.prng.pick([undefined, draw.text()]),
      }
    );
  },
  "lot.decide": failures,
  "lot.resolve": (draw, world) => {
    const { lot, failures: ids } = failures(draw, world);
    return { lot, failure: ids.at(-1) };
  },
  "lot.inspect": (draw, world) => {
    const { lot, failures: reworked } = failures(draw, world);
    return draw.prng.chance(0.6) ? ops.failLot(lot) : { lot, verdict: "PASS", reworked };
  },
  "batch.reverse": (draw, world) => {
    const lot = world.view.goods.get(draw.id("lot"));
    const made = eventsOf(world.steps, "batch.made").find((it) => it.lot === lot?.batch);
    if (lot === undefined || made === undefined) return undefined;
    const quantity = draw.prng.chance(0.6) ? lot.quantity : draw.prng.pick([0, draw.quantity(lot.quantity)]);
    const share = Math.max(1, quantity) / made.quantity;
    return {
      lot: lot.id,
      quantity,
      returned: inputsOf(world, made.job, draw.prng.pick([share, share, share, share, 1, 0])),
    };
  },
  "job.amend": (draw, world) => {
    const job = draw.id("job");
    const returned = inputsOf(world, job, draw.prng.pick([0, 0, 0.5, 1, 1])).slice(-1);
    const inputs = inputsOf(world, job, 1).map((it) => world.view.goods.get(it.lot));
    const isSubstitute = (it: Goods) => !inputs.includes(it) && it.material === inputs.at(-1)?.material;
    const hasWarning = (it: Goods) => world.view.warningsOn(it.id).length > 0;
    const lot = draw.prng.chance(0.8)
      ? draw.own("lot", returned.length > 0 ? isSubstitute : hasWarning)
      : undefined;
    const added = draw.prng.chance(0.85)
      ? [{ lot: lot?.id ?? draw.id("lot"), quantity: returned[0]?.quantity ?? draw.quantity() }]
      : [];
    return {
      job,
      batch: eventsOf(world.steps, "batch.made").find((it) => it.job === job)?.lot,
      added,
      returned,
    };
  },
  "delivery.send": (draw) => ({
    items: portions(draw),
    token: draw.prng.chance(0.7) ? digest(draw.text()) : undefined,
  }),
  "delivery.takeBack": (draw, world) => ({ items: [earlierPortion(draw, world, "delivery.sent")] }),
};

const PURCHASING: Readonly<Record<string, Draw>> = {
  "shipment.despatch": (draw, world) => {
    const { prng } = draw;
    const goods = prng.chance(0.1)
      ? world.view.goods.get(draw.id("lot"))
      : (draw.own(prng.pick(["lot", "unit"] as const)) ?? draw.own("lot"));
    if (goods === undefined) return undefined;
    const order = prng.chance(0.4) ? draw.id("pord") : undefined;
    const receiver = world.view.purchase(order ?? MISSING)?.buyer ?? draw.party();
    const first = { ...goods, quantity: draw.quantity() };
    const second = prng.chance(0.4) ? world.view.goods.get(draw.id("lot")) : undefined;
    const op = ops.despatch(world, second ? [first, { ...second, quantity: 1 }] : [first], receiver, order);
    return {
      ...op,
      logger: prng.pick([undefined, ops.LOGGER, ops.LOGGER]),
      until: world.inDays(prng.pick([1, 10, 729])),
      ...(prng.chance(0.2) ? ops.NEXT_NUMBERS : {}),
    };
  },
  "shipment.receive": (draw, world) => {
    const it = shipment(draw, world, true);
    const item = it?.items[0];
    if (it === undefined || item === undefined) return undefined;
    if (draw.prng.chance(0.5)) return ops.receive(world, it.id);
    const difference = { [draw.prng.pick(["missing", "damaged", "rejected"])]: draw.quantity(item.quantity) };
    return {
      ...ops.receive(world, it.id),
      differences: [
        {
          item: 0,
          missing: 0,
          damaged: 0,
          rejected: 0,
          ...difference,
          acknowledged: world.view.acknowledgement(item.goods.id) || undefined,
        },
      ],
    };
  },
  "shipment.adjust": (draw, world) => {
    const it = shipment(draw, world, false);
    if (it === undefined) return undefined;
    const item = draw.prng.below(it.items.length);
    const goods = {
      item,
      quantity: draw.quantity(it.items[item]?.quantity),
      ...(draw.prng.chance(0.5) ? portions(draw)[0] : {}),
    };
    const purpose = draw.prng.pick(["return", "lower", "raise"]);
    const cost = purpose === "raise" ? undefined : world.view.costOf(it.id, item, goods.quantity);
    const credit = cost && draw.prng.pick([cost, cost, cost, 0, cost + 1]);
    return { shipment: it.id, purpose, items: [{ ...goods, credit }] };
  },
  "shipment.reportBreach": (draw, world) => {
    const it = shipment(draw, world, draw.prng.chance(0.5));
    return it?.logger && ops.reportBreach(world, it.id, it.despatchedAt);
  },
  "purchase.create": (draw, world) => ({
    lines: lines(draw, world).map((it) => ({ ...it, received: 0 })),
    ...(draw.prng.chance(0.3)
      ? { outsideSupplier: DOCUMENT, payment: { kind: "outside" } }
      : { supplier: draw.party() }),
  }),
  "purchase.propose": (draw, world) => ({ change: { lines: lines(draw, world) } }),
};

const TRADE: Readonly<Record<string, Draw>> = {
  "order.place": (draw, world) => ({
    agreement: ops.agreement(draw.prng.pick([NETWORK.design, draw.version()]), 1),
    acceptBy: world.inDays(5),
    dueAt: world.inDays(30),
  }),
  "order.approve": (draw, { view }) => {
    const order = draw.id("ordr");
    const proposal = view.state.find(orderProposals, order);
    return proposal === undefined ? {} : { order, proposal };
  },
  "offer.publish": () => ({ agreement: ops.agreement(NETWORK.design), machineModel: "fabricator" }),
  "rfq.publish": (draw, world) =>
    ops.requestQuotes(world, ops.agreement(NETWORK.design, 1), PRICE, draw.prng.chance(0.5)),
  "rfq.bid": (draw, world) => ops.bid(world, draw.id("rfq"), draw.prng.pick([PRICE, PRICE - 1, PRICE / 2])),
  "rfq.commit": (draw, world) => ops.sealedBid(world, draw.id("rfq"), draw.company, PRICE),
  "rfq.reveal": (draw, world) => ops.reveal(world, draw.id("bid"), PRICE),
};

const SERVICE: Readonly<Record<string, Draw>> = {
  "unit.offer": (draw, world) => {
    const held = unitsOf(draw.deal).filter((it) => it.status === "MADE" && it.custodian === draw.company);
    if (held.length > 0 && draw.prng.chance(0.7))
      return ops.offerCustody(world, draw.prng.pick(held).id, draw.prng.pick(["Maker", "Buyer"]));
    return draw.prng.chance(0.6)
      ? {}
      : {
          what: "both",
          price: { currency, amount: PRICE },
          coreCharge: { currency, amount: PRICE, term: 30n * DAY },
        };
  },
  "recall.open": (draw) => {
    const kind = draw.prng.pick(["lot", "lot", "unit", "job", "version"]);
    return ops.recall(kind, draw.id(kind === "version" ? "vers" : kind));
  },
  "warranty.claim": (draw, { steps }) => {
    const warranty = draw.prng.shuffle(eventsOf(steps, "warranty.started"))[0];
    return warranty && { unit: warranty.unit, warranty: warranty.number };
  },
  "recall.requestRefund": ({ deal }) => deal.refunds && { recall: deal.refunds.recall },
  "recall.acceptRemedy": (draw) =>
    draw.deal.refunds !== undefined && draw.prng.chance(0.7)
      ? { recall: draw.deal.refunds.recall, remedy: REFUND }
      : {},
  "code.register": () => ({ key: hex(keyOf("code")) }),
  "service.reportDamage": () => ({ needsInspection: true }),
  "service.plan": () => ({ meters: [], conditions: [], standard: NETWORK.standard }),
  "design.contest": (draw) => ({ version: draw.deal.product, bond: TERMS.contestBond }),
  "meter.bind": () => ({ key: hex(keyOf("another meter")), values: [{ meter: "hours", value: 0 }] }),
  // Both sides of an order can have the key of its unit's device. A rental must trust its device.
  "meter.submit": ({ deal }, world) => {
    const unit = world.view.order(deal.order)?.units[0] ?? MISSING;
    const hasKey = deal.scenario.staff === undefined && world.view.goods.get(unit)?.status === "MADE";
    return hasKey ? ops.readMeter(world, unit, LIFE_LIMIT) : undefined;
  },
  "meter.certify": (draw) => ({ totals: [{ meter: "hours", value: draw.prng.pick([0, PRICE]) }] }),
  "arbiter.reject": (_, world) => {
    const drawn = eventsOf(world.steps, "arbiter.drawn").at(-1);
    return drawn && { case: drawn.case };
  },
};

export const PLAUSIBLE: Readonly<Record<string, Draw>> = {
  ...PRODUCTION,
  ...STOCK,
  ...PURCHASING,
  ...TRADE,
  ...SERVICE,
  ...SEALS,
  ...Object.fromEntries(SEARCH_DOMAINS.flatMap((it) => Object.entries(it.plausible))),
};
