import { idToText, Nanos } from "@touchmark/core";
import { type Rfq, rfqs } from "@touchmark/state";
import type { Found } from "@touchmark/tasks";
import { MessageSquareQuote, Plus } from "lucide-preact";
import { useMe } from "../account/account.ts";
import { ParticipantName } from "../records/links.tsx";
import { moneyColumn } from "../records/money.tsx";
import { RecordList } from "../records/record-list.tsx";
import { ButtonLink } from "../ui/button.tsx";
import { Page } from "../ui/page.tsx";
import { Empty } from "../ui/states.tsx";
import type { Column } from "../ui/tables/table.tsx";
import { Tabs, useViews } from "../ui/tabs.tsx";
import { Time } from "../ui/time.tsx";
import { GoodsLink } from "./goods-link.tsx";
import { RfqBadge } from "./rfq-status.tsx";

type Row = Found<"rfq", Rfq>;

const COLUMNS: readonly Column<Row>[] = [
  {
    header: "Request",
    cell: ({ id, record }) => <GoodsLink href={`/rfqs/${idToText("rfq", id)}`} goods={record.agreement} />,
  },
  { header: "Status", cell: ({ record }) => <RfqBadge status={record.status} /> },
  { header: "Buyer", wideOnly: true, cell: ({ record }) => <ParticipantName id={record.buyer} /> },
  {
    header: "Bids",
    wideOnly: true,
    cell: ({ record }) => `${record.bids.length}${record.bidding.kind === "sealed" ? " (sealed)" : ""}`,
  },
  {
    header: "Deadline",
    wideOnly: true,
    cell: ({ record: { until } }) => until !== undefined && <Time relative value={until} />,
  },
  moneyColumn("Up to, each", ({ record }) => [record.maxUnitPrice, record.agreement.currency]),
];

/** The nearest deadline comes first. Requests that have ended follow, latest first. */
function byUrgency(a: Rfq, b: Rfq): number {
  return Number((a.until ?? Nanos.max) - (b.until ?? Nanos.max)) || Number(b.decidedBy - a.decidedBy);
}

export function RfqsPage() {
  const me = useMe();
  const [view, tabs] = useViews([
    {
      name: "open",
      label: "Open for bids",
      filter: { status: "OPEN" },
      empty: "No request is open for bids",
    },
    ...(me
      ? [{ name: "mine", label: "Yours", filter: { of: me.idText }, empty: "You have no requests or bids" }]
      : []),
    { name: "all", label: "All", filter: {}, empty: "No one has requested quotes yet" },
  ]);
  return (
    <Page
      title="Requests for quotes"
      description="Buyers say what they need, and makers bid to make it."
      actions={
        <ButtonLink variant="primary" icon={Plus} href="/rfqs/new">
          Request quotes
        </ButtonLink>
      }
    >
      <Tabs label="Requests" tabs={tabs} />
      <RecordList
        label="Requests for quotes"
        kind="rfq"
        entity={rfqs}
        filter={view.filter}
        columns={COLUMNS}
        compare={byUrgency}
        empty={
          <Empty icon={MessageSquareQuote} title={view.empty}>
            Request quotes for a design, and the winning bid becomes an order.
          </Empty>
        }
      />
    </Page>
  );
}
