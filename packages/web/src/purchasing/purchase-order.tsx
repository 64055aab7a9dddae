import { type Id, idToText } from "@touchmark/core";
import * as purchasing from "@touchmark/tasks/purchasing";
import { useState } from "preact/hooks";
import { ActionButton } from "../account/action-button.tsx";
import type { Describe } from "../declarations/record-view.ts";
import { Card } from "../ui/card.tsx";
import { Table } from "../ui/tables/table.tsx";
import { Time } from "../ui/time.tsx";
import { ShipmentList, StatusBadge, textColumns } from "./lists.tsx";

const TERMS = ["line", "part", "quantity", "price", "amount", "due"];
const WIDE_ONLY = ["line", "amount", "in transit"];

function Lines({ id, page }: { readonly id: Id<"pord">; readonly page: purchasing.PurchasePage }) {
  const { order } = page;
  // Hidden prices need the participant's key, which only an action can unlock.
  const [unlocked, setUnlocked] = useState<purchasing.PurchasePage>();
  const deliveries = ({ revision, lines }: typeof order) =>
    [revision, ...lines.map((it) => [it.inTransit, it.received])].join();
  const { rows, total, proposal } =
    unlocked && deliveries(unlocked.order) === deliveries(order) ? unlocked : page;
  const showPrices = order.hiddenPrices && (
    <ActionButton
      small
      title="Show the prices"
      success="Read the order with your key."
      run={(client) => purchasing.readPurchasePage(client, id)}
      onDone={setUnlocked}
    >
      Show the prices
    </ActionButton>
  );
  return (
    <>
      {proposal && (
        <Card title={`${proposal.by} proposes a change`} description={`New total: ${proposal.total}`}>
          <Table
            label="Proposed lines"
            columns={textColumns(TERMS, WIDE_ONLY)}
            rows={proposal.rows}
            keyOf={(it) => `${it["line"]}`}
          />
        </Card>
      )}
      <Card title="Lines" description={`Total: ${total}`} actions={showPrices}>
        <Table
          label="Lines"
          columns={textColumns([...TERMS, "in transit", "received"], WIDE_ONLY)}
          rows={rows}
          keyOf={(it) => `${it["line"]}`}
        />
      </Card>
    </>
  );
}

export const describe: Describe<"pord"> = async (client, id) => {
  const page = await purchasing.readPurchasePage(client, id);
  const { order, buyer, supplier, payment } = page;
  return {
    name: `Purchase order ${order.reference}`,
    status: <StatusBadge status={order.status} />,
    description: `Ordered by ${buyer} from ${supplier}`,
    primaryTasks: [purchasing.confirmPurchase, purchasing.despatchShipment, purchasing.receivePurchase],
    facts: [
      ["Placed", <Time value={order.placedAt} />],
      ["Payment", payment],
    ],
    top: <Lines id={id} page={page} />,
    main: order.supplier && <ShipmentList of={idToText("pord", id)} />,
  };
};
