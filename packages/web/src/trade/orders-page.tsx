import { idToText } from "@touchmark/core";
import { type Order, orders, orderTotal } from "@touchmark/state";
import { acceptOrder, rejectOrder } from "@touchmark/tasks/trade";
import { ClipboardList } from "lucide-preact";
import { useMe } from "../account/account.ts";
import { columnsOf } from "../lists/columns.tsx";
import { ANY, type List } from "../lists/list.ts";
import { ListPage } from "../lists/record-list.tsx";
import { GoodsLink } from "./goods-link.tsx";
import { OrderStatus } from "./order-status.tsx";

const { status, party, time, money } = columnsOf(orders);

const PURCHASES: List<"ordr", Order> = {
  entity: orders,
  title: "Orders",
  searchHint: "Product name",
  statuses: {
    [ANY]: "Any status",
    PLACED: "New",
    "ACCEPTED,MAKING,READY,SHIPPED,DELIVERED": "In progress",
    "DISPUTED,RULED": "Problems",
    SETTLED: "Completed",
    CANCELLED: "Cancelled",
  },
  columns: [
    {
      header: "Order",
      cell: ({ id, record }) => <GoodsLink href={`/orders/${idToText("ordr", id)}`} goods={record.terms} />,
    },
    status((it) => <OrderStatus order={it} />),
    party("Buyer", (it) => it.terms.buyer),
    party("Maker", (it) => it.terms.maker),
    time("Ordered", (it) => it.placedAt),
    money("Price", ({ record: { terms } }) => [orderTotal(terms), terms.currency]),
  ],
  empty: { icon: ClipboardList, title: "You have no orders yet", text: <a href="/">Browse designs</a> },
};

const ROLES = {
  [ANY]: "All",
  buyer: "Buying",
  maker: "Making",
  inspector: "Inspecting",
  carrier: "Carrying",
  "arbiter,backupArbiter": "Arbitrating",
};

/** A customer only buys, and so needs neither the role filter nor bulk actions. */
export function OrdersPage() {
  const roles = useMe()?.roles ?? [];
  const making = roles.includes("maker") && { isProven: true, bulkTasks: [acceptOrder, rejectOrder] };
  return <ListPage list={{ ...PURCHASES, ...(roles.length > 0 && { roles: ROLES }), ...making }} />;
}
