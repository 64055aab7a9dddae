import type { Domain, InboxTexts } from "../runtime/domain.ts";

export const tradeDomain: Domain = {
  name: "trade",
  title: "Orders and quotes",
  prefixes: ["order", "trade", "dispute"],
  load: () => import("./index.ts"),
  reads: () => import("./reads.ts"),
  entities: ["orders", "offers", "rfqs", "bids"],
  records: { ordr: { titlePrefix: "Order for", isSearched: true }, rfq: { isSearched: true } },
  currencyLinks: { rfq: "rfq" },
  events: {
    "order.settled": "Order settled",
    "rfq.committed": "Sealed bid placed",
    "rfq.quoted": "Bid placed",
  },
  inbox: {
    "order.accept": { summary: "Accept or reject an order", risk: "none" },
    "order.make": { summary: "Make the units of an order", risk: "work" },
    "order.sourceParts": {
      summary: "Order the parts of an assembly, unless you have them",
      commands: ["order.show"],
      risk: "work",
    },
    "order.assemble": { summary: "Install the parts of an order's units", risk: "work" },
    "order.inspect": { summary: "Inspect the units of an order", departments: ["quality"], risk: "work" },
    "order.reviewWarning": {
      summary: "Replace an order's units that have a warning, or ship them with it",
      commands: ["order.show"],
      departments: ["quality"],
      risk: "work",
    },
    "order.getInspection": {
      summary: "Have an appointed laboratory inspect the units of an order",
      commands: ["order.show"],
      departments: ["quality"],
      risk: "work",
    },
    "unit.performStep": {
      summary: "Perform a process step, and record it with its name as the summary",
      values: { work: "process", risk: "work" },
    },
    "unit.getBack": {
      summary: "Ask the holder of an inspected unit to hand it back",
      commands: ["unit.show"],
      risk: "work",
    },
    "order.attachSeals": { summary: "Attach seals to the units of an order", risk: "work" },
    "order.activateSeals": { summary: "Activate the seals of an order", risk: "work" },
    "order.unblock": {
      summary: "Get the certificates or working seals that an order needs to ship",
      commands: ["order.show"],
      risk: "work",
    },
    "order.ship": { summary: "Ship an order", departments: ["warehouse"], risk: "work" },
    "order.deliver": { summary: "Deliver an order", departments: ["warehouse"], risk: "work" },
    "order.receive": { summary: "Receive an order", departments: ["warehouse"], risk: "work" },
    "order.confirm": {
      summary: "Confirm or dispute a delivered order",
      departments: ["finance"],
      risk: "work",
    },
    "order.reviewOutcome": {
      summary: "Check how an order will settle, and dispute the outcome if it is wrong",
      commands: ["order.show"],
      departments: ["finance"],
    },
    "order.approveProposal": { summary: "Consider a proposal about an order" },
    "order.giveEvidence": { summary: "Give evidence in a disputed order", departments: ["finance"] },
    "order.rule": { summary: "Rule on a disputed order", commands: ["order.show"] },
    "order.approveRuling": {
      summary: "Read a ruling, and approve it to settle at once",
      commands: ["order.show"],
    },
    "rfq.bid": { summary: "Bid on an RFQ", risk: "none" },
    "rfq.reveal": { summary: "Reveal your sealed bid once bidding closes", risk: "work" },
    "rfq.choose": { summary: "Choose the winner of an RFQ", commands: ["trade.rfq.show"], risk: "work" },
    "unit.replace": {
      summary: "Scrap a unit that failed inspection, to make another",
      departments: ["quality"],
      risk: "work",
    },
  } satisfies InboxTexts<"trade">,
};
