import { idToText } from "@touchmark/core";
import type { Order } from "@touchmark/state";
import { acceptOrder, orderList, rejectOrder } from "@touchmark/tasks/internal/trade";
import { ClipboardList } from "lucide-preact";
import { useMe } from "../../account/account.ts";
import type { List } from "../../lists/list.ts";
import { ListPage } from "../../lists/record-list.tsx";
import { webColumns } from "../../reads/values.tsx";
import { GoodsLink } from "./goods-link.tsx";

const { roles: ROLES = {}, ...declared } = orderList;

const PURCHASES: List<"ordr", Order> = {
  ...declared,
  searchHint: "Product name",
  columns: [
    {
      header: "Order",
      cell: ({ id, record }) => <GoodsLink href={`/orders/${idToText("ordr", id)}`} goods={record.terms} />,
    },
    ...webColumns(orderList.columns),
  ],
  empty: { icon: ClipboardList, title: "You have no orders yet", text: <a href="/">Browse designs</a> },
};

/** A customer only buys, and so needs neither the role filter nor bulk actions. */
export function OrdersPage() {
  const roles = useMe()?.roles ?? [];
  const making = roles.includes("maker") && { isProven: true, bulkTasks: [acceptOrder, rejectOrder] };
  return <ListPage list={{ ...PURCHASES, ...(roles.length > 0 && { roles: ROLES }), ...making }} />;
}
