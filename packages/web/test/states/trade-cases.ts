/** The cases of orders, tenders, invoices, purchase orders and shipments. */
import { orderReceipt, purchaseOrderDocument } from "@touchmark/tasks/internal/documents";
import type { StateCase } from "../../../../test/support/domains/domain.ts";
import { idOf } from "../../../../test/support/ids.ts";

const ORDER = "order create Gear --maker mia --quantity 1 --price 5";
const ACCEPT = "order accept $ordr --as mia";
const START = "production job start $ordr --as mia";
const FINISH = "production job finish $job --as mia";
const SHIP = "order ship $ordr --as mia";
const ADDRESS = "--name Cy --street Torstr --postcode 10119 --town Berlin --country DE";
const RFQ = "trade rfq create Gear --quantity 1 --max-price 9";
const BID = "trade bid create $rfq --price 8";

function purchase(reference: string, due = "30d"): string {
  return `purchase create ${reference} --from sue --line "sue/PIN=5 by ${due}" --currency EUR --as mia`;
}

function despatch(reference: string, until = "30d"): string {
  return `shipment despatch ${reference} --to mia --part PIN=5 --until ${until} --as sue`;
}

/** Mia makes and delivers an order on payment terms. */
function invoice(buyer: string, price: string, terms = "1d"): string[] {
  const order = `order create Gear --maker mia --quantity 1 --price ${price} --payment-terms ${terms} --as ${buyer}`;
  return [order, ACCEPT, START, FINISH, SHIP, `order receive $ordr --as ${buyer}`];
}

export const TRADE_CASES: Readonly<Record<string, StateCase>> = {
  orders: {
    viewer: "mia",
    command: "order",
    home: { dashboards: ["maker"], labels: ["Accepted", "In production", "Made", "Late"] },
    inbox: [
      ["mia", "order.accept", "Placed"],
      ["mia", "shop.accept", "Ordered"],
      ["arbiter", "order.rule", "Disputed"],
      ["mia", "order.approveRuling", "Ruled"],
      ["mia", "The order is late.", "Accepted", "Made"],
    ],
    document: {
      // Only an order from the shop has a receipt.
      includes: (it) => it.has("purchase"),
      async read(client, id) {
        const { facts } = await orderReceipt(client, idOf("ordr", id));
        return /^(.+) on /.exec(facts["Status"] ?? "")?.[1];
      },
      omits: ["Ordered"],
    },
    story: [
      `${ORDER} --as cy`,
      ACCEPT,
      START,
      FINISH,
      SHIP,
      "order receive $ordr --custody-only --as cy",
      "dispute create $ordr --reason Cracked --as cy",
      "dispute rule $ordr --winner maker --reason Whole --as arbiter",
      "order approve $ordr --as cy",
      `order buy "Herringbone gear, 24 teeth" --material PLA --maker mia ${ADDRESS} --as cy`,
      "order cancel $ordr --as cy",
      [`${ORDER} --as cy`, "order cancel $ordr --as cy"],
      [
        `${ORDER} --due 1h --terms $TERMS --as cy`,
        ACCEPT,
        `${ORDER} --due 1h --terms $TERMS --as cy`,
        ACCEPT,
        START,
        FINISH,
        SHIP,
      ],
    ],
    otherLabels: ["Ordered", "Completed", "Late", "Receipt not confirmed", "Ended without shipping"],
  },
  offers: { viewer: "mia", command: "trade offer", list: false },
  rfqs: {
    viewer: "cy",
    command: "trade rfq",
    inbox: [["cy", "rfq.choose", "Choosing"]],
    story: [
      `${RFQ} --closes 1h --as cy`,
      "trade rfq cancel $rfq --as cy",
      `${RFQ} --closes 1h --as cy`,
      [`${RFQ} --closes 1h --choose-within 1d --as cy`, `${BID} --as mia`],
      [`${RFQ} --closes 1h --sealed --reveal-within 1d --as cy`, `${BID} --as mia`],
    ],
  },
  bids: {
    viewer: "mia",
    command: "trade bid",
    story: [[`${RFQ} --closes 1h --as cy`, `${BID} --as mia`, "trade bid create $rfq --price 7 --as max"]],
  },
  invoices: {
    viewer: "mia",
    command: "finance invoice",
    inbox: [["bob", "You are in default.", "In default"]],
    story: [
      [...invoice("cy", "2"), "finance invoice pay Gear --as cy"],
      [...invoice("dave", "9000", "10s"), "wait 11s", "finance receivable waive Gear --as mia"],
      invoice("bob", "9000"),
    ],
  },
  receivables: {
    viewer: "mia",
    command: "finance receivable",
    hasNoLinks: true,
    otherLabels: ["In default"],
    notReached: { "Only the invoice records a default.": ["DEFAULTED"] },
  },
  purchases: {
    viewer: "sue",
    command: "purchase",
    home: { dashboards: ["warehouse"], labels: ["Confirmed", "Overdue"] },
    inbox: [
      ["sue", "purchase.confirm", "Not confirmed", "Not confirmed, overdue"],
      ["sue", "The delivery is overdue.", "Overdue"],
      ["mia", "purchase.overdue", "Overdue", "Not confirmed, overdue"],
    ],
    document: {
      async read(client, id) {
        const { facts } = await purchaseOrderDocument(client, idOf("pord", id));
        return facts["Status"]?.replace("This order is ", "");
      },
      omits: ["Not confirmed", "Confirmed"],
    },
    story: [
      [purchase("PO-VOID"), "purchase cancel PO-VOID --as mia"],
      [purchase("PO-LATE", "1h"), "purchase confirm PO-LATE --as sue", purchase("PO-OPEN", "1h")],
      [
        purchase("PO-SHORT"),
        "purchase confirm PO-SHORT --as sue",
        "shipment despatch DN-PART --purchase PO-SHORT --part PIN=1 --as sue",
        "shipment receive DN-PART --as mia",
        "purchase close PO-SHORT --as mia",
      ],
    ],
    otherLabels: ["Overdue", "Not confirmed, overdue"],
  },
  shipments: {
    viewer: "mia",
    command: "shipment",
    list: "/shipments",
    home: { dashboards: ["warehouse"], labels: ["In transit", "Overdue"] },
    includes: (it) => `${it.get("reference")}`.startsWith("DN-PIN"),
    inbox: [
      ["mia", "shipment.receive", "In transit"],
      ["sue", "shipment.takeBack", "Overdue"],
      ["sue", "shipment.short", "Differences found"],
    ],
    story: [
      despatch("DN-PIN-1"),
      "shipment receive DN-PIN-1 --as mia",
      [despatch("DN-PIN-2"), "shipment receive DN-PIN-2 --damaged PIN=1 --as mia"],
      [
        despatch("DN-PIN-3"),
        "shipment allow-reversal DN-PIN-3 --as mia",
        "shipment reverse DN-PIN-3 --reason Error --as sue",
      ],
      despatch("DN-PIN-4", "1h"),
    ],
    otherLabels: ["Overdue", "Differences found"],
    notReached: {
      "Only a delivery outside the network has them. It shares the labels, but is not a shipment.": [
        "DELIVERED",
        "AT_SUBCONTRACTOR",
        "CAME_BACK",
        "SCRAPPED",
        "REVERSED",
      ],
      "It needs a logger's signed reading.": ["QUARANTINED"],
    },
  },
};
