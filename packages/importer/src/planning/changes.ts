/** Packs the changes of an import into full transactions, estimates their cost, and submits them. */

import { budgetWaitText, ClientError, op, TransactionError } from "@touchmark/client";
import { encode, must, SECOND } from "@touchmark/core";
import { IMPORT_ROWS_MAX, type Op, PARTS_PER_OPERATION_MAX, QUOTA_PERIOD, registry } from "@touchmark/state";
import {
  OPERATION_BYTES_MAX,
  type Run,
  STEP_OPS_MAX,
  storageName,
  type TaskClient,
} from "@touchmark/tasks/internal";
import type { Row } from "../reading/row.ts";
import type { PreviewRow } from "./quantities.ts";

/** An estimate. `stateBytes` is in addition to the size of the operation. */
interface Cost {
  readonly stateBytes: number;
  readonly eventBytes: number;
  readonly quotaUnits: number;
  readonly openObjects?: number;
  /** Each file needs its own transaction. */
  readonly files?: number;
}

/** How a count changes the stock of one part and batch. The quantities have their units. */
export type Count = Readonly<Record<"partNumber" | "batchNumber" | "recordedText" | "countedText", string>>;

/** One record that the ledger does not have yet. */
export interface Change {
  readonly rows: readonly Row[];
  readonly op: Op;
  readonly cost: Cost;
  readonly preview?: readonly PreviewRow[];
  /** Only the first change of a count has this. */
  readonly count?: Count;
  /** Returns the operation to sign, if that needs secrets or an upload. */
  readonly complete?: (run: Run) => Promise<Op>;
}

/** The maximum number of bytes that `complete` adds to an operation. */
const COMPLETION_BYTES_MAX = 160;
const ITEMS_MAX: Readonly<Partial<Record<Op["kind"], number>>> = {
  "part.register": PARTS_PER_OPERATION_MAX,
  "part.map": PARTS_PER_OPERATION_MAX,
  "lot.import": IMPORT_ROWS_MAX,
};
/** A session has half of the quota, and the costs are estimates. */
const QUOTA_SHARE_MAX = 0.25;
const WAITS_PER_TRANSACTION_MAX = 30;
/** A whole period, because each refused attempt is charged to the storage budget. */
const QUOTA_WAIT_SECONDS = Number(QUOTA_PERIOD / SECOND);
const BLOCK_WAIT_SECONDS = 5;
const BUDGET_WAIT_SECONDS = 60;

export function sizeOf(change: Change): number {
  return encode(registry.operationSchema, change.op).length + (change.complete ? COMPLETION_BYTES_MAX : 0);
}

/** After an interruption, the remaining changes form the same transactions, so none is signed twice. */
export function packChanges(changes: readonly Change[], quota: number): readonly (readonly Change[])[] {
  const transactions: { changes: Change[]; bytes: number; units: number }[] = [];
  for (const change of changes) {
    const last = transactions.at(-1);
    const bytes = sizeOf(change);
    const units = change.cost.quotaUnits;
    const fits =
      last?.changes[0]?.op.kind === change.op.kind &&
      last.changes.length < (ITEMS_MAX[change.op.kind] ?? STEP_OPS_MAX) &&
      last.bytes + bytes <= OPERATION_BYTES_MAX &&
      last.units + units <= quota * QUOTA_SHARE_MAX;
    if (fits) {
      last.changes.push(change);
      last.bytes += bytes;
      last.units += units;
    } else {
      transactions.push({ changes: [change], bytes, units });
    }
  }
  return transactions.map((it) => it.changes);
}

/** All operations of a transaction have the same kind. Operations that take a list are merged into one. */
function merged(ops: readonly Op[]): Op | readonly Op[] {
  const first = must(ops[0], "an operation");
  switch (first.kind) {
    case "part.register":
      return { ...first, parts: ops.flatMap((it) => (it.kind === first.kind ? it.parts : [])) };
    case "part.map":
      return op(first.kind, { mappings: ops.flatMap((it) => (it.kind === first.kind ? it.mappings : [])) });
    case "lot.import":
      return op(first.kind, { rows: ops.flatMap((it) => (it.kind === first.kind ? it.rows : [])) });
    default:
      return ops;
  }
}

/** How long to wait before retrying. Undefined unless the error comes from a limit that refills. */
function waitSecondsAfter(error: unknown): number | undefined {
  if (error instanceof ClientError && error.code === "BUDGET_EXCEEDED") return BUDGET_WAIT_SECONDS;
  if (!(error instanceof TransactionError)) return undefined;
  if (error.code === "BLOCK_FULL") return BLOCK_WAIT_SECONDS;
  if (error.code === "QUOTA") return QUOTA_WAIT_SECONDS;
  return error.code === "DAILY_BUDGET" || error.code === "QUEUE_FULL"
    ? Number(error.details?.["waitSeconds"] ?? 0) + BUDGET_WAIT_SECONDS
    : undefined;
}

async function submitChanges(run: Run, changes: readonly Change[]): Promise<void> {
  const ops: Op[] = [];
  for (const change of changes) ops.push((await change.complete?.(run)) ?? change.op);
  // A row can count several lots, and a batch that the file omits has no row.
  const subjects = changes.map((it) =>
    it.op.kind === "lot.count" ? storageName(it.op) : it.rows[0]?.number,
  );
  const step = `${ops[0]?.kind} rows ${subjects.join(" ")}`;
  // The rows have been checked, and a preview would read all their records again.
  await run.submit(step, () => merged(ops), { skipsPreview: true });
}

export async function submitAll(
  client: TaskClient,
  run: Run,
  transactions: readonly (readonly Change[])[],
): Promise<void> {
  const total = transactions.length;
  for (const [done, changes] of transactions.entries()) {
    for (let waits = 0; ; waits++) {
      client.progress({ message: "Importing", done, total });
      try {
        await submitChanges(run, changes);
        break;
      } catch (error) {
        const seconds = waitSecondsAfter(error);
        if (seconds === undefined || waits === WAITS_PER_TRANSACTION_MAX) throw error;
        if (seconds > BUDGET_WAIT_SECONDS) {
          client.warn(
            `Waiting up to ${budgetWaitText(seconds)} for your storage budget. You can stop now, request higher limits, and repeat the import later.`,
          );
        }
        client.progress({ message: "Waiting for your limits to refill", done, total });
        await client.sleep(seconds * 1_000);
      }
    }
  }
}
