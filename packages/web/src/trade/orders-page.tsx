import { idToText } from "@touchmark/core";
import { type Order, orders, orderTotal } from "@touchmark/state";
import type { Found } from "@touchmark/tasks";
import { type OrderParty, partyIn } from "@touchmark/tasks/trade";
import { ClipboardList } from "lucide-preact";
import { useLocation } from "preact-iso";
import type { Me } from "../account/account.ts";
import { Read } from "../account/reads.tsx";
import { SignedIn } from "../account/signed-in.tsx";
import { ParticipantName } from "../records/links.tsx";
import type { Listing } from "../records/listing.ts";
import { readListing } from "../records/listing.ts";
import { moneyColumn } from "../records/money.tsx";
import { ListingNote } from "../records/own-records.tsx";
import { ButtonLink } from "../ui/button.tsx";
import { Card } from "../ui/card.tsx";
import { Page } from "../ui/page.tsx";
import { Empty, EmptyCard } from "../ui/states.tsx";
import { PagedTable } from "../ui/tables/paged.tsx";
import type { Column } from "../ui/tables/table.tsx";
import { Tabs } from "../ui/tabs.tsx";
import { Time } from "../ui/time.tsx";
import { GoodsLink } from "./goods-link.tsx";
import { OrderStatus } from "./order-status.tsx";

type Row = Found<"ordr", Order>;

/** A filter without values matches every order. */
interface Filter<T> {
  readonly name: string;
  readonly label: string;
  readonly values?: readonly T[];
}

const ROLE_FILTERS: readonly Filter<OrderParty>[] = [
  { name: "all", label: "All" },
  { name: "buying", label: "Buying", values: ["buyer"] },
  { name: "making", label: "Making", values: ["maker"] },
  { name: "inspecting", label: "Inspecting", values: ["inspector"] },
  { name: "carrying", label: "Carrying", values: ["carrier"] },
  { name: "arbitrating", label: "Arbitrating", values: ["arbiter", "backupArbiter"] },
];

const STATUS_FILTERS: readonly Filter<Order["status"]>[] = [
  { name: "all", label: "All" },
  { name: "placed", label: "New", values: ["PLACED"] },
  {
    name: "running",
    label: "In progress",
    values: ["ACCEPTED", "MAKING", "READY", "SHIPPED", "DELIVERED"],
  },
  { name: "disputed", label: "Problems", values: ["DISPUTED", "RULED"] },
  { name: "settled", label: "Completed", values: ["SETTLED"] },
  { name: "cancelled", label: "Cancelled", values: ["CANCELLED"] },
];

const COLUMNS: readonly Column<Row>[] = [
  {
    header: "Order",
    cell: ({ id, record }) => <GoodsLink href={`/orders/${idToText("ordr", id)}`} goods={record.terms} />,
  },
  { header: "Status", cell: ({ record }) => <OrderStatus order={record} /> },
  { header: "Buyer", wideOnly: true, cell: ({ record }) => <ParticipantName id={record.terms.buyer} /> },
  { header: "Maker", wideOnly: true, cell: ({ record }) => <ParticipantName id={record.terms.maker} /> },
  { header: "Ordered", wideOnly: true, cell: ({ record }) => <Time value={record.placedAt} /> },
  moneyColumn("Price", ({ record: { terms } }) => [orderTotal(terms), terms.currency]),
];

function NoOrders() {
  return (
    <EmptyCard
      icon={ClipboardList}
      title="You have no orders yet"
      actions={
        <ButtonLink variant="primary" href="/">
          Browse designs
        </ButtonLink>
      }
    >
      The orders that you place, make, inspect or deliver appear here.
    </EmptyCard>
  );
}

function FilteredOrders({ me, listing }: { readonly me: Me; readonly listing: Listing<Row> }) {
  const { role = "all", status = "all" } = useLocation().query;
  const hrefOf = (change: object) => `/orders?${new URLSearchParams({ role, status, ...change })}`;
  const withRole = (parties: readonly OrderParty[] | undefined) =>
    listing.rows.filter(({ record }) => {
      const party = partyIn(record, me.id);
      return party !== undefined && (parties?.includes(party) ?? true);
    });
  if (withRole(undefined).length === 0) return <NoOrders />;
  const inRole = withRole(ROLE_FILTERS.find((it) => it.name === role)?.values);
  const withStatus = (statuses: readonly Order["status"][] | undefined) =>
    inRole.filter(({ record }) => statuses?.includes(record.status) ?? true);
  const rows = withStatus(STATUS_FILTERS.find((it) => it.name === status)?.values);
  const tabs = ROLE_FILTERS.filter((it) => it.name === role || withRole(it.values).length > 0).map(
    ({ name, label }) => ({ href: hrefOf({ role: name }), label, isCurrent: name === role }),
  );
  return (
    <>
      {withRole(["buyer"]).length < withRole(undefined).length && <Tabs label="Your role" tabs={tabs} />}
      <nav class="status-filters" aria-label="Status">
        {STATUS_FILTERS.map(({ name, label, values }) => (
          <a href={hrefOf({ status: name })} aria-current={name === status ? "page" : undefined}>
            {label} <strong>{withStatus(values).length}</strong>
          </a>
        ))}
      </nav>
      <Card>
        <PagedTable
          label="Orders"
          columns={COLUMNS}
          rows={rows.toSorted((a, b) => Number(b.record.placedAt - a.record.placedAt))}
          keyOf={(it) => idToText("ordr", it.id)}
          empty={<Empty icon={ClipboardList} title="No orders match these filters" />}
        />
        <ListingNote isComplete={listing.isComplete} />
      </Card>
    </>
  );
}

export function OrdersPage() {
  return (
    <Page title="Orders">
      <SignedIn to="see your orders">
        {(me) => (
          <Read live read={({ api }) => readListing(api, orders, { of: me.idText })}>
            {(it) => <FilteredOrders me={me} listing={it} />}
          </Read>
        )}
      </SignedIn>
    </Page>
  );
}
