import { listMovements, MOVEMENTS_PAGE_MAX, type Movement, type MovementsPage } from "@touchmark/api";
import type { PageReader } from "@touchmark/client";
import { bytesToHex } from "@touchmark/core";
import { ArrowLeftRight } from "lucide-preact";
import { useState } from "preact/hooks";
import { type Me, useClient } from "../../account/account.ts";
import { findDeclared } from "../../declarations/registry.ts";
import { useLoad } from "../../network/use-load.ts";
import { ParticipantLink } from "../../records/links.tsx";
import { Money } from "../../records/money.tsx";
import { Button } from "../../ui/button.tsx";
import { Card } from "../../ui/card.tsx";
import { Empty, Loaded } from "../../ui/states.tsx";
import { type Column, Table } from "../../ui/tables/table.tsx";
import { humanize } from "../../ui/text.ts";
import { Time } from "../../ui/time.tsx";
import { PaidFor } from "./paid-for.tsx";
import "./payments.css";

type Row = Movement & { readonly key: string };

function Description({ row: { reason, amount, counterparty, record } }: { readonly row: Row }) {
  return (
    <>
      <div>
        {findDeclared((it) => it.statementLabels, reason) ?? humanize(reason)}
        {counterparty && (reason !== "fund" || amount < 0) && (
          <>
            {amount < 0 ? " to " : " from "}
            <ParticipantLink id={counterparty} />
          </>
        )}
      </div>
      {record && <PaidFor record={record} />}
    </>
  );
}

function sourceOf({ txid, height }: Row): string {
  return txid === undefined ? `/explorer/blocks/${height}` : `/explorer/transactions/${bytesToHex(txid)}`;
}

function DateLink({ row }: { readonly row: Row }) {
  return (
    <a class="muted" href={sourceOf(row)}>
      <Time value={row.time} />
    </a>
  );
}

const COLUMNS: readonly Column<Row>[] = [
  {
    header: "Description",
    cell: (it) => (
      <>
        <Description row={it} />
        <div class="statement-date" data-csv="">
          <DateLink row={it} />
        </div>
      </>
    ),
  },
  { header: "Date", wideOnly: true, cell: (it) => <DateLink row={it} /> },
  {
    header: "Amount",
    number: true,
    cell: ({ amount, currency }) => (
      <span class={amount > 0 ? "money-in" : undefined}>
        {amount > 0 ? "+" : "−"}
        <Money amount={Math.abs(amount)} currency={currency} />
      </span>
    ),
  },
];

function rowsOf({ items }: MovementsPage): readonly Row[] {
  return items.map((it, index) => ({ ...it, key: `${it.height}.${index}` }));
}

function Movements({ page, me }: { readonly page: MovementsPage; readonly me: Me }) {
  const { api } = useClient();
  const allRows: PageReader<Row> = async (after) => {
    const found = await api.call(listMovements, {
      id: me.id,
      limit: MOVEMENTS_PAGE_MAX,
      ...(after && { after }),
    });
    return { items: rowsOf(found), next: found.next };
  };
  const empty = (
    <Empty
      icon={ArrowLeftRight}
      title={page.next === undefined ? "No payments to show" : "No payments on this page"}
    >
      Transfers, settled orders, royalties and fees appear here.
    </Empty>
  );
  return (
    <>
      <Table
        label="Payments"
        columns={COLUMNS}
        rows={rowsOf(page)}
        allRows={allRows}
        keyOf={(it) => it.key}
        empty={empty}
      />
      {!page.isComplete && page.next === undefined && (
        <p class="muted small">
          This node does not keep the earliest blocks, so older payments may be missing.
        </p>
      )}
    </>
  );
}

/** The statement is not verified, and says so. */
export function Statement({ me }: { readonly me: Me }) {
  const client = useClient();
  const [cursors, setCursors] = useState<readonly string[]>([]);
  const after = cursors.at(-1);
  const read = () => client.api.call(listMovements, { id: me.id, ...(after === undefined ? {} : { after }) });
  const load = useLoad(read, [client, after], { live: after === undefined });
  const next = load.status === "done" ? load.value.next : undefined;
  return (
    <Card
      title="Statement"
      description="As the server reports it. Select a date to see the transaction or block."
    >
      <Loaded load={load}>{(page) => <Movements page={page} me={me} />}</Loaded>
      {(after ?? next) !== undefined && (
        <div class="row">
          <Button small disabled={after === undefined} onClick={() => setCursors(cursors.slice(0, -1))}>
            Newer
          </Button>
          <Button small disabled={next === undefined} onClick={() => next && setCursors([...cursors, next])}>
            Older
          </Button>
        </div>
      )}
    </Card>
  );
}
