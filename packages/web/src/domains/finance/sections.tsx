/** The parts that financing adds to the pages of orders and invoices. */

import { advances, type Receivable, receivables } from "@touchmark/state";
import { type Found, tasksIn } from "@touchmark/tasks/internal";
import * as finance from "@touchmark/tasks/internal/finance";
import { RecordTasks } from "../../tasks/task-controls.tsx";
import { statusBadge } from "../../ui/badge.tsx";
import { Card } from "../../ui/card.tsx";
import { InvoiceLink } from "../invoices/sections.tsx";
import type { OrderView } from "../trade/order-view.ts";

export const TASKS = tasksIn(finance);

const AdvanceBadge = statusBadge(finance.advanceState.badges);

export function OrderAdvance({ view: { outcome, advance } }: { readonly view: OrderView }) {
  const isInvoiced = outcome?.kind === "settled" && outcome.invoice !== undefined;
  if (advance === undefined || isInvoiced) return null;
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
        <AdvanceBadge status={record.status} /> {description}
      </p>
    </Card>
  );
}

export function ReceivableTasks({ id, record }: Found<"rcv", Receivable>) {
  return (
    <RecordTasks
      tasks={TASKS}
      entity={receivables}
      id={id}
      record={record}
      primary={[finance.acceptReceivable, finance.claimRecourse]}
    />
  );
}
