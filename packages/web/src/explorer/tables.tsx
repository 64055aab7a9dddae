/** The tables of blocks and transactions. Their rows are not verified, and each links to a page with proofs. */
import {
  type BlockSummary,
  listBlocks,
  listTransactions,
  PAGE_MAX,
  SEARCH_PAGE_MAX,
  type TransactionSummary,
} from "@touchmark/api";
import type { Api, PageReader } from "@touchmark/client";
import { bytesToHex, Height, idToText } from "@touchmark/core";
import { ArrowLeftRight, Blocks } from "lucide-preact";
import { kindTitle } from "../records/operation-view.tsx";
import { RecordLink } from "../records/record-link.tsx";
import { Disclosure } from "../ui/disclosure.tsx";
import { shortHex } from "../ui/hex.tsx";
import { Empty } from "../ui/states.tsx";
import { type Column, Table } from "../ui/tables/table.tsx";
import { formatCount } from "../ui/text.ts";
import { Time } from "../ui/time.tsx";
import { BlockLink, transactionPath } from "./chain-links.tsx";
import { collapsePrivateRuns, type TransactionRow } from "./private-runs.ts";
import { StatusBadge } from "./status-badge.tsx";

export const PAGE_ROWS = 25;

const BLOCK_COLUMNS: readonly Column<BlockSummary>[] = [
  { header: "Block", cell: (it) => <BlockLink height={it.height} /> },
  { header: "Age", csvHeader: "Time", cell: (it) => <Time relative value={it.horizon} /> },
  {
    header: "Hash",
    wideOnly: true,
    cell: (it) => <code data-csv={bytesToHex(it.blockHash)}>{shortHex(bytesToHex(it.blockHash))}</code>,
  },
  { header: "Events", wideOnly: true, number: true, cell: (it) => formatCount(it.eventCount) },
  { header: "Transactions", number: true, cell: (it) => formatCount(it.transactionCount) },
];

function TransactionCell({ txid, operations: [first, ...others], participant }: TransactionSummary) {
  return (
    <>
      <a href={transactionPath(txid)}>{first === undefined ? "Private transaction" : kindTitle(first)}</a>
      {others.length > 0 && <span class="muted"> and {others.length} more</span>}
      <div class="muted small">
        <code>{shortHex(bytesToHex(txid))}</code>
        {participant && (
          <>
            {" by "}
            <RecordLink id={idToText("acct", participant)} />
          </>
        )}
      </div>
    </>
  );
}

function PrivateRun({ run }: { readonly run: readonly TransactionSummary[] }) {
  return (
    <Disclosure summary={`${run.length} private transactions`}>
      <ul class="private-run small">
        {run.map(({ txid, height }) => (
          <li key={bytesToHex(txid)}>
            <a href={transactionPath(txid)}>
              <code>{shortHex(bytesToHex(txid))}</code>
            </a>{" "}
            <span class="muted">in block {formatCount(height)}</span>
          </li>
        ))}
      </ul>
    </Disclosure>
  );
}

const TRANSACTION_COLUMNS: readonly Column<TransactionRow>[] = [
  {
    header: "Transaction",
    cell: (it) => (it.run ? <PrivateRun run={it.run} /> : <TransactionCell {...it} />),
  },
  { header: "Block", wideOnly: true, cell: (it) => <BlockLink height={it.height} /> },
  { header: "Age", csvHeader: "Time", wideOnly: true, cell: (it) => <Time relative value={it.time} /> },
  { header: "Status", number: true, cell: (it) => <StatusBadge status={it.status} /> },
];

interface TableProps<Row> {
  readonly rows: readonly Row[];
  readonly allRows?: PageReader<Row>;
}

export function allBlocks(api: Api, limit = PAGE_MAX): PageReader<BlockSummary> {
  return (cursor) => {
    const before = Number(cursor);
    return api.call(listBlocks, { limit, ...(Height.is(before) && { before }) });
  };
}

/** The transactions of one block, or of the chain. */
export function allTransactions(
  api: Api,
  height?: Height,
  limit = SEARCH_PAGE_MAX,
): PageReader<TransactionSummary> {
  return (after) =>
    api.call(listTransactions, {
      limit,
      ...(height !== undefined && { height }),
      ...(after && { after }),
    });
}

export function BlockTable({
  rows,
  allRows,
  compact,
}: TableProps<BlockSummary> & { readonly compact?: boolean }) {
  return (
    <Table
      label="Blocks"
      columns={BLOCK_COLUMNS.filter((it) => !(compact && it.wideOnly))}
      rows={rows}
      allRows={allRows}
      keyOf={(it) => it.height}
      empty={
        <Empty icon={Blocks} title="No blocks to show">
          A block follows each transaction, and an idle network makes one a minute.
        </Empty>
      }
    />
  );
}

export function TransactionTable({
  rows,
  allRows,
  emptyText,
}: TableProps<TransactionSummary> & { readonly emptyText: string }) {
  return (
    <Table
      label="Transactions"
      columns={TRANSACTION_COLUMNS}
      rows={collapsePrivateRuns(rows)}
      allRows={allRows ?? rows}
      keyOf={(it) => bytesToHex(it.txid)}
      empty={
        <Empty icon={ArrowLeftRight} title="No transactions">
          {emptyText}
        </Empty>
      }
    />
  );
}
