import { type Id, idToText } from "@touchmark/core";
import { advances, type Invoice, invoices, type Receivable, receivables } from "@touchmark/state";
import type { TaskClient } from "@touchmark/tasks";
import { ReceiptText } from "lucide-preact";
import type { ComponentChildren } from "preact";
import { useMe } from "../account/account.ts";
import { Read } from "../account/reads.tsx";
import { INVOICE_LISTS } from "../invoices/invoices-page.tsx";
import { FinanceBadge } from "../invoices/status-badges.tsx";
import { columnsOf } from "../lists/columns.tsx";
import { listPage } from "../lists/record-list.tsx";
import { ledgerRevision } from "../network/updates.ts";
import { cached } from "../records/cache.ts";
import { DesignTitle, ParticipantName } from "../records/links.tsx";
import { Money } from "../records/money.tsx";
import { isMe } from "../records/own-records.tsx";
import { TwoLines } from "../ui/tables/table.tsx";
import { Time } from "../ui/time.tsx";

const [receivable, advance] = [columnsOf(receivables), columnsOf(advances)];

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
    receivable.status(ofInvoice((it) => <FinanceBadge status={it.status} />)),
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
  entity: advances,
  title: "Advances",
  description: "Loans against orders that are in escrow.",
  columns: [
    {
      header: "Order",
      cell: ({ record }) => (
        <a href={`/orders/${idToText("ordr", record.order)}`}>
          <DesignTitle version={record.version} />
        </a>
      ),
    },
    advance.status((it) => <FinanceBadge status={it.status} />),
    advance.party("Maker", (it) => it.maker),
    advance.party("Financier", (it) => it.financier),
    advance.money("Repayment", ({ record }) => [record.repayment, record.currency]),
  ],
  empty: { icon: ReceiptText, title: "You have no advances" },
});
