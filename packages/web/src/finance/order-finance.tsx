/** The part of an order's page that shows its invoice or its advance. */

import { type Id, idToText } from "@touchmark/core";
import { advances } from "@touchmark/state";
import { tasksIn } from "@touchmark/tasks";
import * as finance from "@touchmark/tasks/finance";
import { readOrderCharge } from "@touchmark/tasks/finance";
import type { OrderPage } from "@touchmark/tasks/views";
import { RecordTasks } from "../tasks/task-controls.tsx";
import { ButtonLink } from "../ui/button.tsx";
import { Card } from "../ui/card.tsx";
import { ExportPrompt } from "../invoices/export-prompt.tsx";
import { FinanceBadge } from "../invoices/status-badges.tsx";

const TASKS = tasksIn(finance);

function InvoiceLink({ id }: { readonly id: Id<"inv"> }) {
  return <ButtonLink href={`/invoices/${idToText("inv", id)}`}>See the invoice</ButtonLink>;
}

export function OrderFinance({ page }: { readonly page: OrderPage }) {
  const { outcome, advance } = page;
  if (outcome?.kind === "settled" && outcome.invoice !== undefined)
    return (
      <Card
        title="Invoice"
        description="The maker's share is paid under an invoice."
        actions={<InvoiceLink id={outcome.invoice} />}
      />
    );
  if (advance === undefined) return null;
  const { record, description } = advance;
  const actions = (
    <RecordTasks
      tasks={TASKS}
      entity={advances}
      id={advance.id}
      record={record}
      primary={[finance.acceptAdvance]}
    />
  );
  return (
    <Card
      title="Advance"
      actions={record.shortfall === undefined ? actions : <InvoiceLink id={record.shortfall} />}
    >
      <p>
        <FinanceBadge status={record.status} /> {description}
      </p>
    </Card>
  );
}

/** What a settled order paid from escrow can be exported as a paid invoice. */
export function OrderExport({ id, page }: { readonly id: Id<"ordr">; readonly page: OrderPage }) {
  if (page.outcome?.kind !== "settled" || page.outcome.units === 0) return null;
  return (
    <Card
      title="E-invoice"
      description="The amount paid from escrow, as a paid invoice for your accounting system."
      actions={<ExportPrompt read={(client) => readOrderCharge(client, id)} />}
    />
  );
}
