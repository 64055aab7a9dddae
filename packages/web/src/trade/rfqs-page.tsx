import { idToText, Nanos } from "@touchmark/core";
import { type Rfq, rfqs } from "@touchmark/state";
import type { Found } from "@touchmark/tasks";
import { MessageSquareQuote, Plus } from "lucide-preact";
import { useLocation } from "preact-iso";
import { useClient, useMe } from "../account/account.ts";
import { useLoad } from "../network/use-load.ts";
import { ParticipantName } from "../records/links.tsx";
import { readListing } from "../records/listing.ts";
import { Money } from "../records/money.tsx";
import { ButtonLink } from "../ui/button.tsx";
import { Card } from "../ui/card.tsx";
import { Page } from "../ui/page.tsx";
import { Empty, Loaded } from "../ui/states.tsx";
import type { Column } from "../ui/tables/table.tsx";
import { Tabs } from "../ui/tabs.tsx";
import { Time } from "../ui/time.tsx";
import { GoodsLink, RecordList } from "./record-list.tsx";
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
  {
    header: "Up to, each",
    number: true,
    cell: ({ record }) => <Money amount={record.maxUnitPrice} currency={record.agreement.currency} />,
  },
];

/** The nearest deadline comes first. Requests that have ended follow, latest first. */
function byUrgency({ record: a }: Row, { record: b }: Row): number {
  return Number((a.until ?? Nanos.max) - (b.until ?? Nanos.max)) || Number(b.decidedBy - a.decidedBy);
}

export function RfqsPage() {
  const client = useClient();
  const me = useMe();
  const views = [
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
  ];
  const { show } = useLocation().query;
  const view = views.find((it) => it.name === show) ?? views[0];
  const listing = useLoad(() => readListing(client.api, rfqs, view?.filter ?? {}), [client, show], {
    live: true,
  });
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
      <Tabs
        label="Requests"
        tabs={views.map((it) => ({ href: `/rfqs?show=${it.name}`, label: it.label, isCurrent: it === view }))}
      />
      <Card>
        <Loaded load={listing}>
          {({ rows, isComplete }) => (
            <RecordList
              label="Requests for quotes"
              columns={COLUMNS}
              rows={rows.toSorted(byUrgency)}
              isComplete={isComplete}
              keyOf={(it) => idToText("rfq", it.id)}
              empty={
                <Empty icon={MessageSquareQuote} title={view?.empty ?? ""}>
                  Request quotes for a design, and the winning bid becomes an order.
                </Empty>
              }
            />
          )}
        </Loaded>
      </Card>
    </Page>
  );
}
