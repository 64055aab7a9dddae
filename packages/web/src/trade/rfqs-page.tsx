import { idToText } from "@touchmark/core";
import { rfqs } from "@touchmark/state";
import { MessageSquareQuote, Plus } from "lucide-preact";
import { columnsOf } from "../lists/columns.tsx";
import { ANY, EVERYONE } from "../lists/list.ts";
import { listPage } from "../lists/record-list.tsx";
import { ButtonLink } from "../ui/button.tsx";
import { GoodsLink } from "./goods-link.tsx";
import { RfqBadge } from "./rfq-status.tsx";

const { status, party, detail, time, money } = columnsOf(rfqs);

export const RfqsPage = listPage({
  entity: rfqs,
  title: "Requests for quotes",
  description: "Buyers say what they need, and makers bid to make it.",
  actions: () => (
    <ButtonLink variant="primary" icon={Plus} href="/rfqs/new">
      Request quotes
    </ButtonLink>
  ),
  searchHint: "Design title",
  roles: { [EVERYONE]: "All", buyer: "Your requests", bidder: "Your bids" },
  statuses: {
    "OPEN,REVEALING,CHOOSING": "Current",
    OPEN: "Open for bids",
    AWARDED: "Awarded",
    [ANY]: "Any status",
  },
  columns: [
    {
      header: "Request",
      cell: ({ id, record }) => <GoodsLink href={`/rfqs/${idToText("rfq", id)}`} goods={record.agreement} />,
    },
    status((it) => <RfqBadge status={it.status} />),
    party("Buyer", (it) => it.buyer),
    detail("Bids", (it) => `${it.bids.length}${it.bidding.kind === "sealed" ? " (sealed)" : ""}`),
    time("Deadline", (it) => it.until, { relative: true }),
    money("Up to, each", ({ record }) => [record.maxUnitPrice, record.agreement.currency]),
  ],
  empty: {
    icon: MessageSquareQuote,
    title: "No request is open for bids",
    text: "Request quotes for a design, and the winning bid becomes an order.",
  },
});
