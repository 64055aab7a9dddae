import type { Api } from "@touchmark/client";
import { equalBytes, type Id, idToText } from "@touchmark/core";
import {
  type Advance,
  advances,
  type Invoice,
  invoices,
  type Receivable,
  receivables,
} from "@touchmark/state";
import type { Found } from "@touchmark/tasks";
import { ReceiptText } from "lucide-preact";
import type { Me } from "../account/account.ts";
import { Read } from "../account/reads.tsx";
import { SignedIn } from "../account/signed-in.tsx";
import { DesignTitle, ParticipantName } from "../records/links.tsx";
import { readListing } from "../records/listing.ts";
import { moneyColumn } from "../records/money.tsx";
import { ListingNote } from "../records/own-records.tsx";
import { Card } from "../ui/card.tsx";
import { Page } from "../ui/page.tsx";
import { EmptyCard } from "../ui/states.tsx";
import { PagedTable } from "../ui/tables/paged.tsx";
import type { Column } from "../ui/tables/table.tsx";
import { Time } from "../ui/time.tsx";
import { FinanceBadge } from "./status-badges.tsx";

interface InvoiceRow extends Found<"inv", Invoice> {
  /** The participant's own part of the invoice, as its debtor or as a holder. */
  readonly amount: number;
  readonly note?: string | undefined;
  readonly key: string;
}

function invoiceColumns(party: "debtor" | "creditor"): readonly Column<InvoiceRow>[] {
  return [
    {
      header: "Invoice",
      cell: ({ id, record, note }) => (
        <>
          <a href={`/invoices/${idToText("inv", id)}`}>
            <DesignTitle version={record.version} />
          </a>
          {note && <div class="muted small">{note}</div>}
        </>
      ),
    },
    { header: "Status", cell: ({ record }) => <FinanceBadge status={record.status} /> },
    {
      header: party === "debtor" ? "Debtor" : "Issued to",
      wideOnly: true,
      cell: ({ record }) => <ParticipantName id={record[party]} />,
    },
    { header: "Due", wideOnly: true, cell: ({ record }) => <Time value={record.dueAt} /> },
    moneyColumn("Amount", (it) => [it.amount, it.record.currency]),
  ];
}

const ADVANCE_COLUMNS: readonly Column<Found<"advn", Advance>>[] = [
  {
    header: "Order",
    cell: ({ record }) => (
      <a href={`/orders/${idToText("ordr", record.order)}`}>
        <DesignTitle version={record.version} />
      </a>
    ),
  },
  { header: "Status", cell: ({ record }) => <FinanceBadge status={record.status} /> },
  { header: "Maker", wideOnly: true, cell: ({ record }) => <ParticipantName id={record.maker} /> },
  { header: "Financier", wideOnly: true, cell: ({ record }) => <ParticipantName id={record.financier} /> },
  moneyColumn("Repayment", ({ record }) => [record.repayment, record.currency]),
];

/** What a receivable means to the participant. Undefined if it is no longer theirs. */
function stakeIn({ holder, amount, offer, pledge }: Receivable, me: Id<"acct">) {
  if (equalBytes(holder, me)) return { amount, note: pledge && "Pledged" };
  if (pledge && equalBytes(pledge.financier, me)) return { amount: pledge.owed, note: "Pledged to you" };
  return offer && equalBytes(offer.to, me) ? { amount, note: "Offered to you" } : undefined;
}

async function readLists(api: Api, me: Me) {
  const filter = { of: me.idText };
  const listings = await Promise.all([
    readListing(api, invoices, filter),
    readListing(api, receivables, filter),
    readListing(api, advances, filter),
  ]);
  const [all, parts, loans] = listings;
  const newestFirst = all.rows.toSorted((a, b) => Number(b.record.issuedAt - a.record.issuedAt));
  return {
    toPay: newestFirst
      .filter((it) => equalBytes(it.record.debtor, me.id))
      .map((it) => ({ ...it, amount: it.record.amount, key: idToText("inv", it.id) })),
    toReceive: newestFirst.flatMap((invoice) =>
      parts.rows.flatMap(({ id, record }) => {
        const stake = equalBytes(record.invoice, invoice.id) ? stakeIn(record, me.id) : undefined;
        return stake === undefined ? [] : [{ ...invoice, ...stake, key: idToText("rcv", id) }];
      }),
    ),
    loans: loans.rows.filter((it) => it.record.status !== "CANCELLED"),
    isComplete: listings.every((it) => it.isComplete),
  };
}

function Lists({ toPay, toReceive, loans, isComplete }: Awaited<ReturnType<typeof readLists>>) {
  if (toPay.length + toReceive.length + loans.length === 0)
    return (
      <EmptyCard icon={ReceiptText} title="You have no invoices yet">
        An order with payment terms becomes an invoice when it settles.
      </EmptyCard>
    );
  const sections = [
    ["To pay", toPay, "creditor"],
    ["To receive", toReceive, "debtor"],
  ] as const;
  return (
    <>
      {sections.map(
        ([title, rows, party]) =>
          rows.length > 0 && (
            <Card key={title} title={title}>
              <PagedTable label={title} columns={invoiceColumns(party)} rows={rows} keyOf={(it) => it.key} />
            </Card>
          ),
      )}
      {loans.length > 0 && (
        <Card title="Advances" description="Loans against orders that are in escrow.">
          <PagedTable
            label="Advances"
            columns={ADVANCE_COLUMNS}
            rows={loans}
            keyOf={(it) => idToText("advn", it.id)}
          />
        </Card>
      )}
      <ListingNote isComplete={isComplete} />
    </>
  );
}

export function InvoicesPage() {
  return (
    <Page title="Invoices" description="What you owe and are owed for orders with payment terms.">
      <SignedIn to="see your invoices">
        {(me) => (
          <Read live read={({ api }) => readLists(api, me)}>
            {(it) => <Lists {...it} />}
          </Read>
        )}
      </SignedIn>
    </Page>
  );
}
