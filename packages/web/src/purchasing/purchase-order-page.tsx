import { purchaseOrders } from "@touchmark/state";
import { type TaskClient, tasksIn } from "@touchmark/tasks";
import * as purchasing from "@touchmark/tasks/purchasing";
import { useState } from "preact/hooks";
import { useRoute } from "preact-iso";
import { ActionButton } from "../account/action-button.tsx";
import { useLiveRead } from "../account/reads.tsx";
import { parseId } from "../records/ids.ts";
import { CopyableId } from "../records/links.tsx";
import { RecordTasks } from "../tasks/task-controls.tsx";
import { Card } from "../ui/card.tsx";
import { Page, PendingPage } from "../ui/page.tsx";
import { Table } from "../ui/tables/table.tsx";
import { Time } from "../ui/time.tsx";
import { ShipmentList, StatusBadge, textColumns } from "./lists.tsx";

const BACK = { href: "/purchase-orders", label: "Purchase orders" };
const TASKS = tasksIn(purchasing);
const PRIMARY = [purchasing.confirmPurchase, purchasing.despatchShipment, purchasing.receivePurchase];
const TERMS = ["line", "part", "quantity", "price", "amount", "due"];
const WIDE_ONLY = ["line", "amount", "in transit"];

export function PurchaseOrderPage() {
  const idText = useRoute().params["purchase"] ?? "";
  const read = async (client: TaskClient) =>
    await purchasing.readPurchasePage(client, parseId("pord", idText));
  const load = useLiveRead(read);
  // Hidden prices need the participant's key, which only an action can unlock.
  const [unlocked, setUnlocked] = useState<purchasing.PurchasePage>();
  if (load.status !== "done") return <PendingPage title="Purchase order" back={BACK} load={load} />;
  const [id, { order, buyer, supplier, payment }] = [parseId("pord", idText), load.value];
  const deliveries = ({ revision, lines }: typeof order) =>
    [revision, ...lines.map((it) => [it.inTransit, it.received])].join();
  const { rows, total, proposal } =
    unlocked && deliveries(unlocked.order) === deliveries(order) ? unlocked : load.value;
  const showPrices = order.hiddenPrices && (
    <ActionButton
      small
      title="Show the prices"
      success="Read the order with your key."
      run={read}
      onDone={setUnlocked}
    >
      Show the prices
    </ActionButton>
  );
  return (
    <Page
      title={`Purchase order ${order.reference}`}
      badge={<StatusBadge status={order.status} />}
      description={`Ordered by ${buyer} from ${supplier}`}
      back={BACK}
      actions={<RecordTasks tasks={TASKS} entity={purchaseOrders} id={id} record={order} primary={PRIMARY} />}
    >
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
      {order.supplier && <ShipmentList of={idText} />}
      <Card
        title="Details"
        details={[
          ["Placed", <Time value={order.placedAt} />],
          ["Payment", payment],
          ["Id", <CopyableId kind="pord" id={id} />],
        ]}
      />
    </Page>
  );
}
