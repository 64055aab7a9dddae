import { shortId } from "@touchmark/client/text";
import { type Id, idToText } from "@touchmark/core";
import { invoicedOrderText, invoices, receivables } from "@touchmark/state";
import type { TaskClient } from "@touchmark/tasks";
import { tasksIn } from "@touchmark/tasks";
import * as finance from "@touchmark/tasks/finance";
import {
  type InvoicePart,
  type InvoicePage as InvoiceView,
  readInvoiceCharge,
  readInvoicePage,
} from "@touchmark/tasks/finance";
import { useRoute } from "preact-iso";
import { useLiveRead } from "../account/reads.tsx";
import { parseId, recordHref } from "../records/ids.ts";
import { CopyableId, ParticipantLink, ParticipantName } from "../records/links.tsx";
import { Money } from "../records/money.tsx";
import { RecordTasks } from "../tasks/task-controls.tsx";
import { Card, Stat } from "../ui/card.tsx";
import { Details } from "../ui/details.tsx";
import { Page, PendingPage } from "../ui/page.tsx";
import { Time } from "../ui/time.tsx";
import { ExportPrompt } from "./export-prompt.tsx";
import { FinanceBadge } from "./status-badges.tsx";

const BACK = { href: "/invoices", label: "Invoices" };

interface InvoiceProps {
  readonly id: Id<"inv">;
  readonly view: InvoiceView;
}

const TASKS = tasksIn(finance);

function ReceivableCard({ part }: { readonly part: InvoicePart }) {
  const { holder, amount, paid, currency, status } = part.record;
  return (
    <Card
      title={`Receivable ${shortId("rcv", part.id)}`}
      actions={
        <RecordTasks
          tasks={TASKS}
          entity={receivables}
          id={part.id}
          record={part.record}
          primary={[finance.acceptReceivable, finance.claimRecourse]}
        />
      }
    >
      <Details
        items={[
          ["Holder", <ParticipantLink id={holder} />],
          ["Face value", <Money amount={amount} currency={currency} />],
          ["Paid", paid > 0 && <Money amount={paid} currency={currency} />],
          ["Status", status !== "OPEN" && <FinanceBadge status={status} />],
        ]}
      />
      {part.notes.map((note) => (
        <p key={note}>{note}</p>
      ))}
    </Card>
  );
}

function LoadedInvoice({ id, view }: InvoiceProps) {
  const { invoice, title, due, parts, hiddenAmount, notes } = view;
  const { debtor, creditor, order, purchaseOrder, amount, paid, pooled, currency, status } = invoice;
  const money = (value: number) => <Money amount={value} currency={currency} />;
  const description = (
    <>
      Owed by <ParticipantName id={debtor} />, due <Time value={invoice.dueAt} />
    </>
  );
  return (
    <Page
      title={`Invoice for ${title}`}
      badge={<FinanceBadge status={status} />}
      description={description}
      back={BACK}
      actions={
        <>
          <ExportPrompt read={(client) => readInvoiceCharge(client, id)} />
          <RecordTasks
            tasks={TASKS}
            entity={invoices}
            id={id}
            record={invoice}
            primary={[finance.payInvoice]}
          />
        </>
      }
    >
      <div class="columns">
        <Stat label="Face value" value={money(amount)} />
        <Stat
          label="Paid to holders"
          value={money(paid)}
          note={pooled > 0 && <>Another {money(pooled)} waits in the pool</>}
        />
        <Stat label="Left to pay" value={money(due)} note={status === "DEFAULTED" && "Including interest"} />
      </div>
      <div class="with-aside">
        <div class="stack">
          {parts.map((part) => (
            <ReceivableCard key={idToText("rcv", part.id)} part={part} />
          ))}
          {hiddenAmount > 0 && (
            <Card title={parts.length === 0 ? "Receivables" : "Other receivables"}>
              <p class="muted">
                Receivables for {money(hiddenAmount)} are private to their holders. One payment reaches them
                all.
              </p>
            </Card>
          )}
        </div>
        <Card title="Details">
          <Details
            items={[
              ["Debtor", <ParticipantLink id={debtor} />],
              ["Issued to", <ParticipantLink id={creditor} />],
              ["Issued", <Time value={invoice.issuedAt} />],
              [
                "Order",
                <a href={recordHref(invoicedOrderText(invoice))}>
                  {order ? shortId("ordr", order) : purchaseOrder && shortId("pord", purchaseOrder)}
                </a>,
              ],
              ["Id", <CopyableId kind="inv" id={id} />],
            ]}
          />
          <p class="muted small">{notes.join(" ")}</p>
        </Card>
      </div>
    </Page>
  );
}

export function InvoicePage() {
  const { params } = useRoute();
  const read = async (client: TaskClient): Promise<InvoiceProps> => {
    const id = parseId("inv", params["invoice"]);
    return { id, view: await readInvoicePage(client, id) };
  };
  const load = useLiveRead(read);
  if (load.status === "done") return <LoadedInvoice {...load.value} />;
  return <PendingPage title="Invoice" back={BACK} load={load} />;
}
