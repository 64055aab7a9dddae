/** A maker's assembly orders that are in production, with the state of their parts. */

import { equalBytes, idToText } from "@touchmark/core";
import { isInProduction, type Order, orders } from "@touchmark/state";
import { type Found, findMine, type TaskClient } from "@touchmark/tasks/internal";
import { describeGoods, readOrderParts } from "@touchmark/tasks/internal/trade";
import { Boxes } from "lucide-preact";
import { Read } from "../../account/reads.tsx";
import { listPage } from "../../lists/record-list.tsx";
import { ParticipantName } from "../../records/links.tsx";
import { Time } from "../../ui/time.tsx";
import { GoodsLink } from "./goods-link.tsx";
import { OrderParts } from "./order-parts.tsx";

async function readAssemblyOrders(client: TaskClient) {
  const found = await findMine(
    client,
    orders,
    (it, me) => it.hasBill === true && isInProduction(it) && equalBytes(it.terms.maker, me),
  );
  return found.toSorted((a, b) => Number(a.record.terms.dueAt - b.record.terms.dueAt));
}

function OrderLink({ id, record }: Found<"ordr", Order>) {
  return <GoodsLink href={`/orders/${idToText("ordr", id)}`} goods={record.terms} />;
}

export const AssembliesPage = listPage({
  entity: orders,
  title: "Assemblies",
  description: "The parts that your orders need, and where they come from.",
  source: {
    read: readAssemblyOrders,
    order: "Due first",
    nameOf: (client, it) => describeGoods(client, it.record.terms),
  },
  statuses: {},
  columns: [
    { header: "Order", cell: OrderLink },
    { header: "Buyer", cell: (it) => <ParticipantName id={it.record.terms.buyer} /> },
    { header: "Due", cell: (it) => <Time value={it.record.terms.dueAt} /> },
  ],
  hasWideCards: true,
  card: ({ id, record }) => (
    <li class="card">
      <div class="row-between">
        <OrderLink id={id} record={record} />
        <p class="muted small">
          For <ParticipantName id={record.terms.buyer} />, due <Time value={record.terms.dueAt} />
        </p>
      </div>
      <Read
        live
        read={async (client) => readOrderParts(client, { id, record: await client.require(orders, id) })}
      >
        {(parts) => <OrderParts order={id} parts={parts} canSource />}
      </Read>
    </li>
  ),
  empty: {
    icon: Boxes,
    title: "You have no assemblies in production",
    text: "An order appears here once you accept it, if its design has a bill of materials.",
  },
});
