/** Everything that a company has despatched and received, whether or not the partner is a member. */
import {
  despatchShipment,
  listShipments,
  SHIPMENT_COLUMNS,
  SHIPMENT_STATUSES,
} from "@touchmark/tasks/internal/purchasing";
import { SearchX, Truck } from "lucide-preact";
import { useEffect } from "preact/hooks";
import { useClient } from "../../account/account.ts";
import { useLiveRead } from "../../account/reads.tsx";
import { SignedIn } from "../../account/signed-in.tsx";
import { CSV_PAGE_ROWS } from "../../lists/list-reader.ts";
import { webColumns } from "../../reads/values.tsx";
import { ListingNote } from "../../records/own-records.tsx";
import { LockedPartnerNames } from "../../records/partner-names.tsx";
import { despatchPath, recordPath } from "../../records/record-link.tsx";
import { TaskButton } from "../../tasks/task-controls.tsx";
import { ButtonLink } from "../../ui/button.tsx";
import { Card } from "../../ui/card.tsx";
import { Select, TextField } from "../../ui/forms/fields.tsx";
import { Page } from "../../ui/page.tsx";
import { Pager, useSearchForm, useSearchQuery } from "../../ui/search-query.tsx";
import { EmptyCard, Loaded } from "../../ui/states.tsx";
import { Table } from "../../ui/tables/table.tsx";
import { useAfterPause } from "../../ui/use-after-pause.ts";
import { ReceiveButton } from "./lists.tsx";
import "../../lists/lists.css";

const PAGE_ROWS = "25";
const ROLES = [
  { value: "", label: "All" },
  { value: "receiver", label: "Incoming" },
  { value: "sender", label: "Outgoing" },
];
const STATUSES = [
  { value: "", label: "Any status" },
  ...Object.entries(SHIPMENT_STATUSES).map(([value, [label]]) => ({ value, label })),
];
const COLUMNS = webColumns(SHIPMENT_COLUMNS, undefined, (it) =>
  it.id ? recordPath(it.id) : despatchPath(it.reference),
);

function Shipments() {
  const { query, url } = useSearchQuery();
  const form = useSearchForm();
  const { q: search, role, status, after: cursor } = query;
  const typed = useAfterPause(form.text("q").value);
  useEffect(() => {
    if (typed !== undefined && typed !== (search ?? "")) form.submit();
  }, [typed]);
  const load = useLiveRead(
    async (client) => await listShipments.perform(client, { search, role, status, cursor, limit: PAGE_ROWS }),
    [url],
  );
  const reader = useClient();
  const csvPage = (after: string | undefined) =>
    listShipments.perform(reader, { search, role, status, cursor: after, limit: `${CSV_PAGE_ROWS}` });
  const isFiltered = [search, role, status, cursor].some(Boolean);
  return (
    <div class="stack">
      <div class="list-filters">
        <TextField
          label="Search this list"
          type="search"
          example="Reference or partner"
          {...form.text("q")}
        />
        <Select label="Show" options={ROLES} {...form.choice("role")} />
        <Select label="Status" options={STATUSES} {...form.choice("status")} />
      </div>
      <Loaded load={load}>
        {({ items, next, isNameLocked }) => (
          <div class="stack list-rows">
            {isNameLocked && <LockedPartnerNames onUnlock={load.reload} />}
            {items.length > 0 ? (
              <Card>
                <Table
                  label="Shipments"
                  columns={COLUMNS}
                  rows={items}
                  allRows={csvPage}
                  keyOf={(it) => it.id ?? it.reference}
                />
                <ListingNote isComplete />
              </Card>
            ) : (
              <EmptyCard
                icon={isFiltered ? SearchX : Truck}
                title={isFiltered || next ? "No matches on this page" : "No shipments yet"}
              />
            )}
            <Pager next={next} />
          </div>
        )}
      </Loaded>
    </div>
  );
}

export function ShipmentsPage() {
  return (
    <Page
      title="Shipments"
      actions={
        <>
          <ReceiveButton />
          <TaskButton task={despatchShipment} />
          <ButtonLink href="/partners">Partners</ButtonLink>
        </>
      }
    >
      <SignedIn to="see your shipments">{() => <Shipments />}</SignedIn>
    </Page>
  );
}
