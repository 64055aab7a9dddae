import { type Id, idToText } from "@touchmark/core";
import { type Invoice, invoices, type Receivable, receivables } from "@touchmark/state";
import type { TaskClient } from "@touchmark/tasks";
import { advanceList } from "@touchmark/tasks/finance";
import { INVOICE_STATUSES } from "@touchmark/tasks/invoices";
import { ReceiptText } from "lucide-preact";
import type { ComponentChildren } from "preact";
import { useMe } from "../account/account.ts";
import { Read } from "../account/reads.tsx";
import { INVOICE_LISTS } from "../invoices/invoices-page.tsx";
import { columnsOf } from "../lists/columns.tsx";
import { declaredList } from "../lists/declared-list.ts";
import { listPage } from "../lists/record-list.tsx";
import { ledgerRevision } from "../network/updates.ts";
import { webColumns } from "../reads/values.tsx";
import { cached } from "../records/cache.ts";
import { DesignTitle, ParticipantName } from "../records/links.tsx";
import { Money } from "../records/money.tsx";
import { isMe } from "../records/own-records.tsx";
import { statusBadge } from "../ui/badge.tsx";
import { TwoLines } from "../ui/tables/table.tsx";
import { Time } from "../ui/time.tsx";

const receivable = columnsOf(receivables);
const InvoiceBadge = statusBadge(INVOICE_STATUSES);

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
  return (it: Receivable) => <InvoiceCell key={it.status} id={it.invoice} show={show} />;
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
  entity: receivables,
  badge: InvoiceBadge,
  title: "Receivables",
  description: "The parts of invoices that are owed, pledged or offered to you.",
  roles: {
    "holder,pledge,offer": "All",
    holder: "Owed to you",
    pledge: "Pledged to you",
    offer: "Offered to you",
  },
  columns: [
    {
      header: "Invoice",
      cell: ({ record }) => (
        <TwoLines
          first={
            <a href={`/invoices/${idToText("inv", record.invoice)}`}>
              {ofInvoice((it) => <DesignTitle version={it.version} />)(record)}
            </a>
          }
          second={<Stake {...record} />}
        />
      ),
    },
    receivable.status(ofInvoice((it) => <InvoiceBadge status={it.status} />)),
    receivable.detail(
      "Debtor",
      ofInvoice((it) => <ParticipantName id={it.debtor} />),
    ),
    receivable.detail(
      "Due",
      ofInvoice((it) => <Time value={it.dueAt} />),
    ),
    receivable.money("Amount", ({ record }) => [record.amount, record.currency]),
  ],
  empty: { icon: ReceiptText, title: "You have no receivables" },
});

export const AdvancesPage = listPage({
  ...INVOICE_LISTS,
  ...declaredList(advanceList),
  columns: webColumns(advanceList.columns, undefined, (it) => `/orders/${idToText("ordr", it.record.order)}`),
  empty: { icon: ReceiptText, title: "You have no advances" },
});
