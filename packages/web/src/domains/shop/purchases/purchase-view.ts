import type { Id } from "@touchmark/core";
import { orders } from "@touchmark/state";
import type { TaskClient } from "@touchmark/tasks";
import { readAddress, readTracking } from "@touchmark/tasks/internal/messages";
import {
  checkPurchasePrice,
  isPurchase,
  type PurchaseOrder,
  readOrderedPart,
} from "@touchmark/tasks/internal/shop";
import type { OrderView } from "../../trade/order-view.ts";

/** A rate-card order as its buyer or its maker sees it. */
export interface PurchaseView extends OrderView {
  readonly order: PurchaseOrder;
}

/** What the two parties have sent each other outside the ledger and, for the maker, what the part should cost. */
export async function readDelivery(client: TaskClient, id: Id<"ordr">, isMaker: boolean) {
  const order = await client.require(orders, id);
  const [address, tracking, part] = await Promise.all([
    readAddress(client, id),
    order.shippedAt === undefined ? undefined : readTracking(client, id),
    readOrderedPart(client, id, order),
  ]);
  const isToCheck = isMaker && order.status === "PLACED" && isPurchase(order);
  return {
    address,
    tracking,
    part,
    price: isToCheck ? await checkPurchasePrice(client, order, part.size) : undefined,
  };
}

export type Delivery = Awaited<ReturnType<typeof readDelivery>>;
