import { idToText } from "@touchmark/core";
import type { Bid } from "@touchmark/state";
import type { Found } from "@touchmark/tasks";
import { BID_COLUMNS, chooseBid } from "@touchmark/tasks/internal/trade";
import { Gavel } from "lucide-preact";
import { useLocation } from "preact-iso";
import { webColumns } from "../../reads/values.tsx";
import { Money } from "../../records/money.tsx";
import { TaskButton } from "../../tasks/task-controls.tsx";
import { Card } from "../../ui/card.tsx";
import { Empty } from "../../ui/states.tsx";
import { type Column, Table } from "../../ui/tables/table.tsx";
import { countOf } from "../../ui/text.ts";
import type { RfqView } from "./rfq-view.ts";

function ChooseButton({ view, bid }: { readonly view: RfqView; readonly bid: Bid }) {
  const { route } = useLocation();
  return (
    <TaskButton
      small
      task={chooseBid}
      fixed={{ rfq: idToText("rfq", view.id), maker: idToText("acct", bid.bidder) }}
      onDone={(it) => route(`/orders/${it.fields["order"]}`)}
    >
      Choose
    </TaskButton>
  );
}

export function RfqBids({ view }: { readonly view: RfqView }) {
  const { rfq, bids, lowestPrice } = view;
  const { currency } = rfq.agreement;
  const hidden = rfq.bids.length - bids.length;
  const choice: Column<Found<"bid", Bid>> = {
    header: "Winner",
    cell: ({ record }) => record.status === "STANDING" && <ChooseButton view={view} bid={record} />,
  };
  const columns = [
    ...webColumns(BID_COLUMNS),
    ...(view.isBuyer && rfq.status === "CHOOSING" ? [choice] : []),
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
