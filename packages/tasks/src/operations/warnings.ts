/** The goods that an operation consumes, despatches or receives, and their warnings. */

import { type Id, idToText, type Nanos } from "@touchmark/core";
import { type Op, publicLots, publicUnits, type ShipmentItem, shipments } from "@touchmark/state";
import { checkedWarningLines } from "../records/warnings.ts";
import type { TaskClient } from "../runtime/client.ts";
import { formatDate } from "./fields.ts";
import { itemGoods } from "./scope.ts";
import { type Subjects, unlessUnreadable } from "./subjects.ts";

type Receipt = Extract<Op, { readonly kind: "shipment.receive" }>;

interface Used extends Pick<ShipmentItem, "goods"> {
  /** A receiver cannot read the sender's lot, so the shipment names its part. */
  readonly item?: ShipmentItem;
}

const UNCHECKED = "The node did not show the records of the goods, so their warnings could not be checked.";

/** Each item of the shipment, with the quantity that the receipt accepts. */
export async function acceptedItems(client: TaskClient, { shipment: id, differences }: Receipt) {
  const shipment = await client.require(shipments, id);
  const items = shipment.items.map((item, at) => {
    const { missing = 0, damaged = 0, rejected = 0 } = differences.find((it) => it.item === at) ?? {};
    return { item, accepted: Math.max(0, item.quantity - missing - damaged - rejected) };
  });
  return { shipment, items };
}

function usedLots(portions: readonly { readonly lot: Id<"lot"> }[]): readonly Used[] {
  return portions.map((it) => ({ goods: { kind: "lot", id: it.lot } }));
}

async function usedGoods(client: TaskClient, op: Op): Promise<readonly Used[]> {
  switch (op.kind) {
    case "job.open":
      return usedLots(op.lots);
    case "job.produce":
    case "job.declare":
      return usedLots(op.consumed);
    case "job.amend":
      return usedLots(op.added);
    case "delivery.send":
      return usedLots(op.items);
    case "unit.install":
      return [{ goods: { kind: "unit", id: op.unit } }];
    case "shipment.despatch":
      return op.items.map((it) => ({
        goods: it.kind === "lot" ? { kind: "lot", id: it.lot } : { kind: "unit", id: it.unit },
      }));
    case "shipment.receive": {
      const { shipment, items } = await acceptedItems(client, op);
      // RT-1: no goods travel in the correction of a receipt.
      if ((shipment.adjusts?.purpose ?? "return") !== "return") return [];
      return items.filter((it) => it.accepted > 0).map(({ item }) => ({ goods: item.goods, item }));
    }
    default:
      return [];
  }
}

async function readExpiries(subjects: Subjects, op: Op): Promise<readonly string[]> {
  const { client } = subjects;
  const used = await usedGoods(client, op);
  const lots = used.flatMap(({ goods }) => (goods.kind === "lot" ? [goods.id] : []));
  const units = used.flatMap(({ goods }) => (goods.kind === "unit" ? [goods.id] : []));
  const records = {
    lot: (await client.getMany(publicLots, lots)).values(),
    unit: (await client.getMany(publicUnits, units)).values(),
  };
  const warnings: string[] = [];
  for (const { goods, item } of used) {
    const bestBefore: Nanos | undefined = records[goods.kind].next().value?.bestBefore;
    if (bestBefore === undefined || bestBefore > client.now()) continue;
    const name = item ? (await itemGoods(subjects, item)).name : await subjects.name(goods.kind, goods.id);
    warnings.push(`Expired on ${formatDate(bestBefore)}: ${name}.`);
  }
  return warnings;
}

/** The dates are in the public records, so a node can hide one only by denying the read, which is a warning too. */
export async function expiryWarnings(subjects: Subjects, op: Op): Promise<readonly string[]> {
  return (await unlessUnreadable(readExpiries(subjects, op))) ?? [UNCHECKED];
}

/** Recalls, failed inspections and the other marks of the goods. */
export async function markWarnings(client: TaskClient, op: Op): Promise<readonly string[]> {
  const read = async () => {
    const ids = (await usedGoods(client, op)).map(({ goods }) => idToText<string>(goods.kind, goods.id));
    return await checkedWarningLines(client, ids);
  };
  return (await unlessUnreadable(read())) ?? [UNCHECKED];
}
