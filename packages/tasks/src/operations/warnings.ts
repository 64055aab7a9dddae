/** The warnings of the goods that an operation consumes, despatches or receives. */

import { type Op, shipments } from "@touchmark/state";
import {
  expiryLines,
  readGoodsWarnings,
  UNCHECKED,
  type UsedGoods,
  usedGoods,
} from "../records/used-goods.ts";
import type { TaskClient } from "../runtime/client.ts";
import { itemGoods } from "./scope.ts";
import { type Subjects, unlessUnreadable } from "./subjects.ts";

type Receipt = Extract<Op, { readonly kind: "shipment.receive" }>;

/** Each item of the shipment, with the quantity that the receipt accepts. */
export async function acceptedItems(client: TaskClient, { shipment: id, differences }: Receipt) {
  const shipment = await client.require(shipments, id);
  const items = shipment.items.map((item, at) => {
    const { missing = 0, damaged = 0, rejected = 0 } = differences.find((it) => it.item === at) ?? {};
    return { item, accepted: Math.max(0, item.quantity - missing - damaged - rejected) };
  });
  return { shipment, items };
}

async function goodsIn(subjects: Subjects, op: Op): Promise<readonly UsedGoods[]> {
  if (op.kind !== "shipment.receive") return await usedGoods(subjects.client, op);
  const { shipment, items } = await acceptedItems(subjects.client, op);
  // RT-1: no goods travel in the correction of a receipt.
  if ((shipment.adjusts?.purpose ?? "return") !== "return") return [];
  const received: UsedGoods[] = [];
  for (const { item, accepted } of items) {
    if (accepted > 0) received.push({ ...item.goods, name: (await itemGoods(subjects, item)).name });
  }
  return received;
}

export async function expiryWarnings(subjects: Subjects, op: Op): Promise<readonly string[]> {
  const read = async () => await expiryLines(subjects.client, await goodsIn(subjects, op));
  return (await unlessUnreadable(read())) ?? [UNCHECKED];
}

/** Also the recalls, failed inspections and other marks. */
export async function allWarnings(subjects: Subjects, op: Op): Promise<readonly string[]> {
  const read = async () => await readGoodsWarnings(subjects.client, await goodsIn(subjects, op));
  return (await unlessUnreadable(read()))?.warnings ?? [UNCHECKED];
}
