import { DAY, Duration, type Id, Quantity, ZERO_DIGEST } from "@touchmark/core";
import { balances } from "@touchmark/engine";
import { chargedTotal, receiptCharges } from "../../../src/modules/purchasing/credit-records.ts";
import type { purchasingModule } from "../../../src/modules/purchasing/module.ts";
import type { ReceiptDifference } from "../../../src/modules/purchasing/receipts.ts";
import {
  isGoingBack,
  isPurchaseOpen,
  type LineTerms,
  maxDelivery,
  type PurchaseOrder,
  purchaseOrders,
  type Shipment,
  type ShipmentItem,
  shipmentPrices,
  shipments,
  totalPrice,
} from "../../../src/modules/purchasing/records.ts";
import { type DespatchItem, loggerReadingDigest } from "../../../src/modules/purchasing/shipments.ts";
import { lots } from "../../../src/records/materials.ts";
import { recallCounts } from "../../../src/records/recalls.ts";
import { units } from "../../../src/records/units.ts";
import { signerOf } from "../keys.ts";
import { type ActionTable, isSame, type WalkAction, type World } from "../world.ts";
import { lotWith, somePieces } from "./materials.ts";
import { partnerActions } from "./partners.ts";
import { newName, pickPart } from "./parts.ts";

const ZERO = Quantity.of(0);
const END_STATUSES = ["COMPLETED", "CLOSED", "CANCELLED"] as const;
const LOGGER = signerOf("logger");
const LIMIT = { measure: "temperature", min: 2, max: 8 };

function newLine(world: World, version: Id<"vers">): LineTerms {
  const price = { amount: world.amountUpTo(9), per: Quantity.of(world.pick([1, 2, 7])) };
  const quantity = Quantity.of(world.prng.between(1, 30));
  const toleranceBps = world.chance(0.3) ? 2_500 : undefined;
  return {
    version,
    quantity,
    toleranceBps,
    dueAt: world.after(DAY),
    price: world.chance(0.97) ? price : undefined,
  };
}

function create(world: World): WalkAction | undefined {
  const isOutside = world.chance(0.3);
  const goods = isOutside ? pickPart(world) : lotWith(world, "OPEN", (it) => it.version !== undefined)?.[1];
  if (goods?.version === undefined) return undefined;
  const { version, owner } = goods;
  const endedAs = world.chance(isOutside ? 0.3 : 0.02) ? world.pick(END_STATUSES) : undefined;
  const lines = Array.from({ length: world.prng.between(1, 2) }, () => {
    const line = newLine(world, version);
    // PO-6: a past order can have short, exact or excess deliveries.
    const received =
      isOutside && endedAs !== undefined
        ? world.pick([line.quantity - 1, line.quantity, 2 * line.quantity])
        : Number(world.chance(isOutside ? 0.3 : 0.02));
    return { ...line, received: Quantity.of(received) };
  });
  const [funded] =
    world.pickMatching(balances, (it, key) => it.free > 0 && !isSame(key.account, owner)) ?? [];
  const buyer = (world.chance(0.6) ? funded?.account : pickPart(world)?.owner) ?? world.otherThan(owner);
  const terms = { period: Duration.of(30n * DAY), lateInterest: { bpsPerYear: 800, capBps: 1_000 } };
  const onLedger: PurchaseOrder["payment"] = world.chance(0.6)
    ? { kind: "receipt" }
    : { kind: "invoice", terms };
  return world.by(isOutside ? owner : buyer, {
    kind: "purchase.create",
    reference: newName(world),
    supplier: isOutside ? undefined : owner,
    outsideSupplier: isOutside ? ZERO_DIGEST : undefined,
    currency: funded?.currency ?? world.currency(),
    payment: world.chance(isOutside ? 0.95 : 0.15) ? { kind: "outside" } : onLedger,
    hiddenPrices: undefined,
    lines,
    endedAs,
  });
}

function eitherParty(world: World, { buyer, supplier = buyer }: PurchaseOrder): Id<"acct"> {
  return world.chance(0.75) ? supplier : buyer;
}

function changeStatus(kind: `purchase.${"confirm" | "cancel" | "close"}`, from: PurchaseOrder["status"]) {
  return (world: World) => {
    const found = world.pickLikely(purchaseOrders, (it) => it.status === from);
    return found && world.by(eitherParty(world, found[1]), { kind, purchase: found[0] });
  };
}

function propose(world: World): WalkAction | undefined {
  const found = world.pickLikely(purchaseOrders, isPurchaseOpen);
  if (found === undefined) return undefined;
  const [purchase, order] = found;
  const lines = order.lines.map(({ version, price }) => ({
    ...newLine(world, version),
    ...(world.chance(0.7) && { price }),
  }));
  const change = world.chance(0.85) ? { lines, hiddenPrices: undefined } : undefined;
  return world.by(eitherParty(world, order), {
    kind: "purchase.propose",
    purchase,
    revision: order.revision,
    change,
  });
}

function agree(world: World): WalkAction | undefined {
  const found = world.pickLikely(purchaseOrders, (it) => it.proposal !== undefined);
  if (found === undefined) return undefined;
  const [purchase, { buyer, supplier = buyer, proposal, revision }] = found;
  const party = isSame(proposal?.by, buyer) || world.chance(0.1) ? supplier : buyer;
  return world.by(party, { kind: "purchase.agree", purchase, revision });
}

function receiveOutside(world: World): WalkAction | undefined {
  const found = world.pickLikely(purchaseOrders, (it) => isPurchaseOpen(it) && it.supplier === undefined);
  if (found === undefined) return undefined;
  const [purchase, { buyer, lines }] = found;
  const [line, { quantity, received }] = world.pick([...lines.entries()]);
  const delivery = {
    line,
    quantity: world.quantityNear(quantity - received),
    number: "",
    bestBefore: undefined,
  };
  return world.by(buyer, { kind: "purchase.receive", purchase, deliveries: [delivery] });
}

/** A unit or a part of a lot, for this line of the order if there is one. */
function pickItem(
  world: World,
  sender: Id<"acct">,
  order?: PurchaseOrder,
  line?: number,
): DespatchItem | undefined {
  const terms = line === undefined ? undefined : order?.lines[line];
  const wanted = terms === undefined ? Quantity.max : maxDelivery(terms) - terms.inTransit - terms.received;
  if (wanted === 0 && world.chance(0.9)) return undefined;
  const fits = (owner?: Id<"acct">, version?: Id<"vers">) =>
    isSame(owner, sender) && (terms === undefined || isSame(version, terms.version));
  const [unit] = world.pickMatching(units, (it) => fits(it.owner, it.version)) ?? [];
  if (unit && world.chance(0.2)) return { kind: "unit", unit, line };
  const found = world.pickLikely(lots, (it) => it.status === "OPEN" && fits(it.owner, it.version));
  if (found === undefined) return undefined;
  const [lot, { left, reserved }] = found;
  const quantity = world.quantityNear(Math.min(wanted, left - reserved));
  return { kind: "lot", lot, line, quantity, positions: somePieces(world, lot, quantity) };
}

function despatch(world: World): WalkAction | undefined {
  const isDue = (it: PurchaseOrder) => it.status === "CONFIRMED" && it.supplier !== undefined;
  const [id, order] = (world.chance(0.8) ? world.pickLikely(purchaseOrders, isDue) : undefined) ?? [];
  const sender = order?.supplier ?? lotWith(world, "OPEN")?.[1].owner;
  if (sender === undefined) return undefined;
  const lines = order === undefined ? [undefined] : [...order.lines.keys()];
  const items = lines.flatMap((line) => pickItem(world, sender, order, line) ?? []);
  if (items.length === 0) return undefined;
  return world.by(sender, {
    kind: "shipment.despatch",
    reference: newName(world),
    receiver: order?.buyer ?? world.otherThan(sender),
    order: id,
    packingList: undefined,
    ssccs: [],
    logger: world.chance(0.7) ? { key: LOGGER.publicKey, limits: [LIMIT] } : undefined,
    until: world.deadline(DAY),
    items,
    price:
      order === undefined && world.chance(0.5)
        ? { currency: world.currency(), amounts: items.map(() => world.amountUpTo(40)) }
        : undefined,
  });
}

function onShipment(draw: (world: World, id: Id<"ship">, shipment: Shipment) => WalkAction) {
  return (world: World) => {
    const found = world.pickLikely(shipments, (it) => it.endedAt === undefined);
    return found && draw(world, ...found);
  };
}

function someCredit(world: World, shipment: Id<"ship">) {
  return chargedTotal(world.find(receiptCharges, shipment)?.lines ?? []) > 0
    ? world.amountUpTo(9)
    : undefined;
}

function adjust(world: World): WalkAction | undefined {
  const found = world.pickLikely(shipments, (it) => it.status === "RECEIVED" && !isGoingBack(it));
  if (found === undefined) return undefined;
  const [shipment, { sender, receiver, items, order }] = found;
  const [item, { quantity: sent, receipt }] = world.pick([...items.entries()]);
  const accepted = receipt?.accepted ?? 0;
  const isRaise = accepted === 0 || (accepted < sent && world.chance(0.3));
  const party = isRaise ? sender : receiver;
  const lot = world.chance(0.2) ? lotWith(world, "OPEN", (it) => isSame(it.owner, party))?.[0] : undefined;
  return world.by(party, {
    kind: "shipment.adjust",
    shipment,
    purpose: isRaise ? "raise" : world.pick(["return", "lower"] as const),
    reference: newName(world),
    reason: "Cracked",
    reopens: !isRaise && order !== undefined && world.chance(0.5),
    until: world.deadline(DAY),
    items: [
      {
        item,
        lot,
        quantity: world.quantityNear(isRaise ? sent - accepted : accepted),
        credit: isRaise ? undefined : someCredit(world, shipment),
      },
    ],
  });
}

function issueCredit(world: World): WalkAction | undefined {
  const found = world.pickLikely(shipments, (it) => it.status === "RECEIVED" && it.order !== undefined);
  if (found === undefined) return undefined;
  const [shipment, { sender, items }] = found;
  const quantity = world.quantityNear(items[0]?.receipt?.accepted ?? 0);
  return world.by(sender, {
    kind: "credit.issue",
    shipment,
    reference: newName(world),
    reason: "Late",
    basis: world.chance(0.5)
      ? { kind: "price", amount: world.amountUpTo(9) }
      : { kind: "goods", items: [{ item: 0, quantity, credit: someCredit(world, shipment) }] },
  });
}

function handOver(world: World, shipment: Id<"ship">, { handovers, sender }: Shipment): WalkAction {
  const carrier = world.withRole("carrier");
  return world.by(handovers.at(-1)?.carrier ?? sender, { kind: "shipment.handOver", shipment, carrier });
}

function reportBreach(world: World, shipment: Id<"ship">, { receiver }: Shipment): WalkAction {
  const { measure, min, max } = LIMIT;
  const reading = { shipment, measure, value: world.pick([min - 1, max, max + 1]), at: world.now };
  const signature = LOGGER.sign(loggerReadingDigest(world.chain, reading));
  return world.by(receiver, { kind: "shipment.reportBreach", ...reading, signature });
}

function takeBack(world: World, shipment: Id<"ship">, { sender }: Shipment): WalkAction {
  return world.by(sender, {
    kind: "shipment.takeBack",
    shipment,
    reason: world.chance(0.4) ? "Mistake" : undefined,
  });
}

function allowReversal(world: World, shipment: Id<"ship">, { receiver }: Shipment): WalkAction {
  return world.by(receiver, { kind: "shipment.allowReversal", shipment });
}

function difference(world: World, { goods, quantity }: ShipmentItem, item: number): ReceiptDifference {
  const shortfall = world.quantityNear(quantity);
  return {
    ...{ item, missing: ZERO, damaged: ZERO, rejected: ZERO },
    [world.pick(["missing", "damaged", "rejected"])]: shortfall,
    positions: goods.kind === "lot" ? somePieces(world, goods.id, shortfall) : undefined,
  };
}

function receive(world: World, shipment: Id<"ship">, { receiver, items }: Shipment): WalkAction {
  const differences = items.flatMap((it, at) =>
    world.chance(0.7)
      ? [{ ...difference(world, it, at), acknowledged: world.find(recallCounts, it.goods)?.added }]
      : [],
  );
  const asked = world.find(shipmentPrices, shipment);
  const price = asked && world.chance(0.9) ? totalPrice(asked) : undefined;
  return world.by(receiver, { kind: "shipment.receive", shipment, differences, price });
}

export const purchasingActions: ActionTable<keyof (typeof purchasingModule)["operations"]> = {
  ...partnerActions,
  "purchase.create": [3, create],
  "purchase.confirm": [3, changeStatus("purchase.confirm", "PLACED")],
  "purchase.propose": [1.5, propose],
  "purchase.agree": [2, agree],
  "purchase.cancel": [1, changeStatus("purchase.cancel", "PLACED")],
  "purchase.close": [0.5, changeStatus("purchase.close", "CONFIRMED")],
  "purchase.receive": [1.5, receiveOutside],
  "credit.issue": [1.5, issueCredit],
  "shipment.adjust": [2, adjust],
  "shipment.despatch": [6, despatch],
  "shipment.handOver": [1.2, onShipment(handOver)],
  "shipment.reportBreach": [1.5, onShipment(reportBreach)],
  "shipment.allowReversal": [0.7, onShipment(allowReversal)],
  "shipment.takeBack": [1.2, onShipment(takeBack)],
  "shipment.receive": [5, onShipment(receive)],
};
