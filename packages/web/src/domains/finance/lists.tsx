import { type Id, idToText } from "@touchmark/core";
import { type Invoice, invoices, type Receivable } from "@touchmark/state";
import type { Found, TaskClient } from "@touchmark/tasks";
import { advanceList } from "@touchmark/tasks/internal/finance";
import { receivableList } from "@touchmark/tasks/internal/invoices";
import { ReceiptText } from "lucide-preact";
import type { ComponentChildren } from "preact";
import { useMe } from "../../account/account.ts";
import { Read } from "../../account/reads.tsx";
import { declaredList } from "../../lists/declared-list.ts";
import { listPage } from "../../lists/record-list.tsx";
import { ledgerRevision } from "../../network/updates.ts";
import { webColumns } from "../../reads/values.tsx";
import { cached } from "../../records/cache.ts";
import { DesignTitle, ParticipantName } from "../../records/links.tsx";
import { Money } from "../../records/money.tsx";
import { isMe } from "../../records/own-records.tsx";
import { TwoLines } from "../../ui/tables/table.tsx";
import { Time } from "../../ui/time.tsx";
import { INVOICE_LISTS } from "../invoices/invoices-page.tsx";

function InvoiceCell({
  id,
  show,
}: {
  readonly id: Id<"inv">;
  readonly show: (invoice: Invoice) => ComponentChildren;
}) {
  // The cells of a row share one read for each revision of the ledger.
  const key = idToText("inv", id);
  const read = (client: TaskClient) =>
    cached(client, `${key} ${ledgerRevision.peek()}`, () => client.require(invoices, id));
  return (
    <Read inline read={read} inputs={[key]}>
      {show}
    </Read>
  );
}

function ofInvoice(show: (invoice: Invoice) => ComponentChildren) {
  return ({ record }: Found<"rcv", Receivable>) => (
    <InvoiceCell key={record.status} id={record.invoice} show={show} />
  );
}

function Stake({ holder, pledge, currency }: Receivable) {
  const me = useMe();
  if (isMe(me, holder)) return <>{pledge && "Pledged"}</>;
  if (pledge === undefined || !isMe(me, pledge.financier)) return <>Offered to you</>;
  return (
    <>
      Pledged to you for <Money amount={pledge.owed} currency={currency} />
    </>
  );
}

export const ReceivablesPage = listPage({
  ...INVOICE_LISTS,
  ...declaredList(receivableList, {
    cells: {
      invoice: (row) => (
        <TwoLines
          first={
            <a href={`/invoices/${idToText("inv", row.record.invoice)}`}>
              {ofInvoice((it) => <DesignTitle version={it.version} />)(row)}
            </a>
          }
          second={<Stake {...row.record} />}
        />
      ),
    },
    inserted: [
      { header: "Debtor", wideOnly: true, cell: ofInvoice((it) => <ParticipantName id={it.debtor} />) },
      { header: "Due", wideOnly: true, cell: ofInvoice((it) => <Time value={it.dueAt} />) },
    ],
  }),
  empty: { icon: ReceiptText, title: "You have no receivables" },
});

export const AdvancesPage = listPage({
  ...INVOICE_LISTS,
  ...declaredList(advanceList),
  columns: webColumns(advanceList.columns, undefined, (it) => `/orders/${idToText("ordr", it.record.order)}`),
  empty: { icon: ReceiptText, title: "You have no advances" },
});
