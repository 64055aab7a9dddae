/** A company's serialised items. Pieces and units have the same rows and the same page. */

import { idToText } from "@touchmark/core";
import type { TaskClient } from "@touchmark/tasks";
import { findSerials, serialReference } from "@touchmark/tasks/internal";
import {
  describeSerialStatus,
  listSerials,
  type NamedSerial,
  nameSerials,
  SERIAL_COLUMNS,
  showSerial,
} from "@touchmark/tasks/internal/production";
import { Package, SearchX } from "lucide-preact";
import { useState } from "preact/hooks";
import { useLocation } from "preact-iso";
import { useClient } from "../../account/account.ts";
import { Read } from "../../account/reads.tsx";
import { SignedIn } from "../../account/signed-in.tsx";
import { CSV_PAGE_ROWS } from "../../lists/list-reader.ts";
import { factsOf } from "../../reads/read-view.tsx";
import { webColumns } from "../../reads/values.tsx";
import { ListingNote } from "../../records/own-records.tsx";
import { PartnerNamesIfLocked } from "../../records/partner-names.tsx";
import { PassportButton } from "../../records/passport-link.tsx";
import { recordPath, serialPath } from "../../records/record-link.tsx";
import { Button, ButtonLink } from "../../ui/button.tsx";
import { Card } from "../../ui/card.tsx";
import { TextField } from "../../ui/forms/fields.tsx";
import { Notice } from "../../ui/notice.tsx";
import { Page } from "../../ui/page.tsx";
import { Pager } from "../../ui/search-query.tsx";
import { Empty, EmptyCard } from "../../ui/states.tsx";
import { Table } from "../../ui/tables/table.tsx";
import "./units.css";

function SerialSearch() {
  const [text, setText] = useState("");
  const { route } = useLocation();
  const submit = (event: Event): void => {
    event.preventDefault();
    if (text.trim() !== "") route(serialPath(text.trim()));
  };
  return (
    <form class="serial-search" onSubmit={submit}>
      <TextField
        label="Find a serial number"
        type="search"
        example="In stock, used or delivered"
        value={text}
        onChange={setText}
      />
      <Button submit>Look up</Button>
    </form>
  );
}

export function SerialStockPage() {
  const client = useClient();
  const cursor = useLocation().query["after"];
  const empty = (
    <Empty icon={Package} title="No products in stock">
      Goods with serial numbers appear here when you make or receive them.
    </Empty>
  );
  return (
    <Page
      title="Products"
      description="Your stock that has serial numbers."
      actions={<ButtonLink href="/units/manage">Transfers and service</ButtonLink>}
    >
      <SerialSearch />
      <Read live read={(reader) => listSerials(reader, { cursor })} inputs={[cursor]}>
        {({ items, next }) => (
          <div class="stack">
            <Card>
              <Table
                label="Products"
                columns={webColumns(SERIAL_COLUMNS, items, (it) => serialPath(serialReference(it)))}
                rows={items}
                allRows={(after) => listSerials(client, { cursor: after, limit: CSV_PAGE_ROWS })}
                keyOf={(it) => `${it.record} ${it.position}`}
                empty={empty}
              />
              <ListingNote isComplete />
            </Card>
            <Pager next={next} />
          </div>
        )}
      </Read>
    </Page>
  );
}

const HELD: readonly NamedSerial["status"][] = ["IN_STOCK", "OFFERED", "QUARANTINED", "BLOCKED"];

function SerialCard({ item }: { readonly item: NamedSerial }) {
  const { label, record, shipment, status } = item;
  return (
    <Card title={describeSerialStatus(item)} details={factsOf(showSerial.outputs, item)}>
      <div class="row">
        {label && <PassportButton of={label} />}
        <ButtonLink href={`/trace/${record}`}>Trace</ButtonLink>
        {shipment && <ButtonLink href={recordPath(idToText("ship", shipment))}>Open the shipment</ButtonLink>}
        {HELD.includes(status) && <ButtonLink href={recordPath(record)}>Manage</ButtonLink>}
      </div>
    </Card>
  );
}

async function readMatches(client: TaskClient, text: string) {
  const { items, isComplete } = await findSerials(client, text);
  return { items: await nameSerials(client, items), isComplete };
}

export function SerialPage() {
  const text = useLocation().query["q"] ?? "";
  const [unlocks, setUnlocks] = useState(0);
  const matches = ({ items, isComplete }: Awaited<ReturnType<typeof readMatches>>) => (
    <div class="stack">
      {!isComplete && <Notice tone="warning">Some batches could not be searched.</Notice>}
      {items.length > 1 && <Notice>{items.length} items have this serial number.</Notice>}
      {items.some((it) => it.outsideCustomer) && (
        <PartnerNamesIfLocked onUnlock={() => setUnlocks(unlocks + 1)} />
      )}
      {items.map((it) => (
        <SerialCard key={it.record} item={it} />
      ))}
      {items.length === 0 && (
        <EmptyCard icon={SearchX} title="No item found">
          Enter the whole serial number of an item that you made or received.
        </EmptyCard>
      )}
      <ListingNote isComplete />
    </div>
  );
  return (
    <Page title="Serial number" description="Where an item is, or who received it from you.">
      <SerialSearch />
      <SignedIn to="find your serial numbers">
        {() => (
          <Read read={(client) => readMatches(client, text)} inputs={[text, unlocks]}>
            {matches}
          </Read>
        )}
      </SignedIn>
    </Page>
  );
}
