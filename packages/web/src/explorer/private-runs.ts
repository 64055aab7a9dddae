import type { TransactionSummary } from "@touchmark/api";

/** A row of the table. If it has a `run`, its other fields are those of the run's newest transaction. */
export interface TransactionRow extends TransactionSummary {
  readonly run?: readonly TransactionSummary[];
}

function isPrivate({ operations }: TransactionSummary): boolean {
  return operations.length === 0;
}

/** Makes one row of consecutive private transactions with the same status, which would all look alike. */
export function collapsePrivateRuns(transactions: readonly TransactionSummary[]): readonly TransactionRow[] {
  const rows: TransactionRow[] = [];
  for (const transaction of transactions) {
    const last = rows.at(-1);
    const continuesRun = last?.status === transaction.status && isPrivate(last) && isPrivate(transaction);
    if (continuesRun) rows[rows.length - 1] = { ...last, run: [...(last.run ?? [last]), transaction] };
    else rows.push(transaction);
  }
  return rows;
}
