import { shortId } from "@touchmark/client/text";
import { idToText } from "@touchmark/core";
import { invoicedOrderText } from "@touchmark/state";
import { type InvoicePart, payInvoice, readInvoiceCharge, readInvoicePage } from "@touchmark/tasks/invoices";
import type { ComponentChildren } from "preact";
import type { Describe } from "../declarations/record-view.ts";
import { ParticipantLink, ParticipantName } from "../records/links.tsx";
import { Money } from "../records/money.tsx";
import { NamedLink } from "../records/record-link.tsx";
import { Card, Stat } from "../ui/card.tsx";
import { Details } from "../ui/details.tsx";
import { Time } from "../ui/time.tsx";
import { ExportPrompt } from "./export-prompt.tsx";
import { RECEIVABLE_ACTIONS } from "./slots.ts";
import { FinanceBadge } from "./status-badges.tsx";

function ReceivableCard({
  part,
  actions,
}: {
  readonly part: InvoicePart;
  readonly actions: ComponentChildren;
}) {
  const { holder, amount, paid, currency, status } = part.record;
  return (
    <Card title={`Receivable ${shortId("rcv", part.id)}`} actions={actions}>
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

export const describe: Describe<"inv"> = async (client, id) => {
  const { invoice, title, due, parts, hiddenAmount, notes } = await readInvoicePage(client, id);
  const { debtor, creditor, amount, paid, pooled, currency, status } = invoice;
  const actions = await RECEIVABLE_ACTIONS.load();
  const money = (value: number) => <Money amount={value} currency={currency} />;
  return {
    name: `Invoice for ${title}`,
    status: <FinanceBadge status={status} />,
    description: (
      <>
        Owed by <ParticipantName id={debtor} />, due <Time value={invoice.dueAt} />
      </>
    ),
    actions: <ExportPrompt read={(signer) => readInvoiceCharge(signer, id)} />,
    primaryTasks: [payInvoice],
    facts: [
      ["Debtor", <ParticipantLink id={debtor} />],
      ["Issued to", <ParticipantLink id={creditor} />],
      ["Issued", <Time value={invoice.issuedAt} />],
      ["Order", <NamedLink id={invoicedOrderText(invoice)} />],
    ],
    top: (
      <div class="columns">
        <Stat label="Face value" value={money(amount)} />
        <Stat
          label="Paid to holders"
          value={money(paid)}
          note={pooled > 0 && <>Another {money(pooled)} waits in the pool</>}
        />
        <Stat label="Left to pay" value={money(due)} note={status === "DEFAULTED" && "Including interest"} />
      </div>
    ),
    main: (
      <>
        {parts.map((part) => (
          <ReceivableCard
            key={idToText("rcv", part.id)}
            part={part}
            actions={actions.map((Actions) => <Actions {...part} />)}
          />
        ))}
        {hiddenAmount > 0 && (
          <Card title={parts.length === 0 ? "Receivables" : "Other receivables"}>
            <p class="muted">
              Receivables for {money(hiddenAmount)} are private to their holders. One payment reaches them
              all.
            </p>
          </Card>
        )}
        <p class="muted small">{notes.join(" ")}</p>
      </>
    ),
  };
};
