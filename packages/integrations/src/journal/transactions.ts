/** The transactions that requests have signed. They are part of the audit log, and count against spending limits. */
import { isOpOf, type Outcome } from "@touchmark/client";
import { bytesOf, numberIn, type Sql, textIn } from "@touchmark/client/native";
import { assert, bytesToHex, isRejection, MILLISECOND, portableHasher } from "@touchmark/core";
import {
  decodeTransaction,
  envelopeSchema,
  type Outflow,
  registry,
  type Transaction,
} from "@touchmark/state";
import { type ApiKey, activeKey, type SpendingLimit } from "../server/api-keys.ts";
import { HttpError } from "../server/http-error.ts";

/**
 * `outcome` is NULL until it is proven, and `bytes` is NULL afterwards. `open_approvals` lists the transactions whose
 * request for approval may still be pending.
 */
export const TRANSACTIONS_TABLE = `CREATE TABLE IF NOT EXISTS request_transactions (
  txid TEXT PRIMARY KEY, request TEXT NOT NULL, caller TEXT NOT NULL, valid_until_ms BIGINT NOT NULL,
  currency TEXT, amount BIGINT, bytes BYTEA, outcome TEXT);
  CREATE INDEX IF NOT EXISTS request_transactions_request ON request_transactions (request);
  CREATE INDEX IF NOT EXISTS request_transactions_spent ON request_transactions (caller, currency, valid_until_ms);
  CREATE TABLE IF NOT EXISTS open_approvals (txid TEXT PRIMARY KEY)`;

const ENVELOPE = envelopeSchema(registry);

/** The most that the ledger lets these signed operations spend, now or after an approval. */
function costOf({ ops }: Transaction): Outflow | undefined {
  const first = ops[0];
  const last = ops.at(-1);
  // The key got its limit during this attempt. The next attempt adds the cap.
  if (!isOpOf("pay.cap", last)) {
    throw new HttpError(503, "COST_UNKNOWN", "The transaction has no cap on its cost");
  }
  return last.cost ?? (isOpOf("approval.request", first) ? first.cost : undefined);
}

/** A cost counts for one period after its transaction's last valid moment, so the limit holds in every window. */
async function requireWithin(sql: Sql, caller: string, limit: SpendingLimit, cost: Outflow): Promise<void> {
  const [row = {}] = await sql.query(
    `SELECT coalesce(sum(amount), 0) AS spent FROM request_transactions
     WHERE caller = ? AND currency = ? AND valid_until_ms > ? AND (outcome IS NULL OR outcome = 'ok')`,
    [caller, limit.currency, Date.now() - limit.periodMs],
  );
  const left = cost.currency === limit.currency ? Math.max(0, limit.amount - numberIn(row, "spent")) : 0;
  if (cost.amount <= left) return;
  throw new HttpError(
    403,
    "SPENDING_LIMIT",
    `This costs ${cost.amount} minor units of ${cost.currency}, and the API key ${caller} has ${left} left in this period. Send a new request later, or raise the limit with \`touchmark integrations key set-limit\`.`,
  );
}

export async function requireActiveKey(sql: Sql, caller: string): Promise<ApiKey> {
  const key = await activeKey(sql, caller);
  if (key === undefined) throw new HttpError(403, "API_KEY_REVOKED", `The API key ${caller} was revoked.`);
  return key;
}

/** Runs in the database transaction that stores the step, so nothing is sent without being counted. */
export async function addTransaction(
  sql: Sql,
  request: string,
  caller: string,
  bytes: Uint8Array,
): Promise<void> {
  const transaction = decodeTransaction(ENVELOPE, portableHasher, bytes);
  assert(!isRejection(transaction), "a step must hold a transaction");

  const key = await requireActiveKey(sql, caller);
  const cost = key.limit && costOf(transaction);
  if (key.limit !== undefined && cost !== undefined) await requireWithin(sql, caller, key.limit, cost);

  const txid = bytesToHex(transaction.txid);
  const validUntilMs = Number(transaction.validUntil / MILLISECOND);
  const values = [txid, request, caller, validUntilMs, cost?.currency, cost?.amount, bytes];
  await sql.query("INSERT INTO request_transactions VALUES (?, ?, ?, ?, ?, ?, ?, NULL)", values);
  if (isOpOf("approval.request", transaction.ops[0])) {
    await sql.query("INSERT INTO open_approvals VALUES (?)", [txid]);
  }
}

export async function recordOutcome(sql: Sql, { txid, kind, isVerified }: Outcome): Promise<void> {
  const statement =
    "UPDATE request_transactions SET outcome = ?, bytes = NULL WHERE txid = ? AND outcome IS NULL";
  if (isVerified) await sql.query(statement, [kind, bytesToHex(txid)]);
}

/** The ids of a request's executed transactions, and the bytes of those that may still execute. */
export async function transactionsOf(sql: Sql, request: string) {
  const statement = "SELECT * FROM request_transactions WHERE request = ? ORDER BY valid_until_ms, txid";
  const rows = await sql.query(statement, [request]);
  return {
    executed: rows.filter((it) => it["outcome"] === "ok").map((it) => textIn(it, "txid")),
    pending: rows.filter((it) => it["outcome"] === null).map((it) => new Uint8Array(bytesOf(it["bytes"]))),
  };
}
