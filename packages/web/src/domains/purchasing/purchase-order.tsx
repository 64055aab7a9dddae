import { type Id, idToText } from "@touchmark/core";
import { isPurchaseOpen } from "@touchmark/state";
import * as purchasing from "@touchmark/tasks/purchasing";
import { useState } from "preact/hooks";
import { ActionButton } from "../../account/action-button.tsx";
import type { Describe } from "../../declarations/record-view.ts";
import { outputView, recordView } from "../../reads/read-view.tsx";
import { isMe } from "../../records/own-records.tsx";
import { AddressedDocument } from "./addressed-document.tsx";
import { ReceiveButton, ShipmentList } from "./lists.tsx";

type Page = Awaited<ReturnType<typeof purchasing.showPurchase>>;

function Lines({ id, page }: { readonly id: Id<"pord">; readonly page: Page }) {
  const { order } = page;
  // Hidden prices need the participant's key, which only an action can unlock.
  const [unlocked, setUnlocked] = useState<Page>();
  const deliveries = ({ revision, lines }: typeof order) =>
    [revision, ...lines.map((it) => [it.inTransit, it.received])].join();
  const shown = unlocked && deliveries(unlocked.order) === deliveries(order) ? unlocked : page;
  const showPrices = order.hiddenPrices && (
    <ActionButton
      small
      title="Show the prices"
      success="Read the order with your key."
      run={(client) => purchasing.showPurchase(client, { purchase: id })}
      onDone={setUnlocked}
    >
      Show the prices
    </ActionButton>
  );
  return (
    <>
      {outputView(purchasing.showPurchase, shown, "proposal")}
      {outputView(purchasing.showPurchase, shown, "lines", showPrices)}
      {outputView(purchasing.showPurchase, shown, "returns")}
    </>
  );
}

export const describe: Describe<"pord"> = async (client, id, me) => {
  const page = await purchasing.showPurchase(client, { purchase: id });
  const { order } = page;
  const isExpected = isMe(me, order.buyer) && order.supplier === undefined && isPurchaseOpen(order);
  return {
    ...recordView(purchasing.showPurchase, page),
    primaryTasks: [purchasing.confirmPurchase, purchasing.despatchShipment],
    actions: (
      <>
        {isExpected && <ReceiveButton href={`/receive?order=${idToText("pord", id)}`} />}
        <AddressedDocument
          title="Printable order"
          read={(it, reader, parties) => it.purchaseOrderDocument(reader, id, parties)}
        />
      </>
    ),
    top: <Lines id={id} page={page} />,
    main: page.order.supplier && <ShipmentList of={idToText("pord", id)} />,
  };
};
