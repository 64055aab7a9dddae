import { REVERSAL_PREFIX } from "@touchmark/api";
import { ignoreDenial } from "@touchmark/client";
import { subcontractOf } from "@touchmark/client/light";
import { type Id, idToText } from "@touchmark/core";
import { deliveredLots, isEvent, type Named, outsideDeliveries, shipments } from "@touchmark/state";
import { participantName } from "../../records/names.ts";
import type { TaskClient } from "../../runtime/client.ts";
import type { Domain, InboxTexts } from "../../runtime/domain.ts";

const DELIVERED = "Delivered outside the network";
const ADJUSTMENT_NOUNS = { return: "Return", lower: "Lower receipt", raise: "Higher receipt" } as const;

/** Outside the shipment's own history, the title must say where the goods went. */
async function itemTitle(client: TaskClient, event: Named, of: string | undefined) {
  if (!isEvent(event, "shipment.itemDespatched", "shipment.itemReceived")) return undefined;
  if (of === idToText("ship", event.shipment)) return undefined;

  const purpose = (await client.get(shipments, event.shipment).catch(ignoreDenial))?.adjusts?.purpose;
  const noun = purpose === undefined ? "Goods" : ADJUSTMENT_NOUNS[purpose];
  const receiver = await participantName(client, event.receiver);
  if (event.kind === "shipment.itemDespatched") return `${noun} sent to ${receiver}`;

  return `${noun} from ${await participantName(client, event.sender)} received by ${receiver}`;
}

/** OP-3, OP-5: the ledger splits a lot for each outside delivery, and again for what it deducts from one. */
async function deliveryTitle(client: TaskClient, event: Named, of: string | undefined) {
  if (isEvent(event, "delivery.reduced") && event.isOffered) {
    return "Offered to the customer, who has joined the network";
  }
  if (isEvent(event, "delivery.reduced") && event.reason.startsWith(REVERSAL_PREFIX)) {
    return "Despatch reversed";
  }
  if (isEvent(event, "delivery.sent") || isEvent(event, "delivery.reduced")) {
    const company = event.sender;
    const lot = await client.get(deliveredLots, { company, lot: event.lot }).catch(ignoreDenial);
    const delivery = lot && (await client.get(outsideDeliveries, { company, index: lot.index }));
    const step = delivery && subcontractOf(delivery.note);
    if (step) return `${event.kind === "delivery.sent" ? "Sent to" : "Back from"} the subcontractor: ${step}`;
  }
  if (!isEvent(event, "lot.split")) return undefined;
  const deliveryOf = (lot: Id<"lot">) =>
    client.get(deliveredLots, { company: event.owner, lot }).catch(ignoreDenial);
  if (await deliveryOf(event.part)) return of === idToText("lot", event.lot) && DELIVERED;
  return (await deliveryOf(event.lot)) ? false : undefined;
}

export const purchasingDomain: Domain = {
  name: "purchasing",
  title: "Purchase orders and shipments",
  prefixes: ["purchase", "shipment"],
  load: () => import("./index.ts"),
  reads: async () => ({
    ...(await import("./reads.ts")),
    ...(await import("./delivery-reads.ts")),
    ...(await import("./shipment-list.ts")),
  }),
  states: () => import("./states.ts"),
  entities: ["purchases", "shipments", "credits"],
  records: { pord: { isSearched: true }, ship: { isSearched: true }, crdn: { isSearched: true } },
  eventTitle: async (client, event, of) =>
    (await itemTitle(client, event, of)) ?? (await deliveryTitle(client, event, of)),
  events: {
    "credit.issued": "Credit note issued",
    "shipment.adjusted": "Return or correction accepted, as requested",
    "delivery.sent": DELIVERED,
    "delivery.reduced": "Returned from outside",
    "purchase.created": "Purchase order placed",
    "purchase.proposed": "Change proposed",
    "purchase.received": "Goods received",
    "shipment.breached": "Transport limit exceeded",
    "shipment.itemReceived": "Item checked",
  },
  inbox: {
    "purchase.confirm": { summary: "Confirm or decline a purchase order", risk: "none" },
    "purchase.agree": {
      summary: "Consider a change of a purchase order",
      commands: ["purchase.show"],
      risk: "none",
    },
    "purchase.despatch": {
      summary: "Despatch the goods of a purchase order",
      commands: ["purchase.show"],
      departments: ["warehouse"],
      risk: "none",
    },
    "purchase.overdue": {
      summary: "Remind a late supplier, or buy elsewhere",
      commands: ["purchase.show"],
      risk: "none",
    },
    "shipment.receive": {
      summary: "Receive a shipment when it arrives",
      commands: ["shipment.show"],
      departments: ["warehouse"],
      risk: "none",
    },
    "shipment.acceptAdjustment": {
      summary: "Accept a return, or the correction of a receipt",
      commands: ["shipment.show"],
      departments: ["warehouse"],
      risk: "none",
    },
    "shipment.takeBack": {
      summary: "Take back a shipment that was not received in time",
      commands: ["shipment.show"],
      departments: ["warehouse"],
      risk: "none",
    },
    "shipment.reversed": {
      summary: "Note that the sender has reversed a despatch",
      commands: ["shipment.show"],
      departments: ["warehouse"],
      risk: "none",
    },
    "shipment.short": {
      summary: "Check a shipment that was not accepted in full",
      commands: ["shipment.show"],
      departments: ["warehouse", "quality"],
      risk: "none",
    },
  } satisfies InboxTexts<"purchasing">,
};
