import { idToText } from "@touchmark/core";
import type { Bid } from "@touchmark/state";
import type { Found } from "@touchmark/tasks";
import { chooseBid } from "@touchmark/tasks/trade";
import { Gavel } from "lucide-preact";
import { useLocation } from "preact-iso";
import { ParticipantLink } from "../records/links.tsx";
import { Money } from "../records/money.tsx";
import { TaskButton } from "../tasks/task-controls.tsx";
import { statusBadge } from "../ui/badge.tsx";
import { Card } from "../ui/card.tsx";
import { Empty } from "../ui/states.tsx";
import { type Column, Table } from "../ui/tables/table.tsx";
import { countOf } from "../ui/text.ts";
import { Time } from "../ui/time.tsx";
import type { RfqView } from "./rfq-view.ts";

const BidBadge = statusBadge<Bid["status"]>({
  SEALED: ["Sealed", "neutral"],
  STANDING: ["Standing", "info"],
  AWARDED: ["Won", "success"],
  RETURNED: ["Not chosen", "neutral"],
  FORFEITED: ["Deposit lost", "danger"],
});

function BidStatus({ view, bid }: { readonly view: RfqView; readonly bid: Bid }) {
  const { route } = useLocation();

  if (!(view.isBuyer && view.rfq.status === "CHOOSING" && bid.status === "STANDING"))
    return <BidBadge status={bid.status} />;
  return (
    <TaskButton
      small
      task={chooseBid}
      fixed={{ rfq: idToText("rfq", view.id), maker: idToText("acct", bid.bidder) }}
      onDone={(it) => route(`/orders/${it.fields?.["order"]}`)}
    >
      Choose
    </TaskButton>
  );
}

export function RfqBids({ view }: { readonly view: RfqView }) {
  const { rfq, bids, lowestPrice } = view;
  const { currency } = rfq.agreement;
  const hidden = rfq.bids.length - bids.length;
  const columns: readonly Column<Found<"bid", Bid>>[] = [
    { header: "Maker", cell: ({ record }) => <ParticipantLink id={record.bidder} /> },
    {
      header: "Delivery by",
      wideOnly: true,
      cell: ({ record: { quote } }) => quote && <Time value={quote.dueAt} />,
    },
    {
      header: "Price per unit",
      number: true,
      cell: ({ record: { quote } }) =>
        quote ? <Money amount={quote.unitPrice} currency={currency} /> : <span class="muted">Secret</span>,
    },
    { header: "Status", number: true, cell: ({ record }) => <BidStatus view={view} bid={record} /> },
  ];
  return (
    <Card title="Bids">
      <Table
        label="Bids"
        columns={columns}
        rows={bids}
        keyOf={(it) => idToText("bid", it.id)}
        empty={
          hidden === 0 ? (
            <Empty icon={Gavel} title={rfq.status === "OPEN" ? "No bids yet" : "No maker placed a bid"} />
          ) : null
        }
      />
      {hidden > 0 && (
        <p class="muted small">
          You may not read {countOf(hidden, "bid")}.{" "}
          {lowestPrice !== undefined && (
            <>
              This node says that the lowest price is <Money amount={lowestPrice} currency={currency} />.
            </>
          )}
        </p>
      )}
    </Card>
  );
}
